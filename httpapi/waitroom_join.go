package httpapi

import (
	"context"
	"slices"
	"sync"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/actors/waitroom"
	"github.com/parterre/parterre/internal/guard"
)

// This file keeps a crowd in a waiting room from flooding the log. A visitor who joins needs a number in one of the
// room's lanes (queues). The node collects joins, and asks the log for a block of numbers at once (joiners).

// maxRecentJoins is how many joins with an idempotency key this node remembers, so that a retry gets the same join.
const maxRecentJoins = 65_536

// queueLoop starts the goroutines that empty the queues of joins and of attendance. A panic in such a loop ends the
// program, for the reason in the text. A panic while one block or report is submitted is caught separately.
var queueLoop = guard.Process("a queue would stay locked, or keep its visitors for ever")

// joiners holds the pending joins at this node. The log issues numbers in blocks. While a lane's block is in flight,
// new joins wait for the next block, so a rush of any size costs a few log entries a second.
//
// No other lock is taken while mu is held. A join's result is written before its done is closed, and never after.
type joiners struct {
	mu     sync.Mutex
	queues map[laneKey][]*join // joins that wait for the next block; a lane is present while a block is in flight
	recent map[seatmap.Key]*join
	order  []seatmap.Key // a ring of the keys in recent; the oldest is at index next
	next   int
}

// laneKey names one lane of one room.
type laneKey struct {
	roomRound
	lane uint8
}

// join is one visitor who asks for a number.
type join struct {
	queue  laneKey
	buyer  uint64
	origin waitroom.Origin
	done   chan struct{}

	// These are the result.
	number  uint64
	millis  int64    // when the log gave the number
	problem *problem // why it has got no number, or nil
}

// hasOrigin reports whether the join counts towards the room's limit per address. origin.Request is 0 if the node knew
// of no such limit.
func (j *join) hasOrigin() bool { return j.origin.Request != 0 }

// isNamed reports whether the room must know who joins: it has a buyer, or counts for an address. For all other joins,
// the log's entry says only how many they are.
func (j *join) isNamed() bool { return j.buyer != 0 || j.hasOrigin() }

// hasFailed reports whether the join has ended without a number. Its key may then be used again.
func (j *join) hasFailed() bool {
	select {
	case <-j.done:
		return j.problem != nil
	default:
		return false
	}
}

// queueJoin adds a join to the next block, and returns it. keyed means that the caller has sent an idempotency key. For
// a retry with that key it returns the earlier join instead, or a problem if lane or buyer differ.
func (a *api) queueJoin(j *join, key seatmap.Key, keyed bool) (*join, *problem) {
	joins := &a.joiners
	joins.mu.Lock()
	defer joins.mu.Unlock()

	if keyed {
		switch known := joins.recent[key]; {
		case known == nil:
			joins.remember(key, j)
		case known.hasFailed():
			joins.recent[key] = j
		case known.queue != j.queue || known.buyer != j.buyer:
			return nil, &problem{code: seatmap.CodeIdempotencyMismatch.String()}
		default:
			return known, nil
		}
	}

	waiting, inFlight := joins.queues[j.queue]
	// The list needs no limit of its own. Each join is a request, and the node admits at most Limits.RoomJoins of them.
	joins.queues[j.queue] = append(waiting, j)
	if !inFlight {
		queueLoop.Go(func() { a.giveNumbers(j.queue) })
	}
	return j, nil
}

// remember stores a join by its key, and evicts the oldest. The caller holds mu.
func (joins *joiners) remember(key seatmap.Key, j *join) {
	if len(joins.order) < maxRecentJoins {
		joins.order = append(joins.order, key)
	} else {
		delete(joins.recent, joins.order[joins.next])
		joins.order[joins.next] = key
		joins.next = (joins.next + 1) % maxRecentJoins
	}
	joins.recent[key] = j
}

// giveNumbers reserves blocks until no join is waiting.
func (a *api) giveNumbers(key laneKey) {
	for {
		block := a.joiners.takeBlock(key)
		if len(block) == 0 {
			return
		}
		a.giveBlock(key, block)
	}
}

// takeBlock takes the next block of joins out of a lane's queue. If no join waits, it removes the queue, so that the
// next join starts giveNumbers again.
func (joins *joiners) takeBlock(key laneKey) []*join {
	joins.mu.Lock()
	defer joins.mu.Unlock()

	waiting := joins.queues[key]
	n := min(len(waiting), waitroom.MaxJoin)
	// Anonymous joins are only a count in the log's entry. Named ones are listed, so fewer fit into a block.
	if slices.ContainsFunc(waiting[:n], (*join).isNamed) {
		n = min(n, waitroom.MaxVisitors)
	}
	if n == 0 {
		delete(joins.queues, key)
		return nil
	}

	joins.queues[key] = waiting[n:]
	return waiting[:n:n]
}

// giveBlock answers every join of a block, with a number or a problem.
func (a *api) giveBlock(key laneKey, block []*join) {
	refusal := &problem{code: codeInternal} // stays after a panic
	_ = guard.Task(a.logger, "numbering visitors").Call(func() { refusal = a.numberBlock(key, block) })
	for _, j := range block {
		j.problem = refusal
		if j.number == waitroom.NoNumber { // the room has refused this join alone
			j.problem = &problem{code: codeAddressLimit}
		}
		close(j.done)
	}
}

// numberBlock reserves a block of numbers in the log, and assigns them in order of arrival.
func (a *api) numberBlock(key laneKey, block []*join) *problem {
	// Use no request's context, so that one cancelled request does not fail the others.
	ctx, cancel := context.WithTimeout(context.Background(), a.limits.RequestTimeout)
	defer cancel()

	result, refusal := a.decideRoomUnkeyed(ctx, key.roomName, a.joinRequest(key, block))
	if refusal != nil {
		return refusal
	}

	for i, j := range block {
		// Numbers are consecutive, unless the room has answered with one for each visitor.
		j.millis = result.NowMillis
		j.number = result.Room.First + uint64(i)
		if i < len(result.Room.Numbers) {
			j.number = result.Room.Numbers[i]
		}
	}
	return nil
}

// joinRequest returns the room's operation that asks for the numbers of a block.
func (a *api) joinRequest(key laneKey, block []*join) *waitroom.Request {
	req := &waitroom.Request{Op: waitroom.OpJoin, Round: key.round, Lane: key.lane, Count: uint32(len(block))}
	if slices.ContainsFunc(block, (*join).isNamed) {
		for _, j := range block {
			req.Visitors = append(req.Visitors, waitroom.Visitor{Buyer: j.buyer})
		}
		// Permits fails while the cluster's feature level does not allow a list of visitors.
		if a.node.Permits(&command.Command{Kind: command.KindRoom, Event: key.event, Room: req}) != nil {
			req.Visitors = nil // during an upgrade each join gets a number of its own
		}
	}
	if slices.ContainsFunc(block, (*join).hasOrigin) {
		for _, j := range block {
			req.Origins = append(req.Origins, j.origin)
		}
	}
	return req
}
