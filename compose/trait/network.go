package trait

import (
	"slices"

	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/internal/manifest"
	"github.com/armature-go/armature/compose/internal/property"
	"github.com/armature-go/armature/compose/lint"
)

var directionLint = lint.Rule("ingress?", "the policy has no direction", "write ingress, egress or both", func(v value) bool { return v.Root().Count("ingress|egress") == 0 })

func networkPolicy() handler {
	const peer, port = "ingress|egress.*.from|to.*", "ingress|egress.*.ports.*"
	return handler{
		about: describe("networkpolicy", "a NetworkPolicy for the pods, with rules as written", property.Fields{
			"name": nameField, "target": targetField,
			"ingress": property.Of[[]networkingv1.NetworkPolicyIngressRule]("who may connect to the pods; an empty list allows nobody"),
			"egress":  property.Of[[]networkingv1.NetworkPolicyEgressRule]("where the pods may connect to; an empty list allows nothing"),
		}),
		lints: slices.Concat(manifest.BlockLints(peer+".ipBlock"), []compose.Lint{
			directionLint, lint.Required(peer + ".ipBlock.cidr"), manifest.PortLint(port + ".port|endPort"), lint.Enum(port+".protocol", "TCP", "UDP", "SCTP"),
			lint.Rule(port+".endPort", "a range needs a first port that is not above its end", "set port to a number", func(v value) bool { return v.Sibling("port").Int(1<<16) > v.Int(0) }),
			lint.Rule(peer, "a peer is either selectors or an ipBlock", "write podSelector and namespaceSelector, one of them, or ipBlock alone",
				func(v value) bool { return v.Has("ipBlock") == (v.Count("podSelector|namespaceSelector") > 0) }),
			lint.Rule(peer+".podSelector|namespaceSelector", "this is not a valid label selector", "check its labels, operators and values", func(v value) bool {
				var selector metav1.LabelSelector
				v.Decode(&selector)
				_, err := metav1.LabelSelectorAsSelector(&selector)
				return err != nil
			}),
		}),
		apply: func(c *call) {
			p, ok := c.findPods()
			if !ok {
				return
			}
			var types []any
			for _, direction := range c.Select("ingress|egress") {
				types = append(types, map[string]string{"ingress": "Ingress", "egress": "Egress"}[direction.Key()])
			}
			spec := c.pick("ingress", "egress")
			spec["podSelector"], spec["policyTypes"] = manifest.Selector(p.EnsureSelector()), types
			c.create("networking.k8s.io/v1", "NetworkPolicy", c.objectName("networkpolicy"), tree{"spec": spec})
		},
	}
}

func ciliumNetworkPolicy() handler {
	return handler{
		about: describe("cilium-networkpolicy", "a CiliumNetworkPolicy; needs its CustomResourceDefinition", property.Fields{
			"name": nameField, "target": targetField,
			"endpointSelector": property.Of[metav1.LabelSelector]("the pods; defaults to those of the component"),
			"ingress":          property.Of[[]tree]("ingress rules of Cilium"),
			"egress":           property.Of[[]tree]("egress rules of Cilium"),
		}),
		lints: []compose.Lint{directionLint},
		apply: func(c *call) {
			spec := c.pick("endpointSelector", "ingress", "egress")
			if !c.Has("endpointSelector") {
				p, ok := c.findPods()
				if !ok {
					return
				}
				spec["endpointSelector"] = manifest.Selector(p.EnsureSelector())
			}
			// The API server drops a misspelt field, which widens the rule.
			c.create("cilium.io/v2", "CiliumNetworkPolicy", c.objectName("cilium"), tree{"spec": spec}).NeedsDefinition = true
		},
	}
}
