package sale

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/httpapi/client"
)

// This file reads what imports from another ticket system have brought. An OldOrder is an order as the import's file
// has it. Each of its places is an OldPlace, which names one event, or all coming events ("evenings") of a
// subscription. The import turns the old order into a purchase.
//
// Staff may load a file again, or a later export of the same orders. So compareImport tells whether an old order still
// agrees with its purchase, and ticketsFor finds the ticket that each of its places has become. [Sale.Import] calls
// both, and FindImported only compares. The functions at the end of the file list the imports and sum them up.

// FindImported compares an old order with its purchase, and writes nothing. It returns nil if the order is not
// imported, or is taken back.
func (s *Sale) FindImported(ctx context.Context, o *OldOrder) (*ImportedOrder, error) {
	id, exists, err := s.purchaseFor(ctx, o.Key)
	if err != nil {
		return nil, err
	}
	if !exists {
		return nil, nil
	}

	p, err := s.Find(ctx, id)
	if err != nil {
		return nil, err
	}
	hasNoPlacesYet := p.SoldAt == 0 && p.PayUntil == 0
	if p.Import == "" || p.IsTakenBack() || hasNoPlacesYet {
		return nil, nil
	}
	return s.compareImport(ctx, p, o)
}

// HasImport reports whether an old order has a purchase, even one that is still taking its places after a crash.
func (s *Sale) HasImport(ctx context.Context, key string) (bool, error) {
	_, exists, err := s.purchaseFor(ctx, key)
	return exists, err
}

// compareImport compares an old order with what its purchase was sold with: the places, the prices, and whether it is
// paid. A later file lacks the events that have begun since, so these do not count. If a subscription has lost evenings
// in that way, the prices of subscriptions are not compared.
func (s *Sale) compareImport(ctx context.Context, p *Purchase, o *OldOrder) (*ImportedOrder, error) {
	found := &ImportedOrder{ID: p.ID, Import: p.Import, IsNew: p.IsNew}
	if p.IsNew { // it has just been made from this order, so there is nothing to compare
		return found, nil
	}

	// Count the old order's side, which is called "asked". A PlaceAt is a place at one event, so a subscription's seat
	// for five evenings counts as five. askedSum has two sums of prices: of single tickets, and of subscriptions.
	const ofSingles, ofSubscriptions = false, true
	asked := map[PlaceAt]int{}
	askedSum := map[bool]int64{}
	isAsked := map[string]bool{} // by event
	for _, place := range o.Places {
		askedSum[place.Subscription != ""] += place.Price
		for _, event := range place.Events {
			asked[PlaceAt{event, place.label()}]++
			isAsked[event] = true
		}
	}

	// Count the purchase's side, which is called "has", in the same way. A "season" is a subscription.
	has := map[PlaceAt]int{}
	hasSum := map[bool]int64{}
	isShortened := false // a subscription has evenings that do not count
	for _, l := range p.Lines {
		events, err := s.withoutPast(ctx, l.Events(), isAsked)
		if err != nil {
			return nil, err
		}
		if len(events) > 0 {
			hasSum[l.IsSeason()] += l.Total
			isShortened = isShortened || len(events) < len(l.Events())
		}
		for _, event := range events {
			for _, place := range singles(l.Places) {
				has[PlaceAt{event, labelOf(&place)}]++
			}
		}
	}

	// Compare the two sides. The difference has room for one pair of sums: those of the single tickets if they differ,
	// and else those of the subscriptions. IsPaidBefore says that the purchase was imported as a paid order.
	isPaid := o.ReserveUntil == 0
	d := ImportDifference{OnlyAsked: placesBeyond(asked, has), OnlyHere: placesBeyond(has, asked), Currency: p.Currency}
	switch {
	case !isPaid || !p.IsPaidBefore(): // a reservation has today's prices, so its sums are not compared
	case askedSum[ofSingles] != hasSum[ofSingles]:
		d.Asked, d.Here = askedSum[ofSingles], hasSum[ofSingles]
	case !isShortened:
		d.Asked, d.Here = askedSum[ofSubscriptions], hasSum[ofSubscriptions]
	}

	found.Difference = d
	found.Differs = !maps.Equal(asked, has) || isPaid != p.IsPaidBefore() || d.Asked != d.Here
	return found, nil
}

// placesBeyond returns the places that one count has more often than another, in order.
func placesBeyond(one, other map[PlaceAt]int) (places []PlaceAt) {
	for place, count := range one {
		if count > other[place] {
			places = append(places, place)
		}
	}
	slices.SortFunc(places, func(a, b PlaceAt) int {
		return cmp.Or(cmp.Compare(a.Event, b.Event), CompareLabels(a.Label, b.Label))
	})
	return places
}

// withoutPast returns those of a line's events that count in a comparison: the events that the old order names
// (isAsked), and any others that have not begun and are neither cancelled nor deleted.
func (s *Sale) withoutPast(ctx context.Context, events []string, isAsked map[string]bool) (left []string, _ error) {
	for _, key := range events {
		if isAsked[key] {
			left = append(left, key)
			continue
		}

		e, err := s.cachedEvent(ctx, key)
		switch {
		case client.CodeOf(err) == client.CodeUnknownEvent: // a deleted event is left out
		case err != nil:
			return nil, err
		case e.State != stateCancelled && (e.StartsAt == nil || e.StartsAt.After(time.Now())):
			left = append(left, key)
		}
	}
	return left, nil
}

// soldTicket is a ticket of an imported order, as the shop's copy has it.
type soldTicket struct {
	name, label, ticketType string // an ended ticket has no name
	total                   int64
}

// ticketsFor returns the names of the tickets that an old order's places have become. names[i][k] belongs to the place
// o.Places[i] at its event k. A name is "" if the ticket has ended or is not found. Equal places of an area get their
// tickets in the order of the sale.
func (s *Sale) ticketsFor(ctx context.Context, p *Purchase, o *OldOrder) ([][]string, error) {
	// Read the purchase's tickets from the copy, and group them by event, with those of subscriptions apart.
	type kind struct {
		event    string
		isSeason bool
	}
	left := map[kind][]soldTicket{} // the tickets that no place has got yet
	for _, l := range p.Lines {
		for _, part := range l.Parts() {
			some, err := store.All(s.Store.Rows(ctx, `select case when cancelled_at is null then ticket else '' end,
				place, ticket_type, price + fees from tickets where event = $1 and order_id = $2
				order by length(ticket), ticket`, part.Event, part.Hold),
				func(t *soldTicket) []any { return []any{&t.name, &t.label, &t.ticketType, &t.total} })
			if err != nil {
				return nil, err
			}
			of := kind{part.Event, l.IsSeason()}
			left[of] = append(left[of], some...)
		}
	}

	// Each place takes the best match out of its group, so that no ticket is given twice.
	names := make([][]string, len(o.Places))
	for i, place := range o.Places {
		names[i] = make([]string, len(place.Events))
		for evening, event := range place.Events {
			of := kind{event, place.Subscription != ""}
			if at := place.findTicket(left[of], evening); at >= 0 {
				names[i][evening] = left[of][at].name
				left[of] = slices.Delete(left[of], at, at+1)
			}
		}
	}
	return names, nil
}

// findTicket returns the index of the ticket that is most like the place at one of its evenings, or -1. The ticket must
// have the place's label. In an area many do, so the price and the type decide, and then the order of the list.
func (pl *OldPlace) findTicket(tickets []soldTicket, evening int) int {
	best := -1
	bestLikeness := -1
	for i, t := range tickets {
		// The likeness is 3 for the same price and type, 2 for the price alone, 1 for the type alone, and else 0.
		hasSamePrice := t.total == pl.PriceAt(evening)
		hasSameType := t.ticketType == cmp.Or(pl.Type, t.ticketType) // a place without a type matches any
		likeness := 2*store.Bit(hasSamePrice) + store.Bit(hasSameType)
		if t.label == pl.label() && likeness > bestLikeness {
			best = i
			bestLikeness = likeness
		}
	}
	return best
}

// ImportedIDs returns the next purchases of an import after an ID. The name "" stands for all imports.
func (s *Sale) ImportedIDs(ctx context.Context, name, after string, limit int) ([]string, error) {
	return s.Store.Texts(ctx, `select purchase from purchases where imported != '' and $1 in ('', imported)
		and purchase > $2 order by purchase limit $3`, name, after, limit)
}

// ImportSum counts the orders and gift cards of an import that are not taken back.
type ImportSum struct {
	Name                    string
	AtMillis, Orders, Cards int64
}

// Imports returns the imports of which orders or gift cards are left, the newest first.
func (s *Sale) Imports(ctx context.Context) ([]ImportSum, error) {
	const query = `select imported, min(created), cast(sum(is_order) as bigint), cast(sum(1 - is_order) as bigint) from (
			select imported, created, 1 as is_order from purchases where imported != ''
			union all select imported, created, 0 from codes where imported != ''
		) as brought group by imported order by 2 desc, 1`
	return store.All(s.Store.Rows(ctx, query), func(i *ImportSum) []any {
		return []any{&i.Name, &i.AtMillis, &i.Orders, &i.Cards}
	})
}

// ImportedAmounts returns, by currency, the sum of the old prices of an import's paid orders and the old balances of
// its gift cards. The money paid in the old system is a payment with the means Opening.
func (s *Sale) ImportedAmounts(ctx context.Context, name string) (map[string]int64, error) {
	const query = `select currency, cast(sum(amount) as bigint) from (
			select currency, (select coalesce(sum(m.amount), 0) from payments m
				where m.purchase = purchases.purchase and m.means = $2) as amount
			from purchases where imported != '' and imported = $1
			union all select currency, amount from codes where imported != '' and imported = $1
		) as brought where amount > 0 group by currency`
	amounts := map[string]int64{}
	for scan := range s.Store.Rows(ctx, query, name, Opening) {
		var currency string
		var amount int64
		if err := scan(&currency, &amount); err != nil {
			return nil, err
		}
		amounts[currency] = amount
	}
	return amounts, nil
}
