package replay

import (
	"encoding/json"
	"strconv"
	"strings"
	"time"

	"github.com/parterre/parterre/bench/history"
	"github.com/parterre/parterre/bench/trace"
	"github.com/parterre/parterre/bench/wire"
	"github.com/parterre/parterre/httpapi/client"
)

// read records an answer in the operation and reports whether it is final. An unreadable answer is not.
func (t *task) read(e *Event, a *wire.Answer, now int64) bool {
	if e.ledger != nil {
		return t.readTarget(e, a, now)
	}
	o := &t.seen
	if t.op == opMap || t.op == opMapAgain {
		return t.readMap(e, a, now)
	}

	if a.Revision != 0 {
		o.Revision = a.Revision
	}
	if a.Replayed {
		o.Flags |= history.FlagReplayed
	}

	done, err := o.AnsweredWith(e.venue.chart, a.Status, a.Body, now)
	if err != nil {
		return false
	}
	return done
}

// readMap keeps the view that a shopper was shown.
func (t *task) readMap(e *Event, a *wire.Answer, now int64) bool {
	o := &t.seen
	o.Revision = a.Revision
	switch a.Status {
	case 200:
		shown, err := e.maps.of(a)
		if err != nil {
			o.Broke(now)
			return false
		}
		t.shopper.mu.Lock()
		t.shopper.saw(t.record.Device, shown)
		t.shopper.mu.Unlock()
		return o.Answered(a.Status, history.CodeNone, now)
	case 304:
		t.shopper.mu.Lock()
		if same := t.shopper.shownTo(t.record.Device); same != nil {
			t.shopper.saw(t.record.Device, same)
		}
		t.shopper.mu.Unlock()
		done := o.Answered(a.Status, history.CodeNone, now)
		o.Outcome = history.Done // the shopper's cached map is current
		return done
	}
	done, _ := o.AnsweredWith(e.venue.chart, a.Status, a.Body, now) // only a body of 2xx can be unreadable
	return done
}

// settle updates the shopper's slot after a decided action. The caller holds the shopper's lock.
func (t *task) settle(e *Event, a *wire.Answer, now int64) {
	o, slot := &t.seen, t.shopper.slot(t.record.Slot)
	ok := o.Outcome == history.Done
	switch t.op {
	case opHold, opBest, opSale:
		if !ok || o.ID.IsZero() {
			return
		}
		slot.Slot, slot.id, slot.visit = t.shopper.Grant(now+int64(e.HoldTTL)), o.ID, t.visit
		slot.grantedBy, slot.tickets = t.number, slot.tickets[:0]
		if t.op == opSale {
			slot.ordered(o, a.Body)
		}
	case opConfirm:
		if ok {
			slot.ordered(o, a.Body)
		}
	case opExtend:
		if ok {
			slot.Until = now + int64(e.seconds(t.record.Seconds))*int64(time.Second)
		}
	case opRelease:
		if ok {
			slot.State = trace.SlotOver
		}
	case opCancel:
		if ok && o.State == history.StateCancelled {
			slot.State = trace.SlotOver
		}
	}
	if o.Code == history.CodeHoldExpired || o.Code == history.CodeHoldReleased {
		slot.State = trace.SlotOver
	}
}

// ordered notes that the slot is an order, and the numbers of its tickets.
func (s *slot) ordered(o *history.Op, body []byte) {
	var order client.Order
	_ = json.Unmarshal(body, &order) // the operation was read from it before
	s.State, s.tickets = trace.SlotOrdered, s.tickets[:0]
	for i, p := range order.Places {
		if i < len(o.Given) {
			_, text, _ := strings.Cut(p.Ticket, "-")
			number, _ := strconv.ParseUint(text, 10, 32) // a ticket without a number is refused when it is cancelled
			s.tickets = append(s.tickets, ticket{number: uint32(number), place: o.Given[i].Number})
		}
	}
}

// endingOf classifies an attempt that got an answer.
func endingOf(status int, done bool) ending {
	switch {
	case done:
		return decided
	case status == 429:
		return turnedAway
	}
	return unavailable
}
