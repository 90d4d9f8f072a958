package server_test

import (
	"bytes"
	"database/sql"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/armature-go/armature/operators/terdut/server"
	"github.com/armature-go/armature/operators/terdut/terduttest"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func waitFor(t *testing.T, what string, isDone func() bool) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); !isDone(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("timed out waiting for " + what)
		}
	}
}

type postgres struct {
	url string  // without credentials
	db  *sql.DB // as the superuser
}

// startPostgres starts PostgreSQL on a private Unix socket, and sets PGUSER and PGPASSWORD.
func startPostgres(t *testing.T) postgres {
	t.Helper()
	found, _ := filepath.Glob("/usr/lib/postgresql/*/bin/initdb")
	if len(found) == 0 {
		t.Skip("needs the Debian package postgresql")
	}
	for _, variable := range os.Environ() { // PGHOSTADDR and the like would lead to another server
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "PG") {
			t.Setenv(name, "")
			os.Unsetenv(name)
		}
	}
	dir, err := os.MkdirTemp("/tmp", "terdut") //nolint:usetesting // the socket needs a short path that another user can reach
	check(t, err)
	t.Cleanup(func() { os.RemoveAll(dir) })
	attr := &syscall.SysProcAttr{Pdeathsig: syscall.SIGQUIT}
	if os.Getuid() == 0 { // PostgreSQL refuses to run as root
		const nobody = 65534
		attr.Credential = &syscall.Credential{Uid: nobody, Gid: nobody}
		check(t, os.Chown(dir, nobody, nobody))
	}
	command := func(name string, args ...string) *exec.Cmd {
		cmd := exec.Command(filepath.Join(filepath.Dir(found[0]), name), args...)
		cmd.Dir, cmd.SysProcAttr, cmd.Stderr = dir, attr, t.Output()
		return cmd
	}
	check(t, command("initdb", "-D", dir, "-U", "postgres", "-A", "trust", "-E", "UTF8", "--no-locale", "--no-sync").Run())
	check(t, os.WriteFile(filepath.Join(dir, "pg_hba.conf"), []byte("local all postgres trust\nlocal all all scram-sha-256\n"), 0o600))
	process := command("postgres", "-D", dir, "-k", dir, "-h", "", "-F", "--log_min_messages=fatal")
	check(t, process.Start())
	t.Cleanup(func() {
		process.Process.Signal(syscall.SIGINT)
		process.Wait()
	})

	pg := postgres{url: "postgres:///postgres?host=" + dir}
	pg.db, err = sql.Open("postgres", pg.url+"&user=postgres")
	check(t, err)
	t.Cleanup(func() { pg.db.Close() })
	waitFor(t, "PostgreSQL", func() bool { return pg.db.Ping() == nil })
	_, err = pg.db.Exec(`CREATE USER terdut PASSWORD 'canary'`)
	check(t, err)
	t.Setenv("PGUSER", "terdut")
	t.Setenv("PGPASSWORD", "canary")
	return pg
}

// fixture is two replicas on an empty database. They take turns behind one URL, and publish to a mock of ntfy.
type fixture struct {
	terduttest.Client // as the administrator
	postgres
	t          *testing.T
	ntfyURL    string
	ntfyStatus atomic.Int64
	messages   chan string
	elapsed    atomic.Int64
	replicas   [2]atomic.Pointer[server.Server]
	log        logBuffer
}

func newFixture(t *testing.T, pg postgres) *fixture {
	t.Helper()
	f := &fixture{t: t, postgres: pg, messages: make(chan string, 100)}
	f.exec(`DROP SCHEMA public CASCADE; CREATE SCHEMA public AUTHORIZATION terdut; ALTER USER terdut PASSWORD 'canary'`)
	f.ntfyStatus.Store(200)
	ntfy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/" || r.Header.Get("Authorization") != "Bearer canary" {
			t.Errorf("ntfy got %s with %v", r.URL, r.Header)
		}
		body, _ := io.ReadAll(r.Body)
		f.messages <- string(body)
		w.Header().Set("Location", "/moved")
		w.WriteHeader(int(f.ntfyStatus.Load()))
	}))
	t.Cleanup(ntfy.Close)
	var calls atomic.Int64
	front := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		f.replicas[calls.Add(1)%2].Load().Handler().ServeHTTP(w, r)
	}))
	t.Cleanup(func() {
		front.Close()
		if log := f.log.String(); t.Failed() || regexp.MustCompile(`canary|[0-9a-f]{48}`).MatchString(log) {
			t.Errorf("the log, which must hold no secret:\n%s", log)
		}
	})
	f.ntfyURL, f.Client = ntfy.URL, terduttest.Client{T: t, URL: front.URL}
	f.restart(nil)
	f.Token = f.Expect(201, "POST /api/bootstrap", `{"username":"admin"}`).Field("api_key")
	return f
}

func (f *fixture) restart(overrides map[string]string) {
	env := map[string]string{
		"TERDUT_DATABASE_URL":      f.url,
		"TERDUT_PUBLIC_URL":        f.URL,
		"TERDUT_NTFY_URL":          f.ntfyURL,
		"TERDUT_NTFY_TOKEN":        "canary",
		"TERDUT_NTFY_REPEAT_EVERY": "0s",
	}
	maps.Copy(env, overrides)
	config, err := server.ReadConfig(func(name string) string { return env[name] })
	check(f.t, err)
	config.Logger = slog.New(slog.NewTextHandler(&f.log, nil))
	config.Now = func() time.Time {
		return time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC).Add(time.Duration(f.elapsed.Load()))
	}
	for i := range f.replicas {
		s, err := server.New(config)
		check(f.t, err)
		f.t.Cleanup(func() { s.Close() })
		f.replicas[i].Store(s)
	}
	f.onBoth(func(s *server.Server) error { return s.Migrate(f.t.Context()) })
}

// onBoth runs a function on both replicas at once.
func (f *fixture) onBoth(run func(*server.Server) error) {
	first := make(chan error, 1)
	go func() { first <- run(f.replicas[0].Load()) }()
	check(f.t, run(f.replicas[1].Load()))
	check(f.t, <-first)
}

func (f *fixture) exec(query string) {
	_, err := f.db.Exec(query)
	check(f.t, err)
}

func (f *fixture) advance(d time.Duration) { f.elapsed.Add(int64(d)) }

func (f *fixture) withToken(token string) terduttest.Client {
	return terduttest.Client{T: f.t, URL: f.URL, Token: token}
}

// addUser returns the API key of a new user, whose topic is their name.
func (f *fixture) addUser(name string) string {
	return f.Expect(201, "POST /api/users", fmt.Sprintf(`{"username":%q,"topic":%[1]q}`, name)).Field("api_key")
}

// dump returns every row with the transaction that last wrote it.
func (f *fixture) dump() (rows string) {
	check(f.t, f.db.QueryRow(`SELECT string_agg(query_to_xml('SELECT xmin, * FROM ' || tablename, false, true, '')::text, '' ORDER BY tablename)
		FROM pg_tables WHERE schemaname = 'public'`).Scan(&rows))
	return rows
}

// tick lets time pass, expects one message for each of the sorted topics, and returns the last message.
func (f *fixture) tick(d time.Duration, topics ...string) (message string) {
	f.t.Helper()
	f.advance(d)
	f.onBoth(func(s *server.Server) error { return s.Tick(f.t.Context()) })
	var got []string
	for len(f.messages) > 0 {
		message = <-f.messages
		got = append(got, terduttest.Response{Body: message}.Field("topic"))
	}
	if slices.Sort(got); !slices.Equal(got, topics) {
		f.t.Fatalf("notified %v, want %v", got, topics)
	}
	return message
}

// expectIncidents compares severity, status and resolution, newest first.
func (f *fixture) expectIncidents(want ...string) {
	f.t.Helper()
	var incidents []server.Incident
	check(f.t, json.Unmarshal([]byte(f.Expect(200, "GET /api/incidents", "").Body), &incidents))
	var got []string
	for _, i := range incidents {
		got = append(got, strings.TrimSpace(i.Severity+" "+i.Status+" "+i.Resolution))
	}
	if !slices.Equal(got, want) {
		f.t.Fatalf("got the incidents %q, want %q", got, want)
	}
}

type logBuffer struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (b *logBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.Write(p)
}

func (b *logBuffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.String()
}
