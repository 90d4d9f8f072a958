package netpol

import (
	"cmp"
	"net/netip"
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"
)

// Host is a pod, or without a namespace an address outside of the cluster.
type Host struct {
	Namespace       string
	NamespaceLabels map[string]string // besides the one with its name
	Labels          map[string]string
	Ports           map[string]int32 // of its containers, by name
	IP              netip.Addr       // the zero value is in no block
}

// Packet is the first packet of a connection, after a Service has chosen its pod.
type Packet struct {
	From, To Host
	Port     int32
	Protocol corev1.Protocol // empty means TCP
}

// Allows reports whether the policies let a packet leave its source and enter its target.
func Allows(policies []networkingv1.NetworkPolicy, p Packet) bool {
	return len(findBlockers(policies, p)) == 0
}

// findBlockers returns the indexes of the policies that isolate the end at which a packet is dropped.
func findBlockers(policies []networkingv1.NetworkPolicy, p Packet) []int {
	for _, end := range []struct {
		direction   networkingv1.PolicyType
		local, peer Host
	}{{networkingv1.PolicyTypeEgress, p.From, p.To}, {networkingv1.PolicyTypeIngress, p.To, p.From}} {
		isolating, rules := findRules(policies, end.direction, end.local)
		allowed := slices.ContainsFunc(rules, func(r rule) bool { return r.matchesPort(p) && r.matchesPeer(end.local.Namespace, end.peer) })
		if len(isolating) > 0 && !allowed {
			return isolating
		}
	}
	return nil
}

// rule is an ingress or an egress rule.
type rule struct {
	peers []networkingv1.NetworkPolicyPeer
	ports []networkingv1.NetworkPolicyPort
}

// findRules returns the indexes of the policies that isolate a host in a direction, and their rules.
func findRules(policies []networkingv1.NetworkPolicy, direction networkingv1.PolicyType, h Host) (isolating []int, rules []rule) {
	for i := range policies {
		spec := &policies[i].Spec
		implied := len(spec.PolicyTypes) == 0 && (direction == networkingv1.PolicyTypeIngress || len(spec.Egress) > 0)
		if policies[i].Namespace != h.Namespace || !implied && !slices.Contains(spec.PolicyTypes, direction) || !selects(&spec.PodSelector, h.Labels) {
			continue
		}
		isolating = append(isolating, i)
		if direction == networkingv1.PolicyTypeIngress {
			for _, r := range spec.Ingress {
				rules = append(rules, rule{r.From, r.Ports})
			}
			continue
		}
		for _, r := range spec.Egress {
			rules = append(rules, rule{r.To, r.Ports})
		}
	}
	return isolating, rules
}

func (r rule) matchesPort(p Packet) bool {
	return len(r.ports) == 0 || slices.ContainsFunc(r.ports, func(allowed networkingv1.NetworkPolicyPort) bool {
		switch {
		case ptr.Deref(allowed.Protocol, corev1.ProtocolTCP) != cmp.Or(p.Protocol, corev1.ProtocolTCP):
			return false
		case allowed.Port == nil:
			return true
		case allowed.Port.Type == intstr.String:
			return p.To.Ports[allowed.Port.StrVal] == p.Port
		}
		return allowed.Port.IntVal <= p.Port && p.Port <= ptr.Deref(allowed.EndPort, allowed.Port.IntVal)
	})
}

func (r rule) matchesPeer(namespace string, h Host) bool {
	return len(r.peers) == 0 || slices.ContainsFunc(r.peers, func(peer networkingv1.NetworkPolicyPeer) bool {
		switch {
		case peer.IPBlock != nil:
			return h.isIn(peer.IPBlock.CIDR) && !slices.ContainsFunc(peer.IPBlock.Except, h.isIn)
		case h.Namespace == "" || peer.PodSelector != nil && !selects(peer.PodSelector, h.Labels):
			return false
		case peer.NamespaceSelector == nil:
			return h.Namespace == namespace
		}
		return selects(peer.NamespaceSelector, labels.Merge(h.NamespaceLabels, labels.Set{corev1.LabelMetadataName: h.Namespace}))
	})
}

func (h Host) isIn(cidr string) bool {
	block, err := netip.ParsePrefix(cidr)
	return err == nil && block.Contains(h.IP)
}

func selects(selector *metav1.LabelSelector, set labels.Set) bool {
	if !labels.ValidatedSetSelector(selector.MatchLabels).Matches(set) {
		return false
	}
	parsed, err := metav1.LabelSelectorAsSelector(&metav1.LabelSelector{MatchExpressions: selector.MatchExpressions})
	return err == nil && parsed.Matches(set)
}
