package netpol

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/labels"
	runtimeschema "k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/internal/manifest"
	"github.com/armature-go/armature/schema"
)

func (n *network) report(o *compose.Object, code schema.Code, at schema.Path, message, hint string) {
	n.problems = append(n.problems, o.Locate(schema.Problem{Code: code, Path: at, Message: message, Hint: hint}))
}

func (n *network) reportEntry(code schema.Code, at schema.Path, message, hint string) {
	n.problems = append(n.problems, n.entry.Locate(schema.Problem{Code: code, Path: at, Message: message, Hint: hint}))
}

func isSelf(p compose.Peer) bool { return p.Host+p.Name+p.Namespace == "" && len(p.Labels) == 0 }

// addPlatformFlows adds the flows of the options.
func (n *network) addPlatformFlows(o Options) {
	if o.Flows == nil {
		return
	}
	for _, pods := range n.nodes {
		for _, f := range o.Flows(pods.component.Origin) {
			own, other, direction := f.To, f.From, &pods.in
			if isSelf(f.From) {
				own, other, direction = f.From, f.To, &pods.out
			}
			if !isSelf(own) || other.Namespace == "" || len(other.Labels) == 0 || f.Port == "" && isSelf(f.From) {
				n.report(pods.pods.Object, schema.ValueInvalid, nil, "the platform supplies an incomplete flow for this component", "give its peer a namespace and labels, and an outgoing flow a port")
				continue
			}
			direction.isolated = true
			n.addFlow(pods.pods.Object, f)
		}
	}
}

// addDeclaredFlows adds the flows of objects and of their kinds, and DNS for all pods.
func (n *network) addDeclaredFlows() {
	for _, o := range n.objects {
		flows, pods := o.Flows, n.podsOf[o]
		if len(pods) > 0 && pods[0].pods.Access.Flows != nil {
			find := func(kind runtimeschema.GroupKind, name string) tree { return n.findObject(o.Namespace(), kind, name) }
			flows = slices.Concat(flows, pods[0].pods.Access.Flows(o.Tree, find))
		}
		for _, f := range flows {
			n.addFlow(o, f)
		}
	}
	dns, ok := n.profilePeer(compose.PeerDNS)
	if !ok {
		dns = []*node{{name: compose.PeerDNS, namespace: "kube-system", labels: map[string]string{"k8s-app": "kube-dns"}}}
	}
	for _, server := range dns {
		if len(server.ports) == 0 {
			server.ports = []port{newPort("53", "UDP"), newPort("53", "TCP")}
		}
	}
	connect(n.nodes, dns, nil, compose.FlowOperation)
}

func (n *network) addFlow(o *compose.Object, f compose.Flow) {
	sources, found := n.resolvePeer(o, f.From)
	targets, ports := n.resolveTarget(o, f)
	for _, to := range targets {
		if !found && f.Role != compose.FlowOptional {
			to.in.unknown = append(to.in.unknown, unknownPeer{o, f.From.Name})
		}
		to.in.isolated = to.in.isolated || f.Role == compose.FlowRoute && f.From.Name == ""
	}
	connect(sources, targets, ports, f.Role)
}

// resolveTarget returns the nodes and ports that a flow leads to.
func (n *network) resolveTarget(o *compose.Object, f compose.Flow) (targets []*node, ports []port) {
	if s := n.findService(o.Namespace(), f.To.Host); s != nil {
		if len(s.ports[f.Port]) == 0 {
			known := slices.DeleteFunc(slices.Sorted(maps.Keys(s.ports)), func(key string) bool { return key == "" })
			n.report(o, schema.ValueInvalid, f.At, fmt.Sprintf("Service %s has no port %s", f.To.Host, f.Port), "its ports are: "+strings.Join(known, ", "))
		}
		return s.nodes, s.ports[f.Port]
	}
	if f.Port != "" {
		ports = []port{newPort(f.Port, "TCP")}
	}
	if f.Role == compose.FlowRoute {
		return n.addBackend(o, f), ports
	}
	targets, found := n.resolvePeer(o, f.To)
	for _, from := range n.podsOf[o] {
		if !found && f.Role != compose.FlowOptional {
			from.out.unknown = append(from.out.unknown, unknownPeer{o, f.To.Name})
		}
	}
	return targets, ports
}

// checkPeers reports the flows of isolated pods that lead to peers without an address.
func (n *network) checkPeers() {
	for _, d := range n.nodes {
		for _, s := range []side{d.in, d.out} {
			if !s.isolated {
				continue
			}
			for _, peer := range s.unknown {
				n.report(peer.object, schema.CapabilityMissing, nil, fmt.Sprintf("the network policies need the address of the peer %s, which no profile has", peer.name),
					fmt.Sprintf("add %q with a namespace or a cidr to capabilities.network.rendering.peers in the profile", peer.name))
			}
		}
	}
}

// addBackend returns the pods of a Service outside of the application, if the route selects them.
func (n *network) addBackend(route *compose.Object, f compose.Flow) []*node {
	if len(f.To.Labels) == 0 {
		return nil
	}
	key := [2]string{route.Namespace(), f.To.Host}
	backend := n.backends[key]
	if backend == nil {
		backend = &node{name: f.To.Host, namespace: route.Namespace(), labels: f.To.Labels, component: n.owners[route], in: side{isolated: n.entry != nil}}
		n.backends[key], n.nodes = backend, append(n.nodes, backend)
	}
	if !maps.Equal(backend.labels, f.To.Labels) {
		n.report(route, schema.ObjectClaim, f.At.Field("backendSelector"),
			fmt.Sprintf("another route selects the pods of Service %s with %s", f.To.Host, labels.Set(backend.labels)), "use the same backendSelector in both")
	}
	return []*node{backend}
}

func (n *network) resolvePeer(o *compose.Object, p compose.Peer) (_ []*node, found bool) {
	if isSelf(p) {
		return n.podsOf[o], true
	}
	if ip, err := netip.ParseAddr(p.Host); err == nil {
		return []*node{{name: p.Host, block: tree{"cidr": netip.PrefixFrom(ip, ip.BitLen()).String()}}}, true
	}
	if nodes, ok := n.profilePeer(p.Name); ok || p.Namespace == "" && len(p.Labels) == 0 {
		return nodes, ok
	}
	namespace := cmp.Or(p.Namespace, o.Namespace())
	return []*node{{name: cmp.Or(p.Name, "namespace "+namespace), namespace: namespace, labels: p.Labels}}, true
}

// profilePeer returns the addresses of a peer. One with none needs no rules.
func (n *network) profilePeer(name string) (nodes []*node, found bool) {
	peer := n.peers.Field(name)
	for _, address := range peer.Select("*") {
		d := &node{name: name, namespace: address.Get("namespace").Text(), labels: address.Get("podSelector.matchLabels").Strings(), ports: readPorts(address)}
		if address.Has("cidr") {
			d.block = manifest.Pick(address.Map(), "cidr", "except")
		}
		nodes = append(nodes, d)
	}
	return nodes, peer.IsSet()
}

func readPorts(v value) []port {
	var ports []port
	for _, p := range v.Select("ports.*") {
		ports = append(ports, newPort(p.Get("port").Text(), p.Get("protocol").Text()))
	}
	return ports
}

// addAllowed adds the connections that the entry lists.
func (n *network) addAllowed() {
	for _, item := range n.settings.Select("allow.*") {
		sources, targets, ports := n.resolveName(item.At(schema.At("from"))), n.resolveName(item.At(schema.At("to"))), readPorts(item)
		if len(sources) == 0 || len(targets) == 0 {
			continue
		}
		switch {
		case sources[0].pods == nil && targets[0].pods == nil:
			n.reportEntry(schema.ValueInvalid, item.Path(), "neither end is a component of the application", "remove the item")
		case len(ports) > 0 && slices.ContainsFunc(targets, (*node).hasFixedPorts):
			n.reportEntry(schema.FieldReserved, item.Path().Field("ports"), "the profile sets the ports of "+targets[0].name, "remove ports")
		case !connect(sources, targets, ports, compose.FlowClient):
			n.reportEntry(schema.FieldRequired, item.Path().Field("ports"), item.Get("to").Text()+" declares no endpoint", "list the ports")
		}
	}
}

// resolveName returns the pods of a component and of those that rules have made from it, or a peer.
func (n *network) resolveName(name value) []*node {
	var nodes []*node
	known := slices.Collect(maps.Keys(n.peers.Map()))
	for _, d := range n.nodes {
		known = append(known, d.component.Name)
		if d.pods != nil && name.Is(d.component.Name, d.component.Origin.Component) && name.IsSet() {
			nodes = append(nodes, d)
		}
	}
	if len(nodes) > 0 {
		return nodes
	}
	nodes, found := n.profilePeer(name.Text())
	if !found {
		slices.Sort(known)
		n.reportEntry(schema.ValueInvalid, name.Path(), fmt.Sprintf("%q is neither a component with pods nor a peer of the profile", name.Text()), "write one of "+strings.Join(slices.Compact(known), ", "))
	}
	return nodes
}
