// Package wire defines the routes and JSON bodies of terdut-server's REST API.
//
// A type whose name ends in Spec is a request body. The type without the suffix is the response,
// which adds the fields that the server sets. Lists are bare JSON arrays, and durations are strings
// that [time.ParseDuration] accepts.
package wire

import "time"

// Limits of the API.
const (
	DefaultLimit  = 10      // rows in a list without the limit parameter
	MaxLimit      = 1000    // rows in any list
	MaxBody       = 1 << 20 // bytes in a request body
	MaxIngestBody = 4 << 20 // bytes in a webhook body
)

// TeamSpec creates a team, or finds the one that has the external ID.
type TeamSpec struct {
	ExternalID string `json:"external_id"`
	Name       string `json:"name"`
}

// NameSpec renames a team or an integration.
type NameSpec struct {
	Name string `json:"name"`
}

// GroupsSpec sets the OIDC groups of a team. An empty string clears a group.
type GroupsSpec struct {
	MemberGroup string `json:"member_group"`
	OwnerGroup  string `json:"owner_group"`
}

// Team is a team on the server.
type Team struct {
	ID int64 `json:"id"`
	TeamSpec
	GroupsSpec
	CreatedAt time.Time `json:"created_at"`
}

// LadderSpec replaces the escalation ladder of a team. An empty list of levels clears it.
type LadderSpec struct {
	RepeatCount   int     `json:"repeat_count"`
	FallbackTopic string  `json:"fallback_topic"`
	Levels        []Level `json:"levels"`
}

// Level says whom to notify, and how long to wait for an acknowledgement.
type Level struct {
	Timeout string   `json:"timeout"`
	Targets []Target `json:"targets"`
}

// Target is whoever is on call (kind "oncall") or one person (kind "user").
type Target struct {
	Kind     string `json:"kind"`
	Username string `json:"username,omitempty"`
}

// Ladder is the escalation ladder of a team.
type Ladder struct {
	LadderSpec
	UpdatedAt time.Time `json:"updated_at"`
}

// SwitchSpec creates or replaces a dead man's switch.
type SwitchSpec struct {
	Name     string `json:"name"`
	Matcher  string `json:"matcher"`
	Timeout  string `json:"timeout"`
	Severity string `json:"severity"`
}

// Switch is a dead man's switch. Its timeout runs from LastSeenAt.
type Switch struct {
	ID int64 `json:"id"`
	SwitchSpec
	LastSeenAt time.Time `json:"last_seen_at"`
}

// IntegrationSpec creates an integration. Sending it twice creates two.
type IntegrationSpec struct {
	Kind string `json:"kind"`
	Name string `json:"name"`
}

// Integration is a source of alerts. Only the response that issues the key has Key and URL.
// Both are secret.
type Integration struct {
	ID     int64 `json:"id"`
	TeamID int64 `json:"team_id"`
	IntegrationSpec
	Key       string    `json:"key,omitempty"`
	URL       string    `json:"url,omitempty"`
	CreatedAt time.Time `json:"created_at"`
}

// Envelope is the body of an error response. A 404 without it means that the server does not
// have the route, and says nothing about the object.
type Envelope struct {
	Message string `json:"error"`
	Code    string `json:"code,omitempty"`
	Field   string `json:"field,omitempty"`
}

// CodeUnknownUser is the error code for a ladder that names a user who does not exist.
const CodeUnknownUser = "unknown_user"
