package cluster

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/kind"
)

// Types and reasons that a later pass reads.
const (
	degradedCondition       = "Degraded"
	serviceHealthyCondition = "ServiceHealthy"
	serviceCondition        = "ServiceReady"
	podFailureReason        = "PodFailure"
)

// conditionRule is a row of the table of conditions.
type conditionRule struct {
	conditionType   string
	applies         bool
	status          metav1.ConditionStatus
	reason, message string
}

// conditionRules returns the table of conditions. Of each type the first row that applies decides; a type
// without one is left out. Available, Progressing and Degraded never follow from each other.
func (o *observation) conditionRules() []conditionRule {
	const yes, no, unknown = metav1.ConditionTrue, metav1.ConditionFalse, metav1.ConditionUnknown
	failedChecks, pendingChecks := o.describeHealthChecks(condition.OperationFailing), o.describeHealthChecks(condition.OperationPending)
	hasChecks := len(o.healthChecks) > 0 || o.hadCondition(serviceHealthyCondition)
	settled := len(o.missing)+len(o.unready)+len(o.changing) == 0
	return []conditionRule{
		{"Available", o.workloadErr != nil, unknown, "WorkloadUnreadable", fmt.Sprint(o.workloadErr)},
		{"Available", o.stopped && !o.paused, no, "Stopped", "The cluster is stopped."},
		{"Available", o.noGroups, no, "Creating", "The cluster has no role groups."},
		{"Available", len(o.unready) > 0, no, "PodsNotReady", "Pods are not ready in " + joinNames(slices.Concat(o.unready, o.missing))},
		{"Available", len(o.missing) > 0, no, "Creating", "There is no workload yet for " + joinNames(o.missing)},
		{"Available", true, yes, "Available", "All role groups have their pods."},

		{"Progressing", o.deleting, yes, "Deleting", strings.Join(o.waits, "; ")},
		{"Progressing", o.workloadErr != nil, unknown, "WorkloadUnreadable", fmt.Sprint(o.workloadErr)},
		{"Progressing", o.stopped && !o.paused && len(o.changing) == 0, no, "Stopped", "The cluster is stopped."},
		{"Progressing", len(o.changing) > 0, yes, "Progressing", "Pods are being added, replaced or removed in " + joinNames(o.changing)},
		{"Progressing", len(o.missing) > 0 && len(o.failures) == 0 && !o.paused, yes, "Creating", "There is no workload yet for " + joinNames(o.missing)},
		{"Progressing", true, no, "NoRollout", "No change is being rolled out."},

		{degradedCondition, o.paused, no, "ReconciliationPaused", "The cluster is paused."},
		{degradedCondition, len(o.failures) > 0, yes, "ReconcileError", strings.Join(o.failures, "; ")},
		{degradedCondition, o.stopped, no, "Stopped", "The cluster is stopped."},
		{degradedCondition, len(o.failingPods)+len(o.failingWorkloads) > 0, yes, podFailureReason, strings.Join(slices.Concat(o.failingPods, o.failingWorkloads), "; ")},
		{degradedCondition, failedChecks != "" && settled, yes, "ServiceUnhealthy", failedChecks},
		{degradedCondition, o.podErr != nil, unknown, "PodsUnreadable", fmt.Sprint(o.podErr)},
		{degradedCondition, true, no, "NoFault", "Nothing needs attention."},

		{"Stalled", len(o.stalls) > 0 && !o.paused, yes, "ReconcileError", strings.Join(o.stalls, "; ")},

		{"Paused", o.paused, yes, "ReconciliationPaused", "The operator reports health and changes nothing."},
		{"Paused", true, no, "NotPaused", "The operator applies changes."},

		{"ReconcileComplete", o.paused, no, "ReconciliationPaused", "The cluster is paused."},
		{"ReconcileComplete", len(o.failures) > 0, no, "ReconcileError", strings.Join(o.failures, "; ")},
		{"ReconcileComplete", len(o.waits) > 0, no, "Waiting", strings.Join(o.waits, "; ")},
		{"ReconcileComplete", true, yes, "ReconcileComplete", "All objects are applied."},

		{"Waiting", len(o.waits) > 0, yes, cmp.Or(o.waitReason, "Waiting"), strings.Join(o.waits, "; ")},
		{"Waiting", o.hadCondition("Waiting"), no, "WaitSatisfied", "Nothing is held back."},

		{serviceHealthyCondition, hasChecks && o.paused, unknown, "ReconciliationPaused", "The cluster is paused."},
		{serviceHealthyCondition, hasChecks && o.stopped, no, "Stopped", "The cluster is stopped."},
		{serviceHealthyCondition, failedChecks != "", no, "ServiceUnhealthy", failedChecks},
		{serviceHealthyCondition, pendingChecks != "", no, "Starting", pendingChecks},
		{serviceHealthyCondition, len(o.healthChecks) > 0, yes, "ServiceHealthy", "The product answers."},
		{serviceHealthyCondition, hasChecks, unknown, "NotChecked", "No health check runs."},

		{"OrphanCleanupPending", len(o.removalFailures) > 0, yes, "CleanupFailed", strings.Join(o.removalFailures, "; ")},
		{"OrphanCleanupPending", len(o.removed) > 0, yes, "OrphanCleanupPending", strings.Join(append([]string{"Removing " + joinNames(o.removed)}, o.removals...), "; ")},
		{"OrphanCleanupPending", o.hadCondition("OrphanCleanupPending") && o.workloadErr != nil, unknown, "WorkloadUnreadable", fmt.Sprint(o.workloadErr)},
		{"OrphanCleanupPending", o.hadCondition("OrphanCleanupPending"), no, "OrphanCleanupComplete", "No removed role group has objects."},

		{"UpgradeAvailable", o.behavior < o.newestBehavior, yes, "NewerBehaviorVersion", fmt.Sprintf("Set spec.behaviorVersion to %d when pods may restart; plan -f shows what changes.", o.newestBehavior)},
	}
}

func (o *observation) conditions() []metav1.Condition {
	var all []metav1.Condition
	for _, r := range o.conditionRules() {
		if _, decided := condition.Find(all, r.conditionType); r.applies && !decided {
			all = append(all, metav1.Condition{Type: r.conditionType, Status: r.status, Reason: r.reason, Message: r.message})
		}
	}
	return all
}

func (o *observation) hadCondition(conditionType string) bool {
	_, had := condition.Find(o.previous, conditionType)
	return had
}

func (o *observation) describeHealthChecks(reason condition.Reason) string {
	var texts []string
	for _, s := range o.healthChecks {
		if s.Reason == reason {
			texts = append(texts, s.Key.Name+": "+s.Message)
		}
	}
	return strings.Join(texts, "; ")
}

func joinNames(names []string) string { return strings.Join(names, ", ") }

const (
	maxNamedPods    = 3
	schedulingDelay = 30 * time.Second // a new pod is unschedulable until its claim is bound
	restartWindow   = 10 * time.Minute // how long a restart counts, as for the kubelet's back-off
	restartLoop     = 3                // restarts
)

// findFailingPods describes the pods that need a person, and returns when time alone changes the answer.
func findFailingPods(pods []*corev1.Pod, startTimeout time.Duration, now time.Time) (texts []string, recheckAfter time.Duration) {
	isPast := func(t time.Time) bool {
		if left := t.Sub(now); left > 0 {
			recheckAfter = min(cmp.Or(recheckAfter, left), left)
		}
		return !now.Before(t)
	}
	for _, pod := range pods {
		if pod.DeletionTimestamp != nil || pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed { // its controller has replaced it, or reports the failure
			continue
		}
		if fault := findPodFault(pod, startTimeout, isPast); fault != "" {
			texts = append(texts, "pod "+pod.Name+": "+fault)
		}
	}
	if len(texts) > maxNamedPods {
		texts = append(texts[:maxNamedPods], fmt.Sprintf("and %d more", len(texts)-maxNamedPods))
	}
	return texts, recheckAfter
}

func findPodFault(pod *corev1.Pod, startTimeout time.Duration, isPast func(time.Time) bool) string {
	if problem := kind.FindPodProblem(pod); problem != nil && (pod.Spec.NodeName != "" || isPast(pod.CreationTimestamp.Add(schedulingDelay))) {
		return problem.String()
	}
	for _, c := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		end := c.LastTerminationState.Terminated
		if end != nil && (end.Reason == "OOMKilled" || c.RestartCount >= restartLoop) && !isPast(end.FinishedAt.Add(restartWindow)) {
			return fmt.Sprintf("container %s has restarted: %s, exit code %d", c.Name, end.Reason, end.ExitCode)
		}
	}
	ready := corev1.PodCondition{LastTransitionTime: pod.CreationTimestamp}
	if i := slices.IndexFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool { return c.Type == corev1.PodReady }); i >= 0 {
		ready = pod.Status.Conditions[i]
	}
	if ready.Status != corev1.ConditionTrue && isPast(ready.LastTransitionTime.Add(startTimeout)) {
		return "not ready for more than " + startTimeout.String()
	}
	return ""
}
