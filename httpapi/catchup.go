package httpapi

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/parterre/parterre/actors"
)

// This file lets a request wait until this node has caught up with the leader, for example before it calls an event
// unknown. It uses a read barrier, which is an entry that the node sends through the log: once the node has applied it,
// the node has also applied everything that was decided before.

const (
	// catchUpTimeout bounds a shared read barrier. After a failure, requests fail at once for the same time, so that a
	// batch does not wait once for each of its operations.
	catchUpTimeout = time.Second
	// catchUpInterval is the least time between the beginnings of two shared barriers of a partition.
	catchUpInterval = 10 * time.Millisecond
)

// sharedBarrier lets any number of requests share the read barriers of a partition. Each barrier is an entry in the
// log.
type sharedBarrier struct {
	lastSuccess atomic.Pointer[time.Time] // when the last successful barrier began

	mu          sync.Mutex // held during a barrier; guards lastFailure
	lastFailure time.Time  // when a barrier last failed
}

// covers reports whether the last successful barrier began after a moment.
func (b *sharedBarrier) covers(moment time.Time) bool {
	lastSuccess := b.lastSuccess.Load()
	return lastSuccess != nil && lastSuccess.After(moment)
}

// pass reports whether a barrier that began after a moment has succeeded. It sends one if necessary.
func (b *sharedBarrier) pass(moment time.Time, send func(context.Context) error) bool {
	if b.covers(moment) {
		return true
	}

	b.mu.Lock()
	defer b.mu.Unlock()
	switch lastSuccess := b.lastSuccess.Load(); {
	case b.covers(moment): // another request's barrier succeeded while this request waited for the lock
		return true
	case time.Since(b.lastFailure) < catchUpTimeout:
		return false
	case lastSuccess != nil: // keep the least interval; a negative time does not sleep
		time.Sleep(catchUpInterval - time.Since(*lastSuccess))
	}

	// A barrier vouches only for decisions from before its beginning, so that is the time to store.
	began := time.Now()
	ctx, cancel := context.WithTimeout(context.Background(), catchUpTimeout)
	defer cancel()
	if err := send(ctx); err != nil {
		b.lastFailure = time.Now()
		return false
	}

	b.lastSuccess.Store(&began)
	return true
}

// eventAsOf returns an event after this node has applied all that its partition had decided at a moment.
func (a *api) eventAsOf(moment time.Time, event string) (*actors.Event, *problem) {
	stored, _ := a.barriers.LoadOrStore(a.node.PartitionOf(event), new(sharedBarrier))
	barrier, _ := stored.(*sharedBarrier)
	if !barrier.pass(moment, func(ctx context.Context) error { return a.node.ReadBarrier(ctx, event) }) {
		return nil, &problem{code: codeNoLeader, detail: "This node has not caught up with the event yet. Ask again."}
	}

	if e, found := a.node.Event(event); found {
		return e, nil
	}
	return nil, &problem{code: codeUnknownEvent}
}

// findEvent returns an event. If this node does not know it, the node catches up first.
func (a *api) findEvent(event string) (*actors.Event, *problem) {
	if e, found := a.node.Event(event); found {
		return e, nil
	}
	return a.eventAsOf(time.Now(), event)
}
