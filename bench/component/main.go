package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/client-go/discovery"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/armature-go/armature/bench/measure"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	code := run(ctx, os.Args[1:], os.Stdin, os.Stdout, os.Stderr)
	stop()
	os.Exit(code)
}

// options are the command line.
type options struct {
	settings  settings
	plane     string
	out       string
	doc       string
	only      []string
	contender string
}

func parse(args []string, stderr io.Writer) (options, error) {
	var o options
	flags := flag.NewFlagSet("bench-component", flag.ContinueOnError)
	flags.SetOutput(stderr)
	program := os.Getenv("ARMATURE_PLANE")
	if program == "" {
		program = "bin/plane"
	}
	n := &o.settings
	flags.IntVar(&n.Full, "full", 100, "full passes over the owner of twenty objects")
	flags.IntVar(&n.Rest, "rest", 30, "passes at rest over it")
	flags.IntVar(&n.Creations, "creations", 9, "how often it is created, for a median")
	flags.IntVar(&n.Repeats, "repeats", 15, "how often a field of it changes, and how often the operator restarts, for a median")
	flags.IntVar(&n.Rounds, "rounds", 24, "how often the table burst is measured, on fresh planes")
	flags.IntVar(&n.Workers, "workers", 0, "how many owners each operator works on at a time; each table has its default")
	flags.Var(&n.Owners, "owners", "rising `numbers` of owners of four objects, with commas between; each table has its default")
	flags.StringVar(&n.Table, "table", "component", "what to measure: component, fleet, burst, scale or flux")
	flags.StringVar(&n.Profiles, "profiles", "", "existing directory for a CPU and a heap profile of each phase")
	flags.DurationVar(&n.Calm, "calm", 6*time.Second, "how long an operator sends nothing before it is taken to be done; Armature puts off a status that differs in text only for less")
	flags.StringVar(&o.plane, "plane", program, "the plane program")
	flags.StringVar(&o.out, "out", "", "file for the results (default bench/out/TABLE.json)")
	flags.StringVar(&o.doc, "doc", "", "document whose tables are replaced with these results")
	flags.Func("only", "run only these `contenders`, with commas between", func(list string) error {
		o.only = strings.Split(list, ",")
		return nil
	})
	flags.StringVar(&o.contender, "contender", "", "be the operator of this contender and answer questions; for the program's own use")
	if err := flags.Parse(args); err != nil {
		return o, err
	}
	t, known := tables[n.Table]
	if !known || flags.NArg() > 0 || n.Workers < 0 || min(n.Full, n.Rest, n.Creations, n.Repeats, n.Rounds) < 1 {
		err := errors.New("the table must be component, fleet, burst, scale or flux, counts must be at least 1, and there are no arguments")
		fmt.Fprintln(stderr, "bench-component:", err)
		return o, err
	}
	if all := slices.Concat(t.planes...); slices.ContainsFunc(o.only, func(slug string) bool { return !slices.Contains(all, slug) }) {
		err := fmt.Errorf("-only: the contenders of table %s are %s", n.Table, strings.Join(all, ", "))
		fmt.Fprintln(stderr, "bench-component:", err)
		return o, err
	}
	if n.Owners == nil {
		n.Owners = t.sizes
	}
	if !t.together {
		n.Rounds = 1
	}
	n.Workers = cmp.Or(n.Workers, t.workers)
	o.out = cmp.Or(o.out, "bench/out/"+n.Table+".json")
	return o, nil
}

func run(ctx context.Context, args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	log.SetLogger(logr.Discard())
	o, err := parse(args, stderr)
	if errors.Is(err, flag.ErrHelp) {
		return 0
	}
	if err != nil {
		return 2
	}
	if o.contender != "" {
		err = serve(ctx, stdin, stdout)
	} else {
		err = compare(ctx, o, stdout, stderr)
	}
	switch {
	case err == nil:
		return 0
	case errors.Is(err, errNoServer):
		fmt.Fprintln(stderr, "bench-component:", err)
		return 3
	default:
		fmt.Fprintln(stderr, "bench-component:", err)
		return 1
	}
}

// errNoServer says that no plane came up.
var errNoServer = errors.New("there is no plane")

// compare runs the contenders and tells the results.
func compare(ctx context.Context, o options, stdout, stderr io.Writer) error {
	r := report{Date: time.Now().UTC(), Settings: o.settings}
	for range o.settings.Rounds {
		parts, err := runRound(ctx, o, stderr)
		if err != nil {
			return err
		}
		for _, part := range parts {
			r.Machine, r.Contenders, r.Wrong = cmp.Or(r.Machine, part.Machine), append(r.Contenders, part.Contenders...), append(r.Wrong, part.Wrong...)
		}
	}
	if err := r.text().Print(stdout); err != nil {
		return err
	}
	if err := measure.Save(o.out, r); err != nil {
		return err
	}
	if len(r.Wrong) > 0 {
		return errors.New("not as it should be:\n" + strings.Join(r.Wrong, "\n"))
	}
	if o.doc != "" {
		return r.text().Refresh(o.doc, "bench-"+o.settings.Table)
	}
	return nil
}

// runRound runs the contenders once, and returns a report for each plane.
func runRound(ctx context.Context, o options, stderr io.Writer) ([]report, error) {
	t := tables[o.settings.Table]
	var planes [][]string
	for _, slugs := range t.planes {
		if slugs = slices.DeleteFunc(slices.Clone(slugs), func(slug string) bool { return o.only != nil && !slices.Contains(o.only, slug) }); len(slugs) > 0 {
			planes = append(planes, slugs)
		}
	}
	var turn schedule = make(turnLock, 1)
	if t.together {
		turn = newBarrier(len(planes))
	}
	parts, errs := slices.Repeat([]report{{Settings: o.settings}}, len(planes)), make([]error, len(planes))
	var all sync.WaitGroup
	for i, slugs := range planes {
		turn.enter() // for the goroutine
		all.Go(func() {
			defer turn.leave()
			errs[i] = runOnPlane(ctx, o.plane, slugs, turn, &parts[i], stderr)
		})
	}
	all.Wait()
	return parts, cmp.Or(errs...)
}

// runOnPlane runs contenders on one fresh plane, and adds their outcomes to the report.
func runOnPlane(ctx context.Context, program string, slugs []string, turn schedule, r *report, stderr io.Writer) (err error) {
	p, err := measure.StartPlane(program, stderr)
	if err != nil {
		return fmt.Errorf("%w: %w", errNoServer, err)
	}
	defer func() {
		if err = errors.Join(err, p.Stop()); len(r.Contenders) == 1 {
			r.Contenders[0].PlaneCPU = p.CPUTime()
		}
	}()
	cfg, err := measure.Load(p.Kubeconfig, "bench-party")
	if err != nil {
		return err
	}
	scheme, err := newScheme()
	if err != nil {
		return err
	}
	c, err := client.NewWithWatch(cfg, client.Options{Scheme: scheme})
	if err != nil {
		return err
	}
	asking, err := discovery.NewDiscoveryClientForConfig(cfg)
	if err != nil {
		return err
	}
	kubernetes, err := asking.ServerVersion()
	if err != nil {
		return err
	}
	if err := install(ctx, c); err != nil {
		return err
	}
	audit, err := measure.OpenAudit(p.Audit, p.Kubeconfig)
	if err != nil {
		return err
	}
	b := &bench{plane: p, settings: r.Settings, audit: audit, client: c, turn: turn, log: stderr}
	r.Machine = measure.ThisMachine(kubernetes.GitVersion)
	for _, slug := range slugs {
		e, _ := find(slug)
		out, err := b.run(ctx, e)
		if err != nil {
			return errors.Join(err, audit.Close())
		}
		r.Contenders = append(r.Contenders, out)
		if e.module == armatureModule {
			r.Wrong = append(r.Wrong, judge(out, r.Settings)...)
		}
	}
	return audit.Close()
}
