package rest

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/armature-go/armature/operators/terdut/wire"
)

const (
	maxName       = 256
	maxExternalID = 512
	maxMatcher    = 4096
)

// Severities lists the severities from the lowest to the highest.
var Severities = []string{"info", "warning", "critical"}

var (
	matcherPattern = regexp.MustCompile(`^[a-zA-Z_]\w*=[^,=]+(,[a-zA-Z_]\w*=[^,=]+)*$`)
	topicPattern   = regexp.MustCompile(`^[-\w]{0,64}$`)
)

// Decode decodes the body into a pointer and rejects unknown fields. Fields that the body omits
// keep their values. Decode validates the request types of package wire.
func (r Request) Decode(into any) error {
	if !json.Valid(r.Body) {
		return Invalid("body", "be one JSON object")
	}
	decoder := json.NewDecoder(bytes.NewReader(r.Body))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(into); err != nil {
		return Errorf(http.StatusBadRequest, "decoding the body: %.200v", err)
	}
	switch spec := into.(type) {
	case *wire.TeamSpec:
		return cmp.Or(CheckText("external_id", spec.ExternalID, 1, maxExternalID), CheckName("name", spec.Name))
	case *wire.NameSpec:
		return CheckName("name", spec.Name)
	case *wire.GroupsSpec:
		return cmp.Or(CheckText("member_group", spec.MemberGroup, 0, maxName), CheckText("owner_group", spec.OwnerGroup, 0, maxName))
	case *wire.LadderSpec:
		spec.Levels = append([]wire.Level{}, spec.Levels...) // null means empty
		return checkLadder(spec)
	case *wire.SwitchSpec:
		return checkSwitch(spec)
	case *wire.IntegrationSpec:
		return cmp.Or(CheckName("kind", spec.Kind), CheckName("name", spec.Name))
	default:
		return nil
	}
}

// Invalid returns the 400 for a field. The requirement completes "the field must".
func Invalid(field, requirement string) error {
	return &Error{http.StatusBadRequest, wire.Envelope{Message: field + " must " + requirement, Field: field}}
}

// CheckText checks the length of a text, and that PostgreSQL can store it.
func CheckText(field, text string, shortest, longest int) error {
	if n := utf8.RuneCountInString(text); n < shortest || n > longest {
		return Invalid(field, fmt.Sprintf("have %d to %d characters", shortest, longest))
	}
	if !utf8.ValidString(text) || strings.ContainsRune(text, 0) {
		return Invalid(field, "be UTF-8 without NUL characters")
	}
	return nil
}

// CheckName checks a required text of at most 256 characters.
func CheckName(field, name string) error { return CheckText(field, name, 1, maxName) }

// CheckTopic checks an optional ntfy topic.
func CheckTopic(field, topic string) error {
	if !topicPattern.MatchString(topic) {
		return Invalid(field, "consist of at most 64 letters, digits, - and _")
	}
	return nil
}

// Duration parses a timeout. It returns 0 for a malformed one, which [Request.Decode] rejects.
func Duration(timeout string) time.Duration {
	d, _ := time.ParseDuration(timeout)
	return d
}

func checkSwitch(spec *wire.SwitchSpec) error {
	switch {
	case !matcherPattern.MatchString(spec.Matcher):
		return Invalid("matcher", "look like alertname=Watchdog,cluster=prod")
	case Duration(spec.Timeout) < time.Minute:
		return Invalid("timeout", "be a duration of at least 1m")
	case !slices.Contains(Severities, spec.Severity):
		return Invalid("severity", "be one of "+strings.Join(Severities, ", "))
	}
	return cmp.Or(CheckName("name", spec.Name), CheckText("matcher", spec.Matcher, 1, maxMatcher))
}

func checkLadder(spec *wire.LadderSpec) error {
	if spec.RepeatCount < 0 || spec.RepeatCount > 9 {
		return Invalid("repeat_count", "be between 0 and 9")
	}
	if len(spec.Levels) > 20 {
		return Invalid("levels", "have at most 20 entries")
	}
	for i, level := range spec.Levels {
		if err := checkLevel(fmt.Sprintf("levels[%d]", i), level); err != nil {
			return err
		}
	}
	return CheckTopic("fallback_topic", spec.FallbackTopic)
}

func checkLevel(field string, level wire.Level) error {
	if d := Duration(level.Timeout); d < time.Minute || d > 24*time.Hour {
		return Invalid(field+".timeout", "be a duration between 1m and 24h")
	}
	if n := len(level.Targets); n < 1 || n > 10 {
		return Invalid(field+".targets", "have 1 to 10 entries")
	}
	for i, target := range level.Targets {
		if target != (wire.Target{Kind: "oncall"}) && (target.Kind != "user" || target.Username == "") {
			return Invalid(fmt.Sprintf("%s.targets[%d]", field, i), "have kind oncall, or kind user and a username")
		}
	}
	return nil
}

// CheckUsers returns the 422 for the first user in a ladder who is not among the usernames.
func CheckUsers(spec wire.LadderSpec, usernames []string) error {
	for i, level := range spec.Levels {
		for j, target := range level.Targets {
			if target.Username != "" && !slices.Contains(usernames, target.Username) {
				return &Error{http.StatusUnprocessableEntity, wire.Envelope{
					Message: fmt.Sprintf("unknown user %.256q", target.Username),
					Code:    wire.CodeUnknownUser,
					Field:   fmt.Sprintf("levels[%d].targets[%d].username", i, j),
				}}
			}
		}
	}
	return nil
}
