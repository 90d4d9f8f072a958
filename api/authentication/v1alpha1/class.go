// Package v1alpha1 holds the custom resource [AuthenticationClass], and the block by which products refer to one.
//
// +kubebuilder:object:generate=true
// +groupName=authentication.kubedoop.dev
package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	secretsv1 "github.com/armature-go/armature/api/secrets/v1alpha1"
)

// GroupVersion is the API group and version of this package.
var GroupVersion = schema.GroupVersion{Group: "authentication.kubedoop.dev", Version: "v1alpha1"}

// AddToScheme adds the types of this package to a scheme.
func AddToScheme(scheme *runtime.Scheme) error {
	scheme.AddKnownTypes(GroupVersion, &AuthenticationClass{}, &AuthenticationClassList{})
	metav1.AddToGroupVersion(scheme, GroupVersion)
	return nil
}

// AuthenticationClass says how users prove who they are.
//
// +kubebuilder:object:root=true
// +kubebuilder:resource:scope=Cluster,shortName=authclass
type AuthenticationClass struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec AuthenticationClassSpec `json:"spec"`
}

// AuthenticationClassList is a list of [AuthenticationClass].
//
// +kubebuilder:object:root=true
type AuthenticationClassList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []AuthenticationClass `json:"items"`
}

// AuthenticationClassSpec has the provider.
type AuthenticationClassSpec struct {
	Provider Provider `json:"provider"`
}

// Provider is one way to authenticate.
// +kubebuilder:validation:ExactlyOneOf=oidc;ldap;tls;static;kerberos
type Provider struct {
	OIDC     *OIDCProvider     `json:"oidc,omitempty"`
	LDAP     *LDAPProvider     `json:"ldap,omitempty"`
	TLS      *TLSProvider      `json:"tls,omitempty"`
	Static   *StaticProvider   `json:"static,omitempty"`
	Kerberos *KerberosProvider `json:"kerberos,omitempty"`
}

// OIDCProvider is an OpenID Connect issuer.
type OIDCProvider struct {
	// A DNS name or an IP address, without scheme and port.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^([-a-zA-Z0-9.]+|[0-9a-fA-F.]*:[0-9a-fA-F.]*:[0-9a-fA-F.:]*)$`
	Hostname string `json:"hostname"`

	// By default 80, or 443 with TLS.
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=65535
	Port int32 `json:"port,omitempty"`

	// The path of the issuer, as in /realms/staff.
	// +kubebuilder:default="/"
	RootPath string `json:"rootPath,omitempty"`

	// The claim that has the name of the user.
	// +kubebuilder:validation:MinLength=1
	PrincipalClaim string `json:"principalClaim"`

	// Leave it out for any other issuer.
	// +kubebuilder:validation:Enum=keycloak
	ProviderHint string `json:"providerHint,omitempty"`

	// By default openid, email and profile.
	// +listType=atomic
	Scopes []string `json:"scopes,omitempty"`

	// Without it the connection is not encrypted.
	TLS *secretsv1.TLS `json:"tls,omitempty"`
}

// LDAPProvider is a directory of users.
type LDAPProvider struct {
	// A DNS name or an IP address, without scheme and port.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^([-a-zA-Z0-9.]+|[0-9a-fA-F.]*:[0-9a-fA-F.]*:[0-9a-fA-F.:]*)$`
	Hostname string `json:"hostname"`

	// By default 389, or 636 with TLS.
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=65535
	Port int32 `json:"port,omitempty"`

	// They have the keys user and password. Without them the product binds anonymously.
	BindCredentials *secretsv1.Credentials `json:"bindCredentials,omitempty"`

	SearchBase   string `json:"searchBase,omitempty"`
	SearchFilter string `json:"searchFilter,omitempty"`

	// +kubebuilder:default={}
	// +optional
	FieldNames LDAPFieldNames `json:"ldapFieldNames,omitzero"`

	// Without it the connection is not encrypted.
	TLS *secretsv1.TLS `json:"tls,omitempty"`
}

// LDAPFieldNames are the attributes of a user's entry.
type LDAPFieldNames struct {
	// +kubebuilder:default=mail
	Email string `json:"email,omitempty"`

	// +kubebuilder:default=givenName
	GivenName string `json:"givenName,omitempty"`

	// +kubebuilder:default=memberof
	Group string `json:"group,omitempty"`

	// +kubebuilder:default=sn
	Surname string `json:"surname,omitempty"`

	// +kubebuilder:default=uid
	UID string `json:"uid,omitempty"`
}

// TLSProvider accepts client certificates.
type TLSProvider struct {
	// The class whose authority issues them; by default that of the server.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
	ClientCertSecretClass string `json:"clientCertSecretClass,omitempty"`
}

// StaticProvider has a fixed list of users.
type StaticProvider struct {
	// It has passwords by user name.
	UserCredentialsSecret LocalSecret `json:"userCredentialsSecret"`
}

// LocalSecret names a Secret in the namespace of the product.
type LocalSecret struct {
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
	Name string `json:"name"`
}

// KerberosProvider accepts Kerberos tickets.
type KerberosProvider struct {
	// The SecretClass that issues keytabs.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
	KerberosStorageClass string `json:"kerberosStorageClass"`
}

// Authentication refers to an AuthenticationClass.
type Authentication struct {
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
	AuthenticationClass string `json:"authenticationClass"`

	// Required if the provider of the class is oidc.
	OIDC *OIDCClient `json:"oidc,omitempty"`
}

// OIDCClient is the registration of a product with an issuer.
type OIDCClient struct {
	// A Secret with the keys CLIENT_ID and CLIENT_SECRET.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
	ClientCredentialsSecret string `json:"clientCredentialsSecret"`

	// +listType=atomic
	ExtraScopes []string `json:"extraScopes,omitempty"`
}
