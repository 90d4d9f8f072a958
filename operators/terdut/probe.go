package terdut

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/external"
	"github.com/armature-go/armature/operators/terdut/wire"
)

const (
	// settleTime is how long after a rollout the API may fail before the operator reports that.
	settleTime = 2 * time.Minute

	restartAnnotation = "terdut.ryuvia.com/key-rejected-at"
)

// probeStatus is what the probe reports in the server's status.
type probeStatus struct {
	AttachedTeams int32 `json:"attachedTeams"`
}

// buildProbe returns the component that tries the operator key. It counts for Ready only while the
// key is rejected: a server that the operator cannot reach may still page people.
func (in *install) buildProbe(cfg Config) component.Component {
	probe := &external.Resource[probeStatus]{Kind: "API", Name: in.Name, Status: probeStatus{in.Status.AttachedTeams}, Sync: in.countTeams}
	if in.keySecret == nil || in.service == nil || in.deployment == nil || in.deployment.Status.ReadyReplicas == 0 {
		probe.Sync = func(context.Context, *external.Session, *probeStatus) error {
			return &external.Error{Reason: reasonProgressing, Message: "not serving", FirstRetry: time.Hour}
		}
	} else {
		probe.Server = external.Server{
			URL: serverEndpoint(in.TerdutServer), Token: string(in.keySecret.Data[operatorKeyField]),
			Transport: cmp.Or(cfg.Transport, directTransport), UserAgent: clientUserAgent(), ParseError: parseEnvelope,
		}
		probe.Inputs = in.deployment.Status
	}
	return component.Component{
		Name: "api", Condition: apiReachable, Optional: in.findRejection() == nil,
		Resources: []component.Resource{probe.Driven(in.TerdutServer)},
		Status:    func() any { return probe.Status },
	}
}

func (in *install) countTeams(ctx context.Context, s *external.Session, status *probeStatus) error {
	var teams []wire.Team
	err := s.Do(ctx, wire.ListTeams.Method(), fmt.Sprintf("%s?limit=%d", wire.ListTeams.Path(), wire.MaxLimit), nil, &teams)
	code := s.LastStatus()
	if err == nil {
		status.AttachedTeams = int32(len(slices.DeleteFunc(teams, func(t wire.Team) bool { return t.ExternalID == "" })))
		return nil
	}
	workload, _ := condition.Find(*s.Owner.Conditions(), workloadAvailable)
	isSettled := workload.Reason != string(reasonProgressing) && s.Now().Sub(workload.LastTransitionTime.Time) > settleTime
	switch {
	case code == http.StatusUnauthorized && (isSettled || in.findRejection() != nil):
		return &external.Error{Reason: reasonOperatorKeyRejected, FirstRetry: time.Minute, Message: "the server rejects the operator key, so teams cannot be changed; " +
			"the operator restarts the pods once to register it; if this stays, read their logs and check that spec.image supports the operator"}
	case !isSettled:
		return &external.Error{Reason: reasonProgressing, FirstRetry: 5 * time.Second, Message: "waiting for new pods to accept the operator key"}
	case code == 0:
		return &external.Error{Reason: reasonAPIUnreachable, FirstRetry: 30 * time.Second, Message: err.Error() + "; check that network policies let it reach " + serverEndpoint(in.TerdutServer)}
	case external.ClassOf(err) == external.WrongServer:
		return &external.Error{Reason: reasonUnsupportedServer, FirstRetry: time.Minute, Message: err.Error()}
	default:
		return &external.Error{Reason: reasonAPIUnreachable, FirstRetry: 30 * time.Second, Message: err.Error()}
	}
}

// findRejection returns when the API began to fail if it rejects the operator key, and else nil.
func (in *install) findRejection() *metav1.Time {
	if c, _ := condition.Find(in.Status.Conditions, apiReachable); c.Reason == string(reasonOperatorKeyRejected) {
		return &c.LastTransitionTime
	}
	return nil
}

// markRestart restarts the pods once for each rejection. A server registers the key only when it
// starts, so it loses the key when its database is restored from a backup.
func (in *install) markRestart(d *appsv1.Deployment) error {
	var mark string
	if since := in.findRejection(); since != nil {
		mark = since.UTC().Format(time.RFC3339)
	} else if in.deployment != nil {
		mark = in.deployment.Spec.Template.Annotations[restartAnnotation] // removing it would restart them again
	}
	if mark != "" {
		metav1.SetMetaDataAnnotation(&d.Spec.Template.ObjectMeta, restartAnnotation, mark)
	}
	return nil
}
