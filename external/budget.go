package external

import (
	"maps"
	"sync"
	"time"
)

// maxSessions is how many sessions may use a server at once. Each sends one request at a time.
const maxSessions = 4

// budgets is shared by all controllers of the process, because they share the servers.
var budgets = budgetTable{sessions: map[string]int{}, pausedUntil: map[string]time.Time{}}

// budgetTable limits the load on each server, by its URL.
type budgetTable struct {
	mu          sync.Mutex
	sessions    map[string]int
	pausedUntil map[string]time.Time
}

// tryAcquire takes a slot. It never waits: a slow server would soon hold every worker.
func (b *budgetTable) tryAcquire(url string) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.sessions[url] == maxSessions {
		return false
	}
	b.sessions[url]++
	return true
}

func (b *budgetTable) release(url string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.sessions[url]--; b.sessions[url] == 0 {
		delete(b.sessions, url)
	}
}

// pause stops all requests to a server for a while.
func (b *budgetTable) pause(url string, now time.Time, d time.Duration) {
	b.mu.Lock()
	defer b.mu.Unlock()
	maps.DeleteFunc(b.pausedUntil, func(_ string, until time.Time) bool { return until.Before(now) })
	if until := now.Add(d); until.After(b.pausedUntil[url]) {
		b.pausedUntil[url] = until
	}
}

func (b *budgetTable) remainingPause(url string, now time.Time) time.Duration {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.pausedUntil[url].Sub(now)
}
