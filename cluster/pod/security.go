package pod

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/ptr"

	"github.com/armature-go/armature/merge"
)

// Security has the security contexts of the pods of a product. The zero value sets none.
type Security struct {
	Pod       *corev1.PodSecurityContext
	Container *corev1.SecurityContext
}

// Restricted returns contexts that meet the Pod Security Standard of that name, with a read-only
// root. A nil user leaves user and groups to the cluster, as OpenShift requires. The identity is
// set for the pod alone, so that one override changes it for all containers.
func Restricted(user *int64) *Security {
	s := &Security{
		Pod: &corev1.PodSecurityContext{
			RunAsNonRoot:        new(true),
			FSGroupChangePolicy: new(corev1.FSGroupChangeOnRootMismatch), // Always visits every file at each start
			SeccompProfile:      &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
		},
		Container: &corev1.SecurityContext{
			AllowPrivilegeEscalation: new(false),
			ReadOnlyRootFilesystem:   new(true),
			Capabilities:             &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
		},
	}
	if user != nil {
		s.Pod.RunAsUser, s.Pod.RunAsGroup, s.Pod.FSGroup = new(*user), new(int64(0)), new(*user)
	}
	return s
}

// Harden lays defaults beneath the security context of a container, unless that is privileged.
func Harden(c *corev1.Container, defaults *corev1.SecurityContext) {
	own := c.SecurityContext
	switch defaults = defaults.DeepCopy(); {
	case own == nil:
		c.SecurityContext = defaults
	case defaults != nil && !ptr.Deref(own.Privileged, false):
		own.AllowPrivilegeEscalation = cmp.Or(own.AllowPrivilegeEscalation, defaults.AllowPrivilegeEscalation)
		own.ReadOnlyRootFilesystem = cmp.Or(own.ReadOnlyRootFilesystem, defaults.ReadOnlyRootFilesystem)
		own.RunAsUser, own.RunAsGroup = cmp.Or(own.RunAsUser, defaults.RunAsUser), cmp.Or(own.RunAsGroup, defaults.RunAsGroup)
		own.RunAsNonRoot, own.SELinuxOptions = cmp.Or(own.RunAsNonRoot, defaults.RunAsNonRoot), cmp.Or(own.SELinuxOptions, defaults.SELinuxOptions)
		own.SeccompProfile, own.AppArmorProfile = cmp.Or(own.SeccompProfile, defaults.SeccompProfile), cmp.Or(own.AppArmorProfile, defaults.AppArmorProfile)
		if own.Capabilities = cmp.Or(own.Capabilities, defaults.Capabilities); defaults.Capabilities != nil && own.Capabilities.Drop == nil {
			own.Capabilities.Drop = defaults.Capabilities.Drop
		}
	}
}

// AllowList has the fields that overrides may change, with all below them. Each begins with a kind
// and names no list items: Pod.spec.containers.resources for podOverrides, Service.spec.type for
// objectOverrides. Nil allows everything.
type AllowList []string

// Check returns the first difference between two objects that the list does not allow, without a
// layer; nil if there is none.
func (l AllowList) Check(kind string, before, after any) *merge.Error {
	if l == nil {
		return nil
	}
	a, errA := runtime.DefaultUnstructuredConverter.ToUnstructured(before)
	b, errB := runtime.DefaultUnstructuredConverter.ToUnstructured(after)
	if err := errors.Join(errA, errB); err != nil {
		return &merge.Error{Problem: err.Error()}
	}
	if path := l.findForbiddenChange([]string{kind}, a, b); path != nil {
		return &merge.Error{Path: path[1:], Problem: "this operator allows overrides only of [" + strings.Join(l, ", ") + "]"}
	}
	return nil
}

// findForbiddenChange compares two trees, and lists item by item.
func (l AllowList) findForbiddenChange(path []string, before, after any) []string {
	if slices.Contains(l, strings.Join(path, ".")) || equality.Semantic.DeepEqual(before, after) {
		return nil
	}
	a, b := childrenOf(before), childrenOf(after)
	if len(a)+len(b) == 0 {
		return path
	}
	for _, name := range sets.List(sets.KeySet(a).Union(sets.KeySet(b))) {
		below := path
		if !strings.HasPrefix(name, "[") {
			below = append(slices.Clip(path), name)
		}
		if found := l.findForbiddenChange(below, a[name], b[name]); found != nil {
			return found
		}
	}
	return nil
}

// childrenOf returns the fields of a map, or the items of a list as [0], [1] and so on.
func childrenOf(node any) map[string]any {
	children, _ := node.(map[string]any)
	if items, ok := node.([]any); ok {
		children = map[string]any{}
		for i, item := range items {
			children[fmt.Sprintf("[%d]", i)] = item
		}
	}
	return children
}
