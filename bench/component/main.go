package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"strings"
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
	only      string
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
	flags.IntVar(&n.Rest, "rest", 100, "passes at rest over it")
	flags.IntVar(&n.Stages, "stages", 200, "passes over it that are taken apart, of each kind")
	flags.IntVar(&n.Owners, "owners", 500, "owners of four objects that are made in a step")
	flags.IntVar(&n.Steps, "steps", 4, "steps")
	flags.DurationVar(&n.Calm, "calm", 6*time.Second, "how long an operator sends nothing before it is taken to be done; Armature puts off a status that differs in text only for less")
	flags.StringVar(&o.plane, "plane", program, "the plane program")
	flags.StringVar(&o.out, "out", "bench/out/component.json", "file for the results")
	flags.StringVar(&o.doc, "doc", "", "document whose tables are replaced with these results")
	flags.StringVar(&o.only, "only", "", "contenders to run besides the first, by short name with commas between; empty means all")
	flags.StringVar(&o.contender, "contender", "", "be the operator of this contender and answer questions; for the program's own use")
	if err := flags.Parse(args); err != nil {
		return o, err
	}
	if flags.NArg() > 0 || min(n.Full, n.Rest, n.Stages, n.Owners, n.Steps) < 1 {
		err := errors.New("one of everything is the least, and there are no arguments")
		fmt.Fprintln(stderr, "bench-component:", err)
		return o, err
	}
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
	p, err := measure.StartPlane(o.plane, stderr)
	if err != nil {
		return fmt.Errorf("%w: %w", errNoServer, err)
	}
	r, err := all(ctx, o, p, stderr)
	if err := errors.Join(err, p.Stop()); err != nil {
		return err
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
		return r.text().Refresh(o.doc, "bench-component")
	}
	return nil
}

// all runs the contenders on one plane.
func all(ctx context.Context, o options, p *measure.Plane, stderr io.Writer) (report, error) {
	cfg, err := measure.Load(p.Kubeconfig, "bench-party")
	if err != nil {
		return report{}, err
	}
	scheme, err := newScheme()
	if err != nil {
		return report{}, err
	}
	c, err := client.New(cfg, client.Options{Scheme: scheme})
	if err != nil {
		return report{}, err
	}
	asking, err := discovery.NewDiscoveryClientForConfig(cfg)
	if err != nil {
		return report{}, err
	}
	kubernetes, err := asking.ServerVersion()
	if err != nil {
		return report{}, err
	}
	if err := install(ctx, c); err != nil {
		return report{}, err
	}
	audit, err := measure.OpenAudit(p.Audit, p.Kubeconfig)
	if err != nil {
		return report{}, err
	}
	b := &bench{plane: p, settings: o.settings, audit: audit, client: c, log: stderr}
	r := report{Date: time.Now().UTC(), Machine: measure.ThisMachine(kubernetes.GitVersion), Settings: o.settings}
	for i, e := range contenders {
		if i > 0 && o.only != "" && !slices.Contains(strings.Split(o.only, ","), e.slug) {
			continue
		}
		out, err := b.run(ctx, e)
		if err != nil {
			return report{}, errors.Join(err, audit.Close())
		}
		r.Contenders = append(r.Contenders, out)
	}
	r.Wrong = judge(r.Contenders[0], o.settings)
	return r, audit.Close()
}
