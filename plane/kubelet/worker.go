package kubelet

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	podutil "k8s.io/kubernetes/pkg/api/v1/pod"
	"k8s.io/utils/ptr"

	"github.com/armature-go/armature/plane/network"
)

// retryInterval is how often a worker looks into its caches for what a pod waits for.
const retryInterval = 250 * time.Millisecond

// worker runs one pod.
type worker struct {
	*Kubelet

	podDir  string
	started metav1.Time
	latest  atomic.Pointer[corev1.Pod]
	sandbox atomic.Pointer[network.Sandbox] // nil until the pod has one; it stays, for its address
	volumes volumes
	init    []*container
	regular []*container
	done    chan struct{} // closed when nothing of the pod is left

	unenforced *corev1.PodCondition // nil if the pod gets all that it asks for

	state       sync.Mutex    // guards what follows, and the state of the containers
	changed     chan struct{} // closed and replaced with each change
	killAt      time.Time     // the end of the grace period; zero until the pod has to stop
	initialized bool          // its init containers are through, in this sandbox
	expired     bool          // it has run into its active deadline
	finished    bool          // its processes are dead, and none will start
	removed     bool          // its object is gone
	lastWarning string
}

func newWorker(k *Kubelet, pod *corev1.Pod) *worker {
	w := &worker{Kubelet: k, podDir: filepath.Join(k.dir, "pods", string(pod.UID)), changed: make(chan struct{}), done: make(chan struct{})}
	w.started = ptr.Deref(pod.Status.StartTime, w.now())
	w.unenforced = unenforcedCondition(&pod.Spec)
	w.update(pod)
	for _, spec := range pod.Spec.InitContainers {
		w.init = append(w.init, newContainer(w, spec))
	}
	for _, spec := range pod.Spec.Containers {
		w.regular = append(w.regular, newContainer(w, spec))
	}
	return w
}

// pod returns the pod as the cache showed it last.
func (w *worker) pod() *corev1.Pod { return w.latest.Load() }

// now returns the time as the API server stores it.
func (w *worker) now() metav1.Time { return metav1.NewTime(w.cluster.Now()).Rfc3339Copy() }

// change changes the state, and wakes everybody who waits for that.
func (w *worker) change(f func()) {
	w.state.Lock()
	defer w.state.Unlock()
	f()
	close(w.changed)
	w.changed = make(chan struct{})
}

// read reads the state, and returns a channel that is closed at its next change.
func (w *worker) read(f func()) <-chan struct{} {
	w.state.Lock()
	defer w.state.Unlock()
	f()
	return w.changed
}

// await waits until the state meets a condition, and reports whether that came before the end of the context.
func (w *worker) await(ctx context.Context, condition func() bool) bool {
	for met := false; ; {
		changed := w.read(func() { met = condition() })
		if met {
			return true
		}
		select {
		case <-ctx.Done():
			return false
		case <-changed:
		}
	}
}

// awaitTime waits for a time that may change with the state; the zero time never comes.
func (w *worker) awaitTime(ctx context.Context, when func() time.Time) bool {
	for {
		var due <-chan time.Time
		changed := w.read(func() {
			if at := when(); !at.IsZero() {
				due = time.After(at.Sub(w.cluster.Now()))
			}
		})
		select {
		case <-ctx.Done():
			return false
		case <-due:
			return true
		case <-changed:
		}
	}
}

func (w *worker) update(pod *corev1.Pod) {
	w.change(func() {
		w.latest.Store(pod)
		if pod.DeletionTimestamp != nil {
			w.stopWithin(pod.DeletionGracePeriodSeconds)
		}
	})
}

func (w *worker) remove() {
	w.change(func() {
		w.removed = true
		w.stopWithin(nil)
	})
}

// stopWithin starts the grace period, or shortens it. The caller holds the lock of the state.
func (w *worker) stopWithin(graceSeconds *int64) {
	if at := w.cluster.Now().Add(seconds(ptr.Deref(graceSeconds, 0))); w.killAt.IsZero() || at.Before(w.killAt) {
		w.killAt = at
	}
}

// inform emits a Normal event about the pod.
func (w *worker) inform(reason, message string) {
	w.cluster.Recorder.Event(w.pod(), corev1.EventTypeNormal, reason, message)
}

// warn emits a Warning about the pod, unless it repeats the last one.
func (w *worker) warn(reason, message string) {
	w.state.Lock()
	defer w.state.Unlock()
	if message != w.lastWarning {
		w.lastWarning = message
		w.cluster.Recorder.Event(w.pod(), corev1.EventTypeWarning, reason, message)
	}
}

// run returns when the pod is gone, or the context has ended.
func (w *worker) run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go w.writeStatuses(ctx)
	if pod := w.pod(); !podutil.IsPodTerminal(pod) && pod.DeletionTimestamp == nil && !w.hasEnded() {
		w.runUntilStopped(ctx)
	}
	if sandbox := w.sandbox.Load(); sandbox != nil {
		w.network.RemoveSandbox(sandbox)
	}
	err := w.volumes.unmount()
	w.change(func() { w.finished = true })
	if !w.await(ctx, func() bool { return w.removed }) || err != nil {
		return err
	}
	return os.RemoveAll(w.podDir)
}

// hasEnded reports whether the restart policy leaves nothing to run, so that init containers must not
// run again either. It is for the status that the last plane has left.
func (w *worker) hasEnded() bool {
	return slices.ContainsFunc(w.init, func(c *container) bool { return c.isDone() && !hasSucceeded(c.status) }) ||
		!slices.ContainsFunc(w.regular, func(c *container) bool { return !c.isDone() })
}

// runUntilStopped runs the containers until they have ended or the pod has to stop, and returns when all are dead.
func (w *worker) runUntilStopped(ctx context.Context) {
	active, stop := context.WithCancel(ctx)
	var background sync.WaitGroup
	defer background.Wait()
	defer stop()
	background.Go(func() {
		w.await(active, func() bool { return !w.killAt.IsZero() })
		stop()
	})
	background.Go(func() { w.enforceDeadline(active) })
	if !w.prepare(active) {
		return
	}
	background.Go(func() {
		for sleep(active, time.Second) {
			if err := w.projectVolumes(active); err != nil && active.Err() == nil {
				w.warn("FailedMount", err.Error())
			}
		}
	})
	stopSidecars, initialized := w.initialize(active)
	if initialized {
		w.change(func() { w.initialized = true })
		var running sync.WaitGroup
		for _, c := range w.regular {
			running.Go(func() { c.supervise(active) })
		}
		running.Wait()
	}
	w.change(func() { w.stopWithin(w.pod().Spec.TerminationGracePeriodSeconds) })
	for _, stopSidecar := range slices.Backward(stopSidecars) {
		stopSidecar()
	}
}

// initialize runs the init containers in order, and reports whether all have succeeded. Sidecars
// outlive the context: it returns a function for each that stops it and waits for its end.
func (w *worker) initialize(ctx context.Context) (stopSidecars []func(), ok bool) {
	for _, c := range w.init {
		if !podutil.IsRestartableInitContainer(c.spec()) {
			c.supervise(ctx)
			if w.read(func() { ok = hasSucceeded(c.status) }); !ok {
				return stopSidecars, false
			}
			continue
		}
		own, stop := context.WithCancel(context.WithoutCancel(ctx))
		var running sync.WaitGroup
		running.Go(func() { c.supervise(own) })
		stopSidecars = append(stopSidecars, func() {
			stop()
			running.Wait()
		})
		if !w.await(ctx, func() bool { return *c.status.Started }) {
			return stopSidecars, false
		}
	}
	return stopSidecars, true
}

func (w *worker) enforceDeadline(ctx context.Context) {
	expired := w.awaitTime(ctx, func() time.Time {
		if limit := w.pod().Spec.ActiveDeadlineSeconds; limit != nil {
			return w.started.Add(seconds(*limit))
		}
		return time.Time{}
	})
	if expired {
		w.inform("DeadlineExceeded", deadlineMessage)
		w.change(func() {
			w.expired = true
			w.stopWithin(w.pod().Spec.TerminationGracePeriodSeconds)
		})
	}
}

// prepare makes the volumes and the sandbox. It keeps trying, and returns false if the context ends first.
func (w *worker) prepare(ctx context.Context) bool {
	if fields := unsupportedFields(&w.pod().Spec); len(fields) > 0 {
		for _, c := range slices.Concat(w.init, w.regular) {
			c.setWaiting(reasonConfigError, "plane does not support "+strings.Join(fields, ", "))
		}
		w.warn("Failed", "Error: plane does not support "+strings.Join(fields, ", "))
		<-ctx.Done()
		return false
	}
	for {
		if err := w.setUpVolumes(ctx); err != nil {
			w.warn("FailedMount", err.Error())
		} else if err := w.setUpSandbox(); err != nil {
			w.warn("FailedCreatePodSandBox", "Failed to create pod sandbox: "+err.Error())
		} else {
			return true
		}
		if !sleep(ctx, retryInterval) {
			return false
		}
	}
}
