package cluster

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/armature-go/armature/api/cluster/v1alpha1"
	"github.com/armature-go/armature/cluster/retire"
	"github.com/armature-go/armature/cluster/workload"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/internal/metrics"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/resource"
)

// Status returns the conditions of the cluster as a whole and the state of each role group. It looks
// at the workloads themselves, so it stays current for role groups that cannot be built.
func (o *Operator[T, C]) Status(owner T, res component.Result, facts *resource.Facts, now time.Time) component.OwnerStatus {
	return o.newInventory(owner, facts.Owned()).computeStatus(res, facts, now)
}

// exportStatus is Status with metrics.
func (o *Operator[T, C]) exportStatus(owner T, res component.Result, facts *resource.Facts, now time.Time) component.OwnerStatus {
	inv := o.newInventory(owner, facts.Owned())
	status := inv.computeStatus(res, facts, now)
	if len(facts.Unanswered()) > 0 && facts.Err() == nil { // the runtime calls again
		return status
	}
	timeouts := 0
	for _, rep := range res.Reports {
		for _, change := range rep.Changes {
			if change.Op == object.OpDeleted && !object.IsNil(change.Object) && retire.HasTimedOut(change.Object) {
				timeouts++
			}
		}
	}
	pending := len(inv.removedGroups())
	if facts.Err() != nil && len(inv.owned) == 0 {
		pending = countRemovals(*owner.Conditions())
	}
	metrics.SetCleanup(o.product.Name, types.NamespacedName{Namespace: owner.GetNamespace(), Name: owner.GetName()}, pending, timeouts)
	return status
}

// countRemovals returns how many role groups were being removed when the objects could last be read.
func countRemovals(conditions []metav1.Condition) (n int) {
	for _, c := range conditions {
		if strings.HasSuffix(c.Type, removedSuffix) && strings.Contains(c.Type, ".") {
			n++
		}
	}
	return n
}

func (o *Operator[T, C]) deleteMetrics(name types.NamespacedName) {
	metrics.DeleteCleanup(o.product.Name, name)
}

// removedGroups names the role groups that have objects and are not in the spec.
func (inv *inventory[T, C]) removedGroups() []string {
	var names []string
	for _, id := range inv.existingIDs() {
		if id.name != "" && inv.isRemoved(id) {
			names = append(names, id.String())
		}
	}
	return names
}

func (inv *inventory[T, C]) computeStatus(res component.Result, facts *resource.Facts, now time.Time) component.OwnerStatus {
	obs := &observation{
		previous: *inv.owner.Conditions(), paused: res.Ready.Reason == string(condition.Paused), stopped: inv.isStopped(""), deleting: inv.owner.GetDeletionTimestamp() != nil,
		noGroups: len(inv.wanted) == 0, removed: inv.removedGroups(), workloadErr: facts.Err(), behavior: inv.behaviorVersion(), newestBehavior: inv.product.BehaviorVersion,
	}
	obs.addResult(res)
	if obs.workloadErr != nil && len(inv.owned) == 0 {
		return component.OwnerStatus{Conditions: obs.conditions(), Fields: map[string]any{"groups": nil, "pods": nil}}
	}
	obs.workloadErr = nil // only the pods cannot be read
	status := component.OwnerStatus{Fields: inv.observeGroups(obs)}
	if last, _ := condition.Find(obs.previous, degradedCondition); !obs.paused && (len(obs.unready) > 0 || last.Reason == podFailureReason) {
		pods := resource.FactList[*corev1.Pod](facts, inv.owner.GetNamespace(), inv.selector(groupID{}).String())
		obs.failingPods, status.RequeueAfter = findFailingPods(pods, cmp.Or(inv.product.StartTimeout, 10*time.Minute), now)
		obs.podErr = facts.Err()
	}
	status.Conditions = obs.conditions()
	return status
}

// observeGroups adds the state of the workloads to the observation, and returns the fields of the status.
func (inv *inventory[T, C]) observeGroups(obs *observation) map[string]any {
	var groups []v1alpha1.GroupStatus
	var ready, desired int32
	for _, id := range inv.wanted {
		g := v1alpha1.GroupStatus{Role: id.role, Name: id.name}
		if v := workload.ViewOf(inv.findWorkload(id)); v != nil {
			g.Desired, g.Ready, g.Updated, g.Revision = v.Desired, v.Ready, v.Updated, v.Revision
			g.Image, g.ConfigHash = mainImage(v.Template), v.Template.Annotations[component.ConfigHashAnnotation]
			obs.addWorkload(id.String(), v)
		} else if !inv.isStopped(id.role) {
			g.Desired, obs.missing = inv.newGroup(id).Replicas, append(obs.missing, id.String())
		}
		groups, ready, desired = append(groups, g), ready+g.Ready, desired+g.Desired
	}
	fields := map[string]any{"groups": groups, "pods": fmt.Sprintf("%d/%d", ready, desired), "roleGroups": nil}
	existing := map[string][]string{}
	for _, id := range inv.existingIDs() {
		if id.name != "" {
			existing[id.role], fields["roleGroups"] = append(existing[id.role], id.name), existing
		}
	}
	return fields
}

func mainImage(template *corev1.PodTemplateSpec) string {
	for _, c := range template.Spec.Containers {
		if c.Name == template.Annotations[mainContainerAnnotation] {
			return c.Image
		}
	}
	return ""
}

// observation is what the conditions of a cluster follow from. Its lists hold texts for messages.
type observation struct {
	previous                            []metav1.Condition
	paused, stopped, deleting, noGroups bool
	behavior, newestBehavior            int32

	missing, unready, changing, removed []string // role groups
	failingPods                         []string
	workloadErr, podErr                 error

	failures, stalls, waits   []string // of components; stalls are the failures that no retry ends
	failingWorkloads          []string
	waitReason                string
	removals, removalFailures []string
	healthChecks              []component.State
}

func (o *observation) addWorkload(name string, v *workload.View) {
	if v.Replicas != nil && v.Desired > 0 { // a group that cannot be built is not stopped either
		o.stopped = false
	}
	if v.Ready < v.Desired || v.Stale && v.Existing == 0 && v.Replicas == nil { // a new DaemonSet does not know its number yet
		o.unready = append(o.unready, name)
	}
	if v.IsProgressing() {
		o.changing = append(o.changing, name)
	}
}

func (o *observation) addResult(res component.Result) {
	for _, rep := range res.Reports {
		text := rep.Name + ": " + rep.Condition.Message
		switch isRemoval := strings.HasSuffix(rep.Condition.Type, removedSuffix); {
		case isRemoval && hasFailed(rep.Condition):
			o.removalFailures = append(o.removalFailures, text)
		case isRemoval && rep.Wait != nil && rep.ThrottledFor == 0:
			o.removals = append(o.removals, text)
		case hasFailed(rep.Condition):
			o.addFailure(rep.Condition, text)
		case rep.Wait != nil && rep.Wait.Throttled:
			o.addWait(rep.Name, "Throttled", text)
		case rep.Wait != nil:
			o.addWait(rep.Name, rep.Wait.ConditionReason(), text)
		case rep.Condition.Reason == string(condition.TaskFailing), rep.Condition.Reason == string(condition.Failing):
			o.failingWorkloads = append(o.failingWorkloads, text)
		case rep.Name == setupComponent && rep.Condition.Status != metav1.ConditionTrue: // it holds back the role groups
			o.addWait(rep.Name, condition.Blocked, text)
		}
		for _, problem := range rep.PodProblems {
			if problem.Pod == "" { // it could not be created, so no list of pods shows it
				o.failingWorkloads = append(o.failingWorkloads, rep.Name+": "+problem.String())
			}
		}
		o.healthChecks = append(o.healthChecks, slices.DeleteFunc(slices.Clone(rep.States), func(s component.State) bool { return s.Key.GVK.Kind != healthCheckKind })...)
	}
	switch {
	case hasFailed(res.Ready) && len(o.failures) == 0:
		o.addFailure(res.Ready, res.Ready.Message)
	case res.Reports == nil && !o.paused:
		o.addWait("", condition.Reason(res.Ready.Reason), res.Ready.Message)
	}
}

func (o *observation) addFailure(c metav1.Condition, text string) {
	if o.failures = append(o.failures, text); c.Reason != string(condition.Error) {
		o.stalls = append(o.stalls, text)
	}
}

func (o *observation) addWait(componentName string, reason condition.Reason, text string) {
	switch o.waits = append(o.waits, text); {
	case componentName == dependenciesComponent:
		o.waitReason = cmp.Or(o.waitReason, "DependencyMissing")
	case reason != condition.Blocked:
		o.waitReason = cmp.Or(o.waitReason, string(reason))
	}
}

func hasFailed(c metav1.Condition) bool {
	row, _ := condition.Lookup(condition.Reason(c.Reason))
	return row.Category == condition.CategoryFailure
}
