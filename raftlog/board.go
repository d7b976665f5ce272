package raftlog

import (
	"sync"
	"sync/atomic"
)

// board holds a value, such as the current leader, like a notice board: one writer publishes it, and any goroutine can
// read it without a lock, or wait for its next change. The zero board holds the zero value.
type board[T any] struct {
	value   atomic.Pointer[T]
	mu      sync.Mutex // no other lock is taken while it is held
	changed chan struct{}
}

func (b *board[T]) current() (v T) {
	if shown := b.value.Load(); shown != nil {
		v = *shown
	}
	return v
}

// publish sets the value to v, and wakes all goroutines that wait for a change.
func (b *board[T]) publish(v T) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.value.Store(&v)
	if b.changed != nil {
		close(b.changed)
		b.changed = nil
	}
}

// next returns a channel that is closed at the next change. Call it before current, so that no change is missed.
func (b *board[T]) next() <-chan struct{} {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.changed == nil {
		b.changed = make(chan struct{})
	}
	return b.changed
}

// signal wakes the current or next receiver of c, which must have capacity 1.
func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
