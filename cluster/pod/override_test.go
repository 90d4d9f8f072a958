package pod_test

import (
	"errors"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/armature-go/armature/cluster/pod"
	"github.com/armature-go/armature/merge"
)

func TestOverrideNamesLayerAndField(t *testing.T) {
	base := pod.Base{Main: "db", Template: &corev1.PodTemplateSpec{Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "db", Image: "i"}}}}}
	for _, c := range []struct{ spec, field string }{
		{`"containers": [`, ""},
		{`"containers": [{}]}} {{`, ""},
		{`"nodeSelector": {"a b": "c"}`, "spec.nodeSelector.a b"},
		{`"serviceAccountName": "A"`, "spec.serviceAccountName"},
		{`"priorityClassName": "A"`, "spec.priorityClassName"},
		{`"topologySpreadConstraints": [{"topologyKey": "k"}]`, "spec.topologySpreadConstraints[topologyKey=k]"},
		{`"tolerations": [{"operator": "Exists"}, {"key": "k", "operator": "Equals"}]`, "spec.tolerations[1].operator"},
		{`"tolerations": [{"key": "k", "effect": "noschedule"}]`, "spec.tolerations[0].effect"},
		{`"tolerations": [{"value": "v"}]`, "spec.tolerations[0].key"},
		{`"tolerations": [{"key": "k", "operator": "Exists", "value": "v"}]`, "spec.tolerations[0].value"},
		{`"tolerations": [{"key": "k", "tolerationSeconds": 1}]`, "spec.tolerations[0].tolerationSeconds"},
		{`"dnsPolicy": "Host"`, "spec.dnsPolicy"},
		{`"containers": [{"imagePullPolicy": "always"}]`, "spec.containers[name=db].imagePullPolicy"},
		{`"containers": [{"livenessProbe": {"periodSeconds": 1}}]`, "spec.containers[name=db].livenessProbe"},
		{`"volumes": [{"name": "a_b"}]`, "spec.volumes[name=a_b]"},
		{`"containers": [{"ports": [{"containerPort": 70000}]}]`, "spec.containers[name=db].ports[containerPort=70000]"},
		{`"containers": [{"env": [{"name": "="}]}]`, "spec.containers[name=db].env[name==]"},
		{`"containers": null, "initContainers": [{"name": "db", "image": "i"}]`, "spec.containers"},
		{`"affinity": {"nodeAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": [{"weight": 101}]}}`, "spec.affinity.nodeAffinity"},
		{`"affinity": {"podAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [{"topologyKey": "k", "labelSelector": {"matchLabels": {"": ""}}}]}}`, "spec.affinity.podAffinity"},
	} {
		good := merge.RawLayer{Name: "good", JSON: []byte(`{"spec": {"hostname": "h"}}`)}
		_, _, err := base.Override(good, merge.RawLayer{Name: "bad", JSON: []byte(`{"spec": {` + c.spec + `}}`)}, good)
		if e, ok := errors.AsType[*merge.Error](err); !ok || e.Layer != "bad" || merge.FormatPath(e.Path) != c.field {
			t.Errorf("%s: got %v, want the field %q", c.spec, err, c.field)
		}
	}
}
