package ticket

import (
	"context"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

// Ended is a ticket that an order no longer has.
type Ended struct {
	Ticket
	Why       string // the core's reason
	At        time.Time
	Successor string // the purchase that it was exchanged for; "" = it has ended otherwise
	// IsCancelled says that it has ended with its event or an unpaid invoice, and was not returned.
	IsCancelled bool
	// Revived has the names that it once had, and that valid tickets of the order have now, with the same codes. Only the
	// core's order tells.
	Revived []string
	// MayBeRevived says that a valid ticket has its name now, and that it may have ended in another seat.
	MayBeRevived bool
}

// EndedOf returns the tickets that an order has lost, without those that only got new codes. If core is nil, it reads
// the shop's copy, and leaves the prices out.
func (m *Maker) EndedOf(ctx context.Context, o *Order, core *client.Client) (all []Ended, _ error) {
	successors, err := m.Sale.ExchangedFor(ctx, o.Purchase)
	if err != nil {
		return nil, err
	}
	calledOff, err := m.Sale.CalledOff(ctx, o.Purchase)
	if err != nil {
		return nil, err
	}
	for _, part := range o.Parts() {
		read, err := m.readOwned(ctx, o, part, core)
		if err != nil {
			return nil, err
		}
		removed := read.Removed
		if len(removed) == 0 {
			continue
		}
		since, err := m.Sale.CancelledSince(ctx, part.Event)
		if err != nil {
			return nil, err
		}
		doubtful := sale.DoubtfulNames(read)
		for i := range removed {
			if r := &removed[i]; !o.IsReissued(part.Event, r.Order) {
				t := o.ticketAt(part.Event, &r.Place)
				// A ticket has no note before it is settled, or if an earlier release has ended it.
				isCancelled := slices.Contains(calledOff, r.Ticket) ||
					t.Of.IsCancelled() && r.At.UnixMilli() >= since || o.Billing == sale.Lapsed && len(calledOff) == 0
				all = append(all, Ended{
					Ticket: t, Why: r.Why, At: r.At, Successor: successors[r.Ticket],
					IsCancelled: isCancelled && r.Why == sale.WhyCancelled,
					Revived:     sale.RevivedNames(read, i), MayBeRevived: doubtful[r.Ticket],
				})
			}
		}
	}
	return all, nil
}

// readOwned returns one of the core's orders, or an empty order unless the purchase owns it.
func (m *Maker) readOwned(
	ctx context.Context, of *Order, part sale.Part, core *client.Client,
) (o *client.Order, err error) {
	if part.Hold == "" {
		return &client.Order{}, nil
	}
	if core != nil {
		o, err = core.Order(ctx, part.Event, part.Hold)
	}
	if core == nil || client.CodeOf(err) == client.CodeUnknownEvent {
		o, err = m.Sale.CopyOf(ctx, of.Purchase, part)
	}
	if client.CodeOf(err) == client.CodeUnknownOrder { // it was not sold
		return &client.Order{}, nil
	}
	if err != nil {
		return &client.Order{}, err
	}
	if !of.Owns(o) {
		return &client.Order{}, nil
	}
	return o, nil
}

// ticketAt returns a place of the order as a ticket without a code.
func (o *Order) ticketAt(event string, p *client.Place) Ticket {
	t := Ticket{Of: o.EventOf(event), Ticket: sale.Ticket{
		Event: event, Name: p.Ticket, Place: p.Seat + p.Table + p.Area, Category: p.Category, Type: p.Type, Price: p.Price,
	}}
	if p.Area != "" {
		t.Kind = "area"
	}
	o.name(&t)
	return t
}

// HasLostTickets reports whether an order has fewer tickets than were sold with it.
func (o *Order) HasLostTickets() bool {
	sold := 0
	for _, l := range o.Lines {
		sold += l.Count() * len(l.Parts())
	}
	return o.SoldAt > 0 && len(o.Tickets)+len(o.Past)+len(o.Donations) < max(sold, len(o.Request.Take))
}

// Fate returns a word for what has become of an ended ticket; "" = it lives on in another seat.
func (o *Order) Fate(t *Ended) string {
	switch {
	case t.Why == sale.WhyChanged:
		return ""
	case t.Successor != "":
		return o.T("ended_exchanged")
	case t.Why == sale.WhyPassedOn:
		return o.T("ended_passed")
	case t.IsCancelled:
		return o.T("ended_cancelled")
	}
	return o.T("ended_returned")
}

// NameNewSeat returns the performance and the place of another order's ticket; "" = its event is unknown.
func (m *Maker) NameNewSeat(ctx context.Context, o *Order, t sale.Ticket) (string, error) {
	e, err := m.Catalog.EventOrDeleted(ctx, t.Event)
	if client.CodeOf(err) == client.CodeUnknownEvent {
		return "", nil
	}
	if err != nil {
		return "", err
	}
	e.Chart = e.NamedIn(o.Lang)
	when := o.TitleAndDay(e)
	if e.StartsAt != nil {
		when += ", " + o.TimeOfDay(e.StartsAt)
	}
	return when + " · " + o.PlaceName(e, t.Place, t.Kind == "area"), nil
}
