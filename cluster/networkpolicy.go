package cluster

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/armature-go/armature/api/cluster/v1alpha1"
	"github.com/armature-go/armature/condition"
)

// addNetworkPolicy restricts who connects to the pods of the group, if the spec asks for that.
func (g *groupBuilder[T, C]) addNetworkPolicy() error {
	spec := g.spec.NetworkPolicy
	if spec == nil {
		return nil
	}
	trusted, trustedErr := convertPeers("trusted", spec.Trusted)
	clients, clientsErr := convertPeers("clients", spec.Clients)
	if err := errors.Join(trustedErr, clientsErr); err != nil {
		return err
	}
	if len(clients) == 0 {
		clients = []networkingv1.NetworkPolicyPeer{{PodSelector: &metav1.LabelSelector{}}}
	}
	members := networkingv1.NetworkPolicyPeer{PodSelector: &metav1.LabelSelector{MatchLabels: g.selector(groupID{})}}
	rules := []networkingv1.NetworkPolicyIngressRule{{From: append(trusted, members)}}
	var ports []networkingv1.NetworkPolicyPort
	for _, p := range g.clientPorts() {
		ports = append(ports, networkingv1.NetworkPolicyPort{Protocol: new(cmp.Or(p.Protocol, corev1.ProtocolTCP)), Port: new(intstr.FromInt32(p.ContainerPort))})
	}
	if len(ports) > 0 && !g.role.Internal { // a rule without ports would open all of them
		rules = append(rules, networkingv1.NetworkPolicyIngressRule{From: clients, Ports: ports})
	}
	_, err := g.add(&networkingv1.NetworkPolicy{
		ObjectMeta: metav1.ObjectMeta{Name: g.objectName(g.id)},
		Spec: networkingv1.NetworkPolicySpec{
			PodSelector: metav1.LabelSelector{MatchLabels: g.selector(g.id)}, PolicyTypes: []networkingv1.PolicyType{networkingv1.PolicyTypeIngress}, Ingress: rules,
		},
	})
	return err
}

func convertPeers(field string, peers []v1alpha1.NetworkPeer) ([]networkingv1.NetworkPolicyPeer, error) {
	var converted []networkingv1.NetworkPolicyPeer
	for i, p := range peers {
		if problem := findPeerProblem(p); problem != "" {
			return nil, &condition.InvalidError{Field: fmt.Sprintf("spec.networkPolicy.%s[%d]", field, i), Problem: problem}
		}
		peer := networkingv1.NetworkPolicyPeer{NamespaceSelector: p.NamespaceSelector, PodSelector: p.PodSelector}
		if p.CIDR != "" {
			peer.IPBlock = &networkingv1.IPBlock{CIDR: p.CIDR}
		}
		converted = append(converted, peer)
	}
	return converted, nil
}

func findPeerProblem(p v1alpha1.NetworkPeer) string {
	if (p.CIDR == "") == (p.NamespaceSelector == nil && p.PodSelector == nil) {
		return "set either cidr or selectors"
	}
	if prefix, err := netip.ParsePrefix(p.CIDR); p.CIDR != "" && (err != nil || prefix != prefix.Masked()) {
		return "cidr is not a range of addresses; write one such as 192.0.2.0/24"
	}
	for _, selector := range []*metav1.LabelSelector{p.NamespaceSelector, p.PodSelector} {
		if _, err := metav1.LabelSelectorAsSelector(selector); err != nil {
			return "a selector is not valid; check its keys, operators and values"
		}
	}
	return ""
}
