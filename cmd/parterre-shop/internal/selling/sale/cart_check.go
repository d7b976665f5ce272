package sale

import (
	"context"
	"net/http"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/httpapi/client"
)

// The seat map in a buyer's browser has a token with which it can change its hold in the core, until that hold is sold.
// So the shop cannot trust a hold. This file checks holds at three moments:
//  1. The step Hold calls notePlaces, which copies a hold's places into its line and decides their list prices.
//  2. fillCart calls judge, before the buyer sees the cart.
//  3. The step Settle calls judge again before it takes the money, with the places that were sold (asSold).
//
// A list price is a price before any promo code ("the code"). A place's kind is its category and ticket type. A Part
// names one hold, and later its order: a line has one, and a season has one for each of its events. The Bill is what
// the cart charges, as quantities and prices for each event and kind.

// judge returns a line whose places the buyer may not have, and why; nil = there is none. got has the places that the
// core has for the parts of the purchase. A part that got lacks is not compared.
//
// The core does not tell the allotment of a place. A line whose token or request reaches an allotment says so in its
// Choice, and the right to it is then needed for every place of that line.
func (s *Sale) judge(ctx context.Context, p *Purchase, got map[Part][]client.Place) (_ *Line, why string, _ error) {
	if !slices.ContainsFunc(p.Bill, func(l BillLine) bool { return l.Quantity > 0 }) {
		return nil, "", nil // a purchase that was rebuilt from its payment has no bill to compare with
	}

	// The cart must have a use of its code for each place that needs one: see promoClaim.
	c, err := s.claimOf(ctx, p)
	if err != nil {
		return nil, "", err
	}
	if l, why := c.lack(p); l != nil {
		return l, why, nil
	}

	// Each hold or order must have the places and prices that the cart shows.
	for _, l := range p.Lines {
		cart, _, _ := c.priced(p, l) // the line's places, at their prices with the code
		for _, part := range l.Parts() {
			if places, has := got[part]; has && !l.fits(p.Bill, part.Event, places, cart) {
				return l, ReasonPriceChanged, nil
			}
		}
	}

	// If the cart is an exchange, it must still be allowed to replace the old tickets.
	_, why, err = s.judgeExchange(ctx, p)
	if err != nil {
		return nil, "", err
	}
	if why != "" { // the fault is the whole cart's, and the first line stands for it
		return p.Lines[0], why, nil
	}
	return nil, "", nil
}

// fits reports whether places, which the core has for one part of the line, agree with cart, which the shop expects.
func (l *Line) fits(bill Bill, event string, places, cart []client.Place) bool {
	// Both must name the same seats, tables and quantities. Each place needs a price that the bill has for its kind,
	// and a ticket type that this sort of line may have.
	isWrong := func(place client.Place) bool {
		isSeasonPriceAlone := catalog.IsSeason(place.Type) && !l.IsSeason()
		isBarredExtra := l.IsExtra && !l.mayAdd(place.Type)
		return !bill.charges(event, &place) || isSeasonPriceAlone || isBarredExtra
	}
	if slices.ContainsFunc(places, isWrong) || !samePlaces(labels(places), labels(cart)) {
		return false
	}

	// For an ordinary line, each single place must also have the type and the price that the cart gives it. The
	// prices of extras and seasons are compared only with the bill.
	hasOwnPrices := !l.IsExtra && !l.IsSeason()
	return !hasOwnPrices || samePlaces(merged(places), cart)
}

// asSold returns the places that each part had when it was sold, for judge. These include tickets that were cancelled
// or passed on since. It leaves out an order to which the box office has given other places or fares: buyers cannot do
// that.
func (s *soldOrders) asSold(p *Purchase) map[Part][]client.Place {
	got := map[Part][]client.Place{}
	for _, o := range s.orders {
		isChanged := len(o.Repriced) > 0 ||
			slices.ContainsFunc(o.Removed, func(r client.RemovedPlace) bool { return r.Why == WhyChanged })
		part := Part{Event: o.Event, Hold: o.Order}
		wasSoldItself := slices.Contains(p.Parts(), part) && !p.IsReissued(o.Event, o.Order) // it was not split off
		if isChanged || !wasSoldItself {
			continue
		}

		// A place that was dropped from a season is sold with the others, but is not in the cart.
		got[part] = EverSold(o)
		for _, l := range p.Lines {
			if slices.Contains(l.Parts(), part) {
				got[part] = slices.DeleteFunc(got[part], l.Season.matchDropped())
			}
		}
	}
	return got
}

// notePlaces copies the places of a line's holds into l.Places, at their list prices. wasNamed says that the hold
// existed before this step, so that a browser may have changed it.
func (s *Sale) notePlaces(ctx context.Context, p *Purchase, l *Line, held []client.Hold, wasNamed bool) error {
	places := placesOf(held)

	// In a buyer's cart, a line may gain places only if it can have come from a seat map. The buyer may have a map's
	// token for the event of any other line, too, and that token may open places that the line has no right to.
	isOnMap := l.ID == FirstLine || l.ID == l.Hold // a seat map's line has one of these IDs
	if !isOnMap && !p.Request.ByStaff && len(l.Places) > 0 && !isAmong(places, l.Places) {
		return &client.Problem{Status: http.StatusConflict, Code: ReasonPriceChanged}
	}

	// No browser can change the holds of a season, or places that staff have chosen. A season's places are always
	// copied as they are. The places of staff are, too, unless a code may have lowered their prices.
	isStaffChoice := p.Request.ByStaff && !l.IsExtra && !p.hasCodePrices()
	if l.IsSeason() || isStaffChoice {
		l.Places = places
		return nil
	}

	// The line keeps the list prices that it knows, if the hold is new, was made by staff, is an extra, or has not
	// changed. Without a code, a hold whose prices differ from the list prices counts as changed.
	listed := l.atListPrices(places)
	isUnchanged := samePlaces(listed, l.Places) && (p.hasCodePrices() || samePlaces(places, listed))
	if !wasNamed || p.Request.ByStaff || l.IsExtra || isUnchanged {
		l.Places = listed
		return nil
	}

	// A browser has changed the hold, so its prices are not simply trusted. The event is read strongly, so that no
	// stale price is charged.
	event, err := s.Core.Event(ctx, l.Event, client.Strong())
	if err != nil {
		return err
	}
	l.Places = p.pricesFromMap(l, places, &catalog.Event{Event: *event})
	return nil
}

// pricesFromMap returns the places of a hold that a seat map may have changed, at their list prices.
//
// With fixed prices, the places that the line knows keep theirs. A new place costs what the line has for its kind: if
// A-1 is in the line for 5000, then A-2 of the same kind costs 5000, whatever the hold says. A place of a new kind
// costs what the hold or the event says, whichever is more.
//
// With live prices, which change during a sale, only the hold knows what a place cost when it was taken. That price can
// be trusted, since no node that has live prices lets a browser name a price. But a code may have lowered it. So in a
// cart with a code, known places keep their list prices, and a further standing place of a known kind costs at least
// what the event says.
func (p *Purchase) pricesFromMap(l *Line, places []client.Place, e *catalog.Event) []client.Place {
	if e.LivePrices && !p.hasCodePrices() {
		return merged(places)
	}

	// withKnownPrices calls this function only for the places that are new to the line.
	return l.withKnownPrices(places, func(place client.Place) int64 {
		// at is the index in l.Places of a place of the same kind; -1 = there is none.
		at := l.findKind(place)
		mayBeReduced := place.Area != "" && at >= 0 // a hold does not say which places of an area are the new ones
		switch {
		case e.LivePrices && !mayBeReduced:
			return place.Price
		case !e.LivePrices && at >= 0:
			return l.Places[at].Price
		}
		return max(place.Price, e.Price(place.Type, place.Category))
	})
}
