package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/bench/measure"
)

// settings are the numbers of a run.
type settings struct {
	Full      int           `json:"fullPasses"`
	Rest      int           `json:"passesAtRest"`
	Creations int           `json:"creations"`
	Repeats   int           `json:"repeats"`
	Rounds    int           `json:"rounds"`
	Owners    sizes         `json:"owners"`
	Table     string        `json:"table"`
	Profiles  string        `json:"-"` // directory; empty for none
	Workers   int           `json:"workers"`
	Calm      time.Duration `json:"calmNanoseconds"` // how long an operator sends nothing before it is taken to be done
}

// row is what one contender did in one phase. Numbers are totals.
type row struct {
	Contender string           `json:"contender"`
	Phase     string           `json:"phase"`
	Owners    int              `json:"owners"`  // that the phase is about
	Objects   int              `json:"objects"` // of each of them
	Passes    int              `json:"passes"`
	Time      time.Duration    `json:"timeInPassesNanoseconds"`
	Mallocs   uint64           `json:"allocations"` // of the process
	CPU       time.Duration    `json:"cpuNanoseconds"`
	Wall      time.Duration    `json:"wallNanoseconds"` // until what was wanted had come true
	Requests  measure.Requests `json:"requests"`
	Changed   int              `json:"changed"` // objects whose version moved, in phases in which nobody else changes any
}

// step is one step of a contender's growing number of owners.
type step struct {
	row

	All  int    `json:"all"` // owners there are after it
	Heap uint64 `json:"heapBytes"`

	Restart *restart `json:"restart,omitempty"` // only in the table scale
}

// outcome is all about one contender.
type outcome struct {
	Contender string `json:"contender"`
	Version   string `json:"version"`
	Settings  string `json:"settings"`
	Rows      []row  `json:"rows"` // one owner
	Empty     uint64 `json:"heapBytesWithoutOwners"`
	Fleet     []step `json:"fleet"` // many owners

	PlaneCPU time.Duration `json:"planeCpuNanoseconds,omitempty"` // from start to stop, if the contender had a plane to itself
}

// bench runs contenders against one plane.
type bench struct {
	plane    *measure.Plane
	settings settings
	audit    *measure.AuditLog
	client   client.WithWatch
	turn     schedule
	log      io.Writer
}

// The phases over one owner, and that of many.
const (
	phaseCreate  = "first creation"
	phaseFull    = "full pass"
	phaseField   = "one field changed"
	phaseRestart = "restart"
	phaseRest    = "at rest"
	phaseGrow    = "new owners"
)

func ownerName(i int) string { return fmt.Sprintf("stack-%04d", i) }

func isNotFound(err error) bool { return apierrors.IsNotFound(err) }

// subject is an operator at work, seen from the parent.
type subject struct {
	*bench
	*measure.Child

	order order
	taken measure.Moved // of what is in a row already
}

// start starts an operator's process.
func (b *bench) start(ctx context.Context, o order) (*subject, error) {
	c, err := measure.StartChild(ctx, o, "-contender", o.Contender)
	return &subject{bench: b, Child: c, order: o}, err
}

// ask returns how the process stands.
func (s *subject) ask(q question) (answer, error) {
	var a answer
	if err := s.Ask(q, &a); err != nil {
		return a, err
	}
	if a.Error != "" {
		return a, errors.New(a.Error)
	}
	return a, nil
}

// until asks how the process stands until that is enough. It gives up only on what has
// hung.
func (s *subject) until(ctx context.Context, what string, level detail, enough func(answer) (bool, error)) error {
	deadline := time.Now().Add(15 * measure.Patience)
	for {
		a, err := s.ask(question{Detail: level})
		if err != nil {
			return err
		}
		ok, err := enough(a)
		switch {
		case ok || err != nil:
			return err
		case ctx.Err() != nil:
			return ctx.Err()
		case time.Now().After(deadline):
			return fmt.Errorf("waited in vain for %s", what)
		}
		time.Sleep(pause)
	}
}

// pause is how long nobody asks a process how it stands.
const pause = 20 * time.Millisecond

// quiet waits until a number has not moved for a while.
func (s *subject) quiet(ctx context.Context, d time.Duration, number func(answer) int64) error {
	last, since := int64(-1), time.Now()
	return s.until(ctx, "quiet", withTraffic, func(a answer) (bool, error) {
		if n := number(a); n != last {
			last, since = n, time.Now()
		}
		return time.Since(since) > d, nil
	})
}

// up waits until an operator watches what it has to.
func (s *subject) up(ctx context.Context) error {
	if err := s.until(ctx, "watches", withTraffic, func(a answer) (bool, error) { return watching(a) > 0, nil }); err != nil {
		return err
	}
	return s.quiet(ctx, time.Second, watching)
}

func sent(a answer) int64 { return a.Moved.Requests }

func watching(a answer) int64 { return a.Moved.Watches }

// phase measures what the process does while during runs, which returns when what was
// wanted has come true, and until it is calm. Requests are those since the last phase.
func (s *subject) phase(ctx context.Context, name string, rest time.Duration, during func() error) (row, error) {
	fmt.Fprintf(s.log, "%s: %s\n", s.order.Contender, name)
	fail := func(err error) (row, error) { return row{}, fmt.Errorf("%s: %w", name, err) }
	usage := question{Detail: withAllocations}
	if dir := s.settings.Profiles; dir != "" {
		usage.Profile = filepath.Join(dir, s.order.Contender+"-"+strings.ReplaceAll(name, " ", "-"))
	}
	before, err := s.ask(usage)
	if err != nil {
		return fail(err)
	}
	start := time.Now()
	if err := during(); err != nil {
		return fail(err)
	}
	wall := time.Since(start)
	if err := s.quiet(ctx, rest, sent); err != nil {
		return fail(err)
	}
	after, err := s.ask(usage)
	if err != nil {
		return fail(err)
	}
	r := row{
		Contender: s.order.Contender, Phase: name, Owners: 1, Objects: many, Passes: after.Passes - before.Passes, Time: after.Time - before.Time,
		Mallocs: after.Mallocs - before.Mallocs, CPU: after.CPU - before.CPU, Wall: wall,
	}
	r.Requests, err = s.audit.Take(ctx, s.order.userAgent(), after.Moved.Minus(s.taken).Requests)
	if err != nil {
		return fail(err)
	}
	s.taken = after.Moved
	return r, nil
}

// run takes one contender through the table.
func (b *bench) run(ctx context.Context, c contender) (outcome, error) {
	out := outcome{Contender: c.name, Version: measure.VersionOf(c.module), Settings: c.settings}
	if err := tables[b.settings.Table].measure(b, ctx, c, &out); err != nil {
		return out, fmt.Errorf("running %s: %w", c.name, err)
	}
	for i := range out.Rows {
		out.Rows[i].Contender = c.name
	}
	for i := range out.Fleet {
		out.Fleet[i].Contender = c.name
	}
	return out, nil
}

// with runs an operator in its namespace while do works with it.
func (b *bench) with(ctx context.Context, o order, do func(*subject) error) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if err := b.client.Create(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: o.Namespace}}); client.IgnoreAlreadyExists(err) != nil {
		return err
	}
	b.turn.wait()
	s, err := b.start(ctx, o)
	if err != nil {
		return err
	}
	err = do(s)
	if err != nil {
		cancel()
	}
	return errors.Join(err, s.Stop())
}

func (b *bench) order(c contender, namespace string) order {
	return order{Contender: c.slug, Kubeconfig: b.plane.Kubeconfig, Namespace: namespace, Workers: b.settings.Workers}
}
