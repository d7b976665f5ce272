package staff

import (
	"context"
	"database/sql"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
	"github.com/parterre/parterre/httpapi/client"
)

// affected counts the orders and tickets of an event.
type affected struct {
	All  orderSum
	Here orderSum // paid in this shop, which gives the money back itself
}

// orderSum is a number of orders and tickets, and what was paid for them in minor units.
type orderSum struct{ Orders, Tickets, Money int64 }

func (v *Visit) affected(ctx context.Context, event string) (*affected, error) {
	const query = `select
			case when exists (select 1 from purchases p where p.purchase = o.reference
				and p.payment not in ('till', 'invoice')) then 1 else 0 end as here,
			count(*), cast(sum(t.tickets) as bigint), cast(sum(t.amount + o.fees) as bigint)
		from orders o join (
			select order_id, count(*) as tickets, sum(price + fees) as amount from tickets
			where event = $1 and cancelled_at is null group by order_id
		) t on t.order_id = o.order_id where o.event = $1 group by here`
	found := &affected{}
	for scan := range v.store().Rows(ctx, query, event) {
		var here bool
		var sum orderSum
		if err := scan(&here, &sum.Orders, &sum.Tickets, &sum.Money); err != nil {
			return nil, err
		}
		if here {
			found.Here = sum
		}
		found.All.Orders += sum.Orders
		found.All.Tickets += sum.Tickets
		found.All.Money += sum.Money
	}
	return found, nil
}

// Elsewhere returns the amount that was paid outside the shop, for example at a till.
func (a *affected) Elsewhere() int64 { return a.All.Money - a.Here.Money }

// cancelPage says what follows for buyers before an event is cancelled, and how far it is afterwards.
type cancelPage struct {
	*catalog.Event
	Buyers *affected
	Extras []*catalog.Event // that are for the same evening, and go on
}

func (v *Visit) showCancel(e *catalog.Event) (err error) {
	p := &cancelPage{Event: e}
	if p.Buyers, err = v.affected(v.R.Context(), e.Key()); err != nil {
		return err
	}
	if p.Extras, err = v.Catalog.Extras(v.R.Context(), e); err != nil {
		return err
	}
	p.Extras = slices.DeleteFunc(p.Extras, func(x *catalog.Event) bool { return x.StartsAt == nil }) // as gift cards
	return v.Show("cancel", "Cancel the event", p)
}

// cancelEvent cancels an event. The refunds are scheduled first, so that a crash cannot lose them.
func (v *Visit) cancelEvent() error {
	event, now := v.R.PathValue("event"), time.Now()
	e, err := v.Core.Event(v.R.Context(), event, client.Strong())
	if err != nil {
		return err
	}
	err = v.store().Tx(func(tx *sql.Tx) error {
		if e.State != "cancelled" { // an earlier cancellation was taken back
			if err := sale.KeepOrders(event, now)(tx); err != nil {
				return err
			}
		}
		return sale.RefundEvent(event, now.Add(v.RefundAfter))(tx)
	})
	if err != nil {
		return err
	}
	if _, err := v.Core.PatchEvent(v.R.Context(), event, client.Settings{State: "cancelled"}); err != nil {
		return err
	}
	return v.Done(v.eventPath("/cancel"), "The event is cancelled.")
}
