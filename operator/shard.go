package operator

import (
	"context"
	"errors"
	"maps"
	"os"
	"slices"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/uuid"
	coordinationclient "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"github.com/armature-go/armature/internal/manifest"
	"github.com/armature-go/armature/internal/shard"
)

// newShardElector returns the elector of a sharded replica, and gives the manager's leader election
// the same identity. It returns nil unless [Settings].Sharded is set.
func newShardElector(cfg *rest.Config, o *manager.Options, settings Settings) (*shard.Elector, error) {
	if !settings.Sharded {
		return nil, nil //nolint:nilnil // the leader reconciles all owners
	}
	if settings.LeaseIn == "" {
		return nil, errors.New("sharding needs a namespace for its leases; set --" + manifest.LeaseFlag)
	}
	cfg = rest.CopyConfig(cfg)
	cfg.Timeout = 5 * time.Second // one request that hangs must not cost a lease
	client, err := coordinationclient.NewForConfig(cfg)
	if err != nil {
		return nil, err
	}
	host, _ := os.Hostname() // only for people who read the lease
	identity := host + "_" + string(uuid.NewUUID()) + shard.IdentitySuffix
	o.LeaderElectionResourceLockInterface = &resourcelock.LeaseLock{
		LeaseMeta: metav1.ObjectMeta{Namespace: settings.LeaseIn, Name: o.LeaderElectionID}, Client: client, LockConfig: resourcelock.ResourceLockConfig{Identity: identity},
	}
	return &shard.Elector{Leases: client.Leases(settings.LeaseIn), LeaderLease: o.LeaderElectionID, Identity: identity, Now: systemTime}, nil
}

// restrictToShards lets the controllers reconcile only the shards that the elector holds, if there is one.
func (all *starters) restrictToShards(mgr manager.Manager, elector *shard.Elector) error {
	if elector == nil {
		return nil
	}
	for _, s := range *all {
		s.sharded = &shardedReconciler{reconciler: s.reconciler, elector: elector, lastTerms: map[types.NamespacedName]*shard.Term{}}
	}
	elector.OnChange = func(index int) {
		for _, s := range *all {
			s.sharded.enqueueShard(index)
		}
	}
	return mgr.Add(elector)
}

// shardedReconciler passes on the owners whose shards this replica holds.
type shardedReconciler struct {
	reconciler *reconciler
	elector    *shard.Elector

	mu        sync.Mutex
	lastTerms map[types.NamespacedName]*shard.Term // of each owner's last pass; nil for the owners of other replicas
}

// Reconcile reconciles an owner unless another replica does.
func (s *shardedReconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	name := req.NamespacedName
	owner, err := s.reconciler.readOwner(ctx, name)
	if err != nil {
		return ctrl.Result{}, err
	}
	s.mu.Lock() // a term that begins after it is read finds the owner in the map
	last, term := s.lastTerms[name], s.elector.Term(shard.Of(name))
	ctx, end := term.BeginPass(ctx)
	if end == nil {
		term = nil
	} else {
		defer end()
	}
	if s.lastTerms[name] = term; owner == nil {
		delete(s.lastTerms, name)
	}
	s.mu.Unlock()
	if last != nil && last != term { // another replica's writes outdate what this one remembers
		s.reconciler.forgetOwner(name)
	}
	if term == nil || owner == nil {
		return ctrl.Result{}, nil
	}
	return s.reconciler.Reconcile(ctx, req)
}

func (s *shardedReconciler) enqueueShard(index int) {
	s.mu.Lock()
	names := slices.Collect(maps.Keys(s.lastTerms))
	s.mu.Unlock()
	s.reconciler.watches.enqueue(slices.DeleteFunc(names, func(name types.NamespacedName) bool { return shard.Of(name) != index }))
}
