// Package server is a small on-call server on PostgreSQL, for demos and tests of the terdut operator.
//
// It is not a product, and nobody should rely on it to be paged. README.md lists its routes, its
// settings and what it leaves out.
package server

import (
	"cmp"
	"context"
	"database/sql"
	_ "embed"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"time"

	"github.com/lib/pq"

	"github.com/armature-go/armature/operators/terdut/server/rest"
)

const (
	timeout  = 9 * time.Second  // of a transaction or a call to ntfy; clients give up after 10s
	keyGrace = 10 * time.Minute // how long the previous operator key stays valid
)

//go:embed schema.sql
var schema string

// Server is one replica. All state is in the database, so any number can run at once.
type Server struct {
	config Config
	db     *sql.DB
}

// New returns a server that has not connected to its database yet. The caller must close it.
func New(config Config) (*Server, error) {
	if config.Now == nil {
		config.Now = time.Now //nolint:forbidigo // nil means the system clock
	}
	config.Logger = cmp.Or(config.Logger, slog.Default())
	if config.OIDCEnabled {
		config.Logger.Warn("this server ignores the OIDC settings; sign in with an API key")
	}
	database, err := pq.NewConfig(config.DatabaseURL)
	if err != nil {
		return nil, fmt.Errorf("reading TERDUT_DATABASE_URL: %w", err)
	}
	database.ConnectTimeout = cmp.Or(database.ConnectTimeout, timeout)
	connector, err := pq.NewConnectorConfig(database)
	if err != nil {
		return nil, err
	}
	db := sql.OpenDB(connector)
	db.SetMaxOpenConns(2) // transactions run one at a time anyway
	return &Server{config, db}, nil
}

// Close closes the database connections.
func (s *Server) Close() error { return s.db.Close() }

// Migrate creates the tables if they are missing, and stores the hash of the operator key.
func (s *Server) Migrate(ctx context.Context) error {
	return s.transact(ctx, func(tx *transaction) {
		if tx.exec(`SELECT WHERE to_regclass('service_accounts') IS NULL`) > 0 {
			tx.exec(schema)
		}
		if s.config.OperatorKey == "" {
			return
		}
		// A pod that starts late with the previous key must not undo a rotation.
		tx.exec(`INSERT INTO service_accounts AS a (name, key_hash) VALUES ('terdut-operator', $1)
			ON CONFLICT (name) DO UPDATE SET key_hash = $1, previous_hash = a.key_hash, grace_ends_at = $2
			WHERE a.key_hash <> $1 AND (a.previous_hash = $1 AND a.grace_ends_at > clock()) IS NOT TRUE`,
			rest.Hash(s.config.OperatorKey), tx.now.Add(keyGrace))
	})
}

// Serve retries [Server.Migrate] until it succeeds. It then serves HTTP and calls [Server.Tick]
// every second. When ctx ends, it finishes the running requests and closes the listener.
func (s *Server) Serve(ctx context.Context, listener net.Listener) error {
	ticks := time.Tick(time.Second)
	for err := s.Migrate(ctx); err != nil; err = s.Migrate(ctx) {
		s.config.Logger.Error("waiting for the database; check TERDUT_DATABASE_URL, PGUSER and PGPASSWORD", "error", err)
		select {
		case <-ticks:
		case <-ctx.Done():
			return listener.Close()
		}
	}
	web := &http.Server{Handler: s.Handler(), ReadTimeout: timeout, WriteTimeout: 3 * timeout, IdleTimeout: 10 * time.Minute, MaxHeaderBytes: 64 << 10}
	failed := make(chan error, 1)
	go func() { failed <- web.Serve(listener) }()
	s.config.Logger.Info("serving", "address", listener.Addr())
	for {
		select {
		case err := <-failed:
			return err
		case <-ctx.Done():
			return web.Shutdown(context.WithoutCancel(ctx)) // the timeouts above bound the wait
		case <-ticks:
			if err := s.Tick(ctx); err != nil && ctx.Err() == nil {
				s.config.Logger.Error("running timers", "error", err)
			}
		}
	}
}
