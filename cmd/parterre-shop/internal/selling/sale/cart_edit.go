package sale

import (
	"cmp"
	"context"
	"crypto/rand"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
	"github.com/parterre/parterre/httpapi/client"
)

// This file changes the places within one line of a cart, and takes a buyer back from the payment page to the cart. A
// request only stores the change and a step. The step (edit or back) then calls the core or the provider, so it can be
// repeated after a crash. cart_join.go adds and removes whole lines.

// CartEdit is a change of the places in a cart.
type CartEdit struct {
	Key    string              `json:"key"`            // the idempotency key for the core
	Line   string              `json:"line,omitempty"` // its ID; "" = the first line
	Remove client.Selection    `json:"remove"`
	Types  []client.SeatTicket `json:"types,omitempty"` // seats of the cart that get another ticket type
}

// EditCart removes places from a cart, or gives its seats other ticket types. A change that the core refuses leaves the
// cart as it was. The line of a subscription (a season) can only lose one place with each call. It keeps the
// place of an offered ticket, and the error is then ErrDropOffered.
func (s *Sale) EditCart(ctx context.Context, id string, edit CartEdit) error {
	// The key is stored with the edit, so that a repeated step removes no second place.
	edit.Key = rand.Text()
	write := (&Purchase{ID: id}).set(`edit = $2, refused = ''`, asJSON{&edit}) // set needs only the purchase's ID
	if err := s.advance(ctx, id, Cart, Edit, write); err != nil {
		return err
	}
	return s.explainRemoval(ctx, id, &edit)
}

// edit changes the hold. The step Hold then reads what it has become.
func (s *Sale) edit(ctx context.Context, p *Purchase) (jobs.Next, error) {
	var edit CartEdit
	err := s.Store.QueryRowContext(ctx, `select edit from purchases where purchase = $1`, p.ID).Scan(asJSON{&edit})
	if err != nil {
		return jobs.Next{}, err
	}

	l := p.Line(cmp.Or(edit.Line, p.Lines[0].ID))
	switch {
	case l == nil || l.IsExtra: // another browser tab has removed the line, or it is an extra, which is not edited here
	case l.IsSeason():
		if err := s.dropFromSeason(ctx, l, &edit); err != nil {
			return jobs.Next{}, err
		}
	default:
		if err := s.editHold(ctx, l, &edit); err != nil {
			return jobs.Next{}, err
		}
	}
	return jobs.Next{Step: Hold, Write: p.set(`edit = '', lines = $2`, asJSON{p.Lines})}, nil
}

// editHold makes an edit in the core, and notes the list prices of the new ticket types in the line.
func (s *Sale) editHold(ctx context.Context, l *Line, edit *CartEdit) error {
	change := client.ChangeRequest{Allotments: l.Allotments, MaxPlacesPerHold: l.MaxPlacesPerHold}
	if r := &edit.Remove; len(r.Seats)+len(r.Areas)+len(r.Tables) > 0 {
		change.Remove = r
	}
	if len(edit.Types) > 0 {
		change.Add = &client.Selection{Tickets: edit.Types}
	}

	h, err := s.Core.Change(ctx, l.Event, l.Hold, change, append(l.showPass(), client.WithKey(edit.Key))...)
	if isHopeless(err) { // a retry would be refused, too, so the cart stays as it was
		return nil
	}
	if err != nil {
		return err
	}

	// The core has given the seats with new types their list prices, which are those without a promo code.
	for _, place := range h.Places {
		at := slices.IndexFunc(l.Places, func(o client.Place) bool { return o.Seat == place.Seat })
		wasAsked := slices.Contains(edit.Types, client.SeatTicket{Seat: place.Seat, Type: place.Type})
		if wasAsked && at >= 0 && l.Places[at].Type != place.Type {
			l.Places[at] = place
		}
	}
	return nil
}

// BackToCart makes a purchase that waits for its payment a cart again. A purchase that was paid meanwhile goes on.
func (s *Sale) BackToCart(ctx context.Context, id string) error {
	return s.advance(ctx, id, Pay, Back, nil) // nil: nothing but the step is written
}

// FollowMap brings a purchase up to date after the seat map in a browser may have changed one of its holds, as in a
// second tab. If the buyer is on the payment page and the hold now has other places or prices, that page is closed,
// since the sale would be undone after the payment.
func (s *Sale) FollowMap(ctx context.Context, p *Purchase, hold string) error {
	if p.Step != Pay {
		return s.ReadCartAgain(ctx, p.ID)
	}

	at := slices.IndexFunc(p.Lines, func(l *Line) bool { return l.Hold == hold })
	if at < 0 {
		return nil
	}
	l := p.Lines[at]
	h, err := s.Core.GetHold(ctx, l.Event, l.Hold)
	if IsRefusal(err) {
		return nil
	}
	if err != nil {
		return err
	}

	hasOtherPrice := func(place client.Place) bool { return !p.Bill.charges(l.Event, &place) }
	if samePlaces(l.atListPrices(h.Places), l.Places) && !slices.ContainsFunc(h.Places, hasOtherPrice) {
		return nil
	}
	return s.BackToCart(ctx, p.ID)
}

// back closes the payment page, so that nobody can pay the old amount for a cart that changes.
func (s *Sale) back(ctx context.Context, p *Purchase, t *jobs.Task) (jobs.Next, error) {
	money, err := s.readPayment(ctx, p)
	if err != nil {
		return jobs.Next{}, err
	}

	if money.State != pay.Open && money.State != pay.Cancelled { // the buyer has paid meanwhile
		return jobs.Next{Step: Pay}, nil
	}
	if money.State == pay.Open {
		// After an error the step is repeated, and then sees whether the buyer has paid meanwhile.
		if err := s.providerOf(p).Cancel(ctx, p.key(t, Back), money); err != nil {
			return jobs.Next{}, err
		}
	}

	t.Round++ // the round is part of the provider's idempotency keys, and the next payment needs another key
	next := jobs.Next{Step: Hold, Write: p.set(`payment = '', payment_url = '', stale = 0`)}
	if p.ReservedUntil > 0 { // a reservation goes back to a till, whose buttons must not choose its seats anew
		next.Write = store.InOrder(next.Write, p.pinSeats)
	}
	return next, nil
}
