package httpapi

import (
	"context"
	"math"
	"net/http"
	"net/url"
	"strings"

	"github.com/parterre/parterre/actors"
	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
)

// This file lists the orders or holds of a whole group of events, such as tour:bern and tour:basel. The list goes
// through the events in the order of their keys. A page continues at the position in the parameter "after": "bern:<id>"
// is after that order or hold of tour:bern, and "bern:" is at the beginning of that event.

// eventsPerPage bounds the events that one page looks through.
const eventsPerPage = command.MaxGroupEvents

// listOfGroup makes the handler of GET /v1/groups/{group}/orders or /holds.
func (a *api) listOfGroup(kind *listKind) func(*request) {
	return func(r *request) {
		values := r.query(kind.parameters...)

		name := r.cutEventFromAfter(values)
		q := r.listQuery(values, kind)

		if wantsCSV(r.Request) {
			all, _ := a.findInGroup(r, q, name, math.MaxInt) // a file has all events, and no next page
			a.sendCSV(r, kind, all...)
			return
		}

		// preparePage raises q.Limit to one more than the page's length. The extra result shows that there is a next
		// page.
		limit := r.preparePage(q)
		all, next := a.findInGroup(r, q, name, eventsPerPage)

		// The page counts against the node's limit on the bytes of answers, until it is sent.
		budget := a.newPageBudget()
		defer budget.close()
		r.answer(http.StatusOK, func(w *writer) {
			w.BeginObject()
			// encodePage names its last entry if more results were found than the page takes.
			if event, last := kind.encodePage(w, limit, budget, all...); event != "" {
				next = nameInGroup(event) + ":" + last.String()
			}
			w.TextOrNull("next", next)
			w.EndObject()
			a.reserveWholePage(r, budget, len(w.Bytes))
		})
	}
}

// cutEventFromAfter takes the event's name out of the parameter "after", and returns it. Only the id is left in values,
// as listQuery expects it.
func (r *request) cutEventFromAfter(values url.Values) (name string) {
	name, id, hasColon := strings.Cut(values.Get("after"), ":")
	if values.Has("after") && !hasColon {
		r.refuse(invalid("after", afterReason))
	}

	values.Del("after")
	if id != "" {
		values.Set("after", id)
	}
	return name
}

// nameInGroup returns an event's key without its group: "bern" for "tour:bern".
func nameInGroup(event string) string {
	_, name, _ := strings.Cut(event, ":")
	return name
}

// findInGroup runs the query on a group's events from the named one on, until it has q.Limit results. If it has looked
// through maxEvents events before that, next is the position to continue at.
func (a *api) findInGroup(r *request, q *seatmap.Query, name string, maxEvents int) (all []*listMatches, next string) {
	group := r.group()
	if r.problem != nil {
		return nil, ""
	}

	ctx, cancel := context.WithTimeout(r.Request.Context(), a.limits.RequestTimeout)
	defer cancel()
	if err := a.node.ReadBarrier(ctx, group); err != nil { // a group's events share its partition
		r.refuse(a.failed(err, timeoutNoLeader, "a list failed"))
		return nil, ""
	}

	first := group + ":" + name
	after := q.After
	limited := q.Limit > 0
	for looked, e := range a.eventsFrom(group, first, maxEvents) {
		if looked == maxEvents {
			return all, nameInGroup(e.Key()) + ":"
		}

		// The position's id belongs to the first event. Later events are listed from their beginning.
		q.After = (seatmap.ID{})
		if e.Key() == first {
			q.After = after
		}
		f := r.findIn(ctx, e, q)
		if f == nil { // findIn has refused the request
			return nil, ""
		}
		if len(f.numbers) > 0 {
			all = append(all, f)
		}

		if limited {
			q.Limit -= len(f.numbers)
			if q.Limit == 0 {
				break
			}
		}
	}
	return all, ""
}

// eventsFrom returns a group's events, beginning with the key first. It returns more than count events if there are
// that many, so that the caller can tell where to continue.
func (a *api) eventsFrom(group, first string, count int) (events []*actors.Event) {
	if e, found := a.node.Event(first); found {
		events = append(events, e)
	}

	for after := first; len(events) <= count; after = events[len(events)-1].Key() {
		more := a.eventsOf(group, after, eventsPerPage+1)
		if len(more) == 0 {
			break
		}
		events = append(events, more...)
	}
	return events
}

// eventsOf returns up to limit events of a group whose keys come after a key. The group "" has all events.
func (a *api) eventsOf(group, after string, limit int) []*actors.Event {
	if group == "" {
		return a.node.Events(after, limit)
	}

	// Events are sorted by key, so a group's events are adjacent.
	events := a.node.Events(max(after, group+":"), limit)
	for i, e := range events {
		if !strings.HasPrefix(e.Key(), group+":") {
			return events[:i]
		}
	}
	return events
}
