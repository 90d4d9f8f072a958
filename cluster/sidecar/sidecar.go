// Package sidecar adds helper containers to the pods of a product.
//
// A [Sidecar] is a value that a role declares. [Vector], [JMXExporter] and [OAuth2Proxy] build
// common ones. Package cluster injects and hardens them, waits for the keys that they read from
// Secrets and ConfigMaps, and lets users change their images and resources.
package sidecar

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// Sidecar is a container that starts before the main one and ends after it.
type Sidecar struct {
	// Container runs the product's image unless it has its own. It may have no startup probe, which
	// could hold the product back forever, and a readiness probe only if it fronts a port.
	Container corev1.Container

	Volumes []corev1.Volume // added to the pod, unless it has them
	Phase   Phase

	// Fronts names a port of the main container that clients reach only through this sidecar. The
	// client Service has the first port of the sidecar in its place.
	Fronts string

	// RunsOnce makes it a plain init container, which ends before the next one starts.
	RunsOnce bool
}

// Phase orders the start of sidecars. Within a phase they start by name.
type Phase int

// The phases, in order.
const (
	Producer Phase = iota - 1 // provides something to other sidecars
	Default
	Pipeline // consumes what the others produce
)

// NativeSince is the first minor version of Kubernetes that has native sidecars by default.
const NativeSince = 29

// Inject adds copies of the sidecars to a pod, after its own init containers. On a server older
// than [NativeSince] they are ordinary containers, and a pod that has to complete is refused;
// serverMinor 0 means the newest. After an error the pod is incomplete.
func Inject(spec *corev1.PodSpec, serverMinor int, sidecars ...Sidecar) error {
	for _, s := range slices.SortedStableFunc(slices.Values(sidecars), compareStart) {
		if err := cmp.Or(s.checkProbes(), s.checkNames(spec), s.addVolumes(spec), s.addContainer(spec, serverMinor)); err != nil {
			return fmt.Errorf("sidecar %s: %w", s.Container.Name, err)
		}
	}
	return nil
}

func compareStart(a, b Sidecar) int {
	return cmp.Or(cmp.Compare(a.Phase, b.Phase), cmp.Compare(a.Container.Name, b.Container.Name))
}

func (s Sidecar) checkProbes() error {
	const drainSeconds = 30
	switch c := s.Container; {
	case s.RunsOnce && (s.Fronts != "" || c.LivenessProbe != nil):
		return errors.New("it runs once, so it can neither front a port nor have probes")
	case c.StartupProbe != nil:
		return errors.New("its startup probe could hold the product back forever; remove it")
	case c.ReadinessProbe != nil && s.Fronts == "":
		return errors.New("its readiness probe could take a healthy product out of its Services; remove it, or set Fronts")
	case c.LivenessProbe != nil && cmp.Or(c.LivenessProbe.PeriodSeconds, 10)*cmp.Or(c.LivenessProbe.FailureThreshold, 3) <= drainSeconds:
		return fmt.Errorf("its liveness probe could restart it while it drains; let it fail for more than %d seconds", drainSeconds)
	}
	return nil
}

func (s Sidecar) checkNames(spec *corev1.PodSpec) error {
	for _, other := range slices.Concat(spec.Containers, spec.InitContainers) {
		if other.Name == s.Container.Name {
			return errors.New("the pod has another container of that name; rename one of them")
		}
		for _, port := range s.Container.Ports {
			if port.Name != "" && slices.ContainsFunc(other.Ports, func(p corev1.ContainerPort) bool { return p.Name == port.Name }) {
				return fmt.Errorf("container %s also has a port named %s; rename one of them", other.Name, port.Name)
			}
		}
	}
	return nil
}

func (s Sidecar) addVolumes(spec *corev1.PodSpec) error {
	for _, v := range s.Volumes {
		i := slices.IndexFunc(spec.Volumes, func(other corev1.Volume) bool { return other.Name == v.Name })
		if i < 0 {
			spec.Volumes = append(spec.Volumes, *v.DeepCopy())
		} else if !equality.Semantic.DeepEqual(v, spec.Volumes[i]) {
			return fmt.Errorf("the pod has a different volume named %s; rename one of them", v.Name)
		}
	}
	return nil
}

func (s Sidecar) addContainer(spec *corev1.PodSpec, serverMinor int) error {
	switch c := *s.Container.DeepCopy(); {
	case s.RunsOnce:
		spec.InitContainers = append(spec.InitContainers, c)
	case serverMinor == 0 || serverMinor >= NativeSince:
		c.RestartPolicy = new(corev1.ContainerRestartPolicyAlways)
		spec.InitContainers = append(spec.InitContainers, c)
	case cmp.Or(spec.RestartPolicy, corev1.RestartPolicyAlways) == corev1.RestartPolicyAlways:
		spec.Containers = append(spec.Containers, c)
	default:
		return fmt.Errorf("on Kubernetes 1.%d it would keep the pod from completing; turn it off, or upgrade to 1.%d", serverMinor, NativeSince)
	}
	return nil
}

// newResources sets requests and limits, as namespaces with a quota require.
func newResources(cpuRequest, cpuLimit, memory string) corev1.ResourceRequirements {
	list := func(cpu string) corev1.ResourceList {
		return corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(cpu), corev1.ResourceMemory: resource.MustParse(memory)}
	}
	return corev1.ResourceRequirements{Requests: list(cpuRequest), Limits: list(cpuLimit)}
}

func newHTTPCheck(port int32, path string) corev1.ProbeHandler {
	return corev1.ProbeHandler{HTTPGet: &corev1.HTTPGetAction{Path: path, Port: intstr.FromInt32(port)}}
}

func newConfigVolume(name, configMap, key string) corev1.Volume {
	source := &corev1.ConfigMapVolumeSource{LocalObjectReference: corev1.LocalObjectReference{Name: configMap}, Items: []corev1.KeyToPath{{Key: key, Path: key}}}
	return corev1.Volume{Name: name, VolumeSource: corev1.VolumeSource{ConfigMap: source}}
}
