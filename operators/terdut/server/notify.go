package server

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/armature-go/armature/operators/terdut/server/rest"
	"github.com/armature-go/armature/operators/terdut/wire"
)

const (
	acknowledgeRoute wire.Route = "POST /api/acknowledge"
	retryInterval               = time.Minute
)

var priorities = map[string]int{"info": 3, "warning": 4, "critical": 5}

// ntfyClient follows no redirect, so the token and the message go only to the configured URL.
var ntfyClient = &http.Client{
	Timeout:       timeout,
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
}

type notification struct {
	ID         int64 `json:"id"`
	IncidentID int64 `json:"incident_id"`
	recipient
}

// sendNotification sends the oldest pending notification, and reports whether there was one.
// It schedules the retry before it calls ntfy. So no lock is held during the call, other replicas
// skip the notification, and a crash can repeat it but cannot lose it.
func (s *Server) sendNotification(ctx context.Context) (bool, error) {
	var (
		due      notification
		incident Incident
		key      = rest.NewKey()
	)
	err := s.transact(ctx, func(tx *transaction) {
		due = queryRow[notification](tx, `UPDATE notifications SET due_at = $1, key_hash = $2 WHERE id = (
				SELECT n.id FROM notifications n JOIN incidents ON incidents.id = incident_id
				WHERE due_at <= clock() AND status = 'triggered' ORDER BY due_at, n.id LIMIT 1
			) RETURNING *`, tx.now.Add(retryInterval), rest.Hash(key))
		incident = queryRow[Incident](tx, selectIncidents+`WHERE id = $1`, due.IncidentID)
	})
	if errors.Is(err, errNotFound) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	err = s.publishMessage(ctx, s.buildMessage(incident, due.recipient, key))
	return true, errors.Join(err, s.transact(ctx, func(tx *transaction) {
		kind := "notify_failed"
		if err == nil {
			kind = "notified"
			tx.exec(`UPDATE notifications SET due_at = NULL WHERE id = $1`, due.ID)
		}
		recordEvent(tx, incident.ID, kind, cmp.Or(due.Username, "fallback topic"))
	}))
}

func (s *Server) buildMessage(incident Incident, to recipient, key string) map[string]any {
	message := map[string]any{
		"topic":    to.Topic,
		"title":    incident.Title,
		"message":  fmt.Sprintf("Incident %d of team %s is not acknowledged.", incident.ID, incident.Team),
		"priority": priorities[incident.Severity],
		"tags":     []string{incident.Severity},
	}
	if s.config.PublicURL == "" {
		return message
	}
	message["click"] = s.config.PublicURL + "/"
	if to.Username != "" { // on a shared topic, nobody would know who pressed the button
		message["actions"] = []map[string]any{{
			"action":  "http",
			"label":   "Acknowledge",
			"method":  acknowledgeRoute.Method(),
			"url":     s.config.PublicURL + acknowledgeRoute.Path(),
			"headers": map[string]string{"Authorization": "Bearer " + key},
		}}
	}
	return message
}

func (s *Server) publishMessage(ctx context.Context, message map[string]any) error {
	body, err := json.Marshal(message)
	if err != nil {
		return err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, s.config.NtfyURL+"/", bytes.NewReader(body))
	if err != nil {
		return err
	}
	req.Header.Set("Content-Type", "application/json")
	if s.config.NtfyToken != "" {
		req.Header.Set("Authorization", "Bearer "+s.config.NtfyToken)
	}
	resp, err := ntfyClient.Do(req)
	if err != nil {
		return fmt.Errorf("publishing to ntfy: %w", errors.Unwrap(err)) // without the URL, which can hold a token
	}
	_ = resp.Body.Close()
	if resp.StatusCode/100 != 2 {
		return fmt.Errorf("publishing to ntfy: status %d; check TERDUT_NTFY_URL and TERDUT_NTFY_TOKEN", resp.StatusCode)
	}
	return nil
}

// acknowledgeNotification handles the Acknowledge button, whose key is good for nothing else.
func acknowledgeNotification(tx *transaction, r request) any {
	sent := queryRow[notification](tx, `SELECT * FROM notifications WHERE key_hash = $1`, rest.Hash(r.Token))
	r.ID, r.caller = sent.IncidentID, sent.Username
	acknowledgeIncident(tx, r)
	return nil
}
