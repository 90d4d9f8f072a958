package wire

import (
	"strconv"
	"strings"
)

// Route is a method and a path, written as a pattern of [net/http.ServeMux].
type Route string

// The routes. All but Health and Ingest need a bearer token. Lists take the query parameter
// limit; ListTeams also takes external_id, which a server may ignore.
const (
	Health Route = "GET /healthz"
	Ingest Route = "POST /api/ingest/{key}"

	ListTeams  Route = "GET /api/teams"
	CreateTeam Route = "POST /api/teams"
	RenameTeam Route = "PUT /api/teams/{team}"
	DeleteTeam Route = "DELETE /api/teams/{team}"
	PutGroups  Route = "PUT /api/teams/{team}/oidc-groups"
	GetLadder  Route = "GET /api/teams/{team}/escalation"
	PutLadder  Route = "PUT /api/teams/{team}/escalation"

	ListSwitches Route = "GET /api/teams/{team}/deadman-switches"
	CreateSwitch Route = "POST /api/teams/{team}/deadman-switches"
	PutSwitch    Route = "PUT /api/teams/{team}/deadman-switches/{id}"
	DeleteSwitch Route = "DELETE /api/teams/{team}/deadman-switches/{id}"

	ListIntegrations  Route = "GET /api/teams/{team}/integrations"
	CreateIntegration Route = "POST /api/teams/{team}/integrations"
	GetIntegration    Route = "GET /api/teams/{team}/integrations/{id}"
	RenameIntegration Route = "PATCH /api/teams/{team}/integrations/{id}"
	DeleteIntegration Route = "DELETE /api/teams/{team}/integrations/{id}"
)

// Method returns the HTTP method.
func (r Route) Method() string {
	method, _, _ := strings.Cut(string(r), " ")
	return method
}

// Path returns the path, with the IDs in place of its wildcards from left to right.
func (r Route) Path(ids ...int64) string {
	_, path, _ := strings.Cut(string(r), " ")
	segments := strings.Split(path, "/")
	for i, segment := range segments {
		if strings.HasPrefix(segment, "{") && len(ids) > 0 {
			segments[i], ids = strconv.FormatInt(ids[0], 10), ids[1:]
		}
	}
	return strings.Join(segments, "/")
}
