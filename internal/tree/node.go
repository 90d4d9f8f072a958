package tree

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/armature-go/armature/api"
	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/kind"
	"github.com/armature-go/armature/object"
)

// Node is one line of a tree, with the lines below it.
type Node struct {
	Name string `json:"name"` // as people say it: "StatefulSet db", or the name of a component

	// These four identify an object. They are empty for components and conditions.
	APIVersion string `json:"apiVersion,omitempty"`
	Kind       string `json:"kind,omitempty"`
	Namespace  string `json:"namespace,omitempty"`
	ObjectName string `json:"objectName,omitempty"`

	Status  metav1.ConditionStatus `json:"status,omitempty"` // whether it is ready; empty if unknown
	Reason  string                 `json:"reason,omitempty"`
	Message string                 `json:"message,omitempty"` // what it waits for
	Created time.Time              `json:"created,omitzero"`  // zero if it has no age
	Since   time.Time              `json:"since,omitzero"`    // when Status last changed; zero if nothing records that
	Events  []Event                `json:"events,omitempty"`  // the latest that may explain Status, oldest first
	Parts   []Node                 `json:"parts,omitempty"`
}

// equal reports whether two trees look the same.
func (n Node) equal(other Node) bool {
	return n.Name == other.Name && n.Status == other.Status && n.Reason == other.Reason && n.Message == other.Message &&
		n.Created.Equal(other.Created) && n.Since.Equal(other.Since) && slices.Equal(n.Events, other.Events) && slices.EqualFunc(n.Parts, other.Parts, Node.equal)
}

// readyCondition is the condition that summarizes all components.
const readyCondition = "Ready"

// Of builds the tree of a custom resource. Among the objects it selects those with a component
// label that belong to the owner - controlled, shared or tracked - and below them their pods
// and claims, each with its events. It does not change its arguments.
func Of(kinds *kind.Table, owner *unstructured.Unstructured, objects []*unstructured.Unstructured) Node {
	b := nodeBuilder{kinds: kinds, owner: owner, dependents: dependentsByOwner(objects), reported: reportedStates(owner), events: eventsByObject(objects)}
	status := statusOf(owner)
	root := b.withCondition(b.node(owner), status.Conditions, readyCondition)
	root.Events = b.selectEvents(root, owner.GetUID())
	byComponent := map[string][]*unstructured.Unstructured{}
	for _, obj := range objects {
		if name := obj.GetLabels()[apply.ComponentLabel]; name != "" && isOwnedBy(owner, obj) {
			byComponent[name] = append(byComponent[name], obj)
		}
	}
	shown := map[string]bool{readyCondition: true}
	for _, c := range status.Components {
		part := Node{Name: c.Name, Parts: b.nodes(byComponent[c.Name])}
		root.Parts = append(root.Parts, b.withCondition(part, status.Conditions, c.Condition))
		shown[c.Condition] = true
		delete(byComponent, c.Name)
	}
	for _, name := range slices.Sorted(maps.Keys(byComponent)) {
		root.Parts = append(root.Parts, Node{Name: name, Parts: b.nodes(byComponent[name])})
	}
	for _, c := range status.Conditions {
		if !shown[c.Type] {
			root.Parts = append(root.Parts, b.withCondition(Node{Name: "condition " + c.Type}, status.Conditions, c.Type))
		}
	}
	return root
}

// statusOf reads the library's part of an owner's status. It returns an empty status if the
// conditions have a form of their own.
func statusOf(owner *unstructured.Unstructured) api.Status {
	var status struct {
		Status api.Status `json:"status"`
	}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(owner.Object, &status); err != nil {
		return api.Status{}
	}
	return status.Status
}

// reportedStates reads what the last pass reported about each object, if the status has a field
// for that.
func reportedStates(owner *unstructured.Unstructured) map[object.Key]kind.State {
	var status struct {
		Status struct {
			Resources []api.ResourceStatus `json:"resources"`
		} `json:"status"`
	}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(owner.Object, &status); err != nil {
		return nil // resources is a field of the author's own
	}
	states := map[object.Key]kind.State{}
	for _, r := range status.Status.Resources {
		if r.Reason != "" {
			states[keyWithoutVersion(schema.FromAPIVersionAndKind(r.APIVersion, r.Kind), r.Namespace, r.Name)] = kind.State{Reason: condition.Reason(r.Reason), Message: r.Message}
		}
	}
	return states
}

// keyWithoutVersion identifies an object in whatever version it was read.
func keyWithoutVersion(gvk schema.GroupVersionKind, namespace, name string) object.Key {
	gvk.Version = ""
	return object.Key{GVK: gvk, Namespace: namespace, Name: name}
}

// nodeBuilder builds the nodes of one tree.
type nodeBuilder struct {
	kinds      *kind.Table
	owner      *unstructured.Unstructured
	dependents map[types.UID][]*unstructured.Unstructured
	reported   map[object.Key]kind.State
	events     map[types.UID][]Event
}

// withCondition adds a condition of the owner to a node. It says so if the condition is about
// an earlier generation.
func (b nodeBuilder) withCondition(n Node, conditions []metav1.Condition, typ string) Node {
	c, ok := condition.Find(conditions, typ)
	_, current := condition.Current(conditions, typ, b.owner.GetGeneration())
	switch {
	case n.Reason == reasonDeleting && current && c.Status == metav1.ConditionFalse && c.Message != "": // a deletion raises the generation
		n.Message = c.Message
		return n
	case n.Reason == reasonDeleting, !ok && n.Status != "":
		return n
	case !ok:
		n.Message = "no operator has reported on it yet"
		return n
	}
	n.Status, n.Reason, n.Message, n.Since = c.Status, c.Reason, c.Message, c.LastTransitionTime.UTC()
	if !current {
		n.Message = "before the last change: " + c.Message
	}
	return n
}

func (b nodeBuilder) nodes(objects []*unstructured.Unstructured) []Node {
	var nodes []Node
	for _, obj := range sortedObjects(objects) {
		n := b.node(obj)
		n.Events = b.selectEvents(n, obj.GetUID())
		n.Parts = shortenParts(b.nodes(b.visibleDependents(obj.GetUID())))
		nodes = append(nodes, n)
	}
	return nodes
}

// visibleDependents returns the visible objects below an object. It skips hidden ones, such as
// ReplicaSets, and returns what is below them.
func (b nodeBuilder) visibleDependents(uid types.UID) []*unstructured.Unstructured {
	var all []*unstructured.Unstructured
	for _, obj := range b.dependents[uid] {
		if dependent, ok := findDependentKind(obj.GroupVersionKind().GroupKind()); ok && !dependent.hidden {
			all = append(all, obj)
			continue
		}
		all = append(all, b.visibleDependents(obj.GetUID())...)
	}
	return all
}

func (b nodeBuilder) node(obj *unstructured.Unstructured) Node {
	n := Node{
		Name: obj.GetKind() + " " + obj.GetName(), Created: obj.GetCreationTimestamp().Time,
		APIVersion: obj.GetAPIVersion(), Kind: obj.GetKind(), Namespace: obj.GetNamespace(), ObjectName: obj.GetName(),
	}
	if ns := obj.GetNamespace(); ns != "" && ns != b.owner.GetNamespace() {
		n.Name = obj.GetKind() + " " + ns + "/" + obj.GetName()
	}
	n.Status, n.Reason, n.Message = stateOf(b.kinds, obj)
	if reported, ok := b.reported[keyWithoutVersion(obj.GroupVersionKind(), obj.GetNamespace(), obj.GetName())]; ok && n.Reason != reasonDeleting {
		n.Status, n.Reason, n.Message = stateColumns(reported)
	}
	n.Since = lastTransition(obj, n.Status).UTC()
	return n
}

// dependentsByOwner groups pods, claims and ReplicaSets by the objects that own them.
func dependentsByOwner(objects []*unstructured.Unstructured) map[types.UID][]*unstructured.Unstructured {
	out := map[types.UID][]*unstructured.Unstructured{}
	for _, obj := range objects {
		if _, ok := findDependentKind(obj.GroupVersionKind().GroupKind()); !ok || obj.GetLabels()[apply.ComponentLabel] != "" {
			continue
		}
		for _, ref := range obj.GetOwnerReferences() {
			out[ref.UID] = append(out[ref.UID], obj)
		}
	}
	return out
}

// isOwnedBy reports whether an object belongs to the owner: by its controller reference or, if
// it has none, by another reference or the label of tracked objects.
func isOwnedBy(owner, obj *unstructured.Unstructured) bool {
	if ref := metav1.GetControllerOfNoCopy(obj); ref != nil {
		return ref.UID == owner.GetUID()
	}
	return slices.Contains(apply.OwnerUIDs(obj), string(owner.GetUID()))
}

func sortedObjects(objects []*unstructured.Unstructured) []*unstructured.Unstructured {
	return slices.SortedFunc(slices.Values(objects), func(a, b *unstructured.Unstructured) int {
		return cmp.Or(strings.Compare(a.GetKind(), b.GetKind()), strings.Compare(a.GetNamespace(), b.GetNamespace()), strings.Compare(a.GetName(), b.GetName()))
	})
}

// maxParts is how many parts of an object are shown.
const maxParts = 6

// shortenParts shortens a long list, and prefers parts that are not ready.
func shortenParts(parts []Node) []Node {
	if len(parts) <= maxParts {
		return parts
	}
	kept := slices.SortedStableFunc(slices.Values(parts), func(a, b Node) int { return cmp.Compare(readyRank(a), readyRank(b)) })
	omitted := kept[maxParts-1:]
	kept = slices.Clone(kept[:maxParts-1])
	slices.SortStableFunc(kept, func(a, b Node) int { return strings.Compare(a.Name, b.Name) })
	ready := 0
	for _, n := range omitted {
		ready += readyRank(n)
	}
	more := Node{Name: fmt.Sprintf("and %d more", len(omitted)), Message: fmt.Sprintf("%d of them ready", ready)}
	return append(kept, more)
}

// readyRank sorts parts that are ready last.
func readyRank(n Node) int {
	if n.Status == metav1.ConditionTrue {
		return 1
	}
	return 0
}
