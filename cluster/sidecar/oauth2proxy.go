package sidecar

import (
	"cmp"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// Defaults of an [OAuth2Proxy].
const (
	OAuth2ProxyImage = "quay.io/oauth2-proxy/oauth2-proxy:v7.15.1"
	OAuth2ProxyPort  = 4180
)

// OAuth2Proxy lets only users of an OpenID Connect provider through to a port. Browsers log in, and
// programs send an ID token as a bearer token. Other pods still reach that port directly, unless
// the product binds it to localhost or a NetworkPolicy closes it.
type OAuth2Proxy struct {
	Upstream corev1.ContainerPort // of the main container
	Port     int32                // 0 means [OAuth2ProxyPort]

	IssuerURL    string
	ProviderHint string   // keycloak, or empty for plain OpenID Connect
	Scopes       []string // none means openid, email and profile
	IssuerCAFile string   // PEM; empty means the authorities of the image

	ClientSecret string // name of a Secret with CLIENT_ID and CLIENT_SECRET
	CookieSecret string // name of a Secret with COOKIE_SECRET, see [GenerateCookieSecret]; empty means ClientSecret

	// Exactly one of these says who may pass. A domain with a leading dot stands for its subdomains.
	EmailDomains   []string
	AllowAllEmails bool

	// TLSDir has tls.crt and tls.key. With it the proxy serves HTTPS and sets secure cookies.
	TLSDir      string
	UpstreamTLS bool // the upstream serves HTTPS; it is in the same pod, so its certificate is not checked
	BehindTLS   bool // something in front of the proxy ends TLS, so cookies are secure

	// Options replace or add settings, by the names of their variables without OAUTH2_PROXY_.
	Options map[string]string
}

// Sidecar returns the container oauth2-proxy. The caller adds the mounts of TLSDir and IssuerCAFile.
func (p OAuth2Proxy) Sidecar() (Sidecar, error) {
	if p.Upstream.Name == "" || p.IssuerURL == "" || p.ClientSecret == "" {
		return Sidecar{}, errors.New("oauth2-proxy needs a named upstream port, an issuer and a Secret with client credentials")
	}
	if err := p.ValidatePolicy(); err != nil {
		return Sidecar{}, err
	}
	p.Port = cmp.Or(p.Port, OAuth2ProxyPort)
	env := []corev1.EnvVar{secretOption(p.ClientSecret, "CLIENT_ID"), secretOption(p.ClientSecret, "CLIENT_SECRET"), secretOption(cmp.Or(p.CookieSecret, p.ClientSecret), "COOKIE_SECRET")}
	options := p.buildOptions()
	for _, name := range slices.Sorted(maps.Keys(options)) {
		env = append(env, corev1.EnvVar{Name: optionPrefix + name, Value: escapeVariables(options[name])})
	}
	ping := newHTTPCheck(p.Port, "/ping") // /ready also depends on other servers
	if p.TLSDir != "" {
		ping.HTTPGet.Scheme = corev1.URISchemeHTTPS
	}
	return Sidecar{Fronts: p.Upstream.Name, Container: corev1.Container{
		Name: "oauth2-proxy", Image: OAuth2ProxyImage, Env: env, Resources: newResources("50m", "600m", "512Mi"),
		Ports:          []corev1.ContainerPort{{Name: "oauth2-proxy", ContainerPort: p.Port}},
		ReadinessProbe: &corev1.Probe{ProbeHandler: ping, PeriodSeconds: 2, TimeoutSeconds: 2, FailureThreshold: 30},
		LivenessProbe:  &corev1.Probe{ProbeHandler: ping, PeriodSeconds: 20, TimeoutSeconds: 5, FailureThreshold: 3},
	}}, nil
}

// ValidatePolicy checks EmailDomains and AllowAllEmails, for callers that do not know the issuer yet.
func (p OAuth2Proxy) ValidatePolicy() error {
	if p.AllowAllEmails == (len(p.EmailDomains) > 0) {
		return errors.New("it must say who may log in; set either emailDomains or allowAllEmails")
	}
	for _, domain := range p.EmailDomains {
		if !isDomain(strings.TrimPrefix(domain, ".")) { // "a,*" would admit everybody
			return fmt.Errorf("%.80q is not an email domain; write one such as example.com", domain)
		}
	}
	return nil
}

const optionPrefix = "OAUTH2_PROXY_"

func (p OAuth2Proxy) buildOptions() map[string]string {
	options := map[string]string{
		"PROVIDER": "oidc", "OIDC_ISSUER_URL": p.IssuerURL, "PROVIDER_CA_FILES": p.IssuerCAFile, "CODE_CHALLENGE_METHOD": "S256",
		"SCOPE":         cmp.Or(strings.Join(p.Scopes, " "), "openid email profile"),
		"EMAIL_DOMAINS": cmp.Or(strings.Join(p.EmailDomains, ","), "*"),
		"COOKIE_SECURE": strconv.FormatBool(p.TLSDir != "" || p.BehindTLS),

		"SKIP_JWT_BEARER_TOKENS": "true", "SILENCE_PING_LOGGING": "true",
	}
	if strings.EqualFold(p.ProviderHint, "keycloak") {
		options["PROVIDER"] = "keycloak-oidc"
	}
	listener, scheme := "HTTP_ADDRESS", "http"
	if p.TLSDir != "" {
		listener, options["TLS_CERT_FILE"], options["TLS_KEY_FILE"] = "HTTPS_ADDRESS", p.TLSDir+"/"+corev1.TLSCertKey, p.TLSDir+"/"+corev1.TLSPrivateKeyKey
	}
	if p.UpstreamTLS {
		scheme, options["SSL_UPSTREAM_INSECURE_SKIP_VERIFY"] = "https", "true"
	}
	options[listener], options["UPSTREAMS"] = fmt.Sprintf(":%d", p.Port), fmt.Sprintf("%s://localhost:%d", scheme, p.Upstream.ContainerPort)
	maps.Copy(options, p.Options)
	maps.DeleteFunc(options, func(_, value string) bool { return value == "" })
	return options
}

func secretOption(secret, key string) corev1.EnvVar {
	ref := &corev1.SecretKeySelector{LocalObjectReference: corev1.LocalObjectReference{Name: secret}, Key: key}
	return corev1.EnvVar{Name: optionPrefix + key, ValueFrom: &corev1.EnvVarSource{SecretKeyRef: ref}}
}

// GenerateCookieSecret returns a value for the key COOKIE_SECRET of a generated Secret. Whoever
// knows it can forge sessions, so never derive it from anything.
func GenerateCookieSecret(random io.Reader) ([]byte, error) {
	raw := make([]byte, 32)
	_, err := io.ReadFull(random, raw)
	return base64.RawURLEncoding.AppendEncode(nil, raw), err
}
