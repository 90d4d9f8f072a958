// Package shard decides which replica of an operator reconciles an owner.
//
// A hash of its name puts each owner into one of [Count] shards, and each shard has a Lease. Replicas
// acquire the leases that are free. A replica that holds too few asks for those of others, which hand
// them over once their running passes have ended.
package shard

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"strconv"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/armature-go/armature/object"
)

// Count is the number of shards. Replicas of different versions run together during an update, so
// neither it nor [Of] may ever change.
const Count = 12

// Of returns the shard of an owner.
func Of(owner types.NamespacedName) int {
	sum := sha256.Sum256([]byte(owner.String()))
	return int(binary.BigEndian.Uint32(sum[:]) % Count)
}

// LeaseName returns the name of a shard's lease, given that of the lease for leader election.
func LeaseName(leaderLease string, shard int) string {
	return object.Name(validation.DNS1123SubdomainMaxLength, leaderLease+"-shard-"+strconv.Itoa(shard))
}

// Term is one uninterrupted period in which this replica holds a shard.
type Term struct {
	ctx    context.Context //nolint:containedctx // the life of the term
	cancel context.CancelFunc
	expiry *time.Timer // cancels the term unless the lease is renewed

	mu       sync.Mutex
	passes   int
	draining bool
}

// BeginPass returns a context that is canceled if the lease is lost, and a function to call after the
// pass. That function is nil if no pass may begin, because the term is nil, over or about to end.
func (t *Term) BeginPass(ctx context.Context) (_ context.Context, end func()) {
	if t == nil {
		return ctx, nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.draining || t.ctx.Err() != nil {
		return ctx, nil
	}
	t.passes++
	ctx, cancel := context.WithCancel(ctx)
	stop := context.AfterFunc(t.ctx, cancel)
	return ctx, func() {
		stop()
		cancel()
		t.mu.Lock()
		defer t.mu.Unlock()
		t.passes--
	}
}

// drain lets no further pass begin. If none is running, it ends the term and returns true.
func (t *Term) drain() bool {
	if t == nil {
		return true
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.draining = true
	if t.passes == 0 {
		t.cancel()
	}
	return t.passes == 0
}

func (t *Term) isEnding() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.draining || t.ctx.Err() != nil
}
