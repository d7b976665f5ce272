package sale

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/httpapi/client"
)

// This file applies a promo code to a cart. In this file, "the code" always means that promo code. A code reduces
// prices, or lets the buyer have places and ticket types that are otherwise closed ("opens" them). A code may have a
// limited number of uses, and each place that it applies to takes one use.
//
// A cart with a code goes this way:
//  1. UseCode stores the code, and sends the cart to the step Hold, which notes the list prices in the lines.
//  2. That step ends with takeUses. It marks the lines that the code applies to (markCoded), works out how many uses
//     the cart wants (claim), and takes as many as it can get. Their number is stored as p.CodeUses.
//  3. A worker then runs the step Price. price works out the same claim again, gives the uses to its first places
//     (priced), and sets the prices in the core, which is safe to repeat.
//  4. price ends with fillCart, whose check turns down a line that needs a use and has got none (lack).
//  5. The buyer is known only at the checkout. limitBuyer then sends the cart back to the step Hold if it is over the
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

// needsCode reports whether the buyer may have a line only with uses of a code.
func (p *Purchase) needsCode(l *Line) bool { return slices.ContainsFunc(l.Places, p.needsCodeIn(l)) }

// needsCodeIn returns a function that reports whether the buyer may have a place of a line only with a use of a code.
func (p *Purchase) needsCodeIn(l *Line) func(client.Place) bool {
	return func(place client.Place) bool { return l.HasCodeRights || !p.mayTake(l, place.Type) }
}

// mayTake reports whether the buyer may have a ticket type in a line without a code. No code opens an extra.
func (p *Purchase) mayTake(l *Line, ticketType string) bool {
	return p.Request.ByStaff || l.IsExtra || l.mayTake(ticketType)
}

// mayTake reports whether a ticket type needs neither staff nor a code.
func (c *Choice) mayTake(ticketType string) bool {
	return !catalog.IsHidden(ticketType) && (c.IsMember || !catalog.IsForMembers(ticketType))
}

// promoClaim is what a cart wants of its code. It is not stored, but worked out from the lines whenever it is needed.
type promoClaim struct {
	code *codes.Code // nil = it has none
	// places has an entry for each single place at its list price. The first places get the uses.
	places []claimedPlace
	needed int64  // how many places the buyer may have only with a use
	wanted int64  // needed, plus how many other places would gain by a use
	barred *Line  // a line with a place that needs a use and cannot get one; nil = there is no such line
	why    string // the reason why that line is refused
}

// The ranks of a place. Places of a higher rank get their uses first.
const (
	wantsNoUse = iota
	wantsUse
	needsUse
)

// claimedPlace is one single place in a promoClaim, with the line that it belongs to and its rank.
type claimedPlace struct {
	client.Place
	line *Line
	rank int

	isEvening bool // it has a subscription's price, which no code reduces
}

// claimOf returns what the places of a cart want of its code.
func (s *Sale) claimOf(ctx context.Context, p *Purchase) (*promoClaim, error) {
	code, err := codes.Find(ctx, s.Store, p.Code)
	if err != nil {
		return nil, err
	}
	return p.claim(code), nil
}

// claim works out which places of a cart need a use of the code, and which would gain by one. It sorts them so that
// those who need a use come first, and then the dearest. code may be nil.
func (p *Purchase) claim(code *codes.Code) *promoClaim {
	c := &promoClaim{code: code}
	for _, l := range p.Lines {
		hasCode := code != nil && l.IsCoded
		for _, place := range l.carried() { // each single place, at its price before the code
			switch {
			case !p.needsCodeIn(l)(place.Place):
				// The buyer may have the place anyway. It wants a use if the code would reduce it. A code that allows a
				// bank transfer wants one for each place, even if it reduces none.
				if hasCode && (code.Bank || (code.Reduces() && place.Price > 0 && !place.isEvening)) {
					place.rank = wantsUse
					c.wanted++
				}
			case !hasCode || (!p.mayTake(l, place.Type) && !catalog.Opens(code.Types, place.Type)):
				// The place needs a code, and the cart has none that opens it.
				c.barred = l
				c.why = ReasonCodeNeeded
			default:
				// The place needs a code, and the cart's code opens it.
				place.rank = needsUse
				c.needed++
				c.wanted++
			}
			c.places = append(c.places, place)
		}
	}

	c.sort()
	if code != nil && code.PerOrder > 0 {
		c.keepToLimit(p)
	}
	return c
}

// sort puts the places in the order in which they get uses: by their rank, and then the dearest first.
func (c *promoClaim) sort() {
	slices.SortStableFunc(c.places, func(a, b claimedPlace) int {
		return cmp.Or(b.rank-a.rank, cmp.Compare(b.Price, a.Price))
	})
}

// keepToLimit applies the code's limit of places for each order, which counts for each event separately. Places beyond
// the limit get no use. If such a place needs one, the newest line of that event that needs the code is refused.
func (c *promoClaim) keepToLimit(p *Purchase) {
	counts := map[string]int64{}
	for i := range c.places {
		place := &c.places[i]
		event := place.line.Event
		counts[event]++

		switch {
		case counts[event] <= c.code.PerOrder: // the place is within the limit
		case place.rank == wantsUse:
			place.rank = wantsNoUse
			c.wanted--
		case place.rank == needsUse && c.barred == nil:
			c.barred = p.newest(func(l *Line) bool { return l.Event == event && p.needsCode(l) })
			c.why = ReasonTooMany
		}
	}
	c.sort()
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
	// Prepare the lines: mark those that the code applies to, and give evenings their subscription's prices. x is the
	// plan that says which old tickets the cart replaces; nil = the cart is no exchange.
	code, err := s.markCoded(ctx, p)
	if err != nil {
		return jobs.Next{}, err
	}
	x, err := s.ExchangeOf(ctx, p)
	if err != nil {
		return jobs.Next{}, err
	}
	if err := p.carryPrices(ctx, x); err != nil {
		return jobs.Next{}, err
	}

	// Work out how many uses to ask for: what the places want, but no more than one buyer may have.
	c := p.claim(code)
	if c.barred != nil {
		return p.turnDown(c.barred, c.why), nil
	}
	wanted := c.wanted
	switch {
	case wanted == 0: // c.code may be nil
	case p.CodeLimit != noLimit: // a checkout has counted what the buyer has left
		wanted = min(wanted, p.CodeLimit)
	case c.code.PerBuyer > 0:
		wanted = min(wanted, c.code.PerBuyer)
	}

	// The cart has a right to the uses that it has taken before (own), and to those that it borrows from old tickets,
	// even if the code has ended. Only further uses must be free.
	own := max(0, p.CodeUses-int64(len(p.borrowed)))

	// The uses are taken in the transaction that writes the step, so a crash neither loses them nor takes them twice.
	// The cart may get fewer than it wants. The step Price then turns down a line that lacks a use which it needs.
	return jobs.Next{Step: Price, Write: func(tx *sql.Tx) error {
		borrowed, err := p.borrow(tx, x.lendable(p), wanted)
		if err != nil {
			return err
		}
		has, err := codes.Take(tx, p.Code, p.CodeUses, wanted, own+borrowed)
		if err != nil {
			return err
		}
		return p.set(`hold = $2, lines = $3, code_uses = $4, currency = $5`,
			p.Lines[0].Hold, asJSON{p.Lines}, has, p.Currency)(tx)
	}}, nil
}

// price is the step Price. It gives each hold in the core the prices that follow from the cart's uses of its code.
func (s *Sale) price(ctx context.Context, p *Purchase) (jobs.Next, error) {
	c, err := s.claimOf(ctx, p)
	if err != nil {
		return jobs.Next{}, err
	}

	held := holds{}
	for _, l := range p.Lines {
		// Only the step Hold can hold or release a line, so a line that is joining or leaving sends the cart back
		// there. That happens only to an extra in a purchase that release 0.3.0 has stored.
		if l.IsNew || l.IsLeaving {
			return jobs.Next{Step: Hold}, nil
		}

		// Work out what the line's places should cost, and read its holds from the core.
		priced, uses, reductions := c.priced(p, l)
		if held[l], err = s.holdLine(ctx, p, l); err != nil {
			return s.afterFailedPrice(p, l, err)
		}

		// Set those prices in the hold. No code applies to an extra or a season, so their holds stay as they are.
		if !l.IsExtra && !l.IsSeason() {
			h := &held[l][0]
			if !samePlaces(l.atListPrices(h.Places), l.Places) { // the seat map has changed the hold meanwhile
				return jobs.Next{Step: Hold}, nil
			}
			if !samePlaces(priced, h.Places) { // a repeated step finds the prices set, and makes no call
				changed, err := s.Core.Change(ctx, l.Event, l.Hold, repricing(priced))
				if err != nil {
					return s.afterFailedPrice(p, l, err)
				}
				*h = *changed
			}
		}

		l.Uses = uses
		l.Reductions = reductions
	}

	return s.fillCart(ctx, p, held)
}

// afterFailedPrice returns the step that follows when a line could not be priced. If another try may help, it returns
// err.
func (s *Sale) afterFailedPrice(p *Purchase, l *Line, err error) (jobs.Next, error) {
	why := client.CodeOf(err)
	switch {
	case why == client.CodeNotAllowed:
		s.Log.Error("a code cannot set prices, since the shop's key lacks the role box_office: " + catalog.MakeKey)
		return p.turnDown(l, why), nil
	case IsRefusal(err):
		return p.turnDown(l, why), nil
	}
	return jobs.Next{}, err
}

// newest returns the newest of the lines for which counts reports true, or nil. That is the last one that is just
// joining the cart (its Until is still 0), or else the last one of all.
func (p *Purchase) newest(counts func(*Line) bool) (newest *Line) {
	for _, l := range p.Lines {
		if counts(l) && (newest == nil || newest.Until > 0 || l.Until == 0) {
			newest = l
		}
	}
	return newest
}

// lack returns a line that the buyer may not have, because the code does not open it or the cart has too few uses, and
// the reason. It returns nil if all lines are allowed. Of several such lines, it returns the newest.
func (c *promoClaim) lack(p *Purchase) (lacking *Line, why string) {
	if c.barred != nil || c.needed <= p.CodeUses {
		return c.barred, c.why
	}

	// The cart has fewer uses than it needs. Either the code is not valid, or the buyer's limit is too low, or else
	// others have taken the uses.
	lacking = p.newest(p.needsCode)
	switch {
	case p.CodeUses == 0 && !c.code.IsValid():
		return lacking, ReasonCodeNeeded
	case p.CodeLimit != noLimit && c.needed > p.CodeLimit, c.code.PerBuyer > 0 && c.needed > c.code.PerBuyer:
		return lacking, ReasonCodePerBuyer
	}
	return lacking, ReasonCodeUsedUp
}

// priced returns the places of the line l at the prices that they have with the cart's uses. The first p.CodeUses
// places of the claim have a use, whichever lines they are in. uses is how many of them are in l, and reductions is the
// value for l.Reductions.
func (c *promoClaim) priced(p *Purchase, l *Line) (places []client.Place, uses int64, reductions []reduction) {
	for i, place := range c.places {
		if place.line != l {
			continue
		}

		listed := place.Place
		if int64(i) < p.CodeUses && place.rank != wantsNoUse { // the first places have the uses
			uses++
			if !place.isEvening {
				place.Price = c.code.Reduce(place.Price, p.Currency)
			}
		}

		// If equal standing places have several list prices, their tickets will not show which had which. So each one's
		// discount is noted: see promo_reductions.go.
		if l.IsCoded && !place.isEvening && l.hasSeveralPrices(listed) {
			reductions = append(reductions, reduction{
				Area: place.Area, Type: place.Type, Price: place.Price, Discount: listed.Price - place.Price,
			})
		}
		places = AddPlace(places, place.Place)
	}
	return places, uses, reductions
}

// atPrice returns the change that gives all places of a hold one price.
func atPrice(places []client.Place, price int64) client.ChangeRequest {
	var priced []client.Place
	for _, place := range places {
		place.Price = price
		priced = AddPlace(priced, place)
	}
	return repricing(priced)
}

// repricing returns the request that gives all places of a hold the prices in places. It "adds" the seats and tables
// although the hold has them already: the core then only changes their prices.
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
			standing = AddPlace(standing, place)
		}
	}

	// Standing places have no names by which to give them a price. So the same change removes them, and adds them
	// again.
	for _, place := range standing {
		r.Remove = cmp.Or(r.Remove, &client.Selection{})
		r.Remove.Areas = append(r.Remove.Areas,
			client.AreaQuantity{Area: place.Area, Quantity: place.Quantity, Type: place.Type})
	}
	return r
}

// limitBuyer sends a cart that is being checked out back to the step Hold if its buyer has used the code too often, and
// reports whether it did. Say that each buyer may have 4 uses, this buyer has 3 in other purchases, and the cart has 2.
// The cart then gets the CodeLimit 1, and takeUses gives one use back.
func limitBuyer(tx *sql.Tx, id string) (isLimited bool, err error) {
	// p gets only the few fields that are needed here. The column lender is the purchase whose uses it has borrowed.
	p := &Purchase{ID: id}
	var perBuyer, others int64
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

	// others is the sum of the code's uses in other purchases with the same mail address. For the purchase that this
	// one replaces ($3), the uses that this one has borrowed ($4) are taken off, so that they count only once.
	err = tx.QueryRow(`select cast(coalesce(sum(case when p.purchase != $3 then p.code_uses
			when p.code_uses > $4 then p.code_uses - $4 else 0 end), 0) as bigint) from people one
		join people other on other.mail_hash = one.mail_hash join purchases p on p.purchase = other.purchase
		where one.purchase = $1 and p.code = $2 and p.purchase != $1`, id, p.Code, p.Request.Instead, len(p.borrowed)).
		Scan(&others)
	if err != nil {
		return false, err
	}
	if p.CodeUses+others <= perBuyer {
		return false, nil
	}

	if err := p.set(`step = $2, code_limit = $3`, Hold, max(0, perBuyer-others))(tx); err != nil {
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
