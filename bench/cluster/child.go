package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime/pprof"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/client-go/rest"

	"github.com/armature-go/armature/bench/measure"
)

// order tells a child which operator to run. The operator's name is also its namespace.
type order struct {
	Operator   string        `json:"operator"`
	Kubeconfig string        `json:"kubeconfig"`
	Resync     time.Duration `json:"resync"`
}

// version is part of the user agents.
const version = "bench"

func (o order) userAgent() string { return o.Operator + "/" + version }

// question asks a child for its usage.
type question struct {
	Passes  bool   `json:"passes"`  // count them too, which gathers all metrics and so costs CPU
	Hold    bool   `json:"hold"`    // hold operator-go between two passes; it never stops sending by itself
	Profile string `json:"profile"` // write a CPU profile to this file, from now until the child ends
}

// usage is what a process has done and used.
type usage struct {
	Passes      int           `json:"passes"`
	Time        time.Duration `json:"timeInPassesNanoseconds"`
	Builds      int64         `json:"builds"` // of the objects of a cluster
	Sent        int64         `json:"sent"`
	CPU         time.Duration `json:"cpuNanoseconds"`
	Allocations int64         `json:"allocations"`
}

// child is the process of one operator.
type child struct {
	order

	config  *rest.Config
	traffic measure.Traffic
	builds  atomic.Int64
	inPass  sync.Mutex // of operator-go
}

// serveParent runs an operator until the parent has no more questions.
func serveParent(ctx context.Context, in io.Reader, out io.Writer) (err error) {
	c, questions := &child{}, json.NewDecoder(in)
	if err := questions.Decode(&c.order); err != nil {
		return err
	}
	if c.config, err = measure.Load(c.Kubeconfig, c.userAgent()); err != nil {
		return err
	}
	c.config.Wrap(c.traffic.Wrap)
	runOperator := c.runArmature
	if c.Operator == reference {
		runOperator = c.runReference
	}
	ended := make(chan error, 2)
	go func() { ended <- runOperator(ctx) }()
	go func() { ended <- c.answerQuestions(questions, json.NewEncoder(out)) }()
	return <-ended
}

func (c *child) answerQuestions(questions *json.Decoder, answers *json.Encoder) error {
	defer pprof.StopCPUProfile()
	var q question
	for questions.More() {
		wasHeld := q.Hold
		err := questions.Decode(&q)
		if q.Hold && !wasHeld {
			c.inPass.Lock()
		} else if wasHeld && !q.Hold {
			c.inPass.Unlock()
		}
		u := usage{Builds: c.builds.Load(), Sent: c.traffic.Read().Requests, CPU: measure.CPUTime(), Allocations: int64(measure.Allocations())}
		if err == nil && q.Passes {
			u.Passes, u.Time, err = measure.Passes()
		}
		if err == nil && q.Profile != "" {
			err = startProfile(q.Profile)
		}
		if err := errors.Join(err, answers.Encode(u)); err != nil {
			return fmt.Errorf("answering the parent: %w", err)
		}
	}
	return nil
}

func startProfile(path string) error {
	file, err := os.Create(path) // open until the process ends
	if err != nil {
		return err
	}
	return pprof.StartCPUProfile(file)
}
