package csi

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

const expiresAtPrefix = "restarter.kubedoop.dev/expires-at."

type autoTLS struct {
	CA struct {
		Secret       corev1.SecretReference `json:"secret"`
		AutoGenerate bool                   `json:"autoGenerate"`
	} `json:"ca"`
	MaxLifetime string `json:"maxCertificateLifeTime"`
}

// issueCertificate returns PEM files, and annotates the pod with the time by which it has to be replaced.
func (m mount) issueCertificate(ctx context.Context, backend *autoTLS, hosts []string) (Files, error) {
	lifetime, buffer, err := m.readLifetime(backend)
	if err != nil {
		return nil, err
	}
	secret, err := m.ensureAuthority(ctx, backend)
	if err != nil {
		return nil, err
	}
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: "pod"}, NotAfter: m.now().Add(lifetime),
		KeyUsage: x509.KeyUsageDigitalSignature | x509.KeyUsageKeyEncipherment, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}
	for _, host := range hosts {
		if ip := net.ParseIP(host); ip != nil {
			template.IPAddresses = append(template.IPAddresses, ip)
		} else {
			template.DNSNames = append(template.DNSNames, host)
		}
	}
	issuer, bundle, err := chooseAuthority(secret.Data, template.NotAfter)
	if err != nil {
		return nil, fmt.Errorf("the authority in Secret %s/%s: %w", secret.Namespace, secret.Name, err)
	}
	files := Files{"ca.crt": bundle}
	if files["tls.crt"], files["tls.key"], err = m.createCertificate(template, issuer); err != nil {
		return nil, err
	}
	return files, m.markPod(ctx, "annotations", expiresAtPrefix+string(m.claim.UID), template.NotAfter.Add(-buffer).UTC().Format(time.RFC3339))
}

// readLifetime applies no jitter, so that tests can tell when a certificate ends.
func (m mount) readLifetime(backend *autoTLS) (lifetime, buffer time.Duration, err error) {
	parse := func(name, text string, fallback time.Duration) time.Duration {
		d, parseErr := time.ParseDuration(cmp.Or(text, fallback.String()))
		if parseErr != nil || d < 0 {
			err = cmp.Or(err, fmt.Errorf("%s is %q; write a duration such as 24h", name, text))
		}
		return d
	}
	lifetime = min(parse("autoTlsCertLifetime", m.parameter("autoTlsCertLifetime"), 168*time.Hour), parse("maxCertificateLifeTime", backend.MaxLifetime, 360*time.Hour))
	buffer = parse("autoTlsCertRestartBuffer", m.parameter("autoTlsCertRestartBuffer"), lifetime/10)
	if err == nil && lifetime <= buffer {
		err = fmt.Errorf("the lifetime %s ends within autoTlsCertRestartBuffer %s; allow a longer one", lifetime, buffer)
	}
	return lifetime, buffer, err
}

// ensureAuthority returns the Secret of the authority, and generates it if the class says so.
func (d *Drivers) ensureAuthority(ctx context.Context, backend *autoTLS) (*corev1.Secret, error) {
	secrets, name := d.core.Secrets(backend.CA.Secret.Namespace), backend.CA.Secret.Name
	secret, err := secrets.Get(ctx, name, metav1.GetOptions{})
	if !apierrors.IsNotFound(err) {
		return secret, err
	}
	if !backend.CA.AutoGenerate {
		return nil, fmt.Errorf("its Secret %s/%s does not exist; create it, or set autoGenerate", backend.CA.Secret.Namespace, name)
	}
	if _, err := d.core.Namespaces().Get(ctx, backend.CA.Secret.Namespace, metav1.GetOptions{}); err != nil { // or each retry would generate a key
		return nil, err
	}
	certificate, key, err := d.createCertificate(&x509.Certificate{
		Subject: pkix.Name{CommonName: "plane " + name}, NotAfter: d.now().AddDate(10, 0, 0), IsCA: true, KeyUsage: x509.KeyUsageCertSign,
	}, nil)
	if err != nil {
		return nil, err
	}
	secret, err = secrets.Create(ctx, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: name}, Data: Files{"0.ca.crt": certificate, "0.ca.key": key}}, metav1.CreateOptions{})
	if apierrors.IsAlreadyExists(err) { // another pod was first
		return secrets.Get(ctx, name, metav1.GetOptions{})
	}
	return secret, err
}

// chooseAuthority returns the first authority that is valid until a time, and the certificates of all.
func chooseAuthority(data Files, until time.Time) (issuer *tls.Certificate, bundle []byte, err error) {
	problem := errors.New("it has no certificate; add ca.crt and ca.key")
	for _, name := range slices.Sorted(maps.Keys(data)) {
		stem, isCertificate := strings.CutSuffix(name, ".crt")
		if !isCertificate {
			continue
		}
		bundle = fmt.Appendf(bundle, "%s\n", data[name])
		switch pair, err := tls.X509KeyPair(data[name], data[stem+".key"]); {
		case err != nil:
			problem = fmt.Errorf("reading %s and its key: %w", name, err)
		case pair.Leaf.NotAfter.Before(until):
			problem = fmt.Errorf("%s is valid only until %s; replace it", name, pair.Leaf.NotAfter.Format(time.RFC3339))
		case issuer == nil:
			issuer = &pair
		}
	}
	if issuer == nil {
		return nil, nil, problem
	}
	return issuer, bundle, nil
}

// createCertificate returns a certificate and its new key as PEM. Without an issuer it signs itself.
func (d *Drivers) createCertificate(template *x509.Certificate, issuer *tls.Certificate) (certificate, key []byte, err error) {
	private, err := rsa.GenerateKey(rand.Reader, 2048) // as the platform's driver does
	if err != nil {
		return nil, nil, err
	}
	template.NotBefore, template.BasicConstraintsValid = d.now().Add(-time.Minute), true
	issuer = cmp.Or(issuer, &tls.Certificate{Leaf: template, PrivateKey: private})
	certificate, err = x509.CreateCertificate(rand.Reader, template, issuer.Leaf, private.Public(), issuer.PrivateKey)
	key, keyErr := x509.MarshalPKCS8PrivateKey(private)
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate}), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}), errors.Join(err, keyErr)
}
