package shard

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	coordinationclient "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/log"
)

// The times are those of controller-runtime's leader election.
const (
	leaseDuration = 15 * time.Second // others take a lease that has not been renewed for so long
	renewDeadline = 10 * time.Second // the holder cancels its passes if it cannot renew for so long
	retryPeriod   = 2 * time.Second
)

// nextHolderAnnotation names the replica that has asked for a lease.
const nextHolderAnnotation = "armature.dev/next-holder"

// IdentitySuffix ends the identity of every sharded replica. A leader without it reconciles all
// owners, so that sharded replicas must not.
const IdentitySuffix = "_sharded"

// Elector holds this replica's share of the shards.
type Elector struct {
	Leases      coordinationclient.LeaseInterface
	LeaderLease string
	Identity    string // unique to the process, and also its identity in the leader election
	Now         func() time.Time
	OnChange    func(shard int) // called when a term has begun or ended

	terms           [Count]atomic.Pointer[Term]
	renewals        [Count]renewal
	isLeaderSharded bool // of the last leader; false until there is one
}

// renewal is when this replica first saw a renewal of a lease. The clocks of replicas need not agree.
type renewal struct {
	renewTime *metav1.MicroTime
	seenAt    time.Time
}

// Term returns the latest term for a shard; nil if there has been none.
func (e *Elector) Term(shard int) *Term { return e.terms[shard].Load() }

// NeedLeaderElection returns false: every replica takes part.
func (*Elector) NeedLeaderElection() bool { return false }

// Start competes for shards until the context ends, and then releases them.
func (e *Elector) Start(ctx context.Context) error {
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		if err := e.syncLeases(ctx); err != nil && ctx.Err() == nil {
			log.FromContext(ctx).Error(err, "updating the leases of the shards")
		}
	}, retryPeriod)
	if err := e.releaseAll(context.WithoutCancel(ctx)); err != nil {
		log.FromContext(ctx).Error(err, "releasing the shards; other replicas take them when their leases expire")
	}
	return nil
}

// syncLeases renews, acquires, hands over and requests leases, once.
func (e *Elector) syncLeases(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, renewDeadline/2)
	defer cancel()
	leases, err := e.readLeases(ctx)
	if err != nil {
		return err
	}
	for shard, lease := range leases {
		err = errors.Join(err, ignoreConflict(e.syncLease(ctx, shard, lease)))
	}
	if err != nil || !e.isLeaderSharded {
		return err
	}
	return ignoreConflict(e.requestShare(ctx, leases))
}

// readLeases returns the lease of each shard. Those that do not exist yet have only a name.
func (e *Elector) readLeases(ctx context.Context) ([]*coordinationv1.Lease, error) {
	list, err := e.Leases.List(ctx, metav1.ListOptions{})
	if err != nil {
		return nil, err
	}
	find := func(name string) *coordinationv1.Lease {
		if i := slices.IndexFunc(list.Items, func(l coordinationv1.Lease) bool { return l.Name == name }); i >= 0 {
			return &list.Items[i]
		}
		return &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Name: name}}
	}
	if leader := holderOf(find(e.LeaderLease)); leader != "" {
		e.isLeaderSharded = strings.HasSuffix(leader, IdentitySuffix)
	}
	leases := make([]*coordinationv1.Lease, Count)
	for shard := range leases {
		leases[shard] = find(LeaseName(e.LeaderLease, shard))
		if renewed, last := leases[shard].Spec.RenewTime, e.renewals[shard]; last.seenAt.IsZero() || !renewed.Equal(last.renewTime) {
			e.renewals[shard] = renewal{renewed, e.Now()}
		}
	}
	return leases, nil
}

func (e *Elector) syncLease(ctx context.Context, shard int, lease *coordinationv1.Lease) error {
	holder, next, term := holderOf(lease), lease.Annotations[nextHolderAnnotation], e.Term(shard)
	if term != nil && (holder != e.Identity || !e.isLeaderSharded) {
		term.cancel()
	}
	isExpired := e.Now().Sub(e.renewals[shard].seenAt) > leaseDuration
	switch {
	case !e.isLeaderSharded, holder != e.Identity && holder != "" && !isExpired:
		return nil
	case holder == e.Identity && next != "" && term.drain():
		return e.setHolder(ctx, lease, next)
	default:
		return e.acquireOrRenew(ctx, shard, lease)
	}
}

func (e *Elector) acquireOrRenew(ctx context.Context, shard int, lease *coordinationv1.Lease) error {
	deadline := e.Now().Add(renewDeadline) // others may see the renewal long before its response arrives
	if err := e.setHolder(ctx, lease, e.Identity); err != nil {
		return err
	}
	left := deadline.Sub(e.Now())
	if term := e.Term(shard); term != nil && (!term.isEnding() || !term.drain()) {
		term.expiry.Reset(left)
		return nil
	}
	term := &Term{}
	term.ctx, term.cancel = context.WithCancel(context.WithoutCancel(ctx))
	term.expiry = time.AfterFunc(left, term.cancel)
	e.terms[shard].Store(term)
	log.FromContext(ctx).Info("acquired a shard", "lease", lease.Name)
	e.OnChange(shard)
	context.AfterFunc(term.ctx, func() { e.OnChange(shard) })
	return nil
}

// setHolder writes a lease with a holder and a new renewal. It fails if the lease has changed since it was read.
func (e *Elector) setHolder(ctx context.Context, lease *coordinationv1.Lease, holder string) (err error) {
	updated, now := lease.DeepCopy(), metav1.NewMicroTime(e.Now())
	if holder != holderOf(lease) || holder == lease.Annotations[nextHolderAnnotation] {
		delete(updated.Annotations, nextHolderAnnotation)
		updated.Spec.AcquireTime = &now
	}
	updated.Spec.HolderIdentity, updated.Spec.RenewTime, updated.Spec.LeaseDurationSeconds = &holder, &now, new(int32(leaseDuration/time.Second))
	if lease.ResourceVersion == "" {
		updated, err = e.Leases.Create(ctx, updated, metav1.CreateOptions{})
	} else {
		updated, err = e.Leases.Update(ctx, updated, metav1.UpdateOptions{})
	}
	if err == nil {
		*lease = *updated
	}
	return err
}

// requestShare asks the replica with the most shards for one, until nobody has two more than this one.
func (e *Elector) requestShare(ctx context.Context, leases []*coordinationv1.Lease) error {
	for {
		counts := map[string]int{}
		for _, lease := range leases {
			counts[nextHolderOf(lease)]++
		}
		delete(counts, "")
		lease := slices.MaxFunc(leases, func(a, b *coordinationv1.Lease) int { return counts[nextHolderOf(a)] - counts[nextHolderOf(b)] })
		if counts[nextHolderOf(lease)] < counts[e.Identity]+2 {
			return nil
		}
		metav1.SetMetaDataAnnotation(&lease.ObjectMeta, nextHolderAnnotation, e.Identity)
		if _, err := e.Leases.Update(ctx, lease, metav1.UpdateOptions{}); err != nil {
			return err
		}
	}
}

// releaseAll cancels the running passes, waits for them, and frees the leases of this replica.
func (e *Elector) releaseAll(ctx context.Context) error {
	for shard := range Count {
		if term := e.Term(shard); term != nil {
			term.cancel()
		}
	}
	return wait.PollUntilContextTimeout(ctx, retryPeriod/10, renewDeadline, true, func(ctx context.Context) (bool, error) {
		leases, err := e.readLeases(ctx)
		released := true
		for shard, lease := range leases {
			if holderOf(lease) == e.Identity && (!e.Term(shard).drain() || e.setHolder(ctx, lease, "") != nil) {
				released = false
			}
		}
		return released, err
	})
}

func holderOf(lease *coordinationv1.Lease) string { return ptr.Deref(lease.Spec.HolderIdentity, "") }

func nextHolderOf(lease *coordinationv1.Lease) string {
	return cmp.Or(lease.Annotations[nextHolderAnnotation], holderOf(lease))
}

// ignoreConflict drops the error of a write that another replica was ahead of.
func ignoreConflict(err error) error {
	if apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err) {
		return nil
	}
	return err
}
