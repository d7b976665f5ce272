package sale

import (
	"context"
	"database/sql"
	"errors"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
)

// This file applies a promo code to a cart. In this file, "the code" always means that promo code. A code reduces
// prices, or lets the buyer have places and ticket types that are otherwise closed ("opens" them). A code may have a
// limited number of uses, and each place that it applies to takes one use.
//
// A cart with a code goes this way:
//  1. UseCode stores the code, and sends the cart to the step Hold, which notes the list prices in the lines.
//  2. That step ends with takeUses. It marks the lines that the code applies to (markCoded), works out how many uses
//     the cart wants (promo_claim.go), and takes as many as it can get. Their number is stored as p.CodeUses.
//  3. The step Price (promo_price.go) works out the same claim again, gives the uses to its first places, and sets the
//     prices in the core. It turns down a line that needs a use and has got none.
//  4. The buyer is known only at the checkout. limitBuyer then sends the cart back to the step Hold if it is over the
//     code's limit for each buyer. promo_uses.go takes over after the sale.
//
// Say that a code takes 10% off, and has two uses left. The cart has seats for 3000 and 5000, and one for 1000 with a
// ticket type that only the code opens. The claim needs one use and wants three, in the order 1000, 5000, 3000. The
// cart gets two, so the seats cost 900, 4500 and 3000.
//
// Two special cases run through the same steps. An exchange is a cart that replaces the tickets of an earlier purchase
// (Request.Instead), and can borrow their uses. And if a subscriber exchanges one date of a subscription for another,
// the new place keeps the subscription's price. Such a place is called an "evening".

// Reasons why a cart with a code, or without the code that it needs, was not sold.
const (
	ReasonCodeNeeded   = "code_needed"
	ReasonCodeUsedUp   = "code_used_up"
	ReasonCodePerBuyer = "code_per_buyer"
	ReasonCodeKept     = "code_kept" // the tickets that were to be exchanged have kept the code's uses
)

// noLimit is the CodeLimit of a cart whose buyer is not known yet.
const noLimit = -1

// ErrCodeNeeded says that a cart has places that only its present code opens.
var ErrCodeNeeded = errors.New("sale: the cart needs its code")

// UseCode gives a cart another code, and prices the cart anew. "" removes the code.
func (s *Sale) UseCode(ctx context.Context, p *Purchase, code string) error {
	// The check uses current, the purchase as it is now, since a line may have joined the cart after p was read.
	return s.changeAndRefill(ctx, p.ID, func(tx *sql.Tx, current *Purchase) error {
		if code != current.Code && slices.ContainsFunc(current.Lines, current.needsCode) {
			return ErrCodeNeeded
		}

		if err := current.keepUses(tx, 0); err != nil { // keeping 0 uses gives all of the old code's uses back
			return err
		}
		return current.set(`code = $2, code_limit = $3`, code, noLimit)(tx)
	})
}

// inheritCode gives an exchange without a code the code of the purchase that it replaces.
func (p *Purchase) inheritCode(tx *sql.Tx) error {
	if p.Code != "" || p.Request.Instead == "" {
		return nil
	}
	return p.set(`code = coalesce((select code from purchases where purchase = $2 and code_uses > 0), '')`,
		p.Request.Instead)(tx)
}

// markCoded sets IsCoded in each line that the cart's code applies to, and returns the code. While the cart has uses, a
// line that is marked already stays marked.
func (s *Sale) markCoded(ctx context.Context, p *Purchase) (*codes.Code, error) {
	code, err := codes.Find(ctx, s.Store, p.Code)
	if err != nil {
		return nil, err
	}

	for _, l := range p.Lines {
		if l.IsCoded && p.CodeUses > 0 {
			continue
		}

		isPromo := code != nil && code.Kind == codes.Plain // other kinds, such as gift cards, are no promo codes
		isSingleDate := !l.IsExtra && l.Choice.Season == nil
		// An event that only accompanies others, such as a car park, takes only a code that was made for it.
		l.IsCoded = isPromo && isSingleDate && (!l.IsBeside || code.Scope == l.Event)
		if !l.IsCoded {
			continue
		}

		show, err := shows.Tables{Store: s.Store}.ShowOf(ctx, l.Event)
		if err != nil {
			return nil, err
		}
		l.IsCoded = code.Covers(l.Event, &show, p.Currency)
	}
	return code, nil
}

// hasCodePrices reports whether the holds of a cart have the prices of a code or a subscription, or are to get them.
func (p *Purchase) hasCodePrices() bool {
	return p.Code != "" || p.Discount != 0 || p.Request.HasEvenings
}

// takeUses ends the step Hold of a cart that has a code, had one or needs one, or that exchanges evenings. It returns
// the step Price, with the write that takes the uses.
func (s *Sale) takeUses(ctx context.Context, p *Purchase) (jobs.Next, error) {
	code, err := s.markCoded(ctx, p)
	if err != nil {
		return jobs.Next{}, err
	}
	exchange, err := s.ExchangeOf(ctx, p) // nil = the cart is no exchange
	if err != nil {
		return jobs.Next{}, err
	}
	if err := p.carryPrices(ctx, exchange); err != nil {
		return jobs.Next{}, err
	}

	claim := p.claim(code)
	if claim.refused != nil {
		return p.turnDown(claim.refused, claim.why), nil
	}
	wanted := claim.wantedWithin(p.CodeLimit)

	// The cart has a right to the uses that it has taken before (own), and to those that it borrows from old tickets,
	// even if the code has ended. Only further uses must be free.
	own := max(0, p.CodeUses-int64(len(p.borrowed)))

	// The uses are taken in the transaction that writes the step, so a crash neither loses them nor takes them twice.
	// The cart may get fewer than it wants. The step Price then turns down a line that lacks a use which it needs.
	return jobs.Next{Step: Price, Write: func(tx *sql.Tx) error {
		borrowed, err := p.borrow(tx, exchange.lendable(p), wanted)
		if err != nil {
			return err
		}
		granted, err := codes.Take(tx, p.Code, p.CodeUses, wanted, own+borrowed)
		if err != nil {
			return err
		}
		return p.set(`hold = $2, lines = $3, code_uses = $4, currency = $5`,
			p.Lines[0].Hold, asJSON{p.Lines}, granted, p.Currency)(tx)
	}}, nil
}

// limitBuyer sends a cart that is being checked out back to the step Hold if its buyer has used the code too often, and
// reports whether it did. Say that each buyer may have 4 uses, this buyer has 3 in other purchases, and the cart has 2.
// The cart then gets the CodeLimit 1, and takeUses gives one use back.
func limitBuyer(tx *sql.Tx, id string) (isLimited bool, err error) {
	// p gets only the few fields that are needed here. The column lender is the purchase whose uses it has borrowed.
	p := &Purchase{ID: id}
	var perBuyer, otherUses int64
	err = tx.QueryRow(`select p.code, p.code_uses, p.lender, p.borrowed, c.per_buyer
		from purchases p join codes c on c.code = p.code where p.purchase = $1 and p.code_uses > 0 and c.per_buyer > 0`, id).
		Scan(&p.Code, &p.CodeUses, &p.Request.Instead, asJSON{&p.borrowed}, &perBuyer)
	if errors.Is(err, sql.ErrNoRows) { // the code has no limit for each buyer
		return false, nil
	}
	if err != nil {
		return false, err
	}

	// The lock comes before the count, so that two checkouts of one buyer cannot both find the uses free.
	if err := codes.Lock(tx, p.Code); err != nil {
		return false, err
	}

	// otherUses is the sum of the code's uses in other purchases with the same mail address. For the purchase that this
	// one replaces ($3), the uses that this one has borrowed ($4) are taken off, so that they count only once.
	err = tx.QueryRow(`select cast(coalesce(sum(case when p.purchase != $3 then p.code_uses
			when p.code_uses > $4 then p.code_uses - $4 else 0 end), 0) as bigint) from people one
		join people other on other.mail_hash = one.mail_hash join purchases p on p.purchase = other.purchase
		where one.purchase = $1 and p.code = $2 and p.purchase != $1`, id, p.Code, p.Request.Instead, len(p.borrowed)).
		Scan(&otherUses)
	if err != nil {
		return false, err
	}
	if p.CodeUses+otherUses <= perBuyer {
		return false, nil
	}

	if err := p.set(`step = $2, code_limit = $3`, Hold, max(0, perBuyer-otherUses))(tx); err != nil {
		return false, err
	}
	return true, nil
}

// MayPayByBank reports whether the code of a cart lets its buyer pay by bank transfer. Each place needs a use, and
// the money needs time to arrive.
func (s *Sale) MayPayByBank(ctx context.Context, p *Purchase) (bool, error) {
	if p.CodeUses < int64(p.PlaceCount()) {
		return false, nil
	}

	code, err := codes.Find(ctx, s.Store, p.Code)
	if err != nil {
		return false, err
	}
	if code == nil || !code.Bank {
		return false, nil
	}

	return s.canTransferArrive(ctx, p)
}
