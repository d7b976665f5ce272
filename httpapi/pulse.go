package httpapi

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"github.com/parterre/parterre/actors"
	"github.com/parterre/parterre/httpapi/internal/pulse"
	"github.com/parterre/parterre/httpapi/internal/samples"
)

// The pulse is the live figures of a sale, which the organiser's dashboard (the "desk") shows. It has three sources:
// the replica (places, rooms), the journal of changes (curves of sales over time), and the samples that the nodes take
// (queues, refusals). This file gathers the figures, and pulse_encode.go writes them.

// defaultPulseStep is the time between two points of a curve, in seconds.
const defaultPulseStep = 10

// pulseAnswer has the figures of an event, or of a group's events.
type pulseAnswer struct {
	*pulse.Reading
	events  []pulseEvent
	sampled *samples.Reading // nil = the nodes take no samples of some event
	leader  string           // the node that leads the events' partition, which is the same for all; "" = none is known
	isGroup bool
}

// pulseEvent has the figures of one event.
type pulseEvent struct {
	*pulse.Sale
	key   string
	rooms []*actors.RoomView
}

// getPulse handles GET /v1/events/{event}/pulse.
func (a *api) getPulse(r *request) {
	q := a.pulseQuery(r, r.query("step", "after", "consistency", "min_revision"))
	// viewForRead follows consistency and min_revision itself. It is given the names of the other allowed parameters.
	e, v := a.viewForRead(r, "step", "after")
	if v == nil { // the request is refused
		return
	}

	q.Sources = []pulse.Source{{Event: e, View: v.View}}
	q.Partition = a.node.PartitionOf(e.Key())
	p, err := a.takePulse(r.Request.Context(), q)
	if err != nil {
		r.refuse(problemOfWait(e, err))
		return
	}

	r.Header("Cache-Control", "no-store")
	r.answer(http.StatusOK, func(w *writer) {
		w.BeginObject()
		p.encodeEvent(w, p.events[0])
		encodePulseCategories(w, &p.Sales[0])
		encodeAllotments(w, &r.who, p.Sales[0].View)
		p.encodeHistory(w)
		a.encodePulseCluster(w, p.leader)
		w.EndObject()
	})
}

// getGroupPulse handles GET /v1/groups/{group}/pulse.
func (a *api) getGroupPulse(r *request) {
	group := r.group()
	values := r.query("step", "after", "consistency")
	q := a.pulseQuery(r, values)
	strong := r.wantsStrong(values)
	if r.problem != nil {
		return
	}

	q.Partition = a.node.PartitionOf(group)
	r.setAge(a.node.Leaderless(q.Partition))
	q.Sources = a.eventsOnSale(r, group, strong)
	if r.problem != nil {
		return
	}

	p, err := a.takePulse(r.Request.Context(), q)
	if err != nil {
		r.refuse(groupNotRead(err))
		return
	}
	p.isGroup = true

	r.Header("Cache-Control", "no-store")
	r.answer(http.StatusOK, func(w *writer) {
		w.BeginObject()
		w.Text("group", group)
		encodePulseTotals(w, pulse.LastSellOut(p.Sales), p.events...)

		w.BeginArray("events")
		for _, e := range p.events {
			w.BeginObject()
			p.encodeEvent(w, e)
			w.EndObject()
		}
		w.EndArray()

		p.encodeHistory(w)
		a.encodePulseCluster(w, p.leader)
		w.EndObject()
	})
}

// groupNotRead returns the problem of a group whose events did not answer.
func groupNotRead(err error) *problem {
	if errors.Is(err, actors.ErrHalted) {
		return &problem{code: codeHalted}
	}
	return &problem{code: codeNoLeader, detail: "This node could not read all events of the group in time. Try again."}
}

// pulseQuery reads the parameters of a pulse. A node that has just started refuses, since it would show the past as the
// present.
func (a *api) pulseQuery(r *request, values url.Values) *pulse.Query {
	q := &pulse.Query{
		Step: defaultPulseStep, AfterMillis: r.moment(values, "after"),
		Fresh: values.Has("consistency") || values.Has("min_revision"),
	}

	if values.Has("step") {
		var err error
		q.Step, err = strconv.ParseInt(values.Get("step"), 10, 64)
		if err != nil || !slices.Contains(pulse.Steps[:], q.Step) {
			r.refuse(invalid("step", "must be 1, 10 or 60"))
		}
	}

	a.refuseUntilCaughtUp(r)
	return q
}

// eventsOnSale returns the events of a group that are on sale or paused, or refuses the request.
func (a *api) eventsOnSale(r *request, group string, strong bool) (sources []pulse.Source) {
	ctx, cancel := context.WithTimeout(r.Request.Context(), a.limits.RequestTimeout)
	defer cancel()
	if strong {
		if err := a.node.ReadBarrier(ctx, group); err != nil {
			r.refuse(problemOfError(err, timeoutNoLeader))
			return nil
		}
	}

	// The key of a group's event is the group's name, a colon and more. So this gets all events, from the first on.
	events := a.eventsFrom(group, group+":", math.MaxInt)
	for _, e := range events {
		e.View() // asks for a newer view, so that the waits below overlap
	}

	for _, e := range events {
		v := e.Recent(ctx)
		var err error
		if strong {
			v, err = e.Fresh(ctx)
		}
		switch {
		case errors.Is(err, actors.ErrGone): // a deleted event has left its group
		case err != nil:
			r.refuse(groupNotRead(err))
			return nil
		case v.Config().State.IsRunning():
			sources = append(sources, pulse.Source{Event: e, View: v.View})
		}
	}

	if len(sources) > samples.MaxEvents {
		const reason = "has %d events on sale, and a pulse sums at most %d: ask for single events"
		r.refuse(invalid("group", fmt.Sprintf(reason, len(sources), samples.MaxEvents)))
	}
	return sources
}

// takePulse gathers the figures of the query's events from the replica, the journal and the nodes' samples.
func (a *api) takePulse(ctx context.Context, q *pulse.Query) (*pulseAnswer, error) {
	ctx, cancel := context.WithTimeout(ctx, a.limits.RequestTimeout)
	defer cancel()

	var keys []string
	for _, s := range q.Sources {
		keys = append(keys, s.Event.Key())
	}
	// The node keeps histories of a limited number of events. Without room for these events, the pulse has no curves.
	followed := len(keys) > 0 && a.samples.Follow(keys...)
	if followed {
		q.Journal = a.node.Changes(q.Partition)
	}

	q.Clock = a.nodeMillis
	q.StaleMillis = a.node.Leaderless(q.Partition).Milliseconds()
	reading, err := a.pulses.Read(ctx, q)
	if err != nil {
		return nil, err
	}
	if reading.JournalErr != nil && a.warnings.shouldLog(warningKey{route: "pulse"}, a.now()) {
		a.logger.Warn("a pulse has no curves of sales", "partition", q.Partition, "error", reading.JournalErr)
	}

	p := &pulseAnswer{Reading: reading, leader: a.node.LeaderOf(q.Partition)}
	for i, s := range q.Sources {
		rooms := s.Event.Rooms()
		if q.Fresh {
			if rooms, err = s.Event.FreshRooms(ctx); err != nil {
				return nil, err
			}
		}
		p.events = append(p.events, pulseEvent{Sale: &reading.Sales[i], key: keys[i], rooms: rooms.All()})
	}

	if followed {
		s := reading.Series // the samples must cover the same times as the journal's curves
		p.sampled = a.samples.Read(ctx, samples.Window{From: s.From, Step: s.Step, Points: s.Points}, keys...)
	}
	return p, nil
}

// pulseMark is a notable moment on the curves, such as a change of price. It comes from the journal or the samples.
type pulseMark struct {
	atMillis    int64
	kind, event string
	details     func(*writer) // writes the fields that only this kind of mark has
}

// maxPulseMarks bounds the marks of an answer.
const maxPulseMarks = 512

// marks returns the newest marks, the oldest first.
func (p *pulseAnswer) marks() (marks []pulseMark) {
	for _, e := range p.events {
		for _, m := range e.Marks {
			details := func(w *writer) { encodeSaleMark(w, &m) }
			marks = append(marks, pulseMark{atMillis: m.AtMillis, kind: m.Type, event: e.key, details: details})
		}
	}
	if p.sampled != nil {
		for _, m := range p.sampled.Marks {
			details := func(w *writer) { encodeSampledMark(w, &m) }
			marks = append(marks, pulseMark{atMillis: m.AtMillis, kind: m.Type, event: m.Event, details: details})
		}
	}

	slices.SortStableFunc(marks, func(a, b pulseMark) int { return cmp.Compare(a.atMillis, b.atMillis) })
	return marks[max(0, len(marks)-maxPulseMarks):]
}
