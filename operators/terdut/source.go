package terdut

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/armature-go/armature/api"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/external"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/operator"
	"github.com/armature-go/armature/operators/terdut/v1alpha1"
	"github.com/armature-go/armature/operators/terdut/wire"
	"github.com/armature-go/armature/resource"
)

const maxIntegrationName = 128

func sourceController(cfg Config) operator.Controller {
	return operator.For(cfg.sourceComponents, operator.Kinds{
		Owns:     []object.Object{&corev1.Secret{}},
		Reads:    []object.Object{&v1alpha1.TerdutTeam{}, &v1alpha1.TerdutServer{}, &corev1.Namespace{}},
		External: true,
		Select:   ownSecrets,
	}).Limited(clientLimits)
}

func (cfg Config) sourceComponents(source *v1alpha1.TerdutAlertSource, facts *resource.Facts) ([]component.Component, error) {
	conn, teamID := resolveTeam(cfg, facts, source)
	syncer := sourceSyncer{source, conn}
	remote := &external.Resource[v1alpha1.TerdutAlertSourceStatus]{
		Kind: "Integration", Name: source.Name, Server: conn.api, Inputs: []any{source.Annotations, teamID}, Secret: webhookSecretName(source),
		Status: source.Status, Sync: syncer.sync, Remove: syncer.remove,
		ReadyReason: reasonReconciled, Reasons: classReasons,
	}
	remote.Status.Status = api.Status{} // the runtime writes that part
	return []component.Component{{
		Name: "integration", Condition: "IntegrationSynced", Err: conn.blocked,
		Resources: []component.Resource{remote.Driven(source)},
		Status:    func() any { return remote.Status },
	}}, nil
}

// resolveTeam finds the server of a source. The team has to exist there, but need not be ready.
func resolveTeam(cfg Config, facts *resource.Facts, source *v1alpha1.TerdutAlertSource) (conn connection, teamID int64) {
	deleting, name := source.DeletionTimestamp != nil, source.Spec.TeamRef.Name
	if recorded := source.Status.Server; deleting && recorded != nil {
		return resolveServer(cfg, facts, source, types.NamespacedName{Namespace: recorded.Namespace, Name: recorded.Name}), 0
	}
	team, found := resource.Fact[*v1alpha1.TerdutTeam](facts, types.NamespacedName{Namespace: source.Namespace, Name: name})
	if found {
		conn, teamID = resolveServer(cfg, facts, source, serverNameOf(team)), team.Status.TeamID
	}
	switch {
	case deleting || conn.blocked != nil:
	case !found:
		conn.blocked = &condition.WaitError{Reason: reasonTeamNotFound, Message: fmt.Sprintf("TerdutTeam %q does not exist in this namespace; create it", name)}
	case teamID == 0:
		conn.blocked = &condition.WaitError{Reason: reasonTeamNotReady, Message: fmt.Sprintf("TerdutTeam %q is not on the server yet; its Ready condition says why", name)}
	}
	return conn, teamID
}

func webhookSecretName(source *v1alpha1.TerdutAlertSource) string {
	return cmp.Or(source.Spec.WebhookSecretName, object.Name(validation.DNS1123SubdomainMaxLength, source.Name+"-terdut-webhook"))
}

type sourceSyncer struct {
	source *v1alpha1.TerdutAlertSource
	conn   connection
}

func (y sourceSyncer) sync(ctx context.Context, s *external.Session, status *v1alpha1.TerdutAlertSourceStatus) error {
	c, err := y.newTeamClient(ctx, s)
	if err != nil {
		return err
	}
	if c.teamID == 0 {
		return &external.Error{
			Class: external.NotFound, Reason: reasonTeamNotReady, FirstRetry: 15 * time.Second,
			Message: "the server no longer has the team, so it refuses alerts; the TerdutTeam restores it at its next resync, or when you annotate it",
		}
	}
	row, err := y.newCredential(ctx, c).Sync(ctx, s, recordedRow(status))
	if err == nil && !s.DryRun {
		*status = v1alpha1.TerdutAlertSourceStatus{
			IntegrationID: parseID(row.ID), Kind: row.Variant, KeyIssuedAt: &metav1.Time{Time: row.CreatedAt},
			TeamID: c.teamID, Server: y.conn.identity, WebhookURLSecretRef: &v1alpha1.LocalRef{Name: webhookSecretName(y.source)},
		}
	}
	return err
}

func (y sourceSyncer) remove(ctx context.Context, s *external.Session, status *v1alpha1.TerdutAlertSourceStatus) error {
	return y.conn.removeOrOrphan(ctx, s, "Integration", status.IntegrationID, func() error {
		c, err := y.newTeamClient(ctx, s)
		if err != nil || c.teamID == 0 { // integrations go with their team
			return err
		}
		return external.IgnoreNotFound(y.newCredential(ctx, c).Remove(ctx, s, recordedRow(status)))
	})
}

// newTeamClient never takes the team from the Secret, which users of the namespace can edit.
func (y sourceSyncer) newTeamClient(ctx context.Context, s *external.Session) (apiClient, error) {
	team, err := apiClient{Session: s}.findTeam(ctx, teamExternalID(y.source.Namespace, y.source.Spec.TeamRef.Name))
	return apiClient{s, team.ID}, err
}

func (y sourceSyncer) newCredential(ctx context.Context, c apiClient) *external.Credential {
	spec, prefix := y.source.Spec, v1alpha1.GroupVersion.Group+"/"
	name := cmp.Or(spec.Name, object.Name(maxIntegrationName, y.source.Name))
	return &external.Credential{
		Kind: "Integration", Name: name, MaxName: maxIntegrationName, Variant: spec.Kind, Nonce: spec.RotationNonce,
		Keys: []string{"url", "key"}, Prefix: prefix, ModifiedReason: "WebhookSecretModified",
		Labels: map[string]string{"app.kubernetes.io/managed-by": "terdut-operator"},
		Annotations: map[string]string{
			prefix + "team-id": formatID(c.teamID), prefix + "server-uid": string(y.conn.identity.UID), prefix + "source-uid": string(y.source.UID),
		},
		List: func() ([]external.Row, error) { return c.listIntegrations(ctx) },
		Get:  func(id string) (external.Row, error) { return c.getIntegration(ctx, parseID(id), name) },
		Create: func(name string) (external.Row, map[string][]byte, error) {
			var live wire.Integration
			err := c.call(ctx, wire.CreateIntegration, wire.IntegrationSpec{Kind: spec.Kind, Name: name}, &live)
			y.conn.countIfUnconfirmed(err)
			data := map[string][]byte{"url": []byte(live.URL), "key": []byte(live.Key)}
			if public, err := url.Parse(live.URL); err == nil && public.Path != "" { // for senders that cannot reach the public host
				data["urlInternal"] = []byte(y.conn.api.URL + public.RequestURI())
			}
			row, invalid := convertIntegration(live)
			return row, data, cmp.Or(err, invalid)
		},
		Rename: func(id, name string) error {
			return c.call(ctx, wire.RenameIntegration, wire.NameSpec{Name: name}, nil, parseID(id))
		},
		Delete: func(id string) error { return c.call(ctx, wire.DeleteIntegration, nil, nil, parseID(id)) },
	}
}

func (c apiClient) listIntegrations(ctx context.Context) ([]external.Row, error) {
	var live []wire.Integration
	err := c.list(ctx, wire.ListIntegrations, "", &live)
	if isRouteMissing(err) {
		c.Warn("ListUnsupported", "the server cannot list integrations; delete any there whose name stays pending")
		return nil, nil
	}
	rows := make([]external.Row, len(live))
	for i := 0; i < len(live) && err == nil; i++ {
		rows[i], err = convertIntegration(live[i])
	}
	return rows, err
}

// getIntegration reads an integration. Where the server cannot, a rename shows that it exists.
func (c apiClient) getIntegration(ctx context.Context, id int64, name string) (external.Row, error) {
	var live wire.Integration
	err := c.call(ctx, wire.GetIntegration, nil, &live, id)
	if isRouteMissing(err) && !c.DryRun {
		err = c.call(ctx, wire.RenameIntegration, wire.NameSpec{Name: name}, &live, id)
	}
	row, invalid := convertIntegration(live)
	return row, cmp.Or(err, invalid)
}

func convertIntegration(live wire.Integration) (external.Row, error) {
	if live.ID <= 0 {
		return external.Row{}, errMissingID
	}
	return external.Row{ID: formatID(live.ID), Name: live.Name, Variant: live.Kind, CreatedAt: live.CreatedAt}, nil
}

func recordedRow(status *v1alpha1.TerdutAlertSourceStatus) external.Row {
	if status.IntegrationID == 0 {
		return external.Row{}
	}
	return external.Row{ID: formatID(status.IntegrationID), CreatedAt: cmp.Or(status.KeyIssuedAt, &metav1.Time{}).Time}
}

func formatID(id int64) string { return strconv.FormatInt(id, 10) }

// parseID returns 0, which no row has, for a malformed ID.
func parseID(id string) int64 {
	n, _ := strconv.ParseInt(id, 10, 64)
	return n
}
