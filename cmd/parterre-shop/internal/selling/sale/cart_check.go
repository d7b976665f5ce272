package sale

import (
	"context"
	"net/http"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/httpapi/client"
)

// The seat map in a buyer's browser has a token with which it can change its hold in the core, until that hold is sold.
// So the shop cannot trust a hold. This file compares the core's places with the cart and with what the buyer may have.
// A "part" is one hold or order of a line, and a "code" is a promo code.

// judge returns a line whose places the buyer may not have, and why; nil = there is none. got has the places that the
// core has for the parts of the purchase. It runs whenever the cart is filled, and again on the orders before money is
// taken.
//
// The core does not tell the allotment of a place. A line whose token or request reaches an allotment says so in its
// Choice, and the right to it is then needed for every place of that line.
func (s *Sale) judge(ctx context.Context, p *Purchase, got map[Part][]client.Place) (_ *Line, why string, _ error) {
	if !slices.ContainsFunc(p.Bill, func(l BillLine) bool { return l.Quantity > 0 }) {
		return nil, "", nil // a purchase that was rebuilt from its payment has no bill to compare with
	}

	// A line may need the code, or more uses of it than the cart has got. c says which places want a use of the code.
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

	_, why, err = s.judgeExchange(ctx, p)
	if err != nil {
		return nil, "", err
	}
	if why != "" { // the fault is the whole cart's, and the first line stands for it
		return p.Lines[0], why, nil
	}
	return nil, "", nil
}

// fits reports whether the places of a hold or order of a line are those of the cart, at the prices of its bill.
func (l *Line) fits(bill Bill, event string, places, cart []client.Place) bool {
	isWrong := func(place client.Place) bool {
		isSeasonPriceAlone := catalog.IsSeason(place.Type) && !l.IsSeason()
		isBarredExtra := l.IsExtra && !l.mayAdd(place.Type)
		return !bill.charges(event, &place) || isSeasonPriceAlone || isBarredExtra
	}
	if slices.ContainsFunc(places, isWrong) || !samePlaces(labels(places), labels(cart)) {
		return false
	}

	hasOwnPrices := !l.IsExtra && !l.IsSeason() // the cart has only the sums of the other prices
	return !hasOwnPrices || samePlaces(merged(places), cart)
}

// asSold returns the places that each part had when it was sold. It leaves out an order to which the box office has
// given other places or fares since: buyers cannot do that.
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

// notePlaces copies the places of a line's holds into the line, with the prices that the buyer owes without a code.
//
// wasNamed says that the hold existed before this step, so that a browser may have changed it. If it has changed, its
// prices are not simply trusted: see pricesFromMap.
//
// In a buyer's cart, a line may gain places only if it can have come from a seat map. The buyer may have a map's token
// for the event of any other line, too, and that token may open places that the line has no right to.
func (s *Sale) notePlaces(ctx context.Context, p *Purchase, l *Line, held []client.Hold, wasNamed bool) error {
	places := placesOf(held)
	isOnMap := l.ID == FirstLine || l.ID == l.Hold // a seat map's line has one of these IDs
	if !isOnMap && !p.Request.ByStaff && len(l.Places) > 0 && !isAmong(places, l.Places) {
		return &client.Problem{Status: http.StatusConflict, Code: ReasonPriceChanged}
	}

	isStaffChoice := p.Request.ByStaff && !l.IsExtra && !p.hasCodePrices()
	if l.IsSeason() || isStaffChoice { // no browser can change these holds
		l.Places = places
		return nil
	}

	listed := l.atListPrices(places) // the same places, at their prices before any code
	isUnchanged := samePlaces(listed, l.Places) && (p.hasCodePrices() || samePlaces(places, listed))
	if !wasNamed || p.Request.ByStaff || l.IsExtra || isUnchanged {
		l.Places = listed
		return nil
	}

	// A browser has changed the hold. The event is read strongly, so that no stale price is charged.
	event, err := s.Core.Event(ctx, l.Event, client.Strong())
	if err != nil {
		return err
	}
	l.Places = p.pricesFromMap(l, places, &catalog.Event{Event: *event})
	return nil
}

// pricesFromMap returns the places of a hold that a seat map may have changed, with their prices before any code. A new
// place costs what the line already has for the same category and type, or else at least what the event says.
//
// With live prices, which change during a sale, only the hold knows what a place cost when it was taken. That price can
// be trusted, since no node that has live prices lets a browser name a price.
func (p *Purchase) pricesFromMap(l *Line, places []client.Place, e *catalog.Event) []client.Place {
	if e.LivePrices && !p.hasCodePrices() {
		return merged(places)
	}

	return l.withKnownPrices(places, func(place client.Place) int64 {
		// at is the index in l.Places of a place with this category and type; -1 = there is none.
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
