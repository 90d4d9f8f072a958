package terdut_test

import (
	"fmt"
	"net/http"
	"os/exec"
	"regexp"
	"strings"
	"sync"
	"testing"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/operators/terdut/terduttest"
)

func runHelm(t *testing.T, args string) (string, error) {
	t.Helper()
	if _, err := exec.LookPath("helm"); err != nil {
		t.Skip("needs helm")
	}
	cmd := exec.CommandContext(t.Context(), "helm", append(strings.Fields(args), "../../charts/terdut-operator")...)
	cmd.Env = []string{"HOME=" + t.TempDir()}
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func TestChart(t *testing.T) {
	t.Parallel()
	for args, want := range map[string]string{
		"lint --strict -f demo/values.yaml":                          "0 chart(s) failed",
		"template --set terdutServer.enabled=true":                   "set terdutServer.spec.database",
		"template -f demo/values.yaml --set rbac.namespaces={other}": "add oncall to rbac.namespaces",
	} {
		if out, _ := runHelm(t, args); !strings.Contains(out, want) {
			t.Errorf("helm %s: got %s, want %s", args, out, want)
		}
	}
	plain, err := runHelm(t, "template -n terdut-system")
	if err != nil {
		t.Fatalf("%v\n%s", err, plain)
	}
	plain = regexp.MustCompile(`\n+`).ReplaceAllString(plain, "\n") // versions of helm differ in empty lines
	armaturetest.Golden(t, "deploy.yaml", "# Code generated from charts/terdut-operator by make golden. DO NOT EDIT.\n"+plain)
}

func TestClusterWideAndNamespacedRoles(t *testing.T) {
	for _, namespaced := range []bool{false, true} {
		t.Run(fmt.Sprint("namespaced=", namespaced), func(t *testing.T) {
			s := newSerialSite(t)
			s.withTeams = true
			roles, err := runHelm(t, fmt.Sprintf("template -s templates/operator-rbac.yaml -n %s --set rbac.namespaced=%t", s.ns, namespaced))
			s.must(err)
			s.createAll(roles)
			cfg := s.cluster.Config()
			cfg.Impersonate.UserName = "system:serviceaccount:" + s.ns + ":terdut-operator"
			var watched []string
			if namespaced {
				watched = []string{s.ns}
			}
			used, forbidden := s.cluster.PolicyRules(t, cfg.Impersonate.UserName, func() {
				t.Cleanup(s.start(cfg, watched...))
				s.create("TerdutServer/terdut", "spec: {replicas: 1, "+dsn+"}")
				s.awaitRevision(1)
				s.registerKey()
				s.create("TerdutTeam/team", "spec: {serverRef: {name: terdut}, displayName: Team}")
				s.create("TerdutAlertSource/source", "spec: {teamRef: {name: team}}")
				s.awaitMatch("TerdutAlertSource", isReady)
				for _, id := range []string{"TerdutAlertSource/source", "TerdutTeam/team", "TerdutServer/terdut"} {
					s.remove(id)
					s.awaitMatch(id, absent)
				}
			})
			if len(used) == 0 || len(forbidden) > 0 {
				t.Errorf("the operator used %d rights, and lacked %v", len(used), forbidden)
			}
		})
	}
}

// The operator has the chart's roles for two namespaces, and the audit log shows what it was refused.
func TestSplitRoles(t *testing.T) {
	s := newSite(t)
	s.withTeams = true
	tenant, unwatched := s, s
	tenant.ns, unwatched.ns = s.cluster.Namespace(t), s.cluster.Namespace(t)
	roles, err := runHelm(t, fmt.Sprintf("template -s templates/operator-rbac.yaml -n %s --set rbac.namespaces={%[1]s,%s}", s.ns, tenant.ns))
	s.must(err)
	s.createAll(roles)
	cfg := s.cluster.Config()
	cfg.Impersonate.UserName = "system:serviceaccount:" + s.ns + ":terdut-operator"
	allowed := regexp.MustCompile(fmt.Sprintf(`(/namespaces/|/namespaces\?.*name%%3D)(%s|%s)\b|selfsubject|^/(version|api(/v1)?|apis(/[^/]+){0,2})(\?|$)|^/openapi/`, s.ns, tenant.ns))
	cfg.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return roundTripper(func(req *http.Request) (*http.Response, error) {
			if !allowed.MatchString(req.URL.RequestURI()) {
				t.Errorf("request outside the watched namespaces: %s %s", req.Method, req.URL)
			}
			return next.RoundTrip(req)
		})
	})

	team := "spec: {serverRef: {name: terdut, namespace: " + s.ns + "}, displayName: Team}"
	var stop func()
	used, forbidden := s.cluster.PolicyRules(t, cfg.Impersonate.UserName, func() {
		stop = sync.OnceFunc(s.start(cfg, s.ns, tenant.ns))
		t.Cleanup(stop)
		s.create("TerdutServer/terdut", "spec: {replicas: 1, "+dsn+", allowedTeams: {namespaces: {from: Selector, selector: {matchLabels: {kubernetes.io/metadata.name: "+tenant.ns+"}}}}}")
		s.awaitRevision(1)
		s.registerKey()
		unwatched.create("TerdutTeam/team", team)
		tenant.create("TerdutTeam/team", team)
		tenant.create("TerdutAlertSource/source", "spec: {teamRef: {name: team}}")
		tenant.awaitMatch("TerdutAlertSource", isReady)
		tenant.create("TerdutTeam/astray", "spec: {serverRef: {name: terdut, namespace: "+unwatched.ns+"}, displayName: Astray}")
		tenant.awaitMatch("TerdutTeam/astray", "RefNotPermitted")
		for _, id := range []string{"TerdutAlertSource/source", "TerdutTeam/team"} {
			tenant.remove(id)
			tenant.awaitMatch(id, absent)
		}
	})
	if len(used) == 0 || len(forbidden) > 0 {
		t.Errorf("the operator used %d rights, and lacked %v", len(used), forbidden)
	}
	if text := unwatched.dump("TerdutTeam"); strings.Contains(text, `"status"`) {
		t.Errorf("an unwatched team has a status: %s", text)
	}

	// A deleted namespace takes its Role along. It must end, and the operator must stay ready.
	tenant.create("TerdutTeam/team", team)
	tenant.awaitMatch("TerdutTeam/team", isReady)
	s.double.Stop()
	s.must(s.Delete(t.Context(), &rbacv1.RoleBinding{ObjectMeta: metav1.ObjectMeta{Namespace: tenant.ns, Name: "terdut-operator." + s.ns}}))
	s.must(s.Delete(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: tenant.ns}}))
	tenant.awaitMatch("TerdutTeam", absent)
	stop()
	s.health = armaturetest.FreeAddress()
	t.Cleanup(s.start(cfg, s.ns, tenant.ns))
	armaturetest.Eventually(t, timeout, func() string {
		if res, err := (terduttest.Client{T: t, URL: "http://" + s.health}).Do("GET /readyz", ""); res.Status != http.StatusOK {
			return fmt.Sprint(res.Body, err)
		}
		return ""
	})
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(req *http.Request) (*http.Response, error) { return f(req) }
