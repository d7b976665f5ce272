package sale

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/httpapi/client"
)

// This file has what staff do with a cart at a till: choose places, give them away, waive fees and use gift cards. It
// is the same kind of cart as a buyer's. But staff hold places with their own API key (the parameter staff is a client
// with that key), so the rules for the shop's key do not apply.
//
// These calls are no steps of the purchase, so nothing repeats them after a crash. The cart may then name a released
// hold, which CheckHolds finds. Or it may lack a hold that was made for it, which the next choice for that event
// releases.

// tillPatience is how long a till waits for a cart that another request changes.
const tillPatience = 5 * time.Second

// Rechoose puts a line into a cart in place of others, and begins the cart if it has no step yet. The old places are
// released first, so that the best seats can be these and their neighbours. If the line is refused, the old places are
// held again. The line's ID comes with the form, and makes the calls idempotent.
func (s *Sale) Rechoose(ctx context.Context, staff *client.Client, p *Purchase, old []*Line, l *Line) error {
	ctx = context.WithoutCancel(ctx) // a browser that leaves must not stop it between release and hold
	if err := s.checkAddition(ctx, p, old, l); err != nil {
		return err
	}

	// Holds that have not reached the cart are released only if the outcome is final. After any other error the form is
	// sent again, and its idempotency key will return the same hold, which must still exist.
	err := s.rechoose(ctx, staff, p, old, l)
	isFinal := err == nil || isHopeless(err) || errors.Is(err, ErrNoCart) || errors.Is(err, ErrCartFull)
	if isFinal {
		s.releaseStrays(ctx, staff, p.ID, l.Event)
	}
	return err
}

func (s *Sale) rechoose(ctx context.Context, staff *client.Client, p *Purchase, old []*Line, l *Line) error {
	var oldIDs []string
	var oldPlaces []client.Place
	for _, o := range old {
		oldIDs = append(oldIDs, o.ID)
		oldPlaces = append(oldPlaces, o.Places...)
		if o.IsSeason() { // the shop holds and releases a subscription in its own steps
			continue
		}
		if err := staff.Release(ctx, o.Event, o.Hold); err != nil && !IsRefusal(err) {
			return err
		}
	}

	refusal := s.holdAtTill(ctx, staff, p, oldIDs, l)
	if len(old) == 0 || !isHopeless(refusal) {
		return refusal
	}

	// The new line was refused, so the old places are held again. Their line needs another ID, since a line's ID is the
	// idempotency key of its hold. Any suffix would do.
	err := s.holdAtTill(ctx, staff, p, oldIDs, old[0].Naming(l.ID+"B", oldPlaces))
	if isHopeless(err) { // another buyer was faster, so the cart loses the old lines
		if err := s.ChangeCart(ctx, p.ID, CartChange{Remove: oldIDs}); err != nil {
			return err
		}
	}
	if err != nil {
		return err
	}
	return refusal
}

// releaseStrays releases the holds of an event that were made for a cart and have not reached it. After an error they
// expire by themselves.
func (s *Sale) releaseStrays(ctx context.Context, staff *client.Client, id, event string) {
	// The cart is read after the holds, so that a hold which reaches the cart meanwhile is not released.
	held, err := staff.Holds(ctx, event, client.ListQuery{Buyer: id}, client.Strong())
	if err != nil {
		return
	}
	p, err := s.Find(ctx, id)
	if err != nil {
		return
	}
	if p.Busy { // a worker may just have made holds for a subscription, which the row does not name yet
		return
	}

	for i := range held.Holds {
		if hold := held.Holds[i].Hold; !slices.Contains(p.Parts(), Part{Event: event, Hold: hold}) {
			_ = staff.Release(ctx, event, hold) // if this fails, the hold expires by itself
		}
	}
}

// Naming returns a new line like this one, which asks for the given places.
func (l *Line) Naming(id string, places []client.Place) *Line {
	n := &Line{ID: id, Event: l.Event, Choice: l.Choice}
	n.Selection = client.Selection{}
	n.BestAvailable = nil
	n.TypedSeats = nil
	if r := l.Choice.Season; r != nil {
		n.Choice.Season = new(*r)
		n.Choice.Season.Seats = nil
	}

	for _, p := range merged(places) { // equal places of an area become one entry
		n.AskFor(&p)
	}
	return n
}

// holdAtTill holds the places of a line, puts it into the cart in place of the lines with oldIDs, and reads
// the cart into p. A subscription (a season) is not held here, but by the cart's step Hold.
func (s *Sale) holdAtTill(
	ctx context.Context, staff *client.Client, p *Purchase, oldIDs []string, l *Line,
) (err error) {
	if l.Choice.Season == nil {
		r := l.HoldRequest
		r.Buyer = p.ID
		r.Tickets = l.TypedSeats
		r.Override = true
		h, err := staff.Hold(ctx, l.Event, r, client.WithKey(p.ID+"/"+l.ID))
		if err != nil {
			return err
		}
		l.Hold = h.Hold
	}

	if p.Step == Cart {
		err = s.ChangeCart(ctx, p.ID, CartChange{Remove: oldIDs, Add: []*Line{l}})
	} else {
		p.Event = l.Event
		p.Lines = []*Line{l}
		p.Request.ByStaff = true
		err = s.Start(ctx, p)
	}
	if err != nil {
		return err
	}

	if err := s.awaitCart(ctx, p); err != nil {
		return err
	}
	if p.Line(l.ID) != nil {
		return nil
	}
	if at := slices.IndexFunc(p.Refused, func(r Refusal) bool { return r.Line == l.ID }); at >= 0 {
		return &client.Problem{Status: http.StatusConflict, Code: p.Refused[at].Reason}
	}
	return ErrBusy // another tab has begun the cart
}

// awaitCart reads a cart into p once no worker has it, and returns an error if it is no cart then. If it cannot be
// read, p stays as it is.
func (s *Sale) awaitCart(ctx context.Context, p *Purchase) error {
	current, err := s.Await(ctx, p.ID, tillPatience)
	if err != nil {
		return err
	}
	*p = *current

	switch {
	case p.Reason != "":
		return &client.Problem{Status: http.StatusConflict, Code: p.Reason}
	case p.Step != Cart: // its step has not finished, as when no node answers
		return ErrBusy
	}
	return nil
}

// changeAndRefill lets change work on a cart as it is stored. Then it "fills the cart anew": the cart repeats its step
// Hold, which reads the holds. Of the purchase that change has altered, only the Request is stored here.
func (s *Sale) changeAndRefill(ctx context.Context, id string, change func(*sql.Tx, *Purchase) error) error {
	return s.advance(ctx, id, Cart, Hold, func(tx *sql.Tx) error {
		p, _, err := readRow(context.Background(), tx, id)
		if err != nil {
			return err
		}

		if err := change(tx, p); err != nil {
			return err
		}
		return p.set(`request = $2, refused = ''`, asJSON{&p.Request})(tx)
	})
}

// ExchangeInCart turns the existing cart p into an exchange for tickets of the purchase old, as the plan x says, and
// reads the cart into p again. A cart that is an exchange already stays as it is.
func (s *Sale) ExchangeInCart(ctx context.Context, p, old *Purchase, x *Plan) error {
	err := s.changeAndRefill(ctx, p.ID, func(tx *sql.Tx, current *Purchase) error {
		if current.Request.Instead != "" {
			return nil
		}
		if current.IsReserved() {
			return ErrReservedExchange
		}
		current.MakeExchange(old, x)
		return current.inheritCode(tx)
	})

	// The cart is read after a failure, too, so that the till shows it as it is.
	readErr := s.awaitCart(ctx, p)
	return cmp.Or(err, readErr)
}

// GiveAway sets all prices of a cart to 0, and reads it into p. The caller first removes the cart's code, which would
// set the prices again. If a line fails, the cart shows which lines are free by then.
func (s *Sale) GiveAway(ctx context.Context, staff *client.Client, p *Purchase) (err error) {
	for _, l := range p.Lines {
		change := atPrice(l.Places, 0)
		change.Allotments = l.Allotments
		if _, err = staff.Change(ctx, l.Event, l.Hold, change); err != nil {
			break
		}
	}

	// Both run after a failure, too, since the earlier lines have changed.
	refillErr := s.ReadCartAgain(ctx, p.ID)
	readErr := s.awaitCart(ctx, p)
	return cmp.Or(err, refillErr, readErr)
}

// CheckHolds reports whether all places of a cart are still held. If not, the cart loses those lines. Places that
// are sold count as held: the same form may have come twice.
func (s *Sale) CheckHolds(ctx context.Context, p *Purchase) (areHeld bool, err error) {
	for _, part := range p.Parts() {
		h, err := s.Core.GetHold(ctx, part.Event, part.Hold)
		if IsRefusal(err) {
			return s.readAfterLoss(ctx, p)
		}
		if err != nil {
			return false, err
		}
		if h.State != "held" && h.State != "confirmed" {
			return s.readAfterLoss(ctx, p)
		}
	}
	return true, nil
}

// readAfterLoss fills a cart anew that has lost a hold. It reports whether the cart is a reservation that has got all
// its places back, and then reads it into p.
func (s *Sale) readAfterLoss(ctx context.Context, p *Purchase) (isWhole bool, _ error) {
	if err := s.ReadCartAgain(ctx, p.ID); err != nil {
		return false, err
	}
	if !p.IsReserved() {
		return false, nil
	}

	current, err := s.Await(ctx, p.ID, tillPatience)
	if err != nil {
		return false, err
	}
	if current.Step != Cart || current.Version() != p.Version() { // the version changes with the places and the prices
		return false, nil
	}
	*p = *current
	return true, nil
}

// FitGiftCards adjusts what gift cards have paid towards a cart after its total has changed: they pay more if they can,
// or get money back. id is the cart, and who is the member of staff. without is the ID of a card that is removed, and
// gets all its money back; "" = none is.
func (s *Sale) FitGiftCards(id, without, who string) error {
	return s.Store.Tx(func(tx *sql.Tx) error {
		// The update locks the row, and only succeeds for a cart that no worker has.
		isCart, err := store.Changed(tx.Exec(`update purchases set version = version + 1
			where purchase = $1 and step = $2 and busy = 0`, id, Cart))
		if err != nil {
			return err
		}
		if !isCart {
			return nil
		}

		all, err := paymentsOf(tx, id)
		if err != nil {
			return err
		}
		// The removed card goes first, so that the others can pay its share.
		shares := all.GiftShares()
		if err := returnShareOf(tx, shares, without, who); err != nil {
			return err
		}
		for _, share := range shares {
			if share.GiftCard == without {
				continue
			}
			err := payWith(tx, id, share.GiftCard, who, func(balance, toPay int64) int64 { return min(balance, toPay) })
			if err != nil && !errors.Is(err, ErrCardEmpty) {
				return err
			}
		}

		// If the cart has become cheaper, left is below 0, and the cards get that much back.
		var left int64
		if err := tx.QueryRow(`select `+leftToPay+` from purchases where purchase = $1`, id).Scan(&left); err != nil {
			return err
		}
		return returnToGiftCards(tx, id, -left)
	})
}

// returnShareOf gives one gift card back its share among the shares that cards have paid.
func returnShareOf(tx *sql.Tx, shares Payments, card, who string) error {
	for _, share := range shares {
		if share.GiftCard != card {
			continue
		}
		share.Amount = -share.Amount
		share.Who = who
		if _, err := book(tx, &share); err != nil {
			return err
		}
	}
	return nil
}

// WaiveFee takes the fee per order off a cart, or charges it again. The history says who did it.
func (s *Sale) WaiveFee(ctx context.Context, id string, waives bool, who string) error {
	a := &orderhistory.Action{Who: who, What: "Booking fee waived"}
	if !waives {
		a.What = "Booking fee charged"
	}

	return s.changeAndRefill(ctx, id, func(tx *sql.Tx, p *Purchase) error {
		if p.Request.WaivesFee == waives {
			return nil
		}
		p.Request.WaivesFee = waives
		return s.History().Add(tx, id, a)
	})
}
