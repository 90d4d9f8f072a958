package metrics

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/object"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
)

// docs/metrics.md is generated from the metrics: `go test ./internal/metrics -update`.
func TestMetricsAreDocumented(t *testing.T) {
	const file, marker = "../../docs/metrics.md", "<!-- The rest is generated: go test ./internal/metrics -update -->\n\n"
	page, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	prose, _, _ := strings.Cut(string(page), marker)
	var b strings.Builder
	for _, kind := range []struct {
		name string
		all  []Series
	}{
		{"Counters", []Series{Changes, Errors, Panics, Requests, Denied}},
		{"Histograms", []Series{Duration}},
		{"Gauges", []Series{Condition, Since, Reason, Blocked, Grace, Paused, PodProblem, Contested, PermissionMissing}},
	} {
		fmt.Fprintf(&b, "### %s\n\n| name | labels | meaning |\n|---|---|---|\n", kind.name)
		for _, s := range kind.all {
			fmt.Fprintf(&b, "| `%s` | %s | %s |\n", s.Name, strings.Join(s.Labels, ", "), s.Help)
		}
		b.WriteString("\n")
	}
	armaturetest.Golden(t, file, prose+marker+strings.TrimSuffix(b.String(), "\n"))
}

// The metrics of a component follow its condition, and no old series stays.
func TestMetricsFollowAComponent(t *testing.T) {
	m := For("component-test", "Stub")
	owner := &stub{}
	owner.Namespace, owner.Name = "ns", "a"
	start := time.Unix(1_800_000_000, 0)
	base := map[string]string{"controller": "component-test", "owner_kind": "Stub", "namespace": "ns", "name": "a", "component": "store"}
	with := func(category condition.Category, reason condition.Reason) map[string]string {
		labels := map[string]string{"category": string(category), "reason": string(reason)}
		maps.Copy(labels, base)
		return labels
	}
	cond := func(reason condition.Reason) metav1.Condition {
		row, _ := condition.Lookup(reason)
		return metav1.Condition{Type: "StoreReady", Status: row.Status, Reason: string(reason), LastTransitionTime: metav1.NewTime(start)}
	}
	var told Exported
	steps := []struct {
		before, now   condition.Reason
		after         time.Duration
		blocked, ends float64 // seconds after the start; -1 for no series
	}{
		{"", condition.Creating, 0, -1, 60},
		{condition.Creating, condition.Blocked, 5 * time.Second, 5, 60},
		{condition.Blocked, condition.Blocked, 7 * time.Second, 5, 60},
		{condition.Blocked, condition.PrerequisiteNotMet, 8 * time.Second, 5, -1},
		{condition.PrerequisiteNotMet, condition.Healthy, 9 * time.Second, -1, -1},
		{condition.Healthy, condition.Suspended, 9 * time.Second, -1, -1},
		{condition.Suspended, condition.Degraded, 9 * time.Second, -1, -1},
	}
	for _, s := range steps {
		told = m.SetComponent(owner, component.Report{Name: "store", Condition: cond(s.now)}, cond(s.before), told, time.Minute, start.Add(s.after))
		row, _ := condition.Lookup(s.now)
		if _, ok := sample(t, "armature_component_reason", with(row.Category, s.now)); !ok {
			t.Errorf("%s is not shown", s.now)
		}
		old, _ := condition.Lookup(s.before)
		if _, ok := sample(t, "armature_component_reason", with(old.Category, s.before)); ok && s.before != s.now {
			t.Errorf("%s is still shown", s.before)
		}
		for name, want := range map[string]float64{"armature_component_blocked_since_timestamp_seconds": s.blocked, "armature_component_grace_end_timestamp_seconds": s.ends} {
			got, ok := sample(t, name, base)
			if ok != (want >= 0) || ok && got != float64(start.Unix())+want {
				t.Errorf("%s after %s: %v (%t), want %v", name, s.now, got-float64(start.Unix()), ok, want)
			}
		}
	}
	restarted := m.SetComponent(owner, component.Report{Name: "store", Condition: cond(condition.Blocked)}, cond(condition.Blocked), Exported{}, 0, start.Add(time.Hour))
	if !restarted.Blocked.Equal(start) {
		t.Errorf("a new process takes it to be blocked since %s", restarted.Blocked)
	}
	m.CountError("store", nil)
	m.CountError("store", errors.New("no"))
	m.CountPanic("store")
	m.DeleteComponent(owner, "store")
	for _, name := range []string{"armature_component_reason", "armature_component_blocked_since_timestamp_seconds"} {
		if _, ok := sample(t, name, with(condition.CategoryPrecondition, condition.Blocked)); ok {
			t.Errorf("%s of a component that is gone is still there", name)
		}
	}
	failures := map[string]string{"controller": "component-test", "owner_kind": "Stub", "component": "store", "reason": "Error"}
	if n, _ := sample(t, "armature_component_errors_total", failures); n < 1 {
		t.Errorf("failures are counted as %v", n)
	}
}

// sample returns the value of one series; false if there is none.
func sample(t *testing.T, name string, labels map[string]string) (float64, bool) {
	t.Helper()
	families, err := metrics.Registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range families {
		if f.GetName() != name {
			continue
		}
		for _, m := range f.GetMetric() {
			got := map[string]string{}
			for _, l := range m.GetLabel() {
				got[l.GetName()] = l.GetValue()
			}
			if maps.Equal(got, labels) {
				return m.GetCounter().GetValue() + m.GetGauge().GetValue() + float64(m.GetHistogram().GetSampleCount()), true
			}
		}
	}
	return 0, false
}

func TestMetricsFollowThePass(t *testing.T) {
	m := For("metrics-test", "Stub")
	owner := &stub{}
	owner.Namespace, owner.Name = "ns", "a"
	changes := map[string]string{"controller": "metrics-test", "owner_kind": "Stub", "component": "store", "kind": "ConfigMap", "action": "created"}
	ready := map[string]string{"controller": "metrics-test", "owner_kind": "Stub", "namespace": "ns", "name": "a", "condition": "Ready"}
	took := map[string]string{"controller": "metrics-test", "owner_kind": "Stub", "component": "store"}
	changesBefore, _ := sample(t, "armature_changes_total", changes) // the registry keeps values if a test runs twice
	tookBefore, _ := sample(t, "armature_component_duration_seconds", took)
	m.CountChange("store", component.Change{Key: object.Key{GVK: corev1.SchemeGroupVersion.WithKind("ConfigMap"), Name: "x"}, Op: object.OpCreated})
	m.ObserveDuration("store", time.Millisecond)
	for _, want := range []struct {
		status metav1.ConditionStatus
		value  float64
	}{{metav1.ConditionFalse, 0}, {metav1.ConditionTrue, 1}} {
		m.SetCondition(owner, metav1.Condition{Type: "Ready", Status: want.status})
		if got, ok := sample(t, "armature_condition", ready); !ok || got != want.value {
			t.Errorf("Ready %s is %v (%t)", want.status, got, ok)
		}
	}
	if got, _ := sample(t, "armature_changes_total", changes); got-changesBefore != 1 {
		t.Errorf("one change is counted as %v", got-changesBefore)
	}
	if got, _ := sample(t, "armature_component_duration_seconds", took); got-tookBefore != 1 {
		t.Errorf("one duration is counted as %v", got-tookBefore)
	}
	m.DeleteOwner(types.NamespacedName{Namespace: "ns", Name: "a"})
	if _, ok := sample(t, "armature_condition", ready); ok {
		t.Error("the conditions of an owner that is gone are still there")
	}
}

// stub is a kind that is never reconciled.
type stub struct{ corev1.ConfigMap }

func (*stub) Conditions() *[]metav1.Condition { return nil }
