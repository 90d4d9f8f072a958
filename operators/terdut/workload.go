package terdut

import (
	"cmp"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/feature"
	"github.com/armature-go/armature/operators/terdut/v1alpha1"
	"github.com/armature-go/armature/operators/terdut/wire"
	"github.com/armature-go/armature/resource"
)

const (
	defaultServerTag   = "v0.36.0"
	firstReplicatedTag = "v0.36.0" // earlier servers have no locks against each other
	serverContainer    = "server"
	containerPort      = 8080
	portName           = "http"
)

// buildWorkload returns the Service and the pods. The database is nil if it is not resolved.
func (in *install) buildWorkload(db *database) component.Component {
	c := component.Component{Name: "workload", Condition: workloadAvailable, Err: in.validateSpec()}
	if c.Err == nil && db == nil {
		c.Err = blockf(condition.Blocked, "left as it is until the database is resolved")
	}
	if c.Err != nil {
		return c
	}
	replicas, scaling := *cmp.Or(in.Spec.Replicas, new(int32(2))), in.Spec.Autoscaling
	c.Suspend = replicas == 0
	c.Prerequisites = []component.Prerequisite{component.Continuous(component.DependsOn(credentialsReady))}

	env := in.buildEnvironment(db)
	missing := in.requireSecrets(env.secrets...)
	deployment := resource.Manage(in.newDeployment(replicas, env.vars)).
		Mutate("security-context", feature.Always(), in.overrideSecurity).
		Mutate("reseed", feature.Always(), in.markRestart).
		Guard(func(*appsv1.Deployment) error { return cmp.Or(missing, in.checkSelector()) }).
		RestartOnConfigChange()
	isOld, _ := feature.Version(in.Spec.Image.Tag, "<"+firstReplicatedTag).Enabled() // a tag that is no version is trusted
	if isOld && (replicas > 1 || scaling != nil) {
		scaling = nil
		deployment.Mutate("single-replica", feature.Always(), func(d *appsv1.Deployment) error {
			d.Spec.Replicas = new(int32(1))
			return nil
		}).Warn("ReplicasUnsafe", "running one pod, because more are only safe from "+firstReplicatedTag+"; upgrade spec.image.tag")
	}
	if scaling != nil {
		deployment.Yield("spec.replicas")
	}
	if len(env.ignored) > 0 {
		deployment.Warn("ExtraEnvIgnored", "ignoring "+strings.Join(env.ignored, ", ")+" in spec.pod.extraEnv; use the fields of the spec")
	}
	if db.warning.Reason != "" {
		deployment.Warn(db.warning.Reason, db.warning.Message)
	}
	c.Resources = []component.Resource{resource.Manage(in.newService()), deployment, in.manageAutoscaler(scaling)}
	return c
}

// checkSelector refuses an adopted Deployment that selects other pods than the Service does.
func (in *install) checkSelector() error {
	if in.deployment == nil || maps.Equal(in.deployment.Spec.Selector.MatchLabels, in.newLabels()) {
		return nil
	}
	return blockf(reasonResourceConflict, "it has another selector, which cannot be changed; delete the Deployment to get a new one")
}

// validateSpec checks what the CRD does not.
func (in *install) validateSpec() error {
	if _, err := time.ParseDuration(string(cmp.Or(in.Spec.Notify.RepeatEvery, "0s"))); err != nil {
		return &condition.InvalidError{Field: "spec.notify.repeatEvery", Problem: err.Error(), Fix: "use a duration such as 15m"}
	}
	allowed := in.Spec.AllowedTeams.Namespaces
	if _, err := metav1.LabelSelectorAsSelector(allowed.Selector); err != nil && allowed.From == "Selector" {
		return &condition.InvalidError{Field: "spec.allowedTeams.namespaces.selector", Problem: err.Error(), Fix: "correct it to allow teams from other namespaces"}
	}
	return nil
}

// newLabels returns the labels of all objects. They are the Deployment's selector, so they can never change.
func (in *install) newLabels() map[string]string {
	return map[string]string{"app.kubernetes.io/name": "terdut-server", "app.kubernetes.io/instance": in.Name, "app.kubernetes.io/managed-by": operatorName}
}

func (in *install) newMeta(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: in.Namespace, Name: name, Labels: in.newLabels()}
}

func (in *install) newService() *corev1.Service {
	return &corev1.Service{ObjectMeta: in.newMeta(in.Name), Spec: corev1.ServiceSpec{
		Type:     corev1.ServiceTypeClusterIP,
		Selector: in.newLabels(),
		Ports:    []corev1.ServicePort{{Name: portName, Port: in.Spec.Networking.ServicePort, TargetPort: intstr.FromString(portName)}},
	}}
}

func (in *install) newDeployment(replicas int32, env []corev1.EnvVar) *appsv1.Deployment {
	podLabels := map[string]string{}
	maps.Copy(podLabels, in.Spec.Pod.Labels)
	maps.Copy(podLabels, in.newLabels())
	return &appsv1.Deployment{ObjectMeta: in.newMeta(in.Name), Spec: appsv1.DeploymentSpec{
		Replicas:                &replicas,
		Selector:                &metav1.LabelSelector{MatchLabels: in.newLabels()},
		ProgressDeadlineSeconds: new(int32(600)),
		Strategy: appsv1.DeploymentStrategy{
			Type:          appsv1.RollingUpdateDeploymentStrategyType,
			RollingUpdate: &appsv1.RollingUpdateDeployment{MaxUnavailable: new(intstr.FromInt32(0)), MaxSurge: new(intstr.FromInt32(1))},
		},
		Template: corev1.PodTemplateSpec{
			ObjectMeta: metav1.ObjectMeta{Labels: podLabels, Annotations: in.Spec.Pod.Annotations},
			Spec:       in.newPodSpec(in.newContainer(env)),
		},
	}}
}

func (in *install) newPodSpec(container corev1.Container) corev1.PodSpec {
	pod := in.Spec.Pod
	if !slices.ContainsFunc(container.VolumeMounts, func(m corev1.VolumeMount) bool { return m.MountPath == "/tmp" }) {
		container.VolumeMounts = append(container.VolumeMounts, corev1.VolumeMount{Name: "terdut-tmp", MountPath: "/tmp"})
		pod.ExtraVolumes = append(pod.ExtraVolumes, corev1.Volume{Name: "terdut-tmp", VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}})
	}
	return corev1.PodSpec{
		Containers:                    []corev1.Container{container},
		Volumes:                       pod.ExtraVolumes,
		NodeSelector:                  pod.NodeSelector,
		Tolerations:                   pod.Tolerations,
		Affinity:                      pod.Affinity,
		TopologySpreadConstraints:     pod.TopologySpreadConstraints,
		PriorityClassName:             pod.PriorityClassName,
		ServiceAccountName:            pod.ServiceAccountName,
		ImagePullSecrets:              pod.ImagePullSecrets,
		HostAliases:                   pod.HostAliases,
		TerminationGracePeriodSeconds: pod.TerminationGracePeriodSeconds,
		AutomountServiceAccountToken:  new(false),
		EnableServiceLinks:            new(false), // a Service named terdut would inject TERDUT_PORT
		SecurityContext: &corev1.PodSecurityContext{
			RunAsNonRoot:   new(true),
			SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
		},
	}
}

func (in *install) newContainer(env []corev1.EnvVar) corev1.Container {
	image := in.Spec.Image
	version := ":" + cmp.Or(image.Tag, defaultServerTag)
	if image.Digest != "" {
		version = "@" + image.Digest
	}
	health := corev1.ProbeHandler{HTTPGet: &corev1.HTTPGetAction{Path: wire.Health.Path(), Port: intstr.FromString(portName)}}
	return corev1.Container{
		Name:            serverContainer,
		Image:           image.Repository + version,
		ImagePullPolicy: image.PullPolicy,
		Ports:           []corev1.ContainerPort{{Name: portName, ContainerPort: containerPort}},
		Env:             env,
		EnvFrom:         in.Spec.Pod.ExtraEnvFrom,
		Resources:       in.Spec.Pod.Resources,
		VolumeMounts:    in.Spec.Pod.ExtraVolumeMounts,
		StartupProbe:    &corev1.Probe{ProbeHandler: health, PeriodSeconds: 5, FailureThreshold: 60}, // time for migrations
		ReadinessProbe:  &corev1.Probe{ProbeHandler: health, PeriodSeconds: 10, FailureThreshold: 3},
		LivenessProbe:   &corev1.Probe{ProbeHandler: health, PeriodSeconds: 20, FailureThreshold: 3},
		SecurityContext: &corev1.SecurityContext{
			AllowPrivilegeEscalation: new(false),
			ReadOnlyRootFilesystem:   new(true),
			Capabilities:             &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
		},
	}
}

func (in *install) overrideSecurity(d *appsv1.Deployment) error {
	pod := &d.Spec.Template.Spec
	return errors.Join(
		copySetFields(pod.SecurityContext, in.Spec.Pod.SecurityContext),
		copySetFields(pod.Containers[0].SecurityContext, in.Spec.Pod.ContainerSecurityContext),
	)
}

func copySetFields[T any](dst, src *T) error {
	raw, err := json.Marshal(src)
	if err != nil {
		return err
	}
	return json.Unmarshal(raw, dst)
}

func (in *install) manageBudget() component.Resource {
	spec, budget := in.Spec.Pod.DisruptionBudget, &policyv1.PodDisruptionBudget{ObjectMeta: in.newMeta(in.Name)}
	if spec != nil {
		budget.Spec = policyv1.PodDisruptionBudgetSpec{
			Selector: &metav1.LabelSelector{MatchLabels: in.newLabels()}, MinAvailable: spec.MinAvailable, MaxUnavailable: spec.MaxUnavailable,
		}
	}
	return resource.Manage(budget).GatedBy(feature.When(spec != nil))
}

func (in *install) manageAutoscaler(spec *v1alpha1.Autoscaling) component.Resource {
	autoscaler := &autoscalingv2.HorizontalPodAutoscaler{ObjectMeta: in.newMeta(in.Name)}
	if spec != nil {
		target := autoscalingv2.MetricTarget{Type: autoscalingv2.UtilizationMetricType, AverageUtilization: &spec.CPU}
		autoscaler.Spec = autoscalingv2.HorizontalPodAutoscalerSpec{
			ScaleTargetRef: autoscalingv2.CrossVersionObjectReference{APIVersion: "apps/v1", Kind: "Deployment", Name: in.Name},
			MinReplicas:    &spec.Min,
			MaxReplicas:    spec.Max,
			Metrics:        []autoscalingv2.MetricSpec{{Type: autoscalingv2.ResourceMetricSourceType, Resource: &autoscalingv2.ResourceMetricSource{Name: corev1.ResourceCPU, Target: target}}},
		}
	}
	return resource.Manage(autoscaler).GatedBy(feature.When(spec != nil)).Auxiliary()
}
