package cluster

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"

	"github.com/armature-go/armature/api/cluster/v1alpha1"
	"github.com/armature-go/armature/cluster/platform"
	"github.com/armature-go/armature/cluster/pod"
	"github.com/armature-go/armature/cluster/workload"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/merge"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/resource"
)

const mainContainerAnnotation = "kubectl.kubernetes.io/default-container"

// securityFor returns the security contexts of a cluster. It knows OpenShift by a ConfigMap that
// every namespace has there, which takes no further permission.
func (o *Operator[T, C]) securityFor(owner T, facts *resource.Facts) *pod.Security {
	if o.product.Security != nil {
		return o.product.Security
	}
	if _, openShift := resource.Fact[*corev1.ConfigMap](facts, types.NamespacedName{Namespace: owner.GetNamespace(), Name: "openshift-service-ca.crt"}); openShift {
		return pod.Restricted(nil)
	}
	return pod.Restricted(new(int64(1001)))
}

// addWorkload builds the pod template, lays the overrides over it, and adds the workload.
func (g *groupBuilder[T, C]) addWorkload() error {
	spec, err := g.buildWorkloadSpec()
	if err != nil {
		return err
	}
	base := pod.Base{
		Main: g.mainName(), Selector: labels.Merge(g.selector(g.id), spec.Selector.MatchLabels),
		Files: g.files, Allowed: g.product.AllowedOverrides, Security: g.security.Container,
	}
	for _, claim := range spec.Claims {
		base.Claims = append(base.Claims, claim.Name)
	}
	if base.Template, err = g.buildTemplate(base.Main); err != nil {
		return err
	}
	template, podTrace, err := base.Override(collectPodOverrides(g.overrides)...)
	if err != nil {
		return toInvalidError(err)
	}
	if err := g.checkLogContainers(template); err != nil {
		return err
	}
	followRenewal := g.prepareRenewal(template)
	spec.Template = *template
	built := g.role.kind().Build(spec)
	prepared, err := g.prepare(built, func(patched object.Object) *merge.Error {
		return checkOverriddenWorkload(base, workload.ViewOf(built).Selector, workload.ViewOf(patched))
	})
	if err != nil {
		return err
	}
	managed := g.manage(prepared, func() merge.Trace {
		return slices.Concat(prefixTrace("config", g.configTrace), g.containerTrace, prefixTrace("pod", podTrace))
	})
	for reason, message := range g.warnings {
		managed.Warn(reason, message)
	}
	g.setScalingOptions(managed, workload.ViewOf(prepared.obj))
	g.setRestartOptions(managed, prepared.obj)
	followRenewal(managed)
	g.workloadKey = prepared.key
	return nil
}

func (g *groupBuilder[T, C]) mainName() string { return cmp.Or(g.role.Container.Name, g.product.Name) }

func (g *groupBuilder[T, C]) buildWorkloadSpec() (workload.Spec, error) {
	name := g.objectName(g.id)
	spec := workload.Spec{
		Meta: metav1.ObjectMeta{Name: name, Annotations: g.behaviorAnnotations()}, Replicas: g.spec.Roles[g.id.role].RoleGroups[g.id.name].Replicas, Selector: &metav1.LabelSelector{MatchLabels: g.selector(g.id)},
		Config: g.config, ServiceName: name + headlessSuffix, PodManagement: g.role.PodManagement,
	}
	if spec.Replicas != nil && g.role.kind() == workload.DaemonSet {
		return spec, &condition.InvalidError{Field: g.fieldPath(g.id) + ".replicas", Problem: "the role has one pod on each node", Fix: "leave it out"}
	}
	if live := workload.ViewOf(g.findWorkload(g.id)); live != nil {
		// Another operator may have chosen the selector. While storage may grow the difference has to
		// show, so that the set is not recreated with a selector that its claims do not match.
		if !ptr.Deref(g.config.GrowStorage, false) {
			spec.Selector = cmp.Or(live.Selector.DeepCopy(), spec.Selector)
		}
		if g.Suspend && live.Retention != nil && live.Retention.WhenScaled == "Delete" { // somebody may have set it by hand
			spec.Config.ClaimRetention = cmp.Or(spec.Config.ClaimRetention, &v1alpha1.ClaimRetention{})
		}
	}
	for _, v := range g.role.DataVolumes {
		spec.Claims = append(spec.Claims, buildClaimTemplate(v, ptr.Deref(g.config.Resources, v1alpha1.Resources{})))
	}
	spec.Claims = append(spec.Claims, g.volumes.claims...)
	return spec, nil
}

func checkOverriddenWorkload(base pod.Base, selector *metav1.LabelSelector, v *workload.View) *merge.Error {
	if !equality.Semantic.DeepEqual(v.Selector, selector) {
		return &merge.Error{Path: []string{"spec", "selector"}, Problem: "the selector cannot be overridden"}
	}
	if ptr.Deref(v.Replicas, 0) < 0 {
		return &merge.Error{Path: []string{"spec", "replicas"}, Problem: "it is negative; use 0 or more"}
	}
	base.Claims = nil
	for _, claim := range v.Claims {
		base.Claims = append(base.Claims, claim.Name)
	}
	problem := base.Check(v.Template)
	if problem != nil {
		problem.Path = append([]string{"spec", "template"}, problem.Path...)
	}
	base.Complete(v.Template)
	return problem
}

func (g *groupBuilder[T, C]) setScalingOptions(managed *resource.Managed[object.Object], desired *workload.View) {
	if g.role.kind().Scales && desired.Replicas == nil {
		managed.Yield("spec.replicas")
	}
	live := workload.ViewOf(g.findWorkload(g.id))
	isEndingPods := live != nil && live.Retention != nil && live.Retention.WhenScaled == "Retain" && (live.Stale || live.Existing > min(live.Desired, live.Updated))
	if g.Suspend || isEndingPods { // pods that a stop or a removal has ended keep their claims, even if fewer come back
		desired.RetainClaimsWhenScaled()
	}
	if len(desired.Claims) > 0 && ptr.Deref(g.config.GrowStorage, false) {
		managed.GrowStorage()
	}
}

// setRestartOptions decides who restarts the pods when their configuration changes. If the operator
// does not, the hash keeps its value, since removing it would restart them.
func (g *groupBuilder[T, C]) setRestartOptions(managed *resource.Managed[object.Object], desired object.Object) {
	isSet := g.role.kind() == workload.StatefulSet
	if isSet {
		managed.ReplaceStuckPods()
	}
	live := g.findWorkload(g.id)
	byRestarter := isSet && (desired.GetLabels()[platform.RestarterLabel] == "true" || live != nil && live.GetLabels()[platform.RestarterLabel] == "true")
	if len(g.role.kind().Strategies) > 0 && ptr.Deref(g.config.RestartOnConfigChange, true) && !byRestarter {
		managed.RestartOnChangeOf(func(kind, name, key string) bool {
			isReloadable := name == desired.GetName() && slices.Contains(g.reloadable, key)
			return !isReloadable && !slices.Contains(g.derived.Reloadable, kind+"/"+name)
		})
		return
	}
	if v := workload.ViewOf(live); v != nil && v.Template.Annotations[component.ConfigHashAnnotation] != "" {
		metav1.SetMetaDataAnnotation(&workload.ViewOf(desired).Template.ObjectMeta, component.ConfigHashAnnotation, v.Template.Annotations[component.ConfigHashAnnotation])
	}
}

// buildTemplate returns the pod template before podOverrides. Whatever is injected into pods belongs
// here, so that overrides can tune it and cannot displace it.
func (g *groupBuilder[T, C]) buildTemplate(mainName string) (*corev1.PodTemplateSpec, error) {
	template := &corev1.PodTemplateSpec{
		ObjectMeta: metav1.ObjectMeta{Labels: labels.Merge(g.identity, nil), Annotations: map[string]string{mainContainerAnnotation: mainName}},
		Spec: corev1.PodSpec{
			ServiceAccountName: g.serviceAccountName(g.role), AutomountServiceAccountToken: new(len(g.podRules) > 0), EnableServiceLinks: new(false),
			Affinity: g.affinity, PriorityClassName: ptr.Deref(g.config.PriorityClassName, ""), SecurityContext: g.security.Pod.DeepCopy(),
			TerminationGracePeriodSeconds: new(gracePeriodSeconds(g.config)),
			Volumes: []corev1.Volume{
				{Name: pod.ConfigVolume, VolumeSource: corev1.VolumeSource{Projected: &corev1.ProjectedVolumeSource{Sources: g.sources}}},
				{Name: pod.TmpVolume, VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}},
			},
		},
	}
	if g.image.PullSecret != "" {
		template.Spec.ImagePullSecrets = []corev1.LocalObjectReference{{Name: g.image.PullSecret}}
	}
	main := g.buildMainContainer(mainName)
	template.Spec.Volumes, main.VolumeMounts = append(template.Spec.Volumes, g.volumes.ephemeral...), append(main.VolumeMounts, g.volumes.mounts...)
	if g.derived.EditPod != nil {
		g.derived.EditPod(template, main)
		template, main = template.DeepCopy(), main.DeepCopy() // the product may give the same values to all clusters
	}
	env, trace, err := foldEnv(main.Env, g.derived.Env, g.overrides)
	args, argsTrace := foldArgs(main.Args, g.overrides)
	main.Env, main.Args, g.containerTrace = env, args, append(trace, argsTrace...)
	template.Spec.Containers = append([]corev1.Container{*main}, template.Spec.Containers...)
	err = cmp.Or(err, g.injectSidecars(template), g.mountLogs(template))
	for _, containers := range [][]corev1.Container{template.Spec.InitContainers, template.Spec.Containers} {
		for i := range containers {
			if c := &containers[i]; c.Image == "" {
				c.Image, c.ImagePullPolicy = main.Image, cmp.Or(c.ImagePullPolicy, main.ImagePullPolicy)
			}
			pod.Harden(&containers[i], g.security.Container)
		}
	}
	return template, err
}

func (g *groupBuilder[T, C]) buildMainContainer(name string) *corev1.Container {
	c := g.role.Container.DeepCopy()
	c.Name, c.Image, c.ImagePullPolicy = name, g.image.Reference, g.image.PullPolicy
	c.Resources = containerResources(ptr.Deref(g.config.Resources, v1alpha1.Resources{}))
	c.VolumeMounts = append(c.VolumeMounts,
		corev1.VolumeMount{Name: pod.ConfigVolume, MountPath: cmp.Or(g.role.ConfigDir, DefaultConfigDir), ReadOnly: true},
		corev1.VolumeMount{Name: pod.TmpVolume, MountPath: "/tmp"})
	for _, v := range g.role.DataVolumes {
		c.VolumeMounts = append(c.VolumeMounts, corev1.VolumeMount{Name: v.name(), MountPath: v.MountPath})
	}
	tcp := slices.IndexFunc(c.Ports, func(p corev1.ContainerPort) bool { return p.Protocol == "" || p.Protocol == corev1.ProtocolTCP })
	if c.ReadinessProbe == nil && tcp >= 0 {
		c.ReadinessProbe = &corev1.Probe{
			ProbeHandler:        corev1.ProbeHandler{TCPSocket: &corev1.TCPSocketAction{Port: intstr.FromString(c.Ports[tcp].Name)}},
			InitialDelaySeconds: 10, TimeoutSeconds: 5, PeriodSeconds: 10, FailureThreshold: 3,
		}
	}
	return c
}
