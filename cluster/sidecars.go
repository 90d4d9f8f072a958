package cluster

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/armature-go/armature/api/cluster/v1alpha1"
	"github.com/armature-go/armature/cluster/platform"
	"github.com/armature-go/armature/cluster/pod"
	"github.com/armature-go/armature/cluster/sidecar"
	"github.com/armature-go/armature/cluster/workload"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/kind"
	"github.com/armature-go/armature/object"
)

// collectSidecars adds those of the role and of Derive to Vector, and applies the user's settings.
func (g *groupBuilder[T, C]) collectSidecars() error {
	g.sidecars = slices.Concat(g.role.Sidecars, g.derived.Sidecars, g.sidecars)
	var names []string
	for _, s := range g.sidecars {
		names = append(names, s.Container.Name)
		if s.Fronts != "" && (!slices.Contains(g.role.ServicePorts, s.Fronts) || len(s.Container.Ports) == 0) {
			return fmt.Errorf("the product's sidecar %s needs a port, and has to front one of ServicePorts", s.Container.Name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(g.config.Sidecars)) {
		i := slices.Index(names, name)
		if i < 0 { // a role may have settings for a sidecar that only some of its groups run
			g.warnings["SidecarSettingsIgnored"] = fmt.Sprintf("%s has no effect: the sidecars of %s are %v", g.findConfigField("sidecars."+name), g.id, names)
		} else if err := g.configureSidecar(&g.sidecars[i].Container, g.config.Sidecars[name]); err != nil {
			return err
		}
	}
	return nil
}

func (g *groupBuilder[T, C]) configureSidecar(c *corev1.Container, user v1alpha1.Sidecar) error {
	if user.Image != nil && *user.Image == "" { // the sidecar would get the image of the product
		return g.refuseConfig("the reference is empty; leave the field out for the default", "sidecars", c.Name, "image")
	}
	if c.Image = ptr.Deref(user.Image, c.Image); strings.ContainsFunc(c.Image, unicode.IsSpace) {
		return g.refuseConfig("the reference has white space; remove it", "sidecars", c.Name, "image")
	}
	own := containerResources(v1alpha1.Resources{CPU: user.CPU, Memory: user.Memory})
	c.Resources.Requests, c.Resources.Limits = overlayResources(c.Resources.Requests, own.Requests), overlayResources(c.Resources.Limits, own.Limits)
	for _, name := range []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory} {
		if problem := pod.FindResourceProblem(c.Resources, name); problem != "" {
			return g.refuseConfig(problem, "sidecars", c.Name, string(name))
		}
	}
	return nil
}

func overlayResources(below, above corev1.ResourceList) corev1.ResourceList {
	result := corev1.ResourceList{}
	maps.Copy(result, below)
	maps.Copy(result, above)
	return result
}

func (g *groupBuilder[T, C]) injectSidecars(template *corev1.PodTemplateSpec) error {
	if len(g.sidecars) == 0 {
		return nil
	}
	// The kind of workload knows whether its pods complete.
	template.Spec.RestartPolicy = workload.ViewOf(g.role.kind().Build(workload.Spec{Template: *template})).Template.Spec.RestartPolicy
	if err := sidecar.Inject(&template.Spec, g.facts.ServerMinor(), g.sidecars...); err != nil {
		return &condition.InvalidError{Field: g.fieldPath(g.id), Problem: err.Error()}
	}
	for _, s := range g.sidecars {
		if err := g.deferPodWait(g.checkSidecarReferences(s)); err != nil {
			return err
		}
	}
	return nil
}

// checkSidecarReferences lets the group wait for the keys that a sidecar reads from the objects of
// others. Without them it would not start, and neither would the product.
func (g *groupBuilder[T, C]) checkSidecarReferences(s sidecar.Sidecar) error {
	for _, ref := range kind.ConfigReferences(&corev1.PodSpec{Containers: []corev1.Container{s.Container}, Volumes: s.Volumes}) {
		key := object.Key{GVK: corev1.SchemeGroupVersion.WithKind(ref.Kind), Namespace: g.owner.GetNamespace(), Name: ref.Name}
		if ref.Optional || g.declared[key] != "" {
			continue
		}
		var err error
		if field := "sidecar " + s.Container.Name + " of " + g.id.String(); ref.Kind == "Secret" {
			_, err = platform.RequireSecret(g.facts, types.NamespacedName{Namespace: key.Namespace, Name: key.Name}, field, ref.Keys...)
		} else {
			_, err = g.requireConfigMap(field, ref.Name, ref.Keys...)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// clientPorts returns the ports that clients connect to: those of the role, or of the sidecars in front of them.
func (g *groupBuilder[T, C]) clientPorts() []corev1.ContainerPort {
	ports := g.role.findPorts(g.role.ServicePorts...)
	for _, s := range g.sidecars {
		if i := slices.Index(g.role.ServicePorts, s.Fronts); i >= 0 {
			ports[i] = s.Container.Ports[0]
		}
	}
	return ports
}
