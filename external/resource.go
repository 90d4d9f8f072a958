package external

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/kind"
	"github.com/armature-go/armature/object"
)

const (
	resyncInterval    = 5 * time.Minute
	outageTolerance   = 5 * time.Minute // how long a ready resource stays ready without its server
	sessionTimeout    = time.Minute
	warnAfterFailures = 3
	wholeResource     = "" // in place of the name of a part
)

var secretKind = corev1.SchemeGroupVersion.WithKind("Secret")

// Resource is a thing behind an API, of which the owner's status records an S. Build a new one for
// every pass, and list [Resource.Driven] in a component.
//
// Sync runs when the owner's generation, the server, the inputs or the Secret change, when a retry
// is due, and every 5 minutes ± 10%. Other passes repeat its last result and send no request.
type Resource[S any] struct {
	Kind, Name string // identify it within the owner, as in Team payments
	Server     Server
	Inputs     any    // what else Sync and Remove depend on; compared as JSON
	Secret     string // names the Secret of the resource's [Credential], if it has one

	// Status starts as what the owner's status records, and Sync updates it. The resource remembers
	// it between passes, so a stale cache cannot undo that. Report it from the component.
	Status S

	// Sync brings the thing to its desired state. It must be idempotent.
	Sync func(ctx context.Context, s *Session, status *S) error

	// Remove deletes the thing before its owner, and must find it without the status, too. The
	// finalizer is stored before the first Sync. Nil leaves the thing behind.
	Remove func(ctx context.Context, s *Session, status *S) error

	ReadyReason condition.Reason           // empty means Healthy
	Reasons     map[Class]condition.Reason // replaces the reasons of classes

	result *result // of this pass; nil until the resource has had its turn
}

// result is what a run of Sync or Remove leaves for later passes.
type result struct {
	inputs           [sha256.Size]byte
	due              time.Time
	status           any
	errs             map[string]error // by part
	notes            []apply.Note
	failures         int // in a row, with these inputs
	unavailableSince time.Time
}

type cacheKey struct{ kind, name string }

// Driven returns the entry for the resources of a component of the owner.
func (r *Resource[S]) Driven(owner object.Object) *component.Driven {
	d := &component.Driven{Kind: r.Kind, Name: r.Name, Driver: driver[S]{r}, Timeout: sessionTimeout, Finalize: r.Remove != nil}
	if r.Secret != "" {
		d.Objects = []object.Key{secretKey(owner, r.Secret)}
	}
	return d
}

// Part returns an entry that shows what Sync has passed to [Session.SetPart]. List it after the
// resource, in the same component or a later one. Its name is written like a kind.
func (r *Resource[S]) Part(name string) *component.Driven {
	return &component.Driven{Kind: name, Name: r.Name, Driver: partDriver[S]{r, name}, Independent: true}
}

func secretKey(owner object.Object, name string) object.Key {
	return object.Key{GVK: secretKind, Namespace: owner.GetNamespace(), Name: name}
}

type driver[S any] struct{ r *Resource[S] }

func (d driver[S]) Converge(ctx context.Context, env component.DriverEnv) (component.Outcome, error) {
	s, err := d.r.runIfDue(ctx, env, "sync", d.r.Sync)
	if err != nil {
		return component.Outcome{}, err
	}
	out, err := d.r.assess(env, d.r.result.errs[wholeResource])
	out.Actions, out.Notes = s.actions, slices.Concat(out.Notes, d.r.result.notes)
	out.State.Reason = cmp.Or(s.ReadyReason, out.State.Reason)
	return out, err
}

func (d driver[S]) Remove(ctx context.Context, env component.DriverEnv) (component.Outcome, error) {
	if d.r.Remove == nil {
		return component.Outcome{}, nil
	}
	s, err := d.r.runIfDue(ctx, env, "remove", d.r.Remove)
	if err != nil {
		return component.Outcome{}, err
	}
	if err := s.errs[wholeResource]; err != nil && d.r.result.failures == 1 {
		action := component.Action{Reason: "DeleteFailed", Message: err.Error(), Warning: true}
		if ClassOf(err) == Conflict {
			action.Reason = "DeleteBlocked"
		}
		s.Report(action)
	}
	return component.Outcome{Actions: s.actions}, d.r.convertError(env, d.r.result.errs[wholeResource])
}

type partDriver[S any] struct {
	r    *Resource[S]
	name string
}

func (d partDriver[S]) Converge(_ context.Context, env component.DriverEnv) (component.Outcome, error) {
	pending := component.Outcome{State: kind.State{Reason: condition.OperationPending, Message: "not synced"}}
	if d.r.result == nil {
		return pending, nil
	}
	if whole := d.r.result.errs[wholeResource]; whole != nil && !d.r.isTolerated(env, whole) {
		return pending, nil // the resource itself says why
	}
	out, err := d.r.assess(env, d.r.result.errs[d.name])
	if wait, ok := errors.AsType[*condition.WaitError](err); ok && !env.DryRun {
		out.State, err = kind.State{Reason: wait.ConditionReason(), Message: wait.Message}, nil // a wait would hold back the component's status fields
	}
	return out, err
}

func (partDriver[S]) Remove(context.Context, component.DriverEnv) (component.Outcome, error) {
	return component.Outcome{}, nil
}

// runIfDue sets the result of this pass, from a new run or from the last one. The session has
// errors and actions only after a new run.
func (r *Resource[S]) runIfDue(ctx context.Context, env component.DriverEnv, verb string, run func(context.Context, *Session, *S) error) (*Session, error) {
	env.Secrets.Add("", r.Server.Token)
	inputs, err := r.hashInputs(ctx, env, verb)
	if err != nil {
		return nil, err
	}
	cached, _ := env.DriverCache.Load(cacheKey{r.Kind, r.Name})
	last, _ := cached.(result)
	if status, ok := last.status.(S); ok {
		r.Status = status
	}
	r.result = &last
	if last.inputs == inputs && env.Now().Before(last.due) {
		return &Session{}, nil
	}
	if last.inputs != inputs {
		last = result{inputs: inputs, errs: map[string]error{wholeResource: errBusy}, unavailableSince: last.unavailableSince}
	}
	s := &Session{DriverEnv: env, server: r.Server, secretName: r.Secret, errs: map[string]error{}}
	defer s.releaseSlot()
	s.errs[wholeResource] = run(ctx, s, &r.Status)
	if s.busy { // nothing was sent, so the last result stands
		last.due = env.Now().Add(time.Second/10 + rand.N(time.Second))
		return &Session{}, nil
	}
	last.status = r.Status
	last.recordRun(s)
	env.DriverCache.Store(cacheKey{r.Kind, r.Name}, last)
	return s, nil
}

func (r *Resource[S]) hashInputs(ctx context.Context, env component.DriverEnv, verb string) (sum [sha256.Size]byte, err error) {
	inputs := []any{verb, env.DryRun, env.Owner.GetGeneration(), r.Server.URL, r.Server.Token, fmt.Sprint(r.Server.Err), r.Inputs}
	if r.Secret != "" && env.Owner.GetDeletionTimestamp() == nil {
		secret, err := env.Observer.Observe(ctx, secretKey(env.Owner, r.Secret)) // also sees a restored or foreign one
		if err != nil {
			return sum, err
		}
		inputs = append(inputs, secret)
	}
	data, err := json.Marshal(inputs)
	return sha256.Sum256(data), err
}

// recordRun stores the errors of a run, and schedules the next.
func (r *result) recordRun(s *Session) {
	now, failures, since := s.Now(), r.failures+1, r.unavailableSince
	r.errs, r.notes, r.failures, r.unavailableSince = s.errs, s.notes, 0, time.Time{}
	delay := resyncInterval * 9 / 10
	var outage error
	for _, err := range s.errs {
		if err == nil {
			continue
		}
		r.failures = failures
		e, ok := errors.AsType[*Error](err)
		if !ok {
			e = &Error{}
		}
		delay = min(delay, e.retryDelay(failures))
		if e.Class == Unavailable {
			r.unavailableSince = cmp.Or(since, now)
		}
		if e.Class == Unavailable && e.retryAfter == 0 && e.Status/100 != 4 {
			outage = err
		}
	}
	r.due = now.Add(delay + rand.N(delay*2/9+1))
	if end := r.unavailableSince.Add(outageTolerance); end.After(now) && end.Before(r.due) {
		r.due = end
	}
	if outage != nil && failures == warnAfterFailures {
		s.Report(component.Action{Reason: "ServerUnavailable", Message: outage.Error(), Warning: true})
	}
}

// assess returns the outcome of the resource or of one of its parts.
func (r *Resource[S]) assess(env component.DriverEnv, err error) (component.Outcome, error) {
	out := component.Outcome{State: kind.State{Reason: r.ReadyReason}, RequeueAfter: r.result.timeUntilDue(env.Now())}
	if !r.isTolerated(env, err) {
		return out, r.convertError(env, err)
	}
	if !errors.Is(err, errBusy) {
		out.Notes = []apply.Note{{Reason: "NotVerified", Message: "stays ready for up to 5 minutes without the server: " + err.Error(), Progress: true}}
	}
	return out, nil
}

// isTolerated reports whether err is a short outage that began after the current spec was applied.
func (r *Resource[S]) isTolerated(env component.DriverEnv, err error) bool {
	applied := env.Condition.Status == metav1.ConditionTrue && env.Condition.ObservedGeneration == env.Owner.GetGeneration()
	since := r.result.unavailableSince
	return ClassOf(err) == Unavailable && applied && !env.DryRun && (since.IsZero() || env.Now().Sub(since) < outageTolerance)
}

// convertError turns an [*Error] into a wait for the next run, and returns any other unchanged.
func (r *Resource[S]) convertError(env component.DriverEnv, err error) error {
	e, ok := errors.AsType[*Error](err)
	if !ok {
		return err
	}
	wait := condition.NewWait(env.Secrets.Text(err.Error()), r.result.timeUntilDue(env.Now()))
	wait.Reason = cmp.Or(e.Reason, r.Reasons[e.Class], classes[e.Class].reason)
	if row, _ := condition.Lookup(wait.Reason); row.Category == condition.CategoryFailure && !env.DryRun {
		return &failureError{&condition.InvalidError{Problem: wait.Message, RequeueAfter: wait.RequeueAfter}, wait.Reason}
	}
	return wait
}

func (r *result) timeUntilDue(now time.Time) time.Duration {
	return max(r.due.Sub(now), time.Second/10)
}
