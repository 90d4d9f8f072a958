package main

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/bench/sample"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/resource"
)

// The numbers of objects of an owner.
const (
	many = 20
	few  = 4
)

// owned are the kinds of the objects.
func owned() []object.Object {
	return []object.Object{
		&corev1.ConfigMap{}, &corev1.Secret{}, &corev1.Service{}, &appsv1.Deployment{}, &appsv1.StatefulSet{}, &policyv1.PodDisruptionBudget{},
	}
}

// part is a few objects of an owner that belong together.
type part struct {
	name      string
	condition string
	configs   []*corev1.ConfigMap
	secrets   []*corev1.Secret
	services  []*corev1.Service
	servers   []*appsv1.Deployment
	stores    []*appsv1.StatefulSet
	budgets   []*policyv1.PodDisruptionBudget
}

// parts are what should exist for an owner, built anew.
func parts(s *stack) []part {
	built.add(s.Spec.Number)
	if s.Spec.Few {
		n := s.Spec.Number
		return []part{
			{name: "settings", condition: "SettingsReady", configs: []*corev1.ConfigMap{config(s, n)}, secrets: []*corev1.Secret{sample.Secret(s.Namespace, n)}},
			{name: "server", condition: "ServerReady", services: []*corev1.Service{sample.Service(s.Namespace, n)}, servers: []*appsv1.Deployment{server(s, n, 0)}},
		}
	}
	settings, network, servers := part{name: "settings", condition: "SettingsReady"}, part{name: "network", condition: "NetworkReady"}, part{name: "server", condition: "ServerReady"}
	for i := range 8 {
		settings.configs = append(settings.configs, config(s, i))
	}
	for i := range 4 {
		network.services = append(network.services, sample.Service(s.Namespace, i))
	}
	for i := range 2 {
		settings.secrets = append(settings.secrets, sample.Secret(s.Namespace, i))
		servers.servers = append(servers.servers, server(s, i, 1))
		servers.stores = append(servers.stores, store(s, i))
		servers.budgets = append(servers.budgets, sample.PodDisruptionBudget(s.Namespace, i))
	}
	return []part{settings, network, servers}
}

// config is a ConfigMap; that of the owner's own number has its value.
func config(s *stack, i int) *corev1.ConfigMap {
	c := sample.ConfigMap(s.Namespace, i)
	if i == s.Spec.Number {
		c.Data["value"] = s.Spec.Value
	}
	return c
}

func server(s *stack, i int, replicas int32) *appsv1.Deployment {
	d := sample.Deployment(s.Namespace, i)
	d.Spec.Replicas = new(replicas)
	return d
}

// store keeps nothing: no volume has to come before its pod.
func store(s *stack, i int) *appsv1.StatefulSet {
	st := sample.StatefulSet(s.Namespace, i)
	st.Spec.Replicas = new(int32(1))
	st.Spec.VolumeClaimTemplates = nil
	st.Spec.Template.Spec.Volumes = append(st.Spec.Template.Spec.Volumes, corev1.Volume{Name: "data", VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}})
	return st
}

// components is the operator's function.
func components(s *stack, _ *resource.Facts) ([]component.Component, error) {
	return componentsOf(s, func(r managed) managed { return r }), nil
}

func independentComponents(s *stack, _ *resource.Facts) ([]component.Component, error) {
	all := componentsOf(s, managed.Independent)
	for i := range all {
		all[i].Independent = true
	}
	return all, nil
}

type managed = *resource.Managed[object.Object]

func componentsOf(s *stack, option func(managed) managed) []component.Component {
	var all []component.Component
	for _, p := range parts(s) {
		c := component.Component{Name: p.name, Condition: p.condition}
		for _, obj := range p.objects() {
			c.Resources = append(c.Resources, option(resource.Manage[object.Object](obj)))
		}
		all = append(all, c)
	}
	return all
}

func (p part) objects() []client.Object {
	return slices.Concat(plain(p.configs), plain(p.secrets), plain(p.services), plain(p.servers), plain(p.stores), plain(p.budgets))
}

// objects is what the operator by hand goes through.
func objects(s *stack) []client.Object {
	var all []client.Object
	for _, p := range parts(s) {
		all = append(all, p.objects()...)
	}
	return all
}

func plain[T client.Object](objects []T) []client.Object {
	var all []client.Object
	for _, obj := range objects {
		all = append(all, obj)
	}
	return all
}
