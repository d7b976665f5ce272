package sale

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/httpapi/client"
)

// This file tells whether the shop still needs an event, before the event is deleted from the cluster. It also tells a
// deleted event from a new event with the same key.

// OpenEvents returns the events that a purchase, a case or a mail still needs, each with one reason.
func (s *Sale) OpenEvents(ctx context.Context) (map[string]string, error) {
	type matter struct{ purchase, event, why string }
	matters, err := store.All(s.Store.Rows(ctx, `
		select purchase, event, 'has an open item' from money_cases where settled_at = 0
		union all select purchase, event, 'has an unpaid invoice' from purchases where billing != '' and outstanding > 0
		union all select purchase, event, 'is under way' from purchases where due is not null
		union all select purchase, '', 'waits for an email' from mails where due is not null`),
		func(m *matter) []any { return []any{&m.purchase, &m.event, &m.why} })
	if err != nil {
		return nil, err
	}

	open := map[string]string{}
	for _, m := range matters {
		events, err := s.eventsAround(ctx, m.purchase)
		if err != nil {
			return nil, err
		}
		for _, event := range append(events, m.event) {
			open[event] = cmp.Or(open[event], "purchase "+m.purchase+" "+m.why)
		}
	}
	return open, nil
}

// eventsAround returns the events of a purchase, and of the purchase whose tickets it takes in exchange.
func (s *Sale) eventsAround(ctx context.Context, id string) ([]string, error) {
	p, err := s.Find(ctx, id)
	if errors.Is(err, ErrNotFound) { // a case may be about an unknown payment
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	if p.Request.Instead == "" { // it is no exchange; otherwise Instead is the ID of the old purchase
		return p.Events(), nil
	}

	old, err := s.Find(ctx, p.Request.Instead)
	if errors.Is(err, ErrNotFound) {
		return p.Events(), nil
	}
	if err != nil {
		return nil, err
	}
	return append(p.Events(), old.Events()...), nil
}

// WhyUnsettled returns why the money of an event's orders is not final; "" = it is. A bill is the stored list of what a
// purchase costs. Once the event is deleted, settling has only the bills to go by, so each bill must have exactly the
// tickets that are valid.
func (s *Sale) WhyUnsettled(ctx context.Context, event string) (string, error) {
	// The query returns one row for each purchase that has paid for orders of the event, with the price of its valid
	// tickets. All orders without a purchase share one row.
	for scan := range s.Store.Rows(ctx, `select min(o.order_id), coalesce(p.purchase, ''), coalesce(p.bill, ''),
		coalesce(p.sold_at > 0, false),
		coalesce(p.step in `+StepsWith(Finished)+` and p.owed = 0 and p.outstanding = 0, false),
		cast(coalesce(sum(t.price), 0) as bigint)
		from orders o left join purchases p on p.purchase = o.reference
		left join tickets t on t.event = o.event and t.order_id = o.order_id and t.cancelled_at is null
		where o.event = $1 group by p.purchase`, event) {
		var order, purchase string
		var bill Bill
		var isSold, isFinished bool
		var ticketsPrice int64
		if err := scan(&order, &purchase, asJSON{&bill}, &isSold, &isFinished, &ticketsPrice); err != nil {
			return "", err
		}

		var billedPrice int64
		if isSold {
			billedPrice = bill.priceOfPlacesAt(event)
		}

		switch {
		case purchase == "":
			return fmt.Sprintf("order %s was not sold by this shop, so its money is unknown", order), nil
		case !isFinished:
			return fmt.Sprintf("purchase %s is not settled", purchase), nil
		case billedPrice != ticketsPrice:
			return fmt.Sprintf("the bill of purchase %s does not agree with its tickets", purchase), nil
		}
	}
	return "", nil
}

// priceOfPlacesAt returns what a bill charges for the places of an event. Its other lines are fees, or a sum that
// stands for tickets which were lost before a recovery.
func (b Bill) priceOfPlacesAt(event string) (price int64) {
	for i := range b {
		l := &b[i]
		isPlace := l.Category != "" && l.Category != restoredSum && !l.Kept
		if isPlace && l.Event == event {
			price += l.Quantity * l.Price
		}
	}
	return price
}

// readOrder reads an order of a purchase from the cluster. If its event was deleted and a new event has that key, the
// error says that the event is unknown.
func (s *Sale) readOrder(ctx context.Context, p *Purchase, part Part) (*client.Order, error) {
	// The step Confirm has just got this order from the core.
	if o := p.justSold; o != nil && o.Event == part.Event && o.Order == part.Hold {
		p.justSold = nil // it is used only once, since the caller may change it
		return o, nil
	}

	o, err := s.Core.Order(ctx, part.Event, part.Hold)
	if client.CodeOf(err) != client.CodeUnknownOrder {
		return o, err
	}

	// The core knows no such order. That is normal for an unsold purchase. If that purchase is also less than a day
	// old, the shop does not check whether its event was deleted. So the many failed purchases of a rush cost no query.
	const keptAfterHold = 24 * time.Hour
	created := time.UnixMilli(p.Created)
	if p.SoldAt == 0 && time.Since(created) < keptAfterHold {
		return o, err
	}

	var wasDeleted bool
	queryErr := s.Store.QueryRowContext(ctx, `select exists (select 1 from changes
		where event = $1 and type = 'event.deleted' and at > $2)`, part.Event, created.UTC()).Scan(&wasDeleted)
	if queryErr != nil {
		return nil, queryErr
	}
	if wasDeleted {
		return nil, &client.Problem{Code: client.CodeUnknownEvent}
	}
	return nil, err
}
