package sale

import (
	"context"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/httpapi/client"
)

// judge returns why the buyer may not have the places that the core has for the parts of a purchase, or "". The seat
// map's token can change a hold until it is sold. So judge runs whenever the cart is filled, and again on the orders
// before money is taken.
//
// The core does not tell the allotment of a place. A purchase whose token or request reaches an allotment says so in
// its Request, and the right to it is then needed for every place.
func (s *Sale) judge(ctx context.Context, p *Purchase, got map[Part][]client.Place) (reason string, err error) {
	if len(p.Bill) == 0 { // the row was lost and found, so only its payment says what was bought
		return "", nil
	}
	c, err := s.claimOf(ctx, p, p.Places, p.Currency)
	if err != nil {
		return "", err
	}
	if reason := c.lack(p); reason != "" {
		return reason, nil
	}
	for part, places := range got {
		cart, isOfSeason := c.priced(p.CodeUses, p.Currency), p.IsSeason()
		at := slices.IndexFunc(p.Extras, func(e Extra) bool { return part == Part{e.Event, e.Hold} })
		if at >= 0 {
			cart, isOfSeason = []client.Place{{Area: p.Extras[at].Area, Quantity: p.Extras[at].Quantity}}, false
		}
		isWrong := func(place client.Place) bool {
			return !p.Bill.charges(part.Event, &place) || catalog.IsSeason(place.Type) && !isOfSeason ||
				at >= 0 && !p.Request.mayAdd(place.Type)
		}
		hasOwnPrices := at < 0 && !isOfSeason // the cart has only the sums of the other prices
		if slices.ContainsFunc(places, isWrong) || !samePlaces(labels(places), labels(cart)) ||
			hasOwnPrices && !samePlaces(merged(places), cart) {
			return ReasonPriceChanged, nil
		}
	}
	if p.CodeUses > 0 && len(p.borrowed) > 0 {
		lendable, err := s.lendable(ctx, p)
		if slices.ContainsFunc(p.borrowed, func(n string) bool { return !slices.Contains(lendable, n) }) || err != nil {
			return ReasonCodeKept, err
		}
	}
	if isUsed, err := s.exchangesUsed(ctx, p); isUsed || err != nil {
		return client.CodeAlreadyInside, err
	}
	return "", nil
}

// exchangesUsed reports whether an exchange would refund a ticket that was scanned. Staff may exchange such a ticket, so
// for their exchange only a scan since its beginning counts.
func (s *Sale) exchangesUsed(ctx context.Context, p *Purchase) (bool, error) {
	if p.Request.Instead == "" {
		return false, nil
	}
	old, err := s.Find(ctx, p.Request.Instead)
	if err != nil {
		return false, err
	}
	used, err := s.usedTickets(ctx, old)
	isUsed := slices.ContainsFunc(used, func(t Ticket) bool { return slices.Contains(old.SeasonEvents(), t.Event) })
	if !isUsed || !p.Request.ByStaff {
		return isUsed, err
	}
	for _, part := range old.chosenParts() {
		err := s.Store.QueryRowContext(ctx, `select exists (select 1 from admissions where event = $1 and order_id = $2
			and at > $3)`, part.Event, part.Hold, time.UnixMilli(p.Created).UTC()).Scan(&isUsed)
		if isUsed || err != nil {
			return isUsed, err
		}
	}
	return false, nil
}

// asSold returns the places that each part had when it was sold. It leaves out an order to which the box office has
// given other places since: buyers cannot do that.
func (s *sold) asSold(p *Purchase) map[Part][]client.Place {
	got := map[Part][]client.Place{}
	for _, o := range s.orders {
		isChanged := slices.ContainsFunc(o.Removed, func(r client.RemovedPlace) bool { return r.Why == WhyChanged })
		part := Part{o.Event, o.Order}
		if !isChanged && slices.Contains(p.Parts(), part) && !p.IsReissued(o.Event, o.Order) { // it was not sold itself
			got[part] = slices.Clone(o.Places)
			for i := range o.Removed {
				got[part] = append(got[part], o.Removed[i].Place)
			}
			if slices.Contains(p.SeasonEvents(), o.Event) {
				got[part] = slices.DeleteFunc(got[part], p.Season.matchDropped())
			}
		}
	}
	return got
}

// listPrices returns the places of a hold with the prices that the buyer owes without a code. A hold that a browser
// could reach is not trusted: a place costs what the cart says of its kind, or else at least what the event says.
func (s *Sale) listPrices(ctx context.Context, p *Purchase, h *client.Hold) ([]client.Place, error) {
	places := slices.Clone(h.Places)
	isNew := func(place client.Place) bool { return p.findKind(place) < 0 }
	if p.Hold != "" && !p.Request.ByStaff && slices.ContainsFunc(places, isNew) {
		read, err := s.Core.Event(ctx, p.Event, client.Strong())
		if err != nil {
			return nil, err
		}
		for i, place := range places {
			places[i].Price = max(place.Price, (&catalog.Event{Event: *read}).Price(place.Type, place.Category))
		}
	}
	return p.atListPrices(places), nil
}
