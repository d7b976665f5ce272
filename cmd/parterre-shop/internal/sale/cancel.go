package sale

import (
	"cmp"
	"context"
	"database/sql"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/work"
	"github.com/parterre/parterre/httpapi/client"
)

// CancelEvent cancels an event in a user's name, and its orders after a delay. The refunds are scheduled first, so that
// a crash cannot lose them.
func (s *Sale) CancelEvent(ctx context.Context, core *client.Client, event string, delay time.Duration) error {
	now := time.Now()
	e, err := core.Event(ctx, event, client.Strong())
	if err != nil {
		return err
	}
	err = s.Store.Tx(func(tx *sql.Tx) error {
		if e.State != stateCancelled { // an earlier cancellation was taken back
			if err := KeepOrders(event, now)(tx); err != nil {
				return err
			}
		}
		return RefundEvent(event, now.Add(delay))(tx)
	})
	if err == nil {
		_, err = core.PatchEvent(ctx, event, client.Settings{State: stateCancelled})
	}
	return err
}

// Affected has the valid orders and tickets of an event, and the money that goes back if it is cancelled. Nothing goes
// back for the unpaid part of an invoice, or for money that a buyer's bank has taken back.
type Affected struct {
	Orders, Tickets int64
	ByItself        int64 // through the provider, or to gift cards
	AtTill, ByBank  int64 // by the hands of staff
	Elsewhere       int64 // the prices of what other sellers have sold
}

// Affected reads from the books what follows for buyers if an event is cancelled.
func (s *Sale) Affected(ctx context.Context, event string) (*Affected, error) {
	const paid = `(select cast(coalesce(sum(amount), 0) as bigint) from payments m where m.purchase = p.purchase`
	const query = `select sold.orders, sold.tickets, sold.price, p.purchase is not null, coalesce(p.bill, ''),
			coalesce(p.captured - p.refunded - p.charged_back, 0),
			` + paid + `), ` + paid + ` and means = $2), ` + paid + ` and means = $3),
			exists (select 1 from payments m join codes c on c.code = m.till
				where m.purchase = p.purchase and c.until > 0 and c.until <= $4)
		from (select o.reference, count(*) as orders, cast(sum(t.tickets) as bigint) as tickets,
				cast(sum(t.price + o.fees) as bigint) as price
			from (select order_id, count(*) as tickets, sum(price + fees) as price from tickets
				where event = $1 and cancelled_at is null group by order_id) t
			join orders o on o.event = $1 and o.order_id = t.order_id group by o.reference) sold
		left join purchases p on p.purchase = sold.reference`
	all := &Affected{}
	for scan := range s.Store.Rows(ctx, query, event, Gift, Bank, work.Now()) {
		var orders, tickets, price, byBank int64
		var isOurs bool
		var bill Bill
		var f funds
		err := scan(&orders, &tickets, &price, &isOurs, asJSON{&bill}, &f.provider, &f.outside, &f.gifts, &byBank,
			&f.hasEndedCard)
		if err != nil {
			return nil, err
		}
		if all.Orders, all.Tickets = all.Orders+orders, all.Tickets+tickets; !isOurs {
			all.Elsewhere += price
			continue
		}
		here, rest := bill.split(event)
		refund, giveBack, toGiftCard := f.beyond(rest)
		// A surplus that waits already is no effect of the cancellation. The first versions wrote no bills.
		oldRefund, oldGiveBack, oldToGiftCard := f.beyond(rest + cmp.Or(here, price))
		all.ByItself += refund - oldRefund + toGiftCard - oldToGiftCard
		byBank = min(giveBack-oldGiveBack, max(0, byBank))
		all.ByBank, all.AtTill = all.ByBank+byBank, all.AtTill+giveBack-oldGiveBack-byBank
	}
	return all, nil
}

// split returns what a bill charges for an event, and for all else.
func (b Bill) split(event string) (here, rest int64) {
	for i := range b {
		if l := &b[i]; l.Event == event {
			here += l.Quantity * l.Price
		} else {
			rest += l.Quantity * l.Price
		}
	}
	return here, rest
}
