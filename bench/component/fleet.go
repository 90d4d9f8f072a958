package main

import (
	"context"
	"time"
)

// restart is what a new process uses to take over owners that are ready.
type restart struct {
	Start row    `json:"start"` // until it has compared the objects of all owners
	Rest  row    `json:"rest"`
	Heap  uint64 `json:"heapBytes"`
}

// fleet gives one process more and more owners of four objects.
func (b *bench) fleet(ctx context.Context, c contender, out *outcome) error {
	return b.with(ctx, b.order(c, "many-"+c.slug), func(s *subject) error {
		for _, size := range b.settings.Owners {
			if err := s.growTo(ctx, size, out); err != nil {
				return err
			}
		}
		return nil
	})
}

// scale is fleet with a restart at each size. The new process goes on to the next size.
func (b *bench) scale(ctx context.Context, c contender, out *outcome) error {
	for i := range len(b.settings.Owners) + 1 {
		err := b.with(ctx, b.order(c, "many-"+c.slug), func(s *subject) (err error) {
			if i > 0 {
				out.Fleet[i-1].Restart, err = s.takeOver(ctx, out.Fleet[i-1].All)
			}
			if err != nil || i == len(b.settings.Owners) {
				return err
			}
			return s.growTo(ctx, b.settings.Owners[i], out)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// growTo creates owners until there are so many, and adds that step to the outcome.
func (s *subject) growTo(ctx context.Context, size int, out *outcome) (err error) {
	first := 0
	if n := len(out.Fleet); n > 0 {
		first = out.Fleet[n-1].All
	} else if out.Empty, err = s.measureHeap(ctx); err != nil {
		return err
	}
	s.turn.wait()
	r, err := s.phase(ctx, phaseGrow, s.settings.Calm, func() error {
		for i := first; i < size; i++ {
			owner := s.newOwner(i)
			owner.Spec.Few = true
			if err := s.client.Create(ctx, owner); err != nil {
				return err
			}
		}
		return s.awaitReady(ctx, size)
	})
	if err != nil {
		return err
	}
	r.Owners, r.Objects = size-first, few
	heap, err := s.measureHeap(ctx)
	out.Fleet = append(out.Fleet, step{row: r, All: size, Heap: heap})
	return err
}

func (s *subject) measureHeap(ctx context.Context) (uint64, error) {
	if err := s.up(ctx); err != nil {
		return 0, err
	}
	a, err := s.ask(question{Detail: withHeap})
	return a.Heap, err
}

// takeOver measures a process that has just started.
func (s *subject) takeOver(ctx context.Context, owners int) (r *restart, err error) {
	r = &restart{}
	r.Start, err = s.phase(ctx, phaseRestart, time.Second, func() error {
		return s.until(ctx, "a pass over each owner", withPasses, func(a answer) (bool, error) { return min(a.Built, a.Passes) >= owners, nil })
	})
	if err != nil {
		return nil, err
	}
	if r.Heap, err = s.measureHeap(ctx); err != nil {
		return nil, err
	}
	r.Rest, err = s.phase(ctx, phaseRest, 0, func() error {
		time.Sleep(s.settings.Calm)
		return nil
	})
	return r, err
}
