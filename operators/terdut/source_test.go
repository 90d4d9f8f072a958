package terdut

import (
	"errors"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/armature-go/armature/operators/terdut/terduttest"
	"github.com/armature-go/armature/operators/terdut/v1alpha1"
	"github.com/armature-go/armature/operators/terdut/wire"
)

func (f *tenant) integrationWrites() []wire.Route {
	return f.calls(wire.CreateIntegration, wire.RenameIntegration, wire.DeleteIntegration)
}

func TestSourceFollowsItsSpec(t *testing.T) {
	f := newReadyTenant(t)
	path := "/api/ingest/" + f.key()
	f.equal("url", string(f.secret.Data["url"]), "https://terdut.example.com"+path)
	f.equal("urlInternal", string(f.secret.Data["urlInternal"]), serverEndpoint(f.server)+path)
	uid := f.secret.UID
	change := func(spec string, want ...wire.Route) {
		from := len(f.integrationWrites())
		f.patch(f.source, `{"spec":{`+spec+`}}`)
		f.await(f.source, reasonReconciled, "")
		f.checkInvariants()
		f.equal(spec, []any{f.integrationWrites()[from:], f.secret.UID}, []any{want, uid})
	}
	change(`"name":"`+strings.Repeat("ü", 128)+`"`, wire.RenameIntegration)
	change(`"kind":"grafana"`, wire.DeleteIntegration, wire.CreateIntegration, wire.RenameIntegration)
	f.awaitEvents("Normal IntegrationCreated", "Normal IntegrationRenamed", "Warning KeyRotated")
	f.equal("warnings", f.countEvents("Warning KeyRotated"), 1)
	change(`"rotationNonce":"1","name":"other"`, wire.CreateIntegration, wire.DeleteIntegration, wire.RenameIntegration)
	f.assertQuiescent()

	f.fail(wire.ListIntegrations, terduttest.Reject(403, "saw "+f.key()))
	f.awaitResync(f.source, reasonForbidden, "saw ")
	f.checkInvariants()
	f.double.ClearFaults()
	f.stop()
	f.wipeStatus(f.source)
	f.startDeletion(f.source)
	f.start()
	f.remove(f.source)
	f.equal("integrations after a deletion without status", len(f.row().Integrations), 0)
}

func TestLostSecretFailsClosed(t *testing.T) {
	f := newReadyTenant(t)
	f.read(f.secret)
	backup, writes := f.secret.DeepCopy(), f.integrationWrites()
	backup.UID, backup.ResourceVersion, backup.ManagedFields = "", "", nil
	f.patch(f.secret, `{"stringData":{"key":"edited"}}`)
	f.awaitEvents("Warning WebhookSecretModified")
	f.patch(f.secret, `{"data":{"key":null}}`)
	f.await(f.source, reasonWebhookSecretConflict, "lacks data")
	f.remove(f.secret)
	f.await(f.source, reasonWebhookSecretLost, "restore it from a backup")
	f.stop()
	f.wipeStatus(f.source)
	f.start()
	f.await(f.source, reasonWebhookSecretLost, `already has one named "prod"`)
	f.create(backup)
	f.await(f.source, reasonReconciled, "")
	f.equal("writes", f.integrationWrites(), writes)
	f.patch(f.source, `{"spec":{"rotationNonce":"1"}}`)
	f.await(f.source, reasonReconciled, "")

	f.remove(f.secret, f.source)
	f.resetObjects()
	f.createReady(f.source)
}

func TestSourceIsRecreatedOnlyWhenItIsGone(t *testing.T) {
	f := newReadyTenant(t)
	resync := func(route wire.Route) {
		from := len(f.calls(route))
		f.resyncUntil(string(route), func() bool { return len(f.calls(route)) > from+1 })
	}
	f.fail(wire.ListIntegrations, terduttest.Respond(405, ""))
	resync(wire.GetIntegration)
	f.fail(wire.GetIntegration, terduttest.Respond(405, ""))
	resync(wire.RenameIntegration)
	f.fail(wire.RenameIntegration, terduttest.Respond(404, "404 page not found"))
	f.awaitResync(f.source, reasonUnsupportedServer, "")
	f.equal("keys", len(f.double.IssuedKeys()), 1)

	f.double.ClearFaults()
	f.fail(wire.CreateIntegration, terduttest.Respond(503, ""))
	f.double.Edit(func(s *terduttest.State) { s.Teams = nil })
	f.awaitResync(f.source, reasonRotating, "the old key no longer works")
	f.double.ClearFaults()
	f.awaitResync(f.source, reasonReconciled, "")
	f.awaitEvents("Warning TeamRecreated", "Warning IntegrationRecreated")
	f.assertQuiescent()

	f.stop()
	f.double.Edit(func(s *terduttest.State) { // a restored database has given the ID to another row
		row := s.Teams[0].Integrations[0]
		row.Name, row.CreatedAt = "somebody else's", row.CreatedAt.Add(time.Hour)
	})
	f.startDeletion(f.source)
	f.start()
	f.remove(f.source)
	f.equal("integrations of others", len(f.row().Integrations), 1)
}

func TestUnwritableSecretLeavesNoIntegration(t *testing.T) {
	f := newTenant(t)
	f.createReady(f.team)
	f.create(f.secret)
	f.create(f.source)
	f.await(f.source, reasonWebhookSecretConflict, "not owned")
	onWrite := func(check func(*http.Request) error) {
		f.setInterceptor(func(req *http.Request, next http.RoundTripper) (*http.Response, error) {
			if req.Method == http.MethodPatch && strings.Contains(req.URL.Path, "/secrets/") {
				if err := check(req); err != nil {
					return nil, err
				}
			}
			return next.RoundTrip(req)
		})
	}
	onWrite(func(*http.Request) error { return errors.New("over quota") })
	f.remove(f.secret)
	f.awaitResync(f.source, reasonKeyCheckpointFailed, "no key was issued")
	f.equal("keys", len(f.double.IssuedKeys()), 0)

	onWrite(func(req *http.Request) error {
		if req.URL.Query().Has("dryRun") {
			return nil
		}
		return errors.New("refusing " + strings.Join(f.double.IssuedKeys(), " "))
	})
	f.awaitResync(f.source, reasonKeyCheckpointFailed, "storing the new key")
	f.eventually("compensation", func() bool { return len(f.row().Integrations) == 0 })
	f.checkInvariants()
	f.intercept.Store(nil)
	f.awaitResync(f.source, reasonReconciled, "")
}

func TestSourceYieldsToAnotherLeader(t *testing.T) {
	f := newTenant(t)
	f.create(f.source)
	theirs := &corev1.Secret{ObjectMeta: f.secret.ObjectMeta, StringData: map[string]string{"key": "their-key", "url": "their-url"}}
	theirs.OwnerReferences = append(theirs.OwnerReferences, *metav1.NewControllerRef(f.source, v1alpha1.GroupVersion.WithKind("TerdutAlertSource")))
	create := sync.OnceValue(func() error { return f.Create(t.Context(), theirs) })
	f.double.Inject(terduttest.Fault{Route: wire.CreateIntegration, After: terduttest.Reset()})
	f.double.Inject(terduttest.Fault{Route: wire.CreateIntegration, After: terduttest.Run(func() { _ = create() })})
	f.createReady(f.team)
	f.resyncUntil("deletion of both rows", func() bool { return len(f.double.IssuedKeys()) == 2 && len(f.row().Integrations) == 0 })
	f.must(create())
	f.equal("key", f.key(), "their-key")
	f.awaitEvents("Normal OrphanIntegrationRemoved")
	f.equal("the lost answer is counted", unconfirmedIntegrations.DeleteLabelValues(serverNameOf(f.team).String()), true)
}
