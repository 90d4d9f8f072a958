package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/bench/measure"
	"github.com/armature-go/armature/bench/sample"
	"github.com/armature-go/armature/object"
)

// median returns the row of median duration. A single one says little on a busy machine.
func median(rows []row, duration func(row) time.Duration) row {
	slices.SortFunc(rows, func(a, b row) int { return cmp.Compare(duration(a), duration(b)) })
	return rows[len(rows)/2]
}

func timeInPasses(r row) time.Duration { return r.Time }

// one measures one owner of twenty objects. Each creation has a new process and namespace.
func (b *bench) one(ctx context.Context, c contender, out *outcome) error {
	var o order
	for i := range b.settings.Creations {
		o = b.order(c, fmt.Sprintf("one-%s-%d", c.slug, i))
		err := b.with(ctx, o, func(s *subject) error {
			if err := s.createOne(ctx, out); err != nil || i < b.settings.Creations-1 {
				return err
			}
			out.Rows = []row{median(out.Rows, func(r row) time.Duration { return r.Wall })}
			return s.changeOne(ctx, out)
		})
		if err != nil {
			return err
		}
	}
	return b.resting(ctx, o, out)
}

func (s *subject) newOwner(i int) *stack {
	return &stack{ObjectMeta: metav1.ObjectMeta{Namespace: s.order.Namespace, Name: ownerName(i)}, Spec: stackSpec{Number: i, Value: "one"}}
}

func (s *subject) createOne(ctx context.Context, out *outcome) error {
	if err := s.up(ctx); err != nil {
		return err
	}
	r, err := s.phase(ctx, phaseCreate, s.settings.Calm, func() error {
		if err := s.client.Create(ctx, s.newOwner(0)); err != nil {
			return err
		}
		return s.awaitReady(ctx, 1)
	})
	out.Rows = append(out.Rows, r)
	return err
}

// changeOne measures full passes, and then the change of a field.
func (s *subject) changeOne(ctx context.Context, out *outcome) error {
	ns := s.order.Namespace
	s.turn.wait()
	full, err := s.phase(ctx, phaseFull, time.Second, func() error { return s.provoke(ctx, ns) })
	if err != nil {
		return err
	}
	changes := make([]row, s.settings.Repeats)
	for i := range changes {
		if changes[i], err = s.changeField(ctx, fmt.Sprint("value-", i)); err != nil {
			return err
		}
	}
	out.Rows = append(out.Rows, full, median(changes, timeInPasses))
	return nil
}

func (s *subject) changeField(ctx context.Context, value string) (row, error) {
	s.turn.wait()
	before, err := s.versions(ctx, s.order.Namespace)
	if err != nil {
		return row{}, err
	}
	r, err := s.phase(ctx, phaseField, min(s.settings.Calm, time.Second), func() error {
		if err := s.client.Patch(ctx, s.newOwner(0), client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"spec":{"value":%q}}`, value))); err != nil {
			return err
		}
		return s.awaitReady(ctx, 1)
	})
	if err != nil {
		return row{}, err
	}
	r.Changed, err = s.moved(ctx, s.order.Namespace, before)
	return r, err
}

// provoke makes the operator look at everything, one pass after another, by notes on its
// objects that are nobody's business. Not on workloads: their controllers would answer.
func (s *subject) provoke(ctx context.Context, ns string) error {
	names := []client.Object{}
	for i := range 8 {
		names = append(names, &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: sample.Name("ConfigMap", i)}})
	}
	for i := range 4 {
		names = append(names, &corev1.Service{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: sample.Name("Service", i)}})
	}
	for round := range s.settings.Full {
		before, err := s.ask(question{Detail: withPasses})
		if err != nil {
			return err
		}
		note := fmt.Sprintf(`{"metadata":{"annotations":{"example.com/seen":"%d"}}}`, round)
		if err := s.client.Patch(ctx, names[round%len(names)], client.RawPatch(types.MergePatchType, []byte(note))); err != nil {
			return err
		}
		if err := s.until(ctx, "a pass", withPasses, func(a answer) (bool, error) { return a.Passes > before.Passes, nil }); err != nil {
			return err
		}
	}
	return nil
}

// resting is about an operator that starts where everything is as desired, and is shown
// all of it again and again.
func (b *bench) resting(ctx context.Context, o order, out *outcome) error {
	restarts := make([]row, b.settings.Repeats)
	for i := range restarts {
		err := b.with(ctx, o, func(s *subject) (err error) {
			restarts[i], err = s.phase(ctx, phaseRestart, 200*time.Millisecond, func() error { return s.pass(ctx, 1) })
			return err
		})
		if err != nil {
			return err
		}
	}
	out.Rows = append(out.Rows, median(restarts, timeInPasses))
	o.Resync = time.Second // the least that informers do
	return b.with(ctx, o, func(s *subject) error {
		r, err := s.phase(ctx, phaseRestart, 3*time.Second, func() error { return s.pass(ctx, 1) }) // and whatever is behind it in the queue
		if err != nil {
			return err
		}
		before, err := b.versions(ctx, o.Namespace)
		if err != nil {
			return err
		}
		if r, err = s.phase(ctx, phaseRest, 0, func() error { return s.pass(ctx, b.settings.Rest) }); err != nil {
			return err
		}
		r.Changed, err = b.moved(ctx, o.Namespace, before)
		out.Rows = append(out.Rows, r)
		return err
	})
}

// pass waits for so many passes, and asks seldom, so as not to be in their way.
func (s *subject) pass(ctx context.Context, n int) error {
	first, err := s.ask(question{Detail: withPasses})
	if err != nil {
		return err
	}
	return s.until(ctx, fmt.Sprintf("%d passes", n), withPasses, func(a answer) (bool, error) {
		if a.Passes-first.Passes >= n {
			return true, nil
		}
		time.Sleep(10 * pause)
		return false, nil
	})
}

// awaitReady waits until so many owners are ready. It watches them, since lists would load the server.
func (s *subject) awaitReady(ctx context.Context, want int) error {
	ctx, cancel := context.WithTimeout(ctx, 30*measure.Patience)
	defer cancel()
	ready := map[string]bool{}
	for len(ready) < want { // the server may end a watch
		w, err := s.client.Watch(ctx, &stackList{}, client.InNamespace(s.order.Namespace))
		if err != nil {
			return fmt.Errorf("waiting for %d owners, of which %d are ready: %w", want, len(ready), err)
		}
		for e := range w.ResultChan() {
			if x, ok := e.Object.(*stack); ok && x.ready() {
				ready[x.Name] = true
			}
			if len(ready) == want {
				break
			}
		}
		w.Stop()
	}
	return nil
}

// versions are the resource versions of the objects in a namespace.
func (b *bench) versions(ctx context.Context, ns string) (map[types.UID]string, error) {
	seen := map[types.UID]string{}
	for _, obj := range owned() {
		gvk, err := object.GVK(b.client.Scheme(), obj)
		if err != nil {
			return nil, err
		}
		list := &metav1.PartialObjectMetadataList{}
		list.SetGroupVersionKind(gvk.GroupVersion().WithKind(gvk.Kind + "List"))
		if err := b.client.List(ctx, list, client.InNamespace(ns)); err != nil {
			return nil, err
		}
		for _, item := range list.Items {
			seen[item.UID] = item.ResourceVersion
		}
	}
	return seen, nil
}

// moved counts the objects that have another version than before.
func (b *bench) moved(ctx context.Context, ns string, before map[types.UID]string) (int, error) {
	now, err := b.versions(ctx, ns)
	n := 0
	for uid, v := range now {
		if before[uid] != v {
			n++
		}
	}
	return n, err
}
