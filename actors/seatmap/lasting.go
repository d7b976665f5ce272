package seatmap

import (
	"iter"
	"slices"

	"github.com/parterre/parterre/actors/feature"
)

// This file checks the limits of an event's tables, and words their refusals. A caller must learn whether waiting helps
// (CodeOverloaded), or whether the limit lasts until somebody acts (CodeLimitReached).

// lastingLimit is a limit of an event that waiting may not lift.
type lastingLimit int

const (
	limitOrders lastingLimit = iota
	limitClaims
	limitTexts
	limitAreaTickets
	limitFares
	limitPriceLists
	limitAllotments
	limitBanks
)

const (
	remedyNewEvent = "Sell further places in a new event."
	remedyMove     = "Pause the event, wait until it has no open holds, move it to its own chart with " +
		"POST /v1/events/{event}/move, and put it on sale again. The move keeps all orders and drops "
)

// lastingLimits has each limit's name in metrics, and the reason of its refusal. No receipt stores these reasons.
var lastingLimits = [...]struct{ name, reason string }{
	limitOrders: {"event_orders", "The event has as many holds and orders as it may. " + remedyNewEvent},
	limitClaims: {
		"event_claims", "The event has as many records of area places and former places as it may. " + remedyNewEvent,
	},
	limitTexts: {
		"event_text_bytes",
		"The event has as many bytes of buyers, references and metadata as it may. Erase the metadata of some orders.",
	},
	limitAreaTickets: {"event_area_tickets", "The event has used all numbers of tickets. " + remedyNewEvent},
	limitFares: {
		"event_fares",
		"The event has used as many different prices as it may. " + remedyMove + "the prices that no order has.",
	},
	limitPriceLists: {
		"event_price_lists",
		"The event has had as many price lists as it may. " + remedyMove + "the old lists. " +
			"With live_prices, only other fees or ticket types need a new list.",
	},
	limitAllotments: {"event_allotments", "The event has as many allotments as it may. Delete an allotment first."},
	limitBanks: {
		"event_row_parts",
		"Categories would divide the event's rows into too many parts. " +
			"Move whole rows, or give divided rows one category.",
	},
}

// LimitUse says how much of a limit is used.
type LimitUse struct{ Used, Max uint32 }

// LimitUses yields the name and use of each limit that waiting may not lift, always in the same order.
func (p *View) LimitUses() iter.Seq2[string, LimitUse] {
	return func(yield func(string, LimitUse) bool) {
		for limit, use := range p.uses {
			if !yield(lastingLimits[limit].name, use) {
				return
			}
		}
	}
}

type limitUses [len(lastingLimits)]LimitUse

func (m *Map) limitUses() limitUses {
	return limitUses{
		limitOrders:      {m.holds.live(), uint32(m.limits.holds)},
		limitClaims:      {m.claims.live() + m.cancelled.high, uint32(m.limits.claims)},
		limitTexts:       {uint32(m.text.live), uint32(m.limits.textBytes)},
		limitAreaTickets: {m.areaTickets, m.maxAreaTickets()},
		limitFares:       {uint32(len(m.fares.table)), uint32(m.fareLimit())},
		limitPriceLists:  {uint32(len(m.books)), uint32(m.limits.priceBooks)},
		limitAllotments:  {m.allotments.count(), MaxAllotments},
		limitBanks:       {uint32(max(0, m.plan.extraBanks)), maxExtraBanks},
	}
}

// fareLimit returns the number of fares at which new prices are refused.
func (m *Map) fareLimit() int {
	if m.live != nil {
		return maxLiveFares
	}
	return maxFares - MaxPlacesPerHold + 1
}

func (m *Map) maxAreaTickets() uint32 { return none - uint32(m.plan.slots) - MaxPlacesPerHold }

// reachedLimit returns the limit that forbids an operation from starting. One operation takes few records, so one check
// before it is enough.
func (m *Map) reachedLimit(req *Request) (limit lastingLimit, reached bool) {
	if len(m.fares.table) >= m.fareLimit() && m.lacksFares(req) {
		return limitFares, true
	}

	switch req.Op {
	case OpHold, OpSale, OpSplit, OpSplitOrder:
		// A buyer who has passed places on keeps a record even without a hold, so there may be more buyers than holds.
		if int(max(m.holds.live(), m.buyers.live())) >= m.limits.holds {
			return limitOrders, true
		}
	case OpCheckIn:
		if m.level >= feature.LastingLimits { // it only stores the gate's name
			return limitTexts, m.text.live >= m.limits.textBytes
		}
	case OpConfirm, OpChange, OpChangeOrder:
		// These need no new hold, but may need claims, tickets and texts.
	default:
		return 0, false
	}

	switch {
	case m.areaTickets >= m.maxAreaTickets():
		return limitAreaTickets, true
	case int(m.claims.live()+m.cancelled.high) >= m.limits.claimsFor(req.Op, m.level):
		return limitClaims, true
	}
	return limitTexts, m.text.live >= m.limits.textBytes
}

// lacksFares reports whether a request cannot do with a table of fares that is nearly full. The rest of the table is
// for changes of orders, in which any joining place may need a fare.
func (m *Map) lacksFares(req *Request) bool {
	if m.level < feature.LastingLimits {
		return req.namesFares()
	}

	if req.Op == OpChangeOrder {
		joining := len(req.Add.Seats) + len(req.Add.Tables) + len(req.Add.Areas) +
			len(req.swaps()) + len(req.Replacements())
		return len(m.fares.table)+joining > maxFares || m.live != nil && req.NamesPrices()
	}
	if !req.namesFares() || m.live != nil { // live fares depend on the places: see lacksLiveFares
		return false
	}

	// A changed hold keeps the price list that it was made with.
	book := &m.books[m.newestBook()]
	if number, ok := m.findNamed(req); ok && req.Op == OpChange {
		book = &m.books[m.holds.at(number).book]
	}

	b := req.BoxOffice
	named := slices.Concat(b.SeatFares, b.TableFares, b.AreaFares)
	for _, party := range b.PartyTypes {
		named = append(named, Fare{Type: party.Type})
	}

	// A fare that the table has already needs no room.
	return slices.ContainsFunc(named, func(fare Fare) bool {
		_, known := m.fares.numbers[keptFare{Fare: book.plainest(fare)}]
		return !known || book.typeNumber(fare.Type) < 0 // respell may turn it into another fare
	})
}

// mayPass reports whether waiting may help: the table of a limit has records that the event will forget by itself.
func (m *Map) mayPass(limit lastingLimit, op Op) bool {
	orders := m.byState[HoldConfirmed] + m.byState[HoldCancelled] // an event never forgets them
	switch limit {
	case limitOrders:
		return orders < m.limits.holds
	case limitClaims:
		return int(m.cancelled.high) < m.limits.claimsFor(op, m.level) &&
			(m.rosters.live() > 0 || m.byState[HoldHeld] > 0)
	case limitTexts:
		return int(m.holds.live()) > orders || m.text.live-m.kept.bytes-m.recent.bytes < m.limits.textBytes
	}
	return false
}

// refuseAt ends a decision at a limit.
func (m *Map) refuseAt(d *decision, limit lastingLimit) Code {
	reason := lastingLimits[limit].reason
	if m.mayPass(limit, d.req.Op) {
		return d.refuse(CodeOverloaded, reason+" Or wait: a hold makes room a day after its end.")
	}
	return m.refuseForGood(d, reason)
}

// refuseForGood ends a decision at a limit that waiting does not lift. A payment never gets CodeLimitReached: released
// clients would give the money back, although its key stays free.
func (m *Map) refuseForGood(d *decision, reason string) Code {
	if m.level < feature.LastingLimits || d.req.Op.pays() {
		return d.refuse(CodeOverloaded, reason)
	}
	return d.refuse(CodeLimitReached, reason)
}
