package netpol

import (
	"cmp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/labels"
	runtimeschema "k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/lint"
	"github.com/armature-go/armature/schema"
)

// network is the graph of one application.
type network struct {
	entry    *compose.Entry // nil if the application has none
	settings value          // its properties
	peers    value          // of the profile

	objects  []*compose.Object
	byName   map[objectKey]*compose.Object
	owners   map[*compose.Object]*compose.Component
	nodes    []*node // that can get policies
	podsOf   map[*compose.Object][]*node
	services map[[2]string]*service // by namespace and name
	secrets  map[[2]string]*node    // whom the readers of a Secret connect to
	backends map[[2]string]*node    // the pods of Services outside of the application
	problems schema.Problems
}

type objectKey struct {
	kind            runtimeschema.GroupKind
	namespace, name string
}

// node is one end of connections: pods of the application, other pods, or a block of addresses.
type node struct {
	name      string // for policies and messages
	namespace string
	labels    map[string]string
	block     tree   // an ipBlock
	ports     []port // that it declares

	component *compose.Component // that gets its policies; nil if it gets none
	pods      *compose.Pods      // nil outside of the application
	in, out   side
}

// side has the connections of a node in one direction.
type side struct {
	isolated bool
	edges    []edge
	unknown  []unknownPeer // errors if it is isolated
}

// unknownPeer is a peer that an object needs and the profile lacks.
type unknownPeer struct {
	object *compose.Object
	name   string
}

// edge is a connection with another node.
type edge struct {
	peer  *node
	ports []port // empty means all
	role  compose.FlowRole
}

type port struct {
	number   intstr.IntOrString
	protocol string
}

func newPort(number, protocol string) port {
	return port{intstr.Parse(number), cmp.Or(protocol, "TCP")}
}

// service is a Service of the application, or one that an operator creates for it.
type service struct {
	nodes    []*node
	ports    map[string][]port // of the pods, by the number and by the name of the Service's port; "" has all
	headless bool
}

func (s *service) addPort(target port, keys ...string) {
	for _, key := range slices.Compact(append(keys, "")) {
		s.ports[key] = append(s.ports[key], target)
	}
}

func newNetwork(in compose.Synthesis) *network {
	n := &network{
		peers:  lint.Of(in.Rendering).Get("peers"),
		byName: map[objectKey]*compose.Object{}, owners: map[*compose.Object]*compose.Component{}, podsOf: map[*compose.Object][]*node{},
		services: map[[2]string]*service{}, secrets: map[[2]string]*node{}, backends: map[[2]string]*node{},
	}
	if len(in.Entries) > 0 {
		n.entry, n.settings = &in.Entries[0], lint.Of(in.Entries[0].Properties)
	}
	for _, c := range in.Components {
		for _, o := range c.Objects {
			n.objects = append(n.objects, o)
			n.byName[objectKey{o.GVK().GroupKind(), o.Namespace(), o.Name()}], n.owners[o] = o, &c.Component
		}
		for _, pods := range in.Pods(c) {
			if pods.Object.Namespace() != "" {
				n.addPods(&c.Component, &pods)
			}
		}
	}
	n.addServices()
	return n
}

func (n *network) addPods(c *compose.Component, pods *compose.Pods) {
	o := pods.Object
	added := &node{name: pods.Name, namespace: o.Namespace(), labels: pods.Labels(), component: c, pods: pods}
	added.in.isolated = n.entry != nil
	added.out.isolated = n.entry != nil && !n.settings.Get("egress").Is("false")
	n.nodes, n.podsOf[o] = append(n.nodes, added), append(n.podsOf[o], added)
	s := &service{nodes: []*node{added}, ports: map[string][]port{}}
	for _, number := range pods.Access.Ports {
		p := port{intstr.FromInt32(number), "TCP"}
		added.ports = append(added.ports, p)
		s.addPort(p, p.number.String())
	}
	for _, endpoint := range o.Endpoints {
		for _, number := range endpoint.Ports {
			added.ports = append(added.ports, port{intstr.FromInt32(number), "TCP"})
		}
	}
	for _, suffix := range pods.Access.Services {
		n.services[[2]string{o.Namespace(), o.Name() + suffix}] = s
	}
	for _, suffix := range pods.Access.Secrets {
		n.secrets[[2]string{o.Namespace(), o.Name() + suffix}] = added
	}
}

// addServices adds the Services among the objects, and declares their ports on the pods that they select.
func (n *network) addServices() {
	for _, o := range n.objects {
		if o.GVK().GroupKind().String() != "Service" {
			continue
		}
		spec := lint.Of(o.Tree).Get("spec")
		s := &service{ports: map[string][]port{}, headless: spec.Get("clusterIP").Is("None")}
		for _, p := range spec.Select("ports.*") {
			number := p.Get("port").Text()
			s.addPort(newPort(cmp.Or(p.Get("targetPort").Text(), number), p.Get("protocol").Text()), number, p.Get("name").Text())
		}
		selector := labels.ValidatedSetSelector(spec.Get("selector").Strings())
		for _, pods := range n.nodes {
			if !selector.Empty() && pods.namespace == o.Namespace() && selector.Matches(labels.Set(pods.labels)) {
				s.nodes, pods.ports = append(s.nodes, pods), append(pods.ports, s.ports[""]...)
			}
		}
		if len(s.nodes) > 0 {
			n.services[[2]string{o.Namespace(), o.Name()}] = s
		}
	}
}

// findService returns the Service that a DNS name means in a namespace, or nil.
func (n *network) findService(namespace, host string) *service {
	host, _, _ = strings.Cut(host+".", ".svc.")
	host = strings.TrimSuffix(host, ".")
	lookup := func(host string) *service {
		name, qualifier, _ := strings.Cut(host, ".")
		return n.services[[2]string{cmp.Or(qualifier, namespace), name}]
	}
	if s := lookup(host); s != nil {
		return s
	}
	_, rest, _ := strings.Cut(host, ".") // the name of one pod
	if s := lookup(rest); s != nil && s.headless {
		return s
	}
	return nil
}

// findObject returns an object of the application, or nil.
func (n *network) findObject(namespace string, kind runtimeschema.GroupKind, name string) tree {
	if o := n.byName[objectKey{kind, namespace, name}]; o != nil {
		return o.Tree
	}
	return nil
}

// podSpec returns the pod spec of a node, which may be absent.
func (d *node) podSpec() value {
	if d.pods == nil || d.pods.Spec == nil {
		return value{}
	}
	return lint.Of(d.pods.Object.Tree).At(d.pods.Spec)
}

// namedPorts returns the numbers of the ports in the pod template, by name.
func (d *node) namedPorts() map[string]int32 {
	all := map[string]int32{}
	for _, p := range d.podSpec().Select("containers|initContainers.*.ports.*") {
		all[p.Get("name").Text()] = int32(p.Get("containerPort").Int(0))
	}
	return all
}

// numbered returns ports with numbers instead of the names that the node knows.
func (d *node) numbered(ports []port) []port {
	ports = slices.Clone(ports)
	for i, p := range ports {
		if p.number.Type == intstr.String {
			if number, ok := d.namedPorts()[p.number.StrVal]; ok {
				ports[i].number = intstr.FromInt32(number)
			}
		}
	}
	return ports
}

// hasFixedPorts reports whether the profile lists the ports of a peer.
func (d *node) hasFixedPorts() bool { return d.pods == nil && len(d.ports) > 0 }

// connect adds edges. Without ports they lead to those that each target declares; pods of the
// application that declare none get no edge. It reports whether there was such a target.
func connect(sources, targets []*node, ports []port, role compose.FlowRole) (connected bool) {
	for _, to := range targets {
		open := ports
		if len(open) == 0 || to.hasFixedPorts() {
			open = to.ports
		}
		if len(open) == 0 && to.pods != nil {
			continue
		}
		open, connected = to.numbered(open), true
		for _, from := range sources {
			from.out.edges = append(from.out.edges, edge{to, open, role})
			to.in.edges = append(to.in.edges, edge{from, open, role})
		}
	}
	return connected
}
