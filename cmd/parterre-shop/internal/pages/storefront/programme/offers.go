package programme

import (
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/ballot"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/membership"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/notices"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/season"
)

// offer is what a list says about the tickets of a date, a show or a season.
type offer struct {
	Price string // "from CHF 43.50"; "" = nothing can be bought now
	State string // "Few left", "Sold out"
	IsFew bool

	chance chance
	lowest int64
	opens  time.Time
}

// chance orders offers: of several dates, a list names the best.
type chance int

const (
	isCancelled chance = iota
	isClosed
	isEmpty
	comesLater
	isOnSale
)

// offers makes the offers for one visitor.
type offers struct {
	*site.Visit
	isMember bool
	stocks   map[string]*catalog.Stock
}

func readOffers(v *site.Visit) (o *offers, err error) {
	o = &offers{Visit: v, isMember: site.IsMember(v)}
	allotment := ""
	if o.isMember {
		allotment = membership.Allotment
	}
	o.stocks, err = v.Catalog.Stocks(v.R.Context(), allotment)
	return o, err
}

// of returns what the visitor can have at an event.
func (o *offers) of(e *catalog.Event) offer {
	if b, _ := pendingBallot(o.Visit, e); b != nil { // the event's own page reports an error
		return ballotOffer(o.Visit, b, e)
	}
	opens, left := e.OpensAt(), o.stocks[e.Key()]
	if opens != nil { // the visitor may have a presale
		r, _ := site.RightsAt(o.Visit, e) // the event's own page reports an error
		reach, _, err := site.ReachAt(o.Visit, e, &r)
		if err == nil {
			opens = reach.OpensAt
		}
		if opens == nil { // only the presale's places count
			if places, err := o.Catalog.Places(o.R.Context(), e, reach.OnSale...); err == nil {
				left = catalog.StockOf(places)
			}
		}
	}
	return o.offer(e, e.UsualType(o.isMember), left, opens)
}

// ofSeason returns what the visitor can have of a season.
func (o *offers) ofSeason(s *season.Season) offer {
	var left *catalog.Stock
	for _, key := range s.Keys() {
		left = left.And(o.stocks[key])
	}
	all := s.AsEvent()
	return o.offer(all, s.Types[0], left, all.OpensAt())
}

// ofAll returns the best offer among dates.
func (o *offers) ofAll(dates []*catalog.Event) (best offer) {
	for i, e := range dates {
		next := o.of(e)
		switch {
		case i == 0, next.chance > best.chance, next.chance == best.chance && next.opens.Before(best.opens):
			best = next
		case next.chance == isOnSale:
			if next.lowest < best.lowest {
				best.Price, best.lowest = next.Price, next.lowest
			}
			if !next.IsFew {
				best.State, best.IsFew = next.State, false
			}
		}
	}
	return best
}

func (o *offers) offer(e *catalog.Event, ticketType string, left *catalog.Stock, opens *time.Time) offer {
	switch {
	case e.IsCancelled():
		return offer{State: o.T("is_cancelled"), chance: isCancelled}
	case e.IsOver():
		return offer{State: o.T("is_closed"), chance: isClosed}
	case !e.OnSale(), e.HasClosed():
		return offer{State: o.T("is_not_sold"), chance: isClosed}
	case opens != nil:
		return offer{State: o.T("on_sale_from", o.ShortDay(opens)+", "+o.TimeOfDay(opens)), chance: comesLater, opens: *opens}
	case left.IsEmpty() && notices.HasList(e) && e.HasBallot:
		return offer{State: o.T("lot_state_drawn") + " · " + o.T("list_title"), chance: isEmpty}
	case left.IsEmpty() && notices.HasList(e):
		return offer{State: o.T(site.Lack(left)) + " · " + o.T("list_title"), chance: isEmpty}
	case left.IsEmpty():
		return offer{State: o.T(site.Lack(left)), chance: isEmpty}
	}
	var prices []int64
	for category := range e.Prices {
		if left.Has(category) {
			prices = append(prices, e.PriceAlone(e.Price(ticketType, category)))
		}
	}
	if len(prices) == 0 {
		return offer{State: o.T("none_on_sale"), chance: isEmpty}
	}
	if minAmount, _, _ := site.GiftRange(o.Visit, e); minAmount > 0 { // the card's own page reports an error
		prices = append(prices, e.PriceAlone(minAmount))
	}
	found := offer{chance: isOnSale, lowest: slices.Min(prices), IsFew: left.IsFew()}
	found.Price = o.T("from", o.Money(found.lowest, e.Currency))
	if slices.Max(prices) == 0 {
		found.Price = o.T("is_free")
	}
	if site.IsAtBoxOffice(o.Server, e, append(e.Types(o.isMember), ticketType)) {
		found.State, found.IsFew = o.T("at_box_office"), false
	} else if found.IsFew {
		found.State = o.T("few_left")
	}
	return found
}

// pendingBallot returns the ballot that covers all of some dates and is not drawn yet, or nil.
func pendingBallot(v *site.Visit, dates ...*catalog.Event) (found *ballot.Ballot, _ error) {
	for _, e := range dates {
		if e.IsCancelled() || e.IsOver() {
			continue
		}

		b, err := site.BallotOf(v, e)
		if err != nil {
			return nil, err
		}
		if b == nil || b.Phase == ballot.Drawn || found != nil && found.Name != b.Name {
			return nil, nil
		}
		found = b
	}
	return found, nil
}

// ballotOffer returns what a list says of a date before its draw.
func ballotOffer(v *site.Visit, b *ballot.Ballot, e *catalog.Event) offer {
	day := v.At(e.Zone).ShortDay
	switch b.Phase {
	case ballot.Planned:
		return offer{State: v.T("lot_state_coming", day(&b.Opens)), chance: comesLater, opens: b.Opens}
	case ballot.Open:
		return offer{State: v.T("lot_state_open", day(&b.Closes)), chance: comesLater}
	}
	return offer{State: v.T("lot_state_closed", day(&b.Draws)), chance: comesLater, opens: b.Draws}
}
