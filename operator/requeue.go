package operator

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/armature-go/armature/component"
)

// runInBackground implements [component.Env.Go].
func (p *pass) runInBackground(task func(context.Context)) {
	r, name := p.reconciler, p.name
	go func() {
		defer func() {
			if cause := recover(); cause != nil { // its value may hold secrets
				ctrl.Log.Error(fmt.Errorf("panic with a %T", cause), "a background task of a driver panicked", "owner", name)
			}
			r.changes.countChange(name)
			r.watches.enqueue([]types.NamespacedName{name})
		}()
		task(r.watches.ctx)
	}()
}

// maxThrottleDelay bounds the growth of the delay while the API server throttles.
const maxThrottleDelay = 5 * time.Minute

// nextThrottleDelay returns how long to wait after a pass that the API server has throttled, and 0
// after any other: at least what the server asks for, and as long as the throttling has lasted, so
// that it doubles. Jitter keeps owners from returning together.
func (s *ownerState) nextThrottleDelay(res component.Result, now time.Time) time.Duration {
	var asked time.Duration
	for _, rep := range res.Reports {
		asked = max(asked, rep.ThrottledFor)
	}
	if asked == 0 {
		s.throttledSince = time.Time{}
		return 0
	}
	if s.throttledSince.IsZero() {
		s.throttledSince = now
	}
	delay := max(asked, min(now.Sub(s.throttledSince), maxThrottleDelay))
	delay += rand.N(delay/5 + 1)
	s.throttledUntil = now.Add(delay)
	return delay
}

// throttledFor returns how long a throttled owner still has to wait, whatever its watches show.
func (r *reconciler) throttledFor(name types.NamespacedName) time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	if state := r.owners[name]; state != nil && !state.throttledSince.IsZero() {
		return state.throttledUntil.Sub(r.env.Now())
	}
	return 0
}
