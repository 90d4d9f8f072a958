package certificate

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"
	"k8s.io/client-go/dynamic"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/log"
)

// Verbs that a rotator needs. A role can restrict all of them by resourceNames.
const (
	SecretVerbs = "get list watch create update patch"
	TargetVerbs = "get list watch update"
)

const (
	fieldManager  = "armature-certificates"
	clockInterval = time.Second // between two looks at the clock, which may leap
	retryInterval = 5 * time.Second
	syncTimeout   = time.Minute
)

var errNoCertificate = errors.New("there is no certificate yet")

// Options configure a [Rotator].
type Options struct {
	Secret  types.NamespacedName
	Hosts   []string // DNS names or IP addresses of the server
	Targets []Target
	Now     func() time.Time // nil means the system clock
}

// Rotator keeps CAs in a Secret, their bundle in the targets, and a serving certificate in memory.
// Every replica runs one. They need no leader, because each update names the version it has read.
type Rotator struct {
	opts    Options
	secrets typedcorev1.SecretInterface
	objects dynamic.Interface

	trusted      []byte // the bundle that all targets had after the last sync
	trustedSince time.Time

	serving  atomic.Pointer[tls.Certificate]
	startErr atomic.Pointer[error]
}

// NewRotator returns a rotator that has made no request yet.
func NewRotator(cfg *rest.Config, opts Options) (*Rotator, error) {
	if opts.Now == nil {
		opts.Now = time.Now //nolint:forbidigo // nil means the system clock
	}
	core, err := typedcorev1.NewForConfig(cfg)
	if err != nil {
		return nil, err
	}
	r := &Rotator{opts: opts, secrets: core.Secrets(opts.Secret.Namespace)}
	r.startErr.Store(&errNoCertificate)
	r.objects, err = dynamic.NewForConfig(cfg)
	return r, err
}

// GetCertificate implements [tls.Config.GetCertificate].
func (r *Rotator) GetCertificate(*tls.ClientHelloInfo) (*tls.Certificate, error) {
	if cert := r.serving.Load(); cert != nil {
		return cert, nil
	}
	return nil, errNoCertificate
}

// CheckReady returns why Run has not synced yet. Later failures do not count: they would take all
// replicas out of their Service while their certificates are still good.
func (r *Rotator) CheckReady() error { return *r.startErr.Load() }

// Run syncs whenever one of the objects changes or a step is due, until the context ends.
func (r *Rotator) Run(ctx context.Context) {
	var watches sync.WaitGroup
	defer watches.Wait()
	changed := make(chan struct{}, 1)
	secrets := r.objects.Resource(corev1.SchemeGroupVersion.WithResource("secrets")).Namespace(r.opts.Secret.Namespace)
	watches.Go(func() { watchObject(ctx, secrets, r.opts.Secret.Name, changed) })
	for _, t := range r.opts.Targets {
		watches.Go(func() { watchObject(ctx, r.objects.Resource(t.Resource), t.Name, changed) })
	}
	for ctx.Err() == nil {
		due, err := r.Sync(ctx)
		if r.CheckReady() != nil {
			r.startErr.Store(&err)
		}
		interval := clockInterval
		if err != nil {
			interval = retryInterval
		}
		if err != nil && !apierrors.IsConflict(err) && ctx.Err() == nil {
			log.FromContext(ctx).Error(err, "syncing the webhook certificates")
		}
		r.waitUntil(ctx, due, interval, changed)
	}
}

func (r *Rotator) waitUntil(ctx context.Context, due time.Time, interval time.Duration, changed <-chan struct{}) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-changed:
			return
		case <-time.After(interval):
			if !r.opts.Now().Before(due) {
				return
			}
		}
	}
}

// Sync takes a step of the rotation if one is due, and brings the targets up to date. It returns
// when the next step is due. It is not safe for concurrent use.
func (r *Rotator) Sync(ctx context.Context) (due time.Time, err error) {
	ctx, cancel := context.WithTimeout(ctx, syncTimeout)
	defer cancel()
	now := r.opts.Now()
	// Read the targets before the Secret. A replica with an outdated Secret then gets a conflict
	// instead of overwriting a newer bundle.
	live, errs := make([]*unstructured.Unstructured, len(r.opts.Targets)), make([]error, len(r.opts.Targets))
	for i, t := range r.opts.Targets {
		live[i], errs[i] = r.objects.Resource(t.Resource).Get(ctx, t.Name, metav1.GetOptions{})
		if errs[i] != nil || !r.hasTrustedBundle(live[i]) {
			r.trusted = nil
		}
	}
	cas, err := r.syncSecret(ctx, now)
	if err != nil {
		return time.Time{}, fmt.Errorf("keeping the CA in Secret %s: %w", r.opts.Secret, err)
	}
	cert, err := issueCertificate(cas.parse(currentKey, now), r.opts.Hosts)
	if err != nil {
		return time.Time{}, fmt.Errorf("signing with the CA in Secret %s: %w", r.opts.Secret, err)
	}
	r.serving.Store(cert)
	bundle := cas.bundle()
	for i, t := range r.opts.Targets {
		if errs[i] == nil {
			errs[i] = r.updateTarget(ctx, t, live[i], bundle)
		}
		if errs[i] != nil {
			errs[i] = fmt.Errorf("keeping the caBundle in %s/%s: %w", t.Resource.Resource, t.Name, errs[i])
		}
	}
	if err := errors.Join(errs...); err != nil {
		return time.Time{}, err
	}
	if !bytes.Equal(r.trusted, bundle) {
		r.trusted, r.trustedSince = bundle, now
	}
	return cas.dueAt(now, r.trustedSince), nil
}

func (r *Rotator) hasTrustedBundle(live *unstructured.Unstructured) bool {
	changed, err := setBundle(live.DeepCopy(), r.opts.Hosts, r.trusted)
	return err == nil && !changed
}

func (r *Rotator) syncSecret(ctx context.Context, now time.Time) (authorities, error) {
	key := r.opts.Secret
	secret, err := r.secrets.Get(ctx, key.Name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) { // unlike a create, an apply has a name that a role can restrict
		secret, err = r.secrets.Apply(ctx, applycorev1.Secret(key.Name, key.Namespace), metav1.ApplyOptions{FieldManager: fieldManager})
	}
	if err != nil {
		return nil, err
	}
	cas := authorities(secret.Data)
	if !bytes.Equal(r.trusted, cas.bundle()) {
		r.trusted, r.trustedSince = nil, time.Time{}
	}
	if now.Before(cas.dueAt(now, r.trustedSince)) {
		return cas, nil
	}
	if secret.Data, err = cas.rotate(now); err != nil {
		return nil, err
	}
	_, err = r.secrets.Update(ctx, secret, metav1.UpdateOptions{FieldManager: fieldManager})
	return secret.Data, err
}

func (r *Rotator) updateTarget(ctx context.Context, t Target, live *unstructured.Unstructured, bundle []byte) error {
	changed, err := setBundle(live, r.opts.Hosts, bundle)
	if changed {
		_, err = r.objects.Resource(t.Resource).Update(ctx, live, metav1.UpdateOptions{FieldManager: fieldManager})
	}
	return err
}

// watchObject signals each change of one object until the context ends.
func watchObject(ctx context.Context, objects dynamic.ResourceInterface, name string, changed chan<- struct{}) {
	signal := func(any) {
		select {
		case changed <- struct{}{}:
		default: // a sync is pending already
		}
	}
	_, informer := toolscache.NewInformerWithOptions(toolscache.InformerOptions{
		ObjectType: &unstructured.Unstructured{},
		Handler:    toolscache.ResourceEventHandlerFuncs{AddFunc: signal, DeleteFunc: signal, UpdateFunc: func(_, obj any) { signal(obj) }},
		ListerWatcher: &toolscache.ListWatch{
			ListWithContextFunc: func(ctx context.Context, opts metav1.ListOptions) (runtime.Object, error) {
				opts.FieldSelector = "metadata.name=" + name
				return objects.List(ctx, opts)
			},
			WatchFuncWithContext: func(ctx context.Context, opts metav1.ListOptions) (watch.Interface, error) {
				opts.FieldSelector = "metadata.name=" + name
				return objects.Watch(ctx, opts)
			},
		},
	})
	informer.RunWithContext(ctx)
}
