package seatmap

import (
	"slices"

	"github.com/parterre/parterre/actors/coder"
)

// This file implements live prices, a setting of an event. Normally each change of prices adds a book (pricebook.go),
// and a hold pays the prices of the book that it was made with. With live prices, a place costs the price in force when
// it joins a hold. A change of prices then adds no book, so it can happen any number of times: reprice only replaces
// m.live, which has the prices in force, and is nil in other events.
//
// A hold still has a book, and each of its places has a fare, which stores what differs from that book. Say the book
// has 30.00 for a category, and the price in force rises to 35.00. A seat that was taken before has a fare without a
// price, and costs 30.00. A seat that joins the same hold afterwards gets a fare with 35.00. So a change of prices
// touches no hold or order.
//
// A Fare is a ticket type and a price, and both are optional. A parameter "named" is the Fare that the request asks
// for. A keptFare is what the event stores. It adds the category in which the place was taken, and tells a "listed"
// price, which was in force, from an "own" price, which the caller chose. The event stores each distinct keptFare once,
// in the table m.fares (fares.go). That table has a limited size, which lacksLiveFares guards.

// maxLiveFares is the number of fares at which an event with live prices refuses new prices, and moves of seats to
// other categories. The rest of the table is a reserve, so that places can still be sold at all prices in force.
const maxLiveFares = 56_000

// pricesNow returns the prices of places that are taken now.
func (m *Map) pricesNow() *priceBook {
	if m.live != nil {
		return m.live
	}
	return &m.books[m.newestBook()]
}

// offeredBook returns the number of the book whose ticket types a change of a hold may name.
func (m *Map) offeredBook(h *hold) uint16 {
	if m.live != nil {
		return m.newestBook()
	}
	return h.book
}

// reprice puts the prices, ticket types and fees of the new settings next in force, or refuses them. It serves all
// events, with or without live prices.
func (m *Map) reprice(d *decision, next *Config) Code {
	old := m.config
	switch {
	case old.LivePrices && !next.LivePrices:
		return d.invalid("live_prices", "cannot be switched off")
	case next.costsLike(old) && next.LivePrices == old.LivePrices:
		return CodeOK
	case next.LivePrices && len(m.fares.table) >= maxLiveFares:
		return m.refuseAt(d, limitFares)
	}

	// Add a book. With live prices, that is needed only if the fees differ, or the ticket types in more than their
	// prices.
	keepsBook := next.LivePrices && slices.Equal(next.Fees, old.Fees) && sameOffer(next.TicketTypes, old.TicketTypes)
	if !keepsBook {
		if added := m.addBook(next); !added {
			return m.refuseAt(d, limitPriceLists)
		}
	}

	m.setLivePrices(next)
	return CodeOK
}

// sameOffer reports whether two lists of ticket types differ only in their prices.
func sameOffer(a, b []TicketType) bool {
	return slices.EqualFunc(a, b, func(t, u TicketType) bool {
		return t.Key == u.Key && t.BoxOfficeOnly == u.BoxOfficeOnly
	})
}

// setLivePrices derives the prices in force from settings, if their prices are live.
func (m *Map) setLivePrices(config *Config) {
	if config.LivePrices {
		m.sum -= m.livePricesElement()
		m.live = new(config.book(m.plan))
		m.sum += m.livePricesElement()
	}
}

// livePricesElement returns what the prices in force add to the state hash.
func (m *Map) livePricesElement() uint64 {
	if m.live == nil {
		return 0
	}
	// element takes the number of a book. The live prices have none, and their seed sets them apart from book 0.
	return finish(fold(seedLivePrices, m.live.element(0)))
}

// fareNow returns the fare that gives a place its present price and category in a hold with the given book, which may
// be an older one. Changes of orders use it in events without live prices, too.
func (m *Map) fareNow(book uint16, place uint32, named Fare) keptFare {
	inForce := m.pricesNow()
	holdBook := &m.books[book]
	category := m.categoryNow(place)

	fare := keptFare{Fare: named, category: m.plan.categoryMark(place, category)}
	if fare.Type == "" {
		fare.Type = inForce.typeKey(0) // the first ticket type is the default
	}

	// The fare must store the price if the hold's own list lacks the ticket type, or has another price.
	price := inForce.priceOf(category, named)
	if holdBook.typeNumber(fare.Type) < 0 || holdBook.priceOf(category, fare.Fare) != price {
		fare.Price = AmountOf(price)
		fare.listed = m.live != nil && !named.Price.Said() // the price is the one in force, not the caller's
	}

	fare.Fare = holdBook.plainest(fare.Fare) // leaves the default type out, so that equal fares are stored once
	return fare
}

// joiningFare returns the fare of a place that joins a hold. Without live prices, the hold's book decides the price,
// unless the request sets one.
func (m *Map) joiningFare(book uint16, place uint32, named Fare) keptFare {
	if m.live != nil {
		return m.fareNow(book, place, named)
	}
	return keptFare{Fare: m.books[book].plainest(named)}
}

// changedFare returns the new fare of places that stay in a hold while the request names another fare for them. That is
// the fare of a joining place, with one exception: with live prices, a seat or whole table that keeps its ticket type.
//   - If the request sets an own price, the seat gets it, and keeps the category in which it was taken.
//   - If it sets none, and the seat had none, nothing changes. The seat does not get the price in force.
//   - If it sets none, and the seat had one, the seat gets the price and the category in force.
func (m *Map) changedFare(book uint16, s *fareChange) keptFare {
	next := m.joiningFare(book, s.place, s.named)
	if m.live == nil || s.place >= uint32(m.plan.slots) { // the numbers after the slots are areas
		return next
	}

	was := m.fares.at(m.fareAt(s.place))
	switch {
	case was.Type != next.Type:
		// Another ticket type gets the price and the category in force.
	case next.hasOwnPrice(): // the request sets a price, and the seat keeps only its category
		next.category = was.category
	case !was.hasOwnPrice():
		return was
	}
	return next
}

// lacksLiveFares reports whether a request must be refused because prices are live and the table of fares is too full.
// p has the places that the request takes, with the fares that it names, and book is that of their hold.
func (m *Map) lacksLiveFares(p *picks, book uint16) bool {
	return len(m.fares.table) >= maxLiveFares && m.live != nil && m.exceedsReserve(p, book)
}

// exceedsReserve reports whether the places p need new fares that the table's reserve, its part beyond maxLiveFares,
// cannot take. The reserve is for the prices in force, so it takes no new fare with an own price.
func (m *Map) exceedsReserve(p *picks, book uint16) bool {
	unknown := map[keptFare]bool{}
	ownPrice := false
	m.eachPickedFare(p, book, func(fare keptFare, _ *uint16) {
		if _, known := m.fares.numbers[fare]; !known {
			unknown[fare] = true
			ownPrice = ownPrice || fare.hasOwnPrice()
		}
	})
	return ownPrice || len(m.fares.table)+len(unknown) > maxFares
}

// livePrices writes two things into a snapshot: the ticket types with their prices in force, which no book has, and the
// slots that have changed their category. If s.Reads is set, it reads them from the snapshot instead. s.Want then marks
// the snapshot as damaged unless its condition holds.
func (s *snapshot) livePrices() {
	m := s.m
	types := m.config.TicketTypes
	if s.Reads {
		types = nil // reading must not overwrite the old slice, which the newest price list shares
	}
	for _, t := range coder.List(s.Coder, "live prices", &types, MaxTicketTypes) {
		s.ticketType(t)
	}

	// The books were read before, and have given the settings their ticket types. The types that were just read replace
	// them, and may differ only in their prices.
	if s.Reads {
		s.Want("live prices", sameOffer(types, m.config.TicketTypes))
		m.config.LivePrices = true
		m.config.TicketTypes = types
		s.Want("live prices", m.config.checkTypes(m.plan) == nil)
	}

	s.movedSlots()
	if s.Reads && s.OK() {
		m.setLivePrices(m.config)
	}
}
