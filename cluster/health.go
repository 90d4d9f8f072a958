package cluster

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/armature-go/armature/cluster/workload"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/kind"
)

const (
	healthCheckKind = "HealthCheck"
	healthRetry     = 5 * time.Second
)

// The states of a check that has no result.
var (
	noReadyPod  = kind.State{Reason: condition.OperationPending, Message: "no pod is ready"}
	noAnswerYet = kind.State{Reason: condition.OperationPending, Message: "waiting for the first answer"}
)

// addHealthChecks adds the checks of the roles that are to run.
func (c *componentBuilder[T, C]) addHealthChecks() {
	for _, h := range c.catalog.Hooks {
		if h.Stage != HealthCheck {
			continue
		}
		check := &healthChecker[C]{product: c.product.Name, hook: h, fields: c.reportStatusFields(), pods: fmt.Sprint(c.removedGroups())}
		running := false
		for _, id := range c.wanted {
			v := cmp.Or(workload.ViewOf(c.findWorkload(id)), &workload.View{Desired: 1})
			check.pods += fmt.Sprint(id, v.Ready, v.Desired, v.Revision)
			if cmp.Or(h.Role, id.role) == id.role && !c.isStopped(id.role) && v.Desired > 0 {
				running, check.hasReadyPod = true, check.hasReadyPod || v.Ready > 0
			}
		}
		check.groups = slices.DeleteFunc(slices.Clone(c.built), func(g *Group[C]) bool { return cmp.Or(h.Role, g.Role) != g.Role })
		if running {
			c.Resources = append(c.Resources, &component.Driven{Kind: healthCheckKind, Name: h.Name, Driver: check, Independent: true})
		}
	}
}

// healthChecker starts a health check in the background when it is due, and reports its last result.
type healthChecker[C Config] struct {
	nothingToRemove

	product     string
	hook        Hook[C]
	groups      []*Group[C]
	pods        string // changes with the pods of the cluster
	hasReadyPod bool
	fields      map[string]any
}

// healthKey is the key of a [healthRecord] in the cache of drivers.
type healthKey string

// healthRecord is what is known of a health check between passes.
type healthRecord struct {
	mu       sync.Mutex
	running  bool
	endedAt  time.Time
	pods     string // when the last check began
	failures int    // in a row
	state    kind.State
	status   any
}

// Converge implements [component.Driver].
func (h *healthChecker[C]) Converge(_ context.Context, env component.DriverEnv) (component.Outcome, error) {
	record := h.loadRecord(env)
	if !env.DryRun && h.startIfDue(record, env.Now()) {
		env.Go(func(ctx context.Context) {
			status, err := h.hook.call(ctx, h.product, Scope[C]{Groups: h.groups}, env.Now)
			h.storeResult(record, status, err, env.Now())
		})
	}
	record.mu.Lock()
	defer record.mu.Unlock()
	if h.hook.StatusField != "" {
		h.fields[h.hook.StatusField] = record.status
	}
	outcome := component.Outcome{State: record.state}
	if !record.running && h.hasReadyPod && !env.DryRun {
		outcome.RequeueAfter = max(h.dueTime(record).Sub(env.Now()), time.Millisecond)
	}
	return outcome, nil
}

// loadRecord returns the record of the check. A new process believes the status until it has an answer.
func (h *healthChecker[C]) loadRecord(env component.DriverEnv) *healthRecord {
	cached, _ := env.DriverCache.Load(healthKey(h.hook.Name))
	if record, ok := cached.(*healthRecord); ok {
		return record
	}
	record := &healthRecord{state: noAnswerYet}
	if last, _ := condition.Find(*env.Owner.Conditions(), serviceHealthyCondition); last.Status == metav1.ConditionTrue {
		record.state = kind.State{}
	}
	tree, _ := runtime.DefaultUnstructuredConverter.ToUnstructured(env.Owner) // it was decoded from JSON
	record.status, _, _ = unstructured.NestedFieldNoCopy(tree, "status", h.hook.StatusField)
	env.DriverCache.Store(healthKey(h.hook.Name), record)
	return record
}

func (h *healthChecker[C]) dueTime(r *healthRecord) time.Time {
	interval := cmp.Or(h.hook.Interval, 2*time.Minute)
	if r.failures > 0 || r.pods != h.pods || r.state.Reason != "" {
		interval = min(interval, healthRetry)
	}
	return r.endedAt.Add(interval)
}

// startIfDue marks the check as running, and reports whether the caller has to run it.
func (h *healthChecker[C]) startIfDue(r *healthRecord, now time.Time) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !h.hasReadyPod {
		r.state, r.failures, r.status = noReadyPod, 0, nil
	} else if r.state.Message == noReadyPod.Message {
		r.state = noAnswerYet
	}
	if r.pods != h.pods && r.state.Reason == condition.OperationFailing { // other pods get as many attempts
		r.failures, r.state.Reason = 0, condition.OperationPending
	}
	if !h.hasReadyPod || r.running || now.Before(h.dueTime(r)) {
		return false
	}
	r.running, r.pods = true, h.pods
	return true
}

func (h *healthChecker[C]) storeResult(r *healthRecord, status any, err error, now time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.running, r.endedAt = false, now
	if status != nil || err == nil {
		r.status = status
	}
	switch r.failures++; {
	case err == nil:
		r.failures, r.state = 0, kind.State{}
	case condition.IsWait(err):
		r.failures, r.state = 0, kind.State{Reason: condition.OperationPending, Message: err.Error()}
	case r.failures >= cmp.Or(h.hook.FailureThreshold, 3):
		r.state = kind.State{Reason: condition.OperationFailing, Message: err.Error()}
	case r.state.Reason != "":
		r.state.Message = err.Error()
	}
}
