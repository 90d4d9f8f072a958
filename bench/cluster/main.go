// Command cluster measures what a product operator costs, beside one on operator-go that keeps the
// same objects. docs/performance.md describes the method.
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
	"strconv"
	"syscall"
	"time"

	"github.com/go-logr/logr"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/armature-go/armature/bench/measure"
)

// childArgument makes the program run one operator for its parent.
const childArgument = "-child"

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, os.Args[1:], os.Stdout, os.Stderr)
	stop()
	if err != nil && !errors.Is(err, flag.ErrHelp) {
		fmt.Fprintln(os.Stderr, "bench-cluster:", err)
		os.Exit(1)
	}
}

type options struct {
	clusters, rounds         int
	calm                     time.Duration
	plane, out, doc, profile string
}

func run(ctx context.Context, args []string, stdout, stderr io.Writer) error {
	log.SetLogger(logr.Discard())
	if len(args) == 1 && args[0] == childArgument {
		return serveParent(ctx, os.Stdin, stdout)
	}
	var o options
	flags := flag.NewFlagSet("bench-cluster", flag.ContinueOnError)
	flags.SetOutput(stderr)
	flags.IntVar(&o.clusters, "clusters", 100, "clusters of four role groups, for each operator")
	flags.IntVar(&o.rounds, "rounds", 20, "passes over each cluster, in each phase")
	flags.DurationVar(&o.calm, "calm", 6*time.Second, "how long an operator must send nothing before its clusters count as created")
	flags.StringVar(&o.plane, "plane", cmp.Or(os.Getenv("ARMATURE_PLANE"), "bin/plane"), "the plane program")
	flags.StringVar(&o.out, "out", "bench/out/cluster.json", "file for the results")
	flags.StringVar(&o.doc, "doc", "", "document whose tables are replaced with the results")
	flags.StringVar(&o.profile, "cpuprofile", "", "file for a profile of Armature's full passes; the other operator does not run")
	if err := flags.Parse(args); err != nil {
		return err
	}
	if flags.NArg() > 0 || min(o.clusters, o.rounds) < 1 {
		return errors.New("give no arguments, and at least 1 for -clusters and -rounds")
	}
	plane, err := measure.StartPlane(o.plane, stderr)
	if err != nil {
		return err
	}
	r, err := compareOperators(ctx, o, plane, stderr)
	if err := errors.Join(err, plane.Stop()); err != nil {
		return err
	}
	if r.Folds, err = measureFolds(200 * o.rounds); err != nil {
		return err
	}
	text := r.format(o)
	if err := errors.Join(text.Print(stdout), measure.Save(o.out, r), r.checkRequests()); err != nil || o.doc == "" {
		return err
	}
	return text.Refresh(o.doc, "bench-cluster")
}

type report struct {
	Date    time.Time       `json:"date"`
	Machine measure.Machine `json:"machine"`
	Phases  []row           `json:"phases"`
	Folds   []row           `json:"folds"`
}

// row has the totals of one operator in one phase.
type row struct {
	usage

	Operator string           `json:"operator"`
	Phase    string           `json:"phase"`
	Requests measure.Requests `json:"requests"`
}

// checkRequests fails if Armature has sent anything although nothing was to do.
func (r report) checkRequests() error {
	for _, w := range r.Phases {
		if w.Operator == armature && w.Phase != phaseCreate && w.Requests.Sum() > 0 {
			return fmt.Errorf("%s, %s: sent %+v, want no request", w.Operator, w.Phase, w.Requests)
		}
	}
	return nil
}

func (r report) format(o options) measure.Text {
	phases := measure.Table{{"operator", "phase", "passes", "builds", "requests/pass", "µs in a pass", "CPU µs/pass", "allocations/pass"}}
	for _, w := range r.Phases {
		phases = append(phases, []string{
			w.Operator, w.Phase, strconv.Itoa(w.Passes), strconv.FormatInt(w.Builds, 10), measure.Ratio(float64(w.Requests.Sum()), w.Passes, 3),
			w.formatMean(w.Time.Microseconds()), w.formatMean(w.CPU.Microseconds()), w.formatMean(w.Allocations),
		})
	}
	folds := measure.Table{{"library", "fold", "CPU µs", "allocations"}}
	for _, w := range r.Folds {
		folds = append(folds, []string{w.Operator, w.Phase, w.formatMean(w.CPU.Microseconds()), w.formatMean(w.Allocations)})
	}
	return measure.Text{
		Facts:  []string{r.Machine.Line(r.Date), fmt.Sprintf("make bench-cluster FLAGS='-clusters %d -rounds %d'", o.clusters, o.rounds)},
		Tables: []measure.Table{phases, folds},
		Notes:  []string{reference + ": " + measure.VersionOf("github.com/zncdatadev/operator-go")},
	}
}

func (w row) formatMean(total int64) string { return measure.Ratio(float64(total), w.Passes, 0) }
