package httpapi

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"github.com/parterre/parterre/actors/ops"
)

// A follower is a client that gets the changes of a seat map as server-sent events. This file serves one follower. All
// followers of a map share one liveMap (live_map.go), which publishes immutable liveStates (live_state.go). The
// follower's goroutine writes from the newest state what its client still lacks.

const (
	liveRoute       = "/v1/events/:event/live"
	headerLastEvent = "Last-Event-ID"
)

// getLive handles GET /v1/events/{event}/live: what changes in a seat map, as server-sent events.
func (a *api) getLive(r *request) {
	event := r.event()
	f := r.parseFollower()
	a.checkEventStream(r)
	if r.problem != nil {
		return
	}

	_, view, p := a.waitForView(r.Request.Context(), event, freshness{revision: f.revision})
	if p != nil && p.code == codeNotReached { // the event was restored from a backup, so the client's map is void
		f.hasMap = false
		p = nil
	}
	if p != nil {
		r.refuse(p)
		return
	}

	allotments := a.readAllotments(r, view)
	if r.problem != nil {
		return
	}
	// A buyer with several allotments sees only those that are on sale. That depends on the time, so the client's map
	// may be out of date although its revision is not.
	if r.seesOnlyOnSale() {
		f.hasMap = false
	}

	m := a.follow(event, allotments, view)
	defer a.unfollow(m)
	a.sendLive(r, m, f)
}

// follower is a client that follows a seat map.
type follower struct {
	hasMap   bool          // it has the whole seat map, and needs only changes
	revision uint64        // of that map
	versions priceVersions // of the prices that it was sent
}

// parseFollower reads the revision that the client has, from the parameter "after" or the header Last-Event-ID. The
// header wins, since a browser that reconnects sends the last message's id there, but repeats its original URL.
func (r *request) parseFollower() (f follower) {
	values := r.query("after", paramAllotments) // the arguments are the parameters that this route knows
	name := "after"
	text := values.Get(name)
	if last := r.GetHeader(headerLastEvent); last != "" {
		name = headerLastEvent
		text = last
	} else if !values.Has(name) {
		return f
	}

	revision, err := strconv.ParseUint(text, 10, 63)
	if err != nil {
		r.refuse(invalid(name, "must be a revision: a whole number of at least 0"))
	}
	return follower{hasMap: true, revision: revision}
}

// sendLive sends messages until the client disconnects or loses permission, the node drains, or the event is gone.
func (a *api) sendLive(r *request, m *liveMap, f follower) {
	out := a.streamEvents(r)
	if err := out.write(reconnectDelay()); err == nil {
		a.sendLiveMessages(r, m, &f, out)
	}

	if a.isDraining() {
		_ = out.write([]byte("event: draining\ndata: {}\n\n")) // the client is gone if this fails
	}
}

// sendLiveMessages writes what the follower lacks, and does so again after each change, until the stream must end.
func (a *api) sendLiveMessages(r *request, m *liveMap, f *follower, out *eventStream) {
	checkedAt := a.now()
	for {
		state := m.state.Load()
		messages := state.missedBy(f, m.event)
		messages = state.withPrices(messages, f)
		if err := out.write(messages); err != nil {
			return
		}

		if !a.awaitChange(r, m, state) || !a.mayFollow(r, m, &checkedAt) {
			return
		}
		if r.seesOnlyOnSale() && !slices.Equal(a.readAllotments(r, m.state.Load().view), m.allotments) {
			return // a sale has begun: the client reconnects and gets the whole map
		}
	}
}

// awaitChange waits for a state newer than state. It returns false if the client will get no more.
func (a *api) awaitChange(r *request, m *liveMap, state *liveState) bool {
	select {
	case <-state.changed[rand.IntN(len(state.changed))]: // a random choice spreads the followers over the groups
		return true
	case <-r.Request.Context().Done():
	case <-m.ctx.Done():
	case <-a.draining:
	}
	return false
}

// reconnectDelay returns a random retry delay, so that clients do not all reconnect at once.
func reconnectDelay() []byte { return fmt.Appendf(nil, "retry: %d\n\n", 1_000+rand.IntN(4_000)) }

// mayFollow periodically rechecks a follower, since keys are revoked and tokens expire. It also returns false on a node
// that has been cut off for that period, so that the client reconnects to another node.
func (a *api) mayFollow(r *request, m *liveMap, checked *time.Time) bool {
	now := a.now()
	if now.Sub(*checked) < a.limits.StreamKeepAlive {
		return true
	}
	*checked = now

	who := a.identify(r.Context)
	needed := need{route: liveRoute, role: ops.Reader, traits: forBuyers | forPartners, event: m.event}
	return a.node.Leaderless(a.node.PartitionOf(m.event)) < a.limits.StreamKeepAlive &&
		a.authorize(&who, needed) == nil &&
		a.allowAllotments(&who, liveRoute, m.allotments, who.maySee) == nil
}
