package v1alpha1

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/armature-go/armature/api"
)

// TerdutServerSpec configures an install of terdut-server.
// +kubebuilder:validation:XValidation:rule="self.passwordLogin || self.oidc.enabled",message="nobody could log in: enable oidc or passwordLogin"
type TerdutServerSpec struct {
	// +kubebuilder:default={}
	Image Image `json:"image"`

	// Number of pods. 0 suspends the server. Versions before v0.36.0 run at most one.
	// +kubebuilder:default=2
	// +kubebuilder:validation:Minimum=0
	Replicas *int32 `json:"replicas,omitempty"`

	Autoscaling *Autoscaling `json:"autoscaling,omitempty"`

	// +kubebuilder:default={}
	Networking Networking `json:"networking"`

	// +required
	Database Database `json:"database"`

	// +kubebuilder:default={staleAfter: "6h", archiveAfter: "168h"}
	Sweeper Sweeper `json:"sweeper"`

	// +kubebuilder:default={}
	Notify Notify `json:"notify"`

	// +kubebuilder:default={enabled: false}
	OIDC OIDC `json:"oidc"`

	// Whether people can log in with a password.
	// +kubebuilder:default=true
	PasswordLogin *bool `json:"passwordLogin,omitempty"`

	// +kubebuilder:default={}
	AllowedTeams AllowedTeams `json:"allowedTeams"`

	Pod Pod `json:"pod"`
}

// Image is the container image of the server.
type Image struct {
	// +kubebuilder:default="git.ryuvia.com/niklas/terdut-server"
	// +kubebuilder:validation:MinLength=1
	Repository string `json:"repository,omitempty"`

	// Defaults to the version that the operator pins.
	// +kubebuilder:validation:Pattern=`^[A-Za-z0-9_][-._A-Za-z0-9]{0,127}$`
	Tag string `json:"tag,omitempty"`

	// Takes precedence over the tag.
	// +kubebuilder:validation:Pattern=`^sha256:[0-9a-f]{64}$`
	Digest string `json:"digest,omitempty"`

	// When the node pulls the image.
	// +kubebuilder:default=IfNotPresent
	// +kubebuilder:validation:Enum=Always;IfNotPresent;Never
	PullPolicy corev1.PullPolicy `json:"pullPolicy,omitempty"`
}

// Autoscaling creates a HorizontalPodAutoscaler. It overrides replicas, unless that is 0.
// +kubebuilder:validation:XValidation:rule="self.min <= self.max",message="min must be at most max"
type Autoscaling struct {
	// +kubebuilder:default=2
	// +kubebuilder:validation:Minimum=1
	Min int32 `json:"min,omitempty"`

	// +required
	Max int32 `json:"max"`

	// Target CPU usage, in percent of pod.resources.requests.cpu.
	// +kubebuilder:default=80
	// +kubebuilder:validation:Minimum=1
	CPU int32 `json:"cpu,omitempty"`
}

// Networking says how the server is reached. The operator creates only a ClusterIP Service.
type Networking struct {
	// Public host name, used in webhook URLs and links.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$`
	Hostname string `json:"hostname,omitempty"`

	// +kubebuilder:default=8080
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	ServicePort int32 `json:"servicePort,omitempty"`

	// Scheme of the public URL.
	// +kubebuilder:default=https
	// +kubebuilder:validation:Enum=http;https
	Scheme string `json:"scheme,omitempty"`
}

// Database names an existing PostgreSQL database.
// +kubebuilder:validation:ExactlyOneOf=dsn;postgresClusterRef;databaseRef
// +kubebuilder:validation:XValidation:rule="has(self.dsn) || !has(self.passwordSecretRef) || !has(self.passwordSecretRef.name) || size(self.passwordSecretRef.name) == 0",message="passwordSecretRef only goes with dsn"
type Database struct {
	// A postgres:// URL without a password.
	// +kubebuilder:validation:MaxLength=2048
	// +kubebuilder:validation:XValidation:rule="self.matches('^postgres(ql)?://')",message="must start with postgres://"
	// +kubebuilder:validation:XValidation:rule="!self.matches('^[a-z]+://[^/]*:[^/]*@') && !self.contains('password=')",message="must not contain a password: use passwordSecretRef"
	DSN string `json:"dsn,omitempty"`

	// The password for dsn. The key defaults to password.
	PasswordSecretRef SecretKeyRef `json:"passwordSecretRef,omitzero"`

	PostgresClusterRef *PostgresClusterRef `json:"postgresClusterRef,omitempty"`
	DatabaseRef        *DatabaseRef        `json:"databaseRef,omitempty"`
}

// PostgresClusterRef names a Zalando postgresql object in the same namespace.
type PostgresClusterRef struct {
	LocalRef `json:",inline"`

	// Defaults to terdut if the cluster has it, or else to the cluster's only database.
	// +kubebuilder:validation:Pattern=`^[a-zA-Z_][a-zA-Z0-9_]{0,62}$`
	Database string `json:"database,omitempty"`

	// Defaults to the owner of the database.
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-_a-z0-9]{0,61}[a-z0-9])?$`
	User string `json:"user,omitempty"`

	// Set this if the Zalando operator has a custom secret_name_template.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$`
	CredentialsSecretName string `json:"credentialsSecretName,omitempty"`
}

// DatabaseRef names a CloudNativePG Cluster in the same namespace.
type DatabaseRef struct {
	LocalRef `json:",inline"`

	// +kubebuilder:default=CNPGCluster
	// +kubebuilder:validation:Enum=CNPGCluster
	Kind string `json:"kind,omitempty"`
}

// Sweeper says when alerts expire and when resolved incidents are archived.
// +kubebuilder:validation:XValidation:rule="duration(self.staleAfter) > duration('0s') && duration(self.archiveAfter) >= duration(self.staleAfter)",message="staleAfter must be positive and at most archiveAfter"
type Sweeper struct {
	// +kubebuilder:default="6h"
	StaleAfter Duration `json:"staleAfter,omitempty"`

	// +kubebuilder:default="168h"
	ArchiveAfter Duration `json:"archiveAfter,omitempty"`
}

// Notify configures notifications through ntfy.
type Notify struct {
	// Empty turns notifications off.
	// +kubebuilder:validation:Pattern=`^(https?://.+)?$`
	NtfyURL string `json:"ntfyURL,omitempty"`

	FallbackTopic Topic `json:"fallbackTopic,omitempty"`

	// Interval of reminders. 0s turns them off.
	// +kubebuilder:default="15m"
	RepeatEvery Duration `json:"repeatEvery,omitempty"`

	// The access token for ntfy. The key defaults to token.
	TokenSecretRef SecretKeyRef `json:"tokenSecretRef,omitzero"`
}

// OIDC configures single sign-on.
// +kubebuilder:validation:XValidation:rule="!self.enabled || (has(self.issuer) && size(self.issuer) > 0 && has(self.clientID) && size(self.clientID) > 0 && has(self.clientSecretRef) && has(self.clientSecretRef.name) && size(self.clientSecretRef.name) > 0)",message="issuer, clientID and clientSecretRef.name are required when oidc is enabled"
type OIDC struct {
	// +kubebuilder:default=false
	Enabled bool `json:"enabled,omitempty"`

	// An https URL; http is allowed for localhost.
	// +kubebuilder:validation:Pattern=`^(https://.+|http://localhost(:[0-9]+)?(/.*)?)?$`
	Issuer   string `json:"issuer,omitempty"`
	ClientID string `json:"clientID,omitempty"`

	// The key defaults to client-secret.
	ClientSecretRef SecretKeyRef `json:"clientSecretRef,omitzero"`

	// Name of the provider on the login page.
	// +kubebuilder:default=SSO
	Name string `json:"name,omitempty"`

	// Separated by spaces; must include openid.
	// +kubebuilder:default="openid profile email"
	// +kubebuilder:validation:Pattern=`(^| )openid( |$)`
	Scopes string `json:"scopes,omitempty"`

	// Groups whose members may log in. A name cannot contain a comma.
	// +listType=set
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:Pattern=`^[^,]+$`
	AllowedGroups []string `json:"allowedGroups,omitempty"`
	AdminGroup    string   `json:"adminGroup,omitempty"`

	// +kubebuilder:default=preferred_username
	UsernameClaim string `json:"usernameClaim,omitempty"`

	// +kubebuilder:default=email
	EmailClaim string `json:"emailClaim,omitempty"`

	// +kubebuilder:default=groups
	GroupsClaim string `json:"groupsClaim,omitempty"`
	TrustEmail  bool   `json:"trustEmail,omitempty"`

	// +kubebuilder:default="12h"
	// +kubebuilder:validation:XValidation:rule="duration(self) > duration('0s')",message="must be positive"
	SessionMaxAge Duration `json:"sessionMaxAge,omitempty"`
}

// AllowedTeams says which TerdutTeams may use the server. Those in its own namespace always may.
type AllowedTeams struct {
	// +kubebuilder:default={from: None}
	Namespaces AllowedNamespaces `json:"namespaces"`
}

// AllowedNamespaces selects other namespaces.
// +kubebuilder:validation:XValidation:rule="self.from != 'Selector' || (has(self.selector) && ((has(self.selector.matchLabels) && size(self.selector.matchLabels) > 0) || (has(self.selector.matchExpressions) && size(self.selector.matchExpressions) > 0)))",message="from: Selector needs a selector that is not empty; use from: All to allow every namespace"
type AllowedNamespaces struct {
	// None and Same allow no other namespace.
	// +kubebuilder:default=None
	// +kubebuilder:validation:Enum=None;Same;All;Selector
	From string `json:"from,omitempty"`

	// Matches the labels of namespaces. Ignored unless from is Selector.
	Selector *metav1.LabelSelector `json:"selector,omitempty"`
}

// Pod customizes the server's pods. Its fields mean what they mean in a Pod.
type Pod struct {
	Labels                        map[string]string                 `json:"labels,omitempty"`
	Annotations                   map[string]string                 `json:"annotations,omitempty"`
	Resources                     corev1.ResourceRequirements       `json:"resources,omitzero"`
	NodeSelector                  map[string]string                 `json:"nodeSelector,omitempty"`
	Tolerations                   []corev1.Toleration               `json:"tolerations,omitempty"`
	Affinity                      *corev1.Affinity                  `json:"affinity,omitempty"`
	TopologySpreadConstraints     []corev1.TopologySpreadConstraint `json:"topologySpreadConstraints,omitempty"`
	PriorityClassName             string                            `json:"priorityClassName,omitempty"`
	ServiceAccountName            string                            `json:"serviceAccountName,omitempty"`
	ImagePullSecrets              []corev1.LocalObjectReference     `json:"imagePullSecrets,omitempty"`
	HostAliases                   []corev1.HostAlias                `json:"hostAliases,omitempty"`
	TerminationGracePeriodSeconds *int64                            `json:"terminationGracePeriodSeconds,omitempty"`

	// Overrides the restricted defaults field by field.
	SecurityContext *corev1.PodSecurityContext `json:"securityContext,omitempty"`

	// Overrides the restricted defaults field by field.
	ContainerSecurityContext *corev1.SecurityContext `json:"containerSecurityContext,omitempty"`

	// Variables that the operator manages are ignored with a warning.
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=128
	// +kubebuilder:validation:XValidation:rule="self.all(e, !(e.name in ['TERDUT_OPERATOR_KEY', 'PGPASSWORD', 'PGUSER']))",message="the operator sets TERDUT_OPERATOR_KEY, PGPASSWORD and PGUSER: remove them"
	ExtraEnv          []corev1.EnvVar        `json:"extraEnv,omitempty"`
	ExtraEnvFrom      []corev1.EnvFromSource `json:"extraEnvFrom,omitempty"`
	ExtraVolumes      []corev1.Volume        `json:"extraVolumes,omitempty"`
	ExtraVolumeMounts []corev1.VolumeMount   `json:"extraVolumeMounts,omitempty"`

	DisruptionBudget *DisruptionBudget `json:"disruptionBudget,omitempty"`
}

// DisruptionBudget creates a PodDisruptionBudget for the server's pods.
// +kubebuilder:validation:ExactlyOneOf=minAvailable;maxUnavailable
type DisruptionBudget struct {
	MinAvailable   *intstr.IntOrString `json:"minAvailable,omitempty"`
	MaxUnavailable *intstr.IntOrString `json:"maxUnavailable,omitempty"`
}

// KeyLocation names the Secret that holds the operator key.
type KeyLocation struct {
	Name string `json:"name"`
	Key  string `json:"key"`
}

// TerdutServerStatus is the observed state of a server.
type TerdutServerStatus struct {
	api.Status `json:",inline"`

	CredentialsSecretRef *KeyLocation `json:"credentialsSecretRef,omitempty"`

	// URL of the server inside the cluster.
	Endpoint      string `json:"endpoint,omitempty"`
	Replicas      int32  `json:"replicas,omitempty"`
	ReadyReplicas int32  `json:"readyReplicas,omitempty"`
	Image         string `json:"image,omitempty"`

	// DSN, Zalando or CNPGCluster.
	DatabaseKind string `json:"databaseKind,omitempty"`

	// Number of teams that the operator has created on the server, counted every 5 minutes.
	AttachedTeams int32 `json:"attachedTeams,omitempty"`
}

// TerdutServer is an install of terdut-server, an on-call server.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:shortName=tds,categories=terdut
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`
// +kubebuilder:printcolumn:name="Replicas",type=integer,JSONPath=`.status.readyReplicas`
// +kubebuilder:printcolumn:name="Tag",type=string,JSONPath=`.spec.image.tag`
// +kubebuilder:printcolumn:name="Host",type=string,JSONPath=`.spec.networking.hostname`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:printcolumn:name="DB",type=string,priority=1,JSONPath=`.status.databaseKind`
// +kubebuilder:printcolumn:name="Allowed-From",type=string,priority=1,JSONPath=`.spec.allowedTeams.namespaces.from`
// +kubebuilder:printcolumn:name="Endpoint",type=string,priority=1,JSONPath=`.status.endpoint`
// +kubebuilder:validation:XValidation:rule="self.metadata.name.matches('^[a-z][-a-z0-9]{0,49}$')",message="the name becomes a Service name: start with a letter, use no dots and at most 50 characters"
type TerdutServer struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// +required
	Spec   TerdutServerSpec   `json:"spec"`
	Status TerdutServerStatus `json:"status,omitempty"`
}

// Conditions returns a pointer to the conditions in the status.
func (s *TerdutServer) Conditions() *[]metav1.Condition { return &s.Status.Conditions }

// RuntimeStatus returns the part of the status that the runtime writes.
func (s *TerdutServer) RuntimeStatus() *api.Status { return &s.Status.Status }

// TerdutServerList is a list of TerdutServers.
//
// +kubebuilder:object:root=true
type TerdutServerList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []TerdutServer `json:"items"`
}
