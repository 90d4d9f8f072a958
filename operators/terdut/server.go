package terdut

import (
	"errors"
	"fmt"
	"io"
	"regexp"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/operator"
	"github.com/armature-go/armature/operators/terdut/v1alpha1"
	"github.com/armature-go/armature/resource"
)

// Conditions of a TerdutServer.
const (
	databaseResolved      = "DatabaseResolved"
	credentialsReady      = "CredentialsReady"
	workloadAvailable     = "WorkloadAvailable"
	disruptionBudgetReady = "DisruptionBudgetReady"
	apiReachable          = "APIReachable"
)

func serverController(cfg Config) operator.Controller {
	return operator.Definition[*v1alpha1.TerdutServer]{
		Components: cfg.buildServer,
		Status:     reportServerStatus,
		Kinds: operator.Kinds{
			Owns:   []object.Object{&corev1.Secret{}, &corev1.Service{}, &appsv1.Deployment{}, &policyv1.PodDisruptionBudget{}, &autoscalingv2.HorizontalPodAutoscaler{}},
			Reads:  []object.Object{zalando.newObject(), cloudNativePG.newObject()},
			Select: ownSecrets,
		},
	}.Controller()
}

// install is a server together with its objects as they were before the pass. Missing ones are nil.
type install struct {
	*v1alpha1.TerdutServer

	facts      *resource.Facts
	keySecret  *corev1.Secret
	service    *corev1.Service
	deployment *appsv1.Deployment
}

func readInstall(server *v1alpha1.TerdutServer, facts *resource.Facts) *install {
	return &install{
		TerdutServer: server,
		facts:        facts,
		keySecret:    findOwned[*corev1.Secret](facts, operatorKeyName(server)),
		service:      findOwned[*corev1.Service](facts, server.Name),
		deployment:   findOwned[*appsv1.Deployment](facts, server.Name),
	}
}

func findOwned[T object.Object](facts *resource.Facts, name string) (none T) {
	for key, obj := range facts.Owned() {
		if found, ok := obj.(T); ok && key.Name == name {
			return found
		}
	}
	return none
}

func (cfg Config) buildServer(server *v1alpha1.TerdutServer, facts *resource.Facts) ([]component.Component, error) {
	in := readInstall(server, facts)
	db, err := in.resolveDatabase()
	components := []component.Component{
		{Name: "database", Condition: databaseResolved, Err: err},
		in.buildCredentials(),
		in.buildWorkload(db),
		{Name: "budget", Condition: disruptionBudgetReady, Resources: []component.Resource{in.manageBudget()}},
		in.buildProbe(cfg),
	}
	for i := range components {
		components[i].Reword = func(report component.Report) (condition.Reason, []component.Note) {
			return renameReason(report), in.listEvents(report.Changes)
		}
	}
	return components, nil
}

var operatorKeyPattern = regexp.MustCompile(`^tdsa_[0-9a-f]{48}$`)

func (in *install) buildCredentials() component.Component {
	secret := resource.Manage(&corev1.Secret{ObjectMeta: in.newMeta(operatorKeyName(in.TerdutServer)), Type: corev1.SecretTypeOpaque}).
		GenerateOnce(resource.NewGenerator("data."+operatorKeyField, generateOperatorKey)).
		Guard(func(*corev1.Secret) error {
			if in.keySecret == nil || operatorKeyPattern.Match(in.keySecret.Data[operatorKeyField]) {
				return nil
			}
			return blockf(reasonOperatorKeyInvalid, "its token is missing or malformed; delete the Secret to get a new key, which restarts the pods")
		})
	return component.Component{Name: "credentials", Condition: credentialsReady, Resources: []component.Resource{secret}}
}

func generateOperatorKey(random io.Reader) ([]byte, error) {
	key := make([]byte, 24)
	_, err := io.ReadFull(random, key)
	return fmt.Appendf(nil, "tdsa_%x", key), err
}

// blockf returns an error that blocks a component until an object that it reads changes.
func blockf(reason condition.Reason, format string, args ...any) error {
	return &condition.WaitError{Reason: reason, Message: fmt.Sprintf(format, args...)}
}

// serverReasons maps the runtime's reasons to those of a TerdutServer.
var serverReasons = map[condition.Reason]condition.Reason{
	condition.Healthy:          reasonAvailable,
	condition.Creating:         reasonProgressing,
	condition.Updating:         reasonProgressing,
	condition.Scaling:          reasonProgressing,
	condition.Failing:          reasonRolloutFailed,
	condition.Conflict:         reasonResourceConflict,
	condition.Invalid:          reasonInvalidSpec,
	condition.PermissionDenied: reasonForbidden,
	condition.Error:            reasonReconcileError,
}

func renameReason(report component.Report) condition.Reason {
	reason := serverReasons[condition.Reason(report.Condition.Reason)]
	_, refused := errors.AsType[*apply.DeniedError](report.Err) // by a quota or an admission policy
	switch {
	case reason == reasonResourceConflict && report.Condition.Type == credentialsReady:
		return reasonOperatorKeyConflict
	case reason == reasonProgressing && len(report.PodProblems) > 0, reason == reasonReconcileError && refused:
		return reasonRolloutFailed
	default:
		return reason
	}
}

// listEvents returns an event for each change that matters to whoever runs the server.
func (in *install) listEvents(changes []component.Change) (notes []component.Note) {
	hash := func(d *appsv1.Deployment) string { return d.Spec.Template.Annotations[component.ConfigHashAnnotation] }
	for _, change := range changes {
		_, isKey := change.Object.(*corev1.Secret)
		deployment, _ := change.Object.(*appsv1.Deployment)
		var note apply.Note
		switch {
		case isKey && change.Op == object.OpCreated && in.deployment == nil:
			note = apply.Note{Reason: "OperatorKeyCreated", Message: "generated the operator key", Progress: true}
		case isKey && change.Op == object.OpCreated:
			note = apply.Note{Reason: "OperatorKeyRotated", Message: "generated a new operator key", Progress: true}
		case change.Key.GVK.Group == policyv1.GroupName && change.Op == object.OpDeleted:
			note = apply.Note{Reason: "DisruptionBudgetRemoved", Message: "spec.pod.disruptionBudget is no longer set", Progress: true}
		case deployment != nil && in.deployment != nil && hash(in.deployment) != "" && hash(in.deployment) != hash(deployment):
			note = apply.Note{Reason: "CredentialsChanged", Message: "restarting the pods, because a Secret or ConfigMap that they read has changed"}
		default:
			continue
		}
		notes = append(notes, component.Note{Note: note, Key: change.Key})
	}
	return notes
}

func reportServerStatus(server *v1alpha1.TerdutServer, _ component.Result, facts *resource.Facts, _ time.Time) component.OwnerStatus {
	in := readInstall(server, facts)
	fields := map[string]any{"databaseKind": "DSN", "credentialsSecretRef": nil, "endpoint": nil, "replicas": 0, "readyReplicas": 0, "image": nil}
	if provider, _ := findProvider(server.Spec.Database); provider != nil {
		fields["databaseKind"] = provider.name
	}
	if in.keySecret != nil {
		fields["credentialsSecretRef"] = v1alpha1.KeyLocation{Name: in.keySecret.Name, Key: operatorKeyField}
	}
	if in.service != nil {
		fields["endpoint"] = serverEndpoint(server)
	}
	if d := in.deployment; d != nil {
		fields["replicas"], fields["readyReplicas"] = d.Status.Replicas, d.Status.ReadyReplicas
		for _, container := range d.Spec.Template.Spec.Containers {
			if container.Name == serverContainer {
				fields["image"] = container.Image
			}
		}
	}
	return component.OwnerStatus{Fields: fields}
}
