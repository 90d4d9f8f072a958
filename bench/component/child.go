package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"

	"k8s.io/client-go/rest"

	"github.com/armature-go/armature/bench/measure"
)

// order is the first line that an operator's process reads.
type order struct {
	Contender  string        `json:"contender"`
	Kubeconfig string        `json:"kubeconfig"`
	Namespace  string        `json:"namespace"`
	Resync     time.Duration `json:"resync"`
	Stages     bool          `json:"stages"` // put passes together, and run no operator
}

// version of the operators, in their user agents.
const version = "bench"

func (o order) name() string { return "bench-" + o.Contender }

func (o order) userAgent() string {
	if o.Stages {
		return o.name() + "-stages/" + version
	}
	return o.name() + "/" + version
}

// What the parent asks of an operator's process.
const (
	doUsage  = "usage"
	doHeap   = "heap"   // what is in use after a collection, besides
	doStages = "stages" // so many passes taken apart
)

type question struct {
	Do    string `json:"do"`
	Count int    `json:"count,omitempty"`
}

// answer says how the process stands.
type answer struct {
	Error   string        `json:"error,omitempty"`
	Passes  int           `json:"passes"`  // since it began
	Time    time.Duration `json:"time"`    // in them
	CPU     time.Duration `json:"cpu"`     // of the process, user and system
	Mallocs uint64        `json:"mallocs"` // but for those of answers
	Moved   measure.Moved `json:"moved"`
	Heap    uint64        `json:"heap,omitempty"`
	Stages  []stages      `json:"stages,omitempty"`
}

// serve is the process of an operator: it runs and answers questions until there are
// no more.
func serve(ctx context.Context, in io.Reader, out io.Writer) error {
	questions, answers := json.NewDecoder(in), json.NewEncoder(out)
	var o order
	if err := questions.Decode(&o); err != nil {
		return fmt.Errorf("reading what to do: %w", err)
	}
	p, err := begin(ctx, o)
	if err != nil {
		return err
	}
	for {
		var q question
		err := questions.Decode(&q)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		a, err := p.answer(ctx, q)
		if err != nil {
			a.Error = err.Error()
		}
		if err := errors.Join(err, answers.Encode(a)); err != nil {
			return err
		}
	}
}

// process is the state of an operator's process.
type process struct {
	traffic *measure.Traffic
	ended   chan error // what the operator ended with, which it should not
	apart   *apart     // nil but for stages
	own     uint64     // allocations in answers, which are not the operator's
}

func begin(ctx context.Context, o order) (*process, error) {
	cfg, err := measure.Load(o.Kubeconfig, o.userAgent())
	if err != nil {
		return nil, err
	}
	p := &process{traffic: &measure.Traffic{}, ended: make(chan error, 1)}
	cfg.Wrap(p.traffic.Wrap)
	if o.Stages {
		p.apart, err = newApart(ctx, o, cfg)
		return p, err
	}
	c, ok := find(o.Contender)
	if !ok {
		return nil, fmt.Errorf("there is no contender %q", o.Contender)
	}
	go func(run func(context.Context, order, *rest.Config) error) { p.ended <- run(ctx, o, cfg) }(c.run)
	return p, nil
}

func (p *process) answer(ctx context.Context, q question) (answer, error) {
	select {
	case err := <-p.ended:
		return answer{}, fmt.Errorf("the operator has ended: %w", err)
	default:
	}
	before := measure.Allocations()
	a := answer{CPU: measure.CPUTime(), Moved: p.traffic.Read(), Mallocs: before - p.own}
	defer func() { p.own += measure.Allocations() - before }()
	var err error
	if a.Passes, a.Time, err = measure.Passes(); err != nil {
		return a, err
	}
	switch q.Do {
	case doUsage:
	case doHeap:
		a.Heap = measure.HeapInUse()
	case doStages:
		a.Stages, err = p.apart.measure(ctx, q.Count)
	default:
		err = fmt.Errorf("there is no answer to %q", q.Do)
	}
	return a, err
}
