package seatmap

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
)

// This file has the event's price lists (books), with their ticket types and fees. A change of prices adds a book, so
// that earlier holds keep their prices. liveprices.go has the exception.
//
// The event's settings (Config) have a price for each category, the ticket types and the fees. checkTypes checks the
// types and fees, ownTypes copies them, and addBook makes a book of it all. A book has one flat table of prices. Say
// the stalls cost 5000 and the balcony 3000. A second ticket type, for children, has the Price 1000, and 2000 for the
// stalls in its Prices. The table is then {5000, 3000, 2000, 1000}, and a price is at type*categories + category.
//
// Each place of a hold has a Fare (fares.go), which may name a ticket type, and a price that overrides the book's.
// fareIn and priceOf find what such a place costs. answerDue uses these prices to tell what a change of an order costs.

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
	own := t.Prices
	for category := range plan.categories {
		price := b.prices[category]
		if t.Price.Said() {
			price = t.Price.Units()
		}
		if len(own) > 0 && own[0].Category == plan.categories[category].Key {
			price = own[0].Price
			own = own[1:]
		}
		b.prices = append(b.prices, price)
	}
}

// plain reports whether the list has a price for each category and nothing else.
func (b *priceBook) plain() bool { return len(b.types) == 0 && len(b.fees) == 0 }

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

// priceOf returns the price of one place of a category with a fare.
func (b *priceBook) priceOf(category int, fare Fare) int64 {
	if fare.Price.Said() {
		return fare.Price.Units()
	}
	categories := len(b.prices) / max(1, len(b.types))
	ticketType := max(0, b.typeNumber(fare.Type)) // an unknown type costs as much as the first
	return b.prices[ticketType*categories+category]
}

// answerDue sets ans.Due, the amount to be paid after an order was changed; below 0, it is to be refunded. That is the
// order's total in ans, less its total before the change. r is the request's receipt, so a retry gets the same amount.
func (m *Map) answerDue(r *receipt, ans *Answer, limit *AnswerLimit) {
	if r.code != CodeOK || limit.discards(ans) { // the caller will discard an answer that is too long
		return
	}
	if !r.created { // nothing was changed, so nothing is due
		ans.HasDue = true
		return
	}

	// Look for the places before the change. Each change of places begins a new epoch, and r.about is the epoch after
	// this one. h.past begins a list of rosters, which have the places of past epochs. Without the roster of the epoch
	// before, the amount is unknown.
	ans.HasDue = false
	h := m.holds.at(r.hold)
	for i := h.past; i != none; i = m.rosters.at(i).next {
		if before := m.rosters.at(i); before.epoch+1 == r.about {
			ans.Due = ans.Total - m.totalOf(h, before)
			ans.HasDue = true
		}
	}
}

// totalOf returns a hold's total, with its fees, while it had the places of a roster. A roster lists them as a chain of
// claims: one for each seat or table, and for the places of an area that have one fare.
func (m *Map) totalOf(h *hold, past *roster) (total int64) {
	var charged feeBase // counts the places on which fees are charged
	for i := past.first; i != none; i = m.claims.at(i).next {
		c := m.claims.at(i)
		var place Place
		m.describePlace(&place, c.place, h.book, c.fare)
		total += place.Price * int64(c.quantity)
		charged.add(place.Price, int64(c.quantity))
	}
	// Some fees apply only to orders with a paid ticket. They stay due after the last such ticket has left the order.
	charged.hadPaid = charged.paid == 0 && m.owesForPaidTicket(h, past.epoch)

	for _, fee := range m.appendFees(nil, h, charged) {
		total += fee.Amount
	}
	return total
}

// checkTypes checks the ticket types and fees of the settings: first their numbers, and then each by itself.
func (c *Config) checkTypes(plan *Plan) *ConfigError {
	types, fees := len(c.TicketTypes), len(c.Fees)
	switch {
	case types+fees == 0:
		return nil
	case len(plan.categories) == 0:
		return &ConfigError{"ticket_types", "the chart has no categories"}
	case types > MaxTicketTypes:
		return &ConfigError{"ticket_types", "at most 100"}
	case types > 1 && types*len(plan.categories) > MaxTypePrices:
		return &ConfigError{"ticket_types", "at most 4096 ticket types times categories"}
	case fees > MaxFees:
		return &ConfigError{"fees", "at most 16"}
	}

	seen := make(map[string]bool, types+fees)
	for i := range c.TicketTypes {
		isFirst := i == 0
		if e := c.TicketTypes[i].check(plan, isFirst, seen); e != nil {
			return e.in("ticket_types", i)
		}
	}

	clear(seen)
	for i := range c.Fees {
		if e := c.Fees[i].check(seen); e != nil {
			return e.in("fees", i)
		}
	}
	return nil
}

// in prefixes the error's field with the list element that contains it.
func (e *ConfigError) in(list string, i int) *ConfigError {
	return &ConfigError{list + "[" + strconv.Itoa(i) + "]." + e.Field, e.Reason}
}

// checkKey checks the key of a ticket type or a fee, and adds it to seen, which has the keys before it in its list.
func checkKey(key string, seen map[string]bool) *ConfigError {
	if key == "" || !FitsChars(key, MaxLabelChars) {
		return &ConfigError{"key", "want 1 to 64 characters"}
	}
	if seen[key] {
		return &ConfigError{"key", "named twice"}
	}
	seen[key] = true
	return nil
}

// check checks a ticket type. first says that it is the first of its list, and seen has the keys of those before it.
func (t *TicketType) check(plan *Plan, first bool, seen map[string]bool) *ConfigError {
	if e := checkKey(t.Key, seen); e != nil {
		return e
	}
	switch {
	case first && (t.Price.Said() || len(t.Prices) > 0):
		return &ConfigError{"price", "the first ticket type costs what the event's prices say"}
	case first && t.BoxOfficeOnly:
		return &ConfigError{"box_office_only", "the first ticket type is for everybody"}
	case t.Price < 0 || t.Price.Units() > MaxPriceMinorUnits:
		return &ConfigError{"price", wantPrice}
	}
	return checkPrices(plan, t.Prices, false) // false: a ticket type need not name every category
}

func (f *Fee) check(seen map[string]bool) *ConfigError {
	if e := checkKey(f.Key, seen); e != nil {
		return e
	}
	switch {
	case f.Per != FeePerOrder && f.Per != FeePerTicket:
		return &ConfigError{"per", "want order or ticket"}
	case f.Amount < 1 || f.Amount > MaxPriceMinorUnits:
		return &ConfigError{"amount", "want 1 to 1000000000000 minor units"}
	}
	return nil
}

// ownTypes returns deep copies of c's ticket types and fees. Each type's prices get the chart's order of categories.
func (c *Config) ownTypes(plan *Plan) (types []TicketType, fees []Fee) {
	for _, t := range c.TicketTypes {
		t.Key = strings.Clone(t.Key)
		t.Prices = inOrder(plan, t.Prices)
		types = append(types, t)
	}
	for _, f := range c.Fees {
		f.Key = strings.Clone(f.Key)
		fees = append(fees, f)
	}
	return types, fees
}

func sameType(a, b TicketType) bool {
	return a.Key == b.Key && a.Price == b.Price && a.BoxOfficeOnly == b.BoxOfficeOnly && slices.Equal(a.Prices, b.Prices)
}

// element returns what the price list with that number adds to the state hash. fold and finish are the steps of the
// hash function (hash.go). Where two values share a word, the one that fits into a byte has the low 8 bits.
func (b *priceBook) element(number int) (sum uint64) {
	// Only the first type's prices are hashed from the table. The others follow from the ticket types.
	categories := len(b.prices) / max(1, len(b.types))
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
