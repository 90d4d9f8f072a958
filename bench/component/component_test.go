package main

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/armature-go/armature/bench/measure"
)

// TestMain is the program where the program calls itself.
func TestMain(m *testing.M) {
	if len(os.Args) > 1 && os.Args[1] == "-contender" {
		os.Exit(run(context.Background(), os.Args[1:], os.Stdin, os.Stdout, os.Stderr))
	}
	os.Exit(m.Run())
}

// program returns the plane program, or skips.
func program(t *testing.T) string {
	t.Helper()
	path := os.Getenv("ARMATURE_PLANE")
	if path == "" {
		path = filepath.Join("..", "..", "bin", "plane")
	}
	if _, err := os.Stat(path); err != nil {
		t.Skip("needs the plane: run make plane, or name it with ARMATURE_PLANE")
	}
	return path
}

// Each table at its smallest. This says nothing about speed; the program itself judges Armature's counts.
func TestSmallest(t *testing.T) {
	for name, tt := range map[string]struct {
		flags string
		rows  []string
	}{
		"component": {"-only independent,update -creations 1 -repeats 1 -full 3 -rest 3", []string{"armature (independent) | first creation", "armature (independent) | at rest", "create-or-update (guarded) | one field changed"}},
		"burst":     {"-owners 5 -rounds 1", []string{"until all are Ready", "CPU of both"}},
		"scale":     {"-owners 5,10", []string{"5", "10"}},
		"flux":      {"-owners 5 -only flux,armature", []string{"fluxcd-ssa | 5", "armature | 5"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			begin, end := "before\n<!-- bench-"+name+": written by make bench-"+name+", begin -->\n", "<!-- bench-"+name+": end -->\nafter\n"
			out, doc := filepath.Join(t.TempDir(), "out", "results.json"), filepath.Join(t.TempDir(), "doc.md")
			if err := os.WriteFile(doc, []byte(begin+"old\n"+end), 0o600); err != nil {
				t.Fatal(err)
			}
			var stderr strings.Builder
			args := append(strings.Fields(tt.flags), "-table", name, "-plane", program(t), "-out", out, "-doc", doc, "-calm", "1s")
			if code := run(t.Context(), args, nil, io.Discard, &stderr); code != 0 {
				t.Fatalf("exit code %d, %s", code, stderr.String())
			}
			checkResults(t, out)
			written, _ := os.ReadFile(doc)
			for _, want := range tt.rows {
				if got := string(written); !strings.HasPrefix(got, begin) || !strings.HasSuffix(got, end) || strings.Contains(got, "\nold\n") || !strings.Contains(got, "\n| "+want+" |") {
					t.Errorf("want a row %q in place of the old text:\n%s", want, got)
				}
			}
		})
	}
}

// checkResults checks that each contender has made passes, and has written all objects.
func checkResults(t *testing.T, file string) {
	t.Helper()
	var r report
	text, err := os.ReadFile(file)
	if err := errors.Join(err, json.Unmarshal(text, &r)); err != nil {
		t.Fatal(err)
	}
	t.Attr("apiserver", r.Machine.Kubernetes)
	for _, o := range r.Contenders {
		for _, s := range o.Fleet {
			o.Rows = append(o.Rows, s.row)
		}
		for _, w := range o.Rows {
			if w.Passes < 1 || w.Time <= 0 {
				t.Errorf("%s: %s: %d passes in %s", o.Contender, w.Phase, w.Passes, w.Time)
			}
			if q := w.Requests; (w.Phase == phaseCreate || w.Phase == phaseGrow) && (q.Writes < w.Owners*w.Objects || q.StatusWrites < w.Owners) {
				t.Errorf("%s: %s: %+v for %d owners", o.Contender, w.Phase, q, w.Owners)
			}
		}
	}
}

// What would be wrong with results is said.
func TestJudge(t *testing.T) {
	n := settings{Full: 5, Rest: 5}
	good := func() outcome {
		return outcome{
			Contender: "armature",
			Rows: []row{
				{Phase: phaseCreate, Owners: 1, Passes: 3, Requests: measure.Requests{Writes: 20, StatusWrites: 2, Events: 2}},
				{Phase: phaseFull, Owners: 1, Passes: 5},
				{Phase: phaseField, Owners: 1, Passes: 2, Requests: measure.Requests{Writes: 1, StatusWrites: 1}, Changed: 1},
				{Phase: phaseRestart, Owners: 1, Passes: 1},
				{Phase: phaseRest, Owners: 1, Passes: 5},
				{Phase: phaseRestart, Owners: 3, Passes: 3},
				{Phase: phaseRest, Owners: 3, Passes: 6},
			},
			Fleet: []step{{row: row{Owners: 3, Objects: 4, Requests: measure.Requests{Writes: 12, StatusWrites: 6}}, All: 3}},
		}
	}
	cases := []struct {
		name  string
		spoil func(o *outcome)
		want  string
	}{
		{"nothing", func(*outcome) {}, ""},
		{"an object that is written twice", func(o *outcome) { o.Rows[0].Requests.Writes = 21 }, "armature: first creation: {Reads:0 DryRuns:0 Writes:21"},
		{"a third status at once", func(o *outcome) { o.Rows[0].Requests.StatusWrites = 3 }, "armature: first creation: 3 status writes, which should be 1 to 2"},
		{"a third status after a while", func(o *outcome) { o.Rows[0].Requests.StatusWrites, o.Rows[0].Wall = 3, 6*time.Second }, ""},
		{"no status", func(o *outcome) { o.Rows[0].Requests.StatusWrites = 0 }, "armature: first creation: 0 status writes, which should be 1 to 2"},
		{"a read in a full pass", func(o *outcome) { o.Rows[1].Requests.Reads = 1 }, "armature: full pass of 1 owners: {Reads:1 "},
		{"a status in a full pass", func(o *outcome) { o.Rows[1].Requests.StatusWrites = 1 }, "armature: full pass of 1 owners: {Reads:0 DryRuns:0 Writes:0 StatusReads:0 StatusWrites:1"},
		{"too few passes", func(o *outcome) { o.Rows[1].Passes = 4 }, "armature: full pass: 4 passes of 5"},
		{"two objects for one field", func(o *outcome) { o.Rows[2].Requests.Writes, o.Rows[2].Changed = 2, 2 }, "armature: one field changed: {Reads:0 DryRuns:0 Writes:2"},
		{"another object for one field", func(o *outcome) { o.Rows[2].Changed = 0 }, "armature: one field changed: {Reads:0 DryRuns:0 Writes:1 StatusReads:0 StatusWrites:1 Watches:0 Events:0 Elsewhere:0} and 0 objects changed"},
		{"a write at restart", func(o *outcome) { o.Rows[5].Requests.Writes = 1 }, "armature: restart of 3 owners: {Reads:0 DryRuns:0 Writes:1"},
		{"an object that changes at rest", func(o *outcome) { o.Rows[6].Changed = 1 }, "armature: at rest of 3 owners: "},
		{"a write after a restart with many", func(o *outcome) { o.Fleet[0].Restart = &restart{Start: row{Requests: measure.Requests{Writes: 1}}} }, "armature: 3 owners, restart: "},
		{"an owner more than creation needs", func(o *outcome) { o.Fleet[0].Requests.Reads = 13 }, "armature: 3 owners: {Reads:13 "},
		{"a third status of many", func(o *outcome) { o.Fleet[0].Requests.StatusWrites = 7 }, "armature: 3 owners: 7 status writes, which should be 3 to 6"},
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			o := good()
			c.spoil(&o)
			got := strings.Join(judge(o, n), "\n")
			if c.want == "" && got != "" || !strings.HasPrefix(got, c.want) || strings.Contains(got, "\n") {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestBurstComparesRoundByRound(t *testing.T) {
	r := report{Settings: settings{Rounds: 2}}
	for i, seconds := range []int{9, 10, 22, 20} {
		r.Contenders = append(r.Contenders, outcome{Contender: []string{"a", "b"}[i%2], Fleet: []step{{row: row{Wall: time.Duration(seconds) * time.Second}}}})
	}
	if got, want := strings.Join(r.burst()[0][1], "|"), "until all are Ready|15.50|15.00|+0.0%|10.0%|1 of 2"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// A plane that has failed holds up no other.
func TestBarrier(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBarrier(2)
		var passed atomic.Int32
		for round, other := range []func(){b.wait, b.leave} {
			go func() { b.wait(); passed.Add(1) }()
			if synctest.Wait(); int(passed.Load()) != round {
				t.Errorf("round %d: one plane went on alone", round)
			}
			other()
			if synctest.Wait(); int(passed.Load()) != round+1 {
				t.Errorf("round %d: one plane still waits", round)
			}
		}
	})
}

func TestCommandLine(t *testing.T) {
	for _, args := range []string{"-rest 0", "-owners -1", "component", "-unknown", "-owners 2,1", "-table none", "-only flux", "-full 0", "-creations 0", "-repeats 0", "-calm 1", "-rounds 0", "-workers -1"} {
		if code := run(t.Context(), strings.Fields(args), nil, io.Discard, io.Discard); code != 2 {
			t.Errorf("%s: exit code %d, want 2", args, code)
		}
	}
	if code := run(t.Context(), []string{"-plane", filepath.Join(t.TempDir(), "none")}, nil, io.Discard, io.Discard); code != 3 {
		t.Errorf("without a plane: exit code %d, want 3", code)
	}
}
