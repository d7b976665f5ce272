package sale

import (
	"cmp"
	"context"
	"crypto/rand"
	"database/sql"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/httpapi/client"
)

// Extra is a number of places in an area of another event, such as the car park, that are paid with the other places.
type Extra struct {
	Event    string `json:"event"`
	Area     string `json:"area"`
	Quantity int    `json:"quantity"`
	Key      string `json:"key"`   // idempotency key of its hold
	Hold     string `json:"hold"`  // also the order's id
	Total    int64  `json:"total"` // in minor units
	// Price is what the buyer gives for one place of a donation; nil = the place costs what its event says.
	Price *int64 `json:"price,omitempty"`
}

// SetExtra sets how many places of an extra are in a cart; 0 removes it. If too few places are free, the cart gets no
// place of it.
func (s *Sale) SetExtra(ctx context.Context, id string, e Extra) error {
	e.Key = rand.Text()
	return s.advance(ctx, id, Cart, Hold, func(tx *sql.Tx) error {
		var extras []Extra
		if err := tx.QueryRow(`select extras from purchases where purchase = $1`, id).Scan(asJSON{&extras}); err != nil {
			return err
		}
		return (&Purchase{ID: id}).set(`extras = $2`, asJSON{replaceExtra(extras, e)})(tx)
	})
}

// replaceExtra replaces the extra in the same area. The old extra stays with quantity 0 until its hold is released. A
// form that is sent twice changes nothing.
func replaceExtra(extras []Extra, e Extra) []Extra {
	for i := range extras {
		old := &extras[i]
		if old.Event != e.Event || old.Area != e.Area {
			continue
		}
		if old.Quantity == e.Quantity && *cmp.Or(old.Price, new(int64)) == *cmp.Or(e.Price, new(int64)) {
			return extras
		}
		old.Quantity = 0
	}
	if e.Quantity > 0 {
		extras = append(extras, e)
	}
	return extras
}

// mayAdd reports whether an extra may have a ticket type. Buyers add extras by themselves, also to a cart from staff.
func (r *Request) mayAdd(ticketType string) bool {
	return (&Request{IsMember: r.IsMember}).mayTake(ticketType) && !catalog.IsSeason(ticketType)
}

// holdExtras holds the extras. Extras that are not available to the buyer are left out.
func (s *Sale) holdExtras(ctx context.Context, p *Purchase) (extras []Extra, holds []client.Hold, err error) {
	for _, e := range p.Extras {
		h, err := &client.Hold{Hold: e.Hold}, error(nil)
		if e.Quantity > 0 {
			request := client.HoldRequest{Buyer: p.ID, Override: e.Price != nil}
			request.Areas = []client.AreaQuantity{{Area: e.Area, Quantity: e.Quantity, Price: e.Price}}
			h, err = s.Core.Hold(ctx, e.Event, request, client.WithKey(e.Key))
		}
		isWanted := err == nil && isHeld(h, p.ID) && p.Request.mayAdd(h.Places[0].Type)
		if err == nil && !isWanted {
			err = s.Core.Release(ctx, e.Event, h.Hold)
		}
		if err != nil && !isHopeless(err) {
			return nil, nil, err
		}
		if !isWanted {
			continue
		}
		e.Hold, e.Total = h.Hold, h.Total
		extras, holds = append(extras, e), append(holds, *h)
	}
	return extras, holds, nil
}
