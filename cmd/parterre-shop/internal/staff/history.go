package staff

import (
	"cmp"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/post"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/ticket"
	"github.com/parterre/parterre/httpapi/client"
)

// history returns what buyer, shop and staff did with an order, and what became of its tickets.
func (v *Visit) history(o *ticket.Order) ([]sale.Action, error) {
	byShop, err := v.doneByShop(o.ID)
	if err != nil {
		return nil, err
	}
	byStaff, err := v.Sale.Actions(v.R.Context(), o.ID)
	if err != nil {
		return nil, err
	}
	ended, err := v.endedTickets(o)
	all := slices.Concat(byShop, byStaff, ended)
	for i := range all {
		all[i].What = v.Retell(all[i].What)
	}
	slices.SortStableFunc(all, func(a, b sale.Action) int { return cmp.Compare(a.At, b.At) })
	return all, err
}

func (v *Visit) doneByShop(purchase string) (all []sale.Action, err error) {
	const query = `select created, 'Places chosen' from purchases where purchase = $1
		union all select sold_at, 'Tickets made' from purchases where purchase = $1 and sold_at > 0
		union all select at, 'Rules against fraud: ' || decision || ', ' || rule || ', ' || facts
			from risk_checks where purchase = $1 and decision != 'go_on'
		union all select created, case step when 'done' then 'Mail sent: ' when 'failed' then 'Mail not sent: '
			else 'Mail on its way: ' end
			|| case template when 'pay' then 'link for paying' else replace(template, '_', ' ') end
			from mails where purchase = $1 and template != '` + post.Claimed + `'`
	for scan := range v.store().Rows(v.R.Context(), query, purchase) {
		var a sale.Action
		if err := scan(&a.At, &a.What); err != nil {
			return nil, err
		}
		all = append(all, a)
	}
	return all, nil
}

// whyEnded says in words why an order does not have a ticket any more.
var whyEnded = map[string]string{
	"cancelled": "%s was returned or cancelled", "changed": "%s was given up for another place",
	"split": "%s has another owner",
}

func (v *Visit) endedTickets(of *ticket.Order) (all []sale.Action, err error) {
	for _, part := range of.Parts() {
		if part.Hold == "" {
			continue
		}
		o, err := v.Core.Order(v.R.Context(), part.Event, part.Hold)
		switch client.CodeOf(err) {
		case client.CodeUnknownOrder, client.CodeUnknownEvent: // it was not sold, or is long over
			continue
		}
		if err != nil {
			return nil, err
		}
		e, err := v.Catalog.Event(v.R.Context(), part.Event)
		if err != nil {
			return nil, err
		}
		for i := range o.Removed {
			r := &o.Removed[i]
			place := e.PlaceName(v.Words, r.Seat+r.Table+r.Area, r.Area != "").Name
			all = append(all, sale.Action{At: r.At.UnixMilli(), What: v.T(whyEnded[r.Why], place)})
		}
	}
	return all, nil
}
