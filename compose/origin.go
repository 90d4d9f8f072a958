package compose

import (
	"fmt"
	"slices"

	"github.com/armature-go/armature/schema"
)

// Origin says which element of a document something comes from. Everything made from the element
// has a copy, so that messages about an object name what its author wrote. The zero value means
// that no document has the element.
type Origin struct {
	Application, Namespace   string
	Component, ComponentType string // as authored
	Trait, Policy            string // the type of the trait, the name of the policy entry, if it is one
	Index                    int    // of the trait on its component, of the entry or component in its list
	Rule                     string // that made the element, such as component/postgresql@v1; empty for what was authored

	document      *schema.Document
	path          schema.Path // of the authored element
	wholeDocument bool        // the path leads to what rules are given itself, not to an element with properties
	chain         []string    // the element, and what each rule made of it
	sources       []sourceMap // of each expansion, the last one first
}

// Authored reports whether the author wrote the element as it is.
func (o Origin) Authored() bool { return o.Rule == "" }

// Spellings is [schema.Document.Spellings] for a path in the properties of an authored element.
func (o Origin) Spellings(p schema.Path) map[string]string {
	if o.document == nil || len(o.sources) > 0 {
		return nil
	}
	return o.document.Spellings(o.propertyPath(p))
}

// Source says where an author wrote a value that a rule has moved.
type Source struct {
	At    schema.Path // in the properties that the rule made, with all below it
	From  schema.Path // in the properties that the rule was given
	Alone bool        // the author did not write the values below At below From
}

// sourceMap has the sources of one expansion.
type sourceMap []Source

// locate returns where the author wrote the value at a path, and whether that is known. Of two
// sources for one path the later one counts, since its rule has overwritten the other value.
func (m sourceMap) locate(p schema.Path) (schema.Path, bool) {
	best := -1
	for i, s := range m {
		if hasPrefix(p, s.At) && (best < 0 || len(s.At) >= len(m[best].At)) {
			best = i
		}
	}
	if best < 0 {
		return nil, false
	}
	s := m[best]
	if s.Alone {
		return s.From, true
	}
	return slices.Concat(s.From, p[len(s.At):]), true
}

// hasPrefix reports whether a path begins with another one.
func hasPrefix(p, with schema.Path) bool {
	return len(p) >= len(with) && slices.Equal(p[:len(with)], with)
}

// propertyPath returns the path in the document for a path in the element's properties; the path
// of the element if no source has it.
func (o Origin) propertyPath(p schema.Path) schema.Path {
	if len(p) == 0 {
		return o.path
	}
	for _, m := range o.sources {
		found, ok := m.locate(p)
		if !ok {
			return o.path
		}
		p = found
	}
	if o.wholeDocument {
		return slices.Concat(o.path, p)
	}
	return slices.Concat(o.path, schema.At("properties"), p)
}

// locateProblems adds places, and the chain of expansions, to problems whose paths are in the
// document.
func (o Origin) locateProblems(problems schema.Problems) schema.Problems {
	for i := range problems {
		if problems[i].File == "" && len(o.chain) > 1 {
			problems[i].Origin = slices.Clone(o.chain)
		}
	}
	if o.document == nil {
		return problems
	}
	return o.document.LocateProblems(problems)
}

// locatePropertyProblems adds places to problems whose paths are in the properties of the element.
func (o Origin) locatePropertyProblems(problems schema.Problems) schema.Problems {
	for i := range problems {
		if problems[i].File == "" {
			problems[i].Path = o.propertyPath(problems[i].Path)
		}
	}
	return o.locateProblems(problems)
}

// Locate adds the place to a problem whose path is in the properties of the element. An empty path
// means the element itself.
func (o Origin) Locate(p schema.Problem) schema.Problem {
	return o.locatePropertyProblems(schema.Problems{p})[0]
}

// newProblem returns a problem with the element as a whole.
func (o Origin) newProblem(code schema.Code, message, hint string) schema.Problems {
	return o.locateProblems(schema.Problems{{Code: code, Path: o.path, Message: message, Hint: hint}})
}

// withRule returns the origin of an element whose document says that a rule made it; unchanged if
// it names no rule.
func (o Origin) withRule(rule string) Origin {
	o.Rule = rule
	if rule != "" {
		o.chain = []string{o.chain[0] + ", made by " + rule}
	}
	return o
}

// derive returns the origin of an element that a rule has made from this one.
func (o Origin) derive(rule, what string, sources []Source) Origin {
	o.Rule = rule
	o.chain = append(slices.Clip(o.chain), fmt.Sprintf("%s, made by %s", what, rule))
	o.sources = append([]sourceMap{sources}, o.sources...)
	return o
}
