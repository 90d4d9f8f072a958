package compose

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"

	"github.com/armature-go/armature/schema"
)

// ComponentLabel is the label that names the component of a pod.
const ComponentLabel = annotationDomain + "/component"

// Pods are the pods that an object runs from one template, or that its operator runs for it.
type Pods struct {
	Name     string // of the component; if that has several, with the name of the object and a hash
	Object   *Object
	Spec     schema.Path // of the pod spec, which the object may still lack; nil if its kind has no template
	Replicas schema.Path // of the replica count; nil if its kind has none
	Scalable bool        // a HorizontalPodAutoscaler can scale the object
	Access   Access      // of its kind; zero if the registry has none
}

// Labels returns the labels that the pods are known to have.
func (p Pods) Labels() map[string]string {
	labels := map[string]string{}
	if p.Spec != nil {
		value, _ := valueAt(p.Object.Tree, p.labelsPath())
		labels = stringValues(value)
	}
	if p.Access.Label != "" {
		labels[p.Access.Label] = p.Object.Name()
	}
	return labels
}

// EnsureSelector returns labels that select the pods: the one that their operator sets, or those of
// the selector beside their template. Without either it adds [ComponentLabel] to the template.
func (p Pods) EnsureSelector() map[string]string {
	if p.Access.Label != "" {
		return map[string]string{p.Access.Label: p.Object.Name()}
	}
	value, _ := valueAt(p.Object.Tree, p.Spec[:max(0, len(p.Spec)-2)].Field("selector"))
	selector, _ := value.(map[string]any)
	if labels := stringValues(selector["matchLabels"]); len(labels) > 0 && selector["matchExpressions"] == nil {
		return labels
	}
	name, labelled := p.Labels()[ComponentLabel]
	if !labelled {
		name = Name(0, p.Name)
		p.Object.Set(p.labelsPath().Field(ComponentLabel), name, "the build")
	}
	return map[string]string{ComponentLabel: name}
}

func (p Pods) labelsPath() schema.Path {
	return slices.Concat(p.Spec[:len(p.Spec)-1], schema.At("metadata", "labels"))
}

func stringValues(value any) map[string]string {
	fields, _ := value.(map[string]any)
	all := make(map[string]string, len(fields))
	for key, value := range fields {
		all[key], _ = value.(string)
	}
	return all
}

// findPods returns the pods of the objects of a component.
func (b *build) findPods(ctx context.Context, component string, objects []*Object) []Pods {
	var all []Pods
	for _, o := range objects {
		specs, access := b.findPodSpecs(ctx, o), b.registry.kinds[o.GVK().GroupKind()].Endpoint
		if len(specs) == 0 && access != nil {
			specs = []schema.Path{nil}
		}
		for _, spec := range specs {
			pods := Pods{Name: component, Object: o, Spec: spec}
			pods.Replicas, pods.Scalable = b.findReplicas(o)
			if access != nil {
				pods.Access = *access
			}
			all = append(all, pods)
		}
	}
	if len(all) > 1 {
		for i, p := range all {
			sum := sha256.Sum256([]byte(p.Object.GVK().Kind + p.Spec.String()))
			all[i].Name = Name(0, component, p.Object.Name(), hex.EncodeToString(sum[:4]))
		}
	}
	return all
}

func (b *build) findReplicas(o *Object) (at schema.Path, scalable bool) {
	kind := o.GVK().GroupKind()
	replicas, scalable := b.registry.policyRow(kind).Replicas, builtinScope(kind) != ""
	if !scalable {
		if defined, selector := b.options.Definitions.Scale(o.GVK()); defined != "" {
			replicas, scalable = strings.TrimPrefix(defined, "."), selector != ""
		}
	}
	if replicas == "" {
		return nil, false
	}
	return schema.At(strings.Split(replicas, ".")...), scalable
}

// findPodSpecs returns the paths of the pod specs in an object: from the table of its kind if there
// is one, and else from the definition of the kind and from the object itself.
func (b *build) findPodSpecs(ctx context.Context, o *Object) []schema.Path {
	kind := o.GVK().GroupKind()
	if _, known := b.registry.kinds[kind]; !known && builtinScope(kind) == "" {
		return b.searchPodSpecs(ctx, o, o.Tree["spec"], schema.At("spec"))
	}
	var all []schema.Path
	for _, text := range b.registry.policyRow(kind).Pods {
		if !strings.Contains(text, "[") {
			all = append(all, schema.At(strings.Split(text, ".")...))
			continue
		}
		for _, f := range fieldsAt(o.Tree, mustParsePath(text)) {
			all = append(all, f.path)
		}
	}
	return all
}

// searchPodSpecs finds the pod templates within a value. A template has spec.containers, in the
// object or in its definition.
func (b *build) searchPodSpecs(ctx context.Context, o *Object, value any, at schema.Path) []schema.Path {
	var all []schema.Path
	switch value := value.(type) {
	case map[string]any:
		_, written := objectField(value, "spec")["containers"].([]any)
		if written || b.options.Definitions.HasField(ctx, o.GVK(), at.Field("spec").Field("containers").Item(0).Field("image")) {
			return []schema.Path{at.Field("spec")}
		}
		for _, key := range sortedKeys(value) {
			all = append(all, b.searchPodSpecs(ctx, o, value[key], at.Field(key))...)
		}
	case []any:
		for i, item := range value {
			all = append(all, b.searchPodSpecs(ctx, o, item, at.Item(i))...)
		}
	}
	return all
}
