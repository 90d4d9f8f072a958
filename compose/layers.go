package compose

import (
	"errors"
	"slices"

	"github.com/armature-go/armature/merge"
	"github.com/armature-go/armature/schema"
)

// fold lays one object over another, and reports a refusal as a problem below a path.
func fold(rules merge.Rules, at schema.Path, below, above any) (map[string]any, schema.Problems) {
	value, _, err := merge.Fold(rules, merge.Layer{Value: below}, merge.Layer{Value: above})
	if refusal, ok := errors.AsType[*merge.Error](err); ok {
		return nil, schema.Problems{{Code: schema.ValueType, Path: slices.Concat(at, schema.At(refusal.Path...)), Message: "this " + refusal.Problem}}
	}
	fields, _ := value.(map[string]any)
	return fields, nil
}

// foldTrait lays the authored properties of a trait over the rendering of a profile.
func foldTrait(about About, rendered, authored map[string]any) (map[string]any, schema.Problems) {
	if len(rendered) == 0 {
		return authored, nil
	}
	// The caller checks the result, in which a misspelt field with a null no longer shows.
	above, problems := about.validationSchema().Decode(authored, nil)
	problems = slices.DeleteFunc(problems, func(p schema.Problem) bool {
		value, _ := valueAt(authored, p.Path)
		return value != nil || p.Code != schema.FieldUnknown && p.Code != schema.FieldCase
	})
	if about.NullErases {
		above = authored
	} else {
		problems = append(problems, schema.IgnoredNulls(authored, rendered, nil, "write another value, or remove the field from the profile")...)
	}
	below, _ := schema.Property{}.Decode(rendered, nil) // a program may have filled it with any Go types
	folded, refused := fold(*allowOtherShapes(below, above), nil, below, above)
	return folded, append(problems, refused...)
}

// allowOtherShapes returns rules that merge two objects and replace everything else. The schema of
// a trait decides which shapes a property may have.
func allowOtherShapes(below, above any) *merge.Rules {
	lower, wasObject := below.(map[string]any)
	upper, isObject := above.(map[string]any)
	if !wasObject || !isObject {
		return &merge.Rules{Strategy: merge.Atomic}
	}
	rules := &merge.Rules{Fields: map[string]*merge.Rules{}}
	for name, value := range upper {
		if lower[name] != nil {
			rules.Fields[name] = allowOtherShapes(lower[name], value)
		}
	}
	return rules
}

// layers are documents that are folded into one, the lowest first.
type layers []*schema.Document

// locateProblems places each problem in the highest document that has most of its path.
func (l layers) locateProblems(problems schema.Problems) schema.Problems {
	for i, p := range problems {
		l.findAuthor(p.Path).LocateProblems(problems[i : i+1])
	}
	return problems
}

func (l layers) findAuthor(at schema.Path) *schema.Document {
	for ; len(at) > 0; at = at[:len(at)-1] {
		for _, doc := range slices.Backward(l) {
			root, _ := doc.Value.(map[string]any)
			if _, there := valueAt(root, at); there {
				return doc
			}
		}
	}
	return l[0]
}

// FoldProfiles lays ClusterProfile documents over a first one, and reads the result. Objects are
// merged, lists are replaced, and null erases what is beneath. Only the result has to be complete.
func (r *Registry) FoldProfiles(base *schema.Document, overlays ...*schema.Document) (*Profile, schema.Problems) {
	var tree map[string]any
	var files layers
	var problems schema.Problems
	for _, doc := range append(layers{base}, overlays...) {
		folded, refused := r.addProfileLayer(tree, doc)
		if problems = append(problems, doc.LocateProblems(refused)...); len(refused) == 0 {
			tree, files = folded, append(files, doc)
		}
	}
	if len(files) == 0 {
		return nil, problems
	}
	profile, more := r.readProfile(tree, files) // without the refused layers, so that no document gets the blame
	return profile, append(problems, more...)
}

func (r *Registry) addProfileLayer(below map[string]any, doc *schema.Document) (map[string]any, schema.Problems) {
	switch kind, problems := r.documentKind(doc); {
	case len(problems) > 0:
		return nil, problems
	case kind != kindProfile:
		return nil, schema.Problems{{Code: schema.ObjectKind, Path: schema.At("kind"), Message: "this " + kind + " is no layer of a profile", Hint: "give a " + kindProfile}}
	}
	return fold(merge.Rules{}, nil, below, doc.Value)
}

// Locate adds the place to a problem whose path is in the profile, if that was read from files.
func (p *Profile) Locate(problem schema.Problem) schema.Problem {
	if p == nil || len(p.files) == 0 {
		return problem
	}
	return p.files.locateProblems(schema.Problems{problem})[0]
}
