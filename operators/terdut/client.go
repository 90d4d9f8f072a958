package terdut

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"time"

	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/external"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/operator"
	"github.com/armature-go/armature/operators/terdut/v1alpha1"
	"github.com/armature-go/armature/operators/terdut/wire"
)

// deletionPolicyAnnotation with the value Orphan deletes a resource and leaves its row on the server.
const deletionPolicyAnnotation = "terdut.ryuvia.com/deletion-policy"

// clientLimits leave workers free while up to 15 servers hang: each holds at most four.
var clientLimits = operator.Limits{Concurrency: 64}

// directTransport ignores HTTP_PROXY, which would receive the operator key in plain text.
var directTransport http.RoundTripper = &http.Transport{MaxIdleConnsPerHost: 4, IdleConnTimeout: time.Minute}

func clientUserAgent() string { return operatorName + "/" + operatorVersion }

var classReasons = map[external.Class]condition.Reason{
	external.Unavailable:      reasonWaitingForServer,
	external.NotFound:         reasonWaitingForServer,
	external.Conflict:         reasonInvalidSpec,
	external.Rejected:         reasonInvalidSpec,
	external.Unauthorized:     reasonOperatorKeyRejected,
	external.Forbidden:        reasonForbidden,
	external.WrongServer:      reasonUnsupportedServer,
	external.Rotating:         reasonRotating,
	external.SecretLost:       reasonWebhookSecretLost,
	external.SecretConflict:   reasonWebhookSecretConflict,
	external.SecretUnwritable: reasonKeyCheckpointFailed,
}

var errMissingID = &external.Error{Class: external.WrongServer, Reason: reasonBadServerResponse, Message: "the server's response has no ID; check the server's version and log"}

// anyOperatorKey also matches keys that the operator no longer knows.
var anyOperatorKey = regexp.MustCompile(`tdsa_[0-9a-f]+`)

func parseEnvelope(body []byte) (message, code string) {
	var envelope wire.Envelope
	if json.Unmarshal(body, &envelope) != nil {
		return "", ""
	}
	return anyOperatorKey.ReplaceAllString(envelope.Message, "(redacted)"), envelope.Code
}

// apiClient calls the routes of one team.
type apiClient struct {
	*external.Session

	teamID int64
}

func (c apiClient) call(ctx context.Context, route wire.Route, body, result any, id ...int64) error {
	return c.Do(ctx, route.Method(), route.Path(append([]int64{c.teamID}, id...)...), body, result)
}

// list reads as many rows as the server gives. A list of [wire.MaxLimit] rows may be incomplete.
func (c apiClient) list(ctx context.Context, route wire.Route, filter string, rows any) error {
	return c.Do(ctx, route.Method(), fmt.Sprintf("%s?limit=%d%s", route.Path(c.teamID), wire.MaxLimit, filter), nil, rows)
}

func (c apiClient) createOrFindTeam(ctx context.Context, spec wire.TeamSpec) (team wire.Team, created bool, err error) {
	if c.DryRun {
		team, err = c.findTeam(ctx, spec.ExternalID)
		return team, team.ID == 0, err
	}
	err = c.Do(ctx, wire.CreateTeam.Method(), wire.CreateTeam.Path(), spec, &team)
	if err == nil && team.ID <= 0 {
		err = errMissingID
	}
	return team, c.LastStatus() == http.StatusCreated, err
}

// findTeam returns the team with an external ID, or the zero Team. Every session starts from the
// external ID: in a restored database, a recorded ID may belong to another team.
func (c apiClient) findTeam(ctx context.Context, externalID string) (wire.Team, error) {
	var teams []wire.Team
	err := c.list(ctx, wire.ListTeams, "&external_id="+url.QueryEscape(externalID), &teams)
	switch i := slices.IndexFunc(teams, func(t wire.Team) bool { return t.ExternalID == externalID }); {
	case err != nil:
		return wire.Team{}, explainError(err, external.NotFound, reasonUnsupportedServer, time.Minute, "the server has no list of teams; check what its Service leads to")
	case i >= 0 && teams[i].ID <= 0:
		return wire.Team{}, errMissingID
	case i >= 0:
		return teams[i], nil
	case len(teams) < wire.MaxLimit || c.DryRun:
		return wire.Team{}, nil
	}
	// The server ignores the filter and has cut the list, so only a create can tell.
	team, created, err := c.createOrFindTeam(ctx, wire.TeamSpec{ExternalID: externalID, Name: string(c.Owner.GetUID())})
	if err == nil && created {
		return wire.Team{}, apiClient{c.Session, team.ID}.call(ctx, wire.DeleteTeam, nil, nil)
	}
	return team, err
}

// explainError gives an error of one class a reason, a first retry and advice. It returns any other unchanged.
func explainError(err error, class external.Class, reason condition.Reason, retry time.Duration, advice string) error {
	if external.ClassOf(err) != class {
		return err
	}
	return &external.Error{Class: class, Reason: reason, FirstRetry: retry, Message: advice + ": " + err.Error()}
}

// isRouteMissing reports whether the server lacks an optional route.
func isRouteMissing(err error) bool {
	e, ok := errors.AsType[*external.Error](err)
	return ok && e.Class == external.WrongServer && (e.Status == http.StatusNotFound || e.Status == http.StatusMethodNotAllowed)
}

// removeOrOrphan calls remove, unless the user wants to keep the row or no server is left to call.
func (c connection) removeOrOrphan(ctx context.Context, s *external.Session, kind string, id int64, remove func() error) error {
	cause, err := c.findOrphanCause(ctx, s)
	if cause != "" {
		if id != 0 { // or a finalizer that a user has added would reveal which servers exist
			s.Report(component.Action{Op: object.OpReleased, Reason: kind + "Orphaned", Warning: true, Message: fmt.Sprintf("ID %d stays in the database, because %s", id, cause)})
		}
		return nil
	}
	if err == nil {
		err = explainError(remove(), external.Unavailable, reasonDeleting, 0, "the deletion waits for the server")
	}
	if err != nil {
		return fmt.Errorf("%w; to leave it on the server instead, set the annotation %s=Orphan", err, deletionPolicyAnnotation)
	}
	return nil
}

func (c connection) findOrphanCause(ctx context.Context, s *external.Session) (string, error) {
	switch {
	case s.Owner.GetAnnotations()[deletionPolicyAnnotation] == "Orphan":
		return "the deletion policy is Orphan", nil
	case c.name.Name == "":
		return "its server is unknown", nil
	case !c.absent:
		return "", nil
	}
	live, err := s.ReadLive(ctx, object.Key{GVK: v1alpha1.GroupVersion.WithKind("TerdutServer"), Namespace: c.name.Namespace, Name: c.name.Name})
	if err != nil || !object.IsNil(live) {
		return "", err
	}
	return fmt.Sprintf("TerdutServer %s no longer exists", c.name), nil
}
