package sale

import (
	"cmp"
	"context"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/httpapi/client"
)

// This file works out a cart's claim on its promo code: which places need one of the code's uses, which would gain by
// one, and in which order they get them. A place needs a use if the buyer may have it only with the code, which then
// "opens" it. promo.go has an example.

// promoClaim is what a cart wants of its code. It is not stored, but worked out from the lines whenever it is needed.
type promoClaim struct {
	code *codes.Code // nil = it has none
	// places has an entry for each single place at its list price. The first places get the uses.
	places  []claimedPlace
	needed  int64  // how many places the buyer may have only with a use
	wanted  int64  // needed, plus how many other places would gain by a use
	refused *Line  // a line with a place that needs a use and cannot get one; nil = there is no such line
	why     string // the reason why that line is refused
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

// gainsBy reports whether a use of the code would reduce the place's price, or let it be paid by bank transfer.
func (place *claimedPlace) gainsBy(code *codes.Code) bool {
	return code.Bank || (code.Reduces() && place.Price > 0 && !place.isEvening)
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
			needsCode := p.needsCodeIn(l)(place.Place)
			switch {
			case needsCode && hasCode && (p.mayTake(l, place.Type) || catalog.Opens(code.Types, place.Type)):
				place.rank = needsUse
				c.needed++
				c.wanted++
			case needsCode: // the cart has no code that opens the place
				c.refused = l
				c.why = ReasonCodeNeeded
			case hasCode && place.gainsBy(code):
				place.rank = wantsUse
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
		case place.rank == needsUse && c.refused == nil:
			c.refused = p.newestLine(func(l *Line) bool { return l.Event == event && p.needsCode(l) })
			c.why = ReasonTooMany
		}
	}
	c.sort()
}

// wantedWithin returns how many uses to ask for: what the places want, but no more than one buyer may have. buyerLimit
// is what a checkout has found the buyer to have left, or noLimit.
func (c *promoClaim) wantedWithin(buyerLimit int64) int64 {
	switch {
	case c.wanted == 0: // c.code may be nil
		return 0
	case buyerLimit != noLimit:
		return min(c.wanted, buyerLimit)
	case c.code.PerBuyer > 0:
		return min(c.wanted, c.code.PerBuyer)
	}
	return c.wanted
}

// lack returns a line that the buyer may not have, because the code does not open it or the cart has too few uses, and
// the reason. It returns nil if all lines are allowed. Of several such lines, it returns the newest.
func (c *promoClaim) lack(p *Purchase) (lacking *Line, why string) {
	if c.refused != nil || c.needed <= p.CodeUses {
		return c.refused, c.why
	}

	// The cart has fewer uses than it needs. Either the code is not valid, or the buyer's limit is too low, or else
	// others have taken the uses.
	lacking = p.newestLine(p.needsCode)
	switch {
	case p.CodeUses == 0 && !c.code.IsValid():
		return lacking, ReasonCodeNeeded
	case p.CodeLimit != noLimit && c.needed > p.CodeLimit, c.code.PerBuyer > 0 && c.needed > c.code.PerBuyer:
		return lacking, ReasonCodePerBuyer
	}
	return lacking, ReasonCodeUsedUp
}

// newestLine returns the newest of the lines for which counts reports true, or nil. That is the last one that is just
// joining the cart (its Until is still 0), or else the last one of all.
func (p *Purchase) newestLine(counts func(*Line) bool) (newest *Line) {
	for _, l := range p.Lines {
		if counts(l) && (newest == nil || newest.Until > 0 || l.Until == 0) {
			newest = l
		}
	}
	return newest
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
