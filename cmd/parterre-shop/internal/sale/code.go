package sale

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/setting"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/work"
	"github.com/parterre/parterre/httpapi/client"
)

// A cart with a code takes two steps. Hold writes the list prices and takes the uses, in one transaction. Price then
// sets the prices of all places in the core, which it can repeat.

// Reasons why a cart with a code, or without the code that it needs, came to nothing.
const (
	ReasonCodeNeeded   = "code_needed"
	ReasonCodeUsedUp   = "code_used_up"
	ReasonCodePerBuyer = "code_per_buyer"
	ReasonCodeKept     = "code_kept" // by the tickets that were to be exchanged
)

// noLimit is the CodeLimit of a cart whose buyer is not known yet.
const noLimit = -1

// ErrCodeNeeded says that a cart has places that only its present code opens.
var ErrCodeNeeded = errors.New("sale: the cart needs its code")

// UseCode gives a cart another code, and prices the cart anew. "" removes the code.
func (s *Sale) UseCode(ctx context.Context, p *Purchase, code string) error {
	if code != p.Code && slices.ContainsFunc(p.Places, p.needsCode) {
		return ErrCodeNeeded
	}
	return s.advance(ctx, p.ID, Cart, Hold, func(tx *sql.Tx) error {
		if err := p.keepUses(tx, 0); err != nil {
			return err
		}
		return p.set(`code = $2, code_limit = $3`, code, noLimit)(tx)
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

// needsCode reports whether the buyer may have a place only with a use of a code.
func (p *Purchase) needsCode(place client.Place) bool {
	return p.Request.InCodeAllotment || !p.Request.mayTake(place.Type)
}

// mayTake reports whether the buyer may have a ticket type without a code.
func (r *Request) mayTake(ticketType string) bool {
	return r.ByStaff || !catalog.IsHidden(ticketType) && (r.IsMember || !catalog.IsForMembers(ticketType))
}

// claim is what a cart wants of its code.
type claim struct {
	code *codes.Code // nil = it has no code that counts
	// places has an entry for each single place at its list price. The first places get the uses.
	places         []client.Place
	needed, wanted int64
	isBarred       bool // the code does not open all ticket types
}

// claimOf returns what the places of a cart want of its code.
func (s *Sale) claimOf(ctx context.Context, p *Purchase, listed []client.Place, currency string) (*claim, error) {
	code, err := s.codeOf(ctx, p, currency)
	if err != nil {
		return nil, err
	}
	c := &claim{code: code, places: singles(listed)}
	rank := func(place client.Place) int64 {
		if p.needsCode(place) {
			return 1<<62 + place.Price
		}
		return place.Price
	}
	slices.SortStableFunc(c.places, func(a, b client.Place) int { return cmp.Compare(rank(b), rank(a)) })
	for _, place := range c.places {
		switch {
		case p.needsCode(place):
			c.needed, c.wanted = c.needed+1, c.wanted+1
			c.isBarred = c.isBarred || code == nil ||
				!p.Request.mayTake(place.Type) && !catalog.Opens(code.Types, place.Type)
		case code != nil && (code.Bank || code.Reduces() && place.Price > 0):
			c.wanted++
		}
	}
	return c, nil
}

// codeOf returns a cart's code, or nil if it has no code for its event.
func (s *Sale) codeOf(ctx context.Context, p *Purchase, currency string) (*codes.Code, error) {
	code, err := codes.Find(ctx, s.Store, p.Code)
	if code == nil || code.Kind != codes.Plain || p.Request.Season != nil {
		return nil, err
	}
	if p.CodeUses > 0 {
		return code, nil
	}
	show, err := setting.Tables{Store: s.Store}.ShowOf(ctx, p.Event)
	if err != nil || !code.Covers(p.Event, &show, currency) {
		return nil, err
	}
	return code, nil
}

// isPlain reports whether the places of a hold have nothing to do with codes.
func (p *Purchase) isPlain(h *client.Hold) bool {
	return p.Code == "" && p.Discount == 0 && !slices.ContainsFunc(h.Places, p.needsCode)
}

// takeUses ends the step Hold of a cart that has a code, had one, or needs one.
func (s *Sale) takeUses(ctx context.Context, p *Purchase, h *client.Hold, listed []client.Place) (work.Next, error) {
	c, err := s.claimOf(ctx, p, listed, h.Currency)
	if err != nil {
		return work.Next{}, err
	}
	wanted := c.wanted
	switch {
	case c.isBarred || c.code == nil:
		wanted = 0
	case p.CodeLimit != noLimit:
		wanted = min(wanted, p.CodeLimit)
	case c.code.PerBuyer > 0:
		wanted = min(wanted, c.code.PerBuyer)
	}
	lendable, err := s.lendable(ctx, p)
	if err != nil {
		return work.Next{}, err
	}
	own := max(0, p.CodeUses-int64(len(p.borrowed))) // the cart keeps these uses, even if the code has ended
	return work.Next{Step: Price, Write: func(tx *sql.Tx) error {
		borrowed, err := p.borrow(tx, lendable, wanted)
		if err != nil {
			return err
		}
		has, err := codes.Take(tx, p.Code, p.CodeUses, wanted, own+borrowed)
		if err != nil {
			return err
		}
		return p.set(`hold = $2, places = $3, code_uses = $4`, h.Hold, asJSON{listed}, has)(tx)
	}}, nil
}

// price makes the core sell the places for what they cost with the uses that the cart has.
func (s *Sale) price(ctx context.Context, p *Purchase) (work.Next, error) {
	h, err := s.Core.GetHold(ctx, p.Event, p.Hold)
	switch {
	case refused(err) || err == nil && !isHeld(h, p.ID):
		return p.undo(client.CodeHoldExpired), nil
	case err != nil:
		return work.Next{}, err
	case !samePlaces(p.atListPrices(h.Places), p.Places): // the seat map has changed the hold meanwhile
		return work.Next{Step: Hold}, nil
	}
	c, err := s.claimOf(ctx, p, p.Places, h.Currency)
	if err != nil {
		return work.Next{}, err
	}
	if priced := c.priced(p.CodeUses, h.Currency); !samePlaces(priced, h.Places) {
		h, err = s.Core.Change(ctx, p.Event, p.Hold, repricing(priced))
	}
	if client.CodeOf(err) == client.CodeNotAllowed {
		s.Log.Error("a code cannot set prices, since the shop's key lacks the role box_office: " + catalog.MakeKey)
	} else if !refused(err) {
		if err != nil {
			return work.Next{}, err
		}
		return s.fillCart(ctx, p, []client.Hold{*h}, p.Places)
	}
	return p.undo(client.CodeOf(err)), nil
}

// lack returns why the buyer may not have the places, or "".
func (c *claim) lack(p *Purchase) string {
	switch {
	case c.isBarred:
		return ReasonCodeNeeded
	case c.needed <= p.CodeUses:
		return ""
	case p.CodeUses == 0 && !c.code.IsValid():
		return ReasonCodeNeeded
	case p.CodeLimit != noLimit && c.needed > p.CodeLimit, c.code.PerBuyer > 0 && c.needed > c.code.PerBuyer:
		return ReasonCodePerBuyer
	}
	return ReasonCodeUsedUp
}

// priced returns the places with their prices for a number of uses.
func (c *claim) priced(uses int64, currency string) (places []client.Place) {
	for i, place := range c.places {
		if int64(i) < uses && c.code != nil {
			place.Price = c.code.Reduce(place.Price, currency)
		}
		places = addPlace(places, place)
	}
	return places
}

// repricing returns the change that gives all places of a hold their prices.
func repricing(places []client.Place) client.ChangeRequest {
	r := client.ChangeRequest{Add: &client.Selection{}, Override: true}
	var standing []client.Place
	for _, place := range places {
		price := new(place.Price)
		switch {
		case place.Seat != "":
			r.Add.Tickets = append(r.Add.Tickets, client.SeatTicket{Seat: place.Seat, Type: place.Type, Price: price})
		case place.Table != "":
			r.Add.Tables = append(r.Add.Tables, client.Table{Table: place.Table, Type: place.Type, Price: price})
		default:
			r.Add.Areas = append(r.Add.Areas,
				client.AreaQuantity{Area: place.Area, Quantity: place.Quantity, Type: place.Type, Price: price})
			place.Price = 0 // so that an area's places of one type are removed together
			standing = addPlace(standing, place)
		}
	}
	for _, place := range standing {
		r.Remove = cmp.Or(r.Remove, &client.Selection{})
		r.Remove.Areas = append(r.Remove.Areas,
			client.AreaQuantity{Area: place.Area, Quantity: place.Quantity, Type: place.Type})
	}
	return r
}

// limitBuyer sends a cart that is being checked out back to the step Hold if its buyer has used the code too often, and
// reports whether it did.
func limitBuyer(tx *sql.Tx, id string) (isLimited bool, err error) {
	p := &Purchase{ID: id}
	var perBuyer, others int64
	err = tx.QueryRow(`select p.code, p.code_uses, p.lender, p.borrowed, c.per_buyer
		from purchases p join codes c on c.code = p.code where p.purchase = $1 and p.code_uses > 0 and c.per_buyer > 0`, id).
		Scan(&p.Code, &p.CodeUses, &p.Request.Instead, asJSON{&p.borrowed}, &perBuyer)
	if errors.Is(err, sql.ErrNoRows) {
		return false, nil
	}
	if err = cmp.Or(err, codes.Lock(tx, p.Code)); err != nil {
		return false, err
	}
	err = tx.QueryRow(`select cast(coalesce(sum(case when p.purchase != $3 then p.code_uses
			when p.code_uses > $4 then p.code_uses - $4 else 0 end), 0) as bigint) from people one
		join people other on other.mail_hash = one.mail_hash join purchases p on p.purchase = other.purchase
		where one.purchase = $1 and p.code = $2 and p.purchase != $1`, id, p.Code, p.Request.Instead, len(p.borrowed)).
		Scan(&others)
	if err != nil || p.CodeUses+others <= perBuyer {
		return false, err
	}
	return true, p.set(`step = $2, code_limit = $3`, Hold, max(0, perBuyer-others))(tx)
}

// MayPayByBank reports whether the code of a cart lets its buyer pay by bank transfer. Each place needs a use.
func (s *Sale) MayPayByBank(ctx context.Context, p *Purchase) (bool, error) {
	if p.CodeUses < int64(p.PlaceCount()) {
		return false, nil
	}
	code, err := codes.Find(ctx, s.Store, p.Code)
	return code != nil && code.Bank, err
}
