package server

import (
	"cmp"
	"context"
	"time"

	"github.com/armature-go/armature/operators/terdut/server/rest"
	"github.com/armature-go/armature/operators/terdut/wire"
)

// Tick runs the timers that are due and sends the pending notifications. It stops at the first
// notification that fails, and the next call continues with the others.
func (s *Server) Tick(ctx context.Context) error {
	err := s.transact(ctx, func(tx *transaction) {
		expireAlerts(tx)
		tripSwitches(tx)
		escalateIncidents(tx)
		queueReminders(tx)
	})
	for more := s.config.NtfyURL != ""; more && err == nil; {
		more, err = s.sendNotification(ctx)
	}
	return err
}

func expireAlerts(tx *transaction) {
	tx.exec(`DELETE FROM alerts WHERE last_seen_at <= $1`, tx.now.Add(-tx.config.StaleAfter))
	resolveIncidents(tx, "expiry", `switch_id IS NULL AND `+hasNoAlerts)
}

func tripSwitches(tx *transaction) {
	openIncidents(tx, `(team_id, switch_id, title, severity)
		SELECT team_id, id, 'No heartbeat from ' || name, severity FROM switches WHERE trips_at <= clock()`)
	tx.exec(`UPDATE switches SET trips_at = NULL WHERE trips_at <= clock()`)
}

// escalation is the position of an unacknowledged incident on its team's ladder.
type escalation struct {
	Incident
	wire.LadderSpec
	Step int `json:"step"`
}

const selectEscalations = `SELECT * FROM incidents JOIN ladders USING (team_id) WHERE status = 'triggered' AND `

// currentLevel returns false after the last round.
func (e escalation) currentLevel() (wire.Level, bool) {
	if e.Step >= len(e.Levels)*(e.RepeatCount+1) {
		return wire.Level{}, false
	}
	return e.Levels[e.Step%len(e.Levels)], true
}

func escalateIncidents(tx *transaction) {
	for _, e := range queryRows[escalation](tx, selectEscalations+`escalates_at <= clock()`) {
		e.Step++
		var next *time.Time
		if level, ok := e.currentLevel(); ok {
			next = new(tx.now.Add(rest.Duration(level.Timeout)))
		}
		tx.exec(`UPDATE incidents SET step = $2, escalates_at = $3 WHERE id = $1`, e.ID, e.Step, next)
		queueNotifications(tx, e)
	}
}

func queueReminders(tx *transaction) {
	if tx.config.RepeatEvery == 0 {
		return
	}
	for _, e := range queryRows[escalation](tx, selectEscalations+`notified_at <= $1`, tx.now.Add(-tx.config.RepeatEvery)) {
		queueNotifications(tx, e)
	}
}

// queueNotifications notifies the current level. The fallback topic stands in for each target
// that cannot be reached, and for the whole level after the last round.
func queueNotifications(tx *transaction, e escalation) {
	tx.exec(`UPDATE incidents SET notified_at = clock() WHERE id = $1`, e.ID)
	level, ok := e.currentLevel()
	var recipients []recipient
	for _, target := range level.Targets {
		recipients = append(recipients, queryRows[recipient](tx, `SELECT username, topic FROM users WHERE topic <> '' AND
			username = coalesce(nullif($1, ''), (SELECT username FROM schedule_entries WHERE team_id = $2 AND date = $3))`,
			target.Username, e.TeamID, tx.now.Format(time.DateOnly))...)
	}
	if !ok || len(recipients) < len(level.Targets) {
		recipients = append(recipients, recipient{Topic: cmp.Or(e.FallbackTopic, tx.config.FallbackTopic)})
	}
	for _, to := range recipients {
		if to.Topic == "" {
			recordEvent(tx, e.ID, "notify_failed", "nobody to notify; set a fallback topic")
			continue
		}
		tx.exec(`INSERT INTO notifications (incident_id, topic, username) VALUES ($1, $2, $3) ON CONFLICT DO NOTHING`, e.ID, to.Topic, to.Username)
	}
}
