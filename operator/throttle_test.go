package operator

import (
	"testing"
	"time"

	"github.com/armature-go/armature/component"
)

func TestThrottleDelayGrowsWithJitter(t *testing.T) {
	const asked = 7 * time.Second
	throttled := component.Result{Reports: []component.Report{{}, {ThrottledFor: asked}}}
	var state ownerState
	now, firstDelays := time.Unix(1, 0), map[time.Duration]bool{}
	for range 5 {
		for i, least := range []time.Duration{asked, asked, 2 * asked, 4 * asked, 8 * asked, 16 * asked, 32 * asked, maxThrottleDelay, maxThrottleDelay} {
			delay := state.nextThrottleDelay(throttled, now)
			if delay < least || delay > least+least/5 {
				t.Fatalf("delay %d is %s, want %s and at most a fifth more", i, delay, least)
			}
			if now = now.Add(least); i == 0 {
				firstDelays[delay] = true
			}
		}
		if delay := state.nextThrottleDelay(component.Result{}, now); delay != 0 {
			t.Fatalf("a pass that is not throttled waits %s", delay)
		}
	}
	if len(firstDelays) == 1 {
		t.Error("the delays have no jitter")
	}
}
