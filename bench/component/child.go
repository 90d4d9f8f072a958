package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/big"
	"os"
	"runtime"
	"runtime/pprof"
	"sync"
	"sync/atomic"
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
	Workers    int           `json:"workers"`
}

// version of the operators, in their user agents.
const version = "bench"

func (o order) name() string { return "bench-" + o.Contender }

func (o order) userAgent() string { return o.name() + "/" + version }

// detail says how much an answer has. Each level adds to the one before, and disturbs the operator more.
type detail int

const (
	withTraffic detail = iota
	withPasses
	withAllocations
	withHeap
)

type question struct {
	Detail  detail `json:"detail"`
	Profile string `json:"profile,omitempty"` // begin profiles with this prefix or, the second time, end them
}

// answer says what the process has done since it began.
type answer struct {
	Error   string        `json:"error,omitempty"`
	Built   int           `json:"built"` // different owners
	Passes  int           `json:"passes"`
	Time    time.Duration `json:"time"` // in them
	CPU     time.Duration `json:"cpu"`  // user and system
	Mallocs uint64        `json:"mallocs"`
	Moved   measure.Moved `json:"moved"`
	Heap    uint64        `json:"heap,omitempty"` // in use after a collection
}

// built has the numbers of the owners whose objects this process has built.
var built numberSet

// numberSet takes one bit for each number, so that it does not show in the heap.
type numberSet struct {
	mu   sync.Mutex
	bits big.Int
	size atomic.Int64
}

func (s *numberSet) add(n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.bits.Bit(n) == 0 {
		s.bits.SetBit(&s.bits, n, 1)
		s.size.Add(1)
	}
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
		a, err := p.answer(q)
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
	profile *os.File   // of the CPU; nil unless one is being written
}

func begin(ctx context.Context, o order) (*process, error) {
	cfg, err := measure.Load(o.Kubeconfig, o.userAgent())
	if err != nil {
		return nil, err
	}
	p := &process{traffic: &measure.Traffic{}, ended: make(chan error, 1)}
	cfg.Wrap(p.traffic.Wrap)
	c, ok := find(o.Contender)
	if !ok {
		return nil, fmt.Errorf("there is no contender %q", o.Contender)
	}
	go func(run func(context.Context, order, *rest.Config) error) { p.ended <- run(ctx, o, cfg) }(c.run)
	return p, nil
}

func (p *process) answer(q question) (answer, error) {
	select {
	case err := <-p.ended:
		return answer{}, fmt.Errorf("the operator has ended: %w", err)
	default:
	}
	a := answer{CPU: measure.CPUTime(), Moved: p.traffic.Read(), Built: int(built.size.Load())}
	var err error
	if q.Detail >= withPasses {
		a.Passes, a.Time, err = measure.Passes()
	}
	if q.Detail >= withAllocations {
		var stats runtime.MemStats // exact, unlike measure.Allocations, but it stops the world
		runtime.ReadMemStats(&stats)
		a.Mallocs = stats.Mallocs
	}
	if q.Detail >= withHeap {
		a.Heap = measure.HeapInUse()
	}
	if q.Profile != "" {
		err = errors.Join(err, p.toggleProfile(q.Profile))
	}
	return a, err
}

// toggleProfile begins a CPU profile, or ends it and writes one of the heap.
func (p *process) toggleProfile(prefix string) (err error) {
	if p.profile == nil {
		if p.profile, err = os.Create(prefix + ".cpu"); err != nil {
			return err
		}
		return pprof.StartCPUProfile(p.profile)
	}
	pprof.StopCPUProfile()
	err, p.profile = p.profile.Close(), nil
	runtime.GC()
	var heap bytes.Buffer
	return errors.Join(err, pprof.WriteHeapProfile(&heap), os.WriteFile(prefix+".heap", heap.Bytes(), 0o644))
}
