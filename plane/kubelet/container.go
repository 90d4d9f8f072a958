package kubelet

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
	corev1 "k8s.io/api/core/v1"
	podutil "k8s.io/kubernetes/pkg/api/v1/pod"
	kubecontainer "k8s.io/kubernetes/pkg/kubelet/container"
	"k8s.io/utils/ptr"

	"github.com/armature-go/armature/plane/image"
	"github.com/armature-go/armature/plane/oci"
)

const reasonConfigError = "CreateContainerConfigError"

// The back-off is that of simulated pods: twenty times as quick as a kubelet's.
const (
	firstBackOff = 500 * time.Millisecond
	maxBackOff   = 30 * time.Second
)

// container supervises one container of a pod. The worker's lock guards its state.
type container struct {
	*worker

	name    string
	logs    []string // of its last runs
	status  corev1.ContainerStatus
	running *oci.Container // nil while it does not run
}

// newContainer goes on from the status of the pod. What ran then has died with the last plane.
func newContainer(w *worker, spec corev1.Container) *container {
	pod := w.pod()
	status, _ := podutil.GetContainerStatus(slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses), spec.Name)
	status.Name, status.Image, status.Ready, status.Started = spec.Name, spec.Image, false, new(false)
	switch {
	case status.State.Running != nil:
		status.State = corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{
			ExitCode: 255, Reason: "Unknown", StartedAt: status.State.Running.StartedAt, FinishedAt: w.now(), ContainerID: status.ContainerID,
		}}
	case status.State.Terminated != nil:
	case len(pod.Spec.InitContainers) > 0:
		status.State.Waiting = &corev1.ContainerStateWaiting{Reason: "PodInitializing"}
	default:
		status.State.Waiting = &corev1.ContainerStateWaiting{Reason: "ContainerCreating"}
	}
	return &container{worker: w, name: spec.Name, status: status}
}

func (c *container) spec() *corev1.Container { return kubecontainer.GetContainerSpec(c.pod(), c.name) }

// runsToCompletion reports whether this is an init container, and no sidecar.
func (c *container) runsToCompletion() bool {
	return slices.Contains(c.init, c) && !podutil.IsRestartableInitContainer(c.spec())
}

// isInitializing reports whether the pod waits for this init container, which runs. The caller holds the lock.
func (c *container) isInitializing() bool {
	return !c.initialized && c.status.State.Running != nil && (c.runsToCompletion() || !*c.status.Started)
}

// isDone reports whether the container has ended and is not to restart.
func (c *container) isDone() bool {
	var end *corev1.ContainerStateTerminated
	c.read(func() { end = c.status.State.Terminated })
	return end != nil && !c.shouldRestart(end)
}

// setState changes the state, and keeps a termination as the last one. The caller holds the lock.
func (c *container) setState(state corev1.ContainerState) {
	if c.status.State.Terminated != nil {
		c.status.LastTerminationState = c.status.State
	}
	c.status.State, c.status.Ready, c.status.Started = state, false, new(false)
}

func (c *container) setWaiting(reason, message string) {
	c.change(func() {
		c.setState(corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason, Message: message}})
	})
}

// supervise runs the container as often as its restart policy says, and stops it when the context ends.
func (c *container) supervise(ctx context.Context) {
	if c.isDone() && !c.runsToCompletion() { // init containers run again in a new sandbox
		return
	}
	for backOff := time.Duration(0); ; backOff = min(max(2*backOff, firstBackOff), maxBackOff) {
		end := c.runOnce(ctx)
		if ctx.Err() != nil || !c.shouldRestart(end) {
			return
		}
		if end.FinishedAt.Sub(end.StartedAt.Time) > 2*maxBackOff {
			backOff = 0
		}
		if backOff > 0 {
			pod := kubecontainer.GetPodFullName(c.pod()) + "(" + string(c.pod().UID) + ")"
			c.setWaiting("CrashLoopBackOff", fmt.Sprintf("back-off %s restarting failed container=%s pod=%s", backOff, c.name, pod))
			c.warn("BackOff", "Back-off restarting failed container "+c.name+" in pod "+pod)
			sleep(ctx, backOff)
		}
	}
}

func (c *container) shouldRestart(end *corev1.ContainerStateTerminated) bool {
	return (end.ExitCode != 0 || !c.runsToCompletion()) && podutil.ContainerShouldRestart(*c.spec(), c.pod().Spec, end.ExitCode)
}

// runOnce runs the container to its end. It returns nil if the context ends before the start.
func (c *container) runOnce(ctx context.Context) *corev1.ContainerStateTerminated {
	created := c.createWithRetries(ctx)
	if created == nil {
		return nil
	}
	end := &corev1.ContainerStateTerminated{StartedAt: c.now(), ContainerID: c.runtime.Name() + "://" + created.ID}
	c.inform("Created", "Container created")
	logged, err := c.start(created)
	c.change(func() {
		if c.status.ContainerID != "" {
			c.status.RestartCount++
		}
		c.status.ContainerID, c.status.Image, c.status.ImageID = end.ContainerID, created.imageName, created.image.ID
		if err == nil {
			c.running = created.Container
			c.setState(corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: end.StartedAt}})
		}
	})
	if err != nil {
		c.warn("Failed", "Error: "+err.Error())
		end.ExitCode, end.Reason, end.Message = 128, "StartError", err.Error()
	} else {
		c.inform("Started", "Container started")
		end.ExitCode = c.waitForExit(ctx, created)
		<-logged
		end.Reason, end.Message = exitReason(created.Container, end.ExitCode), c.terminationMessage(ctx, end)
	}
	end.FinishedAt = c.now()
	c.change(func() {
		c.running = nil
		c.setState(corev1.ContainerState{Terminated: end})
		c.status.Ready = c.runsToCompletion() && end.ExitCode == 0
	})
	logError(created.Remove(), "removing a container", c.name)
	return end
}

func exitReason(ended *oci.Container, code int32) string {
	switch {
	case code == 0:
		return "Completed"
	case ended.OOMKilled():
		return "OOMKilled"
	default:
		return "Error"
	}
}

// createWithRetries waits until the image and the configuration are there; nil if the context ends first.
func (c *container) createWithRetries(ctx context.Context) *instance {
	for backOff := firstBackOff; ctx.Err() == nil; {
		spec := c.spec()
		img, err := c.images.Get(ctx, spec.Image, spec.ImagePullPolicy, c.pullSecrets())
		if err != nil {
			c.backOffFromPull(ctx, spec.Image, err, backOff)
			backOff = min(2*backOff, maxBackOff)
			continue
		}
		for c.spec().Image == spec.Image && ctx.Err() == nil {
			created, err := c.create(spec, img)
			if err == nil {
				return created
			}
			c.setWaiting(reasonConfigError, err.Error())
			c.warn("Failed", "Error: "+err.Error())
			sleep(ctx, retryInterval)
		}
	}
	return nil
}

func (c *container) backOffFromPull(ctx context.Context, name string, err error, backOff time.Duration) {
	message := fmt.Sprintf("Failed to pull image %q: %v", name, err)
	switch {
	case errors.Is(err, image.ErrInvalidName):
		c.warn("InspectFailed", message)
		c.setWaiting("InvalidImageName", message)
	case errors.Is(err, image.ErrNeverPull):
		c.warn("ErrImageNeverPull", message)
		c.setWaiting("ErrImageNeverPull", message)
	default:
		c.warn("Failed", message)
		c.setWaiting("ErrImagePull", err.Error())
		sleep(ctx, firstBackOff)
		c.inform("BackOff", fmt.Sprintf("Back-off pulling image %q", name))
		c.setWaiting("ImagePullBackOff", fmt.Sprintf("Back-off pulling image %q: %v", name, err))
	}
	sleep(ctx, backOff)
}

func (c *container) pullSecrets() (dockerConfigs [][]byte) {
	for _, ref := range c.pod().Spec.ImagePullSecrets {
		if secret, err := c.secret(ref.Name, nil); err == nil {
			dockerConfigs = append(dockerConfigs, secret.Data[corev1.DockerConfigJsonKey])
		}
	}
	return dockerConfigs
}

// waitForExit returns the exit code of a started container. It stops the container when the context
// ends, a hook or a probe fails, or the image changes.
func (c *container) waitForExit(ctx context.Context, started *instance) int32 {
	alive, exited := context.WithCancel(context.WithoutCancel(ctx))
	var watchers sync.WaitGroup
	defer watchers.Wait()
	defer exited()
	stop := make(chan *int64, 2) // the grace period; nil means that of the pod
	watchers.Go(func() { stop <- c.monitor(alive, started.Container) })
	watchers.Go(func() {
		c.await(alive, func() bool { return c.spec().Image != started.imageName })
		stop <- nil
	})
	watchers.Go(func() {
		var grace *int64
		select {
		case <-ctx.Done():
		case grace = <-stop:
		}
		if alive.Err() == nil {
			c.stop(alive, started, cmp.Or(grace, c.pod().Spec.TerminationGracePeriodSeconds))
		}
	})
	return int32(started.Wait())
}

// minGracePeriod is what a container gets after its signal even if its hook has used up the grace period.
const minGracePeriod = 2 * time.Second

// stop runs the preStop hook, sends the stop signal, and kills the container at the end of the grace
// period. The context ends when the container has exited.
func (c *container) stop(alive context.Context, started *instance, graceSeconds *int64) {
	c.inform("Killing", "Stopping container "+c.name)
	grace, over := context.WithCancel(alive)
	own := c.cluster.Now().Add(seconds(ptr.Deref(graceSeconds, 0)))
	go func() {
		defer over()
		c.awaitTime(alive, func() time.Time { return cmp.Or(c.killAt, own) })
	}()
	if hooks := c.spec().Lifecycle; hooks != nil && hooks.PreStop != nil {
		if err := c.runHook(grace, started.Container, hooks.PreStop); err != nil && alive.Err() == nil {
			c.warn("FailedPreStopHook", "PreStopHook failed")
		}
	}
	_ = started.Process.Signal(stopSignal(started.image.Config.StopSignal)) // it may have exited
	sleep(alive, minGracePeriod)
	<-grace.Done()
	_ = started.Process.Kill()
}

// stopSignal reads a signal as images name it: SIGINT, INT or 2.
func stopSignal(name string) syscall.Signal {
	number, _ := strconv.Atoi(name) // 0 for a name
	return cmp.Or(syscall.Signal(number), unix.SignalNum("SIG"+strings.TrimPrefix(strings.ToUpper(name), "SIG")), syscall.SIGTERM)
}
