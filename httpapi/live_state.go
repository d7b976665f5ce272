package httpapi

import (
	"fmt"
	"slices"

	"github.com/parterre/parterre/actors"
	"github.com/parterre/parterre/actors/seatmap"
)

// A liveState is what the followers of a seat map (live.go) can be sent: the newest view, and the latest messages with
// changes. This file makes each state from the state before it, and picks the messages that a follower has missed.

// maxBytesBeyondMap is how far an event's retained messages may exceed the size of its seat states.
const maxBytesBeyondMap = 4 << 10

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

// next returns the state for a newer view, with one signal for each group of followers.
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
	next.dropOldMessages()
	return next
}

// dropOldMessages keeps only the newest messages that together are about as long as the whole map, which takes one byte
// per seat. A follower that is further behind gets the map. The state must not be published yet.
func (s *liveState) dropOldMessages() {
	length := 0
	for i, m := range slices.Backward(s.messages) {
		length += len(m.text)
		if length > s.view.Plan().Seats()+maxBytesBeyondMap {
			s.since = m.revision
			s.messages = s.messages[i+1:]
			return
		}
	}
}

// missedBy returns what a follower still needs, and marks it as sent: the missed messages, the whole map, or else a
// heartbeat.
func (s *liveState) missedBy(f *follower, event string) []byte {
	newest := s.view.Revision()
	if f.hasMap && f.revision >= newest { // it is up to date, or has come from a node that is further ahead
		return heartbeat
	}

	known := f.revision
	f.revision = newest
	if !f.hasMap || known < s.since {
		f.hasMap = true
		return encodeMap(event, s.view)
	}
	return s.messagesAfter(known)
}

// messagesAfter returns the messages for a follower at a revision, which must be from s.since to below the newest.
func (s *liveState) messagesAfter(revision uint64) []byte {
	first := len(s.messages) - 1
	for first > 0 && s.messages[first-1].revision > revision {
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
