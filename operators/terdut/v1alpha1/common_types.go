package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
)

// GroupVersion is the API group and version of this package.
var GroupVersion = schema.GroupVersion{Group: "terdut.ryuvia.com", Version: "v1alpha1"}

// AddToScheme adds the types of this package to a scheme.
func AddToScheme(scheme *runtime.Scheme) error {
	scheme.AddKnownTypes(GroupVersion, &TerdutServer{}, &TerdutServerList{}, &TerdutTeam{}, &TerdutTeamList{}, &TerdutAlertSource{}, &TerdutAlertSourceList{})
	metav1.AddToGroupVersion(scheme, GroupVersion)
	return nil
}

// Duration is a length of time, such as 90s or 1h30m.
// +kubebuilder:validation:Pattern=`^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$`
// +kubebuilder:validation:MaxLength=32
type Duration string

// Topic is the name of an ntfy topic.
// +kubebuilder:validation:Pattern=`^[-_A-Za-z0-9]{0,64}$`
type Topic string

// LocalRef names an object in the same namespace.
type LocalRef struct {
	// +required
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$`
	Name string `json:"name"`
}

// SecretKeyRef names a key of a Secret in the same namespace.
type SecretKeyRef struct {
	// An empty name means that the reference is not set.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^([a-z0-9]([-.a-z0-9]*[a-z0-9])?)?$`
	Name string `json:"name,omitempty"`

	// +kubebuilder:validation:Pattern=`^[-._a-zA-Z0-9]{0,253}$`
	Key string `json:"key,omitempty"`
}

// ServerIdentity identifies the TerdutServer on which something was created.
type ServerIdentity struct {
	Namespace string    `json:"namespace"`
	Name      string    `json:"name"`
	UID       types.UID `json:"uid"`
}
