package csi

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/util/cert"
	"software.sslmate.com/src/go-pkcs12"
)

type secretClass struct {
	Backend struct {
		AutoTLS   *autoTLS `json:"autoTls"`
		K8sSearch *struct {
			SearchNamespace corev1.LocalObjectReference `json:"searchNamespace"`
		} `json:"k8sSearch"`
	} `json:"backend"`
}

func (m mount) publishSecret(ctx context.Context) (Files, error) {
	name, format := m.parameter("class"), m.parameter("format")
	if !slices.Contains([]string{"", "tls-pem", "tls-p12"}, format) {
		return nil, fmt.Errorf("plane does not support the format %q; it has tls-pem and tls-p12", format)
	}
	_, class, err := readObject[secretClass](ctx, m.resource(secretDriver, "secretclasses"), "SecretClass", name)
	if err != nil {
		return nil, err
	}
	who, err := m.resolveScope(ctx)
	if err != nil {
		return nil, err
	}
	var files Files
	switch backend := class.Backend; {
	case backend.AutoTLS != nil:
		files, err = m.issueCertificate(ctx, backend.AutoTLS, who.hosts)
	case backend.K8sSearch != nil:
		files, err = m.searchSecret(ctx, cmp.Or(backend.K8sSearch.SearchNamespace.Name, m.pod.Namespace), who.labels)
	default:
		err = errors.New("plane supports only the backends autoTls and k8sSearch")
	}
	if err == nil && format == "tls-p12" && files["keystore.p12"] == nil {
		files, err = encodePKCS12(files, m.parameter("tlsPKCS12Password"))
	}
	if err != nil {
		return nil, fmt.Errorf("SecretClass %s: %w", name, err)
	}
	return files, nil
}

// identity is what a scope means to each backend.
type identity struct {
	hosts  []string   // in a certificate
	labels labels.Set // of a Secret
}

// resolveScope gives no address of the pod: it gets that after its volumes.
func (m mount) resolveScope(ctx context.Context) (identity, error) {
	who := identity{labels: labels.Set{secretDriver + "/class": m.parameter("class")}}
	for entry := range strings.FieldsFuncSeq(m.parameter("scope"), func(r rune) bool { return r == ',' }) {
		var host string
		var err error
		switch key, name, _ := strings.Cut(entry, "="); {
		case entry == "pod":
			who.labels[secretDriver+"/pod"], host = m.pod.Name, cmp.Or(m.pod.Spec.Hostname, m.pod.Name)
			if subdomain := m.pod.Spec.Subdomain; subdomain != "" {
				who.hosts, host = append(who.hosts, m.serviceHost(subdomain)), m.serviceHost(host+"."+subdomain)
			}
		case entry == "node":
			who.labels[secretDriver+"/node"], who.hosts = m.pod.Spec.NodeName, append(who.hosts, m.pod.Spec.NodeName)
			host, err = m.readNodeIP(ctx)
		case key == "service" && name != "":
			who.labels[secretDriver+"/service"], host = name, m.serviceHost(name)
		case key == "listener-volume" && name != "":
			host, err = m.findListenerHost(ctx, name)
		default:
			err = errors.New("it is unknown; use pod, node, service=NAME or listener-volume=NAME")
		}
		if err != nil {
			return who, fmt.Errorf("scope %q: %w", entry, err)
		}
		who.hosts = append(who.hosts, host)
	}
	return who, nil
}

func (m mount) searchSecret(ctx context.Context, namespace string, wanted labels.Set) (Files, error) {
	found, err := m.core.Secrets(namespace).List(ctx, metav1.ListOptions{LabelSelector: wanted.String()})
	if err != nil {
		return nil, err
	}
	if len(found.Items) == 0 {
		return nil, fmt.Errorf("it finds no Secret in namespace %s; label one with %s", namespace, wanted)
	}
	return found.Items[0].Data, nil
}

// encodePKCS12 converts PEM files to a trust store and, if they have a key, a key store.
func encodePKCS12(from Files, password string) (Files, error) {
	authorities, err := cert.ParseCertsPEM(from["ca.crt"])
	if err != nil {
		return nil, fmt.Errorf("reading ca.crt: %w", err)
	}
	var entries []pkcs12.TrustStoreEntry
	for i, authority := range authorities { // Java keeps one entry of each name, and successive authorities share their subject
		entries = append(entries, pkcs12.TrustStoreEntry{Cert: authority, FriendlyName: fmt.Sprint("ca-", i)})
	}
	files := Files{}
	if files["truststore.p12"], err = pkcs12.Modern2023.EncodeTrustStoreEntries(entries, password); err != nil || from["tls.key"] == nil {
		return files, err
	}
	pair, keyErr := tls.X509KeyPair(from["tls.crt"], from["tls.key"])
	chain, err := cert.ParseCertsPEM(from["tls.crt"])
	if err := cmp.Or(keyErr, err); err != nil {
		return nil, fmt.Errorf("reading tls.crt and tls.key: %w", err)
	}
	files["keystore.p12"], err = pkcs12.Modern2023.Encode(pair.PrivateKey, chain[0], chain[1:], password)
	return files, err
}
