// Package v1alpha1 holds the custom resources [S3Connection] and [S3Bucket].
//
// +kubebuilder:object:generate=true
// +groupName=s3.kubedoop.dev
package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	secretsv1 "github.com/armature-go/armature/api/secrets/v1alpha1"
)

// GroupVersion is the API group and version of this package.
var GroupVersion = schema.GroupVersion{Group: "s3.kubedoop.dev", Version: "v1alpha1"}

// AddToScheme adds the types of this package to a scheme.
func AddToScheme(scheme *runtime.Scheme) error {
	scheme.AddKnownTypes(GroupVersion, &S3Connection{}, &S3ConnectionList{}, &S3Bucket{}, &S3BucketList{})
	metav1.AddToGroupVersion(scheme, GroupVersion)
	return nil
}

// S3Connection describes an object store.
//
// +kubebuilder:object:root=true
// +kubebuilder:printcolumn:name="Host",type=string,JSONPath=`.spec.host`
// +kubebuilder:printcolumn:name="Region",type=string,JSONPath=`.spec.region`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
type S3Connection struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec S3ConnectionSpec `json:"spec"`
}

// S3ConnectionList is a list of [S3Connection].
//
// +kubebuilder:object:root=true
type S3ConnectionList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []S3Connection `json:"items"`
}

// S3Bucket describes a bucket of an object store.
//
// +kubebuilder:object:root=true
// +kubebuilder:printcolumn:name="Bucket",type=string,JSONPath=`.spec.bucketName`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
type S3Bucket struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec S3BucketSpec `json:"spec"`
}

// S3BucketList is a list of [S3Bucket].
//
// +kubebuilder:object:root=true
type S3BucketList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []S3Bucket `json:"items"`
}

// S3ConnectionSpec says how to reach an object store.
type S3ConnectionSpec struct {
	// A DNS name or an IP address, without scheme and port.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^([-a-zA-Z0-9.]+|[0-9a-fA-F.]*:[0-9a-fA-F.]*:[0-9a-fA-F.:]*)$`
	Host string `json:"host"`

	// By default 80, or 443 with TLS.
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=65535
	Port int32 `json:"port,omitempty"`

	// Whether the bucket is part of the path instead of the host name. Most self-hosted stores need it.
	// +kubebuilder:default=false
	PathStyle bool `json:"pathStyle,omitempty"`

	// +kubebuilder:default="us-east-1"
	// +kubebuilder:validation:Pattern=`^[-_a-zA-Z0-9]+$`
	Region string `json:"region,omitempty"`

	// They have the keys ACCESS_KEY and SECRET_KEY.
	Credentials secretsv1.Credentials `json:"credentials"`

	// Without it the connection is not encrypted.
	TLS *secretsv1.TLS `json:"tls,omitempty"`
}

// S3BucketSpec names a bucket and its store.
type S3BucketSpec struct {
	// +kubebuilder:validation:Pattern=`^[-_.a-zA-Z0-9]+$`
	BucketName string `json:"bucketName"`

	Connection Connection `json:"connection"`
}

// Connection refers to an S3Connection, or has its spec.
// +kubebuilder:validation:ExactlyOneOf=reference;inline
type Connection struct {
	// The name of an S3Connection, or namespace/name.
	// +kubebuilder:validation:MaxLength=317
	// +kubebuilder:validation:Pattern=`^([-a-z0-9]+/)?[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
	Reference string `json:"reference,omitempty"`

	Inline *S3ConnectionSpec `json:"inline,omitempty"`
}

// Bucket refers to an S3Bucket, or has its spec.
// +kubebuilder:validation:ExactlyOneOf=reference;inline
type Bucket struct {
	// The name of an S3Bucket, or namespace/name.
	// +kubebuilder:validation:MaxLength=317
	// +kubebuilder:validation:Pattern=`^([-a-z0-9]+/)?[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
	Reference string `json:"reference,omitempty"`

	Inline *S3BucketSpec `json:"inline,omitempty"`
}
