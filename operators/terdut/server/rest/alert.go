package rest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"
)

// Alert is one alert of a webhook call.
type Alert struct {
	Group       string // a hash of the group key, whose length has no bound
	Fingerprint string
	Firing      bool
	StartsAt    time.Time
	Title       string // the summary, or else the alert's name, cut to 256 characters
	Severity    string // one of Severities; warning if the label is missing or unknown
	Labels      map[string]string
}

// ParseAlerts parses version 4 of Alertmanager's webhook payload. It ignores unknown fields and
// the status of the group, because a firing group can contain resolved alerts.
func ParseAlerts(body []byte) ([]Alert, error) {
	var payload struct {
		Version  string            `json:"version"`
		GroupKey string            `json:"groupKey"`
		Alerts   []json.RawMessage `json:"alerts"`
	}
	switch err := json.Unmarshal(body, &payload); {
	case err != nil:
		return nil, Invalid("body", "be an Alertmanager webhook payload")
	case payload.Version != "4":
		return nil, Invalid("version", `be "4"`)
	case payload.GroupKey == "":
		return nil, Invalid("groupKey", "not be empty")
	}
	group := Hash(payload.GroupKey)
	var alerts []Alert
	for i, raw := range payload.Alerts {
		alert, err := parseAlert(raw)
		if err != nil {
			return nil, Errorf(http.StatusBadRequest, "alerts[%d]: %.200v", i, err)
		}
		alert.Group = group
		alerts = append(alerts, alert)
	}
	return alerts, nil
}

func parseAlert(raw []byte) (Alert, error) {
	var in struct {
		Status      string            `json:"status"`
		Fingerprint string            `json:"fingerprint"`
		StartsAt    time.Time         `json:"startsAt"`
		Labels      map[string]string `json:"labels"`
		Annotations map[string]string `json:"annotations"`
	}
	if err := json.Unmarshal(raw, &in); err != nil {
		return Alert{}, err
	}
	if in.Status != "firing" && in.Status != "resolved" {
		return Alert{}, Invalid("status", "be firing or resolved")
	}
	severity := in.Labels["severity"]
	if !slices.Contains(Severities, severity) {
		severity = "warning"
	}
	// Alertmanager does not retry after a 400, so repair the title instead of losing the alert.
	title := fmt.Sprintf("%.*s", maxName, cmp.Or(in.Annotations["summary"], in.Labels["alertname"], "Unnamed alert"))
	return Alert{
		Fingerprint: in.Fingerprint,
		Firing:      in.Status == "firing",
		StartsAt:    in.StartsAt,
		Title:       strings.ReplaceAll(title, "\x00", "\uFFFD"),
		Severity:    severity,
		Labels:      in.Labels,
	}, CheckName("fingerprint", in.Fingerprint)
}

// Matches reports whether the alert has every label that the matcher of a switch asks for.
func (a Alert) Matches(matcher string) bool {
	for pair := range strings.SplitSeq(matcher, ",") {
		if name, value, _ := strings.Cut(pair, "="); a.Labels[name] != value {
			return false
		}
	}
	return true
}
