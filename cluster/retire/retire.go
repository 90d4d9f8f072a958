// Package retire removes a role group step by step, with what cannot be undone last.
//
//	grace period ▸ decommission ▸ scale to zero ▸ budget ▸ claims ▸ workload ▸ other objects ▸ ConfigMap ▸ Services
//
// The step follows from the objects that are left and from annotations on the workload, so any
// process can go on. If the group comes back, applying its workload removes the annotations.
package retire

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/ptr"

	"github.com/armature-go/armature/cluster/workload"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/resource"
)

// Annotations on the workload that record the progress.
const (
	pendingAnnotation = "armature.dev/pending-deletion" // when the grace period began
	startedAnnotation = "armature.dev/drain-started"    // when it was scaled to zero
	drainedAnnotation = "armature.dev/drained"          // "true", or timedOut

	timedOut = "timeout"

	// replicasAnnotation is apply.SuspensionAnnotation: a workload whose replicas are left to an
	// autoscaler gets their number back from it.
	replicasAnnotation = "armature.dev/before-suspension"
)

// Options are the times of a removal.
type Options struct {
	GracePeriod  time.Duration // how long a removed group goes on running, so that a mistake can be undone
	DrainTimeout time.Duration // how long to wait for its pods, at least their termination grace period; 0 means 10 minutes
}

// Group is a role group that is no longer wanted.
type Group struct {
	Options

	Objects      map[object.Key]object.Object // those that are left
	Workload     object.Object                // one of them; nil if it is gone
	Hold         string                       // why nothing may be removed now; empty if it may
	DeleteClaims bool                         // even if the retention policy of the workload keeps them
	Decommission *component.Driven            // has to succeed before the pods are stopped; nil for none
}

// The stages in which objects are deleted. Each begins when those before it are gone.
const (
	stageBudget = iota - 2
	stageWorkload
	_ // all other kinds
	stageConfig
	stageService
)

var stages = map[string]int{"PodDisruptionBudget": stageBudget, "ConfigMap": stageConfig, "Secret": stageConfig, "Service": stageService}

func (g Group) stageOf(key object.Key) int {
	if g.Objects[key] == g.Workload {
		return stageWorkload
	}
	return stages[key.GVK.Kind]
}

// Resources returns the resources that take the next step, for one pass.
func (g Group) Resources() []component.Resource {
	keys := slices.SortedFunc(maps.Keys(g.Objects), func(a, b object.Key) int {
		return cmp.Or(cmp.Compare(g.stageOf(a), g.stageOf(b)), strings.Compare(a.String(), b.String()))
	})
	var resources []component.Resource
	d := &drain{Group: g, decommissioned: g.Decommission == nil || g.Workload == nil || IsDraining(g.Workload)}
	if !d.decommissioned && g.Hold == "" {
		driven := *g.Decommission
		driven.Driver = d
		resources = append(resources, &driven)
	}
	draining := g.Workload != nil && g.Workload.GetAnnotations()[drainedAnnotation] == "" && g.Workload.GetDeletionTimestamp() == nil
	for _, key := range slices.Backward(keys) { // components delete the last resource first
		removed := resource.Remove(g.Objects[key])
		isWorkload := g.stageOf(key) == stageWorkload
		switch {
		case g.Hold != "":
			removed.Postpone(g.Hold)
		case draining && isWorkload:
			removed.Drain(d.waitForGracePeriod).Drain(g.StopPods)
		case draining:
			removed.Postpone("the other objects stay until the pods have ended")
		case g.stageOf(key) > g.stageOf(keys[0]):
			removed.Postpone("waiting until " + keys[0].Short() + " is gone")
		}
		if isWorkload && g.deletesClaims() {
			removed.DeleteClaims()
		}
		resources = append(resources, removed)
	}
	return resources
}

func (g Group) deletesClaims() bool {
	v := workload.ViewOf(g.Workload)
	return len(v.Claims) > 0 && (g.DeleteClaims || v.Retention != nil && v.Retention.WhenDeleted == appsv1.DeletePersistentVolumeClaimRetentionPolicyType)
}

// StopPods is a step of a drain that scales a workload to zero, keeps its claims, and waits for its
// pods. The pods of a kind that does not scale end with its deletion.
func (o Options) StopPods(live object.Object, now time.Time) error {
	v := workload.ViewOf(live)
	started, isMarked := markTime(live, startedAnnotation, now)
	if !isMarked || ptr.Deref(v.Replicas, 0) > 0 {
		if v.RetainClaimsWhenScaled(); ptr.Deref(v.Replicas, 0) > 0 {
			annotate(live, replicasAnnotation, fmt.Sprintf(`{"spec.replicas":%d}`, *v.Replicas))
			*v.Replicas = 0
		}
		return nil
	}
	timeout := max(cmp.Or(o.DrainTimeout, 10*time.Minute), time.Duration(ptr.Deref(v.Template.Spec.TerminationGracePeriodSeconds, 0))*time.Second)
	switch left := started.Add(timeout).Sub(now); {
	case v.Replicas == nil || !v.Stale && v.Existing == 0:
		annotate(live, drainedAnnotation, "true")
	case left <= 0:
		annotate(live, drainedAnnotation, timedOut)
	default:
		return condition.NewWait("waiting for its pods to end", left)
	}
	return nil
}

// IsDraining reports whether a removal has scaled the workload to zero.
func IsDraining(live object.Object) bool { return live.GetAnnotations()[startedAnnotation] != "" }

// HasTimedOut reports whether a removal has given up waiting for the pods of the workload.
func HasTimedOut(live object.Object) bool {
	return live.GetAnnotations()[drainedAnnotation] == timedOut
}

// drain puts the decommissioning between the grace period and the end of the pods.
type drain struct {
	Group

	decommissioned bool
}

// Converge implements [component.Driver]. A pass calls it before the steps of the drain.
func (d *drain) Converge(ctx context.Context, env component.DriverEnv) (component.Outcome, error) {
	since, isMarked := parseTime(d.Workload, pendingAnnotation)
	if !isMarked || env.Now().Before(since.Add(d.GracePeriod)) {
		return component.Outcome{}, nil
	}
	outcome, err := d.Decommission.Driver.Converge(ctx, env)
	d.decommissioned = err == nil
	return outcome, err
}

// Remove implements [component.Driver].
func (*drain) Remove(context.Context, component.DriverEnv) (component.Outcome, error) {
	return component.Outcome{}, nil
}

func (d *drain) waitForGracePeriod(live object.Object, now time.Time) error {
	if d.GracePeriod == 0 && d.decommissioned {
		return nil
	}
	since, isMarked := markTime(live, pendingAnnotation, now)
	end := since.Add(d.GracePeriod)
	if !isMarked || d.decommissioned && !now.Before(end) {
		return nil
	}
	return condition.NewWait("it runs until "+end.Format(time.RFC3339)+"; add the role group again to keep it", max(end.Sub(now), time.Second))
}

// markTime returns the time in an annotation. If there is none, it stores now and reports false.
func markTime(obj object.Object, annotation string, now time.Time) (time.Time, bool) {
	t, ok := parseTime(obj, annotation)
	if !ok {
		annotate(obj, annotation, now.UTC().Format(time.RFC3339))
	}
	return t, ok
}

func parseTime(obj object.Object, annotation string) (time.Time, bool) {
	t, err := time.Parse(time.RFC3339, obj.GetAnnotations()[annotation])
	return t, err == nil
}

func annotate(obj object.Object, key, value string) {
	obj.SetAnnotations(labels.Merge(obj.GetAnnotations(), labels.Set{key: value}))
}
