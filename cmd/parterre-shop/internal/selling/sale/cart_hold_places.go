package sale

import (
	"context"
	"net/http"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/httpapi/client"
)

// The step Hold copies the places of each hold into its line, at their list prices, which are those before any promo
// code. The seat map in a buyer's browser can change a hold, so this file decides which of the hold's prices the shop
// trusts. A place's kind is its category and ticket type.

// copyHeldPlaces copies the places of a line's holds into l.Places, at their list prices. isNewHold says that this step
// has made the holds, so that no browser has changed them.
func (s *Sale) copyHeldPlaces(ctx context.Context, p *Purchase, l *Line, held []client.Hold, isNewHold bool) error {
	places := placesOf(held)
	if !p.Request.ByStaff && l.gainsPlacesWithoutMap(places) {
		return &client.Problem{Status: http.StatusConflict, Code: ReasonPriceChanged}
	}

	// No browser can change the holds of a season, or places that staff have chosen. A season's places are always
	// copied as they are. The places of staff are, too, unless a code may have lowered their prices.
	isStaffChoice := p.Request.ByStaff && !l.IsExtra && !p.hasCodePrices()
	if l.IsSeason() || isStaffChoice {
		l.Places = places
		return nil
	}

	// Without a code, a hold whose prices differ from the list prices counts as changed.
	listed := l.atListPrices(places)
	isUnchanged := samePlaces(listed, l.Places) && (p.hasCodePrices() || samePlaces(places, listed))
	if isNewHold || p.Request.ByStaff || l.IsExtra || isUnchanged {
		l.Places = listed
		return nil
	}

	// A browser has changed the hold. The event is read strongly, so that no stale price is charged.
	event, err := s.Core.Event(ctx, l.Event, client.Strong())
	if err != nil {
		return err
	}
	l.Places = p.priceChangedHold(l, places, &catalog.Event{Event: *event})
	return nil
}

// gainsPlacesWithoutMap reports whether a line's hold has gained places, although the line has not come from a seat
// map. The buyer may still have a map's token for its event, which may open places that the line has no right to.
func (l *Line) gainsPlacesWithoutMap(places []client.Place) bool {
	isFromMap := l.ID == FirstLine || l.ID == l.Hold // a seat map's line has one of these IDs
	return !isFromMap && len(l.Places) > 0 && !isAmong(places, l.Places)
}

// priceChangedHold returns the places of a hold that a browser has changed, at their list prices.
//
// With live prices, which change during a sale, only the hold knows what a place cost when it was taken. That price can
// be trusted, since no node that has live prices lets a browser name a price. But a code may have lowered it. With a
// code, and with fixed prices, the places that the line knows keep their list prices.
func (p *Purchase) priceChangedHold(l *Line, places []client.Place, e *catalog.Event) []client.Place {
	switch {
	case !e.LivePrices:
		return l.withKnownPrices(places, func(added client.Place) int64 { return l.fixedPriceOfAdded(added, e) })
	case p.hasCodePrices():
		return l.withKnownPrices(places, func(added client.Place) int64 { return l.livePriceOfAdded(added, e) })
	}
	return merged(places)
}

// fixedPriceOfAdded returns the list price of a place that is new to the line, at an event with fixed prices. If A-1 is
// in the line for 5000, then A-2 of the same kind costs 5000, whatever the hold says. A place of a new kind costs what
// the hold or the event says, whichever is more.
func (l *Line) fixedPriceOfAdded(place client.Place, e *catalog.Event) int64 {
	if sameKind := l.findKind(place); sameKind >= 0 {
		return l.Places[sameKind].Price
	}
	return max(place.Price, e.Price(place.Type, place.Category))
}

// livePriceOfAdded returns the list price of a place that is new to the line, at an event with live prices, in a cart
// with a code. A hold does not say which places of an area are the new ones. So a further standing place of a known
// kind may show a reduced price, and costs at least what the event says.
func (l *Line) livePriceOfAdded(place client.Place, e *catalog.Event) int64 {
	mayBeReduced := place.Area != "" && l.findKind(place) >= 0
	if mayBeReduced {
		return max(place.Price, e.Price(place.Type, place.Category))
	}
	return place.Price
}
