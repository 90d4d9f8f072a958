package netpol

import (
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/lint"
	"github.com/armature-go/armature/schema"
)

func isPolicy(o *compose.Object) bool {
	return o.GVK().GroupKind().String() == "NetworkPolicy.networking.k8s.io"
}

func isTraitPolicy(o *compose.Object) bool { return o.Origin.Trait != "" && isPolicy(o) }

// policySet has network policies as objects and decoded, in the same order.
type policySet struct {
	objects []*compose.Object
	decoded []networkingv1.NetworkPolicy
}

func (s *policySet) add(objects []*compose.Object) {
	for _, o := range objects {
		if !isPolicy(o) {
			continue
		}
		var p networkingv1.NetworkPolicy
		if lint.Of(o.Tree).Decode(&p) {
			assumeNamespaceLabels(p.Spec)
			s.objects, s.decoded = append(s.objects, o), append(s.decoded, p)
		}
	}
}

// assumeNamespaceLabels removes conditions on the labels of namespaces, which a build cannot know.
func assumeNamespaceLabels(spec networkingv1.NetworkPolicySpec) {
	var peers []networkingv1.NetworkPolicyPeer
	for _, r := range spec.Ingress {
		peers = append(peers, r.From...)
	}
	for _, r := range spec.Egress {
		peers = append(peers, r.To...)
	}
	for _, peer := range peers {
		if s := peer.NamespaceSelector; s != nil {
			maps.DeleteFunc(s.MatchLabels, func(key, _ string) bool { return key != corev1.LabelMetadataName })
			s.MatchExpressions = slices.DeleteFunc(s.MatchExpressions, func(r metav1.LabelSelectorRequirement) bool { return r.Key != corev1.LabelMetadataName })
		}
	}
}

// closedBy returns the policies that isolate a node, and whether they open one of its declared ports.
func (s *policySet) closedBy(d *node) (isolating []int, open bool) {
	isolating, rules := findRules(s.decoded, networkingv1.PolicyTypeIngress, d.host())
	return isolating, slices.ContainsFunc(d.numbered(d.ports), func(p port) bool {
		return slices.ContainsFunc(rules, func(r rule) bool { return r.matchesPort(newPacket(d, d, p)) })
	})
}

func (d *node) host() Host {
	if d.pods == nil {
		return Host{Namespace: d.namespace, Labels: d.labels}
	}
	return Host{Namespace: d.namespace, Labels: d.pods.Labels(), Ports: d.namedPorts()}
}

func newPacket(from, to *node, p port) Packet {
	return Packet{From: from.host(), To: to.host(), Port: p.number.IntVal, Protocol: corev1.Protocol(p.protocol)}
}

// checkReachable reports endpoints and connections that the entry or a trait cuts off.
func (n *network) checkReachable(synthesized map[string][]*compose.Object) {
	c := cutOffCheck{found: map[int]schema.Problem{}}
	c.add(n.objects)
	if n.entry != nil {
		n.checkClients(&c.policySet)
	}
	if n.problems.Failed() || !slices.ContainsFunc(c.objects, isTraitPolicy) {
		return
	}
	for _, objects := range synthesized {
		c.add(objects)
	}
	for _, d := range n.nodes {
		c.checkNode(d)
	}
	for i, p := range c.found {
		n.problems = append(n.problems, c.objects[i].Locate(p))
	}
}

// checkClients reports authored components whose endpoints nobody else may connect to.
func (n *network) checkClients(authored *policySet) {
	reached := map[string]bool{}
	for _, d := range n.nodes {
		used := slices.ContainsFunc(d.in.edges, func(e edge) bool { return e.role == compose.FlowClient || e.role == compose.FlowRoute })
		if !used {
			_, used = authored.closedBy(d)
		}
		reached[d.authoredName()] = reached[d.authoredName()] || used
	}
	for _, d := range n.nodes {
		if name := d.authoredName(); d.declaresEndpoint() && !reached[name] {
			reached[name] = true
			n.reportEntry(schema.NetworkCutOff, nil, fmt.Sprintf("nobody could connect to %s, which declares port %s", name, d.ports[0].number.String()),
				fmt.Sprintf("add {from: <component or peer>, to: %s} to allow, or give it a route", name))
		}
	}
}

func (d *node) authoredName() string {
	if d.component.Origin.Component == "" { // a rule for documents made it
		return d.component.Name
	}
	return d.component.Origin.Component
}

func (d *node) declaresEndpoint() bool { return d.pods != nil && len(d.ports) > 0 }

// cutOffCheck finds at most one problem for each policy of a trait.
type cutOffCheck struct {
	policySet

	found map[int]schema.Problem
}

func (c *cutOffCheck) checkNode(d *node) {
	if isolating, open := c.closedBy(d); d.declaresEndpoint() && !open {
		c.blame(isolating, schema.Problem{
			Path: schema.At("spec", "ingress"), Hint: "add a rule for this port",
			Message: fmt.Sprintf("the policy lets nobody connect to %s, which declares port %s", d.name, d.ports[0].number.String()),
		})
	}
	for _, e := range d.in.edges {
		c.checkEdge(e.peer, d, e)
	}
	for _, e := range d.out.edges {
		c.checkEdge(d, e.peer, e)
	}
}

// checkEdge reports a connection of which no port is open. That is an error only between two pod
// templates of the application: other pods may have more labels, and policies of their own.
func (c *cutOffCheck) checkEdge(from, to *node, e edge) {
	open := func(p port) bool { return p.number.IntVal == 0 || Allows(c.decoded, newPacket(from, to, p)) }
	if len(e.ports) == 0 || from.block != nil || to.block != nil || slices.ContainsFunc(e.ports, open) {
		return
	}
	p := schema.Problem{
		Severity: schema.SeverityWarning, Hint: "add a rule for it, or a policy entry of type network, which derives the rules",
		Message: fmt.Sprintf("the policy blocks the connection from %s to port %s of %s", from.name, e.ports[0].number.String(), to.name),
	}
	if from.podSpec().IsSet() && to.pods != nil && e.role == compose.FlowClient {
		p.Severity = schema.SeverityError
	}
	c.blame(findBlockers(c.decoded, newPacket(from, to, e.ports[0])), p)
}

// blame notes a problem for the first of the policies that a trait has made.
func (c *cutOffCheck) blame(policies []int, p schema.Problem) {
	p.Code = schema.NetworkCutOff
	first := slices.IndexFunc(policies, func(i int) bool { return isTraitPolicy(c.objects[i]) })
	if first < 0 {
		return
	}
	if old, ok := c.found[policies[first]]; !ok || old.Severity != schema.SeverityError && p.Severity == schema.SeverityError {
		c.found[policies[first]] = p
	}
}
