package httpapi

import (
	"context"
	"sync"
	"time"

	"github.com/parterre/parterre/actors"
	"github.com/parterre/parterre/actors/waitroom"
	"github.com/parterre/parterre/internal/guard"
)

// A waiting room may ask whether its visitors are still there, and a visitor's poll is the answer. This file collects
// these polls, and reports them to the room together, so that a crowd does not flood the log.

// attendance collects the visitors who have just polled here, for rooms that track presence. While one report is in
// flight, new visitors wait for the next, so a crowd costs a few log entries a second. No other lock is taken while mu
// is held.
type attendance struct {
	mu    sync.Mutex
	rooms map[roomRound][]waitroom.Visitor // a room is present while a report is in flight
}

// notePresent queues a visitor for the next report. If the queue is full, the visitor's next poll counts.
func (a *api) notePresent(room roomRound, visitor waitroom.Visitor) {
	present := &a.attendance
	present.mu.Lock()
	defer present.mu.Unlock()

	queued, reporting := present.rooms[room]
	if len(queued) < waitroom.MaxVisitors {
		present.rooms[room] = append(queued, visitor)
	}
	if !reporting {
		queueLoop.Go(func() { a.reportPresent(room) })
	}
}

// reportPresent reports queued visitors to a room until the queue is empty. A failed report is not retried, since the
// visitors poll again.
func (a *api) reportPresent(room roomRound) {
	for {
		time.Sleep(actors.ViewInterval) // wait for the next view, or the same visitors would be reported twice

		queued := a.attendance.takeQueued(room)
		if len(queued) == 0 {
			return
		}

		ctx, cancel := context.WithTimeout(context.Background(), a.limits.RequestTimeout)
		_ = guard.Task(a.logger, "reporting visitors").Call(func() {
			req := &waitroom.Request{Op: waitroom.OpPresent, Round: room.round, Visitors: queued}
			_, _ = a.submitRoom(ctx, room.roomName, req)
		})
		cancel()
	}
}

// takeQueued empties a room's queue, and returns its visitors. If there are none, it removes the room, so that
// notePresent starts reportPresent again.
func (present *attendance) takeQueued(room roomRound) []waitroom.Visitor {
	present.mu.Lock()
	defer present.mu.Unlock()

	queued := present.rooms[room]
	if len(queued) == 0 {
		delete(present.rooms, room)
		return nil
	}
	present.rooms[room] = nil // the key stays, so that notePresent starts no second loop
	return queued
}
