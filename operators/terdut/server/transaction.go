package server

import (
	"cmp"
	"context"
	"database/sql"
	"encoding/json"
	"net/http"
	"time"

	"github.com/armature-go/armature/operators/terdut/server/rest"
)

var errNotFound = rest.Errorf(http.StatusNotFound, "not found")

// transaction keeps its first error. After that, statements do nothing and return zero values, and
// the transaction rolls back, so callers need no checks between statements.
type transaction struct {
	conn   *sql.Tx
	config Config
	now    time.Time
	err    error
}

// transact runs f under one advisory lock that all replicas share. That limits throughput, but
// f can read and then write without a race.
func (s *Server) transact(ctx context.Context, f func(*transaction)) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	conn, err := s.db.BeginTx(ctx, &sql.TxOptions{Isolation: sql.LevelReadCommitted})
	if err != nil {
		return err
	}
	tx := &transaction{conn: conn, config: s.config, now: s.config.Now().UTC()}
	tx.exec(`SELECT pg_advisory_xact_lock(hashtext('terdut')), set_config('terdut.now', $1, true)`, tx.now)
	if f(tx); tx.err != nil {
		_ = conn.Rollback() // the first error says more
		return cmp.Or(ctx.Err(), tx.err)
	}
	return conn.Commit()
}

// check fails the transaction unless err is nil.
func (tx *transaction) check(err error) { tx.err = cmp.Or(tx.err, err) }

// exec returns the number of rows that a statement changed or selected.
func (tx *transaction) exec(query string, args ...any) (rows int64) {
	if tx.err != nil {
		return 0
	}
	result, err := tx.conn.Exec(query, args...)
	if err == nil {
		rows, err = result.RowsAffected()
	}
	tx.check(err)
	return rows
}

// queryRows decodes rows as JSON, so the columns match T's fields by name.
func queryRows[T any](tx *transaction, query string, args ...any) (rows []T) {
	if tx.err != nil {
		return nil
	}
	var data []byte
	tx.check(tx.conn.QueryRow(`WITH q AS (`+query+`) SELECT coalesce(json_agg(q), '[]') FROM q`, args...).Scan(&data))
	tx.check(json.Unmarshal(data, &rows))
	return rows
}

// queryRow fails the transaction with errNotFound if there is no row.
func queryRow[T any](tx *transaction, query string, args ...any) (row T) {
	if rows := queryRows[T](tx, query, args...); len(rows) > 0 {
		return rows[0]
	}
	tx.check(errNotFound)
	return row
}

// encode returns the argument for a jsonb parameter.
func (tx *transaction) encode(value any) string {
	data, err := json.Marshal(value)
	tx.check(err)
	return string(data)
}
