package csi

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	applycore "k8s.io/client-go/applyconfigurations/core/v1"
	applymeta "k8s.io/client-go/applyconfigurations/meta/v1"
	"k8s.io/utils/ptr"
)

var (
	listenerKind = schema.GroupVersionKind{Group: listenerDriver, Version: version, Kind: "Listener"}
	applyOptions = metav1.ApplyOptions{FieldManager: "plane-listeners", Force: true}
)

type listenerClass struct {
	ServiceType   corev1.ServiceType                  `json:"serviceType"`
	Annotations   map[string]string                   `json:"serviceAnnotations"`
	TrafficPolicy corev1.ServiceExternalTrafficPolicy `json:"serviceExternalTrafficPolicy"`
	AddressType   string                              `json:"preferredAddressType"`
}

type listenerSpec struct {
	ClassName       string            `json:"className"`
	Selector        map[string]string `json:"extraPodSelectorLabels,omitempty"`
	Ports           []port            `json:"ports"`
	PublishNotReady *bool             `json:"publishNotReadyAddresses,omitempty"`
}

type port struct {
	Name     string          `json:"name"`
	Port     int32           `json:"port"`
	Protocol corev1.Protocol `json:"protocol,omitempty"`
}

type ingress struct {
	Address string           `json:"address"`
	Type    string           `json:"addressType"`
	Ports   map[string]int32 `json:"ports"`
}

func (m mount) publishListener(ctx context.Context) (Files, error) {
	at, err := m.exposePod(ctx)
	if err != nil {
		return nil, err
	}
	files := Files{}
	for _, dir := range []string{"default-address", "addresses/" + at.Address} {
		files[dir+"/address"] = []byte(at.Address)
		for name, number := range at.Ports {
			files[dir+"/ports/"+name] = fmt.Append(nil, number)
		}
	}
	return files, nil
}

// findListenerHost returns the address of another volume of the pod, which may not be mounted yet.
func (m mount) findListenerHost(ctx context.Context, volume string) (string, error) {
	i := slices.IndexFunc(m.pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == volume })
	if i < 0 {
		return "", errors.New("the pod has no such volume")
	}
	claim, err := m.core.PersistentVolumeClaims(m.pod.Namespace).Get(ctx, ClaimName(m.pod, m.pod.Spec.Volumes[i]), metav1.GetOptions{})
	if err != nil {
		return "", err
	}
	if ptr.Deref(claim.Spec.StorageClassName, "") != listenerDriver {
		return "", errors.New("that is no listener volume")
	}
	at, err := mount{m.Drivers, m.pod, claim}.exposePod(ctx)
	return at.Address, err
}

// exposePod puts the pod behind the Service of the claim's Listener, and writes the status of that.
func (m mount) exposePod(ctx context.Context) (ingress, error) {
	listeners, name := m.resource(listenerDriver, "listeners").Namespace(m.pod.Namespace), m.parameter("listenerName")
	if name == "" && m.parameter("class") != "" {
		name = m.claim.Name
		if _, err := listeners.Apply(ctx, name, m.buildPodListener(), applyOptions); err != nil {
			return ingress{}, fmt.Errorf("applying Listener %s: %w", name, err)
		}
	}
	listener, spec, err := readObject[listenerSpec](ctx, listeners, listenerKind.Kind, name)
	if err != nil {
		return ingress{}, err
	}
	_, class, err := readObject[listenerClass](ctx, m.resource(listenerDriver, "listenerclasses"), "ListenerClass", spec.ClassName)
	if err != nil {
		return ingress{}, err
	}
	service, err := m.applyService(ctx, listener, spec, class)
	if err != nil {
		return ingress{}, err
	}
	at, err := m.findIngress(ctx, service, class)
	if err != nil {
		return ingress{}, err
	}
	status := map[string]any{"serviceName": name, "ingressAddresses": []ingress{at}}
	if class.ServiceType == corev1.ServiceTypeNodePort {
		status["nodePorts"] = at.Ports
	}
	_, err = listeners.ApplyStatus(ctx, name, newListener(name, "status", status), applyOptions)
	return at, err
}

func newListener(name, field string, value any) *unstructured.Unstructured {
	listener := &unstructured.Unstructured{Object: map[string]any{field: value}}
	listener.SetGroupVersionKind(listenerKind)
	listener.SetName(name)
	return listener
}

// buildPodListener returns a Listener for the named ports of the pod. It lives as long as the claim.
func (m mount) buildPodListener() *unstructured.Unstructured {
	spec := listenerSpec{ClassName: m.parameter("class"), Ports: []port{}}
	for _, c := range m.pod.Spec.Containers {
		for _, p := range c.Ports {
			if p.Name != "" {
				spec.Ports = append(spec.Ports, port{p.Name, p.ContainerPort, p.Protocol})
			}
		}
	}
	listener := newListener(m.claim.Name, "spec", spec)
	listener.SetOwnerReferences([]metav1.OwnerReference{*metav1.NewControllerRef(m.claim, corev1.SchemeGroupVersion.WithKind("PersistentVolumeClaim"))})
	return listener
}

// applyService applies the Service of a Listener, and gives the pod the label that it selects.
func (m mount) applyService(ctx context.Context, listener metav1.Object, spec listenerSpec, class listenerClass) (*corev1.Service, error) {
	services, name := m.core.Services(m.pod.Namespace), listener.GetName()
	switch live, err := services.Get(ctx, name, metav1.GetOptions{}); {
	case err == nil && !metav1.IsControlledBy(live, listener):
		return nil, fmt.Errorf("the name of Listener %s is that of another Service; rename one of them", name)
	case err != nil && !apierrors.IsNotFound(err):
		return nil, err
	}
	label := listenerDriver + "/mnt." + string(listener.GetUID())
	desired := applycore.ServiceSpec().WithType(class.ServiceType).WithPublishNotReadyAddresses(ptr.Deref(spec.PublishNotReady, true)).
		WithSelector(spec.Selector).WithSelector(map[string]string{label: "true"})
	if class.ServiceType != corev1.ServiceTypeClusterIP {
		desired.WithExternalTrafficPolicy(cmp.Or(class.TrafficPolicy, corev1.ServiceExternalTrafficPolicyLocal))
	}
	for _, p := range spec.Ports {
		desired.WithPorts(applycore.ServicePort().WithName(p.Name).WithPort(p.Port).WithProtocol(cmp.Or(p.Protocol, corev1.ProtocolTCP)))
	}
	owner := applymeta.OwnerReference().WithAPIVersion(listenerKind.GroupVersion().String()).WithKind(listenerKind.Kind).WithName(name).WithUID(listener.GetUID()).WithController(true)
	service, err := services.Apply(ctx, applycore.Service(name, m.pod.Namespace).WithAnnotations(class.Annotations).WithOwnerReferences(owner).WithSpec(desired), applyOptions)
	if err != nil {
		return nil, err
	}
	return service, m.markPod(ctx, "labels", label, "true")
}

func (m mount) findIngress(ctx context.Context, service *corev1.Service, class listenerClass) (at ingress, err error) {
	at = ingress{Address: m.serviceHost(service.Name), Type: "Hostname", Ports: map[string]int32{}}
	for _, p := range service.Spec.Ports {
		at.Ports[p.Name] = p.Port
	}
	switch balancers := service.Status.LoadBalancer.Ingress; {
	case class.ServiceType == corev1.ServiceTypeNodePort:
		for _, p := range service.Spec.Ports {
			at.Ports[p.Name] = p.NodePort
		}
		at.Address, err = m.readNodeIP(ctx)
	case len(balancers) > 0:
		at.Address = cmp.Or(balancers[0].IP, balancers[0].Hostname)
	case class.ServiceType == corev1.ServiceTypeLoadBalancer:
		err = fmt.Errorf("waiting for the address of Service %s; plane gives one only with --load-balancer", service.Name)
	case class.AddressType == "IP":
		at.Address = service.Spec.ClusterIP
	}
	if net.ParseIP(at.Address) != nil {
		at.Type = "IP"
	}
	return at, err
}
