package demo

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/armature-go/armature/internal/tree"
)

// Options say how the demo is run. The zero value is right.
type Options struct {
	Kubeconfig string           // file whose current context is the cluster to run on; empty means a plane
	In         io.Reader        // answers whether the demo may change that cluster; nil means no
	Operator   string           // program to run in place of bin/webapp-operator
	After      Afterwards       // what happens to the plane
	Patience   time.Duration    // how long one step may take; 0 means a minute, or five with Kubeconfig
	Now        func() time.Time // nil means the system clock
	Out, Err   io.Writer        // nil means that nobody listens
}

// Afterwards says what happens to the plane when the demo is over.
type Afterwards string

// The zero value is Remove.
const (
	Remove Afterwards = ""
	Keep   Afterwards = "keep"
)

// Commands of kubectl that prepare the demo.
const (
	waitForCRD  = "wait --for=condition=Established " + webappCRD
	applySample = "apply -f operators/webapp/sample.yaml"
)

// Run runs the demo in the checkout that the working directory is in, and returns nil
// when every step came true. Afterwards nothing of it runs but a plane that was to be
// kept. It ends early when the context does.
func Run(ctx context.Context, opts Options) error {
	s := newStage(opts)
	var err error
	if s.root, err = checkout(); err != nil {
		return err
	}
	if err := s.checkNamed(); err != nil {
		return err
	}
	fmt.Fprintln(s.out, "Armature: an operator at work on a real Kubernetes API")
	fmt.Fprintln(s.out)
	if s.scratch, err = newScratch(); err != nil {
		return err
	}
	if err = s.perform(ctx); err != nil && ctx.Err() != nil {
		err = errors.New("interrupted; what the demo has started is stopped")
	}
	if err = errors.Join(err, s.clear(ctx)); err == nil {
		s.farewell()
		return nil
	}
	if s.opts.After == Keep && s.kubeconfig != "" {
		err = fmt.Errorf("%w\nthe plane stays up: export KUBECONFIG=%s", err, s.kubeconfig)
	}
	return err
}

// perform is the demo from the first build to the last step.
func (s *stage) perform(ctx context.Context) error {
	setUp := []func(context.Context) error{s.buildPlane, s.buildOperator, s.startPlane, s.preparePlane}
	upgradedImage := "frontend:2.1.0"
	if s.opts.Kubeconfig != "" {
		setUp = []func(context.Context) error{s.joinCluster, s.buildOperator, s.prepareCluster}
		upgradedImage = filepath.Base(pauseImage)
	}
	for _, do := range setUp {
		if err := do(ctx); err != nil {
			return err
		}
	}
	if err := s.startOperator(); err != nil {
		return err
	}
	if err := s.live(ctx); err != nil {
		return err
	}
	for i, step := range script(upgradedImage) {
		if err := s.play(ctx, i+1, step); err != nil {
			return err
		}
	}
	return nil
}

// stage is where the demo takes place.
type stage struct {
	opts Options
	out  io.Writer
	now  func() time.Time

	root       string // of the checkout
	scratch    *scratch
	plane      string // the program
	planeDir   string
	kubeconfig string // value of KUBECONFIG
	namespace  string // of the sample
	cast       []*actor
	dynamic    dynamic.Interface
	reader     *tree.Reader
	begun      time.Time

	kubectlCommand               []string // the program and its first arguments
	createdNamespace, createdCRD bool     // on the user's cluster
}

func newStage(opts Options) *stage {
	if opts.Kubeconfig != "" { // real nodes pull images and attach volumes
		opts.Patience = cmp.Or(opts.Patience, 5*time.Minute)
	}
	opts.Patience = cmp.Or(opts.Patience, time.Minute)
	if opts.In == nil {
		opts.In = strings.NewReader("")
	}
	if opts.Now == nil {
		opts.Now = time.Now //nolint:forbidigo // the system clock is what nil means
	}
	if opts.Out == nil {
		opts.Out = io.Discard
	}
	if opts.Err == nil {
		opts.Err = io.Discard
	}
	return &stage{opts: opts, out: opts.Out, now: opts.Now, begun: opts.Now()}
}

// tell prints a line with the time since the demo began.
func (s *stage) tell(format string, args ...any) {
	fmt.Fprintf(s.out, "%5.1fs  %s\n", s.now().Sub(s.begun).Seconds(), fmt.Sprintf(format, args...))
}

// preparePlane creates the CRD and the sample on a plane.
func (s *stage) preparePlane(ctx context.Context) error {
	s.namespace, s.kubectlCommand = "default", []string{s.plane, "kubectl", "--dir", s.planeDir}
	cfg, err := clientcmd.BuildConfigFromFlags("", s.kubeconfig)
	if err != nil {
		return err
	}
	if err := s.newClients(cfg); err != nil {
		return err
	}
	if err := s.kubectl(ctx, "apply -f operators/webapp/crd", waitForCRD); err != nil {
		return err
	}
	if s.opts.After == Keep { // an earlier demo may have left it half way
		if err := s.quietly(ctx, "delete webapp/shop secret/shop-tls --ignore-not-found"); err != nil {
			return err
		}
	}
	return s.kubectl(ctx, applySample)
}

// newClients creates the clients with which the demo watches.
func (s *stage) newClients(cfg *rest.Config) (err error) {
	cfg.QPS = -1
	cfg.UserAgent = "armature-demo"
	cfg.WarningHandler = rest.NoWarnings{} // about old kinds, which are looked at like all others
	if s.dynamic, err = dynamic.NewForConfig(cfg); err != nil {
		return err
	}
	s.reader, err = tree.New(cfg, tree.Options{})
	return err
}

// treeEvery is how often the live tree is read, and treePause how long a log is spared
// the next one.
const (
	treeEvery = 100 * time.Millisecond
	treePause = time.Second
)

// live shows the tree of the sample until that is ready.
func (s *stage) live(ctx context.Context) error {
	fmt.Fprintln(s.out)
	ctx, stop := s.attentive(ctx)
	defer stop()
	ref := tree.Ref{Resource: webapp.resource, Kind: webapp.kind, Namespace: s.namespace, Name: webapp.name}
	screen := tree.NewScreen(s.out)
	var last time.Time
	var seen tree.Node
	err := s.reader.Follow(ctx, ref, treeEvery, func(n tree.Node) tree.Answer {
		seen = n
		done := n.Status == "True"
		if now := s.now(); done || screen.Terminal() || now.Sub(last) >= treePause {
			screen.Show(n.Text(now, screen.Colour(), screen.Columns()))
			last = now
		}
		if done {
			return tree.Enough
		}
		return tree.More
	})
	if errors.Is(err, errOutOfPatience) || errors.Is(context.Cause(ctx), errOutOfPatience) {
		return s.failed(ctx, "Bring the sample up", fmt.Sprintf("%s is %s %s, and should be True: %s", seen.Name, seen.Status, seen.Reason, seen.Message), webapp)
	}
	if cause := context.Cause(ctx); err != nil && cause != nil {
		return cause
	}
	return err
}

// farewell says what a person can do next.
func (s *stage) farewell() {
	fmt.Fprintf(s.out, "\nAll steps came true, %.0fs in all. ", s.now().Sub(s.begun).Seconds())
	if s.opts.Kubeconfig != "" {
		fmt.Fprintln(s.out, "Next: docs/guides/first-operator.md")
		return
	}
	plane, kubectl := s.short(s.plane), s.short(s.plane)+" kubectl"
	if s.opts.After == Keep {
		kubectl += " --dir " + s.planeDir
		fmt.Fprintf(s.out, "The plane stays up; %s down --dir %s stops it. To play with it:\n\n", plane, s.planeDir)
		fmt.Fprintf(s.out, "  export KUBECONFIG=%s\n", s.kubeconfig)
	} else {
		fmt.Fprint(s.out, "Nothing is left running. To keep a plane open and play:\n\n")
		fmt.Fprintf(s.out, "  %s up && export KUBECONFIG=$(%s kubeconfig) && %s apply -f operators/webapp/crd\n", plane, plane, kubectl)
	}
	fmt.Fprintf(s.out, "  %s run >/tmp/webapp-operator.log 2>&1 &\n", operatorProgram.path)
	fmt.Fprintf(s.out, "  %s apply -f operators/webapp/sample.yaml && bin/armature tree webapp/shop --watch\n", kubectl)
}

// clear ends what the demo has started, in reverse order, and removes what it has created.
func (s *stage) clear(ctx context.Context) error {
	defer s.scratch.remove()
	for _, a := range slices.Backward(s.cast) {
		a.process.Stop(mercy)
	}
	s.cast = nil
	return s.cleanCluster(ctx)
}

// short is a path as it is seen from the checkout.
func (s *stage) short(path string) string {
	if rel, err := filepath.Rel(s.root, path); err == nil && filepath.IsLocal(rel) {
		return rel
	}
	return path
}
