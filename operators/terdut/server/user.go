package server

import (
	"net/http"
	"time"

	"github.com/armature-go/armature/operators/terdut/server/rest"
)

// recipient is a person and their ntfy topic, or a shared topic without a username.
type recipient struct {
	Username string `json:"username"`
	Topic    string `json:"topic"`
}

func createAdmin(tx *transaction, r request) any {
	if tx.exec(`SELECT FROM users LIMIT 1`) > 0 {
		tx.check(rest.Errorf(http.StatusConflict, "the server has an administrator; ask them for an account"))
	}
	return insertUser(tx, r, "admin")
}

func createUser(tx *transaction, r request) any { return insertUser(tx, r, "user") }

func insertUser(tx *transaction, r request, role string) any {
	var user recipient
	tx.check(r.Decode(&user))
	tx.check(rest.CheckName("username", user.Username))
	tx.check(rest.CheckTopic("topic", user.Topic))
	key := rest.NewKey()
	tx.exec(`INSERT INTO users (username, topic, role, key_hash) VALUES ($1, $2, $3, $4)`, user.Username, user.Topic, role, rest.Hash(key))
	return rest.Created{Object: map[string]string{"username": user.Username, "api_key": key}}
}

func scheduleUser(tx *transaction, r request) any {
	var entry struct {
		TeamID   int64  `json:"team_id"`
		Date     string `json:"date"`
		Username string `json:"username"`
	}
	tx.check(r.Decode(&entry))
	tx.check(rest.CheckName("username", entry.Username))
	if _, err := time.Parse(time.DateOnly, entry.Date); err != nil {
		tx.check(rest.Invalid("date", "look like 2026-12-31"))
	}
	tx.exec(`INSERT INTO schedule_entries (team_id, date, username) VALUES ($1, $2, $3) ON CONFLICT (team_id, date) DO UPDATE SET username = $3`,
		entry.TeamID, entry.Date, entry.Username)
	return nil
}
