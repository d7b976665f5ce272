package sale

import (
	"cmp"
	"context"
	"crypto/sha256"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/httpapi/client"
)

// This file is the step MoveIn, which takes the places of an order from another ticket system (an "old order"). It
// holds them in the core and fills a cart. An order that was paid there goes on to be confirmed at its old prices. An
// unpaid order becomes a reservation, a cart that is kept until a deadline.

// moveIn holds all places of an old order, and pays or reserves them. One refusal undoes the whole order.
func (s *Sale) moveIn(ctx context.Context, p *Purchase) (jobs.Next, error) {
	next, err := s.fillOldCart(ctx, p)
	if refusal, isRefused := errors.AsType[*ImportRefusal](err); isRefused {
		// The lines are written, too, so that the step Undo finds the holds that were made before the refusal.
		p.Refused = []Refusal{{Event: refusal.Event, Reason: refusal.Reason, Place: refusal.Place}}
		next = p.cannotHold(refusal.Reason)
		next.Write = store.InOrder(next.Write, p.writeLines)
		return next, nil
	}
	if err != nil {
		return jobs.Next{}, err
	}

	// next would let the cart wait for a buyer. An import goes on at once instead.
	next.Wait = 0
	if !p.IsPaidBefore() {
		next.Write = p.reserve(p.Request.Old.ReserveUntil, 0) // 0: the step Hold fits the deadline to the performances
		next.Write = store.InOrder(next.Write, p.bookPaidPart)
		return next, nil
	}

	// No provider takes part in a paid import. So it is marked like a sale by staff (AtTill), and its money is booked
	// with the means Opening, which says that it was paid in the other system.
	p.Payment = AtTill
	next.Step = Confirm
	next.Write = p.set(`payment = $2`, AtTill)
	if p.Amount > 0 {
		p.Payments = Payments{{Purchase: p.ID, Means: Opening, Amount: p.Amount, Currency: p.Currency}}
		next.Write = store.InOrder(next.Write, func(tx *sql.Tx) error {
			_, err := book(tx, &p.Payments[0])
			return err
		})
	}
	return next, nil
}

// fillOldCart holds the places of an old order, and returns the step that writes them into its cart.
func (s *Sale) fillOldCart(ctx context.Context, p *Purchase) (next jobs.Next, err error) {
	held := holds{}
	var total int64
	if bill := p.Request.OldBill; bill != nil {
		total = bill.Fee
	}
	for _, l := range p.Lines {
		if held[l], err = s.holdOldLine(ctx, p, l); err != nil {
			return next, err
		}
		for i := range l.Old {
			total += l.Old[i].Price
		}

		// From here on it is an ordinary line, which asks for exactly the places that it has got.
		l.Places = placesOf(held[l])
		l.Brought = l.broughtSeats()
		l.Old = nil
		l.Choice = l.Naming(l.ID, l.Places).Choice
	}

	// Performances come first, as in a cart, so that no add-on bears the fee per order.
	slices.SortStableFunc(p.Lines, func(a, b *Line) int { return store.Bit(a.IsBeside) - store.Bit(b.IsBeside) })
	p.arrange()

	if err := s.chargeEveningsOnce(ctx, p, held); err != nil {
		return next, err
	}
	next, err = s.fillCart(ctx, p, held)
	if err != nil {
		return next, err
	}

	// An order is imported whole or not at all, and its old prices must come to exactly its old total.
	if next.Step != Cart || (p.keepsOldPrices() && p.Amount != total) {
		return next, &ImportRefusal{Reason: ReasonPriceChanged}
	}
	return next, nil
}

// holdOldLine holds the old places of a line at each of its events. After an error the line has the holds that were
// made, and must give them back.
func (s *Sale) holdOldLine(ctx context.Context, p *Purchase, l *Line) (held []client.Hold, _ error) {
	if l.Choice.Season != nil { // a subscription
		l.Buyer = p.seasonBuyer()
	}

	// All old places of a line are for the same events, so the first place names them.
	for i, event := range l.Old[0].Events {
		e, err := s.Core.Event(ctx, event)
		if err != nil {
			return nil, asRefusal(event, err)
		}
		p.Currency = cmp.Or(p.Currency, e.Currency)
		if e.Currency != p.Currency {
			return nil, &ImportRefusal{Event: event, Reason: ReasonCurrency}
		}

		request := client.HoldRequest{Buyer: l.BuyerIn(p), Override: true}
		if request.Selection, err = l.oldSelection(e, i, p.keepsOldPrices()); err != nil {
			return nil, err
		}
		h, err := s.holdInAnyAllotment(ctx, l, event, request)
		if err != nil {
			return nil, asRefusal(event, err)
		}
		if !isHeld(h, request.Buyer) { // a repeated idempotency key may return a hold that has expired since
			return nil, &ImportRefusal{Event: event, Reason: client.CodeHoldExpired}
		}

		l.addHold(h)
		if err := s.refuseOffered(ctx, h); err != nil {
			return nil, err
		}
		l.Evenings = l.oldEvenings(e)
		held = append(held, *h)
	}
	return held, nil
}

// oldEvenings returns the line's old places at an event that have a subscription's price.
func (l *Line) oldEvenings(e *client.Event) []Evening {
	var prices []int64
	for _, old := range l.Old {
		if old.IsEvening {
			price, _ := lessFees(old.Price, e.Fees)
			prices = append(prices, price)
		}
	}
	return eveningsAt(prices)
}

// maxAllotmentsAtOnce is how many allotments a request may name beside the open places.
const maxAllotmentsAtOnce = 15

// holdInAnyAllotment holds open places if it can, and else those of the event's allotments. A repeated call gets the
// same hold.
func (s *Sale) holdInAnyAllotment(
	ctx context.Context, l *Line, event string, r client.HoldRequest,
) (*client.Hold, error) {
	hold := func() (*client.Hold, error) {
		// An idempotency key must not come again with another body, so the key has a hash of the body. r.Tickets is
		// listed by itself, since that field has the tag `json:"-"`.
		body, _ := json.Marshal([]any{event, r, r.Tickets})
		return s.Core.Hold(ctx, event, r, client.WithKey(fmt.Sprintf("%s/%.8x", l.Key, sha256.Sum256(body))))
	}

	h, refusal := hold()
	if !IsRefusal(refusal) {
		return h, refusal
	}

	// The places may be set aside in any allotment that has places, and a request can name only some at a time.
	all, err := s.Core.Allotments(ctx, event)
	if err != nil {
		return nil, err
	}
	var names []string
	for _, a := range all.Allotments {
		if a.Free+a.Held+a.Sold > 0 {
			names = append(names, a.Allotment)
		}
	}
	for some := range slices.Chunk(names, maxAllotmentsAtOnce) {
		r.Allotments = append([]string{"open"}, some...)
		h, refusal = hold()
		if !IsRefusal(refusal) {
			break
		}
	}
	return h, refusal
}
