package server

import (
	"net/http"

	"github.com/armature-go/armature/operators/terdut/server/rest"
	"github.com/armature-go/armature/operators/terdut/wire"
)

// The updates in this file skip rows that already have the values, so a resync writes nothing.

func listTeams(tx *transaction, r request) any {
	return queryRows[wire.Team](tx, `SELECT * FROM teams WHERE $1 IN (external_id, '') ORDER BY id LIMIT $2`, r.ExternalID, r.Limit)
}

func createTeam(tx *transaction, r request) any {
	var spec wire.TeamSpec
	tx.check(r.Decode(&spec))
	if found := queryRows[wire.Team](tx, `SELECT * FROM teams WHERE external_id = $1`, spec.ExternalID); len(found) > 0 {
		return found[0]
	}
	team := queryRow[wire.Team](tx, `INSERT INTO teams (external_id, name) VALUES ($1, $2) RETURNING *`, spec.ExternalID, spec.Name)
	tx.exec(`INSERT INTO ladders (team_id) VALUES ($1)`, team.ID)
	return rest.Created{Object: team}
}

func renameTeam(tx *transaction, r request) any {
	var spec wire.NameSpec
	tx.check(r.Decode(&spec))
	tx.exec(`UPDATE teams SET name = $2 WHERE id = $1 AND name <> $2`, r.Team, spec.Name)
	r.team.Name = spec.Name
	return r.team
}

func deleteTeam(tx *transaction, r request) any {
	if open := tx.exec(`SELECT FROM incidents WHERE team_id = $1 AND status <> 'resolved'`, r.Team); open > 0 {
		tx.check(rest.Errorf(http.StatusConflict, "team has %d open incidents", open))
	}
	tx.exec(`DELETE FROM teams WHERE id = $1`, r.Team)
	return nil
}

func putGroups(tx *transaction, r request) any {
	spec := r.team.GroupsSpec
	tx.check(r.Decode(&spec))
	if spec != r.team.GroupsSpec {
		tx.exec(`UPDATE teams SET member_group = $2, owner_group = $3 WHERE id = $1`, r.Team, spec.MemberGroup, spec.OwnerGroup)
	}
	return nil
}

func getLadder(tx *transaction, r request) any {
	return queryRow[wire.Ladder](tx, `SELECT * FROM ladders WHERE team_id = $1`, r.Team)
}

func putLadder(tx *transaction, r request) any {
	var spec wire.LadderSpec
	tx.check(r.Decode(&spec))
	users := queryRow[struct{ Names []string }](tx, `SELECT array_agg(username) AS names FROM users`)
	tx.check(rest.CheckUsers(spec, users.Names))
	tx.exec(`UPDATE ladders SET repeat_count = $2, fallback_topic = $3, levels = $4, updated_at = clock()
		WHERE team_id = $1 AND (repeat_count, fallback_topic, levels) <> ($2, $3, $4)`,
		r.Team, spec.RepeatCount, spec.FallbackTopic, tx.encode(spec.Levels))
	return getLadder(tx, r)
}

func listSwitches(tx *transaction, r request) any {
	return queryRows[wire.Switch](tx, `SELECT * FROM switches WHERE team_id = $1 ORDER BY id LIMIT $2`, r.Team, r.Limit)
}

func createSwitch(tx *transaction, r request) any {
	var spec wire.SwitchSpec
	tx.check(r.Decode(&spec))
	created := queryRow[wire.Switch](tx, `INSERT INTO switches (team_id, name, matcher, timeout, severity) VALUES ($1, $2, $3, $4, $5) RETURNING *`,
		r.Team, spec.Name, spec.Matcher, spec.Timeout, spec.Severity)
	armSwitch(tx, created.ID, spec)
	return rest.Created{Object: created}
}

func putSwitch(tx *transaction, r request) any {
	old := queryRow[wire.Switch](tx, `SELECT * FROM switches WHERE team_id = $1 AND id = $2`, r.Team, r.ID)
	var spec wire.SwitchSpec
	tx.check(r.Decode(&spec))
	if spec == old.SwitchSpec {
		return old
	}
	if spec.Matcher != old.Matcher || rest.Duration(spec.Timeout) != rest.Duration(old.Timeout) {
		armSwitch(tx, r.ID, spec)
	}
	return queryRow[wire.Switch](tx, `UPDATE switches SET name = $2, matcher = $3, timeout = $4, severity = $5 WHERE id = $1 RETURNING *`,
		r.ID, spec.Name, spec.Matcher, spec.Timeout, spec.Severity)
}

func armSwitch(tx *transaction, id int64, spec wire.SwitchSpec) {
	tx.exec(`UPDATE switches SET last_seen_at = clock(), trips_at = $2 WHERE id = $1`, id, tx.now.Add(rest.Duration(spec.Timeout)))
}

func deleteSwitch(tx *transaction, r request) any {
	if tx.exec(`DELETE FROM switches WHERE team_id = $1 AND id = $2`, r.Team, r.ID) == 0 {
		tx.check(errNotFound)
	}
	resolveIncidents(tx, "manual", `switch_id = $1`, r.ID) // no heartbeat can resolve it any more
	return nil
}

func listIntegrations(tx *transaction, r request) any {
	return queryRows[wire.Integration](tx, `SELECT * FROM integrations WHERE team_id = $1 ORDER BY id LIMIT $2`, r.Team, r.Limit)
}

func createIntegration(tx *transaction, r request) any {
	var spec wire.IntegrationSpec
	tx.check(r.Decode(&spec))
	key := rest.NewKey()
	created := queryRow[wire.Integration](tx, `INSERT INTO integrations (team_id, kind, name, key_hash) VALUES ($1, $2, $3, $4) RETURNING *`,
		r.Team, spec.Kind, spec.Name, rest.Hash(key))
	created.Key, created.URL = key, r.WebhookURL(tx.config.PublicURL, key)
	return rest.Created{Object: created}
}

func rotateKey(tx *transaction, r request) any {
	key := rest.NewKey()
	rotated := queryRow[wire.Integration](tx, `UPDATE integrations SET key_hash = $3 WHERE team_id = $1 AND id = $2 RETURNING *`, r.Team, r.ID, rest.Hash(key))
	rotated.Key, rotated.URL = key, r.WebhookURL(tx.config.PublicURL, key)
	return rotated
}

func getIntegration(tx *transaction, r request) any {
	return queryRow[wire.Integration](tx, `SELECT * FROM integrations WHERE team_id = $1 AND id = $2`, r.Team, r.ID)
}

func renameIntegration(tx *transaction, r request) any {
	var spec wire.NameSpec
	tx.check(r.Decode(&spec))
	tx.exec(`UPDATE integrations SET name = $3 WHERE team_id = $1 AND id = $2 AND name <> $3`, r.Team, r.ID, spec.Name)
	return getIntegration(tx, r)
}

func deleteIntegration(tx *transaction, r request) any {
	if tx.exec(`DELETE FROM integrations WHERE team_id = $1 AND id = $2`, r.Team, r.ID) == 0 {
		tx.check(errNotFound)
	}
	return nil
}
