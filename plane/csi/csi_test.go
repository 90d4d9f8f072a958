package csi

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"software.sslmate.com/src/go-pkcs12"
)

// cluster/acceptance/volumes of the library tests the drivers with real pods.

func newMount(parameter, value string) mount {
	claim := &corev1.PersistentVolumeClaim{Spec: corev1.PersistentVolumeClaimSpec{StorageClassName: new(secretDriver)}}
	claim.Annotations = map[string]string{secretDriver + "/" + parameter: value}
	return mount{&Drivers{now: time.Now}, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: "p"}, Spec: corev1.PodSpec{Subdomain: "all"}}, claim}
}

func expect(t *testing.T, got, part string) {
	t.Helper()
	if !strings.Contains(got, part) {
		t.Errorf("got %s, want %s", got, part)
	}
}

func TestAnnotations(t *testing.T) {
	for scope, want := range map[string]string{
		"pod,service=s":     "[all.ns.svc.cluster.local p.all.ns.svc.cluster.local s.ns.svc.cluster.local]",
		"service=s":         "secrets.kubedoop.dev/service:s",
		"service=":          "it is unknown",
		"pod=other":         "it is unknown",
		"listener-volume=l": "the pod has no such volume",
	} {
		expect(t, fmt.Sprint(newMount("scope", scope).resolveScope(t.Context())), want)
	}
	for lifetime, want := range map[string]string{"10m": "10m0s 1m0s <nil>", "99h": "10h0m0s 1h0m0s <nil>", "7d": "write a duration", "0s": "allow a longer one"} {
		expect(t, fmt.Sprint(newMount("autoTlsCertLifetime", lifetime).readLifetime(&autoTLS{MaxLifetime: "10h"})), want)
	}
	expect(t, fmt.Sprint(newMount("format", "kerberos").publishSecret(t.Context())), "plane does not support")
}

func TestExpiredAuthorityIssuesNothing(t *testing.T) {
	data, now := Files{}, time.Now()
	add := func(name string, end time.Time) {
		data[name+".crt"], data[name+".key"], _ = newMount("", "").createCertificate(&x509.Certificate{Subject: pkix.Name{CommonName: name}, IsCA: true, NotAfter: end}, nil)
	}
	add("former", now.Add(-time.Second))
	expect(t, fmt.Sprint(chooseAuthority(data, now)), "former.crt is valid only until")

	add("new", now.Add(time.Hour))
	issuer, bundle, err := chooseAuthority(data, now)
	if err != nil || issuer.Leaf.Subject.CommonName != "new" {
		t.Fatal("the new authority does not issue:", err)
	}
	stores, _ := encodePKCS12(Files{"ca.crt": bundle}, "sesame")
	if trusted, err := pkcs12.DecodeTrustStore(stores["truststore.p12"], "sesame"); len(trusted) != 2 {
		t.Errorf("the trust store has %d authorities: %v", len(trusted), err)
	}
}
