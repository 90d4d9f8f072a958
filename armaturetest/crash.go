package armaturetest

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"k8s.io/client-go/rest"
)

// Walk is a change that an operator carries out, which must succeed whichever of its writes is
// the last one before a crash.
type Walk struct {
	// Begin prepares the namespace before the operator starts: objects of others, the remains
	// of an earlier process, and the change itself.
	Begin func(tb testing.TB, namespace string)

	// Start starts the operator, in a process or with no memory of an earlier start. The
	// returned function stops it and waits until it has ended.
	Start func(tb testing.TB, cfg *rest.Config, namespace string) (stop func())

	// State describes the state of the relevant objects, without what differs between walks,
	// such as UIDs, times and the namespace.
	State func(tb testing.TB, namespace string) string

	End   string // the expected final state
	Least int    // minimum number of writes, as a check that the walk really happens
	Extra int    // how many additional writes both processes may make together

	// Brief halves the number of walks: only the last write loses its response. After any other, the
	// cluster is as it is when the process crashes before the next write.
	Brief bool
}

// Limits for a loaded machine: how long a walk may take, after how much time without a write it
// is over, and how many run at once.
const (
	walkTimeout      = 60 * time.Second
	idleTime         = 700 * time.Millisecond
	maxParallelWalks = 8 // they mostly wait
)

// Crash runs the walk twice without a crash, and counts its writes to objects and status. Then
// it runs it twice for each write, in a namespace of its own: the process crashes before it
// sends the write, or before it receives the response. A second process must reach the same
// final state, without many more writes. Writes that the server refuses with a conflict do not
// count.
//
// The operator sometimes combines writes, so a walk may reach its final state before the write
// at which it should crash. That is accepted for writes beyond Least.
func (w Walk) Crash(t *testing.T, c *Cluster) {
	t.Helper()
	writes, second := w.runWithoutCrash(t, c), w.runWithoutCrash(t, c)
	if len(second) < len(writes) { // the operator sometimes combines writes
		writes = second
	}
	t.Logf("an undisturbed walk makes %d writes: %s", len(writes), strings.Join(writes, ", "))
	if len(writes) < w.Least {
		t.Fatalf("that is less than %d: the walk does not go where it should", w.Least)
	}
	var all sync.WaitGroup
	slots := make(chan struct{}, maxParallelWalks)
	for n := range writes {
		for _, when := range []string{"before", "after"} {
			if w.Brief && when == "after" && n+1 < len(writes) {
				continue
			}
			all.Go(func() {
				slots <- struct{}{}
				defer func() { <-slots }()
				t.Run(fmt.Sprintf("%s write %d", when, n+1), func(t *testing.T) { w.crashAtWrite(t, c, when, n+1, len(writes)) })
			})
		}
	}
	all.Wait()
}

// crashAtWrite runs the walk with a process that crashes before or after one of its writes.
func (w Walk) crashAtWrite(t *testing.T, c *Cluster, when string, write, total int) {
	t.Helper()
	for range 3 {
		if w.runWithCrash(t, c, &crashTransport{crashAt: write, afterWrite: when == "after"}, total+w.Extra) {
			return
		}
	}
	if write <= w.Least {
		t.Fatalf("none of three walks came to write %d of %d", write, total)
	}
	t.Logf("three walks came to their end before write %d of %d: the shorter way counts", write, total)
}

// runWithoutCrash runs the walk and returns its writes.
func (w Walk) runWithoutCrash(t *testing.T, c *Cluster) []string {
	t.Helper()
	ns := c.Namespace(t)
	w.Begin(t, ns)
	f := &crashTransport{}
	stop := w.Start(t, f.wrap(c.Config()), ns)
	defer stop()
	w.awaitEnd(t, ns, f)
	return f.writes()
}

// runWithCrash runs the walk with a first process that crashes. It reports whether that crash
// happened.
func (w Walk) runWithCrash(t *testing.T, c *Cluster, f *crashTransport, maxWrites int) bool {
	t.Helper()
	ns := c.Namespace(t)
	w.Begin(t, ns)
	f.crashed = make(chan struct{})
	stop := w.Start(t, f.wrap(c.Config()), ns)
	timeout := time.After(walkTimeout)
	for alive := true; alive; {
		select {
		case <-f.crashed:
			alive = false
		case <-timeout:
			t.Errorf("after %s the state is %s, want %s", walkTimeout, w.State(t, ns), w.End)
			alive = false
		case <-time.After(100 * time.Millisecond):
			alive = !f.isIdle() || w.State(t, ns) != w.End
		}
	}
	stop()
	if !f.hasCrashed() {
		return false
	}
	second := &crashTransport{}
	stop = w.Start(t, second.wrap(c.Config()), ns)
	defer stop()
	w.awaitEnd(t, ns, second)
	if all := append(f.writes(), second.writes()...); len(all)-f.conflictCount()-second.conflictCount() > maxWrites {
		t.Errorf("both processes make %d writes, want at most %d: %s", len(all), maxWrites, strings.Join(all, ", "))
	}
	return true
}

// awaitEnd waits until the walk has reached its final state and writes nothing more.
func (w Walk) awaitEnd(t *testing.T, ns string, f *crashTransport) {
	t.Helper()
	Eventually(t, walkTimeout, func() string {
		if state := w.State(t, ns); state != w.End {
			return fmt.Sprintf("the state is\n%s, want\n%s", state, w.End)
		}
		if !f.isIdle() {
			return "something is written still"
		}
		return ""
	})
}

// crashTransport simulates the crash of a process: from one write on, no request gets through.
type crashTransport struct {
	crashAt    int           // number of the write; 0 means never
	afterWrite bool          // the server still executes that write
	crashed    chan struct{} // closed at the crash; nil if there is none

	mu        sync.Mutex
	dead      bool
	lastWrite time.Time // time of the last write
	sent      []string  // writes that reached the server
	conflicts int       // how many of them the server refused with a conflict
}

var errCrashed = errors.New("the process has crashed")

func (f *crashTransport) wrap(cfg *rest.Config) *rest.Config {
	cfg.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return roundTripper(func(req *http.Request) (*http.Response, error) {
			pass, kill := f.intercept(req)
			if !pass {
				return nil, errCrashed
			}
			res, err := next.RoundTrip(req)
			if err == nil && res.StatusCode == http.StatusConflict {
				f.countConflict()
			}
			if kill && err == nil {
				return nil, errors.Join(errCrashed, res.Body.Close())
			}
			return res, err
		})
	})
	return cfg
}

// intercept decides whether a request reaches the server, and whether its response is lost.
func (f *crashTransport) intercept(req *http.Request) (pass, kill bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.dead {
		return false, false
	}
	if !writesObject(req) {
		return true, false
	}
	f.lastWrite = time.Now() //nolint:forbidigo // a test waits for a real cluster
	if f.crashAt == len(f.sent)+1 {
		f.dead = true
		close(f.crashed)
		if !f.afterWrite {
			return false, false
		}
		kill = true
	}
	f.sent = append(f.sent, strings.ToLower(req.Method)+" "+shortPath(req.URL.Path))
	return true, kill
}

func (f *crashTransport) countConflict() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.conflicts++
}

func (f *crashTransport) conflictCount() int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.conflicts
}

func (f *crashTransport) hasCrashed() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.dead
}

func (f *crashTransport) isIdle() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return time.Since(f.lastWrite) > idleTime //nolint:forbidigo // as above
}

func (f *crashTransport) writes() []string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.sent)
}

// ignoredPaths are parts of paths whose writes do not count.
var ignoredPaths = []string{"/events", "/leases", "/selfsubjectaccessreviews", "/selfsubjectrulesreviews"}

// writesObject reports whether a request is a write to an object or its status.
func writesObject(req *http.Request) bool {
	if req.Method == http.MethodGet || req.URL.Query().Has("dryRun") {
		return false
	}
	return !slices.ContainsFunc(ignoredPaths, func(part string) bool { return strings.Contains(req.URL.Path, part) })
}

// shortPath returns the path from the resource on.
func shortPath(path string) string {
	parts := strings.Split(path, "/")
	if i := slices.Index(parts, "namespaces"); i >= 0 && len(parts) > i+2 {
		return strings.Join(parts[i+2:], "/")
	}
	return strings.Join(parts[max(0, len(parts)-2):], "/")
}
