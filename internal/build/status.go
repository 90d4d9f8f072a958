package build

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/redact"
	"github.com/armature-go/armature/resource"
)

// StatusFunc is the status function of an owner.
type StatusFunc func(owner component.Owner, res component.Result, facts *resource.Facts, now time.Time) component.OwnerStatus

// StatusFor adapts a status function for one type of owners. The function gets a copy of the owner.
func StatusFor[T component.Owner](status func(T, component.Result, *resource.Facts, time.Time) component.OwnerStatus) StatusFunc {
	if status == nil {
		return nil
	}
	return func(owner component.Owner, res component.Result, facts *resource.Facts, now time.Time) component.OwnerStatus {
		t, _ := owner.DeepCopyObject().(T) // building the components reports another type
		return status(t, res, facts, now)
	}
}

// Status is what a status function has returned, checked and redacted.
type Status struct {
	Conditions   []metav1.Condition // as they are stored in the owner
	Fields       map[string]any     // nil values remove fields
	RequeueAfter time.Duration
}

// RuntimeFields are the fields of a status that the runtime writes.
var RuntimeFields = []string{"conditions", "observedGeneration", "components", "resources"}

// factRetry is how long to wait before reading a fact of the status function again.
const factRetry = 30 * time.Second

// Status calls the status function until it asks for no unknown fact, and stores its conditions in
// the owner. Facts that cannot be read do not stop it: it finds the cause in [resource.Facts.Err].
func (b *Builder) Status(ctx context.Context, owner component.Owner, reader Reader, secrets *redact.Values, res component.Result, now time.Time) (Status, error) {
	known := newKnownFacts()
	var readErr error
	for range maxRounds {
		facts := b.newFacts(ctx, owner, reader, known)
		facts.AnswerError(readErr)
		if err := apply.CheckDecoded("", owner); err != nil { // without its spec, all its objects would look unwanted
			facts.AnswerOwned(func() (map[object.Key]object.Object, error) { return nil, err })
		}
		own, err := b.callStatus(owner, res, facts, now)
		if err != nil {
			return Status{}, secrets.Error(err)
		}
		if readErr != nil && (own.RequeueAfter == 0 || own.RequeueAfter > factRetry) {
			own.RequeueAfter = factRetry
		}
		if readErr != nil || len(facts.Unknown())+len(facts.Unanswered()) == 0 {
			return storeStatus(owner, res, own, secrets, now)
		}
		readErr = b.read(ctx, owner, reader, facts, known)
		known.addSecrets(secrets)
	}
	return Status{}, fmt.Errorf("the status function still asks for new facts after %d rounds", maxRounds)
}

func (b *Builder) callStatus(owner component.Owner, res component.Result, facts *resource.Facts, now time.Time) (own component.OwnerStatus, err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("the status function panicked: %v", cause)
		}
	}()
	return b.StatusFunc(owner, res, facts, now), nil
}

// storeStatus checks that a status function keeps to its own conditions and fields, and sets the conditions.
func storeStatus(owner component.Owner, res component.Result, own component.OwnerStatus, secrets *redact.Values, now time.Time) (Status, error) {
	out := Status{RequeueAfter: own.RequeueAfter}
	raw, err := json.Marshal(own.Fields)
	if err := errors.Join(err, utiljson.Unmarshal(raw, &out.Fields)); err != nil {
		return Status{}, fmt.Errorf("the fields of the status function are no JSON object: %w", err)
	}
	out.Fields, _ = object.MapStrings(out.Fields, secrets.Text).(map[string]any)
	types, fields := []string{component.Ready}, slices.Clone(RuntimeFields)
	for _, rep := range res.Reports {
		types, fields = append(types, rep.Condition.Type), slices.AppendSeq(fields, maps.Keys(rep.Status))
	}
	for _, name := range fields {
		if _, taken := out.Fields[name]; taken {
			return Status{}, fmt.Errorf("the status function returns field %q, which the runtime or a component writes; give it another name", name)
		}
	}
	for i, c := range own.Conditions {
		if slices.Contains(types, c.Type) {
			return Status{}, fmt.Errorf("the status function returns condition %s, which exists already; give it another type", c.Type)
		}
		types = append(types, c.Type)
		c.Message, c.ObservedGeneration, c.LastTransitionTime = secrets.Text(c.Message), owner.GetGeneration(), metav1.Time{}
		condition.Set(owner.Conditions(), c, metav1.NewTime(now))
		stored, _ := condition.Find(*owner.Conditions(), c.Type)
		if errs := validation.ValidateCondition(stored, field.NewPath("conditions").Index(i)); len(errs) > 0 { // the server would refuse the whole status
			return Status{}, fmt.Errorf("the status function returns an invalid condition: %w", errs.ToAggregate())
		}
		out.Conditions = append(out.Conditions, stored)
	}
	return out, nil
}
