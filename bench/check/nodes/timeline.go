package nodes

import (
	"github.com/parterre/parterre/bench/check/rules"
	"github.com/parterre/parterre/bench/history"
)

// ownership records that a reservation owned a seat, a table or some places in an area. Both intervals are in
// nanoseconds since the run's start; sureFrom > sureTo means that it was never sure.
type ownership struct {
	number, quantity uint32
	by               int32      // the reservation
	order            orderState // isOrder: surely sold while it lasts; mayBeOrder: held or sold
	possFrom, possTo int64
	sureFrom, sureTo int64
}

// possible reports whether the reservation may have owned the place at some moment of an interval.
func (o *ownership) possible(from, to int64) bool { return o.possFrom <= to && o.possTo >= from }

// sure reports whether the reservation surely owned the place during a whole interval.
func (o *ownership) sure(from, to int64) bool { return o.sureFrom <= from && o.sureTo >= to }

// within cuts an ownership to the time for which the place was part of the reservation.
func (o ownership) within(p *part) ownership {
	o.possTo, o.sureTo = min(o.possTo, p.possTo), min(o.sureTo, p.sureTo)
	return o
}

// times holds the times that follow from a reservation's later requests.
type times struct {
	possFrom, possTo int64
	sureFrom, sureTo int64
	extended         uint64 // revision of the extension that was decided last

	order                    orderState
	retake                   bool // one of its confirmations may have taken the places again
	soldCalled, soldReturned int64

	releaseReturned              int64 // acknowledged
	endCalled                    int64 // the first call of a release, regardless of its outcome
	capped                       int64 // the earliest deadline that an extension of unknown outcome can have set
	cancelCalled, cancelReturned int64
}

// part is some places of a reservation, between changes.
type part struct {
	ownership
	removed bool // given back
	doubted bool // possibly given back, by a request of unknown outcome
}

// certainty says what requests of unknown outcome may have done with a part.
type certainty uint8

const (
	surelyThere certainty = iota
	perhapsAdded
	perhapsRemoved
)

func (p *part) certainty() certainty {
	switch {
	case p.doubted:
		return perhapsRemoved
	case p.sureFrom == forever:
		return perhapsAdded
	}
	return surelyThere
}

// timeline computes the owners of each place over time.
type timeline struct {
	*reservations
	slack    int64 // how much clocks may differ
	requests []*request
	parts    []part
}

// timeline sorts ownerships and refusals by event; events without any are left out.
func (h *reservations) timeline(slack int64) (events []*event) {
	all := make([]*event, len(h.run.Events))
	for i := range all {
		all[i] = &event{reservations: h, event: uint32(i), chart: h.run.ChartOf(uint32(i))}
	}
	t := &timeline{reservations: h, slack: slack}
	for i := range h.all {
		r := &h.all[i]
		e := all[r.event]
		e.owned = t.append(e.owned, int32(i))
		if !r.done && r.wanted > 0 {
			e.open = append(e.open, openRequest{r.called, r.wanted})
		}
		if r.order >= isOrder {
			h.result.Orders++
		}
		if r.order == cancelled {
			h.result.Cancelled++
		}
		for _, p := range h.in(r.left) {
			h.result.Places += int64(p.Quantity)
		}
	}
	for _, r := range h.refusals {
		all[r.event].refusals = append(all[r.event].refusals, r)
	}
	for _, e := range all {
		if len(e.owned)+len(e.refusals)+len(e.open) > 0 {
			e.sort()
			events = append(events, e)
		}
	}
	return events
}

// append appends a reservation's ownerships to list, and stores its final state in the reservation.
func (t *timeline) append(list []ownership, number int32) []ownership {
	r := &t.all[number]
	t.requests = t.requestsOf(r, t.requests)
	l := t.times(r)
	t.split(r)
	r.order, r.endCalled = l.order, min(l.endCalled, l.cancelCalled)
	r.ends = l.releaseReturned != forever && l.order == noOrder
	t.noteOrder(r, &l)
	for i := range t.parts {
		list = l.append(list, number, &t.parts[i])
	}
	return list
}

// times reads the requests.
func (t *timeline) times(r *reservation) times {
	l := times{
		possFrom: r.called, possTo: t.latest(r.deadline), sureFrom: r.returned, sureTo: t.earliest(r.deadline), soldCalled: forever,
		soldReturned: forever, releaseReturned: forever, endCalled: forever, capped: forever, cancelCalled: forever, cancelReturned: forever,
	}
	if !r.done {
		l.sureFrom, l.sureTo, l.possTo = forever, -1, forever
	}
	if r.sale {
		l.order, l.soldCalled, l.soldReturned = isOrder, r.called, r.returned
		if !r.done {
			l.order = mayBeOrder
		}
	}
	for _, q := range t.requests {
		t.note(&l, q)
	}
	l.sureTo = min(l.sureTo, l.capped, l.endCalled)
	if l.order == mayBeOrder && l.releaseReturned != forever {
		l.order = noOrder // a released hold was not an order
	}
	return l
}

// earliest returns the time until which a hold surely lives. latest returns the time until which it may live.
func (t *timeline) earliest(deadline int64) int64 {
	if deadline == forever {
		return forever
	}
	return deadline - t.slack
}

func (t *timeline) latest(deadline int64) int64 {
	if deadline == forever {
		return forever
	}
	return deadline + rules.ExpiryGrace + t.slack
}

// note takes in one request.
func (t *timeline) note(l *times, q *request) {
	switch q.kind {
	case history.KindExtend:
		if !q.done { // the new deadline may be earlier than the old one
			l.capped, l.possTo = min(l.capped, t.earliest(q.called+q.ttl)), forever
			return
		}
		l.possTo = max(l.possTo, t.latest(q.deadline))
		if q.revision == 0 { // the last extension is unknown
			l.sureTo = min(l.sureTo, t.earliest(q.deadline))
		} else if q.revision > l.extended {
			l.sureTo, l.extended = t.earliest(q.deadline), q.revision
		}
	case history.KindRelease:
		l.endCalled = min(l.endCalled, q.called)
		if q.done {
			l.releaseReturned = min(l.releaseReturned, q.returned)
		}
	case history.KindConfirm:
		l.retake = l.retake || q.retake
		l.soldCalled = min(l.soldCalled, q.called)
		if q.done {
			l.order, l.soldReturned = isOrder, min(l.soldReturned, q.returned)
		} else {
			l.order = max(l.order, mayBeOrder)
		}
	case history.KindCancel:
		if q.partly() {
			return
		}
		l.cancelCalled = min(l.cancelCalled, q.called)
		if q.done {
			l.cancelReturned = min(l.cancelReturned, q.returned)
		}
	}
}

// append appends the ownership of one part: one, or two if the reservation may have lost its places before it was sold.
func (l *times) append(list []ownership, number int32, p *part) []ownership {
	o := ownership{
		number: p.number, quantity: p.quantity, by: number, order: l.order, possFrom: max(l.possFrom, p.possFrom),
		possTo: min(l.possTo, l.releaseReturned), sureFrom: max(l.sureFrom, p.sureFrom), sureTo: l.sureTo,
	}
	if l.order == noOrder {
		return append(list, o.within(p))
	}
	if l.order == isOrder && l.retake {
		held := o
		held.order = noOrder
		held.possTo = min(held.possTo, l.cancelReturned)
		held.sureTo = min(held.sureTo, l.cancelCalled, l.soldReturned-1) // places of an area must not be counted twice
		list = append(list, held.within(p))
		o.possFrom, o.sureFrom = max(l.soldCalled, p.possFrom), max(l.soldReturned, p.sureFrom)
	}
	o.possTo = l.cancelReturned
	if l.order == isOrder {
		o.sureTo = forever
	}
	o.sureTo = min(o.sureTo, l.cancelCalled)
	return append(list, o.within(p))
}

// split finds which places the reservation had, between which changes and cancellations of single tickets.
func (t *timeline) split(r *reservation) {
	t.parts = t.parts[:0]
	for _, p := range t.in(r.places) {
		t.add(p, 0, 0)
	}
	for _, q := range t.requests {
		if !q.partly() {
			continue
		}
		for _, p := range t.in(q.taken) {
			t.remove(p, q)
		}
		for _, p := range t.in(q.added) {
			if q.done {
				t.add(p, q.called, q.returned)
			} else {
				t.add(p, q.called, forever)
			}
		}
	}
}

func (t *timeline) add(p history.Place, called, returned int64) {
	t.parts = append(t.parts, part{ownership: ownership{
		number: p.Number, quantity: p.Quantity, possFrom: called, sureFrom: returned, possTo: forever, sureTo: forever,
	}})
}

// remove ends the part that has a place, or some places of an area. Parts that are surely there come first. A
// request of unknown outcome may have added nothing, or may have removed other tickets of the same area: a history does
// not say which were given back.
func (t *timeline) remove(place history.Place, q *request) {
	for _, wanted := range []certainty{surelyThere, perhapsAdded, perhapsRemoved} {
		for i := 0; i < len(t.parts) && place.Quantity > 0; i++ {
			if p := &t.parts[i]; p.number != place.Number || p.removed || p.certainty() != wanted {
				continue
			}
			if rest := t.parts[i]; rest.quantity > place.Quantity { // the others go on in a part of their own
				t.parts[i].quantity = place.Quantity
				rest.quantity -= place.Quantity
				t.parts = append(t.parts, rest)
			}
			p := &t.parts[i]
			place.Quantity -= p.quantity
			p.sureTo = min(p.sureTo, q.called)
			if q.done {
				p.removed, p.possTo = true, q.returned
			} else {
				p.doubted = true
			}
		}
	}
}

// noteOrder records the final state that an order must show.
func (t *timeline) noteOrder(r *reservation, l *times) {
	if l.order != isOrder {
		return
	}
	for _, q := range t.requests {
		r.leftUnknown = r.leftUnknown || !q.done && (q.kind == history.KindCancel || q.partly())
	}
	var left []history.Place
	for _, p := range t.parts {
		if !p.removed && p.sureFrom != forever {
			left = append(left, history.Place{Number: p.number, Quantity: p.quantity})
		}
	}
	if l.cancelReturned != forever || len(left) == 0 {
		r.order = cancelled
	} else {
		r.left = t.keep(left)
	}
}
