package raftlog

import (
	"sync"
	"sync/atomic"
)

// watched holds a value, such as the current leader. One writer publishes it, and any goroutine can read it without a
// lock, or wait for its next change. At first it holds the zero value.
type watched[T any] struct {
	value    atomic.Pointer[T]
	mu       sync.Mutex // no other lock is taken while it is held
	onChange chan struct{}
}

func (w *watched[T]) current() (v T) {
	if stored := w.value.Load(); stored != nil {
		v = *stored
	}
	return v
}

// publish sets the value to v, and wakes all goroutines that wait for a change.
func (w *watched[T]) publish(v T) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.value.Store(&v)
	if w.onChange != nil {
		close(w.onChange)
		w.onChange = nil
	}
}

// changed returns a channel that is closed at the next change. Call it before current, so that no change is missed.
func (w *watched[T]) changed() <-chan struct{} {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.onChange == nil {
		w.onChange = make(chan struct{})
	}
	return w.onChange
}

// signal wakes the current or next receiver of c, which must have capacity 1.
func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
