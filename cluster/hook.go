package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/internal/metrics"
)

// Stage says when a hook runs.
type Stage string

// The stages. A hook that waits or fails before something holds that back.
const (
	BeforeCluster Stage = "before-cluster"
	BeforeRole    Stage = "before-role"
	BeforeGroup   Stage = "before-group"
	AfterGroup    Stage = "after-group"   // when its objects are applied; its pods need not be ready
	AfterRole     Stage = "after-role"    // also if role groups have failed
	AfterCluster  Stage = "after-cluster" // also if anything else has failed; see [Scope].Failures
	Decommission  Stage = "decommission"  // before the pods of a removed role group are stopped
	Cleanup       Stage = "cleanup"       // after the pods of a deleted cluster have ended; see [Product].ShutdownTimeout
	HealthCheck   Stage = "health-check"  // in the background; an error says that the product is unhealthy
)

var stages = []Stage{BeforeCluster, BeforeRole, BeforeGroup, AfterGroup, AfterRole, AfterCluster, Decommission, Cleanup, HealthCheck}

// Hook is code that talks to the product. It runs in every full pass that reaches its stage, never
// in a plan or during a pause, and must be idempotent. It cannot change objects.
type Hook[C Config] struct {
	Name     string
	Stage    Stage
	Role     string // only for this role and its groups; empty means all
	Priority int    // higher ones run first, equal ones in their order

	// Run returns a [*condition.WaitError] to be called again, by default after 10 seconds; the
	// other hooks of the stage still run. Any other error, a panic or the timeout skips them.
	Run             func(ctx context.Context, scope *Scope[C]) error
	ContinueOnError bool          // its failure skips no other hook
	Timeout         time.Duration // 0 means 30 seconds
	StatusField     string        // the field of the status that shows [Scope].Status; for hooks that run once in a pass

	// Only for health checks.
	Interval         time.Duration // 0 means 2 minutes; after a failure, or a change of the pods, it is at most 5 seconds
	FailureThreshold int           // failures in a row that make a healthy product unhealthy; 0 means 3
}

// Scope is what a hook runs for.
type Scope[C Config] struct {
	// Groups are the role group, those of the role, or all that could be built. They must not be
	// changed. A removed group has no Config and no Image. BeforeCluster and Cleanup get none.
	Groups []*Group[C]

	Failures []metav1.Condition // of the components that have failed, for AfterCluster
	Status   any                // the hook may set it; see [Hook].StatusField
}

const (
	defaultHookTimeout = 30 * time.Second
	defaultHookRetry   = 10 * time.Second
)

// addHooks adds the hooks of a stage to the component, if there are any.
func (c *componentBuilder[T, C]) addHooks(stage Stage, groups ...*Group[C]) {
	if driven := c.newHookRunner(stage, groups...); driven != nil {
		c.Resources = append(c.Resources, driven)
	}
}

// newHookRunner returns the resource that runs the hooks of a stage; nil if there are none.
func (c *componentBuilder[T, C]) newHookRunner(stage Stage, groups ...*Group[C]) *component.Driven {
	runner := &hookRunner[C]{product: c.product.Name, groups: groups}
	timeout := time.Second // so that the timeouts of the hooks come first
	for _, h := range c.catalog.Hooks {
		if h.Stage == stage && (h.Role == "" || c.id.role == "" || h.Role == c.id.role) {
			runner.hooks, timeout = append(runner.hooks, h), timeout+cmp.Or(h.Timeout, defaultHookTimeout)
		}
	}
	if len(runner.hooks) == 0 {
		return nil
	}
	runner.fields = c.reportStatusFields()
	slices.SortStableFunc(runner.hooks, func(a, b Hook[C]) int { return cmp.Compare(b.Priority, a.Priority) })
	name := strings.TrimSuffix(string(stage)+"."+c.id.conditionType(""), ".")
	return &component.Driven{Kind: "Hooks", Name: name, Driver: runner, Timeout: timeout, Independent: stage == AfterRole || stage == AfterCluster}
}

// reportStatusFields returns a map whose entries the component reports as fields of the status.
func (c *componentBuilder[T, C]) reportStatusFields() map[string]any {
	if c.statusFields == nil {
		c.statusFields = map[string]any{}
		c.Component.Status = func() any { return c.statusFields }
	}
	return c.statusFields
}

// nothingToRemove completes a [component.Driver] that makes nothing.
type nothingToRemove struct{}

// Remove implements [component.Driver].
func (nothingToRemove) Remove(context.Context, component.DriverEnv) (component.Outcome, error) {
	return component.Outcome{}, nil
}

// hookRunner runs the hooks of one stage.
type hookRunner[C Config] struct {
	nothingToRemove

	product string
	hooks   []Hook[C]
	groups  []*Group[C]
	fields  map[string]any
}

// Converge implements [component.Driver].
func (r *hookRunner[C]) Converge(ctx context.Context, env component.DriverEnv) (component.Outcome, error) {
	if env.DryRun {
		return component.Outcome{}, nil
	}
	var errs []error
	for _, h := range r.hooks {
		scope := Scope[C]{Groups: r.groups}
		if h.Stage == AfterCluster {
			scope.Failures = slices.DeleteFunc(slices.Clone(*env.Owner.Conditions()), func(c metav1.Condition) bool {
				return !hasFailed(c) || c.Type == component.Ready || c.Type == serviceCondition
			})
		}
		status, err := h.call(ctx, r.product, scope, env.Now)
		if h.StatusField != "" {
			r.fields[h.StatusField] = status
		}
		if err == nil {
			continue
		}
		if cause, ok := errors.AsType[*condition.WaitError](err); ok && condition.IsWait(err) {
			wait := condition.NewWait(h.Name+": "+err.Error(), max(cmp.Or(max(condition.RequeueAfter(err), 0), defaultHookRetry), time.Second))
			wait.Reason, wait.Throttled = condition.ReasonOf(err), cause.Throttled
			errs = append(errs, wait)
		} else if errs = append(errs, fmt.Errorf("%s: %w", h.Name, err)); !h.ContinueOnError {
			break
		}
	}
	return component.Outcome{}, errors.Join(errs...)
}

// call runs the hook in a goroutine of its own, so that one that hangs or panics fails alone.
func (h Hook[C]) call(ctx context.Context, product string, scope Scope[C], now func() time.Time) (status any, err error) {
	timeout := cmp.Or(h.Timeout, defaultHookTimeout)
	ctx, cancel := context.WithTimeoutCause(ctx, timeout, fmt.Errorf("no answer within %s", timeout))
	defer cancel()
	start, done := now(), make(chan error, 1)
	go func() {
		defer func() {
			if cause := recover(); cause != nil {
				done <- fmt.Errorf("it panicked: %v", cause)
			}
		}()
		done <- h.Run(ctx, &scope)
	}()
	select {
	case err = <-done:
		status = scope.Status
	case <-ctx.Done():
		err = context.Cause(ctx)
	}
	metrics.ObserveHook(product, h.Name, err, now().Sub(start))
	return status, err
}
