package operator

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"net/http"
	"slices"
	"time"

	"go.opentelemetry.io/otel/trace"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/discovery"
	clientscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/internal/build"
	"github.com/armature-go/armature/internal/connect"
	"github.com/armature-go/armature/internal/crds"
	"github.com/armature-go/armature/internal/passes"
	"github.com/armature-go/armature/internal/permission"
	"github.com/armature-go/armature/internal/spec"
	"github.com/armature-go/armature/kind"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/resource"
)

// Options describe an operator.
type Options struct {
	Name        string                        // of the program: user agent, field managers, lease, metrics; lower-case letters, digits, - and ., at most 91
	Version     string                        // of the program; empty means the version that the Go build recorded
	Scheme      []func(*runtime.Scheme) error // adds the operator's API types to the built-in ones
	Controllers []Controller
	Webhooks    []Webhook            // admission and conversion for kinds in CRDs; served only with [Settings.Webhooks]
	Kinds       []kind.Kind          // kinds that the library does not know, or that this operator judges differently; see [kind.Table.With]
	CRDs        []fs.FS              // the operator's CustomResourceDefinitions as YAML files: crds prints them, commands validate files against them, and run compares them with those in the cluster
	Traces      trace.TracerProvider // records a span for each pass, its components and their objects, as docs/metrics.md says; nil means none

	// Chart has files for the Helm chart that the command chart writes, at their paths in the chart,
	// such as templates/server.yaml. Its values.yaml is appended to the chart's. Nil means none.
	Chart fs.FS

	// Extensions are reconcilers and runnables that run beside the controllers.
	Extensions []Extension

	// FormerFinalizers are the finalizers that earlier versions of this operator put on the owners
	// of Controllers. The operator treats them as its own: it replaces them with its finalizer where
	// it needs one, and removes them otherwise. Components must do the cleanup that they stood for.
	FormerFinalizers []string

	// FormerManagers are the field managers of earlier versions of this operator, which nobody
	// else uses. The operator takes over the fields that they own in its objects and statuses.
	// A former Name stands for all managers of that version.
	FormerManagers []string

	// Former is added to FormerManagers.
	//
	// Deprecated: use FormerManagers.
	Former []string
}

// spec resolves the options: types become kinds.
func (o Options) spec() (*spec.Operator, error) {
	op := &spec.Operator{
		Name: o.Name, Version: version(o), Scheme: runtime.NewScheme(), Kinds: o.Kinds, CRDs: o.CRDs, FormerManagers: slices.Concat(o.FormerManagers, o.Former),
		FormerFinalizers: o.FormerFinalizers, Webhooks: o.Webhooks,
	}
	for _, add := range append([]func(*runtime.Scheme) error{clientscheme.AddToScheme}, o.Scheme...) {
		if err := add(op.Scheme); err != nil {
			return nil, fmt.Errorf("registering API types: %w", err)
		}
	}
	for _, c := range o.Controllers {
		controller, err := c.spec(op.Scheme)
		if err != nil {
			return nil, err
		}
		op.Controllers = append(op.Controllers, controller)
	}
	var err error
	op.Extensions, err = resolveExtensions(op.Scheme, o.Extensions)
	return op, err
}

func (c Controller) spec(scheme *runtime.Scheme) (*spec.Controller, error) {
	gvk, err := object.GVK(scheme, c.owner())
	if err != nil {
		return nil, err
	}
	owns, err := kindsOf(scheme, slices.Concat(c.kinds.Owns, c.kinds.Optional))
	if err != nil {
		return nil, err
	}
	if len(owns) != len(c.kinds.Owns)+len(c.kinds.Optional) {
		return nil, fmt.Errorf("controller for %s: a kind is in Owns or Optional twice", gvk.Kind)
	}
	reads, err := kindsOf(scheme, c.kinds.Reads)
	return &spec.Controller{
		GVK: gvk, NewOwner: c.owner, Build: c.build, Owns: owns, Optional: owns[len(c.kinds.Owns):], Reads: reads,
		Finalizes: c.kinds.Finalizes || c.kinds.External, External: c.kinds.External, DeletesPods: c.kinds.DeletesPods,
		Callbacks: c.callbacks,
	}, err
}

// Settings say how to run an operator. The zero value watches all namespaces of the cluster
// that the environment names, elects no leader and serves nothing.
type Settings struct {
	Config     *rest.Config  // nil means the environment's kubeconfig, or else the cluster that the process runs in
	Namespaces []string      // watch only these; none means all
	LeaseIn    string        // namespace of the lease for leader election; empty means no election
	Lease      string        // name of the lease, the same for all instances that watch the same namespaces; empty means the program's name
	Metrics    string        // address to serve metrics on; empty means none
	Health     string        // address to serve /healthz and /readyz on; empty means none
	OwnOnly    bool          // cache only those objects of managed kinds that have a component label; saves memory where others have many such objects
	Resync     time.Duration // how often every owner gets a pass besides those that changes cause; 0 means every 10 hours

	// Sharded splits the owners among all replicas, instead of leaving them to the leader. It
	// requires LeaseIn; see docs/guides/sharding.md.
	Sharded bool

	// Webhooks say how to serve [Options.Webhooks]. The zero value serves none.
	Webhooks WebhookSettings

	// AdoptableKinds are the kinds, as Kind or Kind.group, whose objects an owner takes over if
	// its own annotation [apply.AdoptAnnotation] names them. Whoever may write owners can then
	// take over any such object of the namespace. For other kinds, only
	// [apply.AdoptByAnnotation] on the object itself allows it.
	AdoptableKinds []string

	// Now returns the time, for tests with a clock of their own; nil means the system clock.
	// Passes read it, but it starts none: after a leap, the next pass sees the new time.
	Now func() time.Time
}

// Kinds are the kinds of objects that the components of a controller use. Only the type of each
// object counts. To name a kind without a Go type, use an unstructured object with apiVersion
// and kind.
type Kinds struct {
	Owns  []object.Object // components may manage them; the operator watches them in its namespaces
	Reads []object.Object // components may observe them or ask for them as facts; the operator watches them by name

	// Optional are like Owns, but the cluster need not serve them. Until it does, components
	// leave such objects out, unless they say [resource.Managed.BlockIfNotServed]. Once the
	// cluster serves the kind, the operator makes the objects without a restart.
	Optional []object.Object

	// Finalizes says that owners get the operator's finalizer, because the operator tracks or
	// drains objects in their own namespace. This takes the permission to patch owners, which
	// rbac prints then. It is implied if the owner is namespaced and a kind of Owns or Optional
	// is cluster-scoped.
	Finalizes bool

	// External says that drivers have to remove something outside the cluster. It implies
	// Finalizes, and a deleted owner also waits while its components cannot be built, unless its
	// namespace is being deleted.
	External bool

	// DeletesPods says that a resource has [resource.Managed.ReplaceStuckPods]. This takes the
	// permissions to list, watch and delete pods, which rbac prints then.
	DeletesPods bool

	// Select restricts which objects of managed kinds the operator watches and caches. Without
	// a selection it caches all objects of a kind. All controllers of a program that manage a
	// kind must select the same.
	Select []Selection
}

// Controller reconciles one kind of custom resource; see [For].
type Controller struct {
	owner  func() component.Owner
	build  build.Func
	kinds  Kinds
	limits Limits

	callbacks spec.Callbacks
}

// For makes a controller for the custom resource T from the function that says what should
// exist for one of them. The function must depend on nothing but its arguments: a pass calls it
// several times, until all facts that it asks for are known. Changes that it makes to its
// custom resource have no effect.
func For[T component.Owner](components func(T, *resource.Facts) ([]component.Component, error), kinds Kinds) Controller {
	return Controller{
		owner: func() component.Owner { return object.New[T]() },
		build: build.For(components),
		kinds: kinds,
	}
}

// Run runs the operator until the context ends, and returns nil then. It refuses to start if
// the cluster does not serve an owner's kind, or serves it with conditions that several writers
// cannot share.
//
// It logs to the loggers that the program has set for controller-runtime and klog. Above level
// 7 client-go logs whole requests, with the Secrets in them; the command run stays below.
func Run(ctx context.Context, opts Options, settings Settings) error {
	if err := validateName(opts.Name); err != nil {
		return err
	}
	op, err := opts.spec()
	if err != nil {
		return err
	}
	if err := op.CheckAdoptable(settings.AdoptableKinds); err != nil {
		return err
	}
	cfg, err := restConfig(opts, settings)
	if err != nil {
		return err
	}
	cfg.Wrap(apply.Decoding(op.Scheme))
	connect.RedactWarnings(cfg, secretsOfRequest)
	var all starters
	o := managerOptions(op, settings)
	o.Cache.DefaultWatchErrorHandler = all.handleWatchError
	if err := configureCacheSelectors(&o.Cache, op, opts.Controllers, settings); err != nil {
		return err
	}
	informers := configureInformers(&o.Cache, op, settings.Namespaces)
	elector, err := newShardElector(cfg, &o, settings)
	if err != nil {
		return err
	}
	mgr, err := newManager(ctx, cfg, o)
	if gk, absent := noKindMatch(err); absent {
		return crds.NotServedError(gk.Kind, gk.Group)
	}
	if err != nil {
		return &NoClusterError{Host: cfg.Host, Cause: err}
	}
	for i, c := range op.Controllers {
		s, err := newStarter(ctx, mgr, op, c, informers, settings)
		if err != nil {
			return err
		}
		s.limits, s.reconciler.traces = opts.Controllers[i].limits, opts.Traces
		all = append(all, s)
		if err := mgr.Add(s); err != nil {
			return err
		}
		defer passes.Register(opts.Name, passes.Operator{Trigger: s.reconciler.revalidateAll, UntilNext: s.reconciler.nextPassDue})()
	}
	if err := all.restrictToShards(mgr, elector); err != nil {
		return err
	}
	return all.runManager(ctx, mgr, op, opts, informers, settings)
}

// runManager adds webhooks, extensions and health endpoints, and runs the manager until the context ends.
func (all *starters) runManager(ctx context.Context, mgr manager.Manager, op *spec.Operator, opts Options, informers *informers, settings Settings) error {
	webhooks, err := serveWebhooks(mgr, op, opts.Webhooks, settings)
	if err != nil {
		return err
	}
	extensions, err := addExtensions(mgr, op, opts.Extensions, informers, settings.Namespaces)
	if err != nil {
		return err
	}
	problems := func(ctx context.Context) []string { return append(webhooks.Problems(), all.problems(ctx, mgr)...) }
	if err := serveHealth(ctx, mgr, settings.Health, problems, extensions); err != nil {
		return err
	}
	defer func() {
		for _, s := range *all {
			s.reconciler.metrics.DeleteAll()
		}
	}()
	return mgr.Start(ctx)
}

func configureInformers(o *cache.Options, op *spec.Operator, namespaces []string) *informers {
	shared := &informers{forbidden: forbiddenLists{scheme: op.Scheme, owners: op.OwnerKinds()}, indexed: map[schema.GroupVersionKind]bool{}}
	if len(namespaces) > 0 {
		o.NewInformer = shared.forbidden.newInformer
	}
	shared.byOwner.scheme = op.Scheme
	o.NewInformer = shared.byOwner.wrap(o.NewInformer)
	return shared
}

func restConfig(opts Options, settings Settings) (*rest.Config, error) {
	cfg := settings.Config
	if cfg == nil {
		var err error
		if cfg, _, err = connect.Load("", ""); err != nil {
			return nil, err
		}
	}
	cfg = rest.CopyConfig(cfg)
	cfg.UserAgent = opts.Name + "/" + version(opts)
	cfg.Wrap(countRequests(opts.Name))
	cfg.DisableCompression = true // as Kubernetes' own controllers do: the server would compress each event of a watch
	cfg.QPS = -1                  // the API server limits by priority and fairness
	return cfg, nil
}

func managerOptions(op *spec.Operator, settings Settings) manager.Options {
	o := manager.Options{
		Scheme:                        op.Scheme,
		MapperProvider:                newRESTMapper,
		Client:                        client.Options{Cache: &client.CacheOptions{Unstructured: true}}, // read kinds without a Go type from the cache, too
		Cache:                         cache.Options{ReaderFailOnMissingInformer: true, DefaultTransform: newCacheTransform(op)},
		Metrics:                       metricsserver.Options{BindAddress: cmp.Or(settings.Metrics, "0")},
		HealthProbeBindAddress:        "0", // serveHealth serves it, and says why the program is not ready
		LeaderElection:                settings.LeaseIn != "",
		LeaderElectionNamespace:       settings.LeaseIn,
		LeaderElectionID:              cmp.Or(settings.Lease, op.Name),
		LeaderElectionReleaseOnCancel: true,
	}
	if settings.Resync > 0 {
		o.Cache.SyncPeriod = &settings.Resync
	}
	if len(settings.Namespaces) > 0 {
		o.Cache.DefaultNamespaces = map[string]cache.Config{}
		for _, ns := range settings.Namespaces {
			o.Cache.DefaultNamespaces[ns] = cache.Config{}
		}
	}
	skip := true // names are unique within an operator, and a process may run several operators
	o.Controller.SkipNameValidation = &skip
	return o
}

func newRESTMapper(cfg *rest.Config, httpClient *http.Client) (meta.RESTMapper, error) {
	mapper, err := apiutil.NewDynamicRESTMapper(cfg, httpClient)
	return apply.Mapper(mapper), err
}

// NoClusterError says that no API server answers.
type NoClusterError = connect.NoClusterError

// newStarter prepares the start of a controller.
func newStarter(ctx context.Context, mgr manager.Manager, op *spec.Operator, c *spec.Controller, shared *informers, settings Settings) (*starter, error) {
	if err := checkOwnerKind(ctx, mgr, c.GVK); err != nil {
		return nil, err
	}
	mapping, err := mgr.GetRESTMapper().RESTMapping(c.GVK.GroupKind(), c.GVK.Version)
	if err != nil {
		return nil, err
	}
	r, err := newReconciler(ctx, mgr, op, c, &shared.byOwner, settings)
	if err != nil {
		return nil, err
	}
	r.changes.namespaces = settings.Namespaces
	discoveryClient, err := discovery.NewDiscoveryClientForConfigAndClient(mgr.GetConfig(), mgr.GetHTTPClient())
	if err != nil {
		return nil, err
	}
	s := &starter{
		reconciler: r, informers: shared, mgr: mgr, operator: op, spec: c, mapping: mapping, scope: scopeOf(op.Name, settings), recheckNow: make(chan struct{}, 1), problems: []string{problemStarting},
		checkDefinition: func(gvk schema.GroupVersionKind) error {
			return crds.CheckServed(discoveryClient, op.Name, op.CRDs, gvk)
		},
		served: map[schema.GroupVersionKind]*meta.RESTMapping{}, watched: map[schema.GroupVersionKind]bool{}, upToDate: map[schema.GroupVersionKind]bool{},
	}
	r.recheck = s.recheck
	return s, nil
}

func scopeOf(program string, settings Settings) permission.Scope {
	return permission.Scope{Namespaces: settings.Namespaces, LeaseNamespace: settings.LeaseIn, Lease: cmp.Or(settings.Lease, program), Sharded: settings.Sharded}
}

func kindsOf(scheme *runtime.Scheme, objects []object.Object) ([]schema.GroupVersionKind, error) {
	var out []schema.GroupVersionKind
	for _, obj := range objects {
		gvk, err := object.GVK(scheme, obj)
		if err != nil {
			return nil, err
		}
		if !slices.Contains(out, gvk) {
			out = append(out, gvk)
		}
	}
	return out, nil
}
