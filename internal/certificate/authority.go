// Package certificate makes and renews the certificate of a webhook server, and has the API server trust it.
package certificate

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"net"
	"slices"
	"time"
)

const (
	lifetime    = 365 * 24 * time.Hour // of a CA and of the certificates that it signs
	renewBefore = lifetime / 3
	clockSkew   = time.Hour        // how far the clock of an API server may be behind ours
	trustDelay  = 10 * time.Minute // for all API servers to load a new caBundle
)

// Keys of the Secret. Each holds the certificate and the private key of a CA, as PEM.
const (
	previousKey = "previous.pem" // trusted, because a replica may still use it
	currentKey  = "current.pem"  // signs the certificates of the replicas
	nextKey     = "next.pem"     // trusted before any replica uses it
)

// authorities is the data of the Secret.
type authorities map[string][]byte

// parse returns a CA; nil if it is missing, damaged or expired.
func (a authorities) parse(key string, now time.Time) *tls.Certificate {
	ca, err := tls.X509KeyPair(a[key], a[key])
	if err != nil || !ca.Leaf.IsCA || !now.Before(ca.Leaf.NotAfter) {
		return nil
	}
	return &ca
}

// bundle returns the certificates that the API server must trust.
func (a authorities) bundle() []byte {
	var all []byte
	for _, key := range []string{previousKey, currentKey, nextKey} {
		if ca, err := tls.X509KeyPair(a[key], a[key]); err == nil {
			all = append(all, encodePEM("CERTIFICATE", ca.Leaf.Raw)...)
		}
	}
	return all
}

// dueAt returns when the next step of the rotation is due. trustedSince is since when the API
// server has had the bundle; zero if it may not have it.
func (a authorities) dueAt(now, trustedSince time.Time) time.Time {
	current := a.parse(currentKey, now)
	switch {
	case current == nil:
		return now
	case a.parse(nextKey, now) == nil:
		return current.Leaf.NotAfter.Add(-renewBefore)
	case trustedSince.IsZero():
		return current.Leaf.NotAfter
	default:
		return slices.MinFunc([]time.Time{trustedSince.Add(trustDelay), current.Leaf.NotAfter}, time.Time.Compare)
	}
}

// rotate returns the CAs after the next step. The current one is valid then.
func (a authorities) rotate(now time.Time) (authorities, error) {
	if a.parse(nextKey, now) != nil {
		return authorities{previousKey: a[currentKey], currentKey: a[nextKey]}, nil
	}
	ca, err := newAuthority(now)
	if a.parse(currentKey, now) == nil {
		return authorities{currentKey: ca}, err
	}
	return authorities{currentKey: a[currentKey], nextKey: ca}, err
}

func newAuthority(now time.Time) ([]byte, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	template := &x509.Certificate{
		Subject:   pkix.Name{CommonName: "webhook CA " + now.UTC().Format(time.RFC3339)},
		NotBefore: now.Add(-clockSkew), NotAfter: now.Add(lifetime),
		IsCA: true, BasicConstraintsValid: true, MaxPathLenZero: true, KeyUsage: x509.KeyUsageCertSign,
	}
	cert, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		return nil, err
	}
	private, err := x509.MarshalPKCS8PrivateKey(key)
	return slices.Concat(encodePEM("CERTIFICATE", cert), encodePEM("PRIVATE KEY", private)), err
}

// issueCertificate returns a serving certificate that is valid as long as its CA.
func issueCertificate(ca *tls.Certificate, hosts []string) (*tls.Certificate, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	template := &x509.Certificate{
		NotBefore: ca.Leaf.NotBefore, NotAfter: ca.Leaf.NotAfter,
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
	}
	for _, host := range hosts {
		if ip := net.ParseIP(host); ip != nil {
			template.IPAddresses = append(template.IPAddresses, ip)
		} else {
			template.DNSNames = append(template.DNSNames, host)
		}
	}
	cert, err := x509.CreateCertificate(rand.Reader, template, ca.Leaf, key.Public(), ca.PrivateKey)
	return &tls.Certificate{Certificate: [][]byte{cert}, PrivateKey: key}, err
}

func encodePEM(kind string, der []byte) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der})
}
