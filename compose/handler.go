package compose

import (
	"github.com/armature-go/armature/compose/policy"
	"github.com/armature-go/armature/schema"
	runtimeschema "k8s.io/apimachinery/pkg/runtime/schema"
)

// About describes a type of components, traits or policy entries.
type About struct {
	Type    string
	Summary string           // a sentence for the list of types
	Schema  schema.Property  // schema of the properties, for documentation and editors
	Deep    *schema.Property // stricter schema to check properties with; nil means Schema
	Tier    Tier             // of a component type; the zero value is apps
	Needs   string           // of a trait type: the capability that a profile has to have; empty if it needs none
	Source  string           // the kind that a component type makes, such as postgresql.cnpg.io/v1 Cluster; empty if it is not one kind

	// FailOnUse turns errors in a profile's rendering for this type into warnings until an application
	// uses it, so that a new type does not break profiles that were written without it.
	FailOnUse bool

	// NullErases lets a null in a trait erase what the profile renders. New types should set it.
	// Without it the null counts as absent and gets a warning, as stored documents may expect.
	NullErases bool

	// AppliesLast applies a trait after the others of its component, so that it sees all objects that they add.
	AppliesLast bool
}

func (a About) validationSchema() *schema.Property {
	if a.Deep != nil {
		return a.Deep
	}
	return &a.Schema
}

// Handler makes the objects of one type of components. Many goroutines use it at once.
type Handler interface {
	About() About
	// Draft makes the objects of a component. It changes nothing that it is given. The
	// paths of problems are in the properties.
	Draft(in Input) ([]*Object, schema.Problems)
}

// Input is the component that a handler gets, and its surroundings.
type Input struct {
	Component  Component
	Properties map[string]any                           // without nulls, with whole numbers as int64; its own
	Faults     schema.Problems                          // known problems with the properties, with paths in them
	Namespace  string                                   // of the build
	Scope      func(kind runtimeschema.GroupKind) Scope // of a kind, empty if nobody knows it
	Name       func(kind string) string                 // the name for an object of a kind that says no other

	Defaults func(kind runtimeschema.GroupKind) policy.Defaults // of the policy, for objects of a kind

	GitOps   GitOps                         // of the profile, with its defaults
	Load     func(Request) (Content, error) // reads a URL or renders a chart; see [Options.Load]
	CheckURL func(address string) error     // refuses a source that the policy does not list
}

// TraitHandler applies one type of traits.
type TraitHandler interface {
	About() About
	// Apply changes objects of the trait's component, and returns those that it adds. The
	// paths of problems are in the properties of the trait.
	Apply(in TraitInput) ([]*Object, schema.Problems)
}

// Renderable is a [TraitHandler], or a [Rule] for traits, that refuses what a schema cannot:
// values that a profile may render, and not together. It is asked before any document is
// built, and only of what the schema allows. The paths of problems are in the rendering.
type Renderable interface {
	CheckRendering(rendering map[string]any) schema.Problems
}

// TraitInput is the trait that a handler gets, and its surroundings.
type TraitInput struct {
	Trait      Trait
	Properties map[string]any // what the platform says and the author's on top, checked
	Component  Component
	Objects    []*Object // of the component, after the policy's defaults
	Namespace  string

	Added    []*Object                                          // by the traits before this one
	Pods     func() []Pods                                      // that Objects run
	Defaults func(kind runtimeschema.GroupKind) policy.Defaults // of the policy, for objects of a kind
}

// EntryHandler applies one type of policy entries.
type EntryHandler interface {
	About() About
	// Apply says what the entry means for components, by their names. The name of an
	// authored component stands for all that rules have made of it. What there is not is
	// reported as a problem with the entry.
	Apply(entry Entry, app *Application) (Ordering, schema.Problems)
}

// Ordering is what a policy entry says about the order of components, by their names.
type Ordering struct {
	Tiers map[string]Tier
	After map[string][]string // which components a component comes after
}

// Rule rewrites elements of one type as other ones. It is pure: it sees its element,
// the document as it was when the round began, and its own code.
type Rule interface {
	About() About
	Revision() string // of the rule, such as v1
	Lower(in Element) (Lowered, schema.Problems)
}

// Element is what a rule rewrites, and its surroundings.
type Element struct {
	Document     *Application
	Component    Component                 // the element, or what the trait is on
	Trait        Trait                     // the element of a rule for traits
	Entry        Entry                     // the element of a rule for policy entries
	Properties   map[string]any            // of the element, checked, without nulls; its own
	Capabilities map[string]map[string]any // what the platform says, by type of traits

	// Name is the name that the object of a component will have if the component says no
	// other, for those that are to refer to it.
	Name func(component, kind string) string
}

// Lowered is what a rule makes. A rule for components makes components and entries, one
// for traits makes also traits, one for entries makes entries alone.
type Lowered struct {
	Components []Component
	Traits     []Trait
	Policies   []Entry
}

func (l Lowered) isEmpty() bool { return len(l.Components)+len(l.Traits)+len(l.Policies) == 0 }

// Tier is when the objects of a component come, in relation to those of others.
type Tier string

// The tiers, in their order.
const (
	TierInfra    Tier = "infra"
	TierServices Tier = "services"
	TierApps     Tier = "apps"
)

var tiers = map[Tier]int{TierInfra: 0, TierServices: 1, TierApps: 2}

func (t Tier) valid() bool { _, ok := tiers[t]; return ok }

// tierOf returns the tier that annotations set.
func tierOf(annotations map[string]string, alias bool) (Tier, bool) {
	if tier, ok := annotations[tierAnnotation]; ok {
		return Tier(tier), true
	}
	tier, ok := annotations["launcher.gokure.dev/tier"]
	return Tier(tier), ok && alias
}

// domain is what the keys of our annotations begin with.
const (
	// annotationDomain is the prefix of Armature's annotations.
	annotationDomain = "armature.dev"
	tierAnnotation   = annotationDomain + "/tier"
)

// Endpoint is where the pods of a component can be reached.
type Endpoint struct {
	Selector map[string]string // labels of the pods
	Ports    []int32           // of TCP
}
