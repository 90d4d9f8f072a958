package cluster

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/armature-go/armature/cluster/pod"
)

// Each subtest is a bug that other operators have shipped.
func TestHistory(t *testing.T) {
	runRows(t, []row{
		{"env order from map iteration", given{role: "envOverrides: {H: v, F: v, D: v, B: v}", group: "envOverrides: {I: v, G: v, E: v, C: v}"}, wants{inMain + ".env[*].name": "Z A B C D E F G H I"}},
		{"a guessed liveness probe", given{}, wants{inMain + ".livenessProbe": "", inMain + ".readinessProbe.tcpSocket.port": "sql"}},
		{"fsGroup recursion at each start", given{group: podSpec("securityContext: {fsGroup: 7}")}, wants{inPod + ".securityContext['fsGroup','fsGroupChangePolicy']": "7 OnRootMismatch"}},
		{"the first failing role blocked all", given{role: mountAt("/data")}, wants{inSet: "absent", "Deployment/c-web-b .metadata.namespace": "ns"}},
		{"a shared static ServiceAccount", given{name: "other"}, wants{"StatefulSet/other-db-a ..serviceAccountName": "store-other", "ServiceAccount/store-other .metadata.namespace": "ns"}},
		{"effective config computed after the ConfigMap", given{group: "config: {resources: {memory: {limit: 2Gi}}}"}, wants{inJVM: "-server -Xmx1638m"}},
	})
	t.Run("apply created but never updated", func(t *testing.T) {
		sim := given{group: "replicas: 1"}.simulate(t)
		changeTo(sim, given{group: "replicas: 2, config: {mode: new, listenerClass: external-unstable}"})
		wants{inSet + ".spec.replicas": "2", inProperties: "mode=new port=5000", "Service/c-db-a .spec.type": "NodePort"}.check(t, sim)
	})
	t.Run("handler fields carrying per-CR values", func(t *testing.T) {
		shared := []corev1.Container{{Name: "prepare"}}
		o := given{derived: func(d *Derived) {
			d.EditPod = func(template *corev1.PodTemplateSpec, _ *corev1.Container) { template.Spec.InitContainers = shared }
		}}.operator()
		first, _ := render(t, o, given{name: "first", spec: "image: {custom: first, pullPolicy: Never}"}.owner())
		wantText(t, first, "image: first")
		if second, err := render(t, o, given{}.owner()); err != nil || strings.Contains(second, "first") || strings.Contains(second, "Never") {
			t.Errorf("got %v and\n%s", err, second)
		}
	})
	t.Run("misspelled affinity silently dropped", func(t *testing.T) {
		wantText(t, given{role: "config: {affinity: {nodeAffinty: {}}}"}.simulate(t).Condition("db.a/Ready").Message, "spec.db.config.affinity.nodeAffinty")
	})
	t.Run("long marker label key", func(t *testing.T) {
		long := strings.Repeat("x", 62)
		in := given{name: long + "c", groups: long + "1: {}, " + long + "2: {}"}
		sim := in.simulate(t)
		for _, group := range []string{long + "1", long + "2"} {
			name := boundName(maxObjectName, in.name, "db", group)
			set := sim.Object("StatefulSet/" + name)
			if set == nil || set.GetLabels()[groupLabel] != group || pod.ValidateMetadata(set) != nil || len(validation.IsValidLabelValue(name+"-0123456789")) > 0 {
				t.Errorf("%s is %s", name, toJSON(set))
			}
		}
	})
	t.Run("image version frozen by a webhook", func(t *testing.T) {
		owner := given{spec: "image: {pullPolicy: Always}"}.owner()
		given{}.operator().Validate(nil, owner)
		upgraded, _ := render(t, given{product: func(p *storeProduct) { p.Image.ProductVersion = "2.0" }}.operator(), owner)
		wantText(t, upgraded, "example.com/x/store:2.0")
	})
	t.Run("N/A build version in tags", func(t *testing.T) {
		sim := given{product: func(p *storeProduct) { p.Image.KubedoopVersion = "N/A" }}.simulate(t)
		wantText(t, sim.Condition("db.a/Ready").Message, `spec.image.kubedoopVersion: "N/A", from this field or the operator's defaults, is not valid`)
	})
}
