package terdut

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/operators/terdut/v1alpha1"
)

const allowLabelled = `{"from":"Selector","selector":{"matchLabels":{"allowed":"yes"}}}`

func (f *tenant) allow(namespaces string) {
	f.patch(f.server, `{"spec":{"allowedTeams":{"namespaces":`+namespaces+`}}}`)
}

func (f *tenant) label(namespace, value string) {
	f.patch(&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: namespace}}, `{"metadata":{"labels":{"allowed":"`+value+`"}}}`)
}

func (f *tenant) forbidNamespaces() {
	f.setInterceptor(func(req *http.Request, next http.RoundTripper) (*http.Response, error) {
		if req.URL.Path == "/api/v1/namespaces" {
			return &http.Response{StatusCode: http.StatusForbidden, Body: io.NopCloser(strings.NewReader("forbidden"))}, nil
		}
		return next.RoundTrip(req)
	})
}

func TestConsentGatesEverythingButDeletion(t *testing.T) {
	f := newTenant(t)
	f.label(f.ns, "yes")
	f.label(f.serverNS, "server")
	for _, c := range []struct {
		allowed string
		want    condition.Reason
	}{
		{allowLabelled, reasonNamespaceUnreadable},
		{`{"from":"None"}`, reasonRefNotPermitted},
		{`{"from":"Same"}`, reasonRefNotPermitted},
		{`{"from":"All"}`, reasonReconciled},
		{allowLabelled, reasonReconciled},
		{`{"from":"Selector","selector":{"matchLabels":{"allowed":"server"}}}`, reasonRefNotPermitted},
		{`{"from":"Selector","selector":{"matchLabels":{"not a label":"yes"}}}`, reasonRefNotPermitted},
	} {
		if f.intercept.Store(nil); c.want == reasonNamespaceUnreadable {
			f.forbidNamespaces()
		}
		f.allow(`{"from":"All","selector":null}`)
		old, late, local := f.newTeam(f.ns, "old", f.server), f.newTeam(f.ns, "late", f.server), f.newTeam(f.serverNS, "old", f.server)
		local.Spec.DisplayName = "local"
		f.createReady(old)
		f.allow(c.allowed)
		f.await(old, c.want, "")
		from := len(f.double.Requests())
		f.patch(old, `{"spec":{"displayName":"changed"}}`)
		f.create(late)
		f.await(old, c.want, "")
		f.await(late, c.want, "")
		f.equal("calls with "+c.allowed, len(f.double.Requests()) > from, c.want == reasonReconciled)
		f.equal("the team stays", f.double.State().Team(f.ns+"/old").ID, old.Status.TeamID)
		f.createReady(local)
		f.patch(local, `{"spec":{"displayName":"renamed"}}`)
		f.await(local, reasonReconciled, "")
		f.remove(old, late, local)
		f.equal("teams left with "+c.allowed, len(f.double.State().Teams), 0)
	}
}

// The API server refuses these, unless its definition is outdated.
func TestEmptySelectorAllowsNobody(t *testing.T) {
	for _, selector := range []*metav1.LabelSelector{nil, {}, {MatchLabels: map[string]string{}}} {
		server := &v1alpha1.TerdutServer{}
		server.Spec.AllowedTeams.Namespaces = v1alpha1.AllowedNamespaces{From: "Selector", Selector: selector}
		if got := consentOf(server).Namespaces; got != nil {
			t.Errorf("%v allows %v", selector, got)
		}
	}
}

func TestLabelRevokesConsentAtOnce(t *testing.T) {
	f := newReadyTenant(t)
	before := f.double.State()
	f.allow(allowLabelled)
	for i, want := range []condition.Reason{reasonRefNotPermitted, reasonReconciled, reasonRefNotPermitted} {
		f.label(f.ns, []string{"no", "yes", "no"}[i])
		f.await(f.team, want, "")
		f.await(f.source, want, "")
	}
	f.equal("the server and the Secret", []any{f.double.State(), f.read(f.secret)}, []any{before, true})
	f.awaitEvents("Warning RefNotPermitted")
	f.remove(f.source)
	f.equal("integrations", len(f.row().Integrations), 0)
}

func TestRefusalHidesWhetherServerExists(t *testing.T) {
	f := newTenant(t)
	f.setInterceptor(func(req *http.Request, next http.RoundTripper) (*http.Response, error) {
		if strings.Contains(req.URL.Path, "/namespaces/unwatched") || strings.Contains(req.URL.RawQuery, "operator-key") {
			t.Errorf("the operator reads %s", req.URL)
		}
		return next.RoundTrip(req)
	})
	f.allow(`{"from":"None"}`)
	messages := map[string]bool{}
	for i, ref := range []v1alpha1.ServerRef{{Namespace: f.serverNS, Name: "terdut"}, {Namespace: f.serverNS, Name: "absent"}, {Namespace: "unwatched", Name: "terdut"}} {
		team := f.newTeam(f.ns, fmt.Sprint("team-", i), f.server)
		team.Spec.ServerRef = ref
		f.create(team)
		f.await(team, reasonRefNotPermitted, "")
		ready, _ := condition.Find(team.Status.Conditions, component.Ready)
		messages[strings.NewReplacer(ref.Namespace+"/"+ref.Name, "", team.Name, "").Replace(ready.Message)+fmt.Sprint(team.Finalizers)] = true
	}
	f.equal(fmt.Sprint(messages), len(messages), 1)

	f.intercept.Store(nil)
	f.team.Spec.ServerRef.Namespace = ""
	f.create(f.team)
	f.await(f.team, reasonServerRefNotFound, "create it")
	f.patch(f.createServer(f.ns), `{"spec":{"replicas":0}}`)
	f.awaitResync(f.team, reasonWaitingForServer, "suspended")
}
