package compose

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	names "github.com/armature-go/armature/object"
	"github.com/armature-go/armature/schema"
)

// Profile says how the platform renders traits. The zero value, and nil, say nothing.
type Profile struct {
	Name         string
	Capabilities map[string]map[string]any // renderings for traits, by type or type.scope
	GitOps       GitOps                    // as written; see [Profile.Delivery]

	files   layers
	unknown schema.Problems            // of each capability that nobody carries out or defines
	broken  map[string]schema.Problems // the errors that [About.FailOnUse] defers, by capability
}

func profileSchema() schema.Property {
	return objectSchema("how the platform carries out traits", map[string]schema.Property{
		"apiVersion": required(stringSchema("the version of the document")),
		"kind":       required(stringSchema("the kind of the document")),
		"metadata":   required(objectSchema("who the profile is", map[string]schema.Property{"name": required(stringSchema("the name of the profile"))})),
		"spec": objectSchema("what the profile says", map[string]schema.Property{
			"gitopsEngine": {Type: schema.String, Description: "what delivers the objects", Enum: []any{"", Flux, ArgoCD}, Default: Flux},
			"gitops":       gitOpsSchema(),
			"capabilities": openObjectSchema("what is rendered into traits, by their type, or by type.scope"),
		}),
	})
}

// readProfile reads a profile, and checks its renderings against the traits that use them. It
// ignores types that the program does not know, so that one profile can serve several programs.
func (r *Registry) readProfile(tree any, files layers) (*Profile, schema.Problems) {
	value, problems := profileSchema().Decode(tree, nil)
	root, _ := value.(map[string]any)
	p := &Profile{Capabilities: map[string]map[string]any{}, broken: map[string]schema.Problems{}, files: files}
	p.Name, _ = objectField(root, "metadata")["name"].(string)
	if p.Name != "" && len(validation.IsDNS1123Subdomain(p.Name)) > 0 {
		problems = append(problems, schema.Problem{Code: schema.ObjectMetadata, Path: schema.At("metadata", "name"), Message: "this is no name that an object can have"})
	}
	p.GitOps = readGitOps(objectField(root, "spec"))
	problems = append(problems, p.GitOps.check()...)
	shape := objectSchema("a capability", map[string]schema.Property{"rendering": openObjectSchema("what is rendered into the trait")})
	capabilities := objectField(objectField(root, "spec"), "capabilities")
	for _, key := range sortedKeys(capabilities) {
		at := schema.At("spec", "capabilities").Field(key)
		decoded, faults := shape.Decode(capabilities[key], at)
		problems = append(problems, faults...)
		capability, _ := decoded.(map[string]any)
		rendering := objectField(capability, "rendering")
		if rendering == nil {
			rendering = map[string]any{}
		}
		handler := r.traitHandler(key)
		if handler == nil && !slices.ContainsFunc(traitTypesOf(key), r.hasTraitType) {
			p.unknown = append(p.unknown, r.undefinedCapability(key, at))
		}
		checked, faults := r.checkRendering(key, rendering, at.Field("rendering"))
		if faults.Failed() && handler != nil && handler.About().FailOnUse {
			p.broken[key] = files.locateProblems(slices.Clone(faults))
			for i := range faults {
				faults[i].Severity = schema.SeverityWarning
			}
		}
		problems = append(problems, faults...)
		p.Capabilities[key] = checked
	}
	p.unknown = files.locateProblems(p.unknown)
	return p, files.locateProblems(problems)
}

func (r *Registry) undefinedCapability(key string, at schema.Path) schema.Problem {
	p := schema.Problem{
		Code: schema.CapabilityUndefined, Path: at, Message: fmt.Sprintf("no traits that are known take what %s says", key),
		Hint: "give its CapabilityDefinition with --capability-def",
	}
	if near := names.Nearest(key, r.traitTypes()); near != "" {
		p.Hint = "did you mean " + near + "?"
	}
	return p
}

// checkRendering checks the rendering of a profile against the capability's definition and the
// trait's schema, and adds defaults. After an error the rendering is empty, so that no document
// gets the blame.
func (r *Registry) checkRendering(key string, rendering map[string]any, at schema.Path) (map[string]any, schema.Problems) {
	var problems schema.Problems
	for _, name := range traitTypesOf(key) {
		if c := r.capabilities[name]; c != nil {
			rendering, problems = c.checkRendering(rendering, at)
			break
		}
	}
	if taker := r.traitHandler(key); taker != nil && !problems.Failed() {
		taken := taker.About().validationSchema().Optional()
		checked, faults := taken.Decode(rendering, at)
		rendering, _ = checked.(map[string]any)
		if more, ok := taker.(Renderable); ok && !faults.Failed() {
			for _, p := range more.CheckRendering(rendering) {
				p.Path = slices.Concat(at, p.Path)
				faults = append(faults, p)
			}
		}
		problems = append(problems, faults...)
	}
	if problems.Failed() || rendering == nil {
		rendering = map[string]any{}
	}
	return rendering, problems
}

// traitTypesOf returns the types of traits that a capability may belong to: its key, or the part
// of it before the scope.
func traitTypesOf(key string) []string {
	return []string{key, key[:max(0, strings.LastIndexByte(key, '.'))]}
}

// traitHandler returns the handler or the rule for the traits of a capability; nil if there is
// none. A profile may render the properties of the trait, none of which is required, as the author
// may write them.
func (r *Registry) traitHandler(key string) interface{ About() About } {
	for _, name := range traitTypesOf(key) {
		if handler := r.traits[name]; handler != nil {
			return handler
		}
		if rule := r.rules[traitPosition][name]; rule != nil {
			return rule
		}
	}
	if _, ok := r.entries[key].(Synthesizer); ok {
		return r.entries[key]
	}
	return nil
}

// mergeProperties returns the properties of a trait on top of what the profile renders for it. It
// leaves a trait that a rule has made as it is.
func (p *Profile) mergeProperties(t Trait, about About) (map[string]any, schema.Problems) {
	if !t.Origin.Authored() {
		return t.Properties, nil
	}
	if p == nil {
		p = &Profile{}
	}
	key := p.capabilityOf(t)
	if broken := p.broken[key]; broken != nil {
		return nil, broken
	}
	rendered, ok := p.Capabilities[key]
	if !ok && about.Needs != "" {
		return nil, t.Origin.newProblem(schema.CapabilityMissing, fmt.Sprintf("the trait needs the capability %s, which no profile has", about.Needs), "give a profile that has it with --profile")
	}
	properties, problems := foldTrait(about, rendered, t.Properties)
	return properties, t.Origin.locatePropertyProblems(problems)
}

// capabilityOf returns the key of the capability for a trait, which the profile may lack.
func (p *Profile) capabilityOf(t Trait) string {
	scope, _ := t.Properties["scope"].(string)
	if _, ok := p.Capabilities[t.Type+"."+scope]; ok && scope != "" {
		return t.Type + "." + scope
	}
	return t.Type
}
