package trait

import (
	"cmp"
	"fmt"
	"math"
	"path"
	"slices"
	"strings"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/lint"
	"github.com/armature-go/armature/schema"
)

func valueIn(p compose.Pods, at schema.Path) value { return lint.Of(p.Object.Tree).At(at) }

func isTarget(p compose.Pods, target value) bool {
	return target.Is("", p.Object.Name(), p.Spec.String())
}

// findPods returns the pods that the trait is about. It reports a problem unless there is one choice.
func (c *call) findPods() (compose.Pods, bool) {
	var choices []string
	var found []compose.Pods
	for _, p := range c.Pods() {
		choices = append(choices, fmt.Sprintf("%s (%s)", p.Object.Name(), p.Spec))
		if isTarget(p, c.Get("target")) {
			found = append(found, p)
		}
	}
	switch {
	case len(found) == 1:
		return found[0], true
	case len(choices) == 0:
		c.report(schema.TypeMisplaced, nil, "the trait needs pods, and no object of the component has a pod template", "move it to a component that runs pods")
	default:
		c.report(schema.ValueInvalid, schema.At("target"), fmt.Sprintf("the trait needs one pod template, and %d match", len(found)), "set target to a name or a path: "+strings.Join(choices, ", "))
	}
	return compose.Pods{}, false
}

// findTemplate is findPods for traits that need a pod template.
func (c *call) findTemplate() (compose.Pods, bool) {
	p, ok := c.findPods()
	if ok && p.Spec == nil {
		c.report(schema.TypeMisplaced, nil, fmt.Sprintf("the trait needs a pod template, and kind %s has none", p.Object.GVK().Kind), "use the properties of the component")
	}
	return p, p.Spec != nil
}

// ensureMainContainer adds the container that the operator of the pods fills in, if there is one.
func (c *call) ensureMainContainer(p compose.Pods) {
	if name := p.Access.Container; name != "" && !valueIn(p, p.Spec).Contains("containers.*.name", name) {
		c.appendItem(p, p.Spec.Field("containers"), tree{"name": name})
	}
}

// findContainer returns the container that the trait changes.
func (c *call) findContainer(p compose.Pods) (value, bool) {
	c.ensureMainContainer(p)
	name := cmp.Or(c.Get("container").Text(), p.Access.Container)
	for _, container := range valueIn(p, p.Spec).Select("containers|initContainers.*") {
		if name == "" || container.Get("name").Is(name) {
			return container, true
		}
	}
	c.report(schema.ValueInvalid, schema.At("container"), strings.TrimSpace("the pod template has no container "+name), "name one of its containers")
	return value{}, false
}

func (c *call) appendItem(p compose.Pods, list schema.Path, item tree) {
	c.set(p.Object, list.Item(valueIn(p, list).Len()), item)
}

// attach gives the container a volume and an envFrom source, as mountPath and envFrom ask.
func (c *call) attach(name string, volume, envFrom tree) {
	if !c.Has("mountPath") && !c.Get("envFrom").Is("true") {
		return
	}
	p, ok := c.findTemplate()
	if !ok {
		return
	}
	container, ok := c.findContainer(p)
	if ok && c.Get("envFrom").Is("true") {
		c.appendItem(p, container.Path().Field("envFrom"), envFrom)
	}
	if ok && c.Has("mountPath") {
		c.mount(p, container, compose.Name(0, strings.ReplaceAll(name, ".", "_")), volume) // a volume's name has no dots
	}
}

func (c *call) mount(p compose.Pods, container value, name string, volume tree) {
	at, dir := schema.At("mountPath"), c.Get("mountPath").Text()
	switch {
	case valueIn(p, p.Spec).Contains("volumes.*.name", name) || container.Root().Contains("spec.volumeClaimTemplates.*.metadata.name", name):
		c.report(schema.ValueDuplicate, at, "the pod already has a volume named "+name, "rename one of them")
	case slices.ContainsFunc(container.Select("volumeMounts.*.mountPath"), func(v value) bool { return path.Clean(v.Text()) == path.Clean(dir) }):
		c.report(schema.ValueDuplicate, at, "the container already mounts a volume at "+dir, "choose another path")
	default:
		volume["name"] = name
		c.appendItem(p, p.Spec.Field("volumes"), volume)
		c.appendItem(p, container.Path().Field("volumeMounts"), tree{"name": name, "mountPath": dir})
	}
}

// maxReplicas returns the replica count after the policy's default. With a scaler, before or after
// this trait, it counts as unbounded.
func (c *call) maxReplicas(p compose.Pods) int {
	for _, t := range c.Component.Traits {
		if t.Type == scalerType && isTarget(p, lint.Of(t.Properties).Get("target")) {
			return math.MaxInt32
		}
	}
	return valueIn(p, p.Replicas).Int(1)
}
