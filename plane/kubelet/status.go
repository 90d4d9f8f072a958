package kubelet

import (
	"context"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	podutil "k8s.io/kubernetes/pkg/api/v1/pod"
	kubeletstatus "k8s.io/kubernetes/pkg/kubelet/status"
)

const deadlineMessage = "Pod was active on the node longer than the specified deadline"

// writeStatuses keeps the status of the pod up to date, and deletes the object of a deleted pod once
// its processes are dead and its status says so.
func (w *worker) writeStatuses(ctx context.Context) {
	pods, admitted := w.cluster.Client.CoreV1().Pods(w.pod().Namespace), w.pod()
	for ctx.Err() == nil {
		var pod *corev1.Pod
		var status corev1.PodStatus
		var finished bool
		changed := w.read(func() { pod, status, finished = w.pod(), w.podStatus(admitted), w.finished })
		var err error
		switch {
		case !podutil.IsPodTerminal(pod) && !equality.Semantic.DeepEqual(pod.Status, status):
			_, err = pods.UpdateStatus(ctx, &corev1.Pod{ObjectMeta: pod.ObjectMeta, Spec: pod.Spec, Status: status}, metav1.UpdateOptions{})
		case finished && pod.DeletionTimestamp != nil:
			err = pods.Delete(ctx, pod.Name, metav1.DeleteOptions{GracePeriodSeconds: new(int64), Preconditions: metav1.NewUIDPreconditions(string(pod.UID))})
		}
		var retry <-chan time.Time
		if err != nil && !apierrors.IsConflict(err) && !apierrors.IsNotFound(err) && ctx.Err() == nil { // the cache brings the answer to those
			logError(err, "writing the status of a pod", pod.Name)
			retry = time.After(time.Second)
		}
		select {
		case <-ctx.Done():
		case <-changed:
		case <-retry:
		}
	}
}

// podStatus returns the status of the pod, with the conditions that the kubelet's own functions make
// of it. The caller holds the lock of the state.
func (w *worker) podStatus(admitted *corev1.Pod) corev1.PodStatus {
	pod := w.pod()
	s := *pod.Status.DeepCopy()
	s.ObservedGeneration, s.StartTime = pod.Generation, &w.started
	w.setAddresses(&s)
	s.InitContainerStatuses, s.ContainerStatuses, s.EphemeralContainerStatuses = w.statusesOf(w.init), w.statusesOf(w.regular), nil
	for _, c := range pod.Spec.EphemeralContainers {
		waiting := &corev1.ContainerStateWaiting{Reason: reasonConfigError, Message: "plane does not support spec.ephemeralContainers"}
		s.EphemeralContainerStatuses = append(s.EphemeralContainerStatuses, corev1.ContainerStatus{Name: c.Name, Image: c.Image, State: corev1.ContainerState{Waiting: waiting}})
	}
	if s.Phase = w.phase(s.ContainerStatuses); w.expired && w.finished {
		s.Phase, s.Reason, s.Message = corev1.PodFailed, "DeadlineExceeded", deadlineMessage
	}
	if w.finished {
		w.terminateUnstarted(&s)
	}
	sandbox := corev1.PodCondition{Type: corev1.PodReadyToStartContainers, Status: corev1.ConditionFalse}
	if s.PodIP != "" && !w.finished {
		sandbox.Status = corev1.ConditionTrue
	}
	all := slices.Concat(s.InitContainerStatuses, s.ContainerStatuses)
	conditions := []corev1.PodCondition{
		{Type: corev1.PodScheduled, Status: corev1.ConditionTrue},
		sandbox,
		kubeletstatus.GeneratePodInitializedCondition(pod, &pod.Status, all, s.Phase),
		kubeletstatus.GenerateContainersReadyCondition(pod, &pod.Status, all, s.Phase),
		kubeletstatus.GeneratePodReadyCondition(pod, &pod.Status, s.Conditions, all, s.Phase),
	}
	if slices.EqualFunc(admitted.Spec.Containers, pod.Spec.Containers, func(a, b corev1.Container) bool { return equality.Semantic.DeepEqual(a.Resources, b.Resources) }) {
		s.Conditions = slices.DeleteFunc(s.Conditions, func(c corev1.PodCondition) bool { return c.Type == corev1.PodResizePending })
	} else {
		conditions = append(conditions, corev1.PodCondition{
			Type: corev1.PodResizePending, Status: corev1.ConditionTrue, Reason: corev1.PodReasonInfeasible, Message: "plane does not resize running containers",
		})
	}
	if w.unenforced != nil {
		conditions = append(conditions, *w.unenforced)
	}
	for _, c := range conditions {
		podutil.UpdatePodCondition(&s, &c)
	}
	return s
}

func (w *worker) setAddresses(s *corev1.PodStatus) {
	s.HostIP = w.cluster.Nodes[w.pod().Spec.NodeName].String()
	s.HostIPs, s.PodIP, s.PodIPs = []corev1.HostIP{{IP: s.HostIP}}, "", nil
	if sandbox := w.sandbox.Load(); sandbox != nil {
		s.PodIP = sandbox.IP.String()
		s.PodIPs = []corev1.PodIP{{IP: s.PodIP}}
	}
}

func (w *worker) statusesOf(containers []*container) []corev1.ContainerStatus {
	var all []corev1.ContainerStatus
	for _, c := range containers {
		s := *c.status.DeepCopy()
		if w.finished && s.State.Waiting != nil && s.LastTerminationState.Terminated != nil { // no restart will come
			s.State, s.LastTerminationState = s.LastTerminationState, corev1.ContainerState{}
		}
		all = append(all, s)
	}
	return all
}

// terminateUnstarted ends the containers of a finished pod whose turn had come, but which never ran.
func (w *worker) terminateUnstarted(s *corev1.PodStatus) {
	due := s.ContainerStatuses
	if len(w.init) > 0 {
		last := w.init[len(w.init)-1]
		initialized := last.runsToCompletion() && hasSucceeded(last.status) || slices.ContainsFunc(due, func(c corev1.ContainerStatus) bool { return c.ContainerID != "" })
		if !initialized {
			due = s.InitContainerStatuses[:1]
		}
	}
	for i := range due {
		if due[i].State.Terminated == nil {
			due[i].State = corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{
				ExitCode: 137, Reason: "ContainerStatusUnknown", Message: "the pod ended before the container started",
			}}
		}
	}
}

func (w *worker) phase(containers []corev1.ContainerStatus) corev1.PodPhase {
	switch {
	case w.finished && slices.ContainsFunc(containers, func(s corev1.ContainerStatus) bool { return !hasSucceeded(s) }):
		return corev1.PodFailed
	case w.finished:
		return corev1.PodSucceeded
	case slices.ContainsFunc(containers, func(s corev1.ContainerStatus) bool { return s.ContainerID == "" }),
		slices.ContainsFunc(w.init, (*container).isInitializing):
		return corev1.PodPending
	default:
		return corev1.PodRunning
	}
}

func hasSucceeded(s corev1.ContainerStatus) bool {
	return s.State.Terminated != nil && s.State.Terminated.ExitCode == 0
}
