package raftlog

import (
	"context"
	"sync"
	"sync/atomic"
)

// This file lets callers wait until this replica has applied the log up to an index (Group.WaitApplied). The goroutine
// that applies entries calls advance, which wakes them.

// maxApplyWaiters bounds the callers that wait for an index on one group.
const maxApplyWaiters = 65_536

// waiters holds the callers that wait until this replica has applied an index.
type waiters struct {
	count   atomic.Int32 // so that the apply goroutine need not lock while nobody waits
	mu      sync.Mutex
	waiting map[*waiter]struct{}
	ended   error // why no caller may wait any more
	stalled bool  // the disk hangs, so no caller may wait for now
}

type waiter struct {
	index uint64
	done  chan struct{}
	err   error
}

func newWaiters() *waiters { return &waiters{waiting: make(map[*waiter]struct{})} }

// wait returns once applied() has reached index. It returns ErrOverloaded if too many callers wait.
func (w *waiters) wait(ctx context.Context, index uint64, applied func() uint64) error {
	caller := &waiter{index: index, done: make(chan struct{})}

	w.mu.Lock()
	if w.ended != nil {
		defer w.mu.Unlock()
		return w.ended
	}
	if w.stalled {
		w.mu.Unlock()
		return ErrStalled
	}
	if len(w.waiting) >= maxApplyWaiters {
		w.mu.Unlock()
		return ErrOverloaded
	}
	w.waiting[caller] = struct{}{}
	w.count.Add(1)
	w.mu.Unlock()

	// Check after registering: if the index was applied before the waiter was in the map, nothing would wake it.
	if applied() >= index {
		w.forget(caller)
		return nil
	}

	select {
	case <-caller.done:
		return caller.err
	case <-ctx.Done():
		w.forget(caller)
		return ctx.Err()
	}
}

func (w *waiters) forget(caller *waiter) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if _, ok := w.waiting[caller]; ok {
		delete(w.waiting, caller)
		w.count.Add(-1)
	}
}

// advance wakes the waiters whose index is applied.
func (w *waiters) advance(applied uint64) {
	if w.count.Load() > 0 {
		w.wake(func(caller *waiter) bool { return caller.index <= applied }, nil)
	}
}

// end wakes all waiters and refuses new ones.
func (w *waiters) end(reason error) {
	w.mu.Lock()
	if w.ended == nil {
		w.ended = reason
	}
	w.mu.Unlock()

	w.wake(func(*waiter) bool { return true }, reason)
}

// wake ends the selected waits, with err as their result.
func (w *waiters) wake(selected func(*waiter) bool, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for caller := range w.waiting {
		if selected(caller) {
			caller.err = err
			close(caller.done)
			delete(w.waiting, caller)
			w.count.Add(-1)
		}
	}
}
