package pod

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	apivalidation "k8s.io/apimachinery/pkg/api/validation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/utils/ptr"

	"github.com/armature-go/armature/internal/valid"
	"github.com/armature-go/armature/merge"
)

// Validate returns the first mistake in a template that the API server would refuse, without a
// layer; nil if it finds none. It knows names, labels, ports, resources, probes, affinities and
// tolerations, and leaves the rest to the server.
func Validate(t *corev1.PodTemplateSpec) *merge.Error {
	v := validator{first: ValidateMetadata(t)}
	v.checkLabels(t.Spec.NodeSelector, "spec", "nodeSelector")
	v.require(isObjectName(t.Spec.ServiceAccountName), badObjectName, "spec", "serviceAccountName")
	v.require(isObjectName(t.Spec.PriorityClassName), badObjectName, "spec", "priorityClassName")
	v.checkAffinity(ptr.Deref(t.Spec.Affinity, corev1.Affinity{}))
	for _, c := range t.Spec.TopologySpreadConstraints {
		ok := c.MaxSkew > 0 && (c.WhenUnsatisfiable == corev1.DoNotSchedule || c.WhenUnsatisfiable == corev1.ScheduleAnyway)
		v.require(ok, "set a positive maxSkew, and whenUnsatisfiable to DoNotSchedule or ScheduleAnyway", "spec", "topologySpreadConstraints", "[topologyKey="+c.TopologyKey+"]")
	}
	for i, toleration := range t.Spec.Tolerations {
		v.checkToleration(toleration, "spec", "tolerations", fmt.Sprintf("[%d]", i))
	}
	v.checkEnum(string(t.Spec.DNSPolicy), []string{"ClusterFirst", "ClusterFirstWithHostNet", "Default", "None"}, "spec", "dnsPolicy")
	volumes, containers := map[string]bool{}, map[string]bool{}
	for _, volume := range t.Spec.Volumes {
		v.checkName(volume.Name, "volumes", volumes)
	}
	for _, c := range listContainers(t) {
		v.checkName(c.Name, c.list, containers)
		v.checkContainer(c)
		v.checkProbes(c)
		v.checkEnum(string(c.ImagePullPolicy), []string{"Always", "IfNotPresent", "Never"}, "spec", c.list, "[name="+c.Name+"]", "imagePullPolicy")
	}
	return v.first
}

// ValidateMetadata is [Validate] for the labels and annotations of any object.
func ValidateMetadata(obj metav1.Object) *merge.Error {
	var v validator
	v.checkLabels(obj.GetLabels(), "metadata", "labels")
	for _, key := range slices.Sorted(maps.Keys(obj.GetAnnotations())) {
		v.require(valid.QualifiedName(strings.ToLower(key)), badKey, "metadata", "annotations", key)
	}
	v.require(apivalidation.ValidateAnnotationsSize(obj.GetAnnotations()) == nil, "the annotations are larger than 256 KiB; shorten them", "metadata", "annotations")
	return v.first
}

// FindResourceProblem says what is wrong with the request or limit of one resource; empty if nothing is.
func FindResourceProblem(r corev1.ResourceRequirements, name corev1.ResourceName) string {
	request := r.Requests[name]
	limit, limited := r.Limits[name]
	isExtended := strings.Contains(string(name), "/")
	isStandard := slices.Contains([]corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory, corev1.ResourceEphemeralStorage}, name)
	switch {
	case !valid.QualifiedName(string(name)), !isStandard && !isExtended && !strings.HasPrefix(string(name), corev1.ResourceHugePagesPrefix):
		return "there is no such resource; name an extended one with its domain, as in example.com/gpu"
	case !isInRange(request) || !isInRange(limit): // comparing 1e999999999 would take hours
		return "the amount is out of range; use one from 0 to 1E"
	case limited && request.Cmp(limit) > 0:
		return fmt.Sprintf("the request %s is above the limit %s; set both, since one may be inherited", &request, &limit)
	case isExtended && limit.MilliValue()%1000 != 0:
		return "an extended resource cannot be divided; use a whole number"
	}
	return ""
}

func isInRange(q resource.Quantity) bool { return q.Sign() >= 0 && q.AsApproximateFloat64() <= 1e18 }

const (
	badKey        = "the key is not valid; use at most 63 letters, digits and inner - _ . after an optional domain and slash"
	badValue      = "the value is not valid; use at most 63 letters, digits and inner - _ ."
	badObjectName = "the name is not valid; use lower-case letters, digits, and inner hyphens and dots"
	badWeight     = "a weight is out of range; use one from 1 to 100"
)

func isObjectName(name string) bool {
	return name == "" || valid.DNSSubdomain(name)
}

// validator keeps the first problem.
type validator struct{ first *merge.Error }

func (v *validator) require(ok bool, problem string, at ...string) { //nolint:revive // ok is a finding, not a mode
	if !ok && v.first == nil {
		v.first = &merge.Error{Path: slices.Clone(at), Problem: problem}
	}
}

func (v *validator) checkLabels(set map[string]string, parent, field string) {
	if areValidLabels(set) { // as most are; only the first problem needs an order
		return
	}
	for _, key := range slices.Sorted(maps.Keys(set)) {
		v.require(valid.QualifiedName(key), badKey, parent, field, key)
		v.require(valid.LabelValue(set[key]), badValue, parent, field, key)
	}
}

func (v *validator) checkName(name, list string, taken map[string]bool) {
	at := []string{"spec", list, "[name=" + name + "]"}
	v.require(valid.DNSLabel(name), "the name is not valid; use at most 63 lower-case letters, digits and inner hyphens", at...)
	v.require(!taken[name], "the name is taken; choose another one", at...)
	taken[name] = true
}

func (v *validator) checkContainer(c listedContainer) {
	refuse := func(problem, field, item string) {
		v.require(false, problem, "spec", c.list, "[name="+c.Name+"]", field, item)
	}
	ports, mounts := map[string]bool{}, map[string]bool{}
	for _, p := range c.Ports {
		if len(validation.IsValidPortNum(int(p.ContainerPort))) > 0 {
			refuse("the port is out of range; use one from 1 to 65535", "ports", fmt.Sprintf("[containerPort=%d]", p.ContainerPort))
		}
		if p.Name != "" && (ports[p.Name] || !valid.PortName(p.Name)) {
			refuse("the port needs a name of its own; use at most 15 lower-case letters, digits and inner hyphens", "ports", fmt.Sprintf("[containerPort=%d]", p.ContainerPort))
		}
		ports[p.Name] = true
	}
	for _, m := range c.VolumeMounts {
		cleaned := path.Join("/", m.MountPath)
		if mounts[cleaned] {
			refuse("another volume is mounted there; mount it elsewhere", "volumeMounts", "[mountPath="+m.MountPath+"]")
		}
		mounts[cleaned] = true
	}
	for _, e := range c.Env {
		if len(validation.IsRelaxedEnvVarName(e.Name)) > 0 {
			refuse("the name is not valid; use printable ASCII characters other than =", "env", "[name="+e.Name+"]")
		}
	}
	for _, name := range append(slices.Sorted(maps.Keys(c.Resources.Requests)), slices.Sorted(maps.Keys(c.Resources.Limits))...) {
		if problem := FindResourceProblem(c.Resources, name); problem != "" {
			refuse(problem, "resources", "["+string(name)+"]")
		}
	}
	if s := c.SecurityContext; s != nil && ptr.Deref(s.Privileged, false) && !ptr.Deref(s.AllowPrivilegeEscalation, true) {
		refuse("the container forbids privilege escalation; also set allowPrivilegeEscalation to true", "securityContext", "privileged")
	}
}

func (v *validator) checkEnum(value string, allowed []string, at ...string) {
	if value != "" && !slices.Contains(allowed, value) {
		v.require(false, "the value is not supported; use one of "+strings.Join(allowed, ", "), at...)
	}
}

func (v *validator) checkProbes(c listedContainer) {
	fields := []string{"readinessProbe", "livenessProbe", "startupProbe"}
	for i, p := range []*corev1.Probe{c.ReadinessProbe, c.LivenessProbe, c.StartupProbe} {
		if p == nil {
			continue
		}
		at := []string{"spec", c.list, "[name=" + c.Name + "]", fields[i]}
		v.require(p.ProbeHandler != corev1.ProbeHandler{}, "the probe has no handler; set exec, httpGet, tcpSocket or grpc", at...)
		v.require(min(p.InitialDelaySeconds, p.TimeoutSeconds, p.PeriodSeconds, p.SuccessThreshold, p.FailureThreshold) >= 0, "a number is negative; use 0 for its default", at...)
		v.require(i == 0 || p.SuccessThreshold <= 1, "only a readiness probe can require several successes; remove successThreshold", at...)
	}
}

func (v *validator) checkToleration(t corev1.Toleration, at ...string) {
	exists := t.Operator == corev1.TolerationOpExists
	v.checkEnum(string(t.Operator), []string{"Equal", "Exists", "Gt", "Lt"}, append(at, "operator")...)
	v.checkEnum(string(t.Effect), []string{"NoExecute", "NoSchedule", "PreferNoSchedule"}, append(at, "effect")...)
	v.require(valid.QualifiedName(t.Key) || t.Key == "" && exists, badKey, append(at, "key")...)
	v.require(!exists || t.Value == "", "the operator Exists takes no value; remove it, or use Equal", append(at, "value")...)
	v.require(t.Operator == "Gt" || t.Operator == "Lt" || valid.LabelValue(t.Value), badValue, append(at, "value")...)
	v.require(t.TolerationSeconds == nil || t.Effect == corev1.TaintEffectNoExecute, "it applies only to evictions; set effect to NoExecute", append(at, "tolerationSeconds")...)
}

func (v *validator) checkAffinity(a corev1.Affinity) {
	if a.NodeAffinity != nil {
		v.checkNodeAffinity(a.NodeAffinity, "spec", "affinity", "nodeAffinity")
	}
	if a.PodAffinity != nil {
		v.checkPodAffinity(*a.PodAffinity, "spec", "affinity", "podAffinity")
	}
	if a.PodAntiAffinity != nil {
		v.checkPodAffinity(corev1.PodAffinity(*a.PodAntiAffinity), "spec", "affinity", "podAntiAffinity")
	}
}

func (v *validator) checkNodeAffinity(a *corev1.NodeAffinity, at ...string) {
	terms := slices.Clone(ptr.Deref(a.RequiredDuringSchedulingIgnoredDuringExecution, corev1.NodeSelector{}).NodeSelectorTerms)
	for _, preferred := range a.PreferredDuringSchedulingIgnoredDuringExecution {
		v.require(preferred.Weight >= 1 && preferred.Weight <= 100, badWeight, at...)
		terms = append(terms, preferred.Preference)
	}
	for _, term := range terms {
		for _, e := range term.MatchExpressions {
			n := len(e.Values)
			fits := map[corev1.NodeSelectorOperator]bool{"In": n > 0, "NotIn": n > 0, "Exists": n == 0, "DoesNotExist": n == 0, "Gt": n == 1, "Lt": n == 1}
			v.require(valid.QualifiedName(e.Key) && fits[e.Operator], fmt.Sprintf("the expression for %q is not valid; use a label key, and In or NotIn with values, Gt or Lt with one, or Exists or DoesNotExist with none", e.Key), at...)
		}
	}
}

func (v *validator) checkPodAffinity(a corev1.PodAffinity, at ...string) {
	terms := slices.Clone(a.RequiredDuringSchedulingIgnoredDuringExecution)
	for _, preferred := range a.PreferredDuringSchedulingIgnoredDuringExecution {
		v.require(preferred.Weight >= 1 && preferred.Weight <= 100, badWeight, at...)
		terms = append(terms, preferred.PodAffinityTerm)
	}
	for _, term := range terms {
		v.require(valid.QualifiedName(term.TopologyKey), "a term has no valid topologyKey; set it to a node label such as "+corev1.LabelHostname, at...)
		v.require(isValidSelector(ptr.Deref(term.LabelSelector, metav1.LabelSelector{})), "a labelSelector is not valid; check its keys, operators and values", at...)
	}
}

func areValidLabels(set map[string]string) bool {
	for key, value := range set {
		if !valid.QualifiedName(key) || !valid.LabelValue(value) {
			return false
		}
	}
	return true
}

func isValidSelector(selector metav1.LabelSelector) bool {
	_, err := metav1.LabelSelectorAsSelector(&metav1.LabelSelector{MatchExpressions: selector.MatchExpressions})
	return err == nil && areValidLabels(selector.MatchLabels)
}
