package staff

import (
	"cmp"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/ticket"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
	"github.com/parterre/parterre/httpapi/client"
)

// history returns what buyer, shop and staff did with an order, and what became of its tickets.
func (v *Visit) history(o *ticket.Order) ([]sale.Action, error) {
	done, err := v.Sale.History(v.R.Context(), o.ID)
	if err != nil {
		return nil, err
	}
	mails, err := v.Letters.Post.History(v.R.Context(), o.ID)
	if err != nil {
		return nil, err
	}
	ended, err := v.endedTickets(o)
	all := slices.Concat(done, mails, ended)
	slices.SortStableFunc(all, func(a, b sale.Action) int { return cmp.Compare(a.At, b.At) })
	return all, err
}

// whyEnded says in words why an order does not have a ticket any more.
var whyEnded = map[string]words.Label{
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
			if of.IsReissued(part.Event, r.Order) { // the buyer still has the place
				continue
			}
			place := e.PlaceName(v.Words, r.Seat+r.Table+r.Area, r.Area != "").Name
			all = append(all, sale.Action{At: r.At.UnixMilli(), What: whyEnded[r.Why], Values: []any{place}})
		}
	}
	return all, nil
}
