package seatmap

import (
	"cmp"
	"slices"
)

// This file has the event's price lists (books), with their ticket types and fees. A change of prices adds a book, so
// that earlier holds keep their prices. liveprices.go has the exception.
//
// A book has one flat table of prices. Say the stalls cost 5000 and the balcony 3000. A second ticket type, for
// children, has the Price 1000, and 2000 for the stalls in its Prices. The table is then {5000, 3000, 2000, 1000}, and
// a price is at type*categories + category.
//
// Each place of a hold has a Fare (fares.go), which may name a ticket type, and a price that overrides the book's.
// fareIn and priceOf find what such a place costs.

// Amount is an optional amount of money in minor units. The zero value means that no amount was given, so a given
// amount is stored plus one.
type Amount int64

// AmountOf returns an Amount that is set to units.
func AmountOf(units int64) Amount { return Amount(units + 1) }

// Said reports whether an amount was given.
func (a Amount) Said() bool { return a != 0 }

// Units returns the amount in minor units, or 0 if no amount was given.
func (a Amount) Units() int64 { return max(0, int64(a)-1) }

// TicketType is a kind of ticket, such as a child's ticket. The event's prices apply to its first type, and to other
// types where they set no price.
type TicketType struct {
	Key           string
	Price         Amount          // in all categories that Prices does not name
	Prices        []CategoryPrice // of some categories
	BoxOfficeOnly bool            // it needs an override
}

// Limits of an event's ticket types and fees.
const (
	MaxTicketTypes = 100
	MaxFees        = 16
	// MaxTypePrices bounds the ticket types times the chart's categories.
	MaxTypePrices = 4_096
)

// priceBook, or book for short, is one version of an event's price list. It never changes, and holds refer to it by
// number.
type priceBook struct {
	prices []int64 // by ticket type, then category; the first type has the event's prices
	types  []TicketType
	fees   []Fee
}

// newBook makes a price list. prices has those of the first ticket type, by category. types and fees must have been
// checked.
func newBook(plan *Plan, prices []int64, types []TicketType, fees []Fee) priceBook {
	b := priceBook{prices: prices, types: types, fees: fees}
	for i := 1; i < len(types); i++ {
		b.addType(plan, &types[i])
	}
	return b
}

// addType appends a ticket type's price for each category: the one in t.Prices, or else t.Price, or else that of the
// first type. t.Prices must be in the chart's order of categories, so only its first unused entry can match.
func (b *priceBook) addType(plan *Plan, t *TicketType) {
	unused := t.Prices
	for category := range plan.categories {
		price := b.prices[category]
		if t.Price.Said() {
			price = t.Price.Units()
		}
		if len(unused) > 0 && unused[0].Category == plan.categories[category].Key {
			price = unused[0].Price
			unused = unused[1:]
		}
		b.prices = append(b.prices, price)
	}
}

// plain reports whether the list has a price for each category and nothing else.
func (b *priceBook) plain() bool { return len(b.types) == 0 && len(b.fees) == 0 }

// categoryCount returns the number of the chart's categories, which is the number of prices of one ticket type.
func (b *priceBook) categoryCount() int { return len(b.prices) / max(1, len(b.types)) }

// hasTypes reports whether any price list has ticket types or fees.
func (m *Map) hasTypes() bool {
	return slices.ContainsFunc(m.books, func(b priceBook) bool { return !b.plain() })
}

// typeNumber returns the index of a ticket type in the list, or -1 if it is unknown. "" is the first type.
func (b *priceBook) typeNumber(key string) int {
	if key == "" {
		return 0
	}
	return slices.IndexFunc(b.types, func(t TicketType) bool { return t.Key == key })
}

// typeKey returns the name of a ticket type in answers, or "" if the list has no types.
func (b *priceBook) typeKey(number int) string {
	if len(b.types) == 0 {
		return ""
	}
	return b.types[number].Key
}

// addBook appends the price list of config. It returns false if there are too many lists.
func (m *Map) addBook(config *Config) bool {
	switch {
	case len(m.books) >= m.limits.priceBooks:
		return false
	case len(m.plan.categories) == 0 && len(m.books) > 0: // such a plan has one empty list: see snapshot.books
		return true
	}

	book := config.book(m.plan)
	m.sum += book.element(len(m.books))
	m.books = append(m.books, book)
	return true
}

// newestBook returns the number of the price list in force.
func (m *Map) newestBook() uint16 { return uint16(len(m.books) - 1) }

// book makes a price list of the settings. Their prices must be in the chart's order of categories.
func (c *Config) book(plan *Plan) priceBook {
	prices := make([]int64, len(plan.categories))
	for i := range c.Prices {
		prices[i] = c.Prices[i].Price
	}
	return newBook(plan, prices, c.TicketTypes, c.Fees)
}

// fareIn returns the ticket type and the price of a place in the price list book. number is the index of the place's
// fare in m.fares. If the list lacks the fare's type, the place came from another list and has its own price.
func (m *Map) fareIn(book uint16, category int, number uint16) (ticketType string, price int64) {
	b := &m.books[book]
	if number == 0 { // the default fare: the first ticket type, at the list's price
		return b.typeKey(0), b.prices[category]
	}
	fare := m.fares.table[number].Fare
	return cmp.Or(fare.Type, b.typeKey(0)), b.priceOf(category, fare)
}

// ticketTypeIn returns the ticket type of the fare with that number in the price list book.
func (m *Map) ticketTypeIn(book, number uint16) string {
	ticketType, _ := m.fareIn(book, 0 /* any category */, number)
	return ticketType
}

// priceOf returns the price of one place of a category with a fare.
func (b *priceBook) priceOf(category int, fare Fare) int64 {
	if fare.Price.Said() {
		return fare.Price.Units()
	}
	ticketType := max(0, b.typeNumber(fare.Type)) // an unknown type costs as much as the first
	return b.prices[ticketType*b.categoryCount()+category]
}

// element returns what the price list with that number adds to the state hash. fold and finish are the steps of the
// hash function (hash.go). Where two values share a word, the one that fits into a byte has the low 8 bits.
func (b *priceBook) element(number int) (sum uint64) {
	// Only the first type's prices are hashed from the table. The others follow from the ticket types.
	categories := b.categoryCount()
	for category, price := range b.prices[:categories] {
		sum += bookElement(number*categories+category, price)
	}
	if b.plain() {
		return sum
	}

	// Only a list with ticket types or fees hashes them, so a plain list has the hash that it had before they existed.
	x := fold(seedTypes, pair(uint32(number), uint32(len(b.types))))
	for i := range b.types {
		t := &b.types[i]
		x = fold(fold(x, hashText(t.Key)), uint64(t.Price))
		x = fold(x, uint64(len(t.Prices))<<8|uint64(octetOf(t.BoxOfficeOnly)))
		for _, p := range t.Prices {
			x = fold(fold(x, hashText(p.Category)), uint64(p.Price))
		}
	}
	for _, f := range b.fees {
		x = fold(fold(x, hashText(f.Key)), uint64(f.Amount)<<8|uint64(f.Per.Stored(f.PaidOnly)))
	}
	return sum + finish(x)
}
