package terdut

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/armature-go/armature/api"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/external"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/operator"
	"github.com/armature-go/armature/operators/terdut/v1alpha1"
	"github.com/armature-go/armature/operators/terdut/wire"
	"github.com/armature-go/armature/resource"
)

// The steps of a team that fail independently once it exists.
const (
	partName     = "DisplayName"
	partGroups   = "Groups"
	partLadder   = "Escalation"
	partSwitches = "Switches"
)

func teamController(cfg Config) operator.Controller {
	return operator.For(cfg.teamComponents, operator.Kinds{
		Reads:    []object.Object{&v1alpha1.TerdutServer{}, &corev1.Secret{}, &corev1.Namespace{}},
		External: true,
	}).Limited(clientLimits)
}

func (cfg Config) teamComponents(team *v1alpha1.TerdutTeam, facts *resource.Facts) ([]component.Component, error) {
	t := teamSyncer{team, resolveServer(cfg, facts, team, serverNameOf(team))}
	remote := &external.Resource[v1alpha1.TerdutTeamStatus]{
		Kind: "Team", Name: team.Name, Server: t.conn.api, Inputs: team.Annotations,
		Status: team.Status, Sync: t.sync, Remove: t.remove,
		ReadyReason: reasonReconciled, Reasons: classReasons,
	}
	remote.Status.Status = api.Status{} // the runtime writes that part
	return []component.Component{
		{
			Name: "team", Condition: "TeamSynced", Err: t.conn.blocked,
			Resources: []component.Resource{remote.Driven(team), remote.Part(partName)},
			Status:    func() any { return remote.Status },
		},
		{Name: "groups", Condition: "GroupsSynced", Resources: []component.Resource{remote.Part(partGroups)}},
		{Name: "escalation", Condition: "EscalationSynced", Resources: []component.Resource{remote.Part(partLadder)}},
		{Name: "switches", Condition: "SwitchesSynced", Resources: []component.Resource{remote.Part(partSwitches)}},
	}, nil
}

type teamSyncer struct {
	team *v1alpha1.TerdutTeam
	conn connection
}

func teamExternalID(namespace, name string) string { return namespace + "/" + name }

func (t teamSyncer) sync(ctx context.Context, s *external.Session, status *v1alpha1.TerdutTeamStatus) error {
	live, err := t.ensureTeam(ctx, s, status)
	if err != nil {
		return err
	}
	c, spec := apiClient{s, live.ID}, t.team.Spec
	var failed error
	for part, err := range map[string]error{ // Go makes the calls in this order
		partName:     c.syncName(ctx, live, spec.DisplayName),
		partGroups:   c.syncGroups(ctx, live, wire.GroupsSpec(spec.OIDC)),
		partLadder:   c.syncLadder(ctx, spec.Escalation),
		partSwitches: c.syncSwitches(ctx, spec.DeadmanSwitches),
	} {
		s.SetPart(part, err)
		failed = cmp.Or(failed, err)
	}
	if failed == nil && !s.DryRun {
		status.AppliedHash = fmt.Sprintf("%.8x", sha256.Sum256(fmt.Append(nil, spec.DisplayName, spec.OIDC, spec.Escalation, spec.DeadmanSwitches)))
	}
	return nil
}

// ensureTeam creates or finds the team, and records it. In a dry run a new team has the ID 0.
func (t teamSyncer) ensureTeam(ctx context.Context, s *external.Session, status *v1alpha1.TerdutTeamStatus) (wire.Team, error) {
	spec := wire.TeamSpec{ExternalID: teamExternalID(t.team.Namespace, t.team.Name), Name: t.team.Spec.DisplayName}
	live, created, err := apiClient{Session: s}.createOrFindTeam(ctx, spec)
	switch before := status.TeamID; {
	case err != nil:
		return live, explainNameTaken(err, spec.Name)
	case created && before == 0:
		s.Report(component.Action{Op: object.OpCreated, Reason: "TeamCreated", Message: "the server did not have it"})
	case created:
		s.Report(component.Action{Op: object.OpCreated, Reason: "TeamRecreated", Warning: true, Message: fmt.Sprintf("the server no longer had ID %d; the team's alert sources get new keys", before)})
	case before == 0:
		s.ReadyReason = reasonAdopted
		s.Report(component.Action{Reason: "TeamAdopted", Message: fmt.Sprintf("the server already had it, with ID %d", live.ID)})
	case before != live.ID:
		s.Report(component.Action{Reason: "TeamIDChanged", Warning: true, Message: fmt.Sprintf("ID %d is now %d; the database may have been restored", before, live.ID)})
	}
	if !s.DryRun {
		status.TeamID, status.ExternalID, status.Server = live.ID, spec.ExternalID, t.conn.identity
	}
	return live, nil
}

func (t teamSyncer) remove(ctx context.Context, s *external.Session, status *v1alpha1.TerdutTeamStatus) error {
	return t.conn.removeOrOrphan(ctx, s, "Team", status.TeamID, func() error {
		live, err := apiClient{Session: s}.findTeam(ctx, teamExternalID(t.team.Namespace, t.team.Name))
		if err != nil || live.ID == 0 {
			return err
		}
		err = s.Change(component.Action{Op: object.OpDeleted, Reason: "TeamDeleted", Message: fmt.Sprintf("ID %d is no longer needed", live.ID)}, func() error {
			return external.IgnoreNotFound(apiClient{s, live.ID}.call(ctx, wire.DeleteTeam, nil, nil))
		})
		return explainError(err, external.Conflict, reasonTeamHasOpenIncidents, 30*time.Second, "resolve the team's open incidents on the server, and the deletion continues")
	})
}

func explainNameTaken(err error, name string) error {
	return explainError(err, external.Conflict, reasonTeamNameTaken, 0, fmt.Sprintf("the name %q is taken; change spec.displayName, or rename the other team", name))
}

func (c apiClient) syncName(ctx context.Context, live wire.Team, name string) error {
	if live.Name == name || live.ID == 0 {
		return nil
	}
	action := component.Action{Op: object.OpUpdated, Reason: "TeamRenamed", Message: fmt.Sprintf("name %q becomes %q", live.Name, name)}
	return explainNameTaken(c.Change(action, func() error { return c.call(ctx, wire.RenameTeam, wire.NameSpec{Name: name}, nil) }), name)
}

// syncGroups sends equal groups too, because a server need not show them in the team.
func (c apiClient) syncGroups(ctx context.Context, live wire.Team, groups wire.GroupsSpec) error {
	put := func() error { return c.call(ctx, wire.PutGroups, groups, nil) }
	switch {
	case live.GroupsSpec != groups:
		message := fmt.Sprintf("members are %q and owners %q, from their next login", groups.MemberGroup, groups.OwnerGroup)
		return c.Change(component.Action{Op: object.OpUpdated, Kind: partGroups, Reason: "GroupsApplied", Message: message}, put)
	case c.DryRun:
		return nil
	}
	return put()
}
