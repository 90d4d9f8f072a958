package server

import (
	"errors"
	"net/http"
	"slices"

	"github.com/lib/pq"

	"github.com/armature-go/armature/operators/terdut/server/rest"
	"github.com/armature-go/armature/operators/terdut/wire"
)

// The roles that may call a route.
var (
	anyone []string
	owners = []string{"admin", "operator"}
	people = []string{"admin", "user"}
	admins = []string{"admin"}
)

var routes = map[wire.Route]struct {
	roles  []string
	handle func(*transaction, request) any
}{
	wire.Ingest:            {anyone, ingestAlerts},
	wire.ListTeams:         {owners, listTeams},
	wire.CreateTeam:        {owners, createTeam},
	wire.RenameTeam:        {owners, renameTeam},
	wire.DeleteTeam:        {owners, deleteTeam},
	wire.PutGroups:         {owners, putGroups},
	wire.GetLadder:         {owners, getLadder},
	wire.PutLadder:         {owners, putLadder},
	wire.ListSwitches:      {owners, listSwitches},
	wire.CreateSwitch:      {owners, createSwitch},
	wire.PutSwitch:         {owners, putSwitch},
	wire.DeleteSwitch:      {owners, deleteSwitch},
	wire.ListIntegrations:  {owners, listIntegrations},
	wire.CreateIntegration: {owners, createIntegration},
	wire.GetIntegration:    {owners, getIntegration},
	wire.RenameIntegration: {owners, renameIntegration},
	wire.DeleteIntegration: {owners, deleteIntegration},

	"POST /api/teams/{team}/integrations/{id}/rotate": {owners, rotateKey},

	"POST /api/bootstrap":                  {anyone, createAdmin},
	"POST /api/users":                      {admins, createUser},
	"POST /api/schedule":                   {admins, scheduleUser},
	"GET /{$}":                             {people, renderPage},
	"GET /api/incidents":                   {people, listIncidents},
	"GET /api/incidents/{id}":              {people, getIncident},
	"GET /api/incidents/{id}/timeline":     {people, listEvents},
	"POST /api/incidents/{id}/acknowledge": {people, acknowledgeIncident},
	"POST /api/incidents/{id}/resolve":     {people, resolveIncident},
	acknowledgeRoute:                       {anyone, acknowledgeNotification},
}

// conflicts has the message of the 409 for each constraint that a client can violate.
var conflicts = map[string]string{
	"teams_name_key":                 "another team has this name",
	"switches_team_id_name_key":      "another switch of the team has this name",
	"users_pkey":                     "another user has this name",
	"schedule_entries_team_id_fkey":  "the team does not exist; create it first",
	"schedule_entries_username_fkey": "the user does not exist; create them first",
}

// request is an authorized request.
type request struct {
	rest.Request
	caller string
	team   wire.Team // if the path names one
}

// Handler returns the API and the page of open incidents.
func (s *Server) Handler() http.Handler {
	mux := http.NewServeMux()
	// Liveness probes use this route, so it must not depend on the database.
	mux.HandleFunc(string(wire.Health), func(w http.ResponseWriter, _ *http.Request) { rest.Write(w, struct{}{}, nil) })
	for route := range routes {
		mux.HandleFunc(string(route), s.serveRoute)
	}
	// A browser that has opened the page sends its credentials along with other sites' forms too.
	return http.NewCrossOriginProtection().Handler(mux)
}

// serveRoute runs a handler in one transaction, and responds after the commit.
func (s *Server) serveRoute(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	route := routes[wire.Route(r.Pattern)]
	read, err := rest.Read(r)
	if err != nil {
		rest.Write(w, nil, err)
		return
	}
	var result any
	err = s.transact(r.Context(), func(tx *transaction) {
		req := request{Request: read, caller: authorizeToken(tx, read.Token, route.roles)}
		if req.Team != 0 {
			req.team = queryRow[wire.Team](tx, `SELECT * FROM teams WHERE id = $1`, req.Team)
		}
		if tx.err == nil {
			result = route.handle(tx, req)
		}
	})
	if err != nil {
		s.writeError(w, r, err)
	} else if html, ok := result.(page); ok {
		html.write(w)
	} else {
		rest.Write(w, result, nil)
	}
}

func (s *Server) writeError(w http.ResponseWriter, r *http.Request, err error) {
	public, _ := errors.AsType[*rest.Error](err)
	switch database := pq.As(err); {
	case public != nil:
		if public.Status == http.StatusUnauthorized {
			w.Header().Set("WWW-Authenticate", `Basic realm="terdut"`)
		}
	case database != nil && conflicts[database.Constraint] != "":
		err = rest.Errorf(http.StatusConflict, "%s", conflicts[database.Constraint])
	default:
		s.config.Logger.Error("serving a request", "route", r.Pattern, "error", err) // the path can hold a key
		if database == nil || database.Fatal() {
			w.Header().Set("Retry-After", "5")
			err = rest.Errorf(http.StatusServiceUnavailable, "the database is unavailable; try again")
		}
	}
	rest.Write(w, nil, err)
}

// authorizeToken returns the name of the token's account, which must have one of the roles.
func authorizeToken(tx *transaction, token string, roles []string) string {
	if roles == nil {
		return ""
	}
	accounts := queryRows[struct{ Name, Role string }](tx, `
		SELECT name, 'operator' AS role FROM service_accounts WHERE key_hash = $1 OR previous_hash = $1 AND grace_ends_at > clock()
		UNION ALL SELECT username, role FROM users WHERE key_hash = $1`, rest.Hash(token))
	if len(accounts) == 0 {
		tx.check(rest.Errorf(http.StatusUnauthorized, "unknown token; send an API key as the bearer token or as the password"))
		return ""
	}
	if !slices.Contains(roles, accounts[0].Role) {
		tx.check(rest.Errorf(http.StatusForbidden, "this route needs one of the roles %v", roles))
	}
	return accounts[0].Name
}
