// Package v1alpha1 holds [SecretClass], and the blocks by which other kinds refer to one.
//
// +kubebuilder:object:generate=true
// +groupName=secrets.kubedoop.dev
package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// GroupVersion is the API group and version of this package.
var GroupVersion = schema.GroupVersion{Group: "secrets.kubedoop.dev", Version: "v1alpha1"}

// AddToScheme adds the types of this package to a scheme.
func AddToScheme(scheme *runtime.Scheme) error {
	scheme.AddKnownTypes(GroupVersion, &SecretClass{}, &SecretClassList{})
	metav1.AddToGroupVersion(scheme, GroupVersion)
	return nil
}

// SecretClass says where the files of secret volumes come from.
//
// +kubebuilder:object:root=true
// +kubebuilder:resource:scope=Cluster
type SecretClass struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec SecretClassSpec `json:"spec"`
}

// SecretClassList is a list of [SecretClass].
//
// +kubebuilder:object:root=true
type SecretClassList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []SecretClass `json:"items"`
}

// SecretClassSpec has the fields that operators and plane read. The platform's driver knows more.
type SecretClassSpec struct {
	Backend Backend `json:"backend"`
}

// Backend is the source of the files.
// +kubebuilder:validation:ExactlyOneOf=autoTls;k8sSearch;kerberosKeytab
type Backend struct {
	AutoTLS        *AutoTLS              `json:"autoTls,omitempty"`
	K8sSearch      *K8sSearch            `json:"k8sSearch,omitempty"`
	KerberosKeytab *runtime.RawExtension `json:"kerberosKeytab,omitempty"`
}

// AutoTLS issues a certificate for each pod.
type AutoTLS struct {
	CA CA `json:"ca"`

	// No certificate is valid for longer.
	// +kubebuilder:default="360h"
	// +kubebuilder:validation:Pattern=`^([0-9]+(\.[0-9]+)?(s|m|h))+$`
	MaxCertificateLifetime string `json:"maxCertificateLifeTime,omitempty"`
}

// CA is a certificate authority.
type CA struct {
	// It has pairs of keys that end in .crt and .key.
	Secret SecretReference `json:"secret"`

	// Whether the driver creates the Secret.
	AutoGenerate bool `json:"autoGenerate,omitempty"`
}

// SecretReference names a Secret.
type SecretReference struct {
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
	Name string `json:"name"`

	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
	Namespace string `json:"namespace"`
}

// K8sSearch mounts a Secret whose label secrets.kubedoop.dev/class is the name of the class.
type K8sSearch struct {
	SearchNamespace SearchNamespace `json:"searchNamespace"`
}

// SearchNamespace is a fixed namespace, or that of the pod.
// +kubebuilder:validation:ExactlyOneOf=name;pod
type SearchNamespace struct {
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
	Name string `json:"name,omitempty"`

	Pod *Empty `json:"pod,omitempty"`
}

// Empty is a choice without settings.
type Empty struct{}

// Credentials are the files that a SecretClass gives to a pod.
type Credentials struct {
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
	SecretClass string `json:"secretClass"`

	// +optional
	Scope Scope `json:"scope,omitzero"`
}

// Scope says whom a secret identifies. It chooses the names in a certificate, or among Secrets.
type Scope struct {
	Node bool `json:"node,omitempty"`
	Pod  bool `json:"pod,omitempty"`

	// Names of Services.
	// +kubebuilder:validation:items:Pattern=`^[^,=]+$`
	// +listType=atomic
	Services []string `json:"services,omitempty"`

	// Names of the pod's listener volumes.
	// +kubebuilder:validation:items:Pattern=`^[^,=]+$`
	// +listType=atomic
	ListenerVolumes []string `json:"listenerVolumes,omitempty"`
}

// TLS encrypts a connection.
type TLS struct {
	// By default the client trusts public authorities.
	Verification *Verification `json:"verification,omitempty"`
}

// Verification says whether the client checks the certificate of the server.
// +kubebuilder:validation:ExactlyOneOf=none;server
type Verification struct {
	None   *Empty              `json:"none,omitempty"`
	Server *ServerVerification `json:"server,omitempty"`
}

// ServerVerification checks the issuer and the name in the certificate.
type ServerVerification struct {
	CACert CACert `json:"caCert"`
}

// CACert is the ca.crt of a SecretClass, or the public authorities.
// +kubebuilder:validation:ExactlyOneOf=secretClass;webPki
type CACert struct {
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
	SecretClass string `json:"secretClass,omitempty"`

	WebPKI *Empty `json:"webPki,omitempty"`
}
