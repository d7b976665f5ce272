package seatmap

import "slices"

// This file declares the warnings in the answer to a change of settings or a move, and finds one of them: a reduced
// ticket type that costs more than the full price. That happens, for example, if the full price is lowered and the
// child's price is forgotten.

// Warnings is a set of likely oversights in a change that has succeeded. The change's receipt keeps them, so that a
// retry gets them, too. They are given since feature.KeptCategories.
type Warnings uint8

// The warnings. Numbers are stored in snapshots: never renumber.
const (
	// WarnDearReduction: a reduced ticket type costs more than the full price.
	WarnDearReduction Warnings = 1 << iota
	// WarnLostAllotments has two causes. A move to another chart has dropped blocked or allotted places, which the new
	// chart may have under other names. Or the move has renamed a sold seat, although the request may have meant to
	// give only its buyer another seat, and the two readings would put different seats into allotments.
	WarnLostAllotments

	allWarnings = WarnDearReduction | WarnLostAllotments
)

// Warnings returns the warnings about the settings of a new event, which has no earlier settings or price lists.
func (c *Config) Warnings() Warnings { return new(Map).priceWarnings(&Config{}, c) }

// markups returns, by category, how much more than the full price a ticket type costs. It is negative for a reduction.
func (c *Config) markups(t *TicketType) map[string]int64 {
	own := make(map[string]int64, len(t.Prices))
	for _, p := range t.Prices {
		own[p.Category] = p.Price
	}

	markups := make(map[string]int64, len(c.Prices))
	for _, full := range c.Prices {
		markups[full.Category] = 0
		if price, named := own[full.Category]; named {
			markups[full.Category] = price - full.Price
		} else if t.Price.Said() { // the type has one price for all categories that it does not name
			markups[full.Category] = t.Price.Units() - full.Price
		}
	}
	return markups
}

// priceWarnings returns the warnings about a change of the settings from old to next.
func (m *Map) priceWarnings(old, next *Config) Warnings {
	for i := range next.TicketTypes {
		if m.isDearReduction(old, next, &next.TicketTypes[i]) {
			return WarnDearReduction
		}
	}
	return 0
}

// isDearReduction reports whether a change makes a reduced ticket type cost more than the full price in some category.
// No setting says which types are reductions, so that is guessed from their prices. A type that has always cost more,
// such as a VIP ticket, is no reduction.
func (m *Map) isDearReduction(oldConfig, newConfig *Config, t *TicketType) bool {
	var before map[string]int64
	if i := slices.IndexFunc(oldConfig.TicketTypes, func(u TicketType) bool { return u.Key == t.Key }); i >= 0 {
		before = oldConfig.markups(&oldConfig.TicketTypes[i])
	}
	after := newConfig.markups(t)
	isCheaper := func(p CategoryPrice) bool { return after[p.Category] < 0 }
	isCheaperSomewhere := slices.ContainsFunc(newConfig.Prices, isCheaper)

	var changedAbove []string // the categories in which the markup has changed, and is above 0 both before and after
	for _, p := range newConfig.Prices {
		oldMarkup, existed := before[p.Category]
		markup := after[p.Category]
		if markup <= 0 || markup == oldMarkup { // not above the full price, or not touched by this change
			continue
		}

		roseAboveFullPrice := existed && oldMarkup <= 0
		isNewReduction := !existed && isCheaperSomewhere
		if roseAboveFullPrice || isNewReduction {
			return true
		}
		if existed {
			changedAbove = append(changedAbove, p.Category)
		}
	}
	// A type that cost more already is a reduction only if it began below the full price.
	return len(changedAbove) > 0 && m.beganCheaper(t.Key, changedAbove)
}

// beganCheaper reports whether a ticket type was below the full price of one of the categories, in the first price list
// that has the type.
func (m *Map) beganCheaper(ticketType string, categories []string) bool {
	first := slices.IndexFunc(m.books, func(b priceBook) bool { return b.typeNumber(ticketType) >= 0 })
	if first < 0 {
		return false
	}

	b := &m.books[first]
	return slices.ContainsFunc(categories, func(key string) bool {
		category := m.plan.categoryNumber(key)
		return category >= 0 && b.priceOf(category, Fare{Type: ticketType}) < b.prices[category]
	})
}
