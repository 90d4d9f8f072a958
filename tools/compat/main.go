package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"text/tabwriter"
	"time"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	code := run(ctx, os.Args[1:], os.Stdout, os.Stderr)
	stop()
	os.Exit(code)
}

func run(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	flags := flag.NewFlagSet("compat", flag.ContinueOnError)
	flags.SetOutput(stderr)
	name := flags.String("row", "", "run only this `row`, as in 0.24/0.36")
	tests := flags.Bool("test", true, "run the tests, too; without them it is built and vetted")
	only := flags.String("only", "", "test only packages with this `text` in their path, such as kinds/cnpg")
	sum := flags.String("testsum", "bin/testsum", "the `program` that counts tests")
	if err := flags.Parse(args); err != nil {
		return 2
	}
	chosen, err := choose(*name)
	if err == nil && flags.NArg() > 0 {
		err = fmt.Errorf("%s: no argument is taken", flags.Arg(0))
	}
	if err != nil {
		fmt.Fprintln(stderr, "compat:", err)
		return 2
	}
	counter, err := filepath.Abs(*sum)
	if err != nil {
		fmt.Fprintln(stderr, "compat:", err)
		return 1
	}
	t := trial{tree: ".", log: stderr, only: *only}
	if *tests {
		t.testsum = counter
	}
	results := make([]result, len(chosen))
	for i, r := range chosen {
		results[i] = t.run(ctx, r)
	}
	if !report(stdout, results) {
		return 1
	}
	return 0
}

// report writes the table, and says whether all is as it should be.
func report(w io.Writer, results []result) bool {
	well := true
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "ROW\tCONTROLLER-RUNTIME\tK8S.IO\tBUILD\tVET\tTESTS\tTOOK")
	for _, r := range results {
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%s\t%s\t%s\n", r.name, r.runtime, r.k8s, r.build, r.vet, r.tests, r.took.Round(time.Second))
		well = well && r.err == nil
	}
	if err := table.Flush(); err != nil {
		return false
	}
	for _, r := range results {
		if r.err != nil {
			fmt.Fprintf(w, "%s: %v; see %s\n", r.name, r.err, r.dir)
		}
	}
	return well
}

// trial runs rows.
type trial struct {
	tree    string // what is copied
	testsum string // counts tests; empty runs none
	only    string // is in the paths of the packages that are tested
	log     io.Writer
}

// result is what became of a row.
type result struct {
	row
	build, vet, tests string
	took              time.Duration
	dir               string // the copy
	err               error
}

const (
	well   = "ok"
	failed = "failed"
	none   = "-" // it was not come to
)

func (t trial) run(ctx context.Context, r row) (res result) {
	res = result{row: r, build: none, vet: none, tests: none}
	start := time.Now()
	defer func() { res.took = time.Since(start) }()
	fmt.Fprintf(t.log, "=== %s: controller-runtime %s, k8s.io %s\n", r.name, r.runtime, r.k8s)
	if res.dir, res.err = os.MkdirTemp("", "compat-"); res.err != nil {
		return res
	}
	if res.err = t.copyModuleForRow(ctx, res.dir, r); res.err != nil {
		return res
	}
	for _, stage := range []struct {
		verdict *string
		run     func(context.Context, string) (string, error)
	}{{&res.build, t.each("build")}, {&res.vet, t.each("vet")}, {&res.tests, t.test}} {
		if *stage.verdict, res.err = stage.run(ctx, res.dir); res.err != nil {
			return res
		}
	}
	res.err = os.RemoveAll(res.dir)
	return res
}

// copyModuleForRow fills a directory with the packages and requirements of a row.
func (t trial) copyModuleForRow(ctx context.Context, dir string, r row) error {
	if err := copyTree(t.tree, dir); err != nil {
		return err
	}
	for _, without := range r.without {
		if err := os.RemoveAll(filepath.Join(dir, without)); err != nil {
			return err
		}
	}
	return t.swap(ctx, dir, r)
}

// each runs a command of Go over all packages.
func (t trial) each(command string) func(context.Context, string) (string, error) {
	return func(ctx context.Context, dir string) (string, error) {
		if _, err := t.goes(ctx, dir, command, "./..."); err != nil {
			return failed, err
		}
		return well, nil
	}
}

// test runs all tests but for those about the repository itself.
func (t trial) test(ctx context.Context, dir string) (string, error) {
	if t.testsum == "" {
		return none, nil
	}
	packages, err := t.goes(ctx, dir, "list", "./...")
	if err != nil {
		return failed, err
	}
	named := strings.Fields(packages)[1:] // the package at the root has the rules of the repository
	named = slices.DeleteFunc(named, func(path string) bool { return !strings.Contains(path, t.only) })
	if len(named) == 0 {
		return none, fmt.Errorf("no package has %q in its path", t.only)
	}
	args := []string{"-skips", "testskips.txt", "go test -count=1 -parallel=6 -timeout=60m -json " + strings.Join(named, " ")}
	cmd := exec.CommandContext(ctx, t.testsum, args...)
	cmd.Dir, cmd.Env, cmd.Stderr = dir, standalone(), t.log
	var out strings.Builder
	cmd.Stdout = io.MultiWriter(t.log, &out)
	err = cmd.Run()
	return counts(out.String()), err
}

var counted = regexp.MustCompile(`(?m)^\d+ passed, \d+ failed.*$`)

// counts is the line of counts that testsum ends with; it has none if it was ended.
func counts(said string) string {
	lines := counted.FindAllString(said, -1)
	if len(lines) == 0 {
		return failed
	}
	return lines[len(lines)-1]
}

// goes runs Go in a directory and returns what it said.
func (t trial) goes(ctx context.Context, dir string, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, "go", args...)
	var out strings.Builder
	cmd.Dir, cmd.Env, cmd.Stdout, cmd.Stderr = dir, standalone(), &out, t.log
	if err := cmd.Run(); err != nil {
		return "", fmt.Errorf("go %s in %s: %w", strings.Join(args[:min(2, len(args))], " "), dir, err)
	}
	return out.String(), nil
}

// standalone is the environment in which a module is alone, as where it is used.
func standalone() []string { return append(os.Environ(), "GOWORK=off") }
