package operator

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/healthz"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"github.com/armature-go/armature/apply"
)

// extensionManager is the operator's manager with the behaviour that code for controller-runtime
// expects: its health checks count, and its client reads unstructured objects from the server.
type extensionManager struct {
	manager.Manager

	client client.Client

	mu     sync.Mutex
	checks []healthCheck
}

type healthCheck struct {
	path, name string
	run        healthz.Checker
}

func newExtensionManager(mgr manager.Manager) (*extensionManager, error) {
	c, err := client.New(mgr.GetConfig(), client.Options{
		HTTPClient: mgr.GetHTTPClient(), Scheme: mgr.GetScheme(), Mapper: mgr.GetRESTMapper(), Cache: &client.CacheOptions{Reader: mgr.GetCache()},
	})
	return &extensionManager{Manager: mgr, client: strictClient{c, c}}, err
}

// GetClient implements [manager.Manager].
func (m *extensionManager) GetClient() client.Client { return m.client }

// GetAPIReader implements [manager.Manager].
func (m *extensionManager) GetAPIReader() client.Reader {
	return strictClient{m.client, m.Manager.GetAPIReader()}
}

// AddHealthzCheck implements [manager.Manager].
func (m *extensionManager) AddHealthzCheck(name string, check healthz.Checker) error {
	m.addCheck(healthCheck{livenessPath, name, check})
	return nil
}

// AddReadyzCheck implements [manager.Manager].
func (m *extensionManager) AddReadyzCheck(name string, check healthz.Checker) error {
	m.addCheck(healthCheck{readinessPath, name, check})
	return nil
}

func (m *extensionManager) addCheck(c healthCheck) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.checks = append(m.checks, c)
}

// runChecks names the failing checks of an endpoint. Anybody can read the answer, so their errors
// go to the log.
func (m *extensionManager) runChecks(req *http.Request) (problems []string) {
	m.mu.Lock()
	checks := m.checks
	m.mu.Unlock()
	for _, c := range checks {
		if c.path != req.URL.Path {
			continue
		}
		if err := c.run(req); err != nil {
			m.GetLogger().Info("a health check fails", "check", c.name, "cause", err.Error())
			problems = append(problems, fmt.Sprintf("the check %s fails; the log says why", c.name))
		}
	}
	return problems
}

// strictClient returns an error for an object that does not fit its Go type. [apply.Decoding] has
// removed the spec of such an object, so a reconciler must neither act on it nor write it back.
type strictClient struct {
	client.Client

	reader client.Reader
}

// Get implements [client.Reader].
func (c strictClient) Get(ctx context.Context, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
	if err := c.reader.Get(ctx, key, obj, opts...); err != nil {
		return explainUncached(err)
	}
	return apply.CheckDecoded(key.String(), obj)
}

// List implements [client.Reader].
func (c strictClient) List(ctx context.Context, list client.ObjectList, opts ...client.ListOption) error {
	if err := c.reader.List(ctx, list, opts...); err != nil {
		return explainUncached(err)
	}
	return meta.EachListItem(list, func(item runtime.Object) error {
		if obj, ok := item.(client.Object); ok {
			return apply.CheckDecoded(client.ObjectKeyFromObject(obj).String(), obj)
		}
		return nil
	})
}

func explainUncached(err error) error {
	if _, uncached := errors.AsType[*cache.ErrResourceNotCached](err); uncached {
		return fmt.Errorf("%w; add the kind to Watches of the operator.Extension", err)
	}
	return err
}
