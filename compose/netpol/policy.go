package netpol

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/internal/manifest"
	"github.com/armature-go/armature/compose/lint"
)

// writer keeps the selectors, peers and ports that the policies of an application share. As copies
// they would take a fifth of the memory of a large build.
type writer map[string]tree

// share returns the first part that had the key.
func (w writer) share(key string, part tree) tree {
	if w[key] == nil {
		w[key] = part
	}
	return w[key]
}

func (w writer) writeSelector(set labels.Set) tree {
	return w.share("selector "+set.String(), manifest.Selector(set))
}

// writePolicies returns the policies of the isolated nodes, by component.
func (n *network) writePolicies() map[string][]*compose.Object {
	all, w := map[string][]*compose.Object{}, writer{}
	for _, d := range n.nodes {
		add := func(suffix, direction string, rules []any) {
			all[d.component.Name] = append(all[d.component.Name], w.newPolicy(d, suffix, direction, rules))
		}
		routes := slices.DeleteFunc(slices.Clone(d.in.edges), func(e edge) bool { return e.role != compose.FlowRoute })
		others := slices.DeleteFunc(slices.Clone(d.in.edges), func(e edge) bool { return e.role == compose.FlowRoute })
		if d.in.isolated && len(routes) > 0 {
			add("allow-ingress-traffic", "Ingress", w.writeRules(d, "from", routes))
		}
		if d.in.isolated && len(others) > 0 {
			add("allow-endpoint-ingress", "Ingress", w.writeRules(d, "from", others))
		}
		if d.in.isolated && len(d.in.edges) == 0 && d.pods != nil {
			add("deny-ingress", "Ingress", nil)
		}
		if d.out.isolated {
			add("allow-egress-traffic", "Egress", w.writeRules(d, "to", d.out.edges))
		}
	}
	return all
}

func (w writer) newPolicy(d *node, suffix, direction string, rules []any) *compose.Object {
	spec := tree{"podSelector": w.writeSelector(d.ensureSelector()), "policyTypes": []any{direction}}
	if len(rules) > 0 {
		spec[strings.ToLower(direction)] = rules
	}
	o := manifest.New("networking.k8s.io/v1", "NetworkPolicy", compose.Name(253, d.name, suffix), tree{"spec": spec})
	lint.Of(o.Tree).Get("metadata").Map()["namespace"] = d.namespace
	return o
}

func (d *node) ensureSelector() map[string]string {
	if d.pods != nil {
		return d.pods.EnsureSelector()
	}
	return d.labels
}

// writeRules returns one rule for each peer, since a rule with several gives each the ports of all.
func (w writer) writeRules(d *node, field string, edges []edge) []any {
	byPeer := map[string][]edge{}
	for _, e := range edges {
		key := fmt.Sprint(e.peer.namespace, " ", labels.Set(e.peer.ensureSelector()), e.peer.block)
		byPeer[key] = append(byPeer[key], e)
	}
	var rules []any
	for _, key := range slices.Sorted(maps.Keys(byPeer)) {
		rule := tree{field: []any{w.share("peer "+key+d.namespace, w.writePeer(byPeer[key][0].peer, d.namespace))}}
		if ports := w.writePorts(byPeer[key]); len(ports) > 0 {
			rule["ports"] = ports
		}
		rules = append(rules, rule)
	}
	return rules
}

// writePeer returns the node as a peer of a policy in a namespace.
func (w writer) writePeer(d *node, namespace string) tree {
	if d.block != nil {
		return tree{"ipBlock": maps.Clone(d.block)}
	}
	peer := tree{}
	if selector := d.ensureSelector(); len(selector) > 0 {
		peer["podSelector"] = w.writeSelector(selector)
	}
	if d.namespace == "*" {
		peer["namespaceSelector"] = tree{}
	} else if d.namespace != namespace || len(peer) == 0 {
		peer["namespaceSelector"] = w.writeSelector(map[string]string{corev1.LabelMetadataName: d.namespace})
	}
	return peer
}

// writePorts returns the ports of edges, numbers before names; nil if an edge takes all ports.
func (w writer) writePorts(edges []edge) []any {
	var ports []port
	for _, e := range edges {
		if len(e.ports) == 0 {
			return nil
		}
		ports = append(ports, e.ports...)
	}
	slices.SortFunc(ports, func(a, b port) int {
		return cmp.Or(cmp.Compare(a.number.StrVal, b.number.StrVal), cmp.Compare(a.number.IntVal, b.number.IntVal), cmp.Compare(a.protocol, b.protocol))
	})
	var all []any
	for _, p := range slices.Compact(ports) {
		var number any = int64(p.number.IntVal)
		if p.number.Type == intstr.String {
			number = p.number.StrVal
		}
		all = append(all, w.share("port "+p.protocol+p.number.String(), tree{"port": number, "protocol": p.protocol}))
	}
	return all
}
