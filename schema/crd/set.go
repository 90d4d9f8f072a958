package crd

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	runtimeschema "k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/utils/ptr"

	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/schema"
)

// Set holds the definitions of custom resources. The zero value, and nil, hold none. A
// Set is safe for concurrent use; a version of a kind is prepared when it is first
// asked for.
type Set struct {
	layers []*layer // of which the first that has a kind wins
}

// definition is the definition of one kind.
type definition struct {
	manifest
	versions map[string]*version
}

// Load reads definitions. Where two sources define the same kind, the first one is
// taken; where one source does so twice, that is a problem. Definitions that can be
// read and are broken are problems, too, and their kinds are not in the set. What is
// wrong with a source that is read in parts, see [Groups], is said of the first object of
// such a part. The set is never nil.
func Load(sources ...Source) (*Set, schema.Problems) {
	set := &Set{}
	var problems schema.Problems
	for _, source := range sources {
		for _, l := range source.layers {
			if l.group == "" {
				problems = append(problems, l.load().problems...)
			}
			set.layers = append(set.layers, l)
		}
	}
	problems.Sort()
	return set, problems
}

// With returns the set with more definitions, which win over its own, and the problems with them.
// The set itself does not change; both share the definitions that are prepared.
func (s *Set) With(sources ...Source) (*Set, schema.Problems) {
	set, problems := Load(sources...)
	if s != nil {
		set.layers = append(set.layers, s.layers...)
	}
	return set, problems
}

// definition returns the definition of a kind; nil if there is none.
func (s *Set) definition(kind runtimeschema.GroupKind) *definition {
	if s == nil {
		return nil
	}
	for _, l := range s.layers {
		if l.mayHaveGroup(kind.Group) {
			if d := l.load().kinds[kind]; d != nil {
				return d
			}
		}
	}
	return nil
}

// all returns all definitions, by kind.
func (s *Set) all() map[runtimeschema.GroupKind]*definition {
	all := map[runtimeschema.GroupKind]*definition{}
	if s == nil {
		return all
	}
	for _, l := range slices.Backward(s.layers) {
		maps.Copy(all, l.load().kinds)
	}
	return all
}

func newDefinition(m manifest) *definition {
	d := &definition{manifest: m, versions: map[string]*version{}}
	for i := range m.crd.Spec.Versions {
		v := &m.crd.Spec.Versions[i]
		d.versions[v.Name] = &version{definition: d, index: i, spec: v}
	}
	return d
}

// Prepare prepares all served versions of all kinds, and returns what is wrong with
// their definitions; objects of such a version are refused. Without Prepare, that is
// found when the first object of the version is checked.
func (s *Set) Prepare(ctx context.Context) schema.Problems {
	var problems schema.Problems
	for _, gvk := range s.Kinds() {
		problems = append(problems, s.definition(gvk.GroupKind()).versions[gvk.Version].prepare(ctx)...)
	}
	problems.Sort()
	return problems
}

// Kinds are the kinds of the set in all versions that are served, in order.
func (s *Set) Kinds() []runtimeschema.GroupVersionKind {
	var kinds []runtimeschema.GroupVersionKind
	for kind, d := range s.all() {
		for _, name := range d.served() {
			kinds = append(kinds, kind.WithVersion(name))
		}
	}
	slices.SortFunc(kinds, func(a, b runtimeschema.GroupVersionKind) int {
		return slices.Compare([]string{a.Group, a.Kind, a.Version}, []string{b.Group, b.Kind, b.Version})
	})
	return kinds
}

// File is the file that a kind is defined in, or the name of its source if there is no
// file; empty if the set does not define it.
func (s *Set) File(kind runtimeschema.GroupKind) string {
	if d := s.definition(kind); d != nil {
		return d.file
	}
	return ""
}

// SourceNotes are notes that tell where kinds are defined, each once, in order. Those that the
// set does not define are passed over.
func (s *Set) SourceNotes(kinds ...runtimeschema.GroupVersionKind) schema.Problems {
	var notes schema.Problems
	files := map[string]string{}
	for _, gvk := range kinds {
		if file := s.File(gvk.GroupKind()); file != "" {
			files[gvk.GroupVersion().String()+" "+gvk.Kind] = file
		}
	}
	for _, kind := range slices.Sorted(maps.Keys(files)) {
		notes = append(notes, schema.Problem{
			Code: schema.SchemaSource, Severity: schema.SeverityNote, File: files[kind], Message: fmt.Sprintf("objects of %s are checked with this definition", kind),
		})
	}
	return notes
}

// Names are what a kind is called, as kubectl knows it: the kind, its plural, its singular
// and its short names, in this order. They are nil if the set does not define it.
func (s *Set) Names(kind runtimeschema.GroupKind) []string {
	d := s.definition(kind)
	if d == nil {
		return nil
	}
	names := d.crd.Spec.Names
	singular := cmp.Or(names.Singular, strings.ToLower(names.Kind))
	return append([]string{names.Kind, names.Plural, singular}, names.ShortNames...)
}

// Scope is Namespaced or Cluster, as the definition of a kind says; empty if the set does
// not define it.
func (s *Set) Scope(kind runtimeschema.GroupKind) string {
	d := s.definition(kind)
	if d == nil {
		return ""
	}
	return string(d.crd.Spec.Scope)
}

// served returns the names of the served versions, newest first as the definition has them.
func (d *definition) served() []string {
	var names []string
	for _, v := range d.crd.Spec.Versions {
		if v.Served {
			names = append(names, v.Name)
		}
	}
	return names
}

// HasField reports whether the definition of a kind has something at a path of its objects. It
// returns false if there is no usable definition.
func (s *Set) HasField(ctx context.Context, gvk runtimeschema.GroupVersionKind, path schema.Path) bool {
	v, problem := s.find(gvk)
	return problem == nil && len(v.prepare(ctx)) == 0 && schemaAt(v.schema, path) != nil
}

// Scale returns the paths of the scale subresource of a kind, such as .spec.replicas. Each is empty
// if the definition does not have it.
func (s *Set) Scale(gvk runtimeschema.GroupVersionKind) (replicas, selector string) {
	v, problem := s.find(gvk)
	if problem != nil || v.spec.Subresources == nil || v.spec.Subresources.Scale == nil {
		return "", ""
	}
	scale := v.spec.Subresources.Scale
	return scale.SpecReplicasPath, ptr.Deref(scale.LabelSelectorPath, "")
}

// find returns the version that serves a kind, or a problem. A kind without any definition has a
// code of its own, so that callers can treat it in their own way.
func (s *Set) find(gvk runtimeschema.GroupVersionKind) (*version, *schema.Problem) {
	d := s.definition(gvk.GroupKind())
	if d == nil {
		return nil, s.unknownKind(gvk)
	}
	if v := d.versions[gvk.Version]; v != nil && v.spec.Served {
		return v, nil
	}
	served := d.served()
	return nil, &schema.Problem{
		Code: schema.ObjectKind, Path: schema.At("apiVersion"),
		Message: fmt.Sprintf("kind %s of group %s is not served in version %s", gvk.Kind, gvk.Group, gvk.Version),
		Hint:    "served: " + joinNames(served),
	}
}

// unknownKind reports that no such kind is defined, and suggests the one that was probably meant.
// It is a mistake if another kind is one letter away, or if a group of nearly the same name has
// the kind. Otherwise the definition is just missing, since hardly any set has all definitions of
// a group.
func (s *Set) unknownKind(gvk runtimeschema.GroupVersionKind) *schema.Problem {
	if s == nil {
		s = &Set{}
	}
	groups, kinds := map[string]bool{}, map[string]bool{}
	for _, l := range s.layers {
		if l.group != "" && l.group == gvk.Group && l.firstError() != nil { // others may be read just now
			return l.firstError() // which may well be why it is not there
		}
		l.addNames(gvk.Group, groups, kinds)
	}
	p := &schema.Problem{
		Code: schema.SchemaUnavailable, Path: schema.At("apiVersion"),
		Message: fmt.Sprintf("there is no definition of kind %s of group %q", gvk.Kind, gvk.Group),
	}
	if len(kinds) > 0 {
		p.Path, p.Hint = schema.At("kind"), "kinds of this group that are defined: "+joinNames(sortedKeys(kinds))
		if near := object.Nearest(gvk.Kind, sortedKeys(kinds)); near != "" && object.EditDistance(strings.ToLower(near), strings.ToLower(gvk.Kind)) < 2 {
			p.Code, p.Hint = schema.ObjectKind, didYouMean(near)
		}
	} else if near := object.Nearest(gvk.Group, sortedKeys(groups)); near != "" && s.definition(runtimeschema.GroupKind{Group: near, Kind: gvk.Kind}) != nil {
		p.Code, p.Hint = schema.ObjectKind, didYouMean(near)
	}
	if p.Code == schema.SchemaUnavailable && len(validation.IsDNS1035Label(strings.ToLower(gvk.Kind))) > 0 {
		p.Code, p.Path = schema.ObjectKind, schema.At("kind")
		p.Message, p.Hint = fmt.Sprintf("no kind can be called %q", gvk.Kind), "use ASCII letters and digits, without spaces"
	}
	return p
}

func didYouMean(name string) string { return "did you mean " + name + "?" }
