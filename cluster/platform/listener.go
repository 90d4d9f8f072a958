package platform

import (
	"cmp"
	"errors"
	"net"
	"path"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"

	listenersv1 "github.com/armature-go/armature/api/listeners/v1alpha1"
	"github.com/armature-go/armature/resource"
)

// ListenerVolume exposes a pod, and tells it its address in the files default-address/address and
// default-address/ports/<name>. Name is required, and either Class or Listener.
type ListenerVolume struct {
	Name     string
	Class    string // each pod gets a Listener of this class
	Listener string // the pods share this Listener, whose address outlives them
	Field    string // where the user has named the class, for messages
	BaseDir  string // empty means [ListenerDir]
	Stable   bool   // the claim belongs to the StatefulSet, so that a pod gets the address of its predecessor
}

// Path returns where a container finds a file of the volume.
func (v ListenerVolume) Path(file string) string {
	return path.Join(cmp.Or(v.BaseDir, ListenerDir), v.Name, file)
}

// Mount returns the read-only mount of the volume.
func (v ListenerVolume) Mount() corev1.VolumeMount {
	return corev1.VolumeMount{Name: v.Name, MountPath: v.Path(""), ReadOnly: true}
}

// Claim returns the template of the volume's claims.
func (v ListenerVolume) Claim() (corev1.PersistentVolumeClaim, error) {
	var err error
	switch {
	case (v.Class == "") == (v.Listener == ""):
		err = newVolumeError(v.Name, "it needs either a Class or a Listener")
	case v.Class != "":
		err = ValidateName(v.Field, "ListenerClass", v.Class)
	default:
		err = ValidateName(v.Field, "Listener", v.Listener)
	}
	if err := errors.Join(validateMount(v.Mount()), err); err != nil {
		return corev1.PersistentVolumeClaim{}, err
	}
	return newClaim(v.Name, listenerDriver, "1Mi", map[string]string{"class": v.Class, "listenerName": v.Listener}), nil
}

// wellKnownClasses has the listener classes that work without an object.
var wellKnownClasses = map[string]corev1.ServiceType{
	"cluster-internal":  corev1.ServiceTypeClusterIP,
	"external-unstable": corev1.ServiceTypeNodePort,
	"external-stable":   corev1.ServiceTypeLoadBalancer,
}

// ExposeService gives a Service the type, traffic policy and annotations of a ListenerClass; annotations
// that it has win. It waits for a class that neither exists nor is well known. No class means ClusterIP.
func ExposeService(facts *resource.Facts, service *corev1.Service, field, className string) error {
	service.Spec.Type = cmp.Or(wellKnownClasses[className], corev1.ServiceTypeClusterIP)
	if className == "" {
		return nil
	}
	if err := ValidateName(field, "ListenerClass", className); err != nil {
		return err
	}
	class, err := RequireClass[*listenersv1.ListenerClass](facts, field, "ListenerClass", className)
	switch {
	case err == nil:
		service.Spec.Type, service.Annotations = corev1.ServiceType(class.Spec.ServiceType), labels.Merge(class.Spec.ServiceAnnotations, service.Annotations)
		if service.Spec.Type != corev1.ServiceTypeClusterIP {
			service.Spec.ExternalTrafficPolicy = corev1.ServiceExternalTrafficPolicy(class.Spec.ServiceExternalTrafficPolicy)
		}
	case wellKnownClasses[className] == "":
		return NewMissingError(field, "ListenerClass "+className+" does not exist", "create it, or use cluster-internal, external-unstable or external-stable")
	}
	return nil
}

// ListenerAddresses returns host:port for each address of a Listener, sorted, for the discovery ConfigMap.
// There may be none until a pod runs. The product has to declare the kind.
func ListenerAddresses(facts *resource.Facts, name types.NamespacedName, portName string) []string {
	if !facts.IsServed(&listenersv1.Listener{}) {
		return nil
	}
	listener, exists := resource.Fact[*listenersv1.Listener](facts, name)
	if !exists {
		return nil
	}
	var addresses []string
	for _, ingress := range listener.Status.IngressAddresses {
		if port, ok := ingress.Ports[portName]; ok {
			addresses = append(addresses, net.JoinHostPort(ingress.Address, strconv.Itoa(int(port))))
		}
	}
	slices.Sort(addresses)
	return addresses
}
