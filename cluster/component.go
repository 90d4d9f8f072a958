package cluster

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/armature-go/armature/cluster/workload"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/kind"
	"github.com/armature-go/armature/merge"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/resource"
)

var builtinKinds = kind.Builtin()

// componentBuilder collects the resources of one component.
type componentBuilder[T component.Owner, C Config] struct {
	*builder[T, C]
	component.Component

	id           groupID    // zero for components of the whole cluster
	identity     labels.Set // nil until it is needed
	workloadKey  object.Key
	statusFields map[string]any // what its hooks report
}

func (b *builder[T, C]) newComponent(id groupID, name, conditionType string) *componentBuilder[T, C] {
	return &componentBuilder[T, C]{builder: b, Component: component.Component{Name: name, Condition: conditionType}, id: id}
}

// add adds an object that the builder may change.
func (c *componentBuilder[T, C]) add(obj object.Object) (*resource.Managed[object.Object], error) {
	prepared, err := c.prepare(obj, nil)
	if err != nil {
		return nil, err
	}
	return c.manage(prepared, nil), nil
}

// addObjects adds copies of the product's own objects; it skips nil ones.
func (c *componentBuilder[T, C]) addObjects(field string, objects []object.Object) error {
	for i, obj := range objects {
		if object.IsNil(obj) {
			continue
		}
		copied, _ := obj.DeepCopyObject().(object.Object) // of the same type
		managed, err := c.add(copied)
		if err != nil {
			return fmt.Errorf("the product's %s[%d]: %w", field, i, err)
		}
		if _, isClaim := obj.(*corev1.PersistentVolumeClaim); isClaim { // it may be bound only once a pod needs it
			managed.Auxiliary()
		}
	}
	return nil
}

// prepare reserves the name of an object, and returns it with namespace, labels and object overrides.
func (c *componentBuilder[T, C]) prepare(obj object.Object, check func(object.Object) *merge.Error) (preparedObject, error) {
	if obj.GetNamespace() == "" {
		obj.SetNamespace(c.owner.GetNamespace())
	}
	key, err := object.KeyOf(c.scheme, obj)
	if err != nil {
		return preparedObject{}, err
	}
	if key.Name == "" || key.Namespace != c.owner.GetNamespace() || builtinKinds.Find(key.GVK).Scope == kind.Cluster {
		return preparedObject{}, fmt.Errorf("a %s needs a name, and has to be in the namespace of the cluster", key.GVK.Kind)
	}
	if err := c.reserveName(key); err != nil {
		return preparedObject{}, err
	}
	if len(c.inherited) > 0 {
		obj.SetLabels(labels.Merge(c.inherited, obj.GetLabels()))
	}
	final, trace, err := c.overrideObject(key, obj, check)
	if err != nil {
		return preparedObject{}, err
	}
	if c.identity == nil {
		c.identity = c.identityLabels(c.id, "")
	}
	merged := maps.Clone(c.identity) // several times faster than labels.Merge
	for name, value := range final.GetLabels() {
		if _, fixed := merged[name]; !fixed {
			merged[name] = value
		}
	}
	final.SetLabels(merged)
	return preparedObject{final, key, trace}, nil
}

// preparedObject is an object as it will be applied.
type preparedObject struct {
	obj   object.Object
	key   object.Key
	trace merge.Trace // of the object overrides
}

// reserveName refuses a second object of one kind and name. A role group keeps the names that it has.
func (c *componentBuilder[T, C]) reserveName(key object.Key) error {
	other := c.declared[key]
	if live := c.owned[key]; other == "" && live != nil && c.isOfOtherComponent(live) {
		other = component.NameOf(live)
	}
	switch {
	case other == "":
		c.declared[key] = c.Name
		return nil
	case other == c.Name || c.id.role == "":
		return fmt.Errorf("%s is declared twice", key.Short())
	default:
		return &condition.InvalidError{Field: c.fieldPath(c.id), Problem: fmt.Sprintf("its %s would have the name of that of %s", key.Short(), other), Fix: "give it another name"}
	}
}

// isOfOtherComponent reports whether the labels of a live object agree that it belongs to another
// role group. One changed label is drift, which the pass corrects.
func (c *componentBuilder[T, C]) isOfOtherComponent(live object.Object) bool {
	name := readGroupID(live).componentName()
	return name != c.Name && name == component.NameOf(live)
}

// manage adds a resource that stays up to date while the role group is stopped. The trace is that
// of the layers beneath the object overrides; nil for none.
func (c *componentBuilder[T, C]) manage(p preparedObject, trace func() merge.Trace) *resource.Managed[object.Object] {
	managed := resource.Manage(p.obj).ExplainWith(func() merge.Trace {
		if trace == nil {
			return p.trace
		}
		return slices.Concat(trace(), p.trace)
	})
	if row, _ := builtinKinds.Lookup(p.key.GVK); c.Suspend && row.Suspend.How == "" {
		managed.KeepReconciling()
	}
	c.Resources = append(c.Resources, managed)
	return managed
}

// removeUndeclared removes the objects that the component no longer has. The runtime would do that
// only once no other component is blocked. A workload of a former kind runs until the new one is ready.
func (c *componentBuilder[T, C]) removeUndeclared(undeclared map[object.Key]object.Object) {
	for _, key := range slices.SortedFunc(maps.Keys(undeclared), compareKeys) {
		removed := resource.Remove(undeclared[key])
		if key.Name == c.workloadKey.Name && workload.ViewOf(undeclared[key]) != nil && !c.Suspend {
			if v := workload.ViewOf(c.owned[c.workloadKey]); v == nil || v.Stale || v.Ready < v.Desired {
				removed.Postpone(key.Short() + " runs until " + c.workloadKey.Short() + " is ready")
			}
		}
		c.Resources = append(c.Resources, removed)
	}
}

func compareKeys(a, b object.Key) int { return strings.Compare(a.String(), b.String()) }

// runAfter holds the component back in every pass in which one of the others is not ready. Nothing
// holds back a stop.
func (c *componentBuilder[T, C]) runAfter(others ...*componentBuilder[T, C]) {
	for _, other := range others {
		if !other.isEmpty() && !c.Suspend {
			c.Prerequisites = append(c.Prerequisites, component.Continuous(conditionIsTrue(other.Condition)))
		}
	}
}

func (c *componentBuilder[T, C]) isEmpty() bool { return len(c.Resources) == 0 && c.Err == nil }

// conditionIsTrue is [component.DependsOn] with a message that does not repeat that of the condition.
type conditionIsTrue string

// Met implements [component.Prerequisite].
func (c conditionIsTrue) Met(owner component.Owner) (ok bool, waiting string, err error) {
	return condition.IsTrue(*owner.Conditions(), string(c), owner.GetGeneration()), "waiting for condition " + string(c), nil
}
