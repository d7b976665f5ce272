package seatmap

import (
	"slices"
	"strconv"
	"strings"
)

// This file checks and copies the ticket types and fees of an event's settings, before they become a price list
// (pricebook.go).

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

// check checks a ticket type. seen has the keys of the types before it.
func (t *TicketType) check(plan *Plan, isFirst bool, seen map[string]bool) *ConfigError {
	if e := checkKey(t.Key, seen); e != nil {
		return e
	}
	switch {
	case isFirst && (t.Price.Said() || len(t.Prices) > 0):
		return &ConfigError{"price", "the first ticket type costs what the event's prices say"}
	case isFirst && t.BoxOfficeOnly:
		return &ConfigError{"box_office_only", "the first ticket type is for everybody"}
	case t.Price < 0 || t.Price.Units() > MaxPriceMinorUnits:
		return &ConfigError{"price", wantPrice}
	}
	return checkPrices(plan, t.Prices, false /* complete */)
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

// normalizedTypes returns deep copies of c's ticket types and fees. Each type's prices get the chart's order of
// categories.
func (c *Config) normalizedTypes(plan *Plan) (types []TicketType, fees []Fee) {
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
	return a.Key == b.Key && a.Price == b.Price && a.BoxOfficeOnly == b.BoxOfficeOnly &&
		slices.Equal(a.Prices, b.Prices)
}
