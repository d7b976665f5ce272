package sale

import (
	"cmp"
	"context"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/httpapi/client"
)

// This file has the step Price, which sets the prices of a cart's holds in the core, after the step Hold has taken the
// uses of its promo code (promo.go). An "evening" is a place that keeps a subscription's price, which no code reduces.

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
		priced, uses, pending := c.priced(p, l)
		if held[l], err = s.holdLine(ctx, p, l); err != nil {
			return s.afterFailedPrice(p, l, err)
		}

		// Set those prices in the hold. No code applies to an extra or a season, so their holds stay as they are.
		if !l.IsExtra && !l.IsSeason() {
			h := &held[l][0]
			if !samePlaces(l.atListPrices(h.Places), l.Places) { // the seat map has changed the hold meanwhile
				return jobs.Next{Step: Hold}, nil
			}
			if err := s.setPrices(ctx, l, h, priced); err != nil {
				return s.afterFailedPrice(p, l, err)
			}
		}

		l.Uses = uses
		l.PendingDiscounts = pending
	}

	return s.fillCart(ctx, p, held)
}

// setPrices gives the hold h of a line the prices in priced, and updates h. A repeated step finds the prices set, and
// makes no call.
func (s *Sale) setPrices(ctx context.Context, l *Line, h *client.Hold, priced []client.Place) error {
	if samePlaces(priced, h.Places) {
		return nil
	}

	changed, err := s.Core.Change(ctx, l.Event, l.Hold, repricing(priced))
	if err != nil {
		return err
	}
	*h = *changed
	return nil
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

// priced returns the places of the line l at the prices that they have with the cart's uses. c.places lists the
// cart's places. The first p.CodeUses of them have a use, whichever lines they are in. uses is how many of them
// are in l, and pending is the value for l.PendingDiscounts.
func (c *promoClaim) priced(p *Purchase, l *Line) (places []client.Place, uses int64, pending []pendingDiscount) {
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
		// discount is noted: see promo_discounts.go.
		if l.IsCoded && !place.isEvening && l.hasSeveralPrices(listed) {
			pending = append(pending, pendingDiscount{
				Area: place.Area, Type: place.Type, Price: place.Price, Discount: listed.Price - place.Price,
			})
		}
		places = AddPlace(places, place.Place)
	}
	return places, uses, pending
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
