package trino

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"sync"
	"time"

	"github.com/armature-go/armature/cluster"
	"github.com/armature-go/armature/condition"
)

// hooks talk to the nodes of one cluster.
type hooks struct {
	cluster   *trinoCluster
	authority []byte // ca.crt; nil means the system's
}

func (h *hooks) declare() []cluster.Hook[config] {
	const failures = 12 // a minute: workers need some time to find a new coordinator
	return []cluster.Hook[config]{
		{Name: "workers", Stage: cluster.HealthCheck, Role: coordinators, Run: h.checkWorkers, Interval: 30 * time.Second, FailureThreshold: failures, StatusField: "registeredWorkers"},
		{Name: "catalogs", Stage: cluster.HealthCheck, Role: coordinators, Run: h.checkCatalogs, FailureThreshold: failures, StatusField: "catalogsReady"},
		{Name: "shutdown", Stage: cluster.Decommission, Role: workers, Run: h.shutDownWorkers},
	}
}

func (h *hooks) newCoordinatorClient() *Client {
	address, g := coordinatorURL(h.cluster), h.cluster.Groups[coordinators][0]
	if hasLogin(h.cluster) { // the operator has no token for the proxy
		address = endpointOf(h.cluster, coordinators).url(g.HeadlessHost())
	}
	return NewClient(address, serverName(h.cluster, g), h.authority)
}

// checkWorkers asks the coordinator how many workers have joined it.
func (h *hooks) checkWorkers(ctx context.Context, scope *cluster.Scope[config]) error {
	active, err := h.newCoordinatorClient().Query(ctx, "select node_id from system.runtime.nodes where state = 'active' and not coordinator")
	if err != nil && !errors.Is(err, errNoWorkers) {
		return ignoreLogin(err)
	}
	wanted := h.countWantedWorkers()
	if scope.Status = len(active); len(active) < wanted {
		return fmt.Errorf("%d of %d workers have joined the coordinator", len(active), wanted)
	}
	return nil
}

func (h *hooks) countWantedWorkers() (n int) {
	for _, g := range h.cluster.Groups[workers] {
		if !g.Stopped {
			n += int(g.Replicas)
		}
	}
	return n
}

// checkCatalogs asks the coordinator which catalogs it has loaded.
func (h *hooks) checkCatalogs(ctx context.Context, scope *cluster.Scope[config]) error {
	loaded, err := h.newCoordinatorClient().Query(ctx, "select catalog_name from system.metadata.catalogs where catalog_name <> 'system'")
	if errors.Is(err, errNoWorkers) {
		if h.countWantedWorkers() == 0 {
			return nil
		}
		return &condition.WaitError{Message: "waiting for a worker"}
	}
	if err != nil {
		return ignoreLogin(err)
	}
	slices.Sort(loaded)
	scope.Status = loaded
	for _, catalog := range h.cluster.Owner.Spec.Catalogs {
		if !slices.Contains(loaded, catalog.Name) {
			return errors.New("the coordinator has not loaded catalog " + catalog.Name)
		}
	}
	return nil
}

// shutDownWorkers tells the workers of a removed role group to take no new tasks. It passes over
// those that it cannot connect to: each pod repeats the request before it ends.
func (h *hooks) shutDownWorkers(ctx context.Context, scope *cluster.Scope[config]) error {
	hosts := scope.Groups[0].PodHosts()
	errs := make([]error, len(hosts))
	var requests sync.WaitGroup
	for i, host := range hosts {
		requests.Go(func() {
			err := NewClient(endpointOf(h.cluster, workers).url(host), serverName(h.cluster, scope.Groups[0]), h.authority).ShutDown(ctx)
			if _, unreachable := errors.AsType[*url.Error](err); !unreachable {
				errs[i] = ignoreLogin(err)
			}
		})
	}
	requests.Wait()
	return errors.Join(errs...)
}

// ignoreLogin counts a node as healthy that answers, but only to users who log in.
func ignoreLogin(err error) error {
	if errors.Is(err, errNeedsLogin) {
		return nil
	}
	return err
}
