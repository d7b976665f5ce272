package ticket

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// CanReturn reports whether its buyer can still return a ticket.
func (t *Ticket) CanReturn() bool { return isAhead(t.ReturnUntil) }

// CanExchange reports whether its buyer can still exchange a ticket.
func (t *Ticket) CanExchange() bool { return isAhead(t.ExchangeUntil) }

// IsOpened reports whether the own deadline of a ticket's date still runs. A season's ticket can then be returned alone.
func (t *Ticket) IsOpened() bool { return isAhead(OwnDeadline(t.Of)) }

// MayReturn reports whether a buyer can still exchange all of some tickets. It is a part of [sale.Ticketing].
func (m *Maker) MayReturn(ctx context.Context, p *sale.Purchase, tickets []sale.Ticket) (bool, error) {
	o := &Order{Purchase: p, Words: m.Words(p.Language)}
	isLate := func(t sale.Ticket) bool {
		return o.events[t.Event].IsBound || !isAhead(m.deadline(o, p.LineOf(t.Name), o.events[t.Event]))
	}
	err := m.readEvents(ctx, o)
	return err == nil && !slices.ContainsFunc(tickets, isLate), err
}

// MayMoveEvening works like MayReturn, for tickets with a subscription's price.
func (m *Maker) MayMoveEvening(ctx context.Context, p *sale.Purchase, tickets []sale.Ticket) (bool, error) {
	o := &Order{Purchase: p, Words: m.Words(p.Language)}
	isLate := func(t sale.Ticket) bool { return !isAhead(m.exchangeDeadline(o, t)) }
	err := m.readEvents(ctx, o)
	return err == nil && !slices.ContainsFunc(tickets, isLate), err
}

// exchangeDeadline returns until when a buyer can exchange a ticket; nil = never. A subscription's evening has the
// deadline of its own date, wherever it was paid.
func (m *Maker) exchangeDeadline(o *Order, t sale.Ticket) *time.Time {
	l, e := o.LineOf(t.Name), o.events[t.Event]
	switch {
	case e.IsBound, o.Request.PaidBy != "":
		return nil
	case l.IsEvening(t):
		return m.laterDeadline(e, e)
	}
	return m.deadline(o, l, e)
}

func isAhead(at *time.Time) bool { return at != nil && time.Now().Before(*at) }

// ReturnUntil returns the next deadline for returning tickets of an order, and whether there is one.
func (m *Maker) ReturnUntil(o *Order) (until *time.Time, can bool) {
	if o.SoldAt == 0 && o.Request.HasEvenings { // only its line knows whether it keeps a subscription's price
		until = m.deadline(o, o.Lines[0], o.Event)
	} else if o.SoldAt == 0 {
		until = m.deadline(o, &sale.Line{}, o.Event)
	}
	for i := range o.Tickets {
		if t := &o.Tickets[i]; t.CanReturn() && (until == nil || t.ReturnUntil.Before(*until)) {
			until = t.ReturnUntil
		}
	}
	return until, isAhead(until)
}

// ReturnLineUntil returns until when the tickets of a cart's line could be returned; nil = they could not.
func (m *Maker) ReturnLineUntil(o *Order, l *sale.Line) *time.Time {
	if until := m.deadline(o, l, o.EventOf(l.Event)); isAhead(until) {
		return until
	}
	return nil
}

// HasOnlyDeadline reports whether a deadline is true for all tickets of an order.
func (o *Order) HasOnlyDeadline(until *time.Time) bool {
	return !slices.ContainsFunc(o.Tickets, func(t Ticket) bool { return !t.CanReturn() || !t.ReturnUntil.Equal(*until) })
}

// OtherDeadlines returns a sentence to follow a deadline that is not true for all tickets, or "".
func (o *Order) OtherDeadlines(until *time.Time) string {
	if o.HasOnlyDeadline(until) {
		return ""
	}
	return " " + o.T("other_deadlines")
}

// deadline returns until when a line's tickets for an event can be returned; nil = never. Gifts cannot be returned,
// since another person paid, and tickets from the till are returned there. An add-on has the deadline of the order's
// event. A season has the shop's deadline for its first date, but a date's own deadline counts for that date alone.
func (m *Maker) deadline(o *Order, l *sale.Line, e *catalog.Event) *time.Time {
	if o.Payer != "" || o.Payment == sale.AtTill || o.Request.PaidBy != "" {
		return nil
	}
	if l.IsFromSeason() { // it is a part of a subscription, which cannot be returned whole any more
		return nil
	}
	if e.IsGoods() || e.Kind.IsNoEvent() {
		e = cmp.Or(o.events[l.With], o.Event)
	}
	first := e
	if l.IsSeason() {
		first = o.events[l.Event]
	}
	for _, part := range l.Season.Others { // a date that was moved may have changed their order
		if other := o.events[part.Event]; other != nil && first.StartsAt != nil && ByDate(other, first) < 0 {
			first = other
		}
	}
	return m.laterDeadline(first, e)
}

// laterDeadline returns the shop's deadline for one event, or the own deadline of another if that is later.
func (m *Maker) laterDeadline(first, e *catalog.Event) *time.Time {
	own := OwnDeadline(e)
	if first.StartsAt == nil || m.Returns == 0 {
		return own
	}
	if usual := beforeDoors(first, first.StartsAt.Add(-m.Returns)); own == nil || usual.After(*own) {
		return usual
	}
	return own
}

// OwnDeadline returns until when staff have opened returns for an event; nil = they have not.
func OwnDeadline(e *catalog.Event) *time.Time {
	if e.ReturnsUntil == 0 {
		return nil
	}
	return beforeDoors(e, e.InZone(e.ReturnsUntil))
}

// beforeDoors returns a time, or when an event's doors open if that is earlier: an offline gate may let a guest in.
func beforeDoors(e *catalog.Event, last time.Time) *time.Time {
	for _, at := range []*time.Time{e.StartsAt, e.DoorsOpenAt} {
		if at != nil && at.Before(last) {
			last = *at
		}
	}
	return &last
}
