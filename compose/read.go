package compose

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/armature-go/armature/compose/policy"
	names "github.com/armature-go/armature/object"
	"github.com/armature-go/armature/schema"
)

// Documents are the documents that were read from files.
type Documents struct {
	Applications []*Application
	Profiles     []*Profile
	Policies     []*policy.Policy
	Capabilities []*Capability // for [Registry.Define]
}

// Len returns how many documents there are.
func (d Documents) Len() int {
	return len(d.Applications) + len(d.Profiles) + len(d.Policies) + len(d.Capabilities)
}

// Read adds the documents of a file to those of into, and returns all problems, each with its
// place. It does not add a profile, policy or capability with an error. It does add such an
// application, so that a build can report its other problems; do not use what that build returns.
func (r *Registry) Read(into *Documents, file string, in io.Reader) schema.Problems {
	var all schema.Problems
	for doc, problems := range schema.Documents(file, in) {
		if doc != nil {
			problems = append(problems, r.ReadDocument(into, doc, problems)...)
		}
		all = append(all, problems...)
	}
	return all
}

// ReadDocument is Read for one document, given the problems of its text.
func (r *Registry) ReadDocument(into *Documents, doc *schema.Document, broken schema.Problems) schema.Problems {
	kind, problems := r.documentKind(doc)
	doc.LocateProblems(problems)
	usable := func(found schema.Problems) bool {
		problems = append(problems, found...)
		return !broken.Failed() && !problems.Failed()
	}
	switch kind {
	case KindApplication:
		app, found := r.readApplication(doc)
		usable(found)
		into.Applications = append(into.Applications, app) // a build finds what else is wrong with it
	case kindProfile:
		p, found := r.readProfile(doc.Value, layers{doc})
		usable(found)
		into.Profiles = append(into.Profiles, p) // without its broken parts, so that no document gets the blame
	case policy.Kind:
		if p, found := policy.Read(doc); usable(found) {
			into.Policies = append(into.Policies, p)
		}
	case KindCapability:
		if c, found := r.readCapability(doc); usable(found) {
			into.Capabilities = append(into.Capabilities, c)
		}
	default:
		if rule := r.documents[kind]; rule != nil {
			app, found := r.readRuleDocument(doc, rule)
			if usable(found) {
				into.Applications = append(into.Applications, app)
			}
		}
	}
	return problems
}

// ownKinds are the kinds of documents that no rule rewrites.
var ownKinds = []string{KindApplication, kindProfile, policy.Kind, KindCapability}

// documentKind returns the kind of a document and the problems with it; the kind is empty if it is
// unknown.
func (r *Registry) documentKind(doc *schema.Document) (string, schema.Problems) {
	root, ok := doc.Value.(map[string]any)
	if !ok {
		return "", schema.Problems{{Code: schema.ObjectKind, Message: "this is no document with apiVersion and kind"}}
	}
	var problems schema.Problems
	report := func(field, message, hint string) {
		problems = append(problems, schema.Problem{Code: schema.ObjectKind, Path: schema.At(field), Message: message, Hint: hint})
	}
	if version := root["apiVersion"]; version != Version && version != versionAlias {
		report("apiVersion", fmt.Sprintf("documents of %v are not known", orPlaceholder(version)), "write "+Version)
	}
	kinds := r.documentKinds()
	kind, _ := root["kind"].(string)
	if slices.Contains(kinds, kind) {
		return kind, problems
	}
	hint := "the kinds are " + strings.Join(kinds, ", ")
	if near := names.Nearest(kind, kinds); near != "" {
		hint = "did you mean " + near + "?"
	}
	report("kind", fmt.Sprintf("there is no kind of document %v", orPlaceholder(root["kind"])), hint)
	return "", problems
}

func orPlaceholder(v any) any {
	if v == nil {
		return "(nothing)"
	}
	return v
}

// KindOf returns the kind of a document of this package, known or not; not ok if the value is no
// such document.
func KindOf(value any) (kind string, ok bool) {
	if !IsDocument(value) {
		return "", false
	}
	root, _ := value.(map[string]any)
	kind, _ = root["kind"].(string)
	return kind, true
}

// Rewrites reports whether a rule rewrites documents of a kind.
func (r *Registry) Rewrites(kind string) bool { return r.documents[kind] != nil }

// IsDocument reports whether a value says that it is a document of this package, rather
// than an object of a cluster.
func IsDocument(value any) bool {
	root, _ := value.(map[string]any)
	version := root["apiVersion"]
	return version == Version || version == versionAlias
}
