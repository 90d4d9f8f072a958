package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/armature-go/armature/bench/measure"
)

const megabyte = 1 << 20

type options struct {
	armature, kustomize, helm string
	out, doc                  string
	applications              int
	rounds                    int
}

// figures are what one contender took for all applications.
type figures struct {
	Name    string        `json:"name"`
	Runs    int           `json:"runs"`
	Objects int           `json:"objects"` // in its output
	Checked int           `json:"checked"` // of them, against their definitions
	Wall    time.Duration `json:"wallNanoseconds"`
	Most    time.Duration `json:"mostWallNanoseconds"`
	CPU     time.Duration `json:"cpuNanoseconds"`
	Memory  int64         `json:"peakBytes"`
}

type report struct {
	Date       time.Time       `json:"date"`
	Machine    measure.Machine `json:"machine"`
	Command    string          `json:"command"`
	Documents  int             `json:"documents"`
	Contenders []figures       `json:"contenders"`
}

func main() {
	var o options
	flag.StringVar(&o.armature, "armature", "bin/armature", "the `program` that builds documents")
	flag.StringVar(&o.kustomize, "kustomize", "bin/kustomize", "the `program` of kustomize; empty leaves it out")
	flag.StringVar(&o.helm, "helm", "helm", "the `program` of Helm; empty leaves it out")
	flag.StringVar(&o.out, "out", "bench/out/compose.json", "the `file` for the results")
	flag.StringVar(&o.doc, "doc", "", "a `document` whose tables are replaced")
	flag.IntVar(&o.applications, "applications", 1000, "how many documents there are")
	flag.IntVar(&o.rounds, "rounds", 5, "how often each is run")
	flag.Parse()
	if flag.NArg() > 0 || o.rounds < 1 || o.applications < 1 {
		flag.Usage()
		os.Exit(2)
	}
	if err := run(context.Background(), o, os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "bench-compose:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, o options, stdout io.Writer) error {
	dir, err := os.MkdirTemp("", "bench-compose-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir) //nolint:errcheck // it is in the temporary directory
	r := report{
		Date: time.Now(), Machine: measure.ThisMachine(""), Documents: o.applications,
		Command: fmt.Sprintf("bin/bench-compose -applications %d -rounds %d", o.applications, o.rounds),
	}
	if o.kustomize == "" {
		r.Command += " -kustomize="
	}
	if r.Contenders, err = contend(ctx, o, dir); err != nil {
		return err
	}
	text := r.text()
	if err := errors.Join(text.Print(stdout), measure.Save(o.out, r)); err != nil {
		return err
	}
	if o.doc != "" {
		return text.Refresh(o.doc, "bench-compose")
	}
	return nil
}

// contend runs the contenders by turns, so that what else the machine does meets them alike.
func contend(ctx context.Context, o options, dir string) ([]figures, error) {
	databases, err := prepareDatabases(ctx, o, dir)
	if err != nil {
		return nil, err
	}
	stacks, err := prepareStacks(ctx, o, dir)
	if err != nil {
		return nil, err
	}
	contenders := slices.DeleteFunc(append(databases, stacks...), func(c contender) bool { return c.line[0] == "" })
	for range o.rounds {
		for i := range contenders {
			if err := contenders[i].round(ctx); err != nil {
				return nil, err
			}
		}
	}
	var all []figures
	for _, c := range contenders {
		f := c.figures()
		if f.Objects != c.objects {
			return nil, fmt.Errorf("%s made %d objects, not %d", f.Name, f.Objects, c.objects)
		}
		all = append(all, f)
	}
	return all, nil
}

func prepareDatabases(ctx context.Context, o options, dir string) ([]contender, error) {
	objects := parts * o.applications
	checked, err := countChecked(ctx, o, filepath.Join(dir, "wrong"), mistaken.application, objects)
	if err != nil {
		return nil, err
	}
	files, err := write(filepath.Join(dir, "sound"), o.applications, right.application)
	if err != nil {
		return nil, err
	}
	build, output := append([]string{o.armature, "build"}, files...), filepath.Join(dir, "databases-out")
	return []contender{
		{name: "armature build, all objects checked", line: build, objects: objects, checked: checked},
		{name: "kustomize build of those objects", line: []string{o.kustomize, "build", output}, objects: objects},
	}, packageOutput(ctx, build, output)
}

func prepareStacks(ctx context.Context, o options, dir string) ([]contender, error) {
	const scale = 10
	profileFile, output, objects := filepath.Join(dir, "cluster.yaml"), filepath.Join(dir, "stacks-out"), stackObjects*o.applications
	files, err := write(filepath.Join(dir, "stacks"), scale*o.applications, stack)
	if err := errors.Join(err, os.WriteFile(profileFile, []byte(profile), 0o600)); err != nil {
		return nil, err
	}
	all := o
	all.applications *= scale
	checked, err := countChecked(ctx, all, filepath.Join(dir, "wrong-stacks"), mistakenStack, 2*all.applications, "--profile", profileFile)
	if err != nil {
		return nil, err
	}
	command := []string{o.armature, "build", "--profile", profileFile}
	build := slices.Concat(command, files[:o.applications])
	return []contender{
		{name: "armature build of stacks", line: build, objects: objects, checked: checked / scale},
		{name: "kustomize build of their objects", line: []string{o.kustomize, "build", output}, objects: objects, slow: true},
		{name: "helm template of their objects", line: []string{o.helm, "template", filepath.Join(output, "chart")}, objects: objects},
		{name: "armature build of ten times as many", line: slices.Concat(command, files), objects: scale * objects, checked: checked},
	}, packageOutput(ctx, build, output)
}

// countChecked builds documents with mistakes, and fails unless the build finds as many as wanted.
func countChecked(ctx context.Context, o options, dir string, document func(int) string, want int, flags ...string) (int, error) {
	files, err := write(dir, o.applications, document)
	if err != nil {
		return 0, err
	}
	checked, err := problems(ctx, o.armature, append(flags, files...))
	if err == nil && checked != want {
		err = fmt.Errorf("%s found %d mistakes, not %d", o.armature, checked, want)
	}
	return checked, err
}

// packageOutput runs a build, and writes its objects for the other programs.
func packageOutput(ctx context.Context, build []string, dir string) error {
	built, err := once(ctx, build)
	if err != nil {
		return err
	}
	return writePackage(dir, built.output)
}

// contender is one way to make the objects.
type contender struct {
	name    string
	line    []string
	objects int // that it has to make
	checked int
	slow    bool // takes minutes, and runs once
	runs    []outcome
}

func (c *contender) round(ctx context.Context) error {
	if c.slow && len(c.runs) > 0 {
		return nil
	}
	got, err := once(ctx, c.line)
	if err != nil {
		return err
	}
	got.objects, got.output = count(got.output), nil
	c.runs = append(c.runs, got)
	return nil
}

func (c *contender) figures() figures {
	f := figures{Name: c.name, Runs: len(c.runs), Objects: c.runs[0].objects, Checked: c.checked}
	var walls, cpus []time.Duration
	for _, r := range c.runs {
		walls, cpus = append(walls, r.wall), append(cpus, r.cpu)
		f.Memory = max(f.Memory, r.memory)
		if r.objects != f.Objects {
			f.Objects = -1 // not even the same each time
		}
	}
	f.Wall, f.Most, f.CPU = median(walls), slices.Max(walls), median(cpus)
	return f
}

func median(all []time.Duration) time.Duration {
	slices.Sort(all)
	return all[len(all)/2]
}

func (r report) text() measure.Text {
	table := measure.Table{{"", "objects", "checked", "median ms", "most ms", "CPU ms", "peak MB"}}
	for _, f := range r.Contenders {
		table = append(table, []string{
			f.Name, fmt.Sprint(f.Objects), fmt.Sprint(f.Checked), fmt.Sprint(f.Wall.Milliseconds()), fmt.Sprint(f.Most.Milliseconds()),
			fmt.Sprint(f.CPU.Milliseconds()), fmt.Sprint(f.Memory / megabyte),
		})
	}
	notes := []string{
		fmt.Sprintf("the first row has %d different Applications, one per file, each with a Cluster, a Pooler, a Database and an ObjectStore; every run is a new process", r.Documents),
		"a stack is a webservice, an HTTPRoute, a PostgreSQL Cluster and four derived NetworkPolicies; two of its nine objects have a CRD to check",
		"checked: the problems that a build reports when each such object has a mistake that only its CRD reveals",
		"the other programs only read the finished objects and write them again; Helm gets templates without any expression",
	}
	return measure.Text{Facts: []string{r.Machine.Line(r.Date), r.Command}, Tables: []measure.Table{table}, Notes: notes}
}
