package sidecar_test

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/armature-go/armature/cluster/sidecar"
)

func ExampleInject() {
	pod := corev1.PodSpec{Containers: []corev1.Container{{Name: "broker"}}}
	err := sidecar.Inject(&pod, 0,
		sidecar.Sidecar{Container: corev1.Container{Name: "archive"}, Phase: sidecar.Pipeline},
		sidecar.JMXExporter{}.Sidecar(),
		sidecar.Sidecar{Container: corev1.Container{Name: "cache"}},
		sidecar.Sidecar{Container: corev1.Container{Name: "unpack"}, Phase: sidecar.Producer, RunsOnce: true})
	for _, c := range pod.InitContainers {
		fmt.Println(c.Name, "keeps running:", c.RestartPolicy != nil)
	}
	fmt.Println(err)
	// Output:
	// unpack keeps running: false
	// cache keeps running: true
	// jmx-exporter keeps running: true
	// archive keeps running: true
	// <nil>
}

func ExampleJMXAgentOption() {
	fmt.Println(sidecar.JMXAgentOption(9404, "namenode.yaml"))
	// Output: -javaagent:/kubedoop/jmx/jmx_prometheus_javaagent.jar=9404:/kubedoop/jmx/namenode.yaml
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func parse[V any](t *testing.T, text string) (value V) {
	t.Helper()
	must(t, yaml.Unmarshal([]byte(text), &value))
	return value
}

func TestInjectRefuses(t *testing.T) {
	for sidecars, want := range map[string]string{
		`{container: {name: a}}, {container: {name: a}}`: "sidecar a: the pod has another container",
		`{container: {name: main}}`:                      "another container",
		`{container: {name: init}}`:                      "another container",
		`{container: {ports: [{name: web}]}}`:            "container main also has a port named web",
		`{volumes: [{name: v, secret: {}}]}`:             "a different volume named v",
		`{volumes: [{name: v, emptyDir: {}}]}`:           "<nil>",
		`{container: {startupProbe: {}}}`:                "startup probe",
		`{container: {readinessProbe: {}}}`:              "readiness probe",
		`{container: {readinessProbe: {}}, fronts: web}`: "<nil>",
		`{container: {livenessProbe: {}}}`:               "more than 30 seconds",
		`{runsOnce: true, fronts: web}`:                  "it runs once",
	} {
		pod := parse[corev1.PodSpec](t, `{containers: [{name: main, ports: [{name: web}]}], initContainers: [{name: init}], volumes: [{name: v, emptyDir: {}}]}`)
		if err := sidecar.Inject(&pod, 0, parse[[]sidecar.Sidecar](t, "["+sidecars+"]")...); !strings.Contains(fmt.Sprint(err), want) || len(pod.Volumes) != 1 {
			t.Errorf("%s: got %v and %d volumes, want %q", sidecars, err, len(pod.Volumes), want)
		}
	}
}
