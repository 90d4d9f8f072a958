package kubelet

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/klog/v2"
	podutil "k8s.io/kubernetes/pkg/api/v1/pod"
	kubeletpod "k8s.io/kubernetes/pkg/kubelet/pod"
	kubeletstatus "k8s.io/kubernetes/pkg/kubelet/status"
)

func TestReasonsAreTheKubelets(t *testing.T) {
	dir := moduleDir(t, "..", "k8s.io/kubernetes") + "/pkg/kubelet"
	ours, theirs := readSource(t, "."), readSource(t, dir)
	for pattern, known := range map[string]string{
		`\.(?:warn|inform)\(("\w+")`: readSource(t, dir+"/events") + `"DeadlineExceeded"`,
		`(?:setWaiting\(|Reason: |reason\w+ = |PodFailed, |return )("[A-Z]\w+")`: theirs + `"Error" "NoCgroupController"`, // containerd's, and our own
		`(?:\.(?:warn|inform)\("\w+", |deadlineMessage = )("[^":]+)`:             theirs,
	} {
		found := regexp.MustCompile(pattern).FindAllStringSubmatch(ours, -1)
		if len(found) < 10 {
			t.Errorf("%s finds only %d places", pattern, len(found))
		}
		for _, match := range found {
			if !strings.Contains(known, match[1]) {
				t.Errorf("a kubelet never says %s", match[1])
			}
		}
	}
}

var (
	policies = []corev1.RestartPolicy{corev1.RestartPolicyAlways, corev1.RestartPolicyOnFailure, corev1.RestartPolicyNever}

	// histories lead a container to each of its states. A number is an exit code.
	histories = []string{"", "run", "run start", "run 0", "run 1", "run 0 wait", "run 1 wait", "run 1 wait run"}
)

// replay takes a container through a history, and reports whether its restart policy allows that.
func replay(c *container, history string) bool {
	for step := range strings.FieldsSeq(history) {
		if c.isDone() {
			return false
		}
		switch step {
		case "run":
			c.status.ContainerID = "test://" + c.name
			c.setState(corev1.ContainerState{Running: &corev1.ContainerStateRunning{}})
		case "start":
			c.status.Started = new(true)
		case "wait":
			c.setWaiting("CrashLoopBackOff", "")
		default:
			c.setState(corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: int32(step[0] - '0')}})
		}
	}
	return true
}

// newTestWorker returns the worker of a pod with three containers. The first is regular, init or sidecar.
func newTestWorker(policy corev1.RestartPolicy, first string) (*worker, []*container) {
	all := []corev1.Container{{Name: "a"}, {Name: "b"}, {Name: "c"}}
	pod := &corev1.Pod{Spec: corev1.PodSpec{RestartPolicy: policy, Containers: all}}
	if first != "regular" {
		pod.Spec.InitContainers, pod.Spec.Containers = all[:1], all[1:]
	}
	if first == "sidecar" {
		all[0].RestartPolicy = new(corev1.ContainerRestartPolicyAlways)
	}
	w := newWorker(&Kubelet{cluster: Cluster{Now: time.Now}}, pod)
	return w, slices.Concat(w.init, w.regular)
}

// podCase is a pod with the states of its containers, and what plane makes of them.
type podCase struct {
	Pod         *corev1.Pod `json:"pod"`
	Finished    bool        `json:"finished"`
	Initialized bool        `json:"initialized"`

	name  string
	ours  corev1.PodStatus
	ended bool
}

// makeCases returns the pod after the histories, and finished too if nothing runs; nothing if it cannot get there.
func makeCases(policy corev1.RestartPolicy, first string, pasts ...string) (cases []podCase) {
	w, all := newTestWorker(policy, first)
	for i, c := range all {
		if !replay(c, pasts[i]) {
			return nil
		}
	}
	isRunning := func(c *container) bool { return c.status.State.Running != nil }
	w.initialized = slices.ContainsFunc(w.regular, isRunning) // if none does, the plane may have restarted
	if first != "regular" && pasts[0] == "" && pasts[1]+pasts[2] != "" || first == "init" && (w.initialized || all[1].isDone() && all[2].isDone()) && !hasSucceeded(all[0].status) {
		return nil
	}
	for _, w.finished = range []bool{false, true} {
		pod := w.pod().DeepCopy()
		pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses = w.statusesOf(w.init), w.statusesOf(w.regular)
		cases = append(cases, podCase{pod, w.finished, w.initialized, fmt.Sprintf("%s, %s, %q, finished %t", policy, first, pasts, w.finished), w.podStatus(pod), w.hasEnded()})
		if slices.ContainsFunc(all, isRunning) {
			cases[0].ended = false // they have to stop first
			break
		}
	}
	return cases
}

// runGetPhase runs the kubelet's getPhase. It is not exported, so it is cut from the module cache into a program.
func runGetPhase(t *testing.T, cases []podCase) []string {
	t.Helper()
	source, sourceErr := os.ReadFile(moduleDir(t, "..", "k8s.io/kubernetes") + "/pkg/kubelet/kubelet_pods.go")
	program, programErr := os.ReadFile("testdata/phase.go.txt")
	program = append(program, regexp.MustCompile(`(?ms)^func getPhase\(.*?^}`).Find(source)...)
	input, err := json.Marshal(cases)
	file := filepath.Join(t.TempDir(), "main.go")
	if err := errors.Join(sourceErr, programErr, err, os.WriteFile(file, program, 0o644)); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command("go", "run", "-trimpath", "-gcflags=all=-dwarf=false", file)
	cmd.Env, cmd.Stdin, cmd.Stderr = append(os.Environ(), "CGO_ENABLED=0"), bytes.NewReader(input), t.Output()
	out, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	return strings.Fields(string(out))
}

func newStatusManager() kubeletstatus.Manager {
	return kubeletstatus.NewManager(nil, kubeletpod.NewBasicPodManager(), nil, nil)
}

func describeEnds(s corev1.PodStatus) string {
	words := []any{s.Phase}
	for _, c := range slices.Concat(s.InitContainerStatuses, s.ContainerStatuses) {
		if end := c.State.Terminated; end != nil {
			words = append(words, c.Name, end.ExitCode, end.Reason)
		}
	}
	return fmt.Sprint(words)
}

func TestPhasesAndFinalStatesAreTheKubelets(t *testing.T) {
	t.Parallel()
	var cases []podCase
	n := len(histories)
	for _, policy := range policies {
		for _, first := range []string{"regular", "init", "sidecar"} {
			for i := range n * n * n {
				cases = append(cases, makeCases(policy, first, histories[i/n/n], histories[i/n%n], histories[i%n])...)
			}
		}
	}
	t.Logf("%d cases", len(cases))
	phases := runGetPhase(t, cases)
	for i, c := range cases {
		c.Pod.Status.Phase = corev1.PodPhase(phases[i])
		want := c.Pod.Status
		switch terminal := podutil.IsPodTerminal(c.Pod); {
		case c.Finished:
			manager := newStatusManager()
			manager.TerminatePod(klog.Logger{}, c.Pod)
			want, _ = manager.GetPodStatus(c.Pod.UID)
		case terminal != c.ended:
			t.Errorf("%s: ended is %t, but a kubelet says %s", c.name, c.ended, want.Phase)
		case terminal:
			continue // both hold that phase back until the pod is finished, which is the next case
		}
		if describeEnds(c.ours) != describeEnds(want) {
			t.Errorf("%s: got %s, a kubelet says %s", c.name, describeEnds(c.ours), describeEnds(want))
		}
	}
}

// The kubelet's status manager drops a status in which a container runs again that must not.
func TestRestartsAreTransitionsThatTheKubeletAllows(t *testing.T) {
	for _, policy := range policies {
		for _, end := range []string{"regular 0", "regular 1", "init 0", "init 1", "sidecar 0", "sidecar 1"} {
			first, code, _ := strings.Cut(end, " ")
			w, all := newTestWorker(policy, first)
			replay(all[0], "run "+code)
			manager := newStatusManager()
			manager.SetPodStatus(klog.Logger{}, w.pod(), w.podStatus(w.pod()))
			restarts := !all[0].isDone() || end == "init 0" && policy == corev1.RestartPolicyAlways // in a new sandbox
			all[0].setState(corev1.ContainerState{Running: &corev1.ContainerStateRunning{}})
			if _, allowed := manager.SetPodStatus(klog.Logger{}, w.pod(), w.podStatus(w.pod())); allowed != restarts {
				t.Errorf("%s, %s: plane restarts it: %t, a kubelet allows that: %t", policy, end, restarts, allowed)
			}
		}
	}
}
