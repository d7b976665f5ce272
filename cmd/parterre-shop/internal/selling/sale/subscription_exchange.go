package sale

import (
	"cmp"
	"context"
	"database/sql"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/httpapi/client"
)

// This file prices the exchange of a subscription's tickets for other performances. An exchange is a new cart that
// replaces tickets of an old purchase, and a Plan (x or pl) lists those old tickets. A subscription is also called a
// season, and its ticket for one performance is an evening.
//
// An evening keeps its subscription price in an exchange: that price is "carried" to the new place. If the new seat's
// full price is higher than the old seat's, the difference is added as a surcharge. The step Hold works that out, and
// the step Price sets it in the core.

// Reasons why the exchange of a subscription's tickets was refused.
const (
	ReasonOneForOne    = "one_for_one"    // online, each old ticket needs one new ticket
	ReasonPartOfSeason = "part_of_season" // another subscription needs all coming evenings
)

// Evening is a place of a line that takes over the price of a subscription's ticket.
type Evening struct {
	Place     client.Place `json:"place,omitzero"` // at its list price; a recovery does not know it
	Price     int64        `json:"price"`
	Surcharge int64        `json:"surcharge,omitempty"` // for a dearer seat; it is in Price unless it is waived
}

// IsFromSeason reports whether the line has tickets that stand for evenings of a subscription.
func (l *Line) IsFromSeason() bool { return len(l.Evenings) > 0 }

// IsEvening reports whether a ticket of the line has a subscription's price. That is so if the line is a subscription,
// or if all its places have carried prices. But staff may have added tickets at the usual price to an exchange. In such
// a line, the ticket's price tells which kind it is.
func (l *Line) IsEvening(t Ticket) bool {
	return l.IsSeason() ||
		(l.IsFromSeason() && (len(l.Evenings) >= l.Count() || slices.Contains(l.eveningPrices(), t.Price)))
}

func (l *Line) eveningPrices() (prices []int64) {
	for i := range l.Evenings {
		prices = append(prices, l.Evenings[i].Price)
	}
	return prices
}

func eveningsAt(prices []int64) (evenings []Evening) {
	for _, price := range prices {
		evenings = append(evenings, Evening{Price: price})
	}
	return evenings
}

// isEvening reports whether an exchange carries an old ticket's price over. An exchange from 0.4.0 or earlier
// (isReleased) never does.
func (pl *Plan) isEvening(t Ticket) bool { return !pl.isReleased && pl.soldIn(t).IsEvening(t) }

// mayCarryPrices reports whether new tickets may get a subscription's price. Staff may always give it. A buyer gets it
// only if the subscription is paid in full, and the bank has taken none of that money back.
func (pl *Plan) mayCarryPrices() bool {
	return pl.Request.ByStaff || (pl.payer.Outstanding <= 0 && pl.payer.ChargedBack == 0)
}

// Surcharge returns what dearer seats add to the subscription's prices in a cart, or would add if it were not waived.
func (p *Purchase) Surcharge() (sum int64) {
	for _, l := range p.Lines {
		for i := range l.Evenings {
			sum += l.Evenings[i].Surcharge
		}
	}
	return sum
}

// WaiveSurcharge takes the surcharge off a cart, or charges it again. The history says who did it.
func (s *Sale) WaiveSurcharge(ctx context.Context, id string, waives bool, who string) error {
	a := &orderhistory.Action{Who: who, What: "Surcharge waived"}
	if !waives {
		a.What = "Surcharge charged"
	}

	return s.changeAndRefill(ctx, id, func(tx *sql.Tx, p *Purchase) error {
		if p.Request.WaivesSurcharge == waives {
			return nil
		}
		p.Request.WaivesSurcharge = waives
		return s.History().Add(tx, id, a)
	})
}

// hasSeason reports whether a subscription is among the lines.
func (p *Purchase) hasSeason() bool { return slices.ContainsFunc(p.Lines, (*Line).IsSeason) }

// valuedPlace is a place with the full price of its seat.
type valuedPlace struct {
	client.Place
	line *Line // the cart's line that has the place; nil for an old ticket
	full int64
}

// value returns a place with the price of its event's usual ticket type, or with its own price if that is higher.
func (c *eventCache) value(ctx context.Context, event string, place client.Place, l *Line) (valuedPlace, error) {
	e, err := c.read(ctx, event)
	if err != nil {
		return valuedPlace{}, err
	}
	const isMember = false // the full price is the one for everybody
	usualPrice := e.Price(e.UsualType(isMember), place.Category)
	return valuedPlace{Place: place, line: l, full: max(place.Price, usualPrice)}, nil
}

// carryPrices gives places of a cart the prices of the evenings that it exchanges. The dearest seats are paired first,
// which keeps the surcharge lowest. x is nil if the cart is no exchange.
func (p *Purchase) carryPrices(ctx context.Context, x *Plan) error {
	for _, l := range p.Lines {
		l.Evenings = nil
	}
	if x == nil || x.Evenings == 0 || p.hasSeason() {
		return nil
	}

	var had, gets []valuedPlace // the old evenings, and the new places
	for _, t := range where(x.Tickets, x.isEvening) {
		place, err := x.events.value(ctx, t.Event, client.Place{Category: t.Category, Price: t.Price}, nil)
		if err != nil {
			return err
		}
		had = append(had, place)
	}
	for _, l := range p.Lines {
		if !x.events.isPerformance(l) {
			continue
		}
		for _, single := range singles(l.Places) {
			place, err := x.events.value(ctx, l.Event, single, l)
			if err != nil {
				return err
			}
			gets = append(gets, place)
		}
	}

	dearestFirst := func(a, b valuedPlace) int { return cmp.Or(cmp.Compare(b.full, a.full), cmp.Compare(b.Price, a.Price)) }
	slices.SortStableFunc(had, dearestFirst)
	slices.SortStableFunc(gets, dearestFirst)
	for i := range min(len(had), len(gets)) {
		e := Evening{Place: gets[i].Place, Price: had[i].Price, Surcharge: max(0, gets[i].full-had[i].full)}
		if !p.Request.WaivesSurcharge {
			e.Price += e.Surcharge
		}
		gets[i].line.Evenings = append(gets[i].line.Evenings, e)
	}
	return nil
}

// carried returns an entry for each single place of a line: at a subscription's price, or else at its list price.
func (l *Line) carried() (places []claimedPlace) {
	left := slices.Clone(l.Evenings)
	for _, single := range singles(l.Places) {
		place := claimedPlace{Place: single, line: l}
		if at := slices.IndexFunc(left, func(e Evening) bool { return e.Place == single }); at >= 0 {
			place.Price, place.isEvening = left[at].Price, true
			left = slices.Delete(left, at, at+1)
		}
		places = append(places, place)
	}
	return places
}

// judgeEvenings returns why a cart may not take the place of a subscription's tickets, or "".
func (p *Purchase) judgeEvenings(x *Plan) string {
	if x.Evenings == 0 {
		return ""
	}

	if p.hasSeason() {
		if !x.AllowsSeason {
			return ReasonPartOfSeason
		}
		return ""
	}

	carried, count := 0, 0 // new places with a carried price; all new places for performances
	for _, l := range p.Lines {
		carried += len(l.Evenings)
		if x.events.isPerformance(l) {
			count += l.Count()
		}
	}

	switch {
	case carried > x.Evenings, !x.mayCarryPrices():
		return ReasonNotExchanged
	// A buyer must take a new place for each evening, and no more places than tickets are given back.
	case !p.Request.ByStaff && (carried < x.Evenings || count > len(x.performances())):
		return ReasonOneForOne
	}
	return ""
}

// allowsSeason reports whether the plan's tickets may be exchanged for another subscription. For each place of the old
// subscription that it touches, the plan must include all evenings that are still to come. A buyer may get money back
// by such an exchange, and so also needs the right to return the old tickets.
func (s *Sale) allowsSeason(ctx context.Context, pl *Plan, places []SeasonPlace) (bool, error) {
	for _, place := range places {
		// left has the evenings that the exchange leaves out.
		left := slices.DeleteFunc(slices.Clone(place.Tickets), among(pl.Tickets))
		if len(left) == len(place.Tickets) { // the exchange has no ticket of this place
			continue
		}
		if !pl.Request.ByStaff && (place.IsBroken || len(left) > 0) {
			return false, nil
		}

		// Staff may leave out the evenings that were used or have begun.
		for _, t := range left {
			e, err := pl.events.read(ctx, t.Event, client.Strong())
			if err != nil {
				return false, err
			}
			if !t.IsUsed && (e.StartsAt == nil || e.StartsAt.After(time.Now())) {
				return false, nil
			}
		}
	}

	switch {
	case pl.Request.ByStaff || pl.Evenings == 0:
		return true, nil
	case slices.ContainsFunc(pl.Tickets, func(t Ticket) bool { return pl.soldIn(t).IsFromSeason() }):
		// Tickets that have got a subscription's price in an earlier exchange cannot be returned (see rightTo).
		return false, nil
	}
	return allows(ctx, s.Ticketing.MayReturn, pl.old, pl.performances())
}
