package operator

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/selection"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/internal/crds"
	"github.com/armature-go/armature/internal/spec"
	"github.com/armature-go/armature/object"
)

// Selection restricts which objects of a managed kind the operator watches and caches, where
// others have many such objects. For the operator, other objects look as if they did not exist:
//
//   - It does not overwrite them: before the first apply it reads the object from the server.
//     If somebody else owns it, that is a conflict, as always.
//   - It must label its own objects so that they are selected. An object that is not selected
//     is read from the server in each pass, its changes cause no pass, and it stays when the
//     operator no longer renders it.
type Selection struct {
	Of     object.Object // the kind, one of Owns or Optional
	Labels string        // a label selector, such as app.kubernetes.io/part-of=shop; empty selects all
	Fields string        // a field selector that the API server supports for the kind, such as type=example.com/login; empty selects all
}

// selectors is a parsed [Selection].
type selectors struct {
	by     []*spec.Controller // that have the selection
	labels labels.Selector
	fields fields.Selector
}

func (c selectors) equal(other selectors) bool {
	return c.labels.String() == other.labels.String() && c.fields.String() == other.fields.String()
}

// parse parses the selectors and returns the kind.
func (s Selection) parse(scheme *runtime.Scheme) (gvk schema.GroupVersionKind, parsed selectors, err error) {
	if gvk, err = object.GVK(scheme, s.Of); err != nil {
		return gvk, parsed, err
	}
	if parsed.labels, err = labels.Parse(s.Labels); err != nil {
		return gvk, parsed, fmt.Errorf("reading labels %q: %w", s.Labels, err)
	}
	if parsed.fields, err = fields.ParseSelector(s.Fields); err != nil {
		return gvk, parsed, fmt.Errorf("reading fields %q: %w", s.Fields, err)
	}
	return gvk, parsed, nil
}

// configureCacheSelectors restricts the cache, which all controllers share. With
// [Settings].OwnOnly the cache holds only objects of components, their owners, and claims.
func configureCacheSelectors(o *cache.Options, op *spec.Operator, controllers []Controller, settings Settings) error {
	all, err := readSelections(op, controllers)
	if err != nil {
		return err
	}
	o.ByObject = map[client.Object]cache.ByObject{}
	if settings.OwnOnly {
		ours, err := labels.NewRequirement(apply.ComponentLabel, selection.Exists, nil)
		utilruntime.Must(err) // the label is valid
		o.DefaultLabelSelector = labels.NewSelector().Add(*ours)
		for gvk, c := range all {
			c.labels = c.labels.Add(*ours)
			all[gvk] = c
		}
		for _, c := range op.Controllers {
			o.ByObject[c.NewOwner()] = cache.ByObject{Label: labels.Everything()}
		}
		if claims := corev1.SchemeGroupVersion.WithKind("PersistentVolumeClaim"); all[claims].by == nil { // StatefulSets make them without our label
			all[claims] = selectors{labels: labels.Everything()}
		}
	}
	for gvk, c := range all {
		obj, err := object.NewForKind(op.Scheme, gvk)
		if err != nil {
			return err
		}
		o.ByObject[obj] = cache.ByObject{Label: c.labels, Field: c.fields}
	}
	return exemptWatchedKinds(o, op, all)
}

// readSelections returns the selections of all controllers. It refuses those that hide objects
// from another controller.
func readSelections(op *spec.Operator, controllers []Controller) (map[schema.GroupVersionKind]selectors, error) {
	all := map[schema.GroupVersionKind]selectors{}
	for i, c := range op.Controllers {
		for _, s := range controllers[i].kinds.Select {
			gvk, parsed, err := s.parse(op.Scheme)
			other, exists := all[gvk]
			if err == nil && exists && !other.equal(parsed) {
				err = fmt.Errorf("the controller for %s selects others; they share what they see, so let them select the same", other.by[0].GVK.Kind)
			}
			if err != nil {
				return nil, fmt.Errorf("controller for %s: selection of %T: %w", c.GVK.Kind, s.Of, err)
			}
			parsed.by = append(other.by, c)
			all[gvk] = parsed
		}
	}
	for _, c := range op.Controllers {
		if s, hidden := all[c.GVK]; hidden {
			return nil, fmt.Errorf("controller for %s: its own kind is in a selection of the controller for %s, which would hide owners", c.GVK.Kind, s.by[0].GVK.Kind)
		}
		for gvk, s := range all {
			switch selects, owns := slices.Contains(s.by, c), slices.Contains(c.Owns, gvk); {
			case owns && !selects:
				return nil, fmt.Errorf("controller for %s: the controller for %s selects among objects of kind %s; they share what they see, so let both select the same", c.GVK.Kind, s.by[0].GVK.Kind, crds.KindName(gvk))
			case selects && !owns:
				return nil, fmt.Errorf("controller for %s: it selects among objects of kind %s, which it does not manage; add it to Owns or Optional", c.GVK.Kind, crds.KindName(gvk))
			}
		}
	}
	return all, nil
}
