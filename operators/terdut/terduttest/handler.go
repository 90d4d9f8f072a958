package terduttest

import (
	"fmt"
	"maps"
	"net/http"
	"reflect"
	"slices"
	"strings"

	"github.com/armature-go/armature/operators/terdut/server/rest"
	"github.com/armature-go/armature/operators/terdut/wire"
)

var handlers = map[wire.Route]func(call) (any, error){
	wire.Health:            func(call) (any, error) { return struct{}{}, nil },
	wire.Ingest:            call.ingest,
	wire.ListTeams:         call.listTeams,
	wire.CreateTeam:        call.createTeam,
	wire.RenameTeam:        call.renameTeam,
	wire.DeleteTeam:        call.deleteTeam,
	wire.PutGroups:         call.putGroups,
	wire.GetLadder:         func(c call) (any, error) { return c.team.Ladder.Ladder, nil },
	wire.PutLadder:         call.putLadder,
	wire.ListSwitches:      call.listSwitches,
	wire.CreateSwitch:      call.createSwitch,
	wire.PutSwitch:         call.putSwitch,
	wire.DeleteSwitch:      call.deleteSwitch,
	wire.ListIntegrations:  call.listIntegrations,
	wire.CreateIntegration: call.createIntegration,
	wire.GetIntegration:    func(c call) (any, error) { return c.integration.Integration, nil },
	wire.RenameIntegration: call.renameIntegration,
	wire.DeleteIntegration: call.deleteIntegration,
	"/api/incidents":       call.forbid,
	"/api/incidents/":      call.forbid,
	"/api/users":           call.forbid,
	"/api/users/":          call.forbid,
}

// call is a request with the rows that its path names. Its methods run under the server's lock.
type call struct {
	*Server
	rest.Request
	team        *Team
	deadman     *Switch
	integration *Integration
}

func (s *Server) dispatch(route wire.Route, req rest.Request) (any, error) {
	c := call{Server: s, Request: req}
	if c.team = find(s.state.Teams, func(t *Team) bool { return t.ID == req.Team }); c.team != nil {
		c.deadman = find(c.team.Switches, func(d *Switch) bool { return d.ID == req.ID })
		c.integration = find(c.team.Integrations, func(i *Integration) bool { return i.ID == req.ID })
	}
	switch path := route.Path(); {
	case strings.Contains(path, "{team}") && c.team == nil,
		strings.HasSuffix(path, "switches/{id}") && c.deadman == nil,
		strings.HasSuffix(path, "integrations/{id}") && c.integration == nil:
		return nil, rest.Errorf(http.StatusNotFound, "not found")
	}
	return handlers[route](c)
}

func (c call) nextID() int64 {
	c.state.LastID++
	return c.state.LastID
}

func (call) forbid() (any, error) {
	return nil, rest.Errorf(http.StatusForbidden, "a service account may only configure teams")
}

func (c call) listTeams() (any, error) {
	teams := slices.DeleteFunc(slices.Clone(c.state.Teams), func(t *Team) bool { return c.ExternalID != "" && t.ExternalID != c.ExternalID })
	return list(teams, c.Limit, func(t *Team) any { return t.Team }), nil
}

func (c call) checkTeamName(name string) error {
	if slices.ContainsFunc(c.state.Teams, func(t *Team) bool { return t != c.team && t.Name == name }) {
		return rest.Errorf(http.StatusConflict, "another team has this name")
	}
	return nil
}

func (c call) createTeam() (any, error) {
	var spec wire.TeamSpec
	if err := c.Decode(&spec); err != nil {
		return nil, err
	}
	if team := c.state.Team(spec.ExternalID); team != nil {
		return team.Team, nil
	}
	if err := c.checkTeamName(spec.Name); err != nil {
		return nil, err
	}
	team := wire.Team{ID: c.nextID(), TeamSpec: spec, CreatedAt: c.now}
	ladder := wire.Ladder{LadderSpec: wire.LadderSpec{Levels: []wire.Level{}}, UpdatedAt: c.now}
	c.state.Teams = append(c.state.Teams, &Team{Team: team, Version: 1, Ladder: Ladder{ladder, 1}, Firing: map[string]string{}})
	return rest.Created{Object: team}, nil
}

func (c call) renameTeam() (any, error) {
	var spec wire.NameSpec
	if err := c.Decode(&spec); err != nil {
		return nil, err
	}
	if err := c.checkTeamName(spec.Name); err != nil {
		return nil, err
	}
	update(&c.team.Version, &c.team.Name, spec.Name)
	return c.team.Team, nil
}

func (c call) deleteTeam() (any, error) {
	if open := slices.Compact(slices.Sorted(maps.Values(c.team.Firing))); len(open) > 0 {
		return nil, rest.Errorf(http.StatusConflict, "team has %d open incidents", len(open))
	}
	c.state.Teams = remove(c.state.Teams, c.team)
	return nil, nil
}

func (c call) putGroups() (any, error) {
	spec := c.team.GroupsSpec
	if err := c.Decode(&spec); err != nil {
		return nil, err
	}
	update(&c.team.Version, &c.team.GroupsSpec, spec)
	return nil, nil
}

func (c call) putLadder() (any, error) {
	var spec wire.LadderSpec
	if err := c.Decode(&spec); err != nil {
		return nil, err
	}
	if err := rest.CheckUsers(spec, c.state.Users); err != nil {
		return nil, err
	}
	if old := c.team.Ladder; !reflect.DeepEqual(old.LadderSpec, spec) {
		c.team.Ladder = Ladder{wire.Ladder{LadderSpec: spec, UpdatedAt: c.now}, old.Version + 1}
	}
	return c.team.Ladder.Ladder, nil
}

func (c call) listSwitches() (any, error) {
	return list(c.team.Switches, c.Limit, func(d *Switch) any { return d.Switch }), nil
}

func (c call) decodeSwitch() (spec wire.SwitchSpec, err error) {
	if err := c.Decode(&spec); err != nil {
		return spec, err
	}
	if slices.ContainsFunc(c.team.Switches, func(d *Switch) bool { return d != c.deadman && d.Name == spec.Name }) {
		return spec, rest.Errorf(http.StatusConflict, "another switch of the team has this name")
	}
	return spec, nil
}

func (c call) createSwitch() (any, error) {
	spec, err := c.decodeSwitch()
	if err != nil {
		return nil, err
	}
	created := wire.Switch{ID: c.nextID(), SwitchSpec: spec, LastSeenAt: c.now}
	c.team.Switches = append(c.team.Switches, &Switch{created, 1})
	return rest.Created{Object: created}, nil
}

func (c call) putSwitch() (any, error) {
	spec, err := c.decodeSwitch()
	if err != nil {
		return nil, err
	}
	if spec.Matcher != c.deadman.Matcher || rest.Duration(spec.Timeout) != rest.Duration(c.deadman.Timeout) {
		c.deadman.LastSeenAt = c.now
	}
	update(&c.deadman.Version, &c.deadman.SwitchSpec, spec)
	return c.deadman.Switch, nil
}

func (c call) deleteSwitch() (any, error) {
	c.team.Switches = remove(c.team.Switches, c.deadman)
	return nil, nil
}

func (c call) listIntegrations() (any, error) {
	return list(c.team.Integrations, c.Limit, func(i *Integration) any { return i.Integration }), nil
}

func (c call) createIntegration() (any, error) {
	var spec wire.IntegrationSpec
	if err := c.Decode(&spec); err != nil {
		return nil, err
	}
	key := rest.NewKey()
	c.Server.keys = append(c.Server.keys, key)
	created := wire.Integration{ID: c.nextID(), TeamID: c.team.ID, IntegrationSpec: spec, CreatedAt: c.now}
	c.team.Integrations = append(c.team.Integrations, &Integration{created, 1, rest.Hash(key)})
	created.Key, created.URL = key, c.WebhookURL(c.publicURL, key)
	return rest.Created{Object: created}, nil
}

func (c call) renameIntegration() (any, error) {
	var spec wire.NameSpec
	if err := c.Decode(&spec); err != nil {
		return nil, err
	}
	update(&c.integration.Version, &c.integration.Name, spec.Name)
	return c.integration.Integration, nil
}

func (c call) deleteIntegration() (any, error) {
	c.team.Integrations = remove(c.team.Integrations, c.integration)
	return nil, nil
}

func (c call) ingest() (any, error) {
	for _, team := range c.state.Teams {
		if source := find(team.Integrations, func(i *Integration) bool { return i.HasKey(c.Key) }); source != nil {
			alerts, err := rest.ParseAlerts(c.Body)
			for _, alert := range alerts {
				c.recordAlert(team, source.ID, alert)
			}
			return struct{}{}, err
		}
	}
	return nil, rest.Errorf(http.StatusNotFound, "not found")
}

func (c call) recordAlert(team *Team, source int64, alert rest.Alert) {
	id := fmt.Sprint(source, "/", alert.Fingerprint)
	delete(team.Firing, id)
	if !alert.Firing {
		return
	}
	isHeartbeat := false
	for _, deadman := range team.Switches {
		if alert.Matches(deadman.Matcher) {
			update(&deadman.Version, &deadman.LastSeenAt, c.now)
			isHeartbeat = true
		}
	}
	if !isHeartbeat {
		team.Firing[id] = fmt.Sprint(source, "/", alert.Group)
	}
}
