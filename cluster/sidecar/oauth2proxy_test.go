package sidecar_test

import (
	"crypto"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/netip"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/util/cert"
	"k8s.io/client-go/util/keyutil"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/cluster/sidecar"
)

func TestProxyNeedsOnePolicy(t *testing.T) {
	for policy, want := range map[string]string{
		``: "who may log in",

		`allowAllEmails: true, emailDomains: [a]`: "who may log in",
		`emailDomains: ["a,*"]`:                   "not an email domain",
		`emailDomains: [""]`:                      "not an email domain",
		`emailDomains: [.example.com]`:            "<nil>",
		`allowAllEmails: true`:                    "<nil>",
	} {
		_, err := parse[sidecar.OAuth2Proxy](t, "{upstream: {name: web}, issuerURL: i, clientSecret: s, "+policy+"}").Sidecar()
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %q", policy, err, want)
		}
	}
}

func TestCookieSecretComesOnlyFromRandomness(t *testing.T) {
	random := strings.Repeat("ab", 16)
	if got, err := sidecar.GenerateCookieSecret(strings.NewReader(random)); err != nil || string(got) != encode([]byte(random)) {
		t.Errorf("got %s, %v", got, err)
	}
	if _, err := sidecar.GenerateCookieSecret(strings.NewReader(random[1:])); err == nil {
		t.Error("31 bytes are enough")
	}
}

var encode = base64.RawURLEncoding.EncodeToString

// provider logs in whoever the header Email names.
type provider struct {
	*httptest.Server

	key *rsa.PrivateKey
}

func (p *provider) signToken(email string) string {
	claims := fmt.Appendf(nil, `{"iss":%q,"aud":"shop","sub":"1","email":%q,"exp":%d}`, p.URL, email, time.Now().Add(time.Hour).Unix())
	text := encode([]byte(`{"alg":"RS256"}`)) + "." + encode(claims)
	sum := sha256.Sum256([]byte(text))
	signature, _ := rsa.SignPKCS1v15(nil, p.key, crypto.SHA256, sum[:])
	return text + "." + encode(signature)
}

func (p *provider) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "application/json")
	switch r.URL.Path {
	case "/keys":
		fmt.Fprintf(w, `{"keys":[{"kty":"RSA","e":"AQAB","n":%q}]}`, encode(p.key.N.Bytes()))
	case "/login":
		http.Redirect(w, r, r.FormValue("redirect_uri")+"?"+url.Values{"state": {r.FormValue("state")}, "code": {r.Header.Get("Email")}}.Encode(), http.StatusFound)
	case "/token":
		fmt.Fprintf(w, `{"access_token":"a","expires_in":3600,"id_token":%q}`, p.signToken(r.FormValue("code")))
	default:
		fmt.Fprintf(w, `{"issuer":"%s","jwks_uri":"%[1]s/keys","authorization_endpoint":"%[1]s/login","token_endpoint":"%[1]s/token"}`, p.URL)
	}
}

func portOf(address string) int32 { return int32(netip.MustParseAddrPort(address).Port()) }

// startProxy runs the real program with the environment of the container, and returns its URL once its probe passes.
func startProxy(t *testing.T, client *http.Client, proxy sidecar.OAuth2Proxy) string {
	t.Helper()
	s, err := proxy.Sidecar()
	must(t, err)
	cookie, err := sidecar.GenerateCookieSecret(rand.Reader)
	must(t, err)
	cmd := exec.CommandContext(t.Context(), "oauth2-proxy")
	for _, v := range s.Container.Env {
		if v.ValueFrom != nil {
			v.Value = map[string]string{"CLIENT_ID": "shop", "CLIENT_SECRET": "s", "COOKIE_SECRET": string(cookie)}[v.ValueFrom.SecretKeyRef.Key]
		}
		cmd.Env = append(cmd.Env, v.Name+"="+v.Value)
	}
	cmd.Stdout, cmd.Stderr = t.Output(), t.Output()
	must(t, cmd.Start())
	t.Cleanup(func() { cmd.Wait() })
	probe := s.Container.ReadinessProbe.HTTPGet
	address := fmt.Sprintf("%s://127.0.0.1:%s", probe.Scheme, &probe.Port)
	armaturetest.Eventually(t, time.Minute, func() string { return strings.TrimPrefix(get(client, address+probe.Path, nil), "200 OK") })
	return address
}

func get(client *http.Client, address string, header http.Header) string {
	req, _ := http.NewRequest(http.MethodGet, address, nil)
	req.Header = header
	res, err := client.Do(req)
	if err != nil {
		return err.Error()
	}
	defer res.Body.Close()
	body, _ := io.ReadAll(res.Body)
	return fmt.Sprintf("%d %.40s", res.StatusCode, body)
}

func TestRealProxyAdmitsOnlyItsUsers(t *testing.T) {
	if _, err := exec.LookPath("oauth2-proxy"); err != nil {
		t.Skip("needs oauth2-proxy, which make oauth2-proxy fetches")
	}
	idp := &provider{}
	idp.Server = httptest.NewTLSServer(idp)
	defer idp.Close()
	idp.key = idp.TLS.Certificates[0].PrivateKey.(*rsa.PrivateKey)
	upstream := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, r.Header.Get("X-Forwarded-Email")) }))
	defer upstream.Close()
	dir, client := t.TempDir(), idp.Client()
	chain, _ := cert.EncodeCertificates(idp.Certificate())
	key, _ := keyutil.MarshalPrivateKeyToPEM(idp.key)
	must(t, os.WriteFile(filepath.Join(dir, "tls.crt"), chain, 0o600))
	must(t, os.WriteFile(filepath.Join(dir, "tls.key"), key, 0o600))
	address := startProxy(t, client, sidecar.OAuth2Proxy{
		Upstream: corev1.ContainerPort{Name: "web", ContainerPort: portOf(upstream.Listener.Addr().String())}, UpstreamTLS: true, Port: portOf(armaturetest.FreeAddress()), TLSDir: dir,
		IssuerURL: idp.URL, IssuerCAFile: filepath.Join(dir, "tls.crt"), ClientSecret: "client", EmailDomains: []string{"example.net", "example.com"},
	})
	for _, c := range []struct{ name, path, header, value, want string }{
		{"no login", "/", "X-Forwarded-Email", "user@example.com", "403"},
		{"a token", "/", "Authorization", "Bearer " + idp.signToken("user@example.com"), "200 user@example.com"},
		{"a damaged token", "/", "Authorization", "Bearer " + idp.signToken("user@example.com") + "A", "403"},
		{"a token of another domain", "/", "Authorization", "Bearer " + idp.signToken("user@example.org"), "403"},
		{"a browser of another domain", "/oauth2/start", "Email", "user@example.org", "403"},
		{"a browser", "/oauth2/start", "Email", "user@example.com", "200 user@example.com"},
	} {
		client.Jar, _ = cookiejar.New(nil)
		client.CheckRedirect = func(req *http.Request, _ []*http.Request) error {
			for _, cookie := range req.Response.Cookies() {
				if !cookie.Secure {
					t.Errorf("cookie %s is not secure", cookie.Name)
				}
			}
			return nil
		}
		if got := get(client, address+c.path, http.Header{c.header: {c.value}}); !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
