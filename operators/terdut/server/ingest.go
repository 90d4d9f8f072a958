package server

import (
	"slices"

	"github.com/armature-go/armature/operators/terdut/server/rest"
	"github.com/armature-go/armature/operators/terdut/wire"
)

// ingestAlerts handles a webhook call. The number of statements does not grow with the alerts.
func ingestAlerts(tx *transaction, r request) any {
	source := queryRow[wire.Integration](tx, `SELECT * FROM integrations WHERE key_hash = $1`, rest.Hash(r.Key))
	if tx.err != nil {
		return nil // do not parse a stranger's body while holding the lock
	}
	alerts, err := rest.ParseAlerts(r.Body)
	tx.check(err)
	firing := slices.DeleteFunc(slices.Clone(alerts), func(a rest.Alert) bool { return !a.Firing })
	resolved := slices.DeleteFunc(alerts, func(a rest.Alert) bool { return a.Firing })

	// Alertmanager replays resolved alerts, and a replay must not end a later occurrence.
	tx.exec(`DELETE FROM alerts WHERE integration_id = $1 AND starts_at <= ($2::jsonb ->> fingerprint)::bigint`, source.ID, encodeStarts(tx, resolved))
	firing = recordHeartbeats(tx, source, firing)
	if unknown := refreshAlerts(tx, source, firing); len(unknown) > 0 {
		addAlerts(tx, source, unknown)
	}
	resolveIncidents(tx, "alerts", `integration_id = $1 AND `+hasNoAlerts, source.ID)
	return struct{}{}
}

// encodeStarts returns a JSON object that maps fingerprints to start times.
func encodeStarts(tx *transaction, alerts []rest.Alert) string {
	starts := map[string]int64{}
	for _, alert := range alerts {
		starts[alert.Fingerprint] = alert.StartsAt.UnixMilli()
	}
	return tx.encode(starts)
}

// recordHeartbeats rearms the switches that an alert matches, and returns the other alerts.
func recordHeartbeats(tx *transaction, source wire.Integration, firing []rest.Alert) []rest.Alert {
	others := slices.Clone(firing)
	for _, deadman := range queryRows[wire.Switch](tx, `SELECT * FROM switches WHERE team_id = $1`, source.TeamID) {
		isHeartbeat := func(a rest.Alert) bool { return a.Matches(deadman.Matcher) }
		if slices.ContainsFunc(firing, isHeartbeat) {
			armSwitch(tx, deadman.ID, deadman.SwitchSpec)
			resolveIncidents(tx, "alerts", `switch_id = $1`, deadman.ID)
			others = slices.DeleteFunc(others, isHeartbeat)
		}
	}
	return others
}

// refreshAlerts keeps known alerts from expiring, and returns the others. A known alert opens no
// incident, even if somebody has resolved the one that it belongs to.
func refreshAlerts(tx *transaction, source wire.Integration, firing []rest.Alert) []rest.Alert {
	rows := queryRows[struct{ Fingerprint string }](tx, `UPDATE alerts SET last_seen_at = clock()
		WHERE integration_id = $1 AND starts_at >= ($2::jsonb ->> fingerprint)::bigint RETURNING fingerprint`, source.ID, encodeStarts(tx, firing))
	known := map[string]bool{}
	for _, row := range rows {
		known[row.Fingerprint] = true
	}
	return slices.DeleteFunc(firing, func(a rest.Alert) bool { return known[a.Fingerprint] })
}

// addAlerts adds the alerts of one group to its open incident, and opens one if there is none.
func addAlerts(tx *transaction, source wire.Integration, alerts []rest.Alert) {
	worst := slices.MaxFunc(alerts, func(a, b rest.Alert) int {
		return slices.Index(rest.Severities, a.Severity) - slices.Index(rest.Severities, b.Severity)
	})
	openIncidents(tx, `(team_id, integration_id, group_key, title, severity) VALUES ($1, $2, $3, $4, $5)`,
		source.TeamID, source.ID, worst.Group, worst.Title, worst.Severity)
	open := queryRow[Incident](tx, `UPDATE incidents SET severity = greatest(severity, $3)
		WHERE integration_id = $1 AND group_key = $2 AND status <> 'resolved' RETURNING *`, source.ID, worst.Group, worst.Severity)
	tx.exec(`INSERT INTO alerts (integration_id, incident_id, fingerprint, starts_at) SELECT $1, $2, key, value::bigint FROM jsonb_each_text($3)
		ON CONFLICT (integration_id, fingerprint) DO UPDATE SET incident_id = $2, starts_at = excluded.starts_at, last_seen_at = clock()`,
		source.ID, open.ID, encodeStarts(tx, alerts))
}
