// Package netpol derives network policies from the endpoints and references of an application.
//
// It collects the connections that the application needs: routes, references to Services and Secrets,
// the flows of kinds and traits, and the list in the policy entry network. That entry isolates all pods
// of the application; a route with traffic sources isolates only its backends. Isolated pods get rules
// for all of their connections. [Allows] evaluates policies.
package netpol

import (
	"slices"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/internal/manifest"
	"github.com/armature-go/armature/compose/internal/property"
	"github.com/armature-go/armature/compose/lint"
	"github.com/armature-go/armature/schema"
)

type (
	tree  = map[string]any
	value = lint.Value
)

// Options are what a platform knows beyond the documents. The zero value knows nothing.
type Options struct {
	// Flows returns connections between an authored component and pods of other applications. One end
	// of each is the zero Peer; the other has a namespace and labels. They isolate the component in
	// their direction. Many goroutines call it at once.
	Flows func(component compose.Origin) []compose.Flow
}

// Extension returns the policy entry network, and the synthesis of policies. The specs of an
// application's policies share memory, so copy one before changing it.
func Extension(o Options) compose.Extension {
	ports := property.Objects("the ports to connect to; defaults to all that the target declares", property.Fields{
		"port":     property.Required(property.Integer("the number")),
		"protocol": property.String("defaults to TCP", "TCP", "UDP", "SCTP"),
	})
	peer := property.Objects("the addresses of a peer", property.Fields{
		"namespace": property.String("a namespace"), "podSelector": manifest.SelectorSchema("which of its pods"),
		"cidr": property.String("a block of IP addresses"), "except": property.Strings("blocks within it"), "ports": ports,
	})
	about := property.About("network", "isolates the pods of the application, and allows the connections that they need", property.Fields{
		"egress": property.Default(true, property.Boolean("whether it also limits outgoing connections")),
		"peers":  property.Reserved(property.Object("what lies outside of applications, by name", nil).WithAdditional(peer)),
		"allow": property.Objects("connections that the build cannot derive", property.Fields{
			"from":  property.Required(property.String("a component, or a peer of the profile")),
			"to":    property.Required(property.String("a component, or a peer of the profile")),
			"ports": ports,
		}),
	})
	return compose.Extension{Entries: []compose.EntryHandler{handler{about, o}}}
}

type handler struct {
	about   compose.About
	options Options
}

func (h handler) About() compose.About { return h.about }

var lints = slices.Concat(manifest.SelectorLints("peers.*.*.podSelector"), manifest.BlockLints("peers.*.*"), []compose.Lint{
	lint.ExactlyOne("peers.*.*", "namespace", "cidr"),
	lint.Rule("peers.*.*.podSelector", "a block of addresses has no pods", "remove podSelector", func(v value) bool { return v.Sibling("cidr").IsSet() }),
	manifest.NameLint("peers.*.*.namespace"), manifest.PortLint("peers.*.*.ports.*.port"), manifest.PortLint("allow.*.ports.*.port"),
})

func (handler) CheckRendering(rendering map[string]any) schema.Problems {
	return lint.Check(rendering, lints)
}

func (handler) Apply(e compose.Entry, _ *compose.Application) (compose.Ordering, schema.Problems) {
	return compose.Ordering{}, lint.Check(e.Properties, lints)
}

func (h handler) Synthesize(in compose.Synthesis) (map[string][]*compose.Object, schema.Problems) {
	if len(in.Entries) > 1 {
		return nil, schema.Problems{in.Entries[1].Locate(schema.Problem{
			Code: schema.NameDuplicate, Message: "the application already has an entry of type network", Hint: "merge the two",
		})}
	}
	if len(in.Entries) == 0 && h.options.Flows == nil && !slices.ContainsFunc(compose.Result{Components: in.Components}.Objects(), affectsNetwork) {
		return nil, nil
	}
	n := newNetwork(in)
	n.addPlatformFlows(h.options)
	n.addDeclaredFlows()
	n.addReferences()
	n.addAllowed()
	n.checkPeers()
	if n.problems.Failed() {
		return nil, n.problems
	}
	policies := n.writePolicies()
	n.checkReachable(policies)
	return policies, n.problems
}

func affectsNetwork(o *compose.Object) bool { return len(o.Flows) > 0 || isTraitPolicy(o) }
