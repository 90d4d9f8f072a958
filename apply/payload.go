package apply

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/runtime"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/internal/fieldset"
	"github.com/armature-go/armature/kind"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/redact"
)

// payload is what is sent for a request, given the object that exists. It never changes.
type payload struct {
	tree      map[string]any  // without the UID
	ignored   []kind.Ignored  // desired changes that the server does not allow
	templates []claimTemplate // of claims, if storage grows
}

// newPayload returns the payload for an existing object, or for a new one if that is nil: the desired tree
// without the fields that are left to others, and with the live values where the server allows no change.
func (a *Applier) newPayload(req request, existing object.Object) (payload, error) {
	p, how := payload{tree: req.tree}, req.options
	leaves := req.keepsLiveValues()
	immutable := existing != nil && a.kinds.HasImmutable(req.key.GVK)
	if !leaves && !immutable {
		return p, nil
	}
	var live map[string]any
	var owned fieldset.Fields
	if existing != nil {
		var err error
		if owned, err = a.ownedFields(req.owner, existing); err != nil {
			return payload{}, err
		}
		if live, err = runtime.DefaultUnstructuredConverter.ToUnstructured(existing); err != nil {
			return payload{}, fmt.Errorf("encoding %s: %w", req.key.Short(), err)
		}
	}
	if leaves {
		p.tree = runtime.DeepCopyJSON(req.tree)
		yielded, suspended := req.yielded()
		noteBeforeSuspension(p.tree, live, suspended)
		leaveToOthers(p.tree, undoSuspension(live, yielded), owned, yielded, how.Ignore)
		keepGenerated(p.tree, live, how.GenerateOnce)
	}
	if how.GrowStorage && existing != nil {
		p.tree, p.templates = withLiveSizes(req.key.GVK.GroupKind(), p.tree, live)
	}
	if immutable {
		ours, _ := owned.Select(live).(map[string]any)
		if spec, ok := p.tree["spec"].(map[string]any); ok && len(spec) == 0 && owned.Field("spec").IsLeaf() {
			ours["spec"] = spec // we have applied an empty one, and the rest are defaults
		}
		p.tree, p.ignored = a.kinds.Preserve(req.key.GVK, p.tree, kind.Live{Object: live, Owned: ours, Minor: a.serverMinor})
	}
	return p, nil
}

// hash hashes the tree if it is not the desired one, because something is ignored; else it is zero.
func (p payload) hash() fieldset.Hash {
	if len(p.ignored) == 0 {
		return fieldset.Hash{}
	}
	return fieldset.HashTree(p.tree)
}

// A field in Yield is ours until somebody else sets it, and one in Ignore never is. But what we own
// already has to be sent again: the server removes what an apply leaves out, or sets its default.

// leaveToOthers removes the fields that others decide from a desired tree, and gives those that we own
// their live values.
func leaveToOthers(desired, live map[string]any, owned fieldset.Fields, yields, ignores []object.Path) {
	for _, path := range yields {
		visitPath(desired, live, owned, path, func(fields map[string]any, name string, live any, owned bool) {
			_, desired := fields[name]
			switch {
			case live == nil, owned && desired: // nobody else has set it
			case owned:
				fields[name] = runtime.DeepCopyJSONValue(live)
			default:
				delete(fields, name)
			}
		})
	}
	for _, path := range ignores {
		visitPath(desired, live, owned, path, func(fields map[string]any, name string, live any, owned bool) {
			if owned && live != nil {
				fields[name] = runtime.DeepCopyJSONValue(live)
			} else {
				delete(fields, name)
			}
		})
	}
}

// visitPath calls a function for each field of the desired tree that a path leads to: with the map of
// the field, its live value, and whether we own it.
func visitPath(desired, live any, owned fieldset.Fields, path object.Path, do func(fields map[string]any, name string, live any, owned bool)) {
	d, ok := desired.(map[string]any)
	if !ok {
		return
	}
	l, _ := live.(map[string]any)
	step, below := path[0], owned.Field(path[0].Field)
	switch {
	case len(path) == 1:
		do(d, step.Field, l[step.Field], !below.None())
	case !step.List:
		visitPath(d[step.Field], l[step.Field], below, path[1:], do)
	default:
		items, _ := d[step.Field].([]any)
		others, _ := l[step.Field].([]any)
		for i, item := range items {
			if !step.Selects(item) {
				continue
			}
			visitPath(item, matchingItem(others, item, i), below.Item(item), path[1:], do)
		}
	}
}

// matchingItem returns the live item for a desired one: by its name or, if it has none, by its index.
func matchingItem(others []any, item any, at int) any {
	name := item.(map[string]any)["name"] //nolint:errcheck // the path has selected it by a field
	if name == nil {
		if at < len(others) {
			return others[at]
		}
		return nil
	}
	i := slices.IndexFunc(others, func(other any) bool {
		m, ok := other.(map[string]any)
		return ok && m["name"] == name
	})
	if i < 0 {
		return nil
	}
	return others[i]
}

// A suspended component sets fields that it yields otherwise: it has no replicas, whatever an
// autoscaler wants. If the author declares no value for such a field, it would keep that of the
// suspension after it ends. So a suspended object has an annotation with the values from before.

// SuspensionAnnotation holds the values from before a suspension as JSON, by their paths, and null where
// there was none.
const SuspensionAnnotation = "armature.dev/before-suspension"

// noteBeforeSuspension adds the annotation to a desired tree, with the live values that the suspension
// overwrites. An annotation that exists stays.
func noteBeforeSuspension(desired, live map[string]any, suspended []object.Path) {
	if len(suspended) == 0 {
		return
	}
	note := annotationsOf(live)[SuspensionAnnotation]
	if note == nil {
		before := map[string]any{}
		for _, path := range suspended {
			was, _ := path.In(live)
			if set, _ := path.In(desired); equality.Semantic.DeepEqual(was, set) {
				was = nil // an earlier suspension may have set it
			}
			before[path.String()] = was
		}
		raw, _ := json.Marshal(before) // it came from JSON
		note = string(raw)
	}
	ensureMap(ensureMap(desired, "metadata"), "annotations")[SuspensionAnnotation] = note
}

// undoSuspension returns the live object with the yielded fields as they were before the suspension. It
// changes a copy.
func undoSuspension(live map[string]any, yielded []object.Path) map[string]any {
	note, _ := annotationsOf(live)[SuspensionAnnotation].(string)
	var before map[string]any
	if utiljson.Unmarshal([]byte(note), &before) != nil { // there is no annotation, or somebody has changed it
		return live
	}
	live = runtime.DeepCopyJSON(live)
	for _, path := range yielded {
		was, noted := before[path.String()]
		parent, _ := path[:len(path)-1].In(live)
		fields, _ := parent.(map[string]any)
		switch name := path[len(path)-1].Field; {
		case !noted || fields == nil:
		case was == nil:
			delete(fields, name)
		default:
			fields[name] = was
		}
	}
	return live
}

func annotationsOf(tree map[string]any) map[string]any {
	metadata, _ := tree["metadata"].(map[string]any)
	found, _ := metadata["annotations"].(map[string]any)
	return found
}

// keepGenerated gives the generated fields of a desired tree their live values. They have to be sent,
// because the server removes what an apply leaves out.
func keepGenerated(desired, live map[string]any, generated []object.Generator) {
	for _, s := range generated {
		if value := valueAt(live, s.Path); value != nil {
			setAt(desired, s.Path, runtime.DeepCopyJSONValue(value))
		}
	}
}

// missesGeneratedValue reports whether the object has no value in a field that is generated.
func (req request) missesGeneratedValue(existing object.Object) (bool, error) {
	if len(req.options.GenerateOnce) == 0 {
		return false, nil
	}
	live, err := runtime.DefaultUnstructuredConverter.ToUnstructured(existing)
	if err != nil {
		return false, fmt.Errorf("encoding %s: %w", req.key.Short(), err)
	}
	return slices.ContainsFunc(req.options.GenerateOnce, func(s object.Generator) bool { return valueAt(live, s.Path) == nil }), nil
}

// withGenerated returns the decision with new values for the generated fields that have none. It has to be
// based on a live read: with an old object from the cache it would replace a value that exists.
func (d decision) withGenerated(req request) (decision, error) {
	if len(req.options.GenerateOnce) == 0 {
		return d, nil
	}
	tree := runtime.DeepCopyJSON(d.payload.tree)
	for _, s := range req.options.GenerateOnce {
		if valueAt(tree, s.Path) != nil {
			continue
		}
		value, err := s.Generate()
		if err != nil {
			return decision{}, fmt.Errorf("%s: generating %s: %w", req.key.Short(), s.Path, err)
		}
		if raw, ok := value.([]byte); ok {
			value = base64.StdEncoding.EncodeToString(raw)
		}
		if text, _ := value.(string); text == "" {
			return decision{}, &condition.InvalidError{Field: req.key.Short(), Problem: "nothing was generated for " + s.Path.String(), Fix: "return a string, or bytes, that are not empty"}
		}
		setAt(tree, s.Path, value)
	}
	d.payload.tree = tree
	return d, nil
}

// valueAt returns the value at a path through maps; nil if there is none.
func valueAt(tree map[string]any, path object.Path) any {
	var node any = tree
	for _, step := range path {
		fields, _ := node.(map[string]any)
		node = fields[step.Field]
	}
	return node
}

// setAt sets the value at a path through maps, and adds maps that are missing.
func setAt(tree map[string]any, path object.Path, value any) {
	for _, step := range path[:len(path)-1] {
		below, ok := tree[step.Field].(map[string]any)
		if !ok {
			below = map[string]any{}
			tree[step.Field] = below
		}
		tree = below
	}
	tree[path[len(path)-1].Field] = value
}

// ignoredHints say which change the server would allow, by the immutable field.
var ignoredHints = map[string]string{
	"spec.resources.requests.storage": " (a request can only be lowered to more than the claim's capacity)",
	"spec.volumeAttributesClassName":  " (a class can be replaced by another one, but not removed)",
}

// ignoredNotes tells people which desired changes the server does not allow.
func ignoredNotes(ignored []kind.Ignored, secrets *redact.Values) []Note {
	var notes []Note
	for _, i := range ignored {
		message := i.Path + " cannot be changed and stays"
		live, desired := secrets.Change(i.Live, i.Desired)
		stays, wanted := formatValue(i.Path, live), formatValue(i.Path, desired)
		switch {
		case i.Desired == nil && stays != "":
			message += " " + stays + ", which is no longer desired"
		case i.Desired == nil:
			message += ", though it is no longer desired"
		case i.Live == nil:
			message = i.Path + " cannot be added"
		case stays != "" && wanted != "":
			message += " " + stays + "; " + wanted + " is desired"
		default:
			message += " as it is; something else is desired"
		}
		notes = append(notes, Note{Reason: "ImmutableFieldIgnored", Message: message + ignoredHints[i.Field], Path: i.Path})
	}
	return notes
}

// formatValue writes a value for a message. It is empty if the value is too long, or may be a secret, as
// environment variables are.
func formatValue(path string, value any) string {
	raw, err := json.Marshal(value)
	if err != nil || len(raw) > 60 || strings.Contains(path, "env") {
		return ""
	}
	return strings.Trim(string(raw), `"`)
}
