package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/armature-go/armature/api"
)

// TerdutAlertSourceSpec configures an integration.
// +kubebuilder:validation:XValidation:rule="has(self.webhookSecretName) == has(oldSelf.webhookSecretName) && (!has(self.webhookSecretName) || self.webhookSecretName == oldSelf.webhookSecretName)",message="webhookSecretName is immutable: the server shows a key only once"
type TerdutAlertSourceSpec struct {
	// A TerdutTeam in the same namespace.
	// +required
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="teamRef is immutable: create another TerdutAlertSource for the other team"
	TeamRef LocalRef `json:"teamRef"`

	// What sends the alerts. Changing it replaces the webhook key.
	// +kubebuilder:default=alertmanager
	// +kubebuilder:validation:Enum=alertmanager;grafana
	Kind string `json:"kind,omitempty"`

	// Name of the integration on the server. Defaults to metadata.name.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=128
	Name string `json:"name,omitempty"`

	// Defaults to metadata.name followed by -terdut-webhook.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$`
	WebhookSecretName string `json:"webhookSecretName,omitempty"`

	// Change this value to replace the webhook key.
	// +kubebuilder:validation:MaxLength=128
	RotationNonce string `json:"rotationNonce,omitempty"`
}

// TerdutAlertSourceStatus is the observed state of an integration.
type TerdutAlertSourceStatus struct {
	api.Status `json:",inline"`

	// ID of the integration on the server.
	IntegrationID int64 `json:"integrationID,omitempty"`

	// The Secret with the webhook's url and key.
	WebhookURLSecretRef *LocalRef       `json:"webhookURLSecretRef,omitempty"`
	TeamID              int64           `json:"teamID,omitempty"`
	Server              *ServerIdentity `json:"server,omitempty"`

	// The kind that was last applied.
	Kind        string       `json:"kind,omitempty"`
	KeyIssuedAt *metav1.Time `json:"keyIssuedAt,omitempty"`
}

// TerdutAlertSource is a webhook through which a team receives alerts.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:shortName=tdas,categories=terdut
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`
// +kubebuilder:printcolumn:name="Team",type=string,JSONPath=`.spec.teamRef.name`
// +kubebuilder:printcolumn:name="Kind",type=string,JSONPath=`.spec.kind`
// +kubebuilder:printcolumn:name="Integration",type=integer,JSONPath=`.status.integrationID`
// +kubebuilder:printcolumn:name="Secret",type=string,JSONPath=`.status.webhookURLSecretRef.name`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
type TerdutAlertSource struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// +required
	Spec   TerdutAlertSourceSpec   `json:"spec"`
	Status TerdutAlertSourceStatus `json:"status,omitempty"`
}

// Conditions returns a pointer to the conditions in the status.
func (s *TerdutAlertSource) Conditions() *[]metav1.Condition { return &s.Status.Conditions }

// RuntimeStatus returns the part of the status that the runtime writes.
func (s *TerdutAlertSource) RuntimeStatus() *api.Status { return &s.Status.Status }

// TerdutAlertSourceList is a list of TerdutAlertSources.
//
// +kubebuilder:object:root=true
type TerdutAlertSourceList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []TerdutAlertSource `json:"items"`
}
