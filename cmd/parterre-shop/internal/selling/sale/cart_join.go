package sale

import (
	"cmp"
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// This file adds lines to a cart, and removes them. A "choice" is what a buyer has picked on an event's page. That page
// has its own "name": the ID of the purchase that it would begin, under which its seat map holds places. If the buyer
// has a cart already, the choice joins that cart instead, and the name is kept from further use.

// MaxLines is how many lines a cart may have.
const MaxLines = 20

// Errors of a change that leaves a cart as it was.
var (
	ErrNoCart    = errors.New("sale: the purchase is no cart any more")
	ErrCartFull  = errors.New("sale: the cart has too many lines")
	ErrOtherCode = errors.New("sale: the places need another code than the cart has")
	ErrNameTaken = errors.New("sale: the name of the choice belongs to another purchase")
)

// CartChange adds lines to a cart, and removes others.
type CartChange struct {
	// Remove has IDs. These lines are released first.
	Remove []string
	// Add has the new lines, which go where the first removed line was. A line whose ID or hold the cart has already is
	// left out, since a form may be sent twice.
	Add []*Line

	// Name is the purchase that the buyer's page would have begun. Its seat map holds places under that name.
	Name string
	// Code (a promo code) and GiftCard came with the choice. They are ignored if the cart has its own, and so is a gift
	// card in another currency.
	Code, GiftCard string
}

// ChangeCart changes the lines of a cart, and closes its payment page first. A new line whose places cannot be held is
// in the purchase's Refused afterwards, and the other lines stay. The cart ends if no line or only extras are left.
func (s *Sale) ChangeCart(ctx context.Context, id string, c CartChange) error {
	return whenFree(ctx, func() error {
		p, err := s.Find(ctx, id)
		if err != nil {
			return err
		}

		if p.Step == Pay {
			if p.isUnchangedBy(&c) { // a form that is sent again must not close the payment page
				return nil
			}
			if err := s.BackToCart(ctx, id); err != nil {
				return err
			}
		}
		return s.changeLines(ctx, id, func(*Purchase) CartChange { return c }, whyCartIsClosed)
	})
}

// isUnchangedBy reports whether a change would leave the cart as it is.
func (p *Purchase) isUnchangedBy(c *CartChange) bool {
	addsLine := slices.ContainsFunc(c.Add, func(l *Line) bool { return !p.Has(l) })
	return !addsLine && !slices.ContainsFunc(c.Remove, func(id string) bool { return p.Line(id) != nil })
}

// Has reports whether the purchase has a line with the ID or the hold of a new line.
func (p *Purchase) Has(l *Line) bool {
	return p.Line(l.ID) != nil || (l.Hold != "" && slices.Contains(p.Parts(), Part{l.Event, l.Hold}))
}

// IsCart reports whether a purchase is a cart, or can become one again.
func (p *Purchase) IsCart() bool {
	return Changeable.Has(p.Step) && p.Reason == ""
}

// whyCartIsClosed returns the error for a change of a purchase that does not wait in the step Cart: ErrBusy if it may
// soon be back in that step, and else ErrNoCart.
func whyCartIsClosed(p *Purchase) error {
	if p.IsCart() || (p.Step == Open && p.Busy) {
		return ErrBusy
	}
	return ErrNoCart
}

// changeLines makes the change that plan returns for a cart. If the purchase does not wait in the step Cart, it changes
// nothing, and returns the result of ifClosed.
func (s *Sale) changeLines(
	ctx context.Context, id string, plan func(*Purchase) CartChange, ifClosed func(*Purchase) error,
) error {
	return s.change(ctx, id, func(tx *sql.Tx) error {
		// The row is locked before it is read, so that two tabs which change the cart at once lose no line.
		if err := lockRow(tx, id); err != nil {
			return err
		}
		p, _, err := readRow(context.Background(), tx, id)
		if err != nil {
			return err
		}

		if p.Step != Cart || p.Busy {
			return ifClosed(p)
		}

		c := plan(p)
		if p.isUnchangedBy(&c) {
			return nil
		}
		next, err := p.apply(tx, &c)
		if err != nil {
			return err
		}
		_, err = moveOn(tx, id, Cart, next)
		return err
	})
}

// apply writes a change into a cart, and returns the step that carries it out.
func (p *Purchase) apply(tx *sql.Tx, c *CartChange) (next string, err error) {
	// Lines that leave are only marked. They stay in the row until the step Hold has released their places.
	for _, l := range p.Lines {
		l.IsLeaving = slices.Contains(c.Remove, l.ID)
	}

	// A new promo code replaces the cart's own only if that has no uses in this cart.
	if c.Code != "" && p.CodeUses == 0 {
		p.Code = c.Code
		p.CodeLimit = noLimit
	}

	if err := p.insertLines(c); err != nil {
		return "", err
	}
	if len(p.Chosen()) == 0 { // at most extras, such as parking, are left
		return Undo, nil
	}

	if err := p.takeName(tx, c.Name); err != nil {
		return "", err
	}
	p.arrange()
	write := p.set(`lines = $2, refused = '', request = $3, code = $4, code_limit = $5,
		gift_card = coalesce((select c.code from codes c where c.code = $6 and c.currency = $7), gift_card)`,
		asJSON{p.Lines}, asJSON{&p.Request}, p.Code, p.CodeLimit, cmp.Or(p.GiftCard, c.GiftCard), p.Currency)
	return Hold, write(tx)
}

// insertLines puts the new lines of a change before the first line that leaves, or else at the end.
func (p *Purchase) insertLines(c *CartChange) error {
	at := len(p.Lines)
	staying := 0
	for i, l := range p.Lines {
		if l.IsLeaving {
			at = min(at, i)
		} else {
			staying++
		}
	}

	for _, asked := range c.Add {
		l := asked.begin()
		switch {
		case p.Has(l):
			continue
		case staying == MaxLines:
			return ErrCartFull
		case l.HasCodeRights && c.Code != p.Code: // the uses of the cart's code must not pay for another code's places
			return ErrOtherCode
		}

		if l.Hold != "" && c.Name != p.ID { // its places are held under the page's name
			l.Buyer = c.Name
		}
		p.Lines = slices.Insert(p.Lines, at, l)
		at++
		staying++
	}
	return nil
}

// begin returns a new line with the choice of l and a fresh idempotency key. The step Hold will hold its places.
func (l *Line) begin() *Line {
	return &Line{
		ID: l.ID, Event: l.Event, Hold: l.Hold, Choice: l.Choice, IsExtra: l.IsExtra, With: l.With, Key: rand.Text(),
		IsNew: true,
	}
}

// isNameFree is SQL that reports whether the ID of a row may be used again, for a new purchase or for a choice that
// joins a cart. The row must have failed, and so must the cart that it has joined, if any. These rows are never used
// again: one with a payment, since the state of its money may be unknown; a transfer (payer); an exchange that has
// moved the money of its old tickets (swapped); and a reservation.
const isNameFree = `purchases.step = 'failed' and purchases.payment = '' and purchases.payer = ''
	and purchases.swapped = 0 and purchases.reserved_until = 0
	and (purchases.joined = '' or exists (select 1 from purchases cart
		where cart.purchase = purchases.joined and cart.step = 'failed'))`

// takeName writes a placeholder row for the name of a choice that joins the cart. No other purchase can then get the
// holds that were made under this name. The row has the step failed, so that no worker takes it.
func (p *Purchase) takeName(tx *sql.Tx, name string) error {
	if name == "" || name == p.ID {
		return nil
	}

	// If the name has a row already, that row is taken only if it has joined this cart before, or is free again.
	isOwn, err := store.Changed(tx.Exec(`insert into purchases (purchase, step, created, event, request, joined)
		values ($1, $2, $3, $4, '', $5) on conflict (purchase) do update set joined = $5
		where purchases.joined = $5 or `+isNameFree, name, jobs.Failed, jobs.Now(), p.Event, p.ID))
	if err != nil {
		return err
	}
	if !isOwn {
		return ErrNameTaken
	}
	return nil
}
