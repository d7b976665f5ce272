package sale

import (
	"context"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/httpapi/client"
)

// The seat map in a buyer's browser has a token with which it can change its hold in the core, until that hold is sold.
// So the shop cannot trust a hold, and calls checkPlaces twice: on the holds before the buyer sees the cart (fillCart),
// and on the orders before it takes the money (the step Settle, with asSold).
//
// A Part names one hold, and later its order: a line has one, and a season has one for each of its events. The Bill is
// what the cart charges, as quantities and prices for each event, category and ticket type.

// checkPlaces returns a line whose places the buyer may not have, and why; nil = there is none. inCore has the places
// that the core has for the parts of the purchase. A part that inCore lacks is not compared.
//
// The core does not tell the allotment of a place. A line whose token or request reaches an allotment says so in its
// Choice, and the right to it is then needed for every place of that line.
func (s *Sale) checkPlaces(
	ctx context.Context, p *Purchase, inCore map[Part][]client.Place,
) (_ *Line, why string, _ error) {
	hasBill := slices.ContainsFunc(p.Bill, func(l BillLine) bool { return l.Quantity > 0 })
	if !hasBill { // the purchase was rebuilt from its payment, so there is nothing to compare with
		return nil, "", nil
	}

	// The cart must have a use of its promo code for each place that needs one.
	promo, err := s.claimOf(ctx, p)
	if err != nil {
		return nil, "", err
	}
	if l, why := promo.lack(p); l != nil {
		return l, why, nil
	}

	if l := p.findChangedLine(inCore, promo); l != nil {
		return l, ReasonPriceChanged, nil
	}

	// If the cart is an exchange, it must still be allowed to replace the old tickets.
	_, why, err = s.checkExchange(ctx, p)
	if err != nil {
		return nil, "", err
	}
	if why != "" { // the fault is the whole cart's, and the first line stands for it
		return p.Lines[0], why, nil
	}
	return nil, "", nil
}

// findChangedLine returns a line that has other places or prices in the core than the cart shows, or nil.
func (p *Purchase) findChangedLine(inCore map[Part][]client.Place, promo *promoClaim) *Line {
	for _, l := range p.Lines {
		expected, _, _ := promo.priced(p, l) // the line's places, at their prices with the promo code
		for _, part := range l.Parts() {
			actual, has := inCore[part]
			if !has {
				continue
			}
			if !l.allowsPlaces(p.Bill, part.Event, actual) || !l.matchesPlaces(actual, expected) {
				return l
			}
		}
	}
	return nil
}

// allowsPlaces reports whether each place has a price that the bill charges, and a ticket type that this sort of line
// may have.
func (l *Line) allowsPlaces(bill Bill, event string, places []client.Place) bool {
	for _, place := range places {
		isSeasonTypeOutsideSeason := catalog.IsSeason(place.Type) && !l.IsSeason()
		isBarredExtra := l.IsExtra && !l.mayAdd(place.Type)
		if !bill.charges(event, &place) || isSeasonTypeOutsideSeason || isBarredExtra {
			return false
		}
	}
	return true
}

// matchesPlaces reports whether the core has the seats, tables and quantities that the line expects. In an ordinary
// line, each single place must also have the expected type and price.
func (l *Line) matchesPlaces(actual, expected []client.Place) bool {
	if !samePlaces(withoutFares(actual), withoutFares(expected)) {
		return false
	}
	if l.IsExtra || l.IsSeason() { // their prices are compared only with the bill
		return true
	}
	return samePlaces(merged(actual), expected)
}

// asSold returns the places that each part had when it was sold, for checkPlaces. These include tickets that were
// cancelled or passed on since. It leaves out an order to which the box office has given other places or fares: buyers
// cannot do that.
func (s *soldOrders) asSold(p *Purchase) map[Part][]client.Place {
	places := map[Part][]client.Place{}
	for _, o := range s.orders {
		isChangedByStaff := len(o.Repriced) > 0 ||
			slices.ContainsFunc(o.Removed, func(r client.RemovedPlace) bool { return r.Why == WhyChanged })
		part := Part{Event: o.Event, Hold: o.Order}
		isOriginal := slices.Contains(p.Parts(), part) && !p.IsReissued(o.Event, o.Order) // it was not split off
		if isChangedByStaff || !isOriginal {
			continue
		}

		// A place that was dropped from a season is sold with the others, but is not in the cart.
		places[part] = EverSold(o)
		for _, l := range p.Lines {
			if slices.Contains(l.Parts(), part) {
				places[part] = slices.DeleteFunc(places[part], l.Season.matchDropped())
			}
		}
	}
	return places
}
