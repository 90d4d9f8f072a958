package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/armature-go/armature/api"
)

// TerdutTeamSpec configures a team.
type TerdutTeamSpec struct {
	// +required
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="serverRef is immutable: create another TerdutTeam for the other server"
	ServerRef ServerRef `json:"serverRef"`

	// Name of the team on the server, where it must be unique.
	// +required
	// +kubebuilder:validation:MaxLength=128
	// +kubebuilder:validation:Pattern=`^\S(.*\S)?$`
	DisplayName string `json:"displayName"`

	OIDC TeamGroups `json:"oidc,omitzero"`

	// The escalation ladder. Leaving it out clears the ladder.
	Escalation *Escalation `json:"escalation,omitempty"`

	// The operator deletes switches of the team that are not listed.
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=50
	DeadmanSwitches []DeadmanSwitch `json:"deadmanSwitches,omitempty"`
}

// ServerRef names a TerdutServer.
type ServerRef struct {
	// +required
	// +kubebuilder:validation:MaxLength=50
	// +kubebuilder:validation:Pattern=`^[a-z]([-a-z0-9]*[a-z0-9])?$`
	Name string `json:"name"`

	// Defaults to the team's namespace. A server elsewhere must allow the team in spec.allowedTeams.
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	Namespace string `json:"namespace,omitempty"`
}

// TeamGroups maps OIDC groups to roles in the team.
type TeamGroups struct {
	// +kubebuilder:validation:MaxLength=256
	MemberGroup string `json:"memberGroup,omitempty"`

	// +kubebuilder:validation:MaxLength=256
	OwnerGroup string `json:"ownerGroup,omitempty"`
}

// Escalation says whom to notify until somebody acknowledges an incident.
type Escalation struct {
	// How often to repeat the levels before notifying the fallback topic.
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=9
	RepeatCount   int32 `json:"repeatCount,omitempty"`
	FallbackTopic Topic `json:"fallbackTopic,omitempty"`

	// Fail keeps the previous ladder while the server does not know a user. Skip leaves that user out.
	// +kubebuilder:default=Fail
	// +kubebuilder:validation:Enum=Fail;Skip
	UnknownUserPolicy string `json:"unknownUserPolicy,omitempty"`

	// +required
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=20
	Levels []Level `json:"levels"`
}

// Level is one step of a ladder.
type Level struct {
	// How long to wait for an acknowledgement.
	// +required
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('1m') && duration(self) <= duration('24h')",message="must be between 1m and 24h"
	Timeout Duration `json:"timeout"`

	// +required
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=10
	// +kubebuilder:validation:XValidation:rule="self.all(a, self.exists_one(b, a == b))",message="must not list a target twice"
	Targets []Target `json:"targets"`
}

// Target is whoever is on call, or one user.
// +kubebuilder:validation:XValidation:rule="(self.kind == 'user') == has(self.username)",message="kind user needs a username, and kind oncall takes none"
type Target struct {
	// +required
	// +kubebuilder:validation:Enum=oncall;user
	Kind string `json:"kind"`

	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=128
	Username string `json:"username,omitempty"`
}

// DeadmanSwitch opens an incident when no matching alert arrives in time.
type DeadmanSwitch struct {
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	Name string `json:"name"`

	// Labels of the alert, such as alertname=Watchdog,cluster=prod.
	// +required
	// +kubebuilder:validation:MaxLength=1024
	// +kubebuilder:validation:Pattern=`^[a-zA-Z_][a-zA-Z0-9_]*=[^,=]+(,[a-zA-Z_][a-zA-Z0-9_]*=[^,=]+)*$`
	Matcher string `json:"matcher"`

	// +required
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('1m')",message="must be at least 1m"
	Timeout Duration `json:"timeout"`

	// +kubebuilder:default=critical
	// +kubebuilder:validation:Enum=critical;warning;info
	Severity string `json:"severity,omitempty"`
}

// TerdutTeamStatus is the observed state of a team.
type TerdutTeamStatus struct {
	api.Status `json:",inline"`

	// ID of the team on the server.
	TeamID int64 `json:"teamID,omitempty"`

	// The key by which the server finds the team: namespace/name.
	ExternalID string          `json:"externalID,omitempty"`
	Server     *ServerIdentity `json:"server,omitempty"`

	// Hash of the spec that was last applied.
	AppliedHash string `json:"appliedHash,omitempty"`
}

// TerdutTeam is a team on a TerdutServer, with its escalation ladder and dead man's switches.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:shortName=tdt,categories=terdut
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`
// +kubebuilder:printcolumn:name="Server",type=string,JSONPath=`.spec.serverRef.name`
// +kubebuilder:printcolumn:name="Team-ID",type=integer,JSONPath=`.status.teamID`
// +kubebuilder:printcolumn:name="Display-Name",type=string,JSONPath=`.spec.displayName`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
type TerdutTeam struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// +required
	Spec   TerdutTeamSpec   `json:"spec"`
	Status TerdutTeamStatus `json:"status,omitempty"`
}

// Conditions returns a pointer to the conditions in the status.
func (t *TerdutTeam) Conditions() *[]metav1.Condition { return &t.Status.Conditions }

// RuntimeStatus returns the part of the status that the runtime writes.
func (t *TerdutTeam) RuntimeStatus() *api.Status { return &t.Status.Status }

// TerdutTeamList is a list of TerdutTeams.
//
// +kubebuilder:object:root=true
type TerdutTeamList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []TerdutTeam `json:"items"`
}
