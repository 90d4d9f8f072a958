package tree

import (
	"context"
	"slices"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/discovery/cached/memory"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/restmapper"

	"github.com/armature-go/armature/kind"
)

// Options configure a [Reader]. The zero value is right for a single read.
type Options struct {
	Kinds  *kind.Table      // with their health rules; nil means [kind.Builtin]
	Remark func(string)     // receives once each thing that could not be read; nil ignores them
	Now    func() time.Time // nil means the system clock
}

// Reader reads trees from one cluster, and remembers which kinds have objects. It is not safe
// for concurrent use.
type Reader struct {
	host      string
	opts      Options
	discovery discovery.CachedDiscoveryInterface
	mapper    meta.RESTMapper
	metadata  metadata.Interface
	dynamic   dynamic.Interface

	mu         sync.Mutex // the reader makes requests in parallel
	remarked   map[string]bool
	lastSearch search
	lastCheck  staleCheck
	lastEvents eventList
}

// New returns a reader for a cluster. It makes no request.
func New(cfg *rest.Config, opts Options) (*Reader, error) {
	if opts.Kinds == nil {
		opts.Kinds = kind.Builtin()
	}
	if opts.Remark == nil {
		opts.Remark = func(string) {}
	}
	if opts.Now == nil {
		opts.Now = time.Now //nolint:forbidigo // the system clock is what nil means
	}
	client, err := discovery.NewDiscoveryClientForConfig(cfg)
	if err != nil {
		return nil, err
	}
	md, err := metadata.NewForConfig(cfg)
	if err != nil {
		return nil, err
	}
	dyn, err := dynamic.NewForConfig(cfg)
	if err != nil {
		return nil, err
	}
	cached := memory.NewMemCacheClient(client)
	mapper := restmapper.NewShortcutExpander(restmapper.NewDeferredDiscoveryRESTMapper(cached), cached, nil)
	return &Reader{
		host: cfg.Host, opts: opts, discovery: cached, mapper: mapper, metadata: md, dynamic: dyn, remarked: map[string]bool{},
	}, nil
}

// Read reads the tree of a custom resource. If the resource does not exist, it returns a
// [*condition.InvalidError] that lists those which do.
//
// [*condition.InvalidError]:
// https://pkg.go.dev/github.com/armature-go/armature/condition#InvalidError
func (r *Reader) Read(ctx context.Context, ref Ref) (Node, error) {
	owner, err := r.dynamic.Resource(ref.Resource).Namespace(ref.Namespace).Get(ctx, ref.Name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return Node{}, r.notFoundError(ctx, ref)
	}
	if err != nil {
		return Node{}, r.requestError(err)
	}
	objects, err := r.objects(ctx, ref, owner)
	if err != nil {
		return Node{}, r.requestError(err)
	}
	r.remarkIfStale(ctx, owner, objects)
	return Of(r.opts.Kinds, owner, append(objects, r.listEvents(ctx, owner, objects)...)), nil
}

// objects reads the owner's objects, and the pods, claims and ReplicaSets that may belong to
// them.
func (r *Reader) objects(ctx context.Context, ref Ref, owner *unstructured.Unstructured) ([]*unstructured.Unstructured, error) {
	if err := r.searchObjects(ctx, ref, owner); err != nil {
		return nil, err
	}
	list := func(p listQuery) ([]*unstructured.Unstructured, error) { return r.list(ctx, p) }
	children, err := collectParallel(r.lastSearch.queries, list)
	if err != nil {
		return nil, err
	}
	var queries []listQuery
	for _, child := range children {
		selector := podSelector(child)
		if selector == "" || !isOwnedBy(owner, child) {
			continue
		}
		for _, b := range dependentKinds {
			queries = append(queries, listQuery{apiResource: apiResource{GroupVersionResource: b.resource, kind: b.kind}, namespace: child.GetNamespace(), selector: selector, detail: b.detail()})
		}
	}
	dependents, err := collectParallel(queries, list)
	return withoutDuplicates(append(children, dependents...)), err
}

// withoutDuplicates removes objects that several queries have found.
func withoutDuplicates(objects []*unstructured.Unstructured) []*unstructured.Unstructured {
	seen := map[types.UID]bool{}
	return slices.DeleteFunc(objects, func(obj *unstructured.Unstructured) bool {
		duplicate := seen[obj.GetUID()]
		seen[obj.GetUID()] = true
		return duplicate
	})
}

// detail says how much of an object is needed to judge it.
func (r *Reader) detail(res apiResource) detail {
	if row, _ := r.opts.Kinds.Lookup(res.GroupVersion().WithKind(res.kind)); row.Health == nil && row.Category == kind.Static {
		return metadataOnly
	}
	return wholeObject
}

// dependentKind is a kind that a controller of Kubernetes creates for an object, and that the
// object's selector finds.
type dependentKind struct {
	resource schema.GroupVersionResource
	kind     string
	hidden   bool // only connects other objects
}

func (b dependentKind) detail() detail {
	if b.hidden {
		return metadataOnly
	}
	return wholeObject
}

// dependentKinds are the kinds to look for below an object.
var dependentKinds = []dependentKind{
	{schema.GroupVersionResource{Version: "v1", Resource: "pods"}, "Pod", false},
	{schema.GroupVersionResource{Version: "v1", Resource: "persistentvolumeclaims"}, "PersistentVolumeClaim", false},
	{schema.GroupVersionResource{Group: "apps", Version: "v1", Resource: "replicasets"}, "ReplicaSet", true},
}

func findDependentKind(gk schema.GroupKind) (dependentKind, bool) {
	for _, b := range dependentKinds {
		if b.kind == gk.Kind && b.resource.Group == gk.Group {
			return b, true
		}
	}
	return dependentKind{}, false
}

// podSelector returns the selector of an object that has pods; empty for others.
func podSelector(child *unstructured.Unstructured) string {
	match, ok, err := unstructured.NestedStringMap(child.Object, "spec", "selector", "matchLabels")
	if !ok || err != nil || len(match) == 0 {
		return ""
	}
	return labels.SelectorFromSet(match).String()
}
