package catalog

import (
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/httpapi/client"
)

// UsualType returns the ticket type that a buyer gets without asking for another: a hidden type that the buyer's code
// opens, or a member's for members. It is empty for an event without ticket types.
func (e *Event) UsualType(isMember bool, opened ...string) string {
	types := e.Types(isMember, opened...)
	if len(types) == 0 {
		return ""
	}
	if at := slices.IndexFunc(types, IsHidden); at >= 0 {
		return types[at]
	}
	for _, key := range types {
		_, kind, _ := strings.Cut(key, "-")
		if IsForMembers(key) && !slices.Contains(types[1:], kind) { // member-child is no more usual than child
			return key
		}
	}
	return types[0]
}

// Price returns what a place of a category costs with a ticket type, without fees.
func (e *Event) Price(ticketType, category string) int64 {
	for i := range e.TicketTypes {
		t := &e.TicketTypes[i]
		if t.Key != ticketType {
			continue
		}
		if price, found := t.Prices[category]; found {
			return price
		}
		if t.Price != nil {
			return *t.Price
		}
	}
	return e.Prices[category]
}

// PriceWithFees returns the price that buyers are shown: it includes the fees for each ticket.
func (e *Event) PriceWithFees(ticketType, category string) int64 {
	price := e.Price(ticketType, category)
	return price + e.feesPer("ticket", price > 0)
}

// PriceAlone returns what an order of one place with a price costs, with all fees.
func (e *Event) PriceAlone(price int64) int64 {
	return price + e.feesPer("ticket", price > 0) + e.feesPer("order", price > 0)
}

// OrderFee returns what an order costs besides its tickets, unless they are free.
func (e *Event) OrderFee() int64 { return e.feesPer("order", true) }

func (e *Event) feesPer(what string, isPaid bool) (sum int64) {
	for i := range e.Fees {
		if f := &e.Fees[i]; f.Per == what && (isPaid || !f.PaidOnly) {
			sum += f.Amount
		}
	}
	return sum
}

// CheckPrices refuses prices, ticket types and fees with which the buyers of a ballot would pay more.
func (e *Event) CheckPrices(to *client.Settings) error {
	if !e.HasBallot || !e.IsAnnounced() {
		return nil
	}
	next := &Event{Event: client.Event{Prices: to.Prices, TicketTypes: to.TicketTypes, Fees: to.Fees}}
	rises := len(to.TicketTypes) > 0 && len(next.Types(false)) == 0
	for category := range e.Prices {
		isDearer := func(was, is string) bool {
			return next.PriceWithFees(is, category) > e.PriceWithFees(was, category) ||
				next.PriceAlone(next.Price(is, category)) > e.PriceAlone(e.Price(was, category))
		}
		rises = rises || isDearer(e.UsualType(false), next.UsualType(false)) ||
			slices.ContainsFunc(e.Types(false), func(key string) bool { return isDearer(key, key) })
	}
	if rises {
		return i18n.NewText("This show has a ballot, so its prices and fees cannot rise.").At("")
	}
	return nil
}
