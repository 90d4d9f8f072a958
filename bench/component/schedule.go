package main

import "sync"

// schedule says when each plane of a table measures. The speed of a shared machine changes within a minute,
// so that contenders which ran one after another could not be compared.
type schedule interface {
	enter() // before a plane starts
	wait()  // before each measurement
	leave() // after the plane has stopped
}

// turnLock lets the planes measure in turns.
type turnLock chan struct{}

func (t turnLock) enter() { t <- struct{}{} }
func (t turnLock) leave() { <-t }

func (t turnLock) wait() {
	t.leave()
	t.enter()
}

// barrier lets the planes measure at the same time: wait returns once all have called it, or have left.
type barrier struct {
	mu      sync.Mutex
	planes  int
	waiting int
	open    chan struct{} // closed to let the waiting ones go
}

func newBarrier(planes int) *barrier { return &barrier{planes: planes, open: make(chan struct{})} }

func (*barrier) enter() {}

func (b *barrier) leave() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.planes--
	b.openIfAllWait()
}

func (b *barrier) wait() {
	b.mu.Lock()
	open := b.open
	b.waiting++
	b.openIfAllWait()
	b.mu.Unlock()
	<-open
}

func (b *barrier) openIfAllWait() {
	if b.waiting == b.planes {
		close(b.open)
		b.waiting, b.open = 0, make(chan struct{})
	}
}
