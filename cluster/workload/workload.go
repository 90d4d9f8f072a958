// Package workload has the table of the kinds that run role groups: how to build, judge and drain each.
package workload

import (
	"cmp"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/armature-go/armature/api/cluster/v1alpha1"
	"github.com/armature-go/armature/object"
)

// Kind is a row of the table.
type Kind struct {
	Name       string
	Scales     bool     // it has replicas that an autoscaler can set, and that a disruption budget can count
	Strategies []string // types of update strategies; none if it never replaces pods

	build func(Spec) object.Object
	view  func(object.Object) *View
}

// The kinds of workloads.
var (
	StatefulSet = &Kind{"StatefulSet", true, []string{"RollingUpdate", "OnDelete"}, buildStatefulSet, viewAs(viewStatefulSet)}
	Deployment  = &Kind{"Deployment", true, []string{"RollingUpdate", "Recreate"}, buildDeployment, viewAs(viewDeployment)}
	DaemonSet   = &Kind{"DaemonSet", false, []string{"RollingUpdate", "OnDelete"}, buildDaemonSet, viewAs(viewDaemonSet)}
	Job         = &Kind{"Job", false, nil, buildJob, viewAs(viewJob)}
)

// Kinds returns all rows. An operator watches all of them, so that it finds the workloads of roles
// that had another kind in an earlier version.
func Kinds() []*Kind { return []*Kind{StatefulSet, Deployment, DaemonSet, Job} }

// Spec is what a workload of any kind is built from.
type Spec struct {
	Meta     metav1.ObjectMeta
	Replicas *int32
	Selector *metav1.LabelSelector
	Template corev1.PodTemplateSpec
	Config   v1alpha1.Config

	// Only for StatefulSets.
	ServiceName   string
	Claims        []corev1.PersistentVolumeClaim
	PodManagement appsv1.PodManagementPolicyType // empty means Parallel: in order, a quorum would never form
}

// Build returns the workload.
func (k *Kind) Build(spec Spec) object.Object { return k.build(spec) }

// View shows a workload of any kind. Its pointers lead into the object.
type View struct {
	Template  *corev1.PodTemplateSpec
	Selector  *metav1.LabelSelector
	Replicas  *int32 // nil if the kind does not scale, or the number is not set
	Claims    []corev1.PersistentVolumeClaim
	Retention *appsv1.StatefulSetPersistentVolumeClaimRetentionPolicy

	Desired, Ready, Updated int32
	Existing                int32 // pods, terminating ones included
	Revision                string
	Stale                   bool // the numbers are about an earlier spec
	RolledOut               bool // as far as the update strategy wants it
}

// Matches reports whether an object is a workload of the kind.
func (k *Kind) Matches(obj object.Object) bool { return k.view(obj) != nil }

// ViewOf returns the view of a workload, and nil for any other object.
func ViewOf(obj object.Object) *View {
	for _, k := range Kinds() {
		if v := k.view(obj); v != nil {
			return v
		}
	}
	return nil
}

// IsProgressing reports whether the workload's controller has yet to carry out a change.
func (v *View) IsProgressing() bool { return v.Stale || !v.RolledOut }

// RetainClaimsWhenScaled keeps the claims of a workload that is about to be scaled to zero.
func (v *View) RetainClaimsWhenScaled() {
	if v.Retention != nil {
		v.Retention.WhenScaled = appsv1.RetainPersistentVolumeClaimRetentionPolicyType
	}
}

func viewAs[T object.Object](view func(T) *View) func(object.Object) *View {
	return func(obj object.Object) *View {
		if typed, ok := obj.(T); ok {
			return view(typed)
		}
		return nil
	}
}

func buildStatefulSet(s Spec) object.Object {
	set := &appsv1.StatefulSet{ObjectMeta: s.Meta, Spec: appsv1.StatefulSetSpec{
		Replicas: s.Replicas, Selector: s.Selector, Template: s.Template, ServiceName: s.ServiceName, VolumeClaimTemplates: s.Claims,
		PodManagementPolicy: cmp.Or(s.PodManagement, appsv1.ParallelPodManagement),
		MinReadySeconds:     ptr.Deref(s.Config.MinReadySeconds, 0), RevisionHistoryLimit: s.Config.RevisionHistoryLimit,
	}}
	if u := s.Config.UpdateStrategy; u != nil {
		set.Spec.UpdateStrategy.Type = appsv1.StatefulSetUpdateStrategyType(u.Type)
		if r := u.RollingUpdate; r != nil {
			set.Spec.UpdateStrategy.RollingUpdate = &appsv1.RollingUpdateStatefulSetStrategy{Partition: r.Partition, MaxUnavailable: r.MaxUnavailable}
		}
	}
	if r := s.Config.ClaimRetention; r != nil {
		set.Spec.PersistentVolumeClaimRetentionPolicy = &appsv1.StatefulSetPersistentVolumeClaimRetentionPolicy{
			WhenDeleted: appsv1.PersistentVolumeClaimRetentionPolicyType(ptr.Deref(r.WhenDeleted, "Retain")),
			WhenScaled:  appsv1.PersistentVolumeClaimRetentionPolicyType(ptr.Deref(r.WhenScaled, "Retain")),
		}
	}
	return set
}

func viewStatefulSet(s *appsv1.StatefulSet) *View {
	desired := ptr.Deref(s.Spec.Replicas, 1)
	toUpdate := desired
	if strategy := s.Spec.UpdateStrategy; strategy.Type == appsv1.OnDeleteStatefulSetStrategyType {
		toUpdate = 0
	} else if strategy.RollingUpdate != nil {
		toUpdate -= ptr.Deref(strategy.RollingUpdate.Partition, 0)
	}
	lastPodReplaced := toUpdate < desired || desired == 0 || s.Status.CurrentRevision == s.Status.UpdateRevision
	return &View{
		Template: &s.Spec.Template, Selector: s.Spec.Selector, Replicas: s.Spec.Replicas, Claims: s.Spec.VolumeClaimTemplates, Retention: s.Spec.PersistentVolumeClaimRetentionPolicy,
		Desired: desired, Ready: s.Status.ReadyReplicas, Updated: s.Status.UpdatedReplicas, Existing: s.Status.Replicas, Revision: s.Status.UpdateRevision,
		Stale: s.Status.ObservedGeneration < s.Generation, RolledOut: s.Status.Replicas == desired && s.Status.UpdatedReplicas >= toUpdate && lastPodReplaced,
	}
}

func buildDeployment(s Spec) object.Object {
	d := &appsv1.Deployment{ObjectMeta: s.Meta, Spec: appsv1.DeploymentSpec{
		Replicas: s.Replicas, Selector: s.Selector, Template: s.Template,
		MinReadySeconds: ptr.Deref(s.Config.MinReadySeconds, 0), RevisionHistoryLimit: s.Config.RevisionHistoryLimit,
	}}
	if u := s.Config.UpdateStrategy; u != nil {
		d.Spec.Strategy.Type = appsv1.DeploymentStrategyType(u.Type)
		if r := u.RollingUpdate; r != nil {
			d.Spec.Strategy.RollingUpdate = &appsv1.RollingUpdateDeployment{MaxUnavailable: r.MaxUnavailable}
		}
	}
	return d
}

func viewDeployment(d *appsv1.Deployment) *View {
	desired := ptr.Deref(d.Spec.Replicas, 1)
	return &View{
		Template: &d.Spec.Template, Selector: d.Spec.Selector, Replicas: d.Spec.Replicas, Revision: d.Annotations["deployment.kubernetes.io/revision"],
		Desired: desired, Ready: d.Status.ReadyReplicas, Updated: d.Status.UpdatedReplicas, Existing: d.Status.Replicas + ptr.Deref(d.Status.TerminatingReplicas, 0),
		Stale: d.Status.ObservedGeneration < d.Generation, RolledOut: d.Status.Replicas == desired && d.Status.UpdatedReplicas == desired,
	}
}

func buildDaemonSet(s Spec) object.Object {
	d := &appsv1.DaemonSet{ObjectMeta: s.Meta, Spec: appsv1.DaemonSetSpec{
		Selector: s.Selector, Template: s.Template, MinReadySeconds: ptr.Deref(s.Config.MinReadySeconds, 0), RevisionHistoryLimit: s.Config.RevisionHistoryLimit,
	}}
	if u := s.Config.UpdateStrategy; u != nil {
		d.Spec.UpdateStrategy.Type = appsv1.DaemonSetUpdateStrategyType(u.Type)
		if r := u.RollingUpdate; r != nil {
			d.Spec.UpdateStrategy.RollingUpdate = &appsv1.RollingUpdateDaemonSet{MaxUnavailable: r.MaxUnavailable}
		}
	}
	return d
}

func viewDaemonSet(d *appsv1.DaemonSet) *View {
	desired := d.Status.DesiredNumberScheduled
	return &View{
		Template: &d.Spec.Template, Selector: d.Spec.Selector, Revision: d.Annotations[appsv1.DeprecatedTemplateGeneration],
		Desired: desired, Ready: d.Status.NumberReady, Updated: d.Status.UpdatedNumberScheduled, Existing: d.Status.CurrentNumberScheduled,
		Stale:     d.Status.ObservedGeneration < d.Generation,
		RolledOut: d.Spec.UpdateStrategy.Type == appsv1.OnDeleteDaemonSetStrategyType || d.Status.UpdatedNumberScheduled >= desired,
	}
}

func buildJob(s Spec) object.Object {
	s.Template.Spec.RestartPolicy = cmp.Or(s.Template.Spec.RestartPolicy, corev1.RestartPolicyOnFailure)
	return &batchv1.Job{ObjectMeta: s.Meta, Spec: batchv1.JobSpec{Parallelism: s.Replicas, Completions: s.Replicas, Template: s.Template}}
}

// viewJob counts pods that have succeeded as ready. The API server chooses the selector.
func viewJob(j *batchv1.Job) *View {
	return &View{
		Template: &j.Spec.Template, Desired: ptr.Deref(j.Spec.Completions, 1), Ready: j.Status.Succeeded, Updated: j.Status.Succeeded + j.Status.Active,
		Existing: j.Status.Active, RolledOut: j.Status.StartTime != nil && j.Status.Active == 0,
	}
}
