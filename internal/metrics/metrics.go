// Package metrics exports the metrics of controllers.
package metrics

import (
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/kind"
)

// Series is the public part of a metric.
type Series struct {
	Name   string
	Help   string
	Labels []string
}

// The metrics of all controllers of the process. Their names and labels are API, and
// docs/metrics.md is generated from them.
var (
	Changes    = Series{"armature_changes_total", "Writes to objects, by what was done: created, updated, deleted or released. An apply that changes nothing is not counted.", []string{"controller", "owner_kind", "component", "kind", "action"}}
	Errors     = Series{"armature_component_errors_total", "Passes in which a component failed, by the reason of the failure; no component stands for the pass as a whole. What waits has not failed.", []string{"controller", "owner_kind", "component", "reason"}}
	Panics     = Series{"armature_panics_total", "Panics in the code of a component, or, with no component, in the function that builds them.", []string{"controller", "owner_kind", "component"}}
	Duration   = Series{"armature_component_duration_seconds", "Time that one pass takes for one component. A pass that finds everything as it was does not ask the components and is not counted.", []string{"controller", "owner_kind", "component"}}
	Requests   = Series{"armature_api_requests_total", "Requests to the API server by what they were for and the status code of the answer, or error without one. No owner_kind stands for what no pass asked for: watches, events, leases.", []string{"controller", "owner_kind", "verb", "group", "resource", "code"}}
	Condition  = Series{"armature_condition", "Conditions of custom resources: 1 is True, 0 is False.", []string{"controller", "owner_kind", "namespace", "name", "condition"}}
	Since      = Series{"armature_condition_since_timestamp_seconds", "When the condition became what it is, True or False.", []string{"controller", "owner_kind", "namespace", "name", "condition"}}
	Reason     = Series{"armature_component_reason", "1 for the reason that the condition of a component has, and its category, such as suspension or grace.", []string{"controller", "owner_kind", "namespace", "name", "component", "category", "reason"}}
	Blocked    = Series{"armature_component_blocked_since_timestamp_seconds", "Since when a component is held back by something that has to be there first. There is none where it is not.", []string{"controller", "owner_kind", "namespace", "name", "component"}}
	Grace      = Series{"armature_component_grace_end_timestamp_seconds", "When the grace period of a component ends that is not up yet. There is none where no grace period runs.", []string{"controller", "owner_kind", "namespace", "name", "component"}}
	Paused     = Series{"armature_paused", "1 for a custom resource that is paused. Others have no series.", []string{"controller", "owner_kind", "namespace", "name"}}
	PodProblem = Series{"armature_component_pod_problem", "1 for a pod that does not run, at most one for each workload of a component. Pod is empty if it could not be created, container if the reason concerns the whole pod.", []string{"controller", "owner_kind", "namespace", "name", "component", "pod", "container", "reason"}}

	Denied            = Series{"armature_api_requests_denied_total", "Requests that the API server forbade for lack of a permission. Refusals by a quota or an admission policy are not counted.", []string{"controller", "verb", "group", "resource"}}
	PermissionMissing = Series{"armature_permission_missing", "1 for a required permission that the last access review found missing.", []string{"controller", "owner_kind", "verb", "group", "resource"}}
	Contested         = Series{"armature_component_contested", "1 while the operator backs off from an object because its writes keep being undone. No component stands for objects that are no longer rendered.", []string{"controller", "owner_kind", "namespace", "name", "component"}}
)

// collectors holds the metrics of all controllers of the process.
type collectors struct {
	changes, errors, panics, requests, denied *prometheus.CounterVec
	duration                                  *prometheus.HistogramVec
	permissionMissing                         *prometheus.GaugeVec
	owners                                    *ownerGauges
}

func (s Series) counter() *prometheus.CounterVec {
	return prometheus.NewCounterVec(prometheus.CounterOpts{Name: s.Name, Help: s.Help}, s.Labels)
}

func (s Series) gauge() *prometheus.GaugeVec {
	return prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: s.Name, Help: s.Help}, s.Labels)
}

// sharedCollectors registers the collectors in controller-runtime's registry, once.
var sharedCollectors = sync.OnceValue(func() *collectors {
	c := &collectors{
		changes: Changes.counter(), errors: Errors.counter(), panics: Panics.counter(), requests: Requests.counter(),
		duration: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: Duration.Name, Help: Duration.Help,
			Buckets: []float64{.001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10},
		}, Duration.Labels),
		owners: newOwnerGauges(), permissionMissing: PermissionMissing.gauge(), denied: Denied.counter(),
	}
	metrics.Registry.MustRegister(c.changes, c.errors, c.panics, c.requests, c.duration, c.owners, c.permissionMissing, c.denied)
	return c
})

// CountRequest counts a request to the API server.
func CountRequest(controller, ownerKind, verb, group, resource, code string) {
	sharedCollectors().requests.WithLabelValues(controller, ownerKind, verb, group, resource, code).Inc()
}

// Controller sets the metrics of one controller.
type Controller struct {
	*collectors

	controller string
	kind       string
}

// For returns the metrics of a controller for a kind of owners.
func For(controller, ownerKind string) *Controller {
	return &Controller{collectors: sharedCollectors(), controller: controller, kind: ownerKind}
}

func (m *Controller) labelsOf(owner component.Owner) ownerLabels {
	return ownerLabels{m.controller, m.kind, owner.GetNamespace(), owner.GetName()}
}

// CountChange counts a write for a component.
func (m *Controller) CountChange(name string, c component.Change) {
	m.changes.WithLabelValues(m.controller, m.kind, name, c.Key.GVK.Kind, string(c.Op)).Inc()
}

// ObserveDuration records how long a pass took for a component.
func (m *Controller) ObserveDuration(name string, d time.Duration) {
	m.duration.WithLabelValues(m.controller, m.kind, name).Observe(d.Seconds())
}

// CountError counts an error of a component; nil is none.
func (m *Controller) CountError(name string, err error) {
	if err != nil {
		m.errors.WithLabelValues(m.controller, m.kind, name, string(condition.ReasonOf(err))).Inc()
	}
}

// CountPanic counts a panic in the code of a component.
func (m *Controller) CountPanic(name string) {
	m.panics.WithLabelValues(m.controller, m.kind, name).Inc()
}

// SetCondition exports a condition of an owner.
func (m *Controller) SetCondition(owner component.Owner, c metav1.Condition) {
	value := 0.0
	if c.Status == metav1.ConditionTrue {
		value = 1
	}
	labels := m.labelsOf(owner)
	m.owners.set(labels, &Condition, value, c.Type)
	m.owners.set(labels, &Since, float64(c.LastTransitionTime.Unix()), c.Type)
	switch {
	case c.Type != component.Ready:
	case c.Reason == string(condition.Paused):
		m.owners.set(labels, &Paused, 1)
	default:
		m.owners.remove(labels, "", &Paused)
	}
}

// Exported are the exported values of one component, kept so that they can be deleted.
type Exported struct {
	category, reason string
	podProblems      []kind.PodProblem
	Blocked          time.Time // since when; zero if it is not blocked
}

// SetComponent exports the state of a component, and returns the new values. before is the
// previous condition, last what was exported last.
func (m *Controller) SetComponent(owner component.Owner, rep component.Report, before metav1.Condition, last Exported, grace time.Duration, now time.Time) Exported {
	row, _ := condition.Lookup(condition.Reason(rep.Condition.Reason))
	next := Exported{category: string(row.Category), reason: rep.Condition.Reason, podProblems: rep.PodProblems}
	labels := m.labelsOf(owner)
	if next.category != last.category || next.reason != last.reason {
		m.owners.remove(labels, rep.Name, &Reason)
		m.owners.set(labels, &Reason, 1, rep.Name, next.category, next.reason)
	}
	if !slices.Equal(last.podProblems, next.podProblems) {
		m.owners.remove(labels, rep.Name, &PodProblem)
		for _, p := range next.podProblems {
			m.owners.set(labels, &PodProblem, 1, rep.Name, p.Pod, p.Container, p.Reason)
		}
	}
	if rep.Blocked || row.Category == condition.CategoryPrecondition {
		next.Blocked = last.Blocked
		previous, _ := condition.Lookup(condition.Reason(before.Reason))
		switch {
		case last.Blocked.After(now): // the clock was ahead
			next.Blocked = now
		case !last.Blocked.IsZero():
		case previous.Category == condition.CategoryPrecondition, previous.Category == condition.CategoryGrace && last.reason == "": // blocked since before this process began
			next.Blocked = before.LastTransitionTime.Time
		default:
			next.Blocked = now
		}
		m.owners.set(labels, &Blocked, float64(next.Blocked.Unix()), rep.Name)
	} else {
		m.owners.remove(labels, rep.Name, &Blocked)
	}
	if grace > 0 && row.Graded {
		m.owners.set(labels, &Grace, float64(rep.Condition.LastTransitionTime.Add(grace).Unix()), rep.Name)
	} else {
		m.owners.remove(labels, rep.Name, &Grace)
	}
	return next
}

// CountDeniedRequest counts a request that lacked a permission.
func CountDeniedRequest(controller, verb, group, resource string) {
	sharedCollectors().denied.WithLabelValues(controller, verb, group, resource).Inc()
}

// ResetMissingPermissions deletes the series of all missing permissions.
func (m *Controller) ResetMissingPermissions() {
	m.permissionMissing.DeletePartialMatch(prometheus.Labels{"controller": m.controller, "owner_kind": m.kind})
}

// AddMissingPermission exports the verbs, separated by spaces, that the controller may not use on a resource.
func (m *Controller) AddMissingPermission(group, resource, verbs string) {
	for verb := range strings.FieldsSeq(verbs) {
		m.permissionMissing.WithLabelValues(m.controller, m.kind, verb, group, resource).Set(1)
	}
}

// SetContested exports whether a report notes a fight over an object.
func (m *Controller) SetContested(owner component.Owner, rep component.Report) {
	labels := m.labelsOf(owner)
	if slices.ContainsFunc(rep.Notes, func(n component.Note) bool { return n.Reason == "Contested" }) {
		m.owners.set(labels, &Contested, 1, rep.Name)
	} else {
		m.owners.remove(labels, rep.Name, &Contested)
	}
}

// DeleteComponent deletes the series of a component that no longer exists.
func (m *Controller) DeleteComponent(owner component.Owner, name string) {
	m.owners.remove(m.labelsOf(owner), name, &Reason, &Blocked, &Grace, &PodProblem, &Contested)
}

// DeleteCondition deletes the series of a condition that no component has any longer.
func (m *Controller) DeleteCondition(owner component.Owner, conditionType string) {
	m.owners.remove(m.labelsOf(owner), conditionType, &Condition, &Since)
}

// DeleteOwner deletes the series of an owner that is gone.
func (m *Controller) DeleteOwner(owner types.NamespacedName) {
	m.owners.removeOwner(ownerLabels{m.controller, m.kind, owner.Namespace, owner.Name})
}

// DeleteAll deletes the series of all owners. An instance that has lost its lease does not
// observe them any more.
func (m *Controller) DeleteAll() {
	m.owners.removeController(m.controller, m.kind)
	m.ResetMissingPermissions()
}
