package terduttest

import (
	"encoding/json"
	"slices"

	"github.com/armature-go/armature/operators/terdut/server/rest"
	"github.com/armature-go/armature/operators/terdut/wire"
)

// State is the database of a [Server]. Rows are in the order of their IDs. A row's version starts
// at 1 and grows with every call that changes the row, so two equal states prove that nothing
// changed between them.
type State struct {
	Teams           []*Team
	Users           []string
	OperatorKeyHash string
	LastID          int64 // all tables share one sequence
}

// Team is the row of a team, with everything that belongs to the team.
type Team struct {
	wire.Team
	Version      int
	Ladder       Ladder
	Switches     []*Switch
	Integrations []*Integration

	// Firing maps each firing alert to its incident. The team cannot be deleted until it is empty.
	// It is never nil, and a test may add any entry to open an incident.
	Firing map[string]string
}

// Ladder is the row of an escalation ladder.
type Ladder struct {
	wire.Ladder
	Version int
}

// Switch is the row of a dead man's switch.
type Switch struct {
	wire.Switch
	Version int
}

// Integration is the row of an integration. Its Key and URL are empty.
type Integration struct {
	wire.Integration
	Version int
	KeyHash string
}

// HasKey reports whether key is the integration's webhook key.
func (i *Integration) HasKey(key string) bool { return i.KeyHash == rest.Hash(key) }

// Team returns the team with an external ID, or nil.
func (s State) Team(externalID string) *Team {
	return find(s.Teams, func(t *Team) bool { return t.ExternalID == externalID })
}

// State returns a copy of the database.
func (s *Server) State() State {
	s.mu.Lock()
	defer s.mu.Unlock()
	return deepCopy(s.state)
}

// Edit changes the database directly, with no validation and no new versions. The function must
// not call the server.
func (s *Server) Edit(edit func(*State)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	edit(&s.state)
}

// Restore replaces the database with a backup. As in a real restore, the operator key and the ID
// sequence go back too. The zero State is an empty database.
func (s *Server) Restore(backup State) {
	s.Edit(func(state *State) { *state = deepCopy(backup) })
}

// AddUser creates a user whom ladders can name.
func (s *Server) AddUser(username string) {
	s.Edit(func(state *State) { state.Users = append(state.Users, username) })
}

func deepCopy[T any](in T) (out T) {
	data, err := json.Marshal(in)
	if err == nil {
		err = json.Unmarshal(data, &out)
	}
	if err != nil {
		panic(err) // the state is plain data
	}
	return out
}

func find[T any](rows []*T, match func(*T) bool) *T {
	if i := slices.IndexFunc(rows, match); i >= 0 {
		return rows[i]
	}
	return nil
}

func remove[T any](rows []*T, row *T) []*T {
	return slices.DeleteFunc(rows, func(r *T) bool { return r == row })
}

// update sets a field and, if that changes it, raises the version of its row.
func update[T comparable](version *int, field *T, value T) {
	if *field != value {
		*field = value
		*version++
	}
}

// list returns the response bodies of the first rows.
func list[T any](rows []*T, limit int, body func(*T) any) []any {
	bodies := []any{}
	for _, row := range rows[:min(limit, len(rows))] {
		bodies = append(bodies, body(row))
	}
	return bodies
}
