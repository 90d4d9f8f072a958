package shard

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	coordinationclient "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"sigs.k8s.io/controller-runtime/pkg/log"
)

// simulation runs electors in simulated time. TestSharding in operators/webapp uses a real API server.
type simulation struct {
	*testing.T

	mu      sync.Mutex
	random  *rand.Rand
	leases  map[string]*coordinationv1.Lease
	version int
	running [Count]atomic.Int32
}

func newSimulation(t *testing.T, seed uint64) *simulation {
	t.Helper()
	s := &simulation{T: t, random: rand.New(rand.NewPCG(seed, 0)), leases: map[string]*coordinationv1.Lease{}}
	s.setLeader("a" + IdentitySuffix)
	return s
}

func (s *simulation) setLeader(name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.leases["op"] = &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Name: "op"}, Spec: coordinationv1.LeaseSpec{HolderIdentity: &name}}
}

func (s *simulation) draw(n time.Duration) time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	return time.Duration(s.random.Int64N(int64(n)))
}

type replica struct {
	coordinationclient.LeaseInterface

	sim      *simulation
	elector  *Elector
	stop     func()
	offline  atomic.Bool
	canceled atomic.Int32 // passes
}

func (r *replica) send(request func() error) error {
	time.Sleep(r.sim.draw(50 * time.Millisecond))
	if r.offline.Load() {
		return errors.New("offline")
	}
	r.sim.mu.Lock()
	defer r.sim.mu.Unlock()
	return request()
}

func (r *replica) List(context.Context, metav1.ListOptions) (*coordinationv1.LeaseList, error) {
	list := &coordinationv1.LeaseList{}
	return list, r.send(func() error {
		for _, lease := range r.sim.leases {
			list.Items = append(list.Items, *lease.DeepCopy())
		}
		return nil
	})
}

func (r *replica) Create(ctx context.Context, lease *coordinationv1.Lease, _ metav1.CreateOptions) (*coordinationv1.Lease, error) {
	return r.Update(ctx, lease, metav1.UpdateOptions{})
}

func (r *replica) Update(_ context.Context, lease *coordinationv1.Lease, _ metav1.UpdateOptions) (*coordinationv1.Lease, error) {
	lease = lease.DeepCopy()
	return lease, r.send(func() error {
		if old := r.sim.leases[lease.Name]; old != nil && old.ResourceVersion != lease.ResourceVersion {
			return apierrors.NewConflict(coordinationv1.Resource("leases"), lease.Name, nil)
		}
		r.sim.version++
		lease.ResourceVersion = fmt.Sprint(r.sim.version)
		r.sim.leases[lease.Name] = lease.DeepCopy()
		return nil
	})
}

// startReplica starts an elector whose clock is off by up to an hour, and keeps all its shards busy.
func (s *simulation) startReplica() *replica {
	r, skew := &replica{sim: s}, s.draw(time.Hour)
	r.elector = &Elector{Leases: r, LeaderLease: "op", Identity: skew.String(), Now: func() time.Time { return time.Now().Add(skew) }, OnChange: func(int) {}}
	ctx, cancel := context.WithCancel(log.IntoContext(s.Context(), log.Log.WithSink(log.NullLogSink{})))
	var tasks sync.WaitGroup
	tasks.Go(func() { r.elector.Start(ctx) })
	for shard := range Count {
		tasks.Go(func() {
			for ; ctx.Err() == nil; time.Sleep(time.Second) {
				r.runPass(shard)
			}
		})
	}
	r.stop = func() { cancel(); tasks.Wait() }
	s.Cleanup(r.stop)
	return r
}

func (r *replica) runPass(shard int) {
	ctx, end := r.elector.Term(shard).BeginPass(r.sim.Context())
	if end == nil {
		return
	}
	defer end()
	if r.sim.running[shard].Add(1) > 1 {
		r.sim.Errorf("two replicas work on shard %d", shard)
	}
	defer r.sim.running[shard].Add(-1)
	select {
	case <-time.After(r.sim.draw(2 * leaseDuration)):
	case <-ctx.Done():
		r.canceled.Add(1)
		time.Sleep(time.Second)
	}
}

func (s *simulation) expectShares(after time.Duration, replicas []*replica, want ...int) {
	s.Helper()
	time.Sleep(after)
	got := make([]int, len(replicas))
	for i, r := range replicas {
		for shard := range Count {
			if term := r.elector.Term(shard); term != nil && !term.isEnding() {
				got[i]++
			}
		}
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		s.Errorf("the replicas hold %v shards, want %v", got, want)
	}
}

func TestAShardNeverHasTwoWorkers(t *testing.T) {
	for seed := range uint64(10) {
		synctest.Test(t, func(t *testing.T) {
			t.Log("seed", seed)
			s := newSimulation(t, seed)
			all := []*replica{s.startReplica(), s.startReplica(), s.startReplica(), s.startReplica(), s.startReplica()}
			for step := range 30 {
				time.Sleep(s.draw(leaseDuration))
				if i := s.draw(5); step%3 == 0 {
					all[i].stop()
					all[i] = s.startReplica()
				} else {
					all[i].offline.Store(!all[i].offline.Load())
				}
			}
			for _, r := range all {
				r.offline.Store(false)
			}
			s.expectShares(2*time.Minute, all, 2, 2, 2, 3, 3)
		})
	}
}

func TestShardsMove(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSimulation(t, 1)
		all := []*replica{s.startReplica()}
		s.expectShares(retryPeriod, all, 12)
		all = append(all, s.startReplica())
		s.expectShares(time.Minute, all, 6, 6)
		if n := all[0].canceled.Load(); n > 0 {
			t.Errorf("the handover canceled %d passes", n)
		}
		all[0].offline.Store(true)
		s.expectShares(leaseDuration+3*retryPeriod, all, 0, 12)
		all[0].offline.Store(false)
		s.expectShares(time.Minute, all, 6, 6)
		all[0].stop()
		s.expectShares(2*retryPeriod, all, 0, 12)
	})
}

func TestAnUnshardedLeaderWorksAlone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSimulation(t, 1)
		all := []*replica{s.startReplica()}
		for _, step := range []struct {
			leader string
			shards int
		}{{"old", 0}, {"", 0}, {"new" + IdentitySuffix, 12}, {"", 12}, {"old", 0}} {
			s.setLeader(step.leader)
			s.expectShares(2*retryPeriod, all, step.shards)
		}
	})
}

func TestOwnersKeepTheirShards(t *testing.T) {
	for name, want := range map[string]int{"a": 3, "b": 1, "c": 10} {
		if got := Of(types.NamespacedName{Namespace: "shop", Name: name}); got != want {
			t.Errorf("shop/%s is in shard %d, want %d", name, got, want)
		}
	}
}
