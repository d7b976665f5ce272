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
// replaces tickets of an old purchase, and a Plan (pl) lists those old tickets. A subscription is also called a
// season, and its ticket for one performance is an evening.
//
// An evening keeps its subscription price in an exchange: that price is "carried" to the new place. If the new seat's
// full price is higher than the old seat's, the difference is added as a surcharge. The order of events is this:
//
//  1. planExchange counts the evenings among the old tickets (Plan.Evenings). It also asks allowsSeason whether the
//     cart may have another subscription instead of single tickets.
//  2. In the cart's step Hold, carryPrices pairs the new places with the evenings, and notes each carried price in the
//     place's line (Line.Evenings).
//  3. carried lists a line's places at these prices. The step Price then sets them in the core.
//  4. judgeEvenings checks the result, whenever checkExchange checks the exchange.

// Reasons why the exchange of a subscription's tickets was refused.
const (
	ReasonOneForOne    = "one_for_one"    // online, each old ticket needs one new ticket
	ReasonPartOfSeason = "part_of_season" // another subscription needs all coming evenings
)

// Evening is a new place of an exchange that takes over the price of a subscription's ticket.
type Evening struct {
	Place     client.Place `json:"place,omitzero"`      // at its list price; a recovery does not know it
	Price     int64        `json:"price"`               // what the buyer pays for it
	Surcharge int64        `json:"surcharge,omitempty"` // for a dearer seat; it is in Price unless it is waived
}

// IsFromSeason reports whether the line has single tickets that an exchange has given a subscription's prices. A line
// that is a subscription itself has [Line.IsSeason] instead.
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

// eveningsAt is the reverse of eveningPrices. A purchase's record has only the prices, so a recovery gets evenings
// without their places.
func eveningsAt(prices []int64) (evenings []Evening) {
	for _, price := range prices {
		evenings = append(evenings, Evening{Price: price})
	}
	return evenings
}

// isEvening reports whether an exchange carries an old ticket's price over. An exchange from 0.4.0 or earlier
// (hasLegacyRules) never does.
func (pl *Plan) isEvening(t Ticket) bool { return !pl.hasLegacyRules && pl.soldIn(t).IsEvening(t) }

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

// valuedPlace is a place with two prices. Place.Price is what was paid for an old ticket, or the list price of a new
// place. full is the full price of its seat, by which old and new seats are compared.
type valuedPlace struct {
	client.Place
	line *Line // the cart's line that has the place; nil for an old ticket
	full int64
}

// value returns a place with the price of its event's usual ticket type, or with its own price if that is higher.
func (c *eventCache) value(ctx context.Context, event string, place client.Place) (valuedPlace, error) {
	e, err := c.read(ctx, event)
	if err != nil {
		return valuedPlace{}, err
	}
	const isMember = false // the full price is the one for everybody
	usualPrice := e.Price(e.UsualType(isMember), place.Category)
	return valuedPlace{Place: place, full: max(place.Price, usualPrice)}, nil
}

// carryPrices gives places of a cart the prices of the evenings that it exchanges, in Line.Evenings. pl is nil if the
// cart is no exchange. A cart with another subscription gets no carried prices.
//
// The dearest seats are paired first, which keeps the surcharge lowest. Say two evenings cost 40 and 24, on seats with
// the full prices 50 and 30. The new seats have the full prices 60 and 25. The first costs 40 and a surcharge of 10.
// The second costs 24: a cheaper seat does not lower the price.
func (p *Purchase) carryPrices(ctx context.Context, pl *Plan) error {
	for _, l := range p.Lines {
		l.Evenings = nil
	}
	if pl == nil || pl.Evenings == 0 || p.hasSeason() {
		return nil
	}

	oldPlaces, err := pl.valueEvenings(ctx)
	if err != nil {
		return err
	}
	newPlaces, err := p.valuePlaces(ctx, pl.events)
	if err != nil {
		return err
	}

	// Pair them. If there are more new places than evenings, the cheapest get no carried price.
	dearestFirst := func(a, b valuedPlace) int { return cmp.Or(cmp.Compare(b.full, a.full), cmp.Compare(b.Price, a.Price)) }
	slices.SortStableFunc(oldPlaces, dearestFirst)
	slices.SortStableFunc(newPlaces, dearestFirst)
	for i := range min(len(oldPlaces), len(newPlaces)) {
		from, to := oldPlaces[i], newPlaces[i]
		e := Evening{Place: to.Place, Price: from.Price, Surcharge: max(0, to.full-from.full)}
		if !p.Request.WaivesSurcharge {
			e.Price += e.Surcharge
		}
		to.line.Evenings = append(to.line.Evenings, e)
	}
	return nil
}

// valueEvenings returns the evenings that an exchange gives back, with their full prices.
func (pl *Plan) valueEvenings(ctx context.Context) (places []valuedPlace, _ error) {
	for _, t := range where(pl.Tickets, pl.isEvening) {
		place, err := pl.events.value(ctx, t.Event, client.Place{Category: t.Category, Price: t.Price})
		if err != nil {
			return nil, err
		}
		places = append(places, place)
	}
	return places, nil
}

// valuePlaces returns the single places of a cart with their full prices. It leaves out add-ons and gift cards.
func (p *Purchase) valuePlaces(ctx context.Context, events *eventCache) (places []valuedPlace, _ error) {
	for _, l := range p.Lines {
		if !events.isPerformance(l) {
			continue
		}
		for _, single := range singles(l.Places) {
			place, err := events.value(ctx, l.Event, single)
			if err != nil {
				return nil, err
			}
			place.line = l
			places = append(places, place)
		}
	}
	return places, nil
}

// carried returns an entry for each single place of a line, at its price before any promo code. That is the carried
// price if the place is among l.Evenings, and else its list price.
func (l *Line) carried() (places []claimedPlace) {
	// Equal standing places may have different carried prices, so each evening is used only once.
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

// judgeEvenings returns why a cart may not take the place of a subscription's tickets, or "". pl is the exchange's
// plan as it is now, which may have fewer evenings than when the cart got its prices.
func (p *Purchase) judgeEvenings(pl *Plan) string {
	if pl.Evenings == 0 {
		return ""
	}

	if p.hasSeason() {
		if !pl.AllowsSeason {
			return ReasonPartOfSeason
		}
		return ""
	}

	carried, count := 0, 0 // new places with a carried price; all new places for performances
	for _, l := range p.Lines {
		carried += len(l.Evenings)
		if pl.events.isPerformance(l) {
			count += l.Count()
		}
	}

	switch {
	// The cart has more carried prices than evenings are given back, or the buyer may not carry prices at all.
	case carried > pl.Evenings, !pl.mayCarryPrices():
		return ReasonNotExchanged
	// A buyer must take a new place for each evening, and no more places than tickets are given back.
	case !p.Request.ByStaff && (carried < pl.Evenings || count > len(pl.performances())):
		return ReasonOneForOne
	}
	return ""
}

// allowsSeason reports whether the plan's tickets may be exchanged for another subscription. places has the old
// purchase's subscriptions: a SeasonPlace is one subscriber's place, with its valid tickets for all evenings.
func (s *Sale) allowsSeason(ctx context.Context, pl *Plan, places []SeasonPlace) (bool, error) {
	for _, place := range places {
		isAllowed, err := pl.mayExchangePlace(ctx, place)
		if err != nil {
			return false, err
		}
		if !isAllowed {
			return false, nil
		}
	}

	// A buyer may get money back by such an exchange, and so also needs the right to return the old tickets.
	switch {
	case pl.Request.ByStaff || pl.Evenings == 0:
		return true, nil
	case slices.ContainsFunc(pl.Tickets, func(t Ticket) bool { return pl.soldIn(t).IsFromSeason() }):
		// Tickets that have got a subscription's price in an earlier exchange cannot be returned (see rightTo).
		return false, nil
	}
	return allows(ctx, s.Ticketing.MayReturn, pl.owner, pl.performances())
}

// mayExchangePlace reports whether an exchange has the whole of a subscriber's place, or nothing of it. A buyer must
// give back all its evenings, and none of them may have been passed on or exchanged before (IsBroken). Staff may leave
// out the evenings that were used or have begun.
func (pl *Plan) mayExchangePlace(ctx context.Context, place SeasonPlace) (bool, error) {
	leftOut := slices.DeleteFunc(slices.Clone(place.Tickets), among(pl.Tickets))
	if len(leftOut) == len(place.Tickets) {
		return true, nil
	}
	if !pl.Request.ByStaff {
		return !place.IsBroken && len(leftOut) == 0, nil
	}

	for _, t := range leftOut {
		e, err := pl.events.read(ctx, t.Event, client.Strong())
		if err != nil {
			return false, err
		}
		isAhead := e.StartsAt == nil || e.StartsAt.After(time.Now())
		if isAhead && !t.IsUsed {
			return false, nil
		}
	}
	return true, nil
}
