package server

import (
	"bytes"
	_ "embed"
	"html/template"
	"net/http"
	"time"
)

// Incident is a group of alerts, or a tripped switch, as GET /api/incidents returns it.
type Incident struct {
	ID         int64     `json:"id"`
	TeamID     int64     `json:"team_id"`
	Team       string    `json:"team"`
	Title      string    `json:"title"`
	Severity   string    `json:"severity"`             // the highest so far
	Status     string    `json:"status"`               // triggered, acknowledged or resolved
	Resolution string    `json:"resolution,omitempty"` // alerts, manual or expiry
	CreatedAt  time.Time `json:"created_at"`
}

// event is an entry in the timeline of an incident.
type event struct {
	Kind      string    `json:"kind"`
	Detail    string    `json:"detail,omitempty"`
	CreatedAt time.Time `json:"created_at"`
}

const (
	selectIncidents = `SELECT *, (SELECT name FROM teams WHERE teams.id = team_id) AS team FROM incidents `
	hasNoAlerts     = `NOT EXISTS (SELECT FROM alerts WHERE incident_id = incidents.id)`
)

func recordEvent(tx *transaction, incident int64, kind, detail string) {
	tx.exec(`INSERT INTO incident_events (incident_id, kind, detail) VALUES ($1, $2, $3)`, incident, kind, detail)
}

// openIncidents completes an INSERT with columns and rows, and skips incidents that are open already.
func openIncidents(tx *transaction, rows string, args ...any) {
	for _, opened := range queryRows[Incident](tx, `INSERT INTO incidents `+rows+` ON CONFLICT DO NOTHING RETURNING id`, args...) {
		recordEvent(tx, opened.ID, "triggered", "")
	}
}

// resolveIncidents resolves the open incidents that meet an SQL condition.
func resolveIncidents(tx *transaction, resolution, where string, args ...any) {
	for _, open := range queryRows[Incident](tx, `SELECT id FROM incidents WHERE status <> 'resolved' AND `+where, args...) {
		tx.exec(`UPDATE incidents SET status = 'resolved', resolution = $2, resolved_at = clock() WHERE id = $1`, open.ID, resolution)
		recordEvent(tx, open.ID, "resolved", resolution)
	}
}

// listIncidents leaves out archived incidents.
func listIncidents(tx *transaction, r request) any {
	return queryRows[Incident](tx, selectIncidents+`WHERE status <> 'resolved' OR resolved_at > $1 ORDER BY id DESC LIMIT $2`,
		tx.now.Add(-tx.config.ArchiveAfter), r.Limit)
}

func getIncident(tx *transaction, r request) any {
	return queryRow[Incident](tx, selectIncidents+`WHERE id = $1`, r.ID)
}

func listEvents(tx *transaction, r request) any {
	getIncident(tx, r) // for the 404
	return queryRows[event](tx, `SELECT * FROM incident_events WHERE incident_id = $1 ORDER BY id LIMIT $2`, r.ID, r.Limit)
}

func acknowledgeIncident(tx *transaction, r request) any {
	if tx.exec(`UPDATE incidents SET status = 'acknowledged' WHERE id = $1 AND status = 'triggered'`, r.ID) > 0 {
		recordEvent(tx, r.ID, "acknowledged", r.caller)
	}
	return getIncident(tx, r)
}

func resolveIncident(tx *transaction, r request) any {
	resolveIncidents(tx, "manual", `id = $1`, r.ID)
	return getIncident(tx, r)
}

var (
	//go:embed page.html
	pageSource   string
	pageTemplate = template.Must(template.New("page").Parse(pageSource))
)

// page is a result that is sent as HTML.
type page []byte

func renderPage(tx *transaction, _ request) any {
	var html bytes.Buffer
	tx.check(pageTemplate.Execute(&html, queryRows[Incident](tx, selectIncidents+`WHERE status <> 'resolved' ORDER BY severity DESC, id`)))
	return page(html.Bytes())
}

func (p page) write(w http.ResponseWriter) {
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.Header().Set("Content-Security-Policy", "default-src 'none'; style-src 'unsafe-inline'")
	_, _ = w.Write(p) // fails only if the client has left
}
