package node

import (
	"context"
	"fmt"
	"net/netip"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/scheme"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/record"
	"k8s.io/client-go/util/workqueue"

	"github.com/armature-go/armature/plane/csi"
	"github.com/armature-go/armature/plane/kubelet"
)

// Options tune the simulation.
type Options struct {
	Count   int              // nodes to register; those that exist stay
	PKI     string           // directory with the certificates of the kubelet endpoint
	Version string           // what nodes report as their kubelet's version
	Place   Placement        // who chooses nodes for pods; zero means kube-scheduler
	Now     func() time.Time // nil means the system clock

	Containers kubelet.Options // with a directory, the registered nodes run containers
}

// Placement says who chooses nodes for pods.
type Placement int

const (
	// ByScheduler leaves it to kube-scheduler.
	ByScheduler Placement = iota
	// ByAgent places pods here, in the simplest way.
	ByAgent
)

// Run simulates nodes and pods until ctx ends. It returns early only with an
// error that keeps it from starting.
func Run(ctx context.Context, cfg *rest.Config, o Options) error {
	cs, err := kubernetes.NewForConfig(cfg)
	if err != nil {
		return fmt.Errorf("starting the nodes: %w", err)
	}
	if o.Now == nil {
		o.Now = time.Now //nolint:forbidigo // nil means the system clock
	}
	factory := informers.NewSharedInformerFactory(cs, 0)
	core := factory.Core().V1()
	broadcaster := record.NewBroadcaster(record.WithContext(ctx))
	broadcaster.StartRecordingToSink(&typedcorev1.EventSinkImpl{Interface: cs.CoreV1().Events("")})
	recorder := broadcaster.NewRecorder(scheme.Scheme, corev1.EventSource{Component: "plane"})

	p := &pods{
		client: cs, lister: core.Pods().Lister(), nodes: core.Nodes().Lister(), recorder: recorder, now: o.Now,
		queue: workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[cache.ObjectName]()),
		lives: map[types.UID]life{}, ips: addresses{given: map[types.UID]string{}},
	}
	if o.Place == ByAgent {
		p.binder = &binder{client: cs, pods: p.lister, nodes: p.nodes, claims: core.PersistentVolumeClaims().Lister()}
	}
	handler := simulatedKubelet{pods: p.lister}.handler()
	if o.Containers.Dir != "" {
		if p.containers, err = newKubelet(ctx, cfg, o, kubelet.Cluster{Client: cs, Informers: factory, Recorder: recorder, Now: o.Now}); err != nil {
			return fmt.Errorf("preparing to run containers: %w", err)
		}
		handler = p.containers.Handler(handler)
	}
	port, err := serveKubelet(ctx, handler, o.PKI)
	if err != nil {
		return err
	}
	n := &nodes{
		client: cs, lister: core.Nodes().Lister(), recorder: recorder, now: o.Now,
		queue:   workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[string]()),
		changed: p.nodeChanged, kubelet: port, version: o.Version, containers: p.containers,
	}
	if err := n.register(ctx, o.Count); err != nil {
		return err
	}
	if _, err := core.Pods().Informer().AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc: p.enqueue, UpdateFunc: func(_, obj any) { p.enqueue(obj) }, DeleteFunc: p.forget,
	}); err != nil {
		return fmt.Errorf("watching pods: %w", err)
	}
	if _, err := core.Nodes().Informer().AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc: n.enqueue, UpdateFunc: func(_, obj any) { n.enqueue(obj) },
	}); err != nil {
		return fmt.Errorf("watching nodes: %w", err)
	}
	factory.Start(ctx.Done())
	for _, synced := range factory.WaitForCacheSync(ctx.Done()) {
		if !synced {
			return nil // stopped early; with an empty cache all pods would look deleted
		}
	}
	if err := p.start(ctx); err != nil {
		return err
	}
	go n.work(ctx)
	<-ctx.Done()
	p.queue.ShutDown()
	n.queue.ShutDown()
	return nil
}

// newKubelet prepares the registered nodes to run containers.
func newKubelet(ctx context.Context, cfg *rest.Config, o Options, cluster kubelet.Cluster) (_ *kubelet.Kubelet, err error) {
	if o.Containers.APIServer, err = netip.ParseAddrPort(strings.TrimPrefix(cfg.Host, "https://")); err != nil {
		return nil, err
	}
	if cluster.Drivers, err = csi.New(cfg, cluster.Now); err != nil {
		return nil, err
	}
	cluster.Nodes = map[string]netip.Addr{}
	for i := range o.Count {
		cluster.Nodes[nodeName(i)] = netip.MustParseAddr(addressOf(nodeName(i)))
	}
	return kubelet.New(ctx, o.Containers, cluster)
}
