package httpapi

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/parterre/parterre/actors"
	"github.com/parterre/parterre/internal/guard"
)

// All followers of a seat map (live.go) share one liveMap. This file creates and ends these maps, and has their
// goroutine. It polls the event for a newer view, publishes a liveState for it, and wakes the followers in groups.

const (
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

// key identifies the event and allotments that the followers see.
func (m *liveMap) key() string { return cacheKey(m.event, m.allotments) }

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
		followers := int(a.classes[classLive].slotsInUse.Load()) // of all maps at this node
		pause := livePause(followers, wakeDelay)

		state := m.state.Load()
		view, err := a.newestView(m)
		if err != nil {
			return
		}
		if view.Revision() < state.view.Revision() {
			return
		}

		isUnchanged := view.Revision() == state.view.Revision()
		if isUnchanged && time.Since(publishedAt) < a.limits.StreamKeepAlive {
			m.sleep(pause)
			continue
		}

		// A new state with the same revision makes the followers send a heartbeat.
		publishedAt = time.Now()
		groups := 1 + followers/followersAtOnce
		m.state.Store(state.next(shownTo(view, m.allotments), groups))
		m.wake(state.changed, pause)
		wakeDelay = time.Since(publishedAt) - pause
	}
}

// livePause returns the time between two polls. It grows with the followers, and when the processors are busy.
func livePause(followers int, wakeDelay time.Duration) time.Duration {
	forCrowd := time.Duration(followers) * livePausePerFollower
	forLoad := min(lateFactor*wakeDelay, maxLivePause)
	return max(minLivePause, forCrowd, forLoad)
}

// endLive ends a live map when its goroutine exits, also after a panic.
func (a *api) endLive(m *liveMap) {
	a.liveMaps.mu.Lock()
	defer a.liveMaps.mu.Unlock()
	a.liveMaps.forget(m)
}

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
