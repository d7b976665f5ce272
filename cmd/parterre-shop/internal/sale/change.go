package sale

import (
	"context"
	"crypto/rand"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/work"
	"github.com/parterre/parterre/httpapi/client"
)

// The steps by which buyers change their minds before they have paid. Both lead to Hold.
const (
	Back = "back" // from Pay
	Edit = "edit" // from Cart
)

// CartEdit is a change of the places in a cart.
type CartEdit struct {
	Key    string              `json:"key"` // for the core
	Remove client.Selection    `json:"remove"`
	Types  []client.SeatTicket `json:"types,omitempty"` // seats of the cart that get another ticket type
}

// EditCart removes places from a cart, or gives its seats other ticket types. A change that the core refuses leaves the
// cart as it was. A season can only lose one place.
func (s *Sale) EditCart(ctx context.Context, id string, edit CartEdit) error {
	edit.Key = rand.Text()
	return s.advance(ctx, id, Cart, Edit, (&Purchase{ID: id}).set(`edit = $2`, asJSON{&edit}))
}

// edit changes the hold. The step Hold then reads what it has become.
func (s *Sale) edit(ctx context.Context, p *Purchase) (work.Next, error) {
	var edit CartEdit
	err := s.Store.QueryRowContext(ctx, `select edit from purchases where purchase = $1`, p.ID).Scan(asJSON{&edit})
	if err != nil {
		return work.Next{}, err
	}
	change := client.ChangeRequest{Allotments: p.Request.Allotments}
	if r := &edit.Remove; len(r.Seats)+len(r.Areas)+len(r.Tables) > 0 {
		change.Remove = r
	}
	if len(edit.Types) > 0 {
		change.Add = &client.Selection{Tickets: edit.Types}
	}
	if p.IsSeason() {
		return p.dropFromSeason(&edit.Remove), nil
	}
	h, err := s.Core.Change(ctx, p.Event, p.Hold, change, append(p.showPass(), client.WithKey(edit.Key))...)
	if isHopeless(err) {
		h = &client.Hold{}
	} else if err != nil {
		return work.Next{}, err
	}
	for _, place := range p.atListPrices(h.Places) { // the new types have the prices of the time when the hold was made
		at := slices.IndexFunc(p.Places, func(o client.Place) bool { return o.Seat == place.Seat })
		if at >= 0 && slices.Contains(edit.Types, client.SeatTicket{Seat: place.Seat, Type: place.Type}) {
			p.Places[at] = place
		}
	}
	return work.Next{Step: Hold, Write: p.set(`edit = '', places = $2`, asJSON{p.Places})}, nil
}

// BackToCart makes a purchase that waits for its payment a cart again. A purchase that was paid meanwhile goes on.
func (s *Sale) BackToCart(ctx context.Context, id string) error {
	return s.advance(ctx, id, Pay, Back, nil)
}

// FollowMap brings a purchase up to date whose seat map may have changed the hold, as in a second tab. A payment page
// for other places is closed, since that sale would be undone.
func (s *Sale) FollowMap(ctx context.Context, p *Purchase) error {
	if p.Step != Pay {
		return s.ReadCartAgain(ctx, p.ID)
	}
	h, err := s.Core.GetHold(ctx, p.Event, p.Hold)
	if refused(err) || err == nil && samePlaces(p.atListPrices(h.Places), p.Places) {
		return nil
	}
	if err != nil {
		return err
	}
	return s.BackToCart(ctx, p.ID)
}

// back closes the payment page, so that nobody can pay the old amount for a cart that changes.
func (s *Sale) back(ctx context.Context, p *Purchase, t *work.Task) (work.Next, error) {
	money, err := s.readPayment(ctx, p)
	if err != nil {
		return work.Next{}, err
	}
	if money.State != pay.Open && money.State != pay.Cancelled {
		return work.Next{Step: Pay}, nil
	}
	if money.State == pay.Open {
		if err := s.providerOf(p).Cancel(ctx, p.key(t, Back), money); err != nil { // the next try sees if it was paid
			return work.Next{}, err
		}
	}
	t.Round++ // the next payment needs another key
	return work.Next{Step: Hold, Write: p.set(`payment = '', payment_url = '', stale = 0`)}, nil
}
