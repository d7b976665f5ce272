package httpapi

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/parterre/parterre/actors"
	"github.com/parterre/parterre/actors/ops"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/internal/guard"
)

// A follower is a client that gets the changes of a seat map as server-sent events. All followers of a map share one
// liveMap. Its goroutine (runLive) publishes immutable liveStates, and each follower's goroutine (sendLive) writes from
// the newest state what its client still lacks.

const (
	liveRoute       = "/v1/events/:event/live"
	headerLastEvent = "Last-Event-ID"
	// minLivePause is the shortest time between two messages about a seat map. Each follower at the node adds
	// livePausePerFollower, so that the cost of writing does not grow with the crowd.
	minLivePause         = 100 * time.Millisecond
	livePausePerFollower = minLivePause / 500
	// lateFactor multiplies the delay in waking the followers, to give the next pause. A delay means that the processors
	// are busy, and holds have priority.
	lateFactor = 10
	// maxLivePause limits the pause.
	maxLivePause = 5 * time.Second
	// followersAtOnce is how many followers are woken together, so that holds do not wait behind a whole crowd.
	followersAtOnce = 64
	// maxBytesBeyondMap is how far an event's retained messages may exceed the size of its seat states.
	maxBytesBeyondMap = 4 << 10
)

// liveMaps holds the seat maps that have followers at this node.
type liveMaps struct {
	mu      sync.Mutex
	byEvent map[string]*liveMap // by liveMap.key
}

// liveMap is an event whose seat map is followed. One goroutine compares its views and encodes each difference once for
// all followers. It ends with the last follower, or when the event is no longer available.
type liveMap struct {
	event      string
	allotments []string // from which its followers may take places; nil = open ones
	state      atomic.Pointer[liveState]
	ctx        context.Context // ends with the goroutine
	cancel     context.CancelFunc
	followers  int // guarded by liveMaps
}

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
	err := out.write(reconnectDelay())

	checked := a.now()
	for err == nil {
		state := m.state.Load()
		messages := state.missedBy(&f, m.event)
		messages = state.withPrices(messages, &f)
		err = out.write(messages)
		if err != nil {
			break
		}

		if !a.awaitChange(r, m, state) || !a.mayFollow(r, m, &checked) {
			break
		}
		if r.seesOnlyOnSale() && !slices.Equal(a.readAllotments(r, m.state.Load().view), m.allotments) {
			break // a sale has begun: the client reconnects and gets the whole map
		}
	}

	if a.isDraining() {
		_ = out.write([]byte("event: draining\ndata: {}\n\n")) // the client is gone if this fails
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

// follow registers a follower of an event. The messages start from the first follower's view.
func (a *api) follow(event string, allotments []string, view *actors.View) *liveMap {
	a.liveMaps.mu.Lock()
	defer a.liveMaps.mu.Unlock()

	m := &liveMap{event: event, allotments: allotments}
	if followed := a.liveMaps.byEvent[m.key()]; followed != nil {
		m = followed
	} else {
		m.ctx, m.cancel = context.WithCancel(context.Background())
		view = shownTo(view, allotments)
		m.state.Store(&liveState{view: view, since: view.Revision(), versions: firstPrices, changed: makeSignals(1)})
		a.liveMaps.byEvent[m.key()] = m
		guard.Task(a.logger, "following the seat map of "+event).Go(func() { a.runLive(m) })
	}

	m.followers++
	return m
}

func (a *api) unfollow(m *liveMap) {
	a.liveMaps.mu.Lock()
	defer a.liveMaps.mu.Unlock()
	m.followers--
	if m.followers == 0 {
		a.liveMaps.forget(m)
	}
}

// forget ends a live map. The next follower of the event begins another one. The caller holds mu.
func (l *liveMaps) forget(m *liveMap) {
	if l.byEvent[m.key()] == m { // a newer map may have taken its place
		delete(l.byEvent, m.key())
	}
	m.cancel()
}

// runLive polls for changes until there are no followers, or the event is halted, deleted, or restored to an earlier
// revision.
func (a *api) runLive(m *liveMap) {
	defer a.endLive(m)

	publishedAt := time.Now()
	var wakeDelay time.Duration // how much longer than planned the last waking took
	for m.ctx.Err() == nil {
		// The pause grows with the number of all followers at this node, and when the processors are busy.
		followers := int(a.classes[classLive].slotsInUse.Load())
		pause := max(minLivePause, time.Duration(followers)*livePausePerFollower)
		pause = max(pause, min(lateFactor*wakeDelay, maxLivePause))

		state := m.state.Load()
		view, err := a.newestView(m)
		if err != nil {
			return
		}
		if view.Revision() < state.view.Revision() {
			return
		}

		// A new state with the same revision makes the followers send a heartbeat.
		if view.Revision() > state.view.Revision() || time.Since(publishedAt) >= a.limits.StreamKeepAlive {
			publishedAt = time.Now()
			groups := 1 + followers/followersAtOnce
			m.state.Store(state.next(shownTo(view, m.allotments), groups))
			m.wake(state.changed, pause)
			wakeDelay = time.Since(publishedAt) - pause
		} else {
			m.sleep(pause)
		}
	}
}

// endLive ends a live map when its goroutine exits, also after a panic.
func (a *api) endLive(m *liveMap) {
	a.liveMaps.mu.Lock()
	defer a.liveMaps.mu.Unlock()
	a.liveMaps.forget(m)
}

// key identifies the event and allotments that the followers see.
func (m *liveMap) key() string { return cacheKey(m.event, m.allotments) }

// newestView returns a current view, or an older one if the event's actor is too busy. It fails if there will be no
// newer view.
func (a *api) newestView(m *liveMap) (*actors.View, error) {
	e, found := a.node.Event(m.event)
	if !found {
		return nil, actors.ErrGone
	}

	ctx, cancel := context.WithTimeout(m.ctx, a.limits.RevisionWait)
	defer cancel()
	view, err := e.Fresh(ctx)
	if errors.Is(err, context.DeadlineExceeded) {
		return e.Latest(), nil
	}
	return view, err
}

// wake signals the followers in groups, spread over the pause.
func (m *liveMap) wake(signals []chan struct{}, pause time.Duration) {
	for _, signal := range signals {
		close(signal)
		m.sleep(pause / time.Duration(len(signals)))
	}
}

func (m *liveMap) sleep(pause time.Duration) {
	select {
	case <-m.ctx.Done():
	case <-time.After(pause):
	}
}

// liveState is the immutable data that a seat map's followers can be sent.
type liveState struct {
	view     *actors.View
	messages []liveMessage // the last ones that led to the view
	since    uint64        // the revision before the first of them
	versions priceVersions
	changed  []chan struct{} // each is closed for one group of followers when there is a newer state
}

// liveMessage is one encoded message with the changes of a seat map.
type liveMessage struct {
	revision uint64 // the revision that a follower has after this message
	text     []byte
}

func makeSignals(n int) []chan struct{} {
	signals := make([]chan struct{}, n)
	for i := range signals {
		signals[i] = make(chan struct{})
	}
	return signals
}

// next returns the state for a newer view, with one signal for each group of followers. It keeps the latest messages,
// as long as they are smaller than the whole map, which takes about one byte per seat.
func (s *liveState) next(view *actors.View, signals int) *liveState {
	next := &liveState{view: view, messages: s.messages, since: s.since, changed: makeSignals(signals)}
	next.versions = s.versions.after(s.view, view)

	if view.Revision() == s.view.Revision() {
		return next
	}
	if view.Plan().Hash() != s.view.Plan().Hash() { // the event was moved: everybody needs the whole map
		next.since = view.Revision()
		next.messages = nil
		return next
	}

	next.messages = append(next.messages, liveMessage{revision: view.Revision(), text: encodeChanges(s.view, view)})

	// Drop the oldest messages. For a follower that far behind, the whole map is shorter.
	length := 0
	for i, m := range slices.Backward(next.messages) {
		length += len(m.text)
		if length > view.Plan().Seats()+maxBytesBeyondMap {
			next.since = m.revision
			next.messages = next.messages[i+1:]
			break
		}
	}
	return next
}

// missedBy returns what a follower still needs, and marks it as sent: the missed messages, the whole map, or else a
// heartbeat.
func (s *liveState) missedBy(f *follower, event string) []byte {
	before := *f
	newest := s.view.Revision()
	switch {
	case before.hasMap && before.revision >= newest: // it is up to date, or has come from a node that is further ahead
		return heartbeat
	case !before.hasMap || before.revision < s.since:
		f.hasMap = true
		f.revision = newest
		return encodeMap(event, s.view)
	}

	f.revision = newest
	// Find the oldest message that the follower has missed. There is one, since its revision is below the newest.
	first := len(s.messages) - 1
	for first > 0 && s.messages[first-1].revision > before.revision {
		first--
	}

	text := s.messages[first].text // shared by all followers that missed only one message
	for _, m := range s.messages[first+1:] {
		text = append(text, m.text...)
	}
	return text
}

// encodeMap returns the message with the whole map, as in GET /v1/events/{event}/seats.
func encodeMap(event string, v *actors.View) []byte {
	return v.Encoding("live", func(v *actors.View) []byte {
		w := &writer{}
		encodeSeats(w, event, v)
		return encodeMessage("event: map\n", v.Revision(), w.Bytes)
	}).Plain
}

// encodeMessage returns a server-sent event whose id is the revision. eventLine is the whole line that names its type,
// such as "event: map\n". A message with changes has no such line.
func encodeMessage(eventLine string, revision uint64, data []byte) []byte {
	text := fmt.Appendf(nil, "%sid: %d\ndata: %s\n\n", eventLine, revision, data)
	return slices.Clip(text) // followers share it, so an append must copy
}

// encodeChanges returns the message that updates one view's map to another's. It has only the new states.
func encodeChanges(from, to *actors.View) []byte {
	// Seats are listed by their new status. The numbers after the last seat belong to tables that are sold whole.
	var seats [seatmap.StatusBlocked + 1][]uint32
	var tables []uint32
	to.Changes(from.View, func(number uint32, s seatmap.Status) {
		if int(number) < to.Plan().Seats() {
			seats[s] = append(seats[s], number)
		} else {
			tables = append(tables, number)
		}
	})

	w := &writer{}
	w.BeginObject()
	w.Revision(to.Revision())

	w.ObjectField("states")
	for status, numbers := range seats {
		if len(numbers) > 0 {
			w.Integers(string(seatmap.Status(status).Letter()), numbers)
		}
	}
	w.EndObject()

	w.BeginArray("tables")
	for _, slot := range tables {
		encodeTable(w, to, slot)
	}
	w.EndArray()

	encodeChangedAreas(w, from, to)
	w.EndObject()
	return encodeMessage("" /* eventLine */, to.Revision(), w.Bytes)
}

func encodeChangedAreas(w *writer, from, to *actors.View) {
	w.BeginArray("areas")
	for i := range to.Plan().Areas() {
		if to.AreaState(i) != from.AreaState(i) {
			encodeArea(w, to, i)
		}
	}
	w.EndArray()
}
