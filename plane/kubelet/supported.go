package kubelet

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

const containerFields = `name image imagePullPolicy command args workingDir ports env envFrom resources resizePolicy restartPolicy
	restartPolicyRules volumeMounts livenessProbe readinessProbe startupProbe lifecycle terminationMessagePath
	terminationMessagePolicy securityContext`

// supported lists, by the name of a field, the fields in it that plane honours; name=value allows
// only that value. Everything in a field without a row is honoured, by plane or by the control plane.
// The table allows rather than forbids, so that a new field of Kubernetes is refused and not ignored.
var supported = map[string]string{
	"pod": `volumes initContainers containers ephemeralContainers restartPolicy terminationGracePeriodSeconds activeDeadlineSeconds
		dnsPolicy dnsConfig hostname subdomain setHostnameAsFQDN hostAliases enableServiceLinks securityContext imagePullSecrets
		readinessGates serviceAccountName serviceAccount automountServiceAccountToken os hostUsers=true shareProcessNamespace=false
		nodeName nodeSelector affinity tolerations topologySpreadConstraints schedulerName schedulingGates schedulingGroup
		priority priorityClassName preemptionPolicy`,
	"os":                 "name=linux",
	"containers":         containerFields,
	"initContainers":     containerFields,
	"ports":              "name containerPort protocol",
	"valueFrom":          "fieldRef resourceFieldRef configMapKeyRef secretKeyRef",
	"resources":          "requests limits",
	"limits":             "cpu memory",
	"restartPolicyRules": "action=Restart exitCodes",
	"volumeMounts":       "name mountPath readOnly subPath subPathExpr mountPropagation=None recursiveReadOnly=Disabled",
	"lifecycle":          "postStart preStop",
	"postStart":          "exec httpGet sleep",
	"preStop":            "exec httpGet sleep",
	"httpGet":            "path port host scheme httpHeaders",
	"grpc":               "port service",
	"securityContext": `runAsUser runAsGroup runAsNonRoot supplementalGroups supplementalGroupsPolicy fsGroup fsGroupChangePolicy
		capabilities readOnlyRootFilesystem allowPrivilegeEscalation seccompProfile privileged=false procMount=Default`,
	"seccompProfile":      "type=RuntimeDefault type=Unconfined",
	"volumes":             "name emptyDir configMap secret downwardAPI projected persistentVolumeClaim ephemeral",
	"emptyDir":            "medium=Memory sizeLimit",
	"sources":             "configMap secret downwardAPI serviceAccountToken",
	"configMap":           "name items defaultMode optional",
	"secret":              "name secretName items defaultMode optional",
	"downwardAPI":         "items defaultMode",
	"projected":           "sources defaultMode",
	"items":               "key path mode fieldRef resourceFieldRef",
	"serviceAccountToken": "audience expirationSeconds path",
}

// unsupportedFields returns the paths of the fields that plane cannot honour.
func unsupportedFields(spec *corev1.PodSpec) []string {
	tree, err := runtime.DefaultUnstructuredConverter.ToUnstructured(spec)
	if err != nil {
		return []string{"spec: " + err.Error()}
	}
	return findUnsupported("spec", "pod", tree)
}

func findUnsupported(path, name string, value any) (found []string) {
	switch value := value.(type) {
	case []any:
		for i, item := range value {
			found = append(found, findUnsupported(fmt.Sprintf("%s[%d]", path, i), name, item)...)
		}
	case map[string]any:
		allowed := strings.Fields(supported[name])
		for _, field := range slices.Sorted(maps.Keys(value)) {
			if len(allowed) == 0 || slices.Contains(allowed, field) {
				found = append(found, findUnsupported(path+"."+field, field, value[field])...)
			} else if !slices.Contains(allowed, fmt.Sprint(field, "=", value[field])) {
				found = append(found, path+"."+field)
			}
		}
	}
	return found
}
