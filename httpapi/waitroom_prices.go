package httpapi

import (
	"slices"
	"sync"
	"time"

	"github.com/parterre/parterre/actors"
)

// A waiting room can show its visitors the lowest and the highest price of the places that are still free
// (show_prices). This file finds that range, caches it and encodes it.

// roomPricesInterval is how long a range of prices is cached. Finding it takes a look at every place.
const roomPricesInterval = time.Second

// roomPrices is the range of the prices of a room's free places.
type roomPrices struct {
	currency        string
	lowest, highest int64
	anyFree         bool // false = no place is free, so there is no range
	live            bool // the event has the setting live_prices
}

// cachedRoomPrices lets one reader find the range while the others wait for it.
type cachedRoomPrices struct {
	mu      sync.Mutex
	prices  roomPrices
	foundAt time.Time
}

// pricesOf returns the prices that a room shows, or the zero value.
func (a *api) pricesOf(event string, room *actors.RoomView) roomPrices {
	if !room.Config().ShowPrices {
		return roomPrices{}
	}

	cached := &a.roomCache.entry(roundOf(event, room)).prices
	cached.mu.Lock()
	defer cached.mu.Unlock()
	if time.Since(cached.foundAt) < roomPricesInterval {
		return cached.prices
	}

	if e, found := a.node.Event(event); found {
		cached.prices = findRoomPrices(e.View(), room)
		cached.foundAt = time.Now()
	}
	return cached.prices
}

// findRoomPrices returns the range of prices of the free places that a room sells.
func findRoomPrices(seats *actors.View, room *actors.RoomView) roomPrices {
	p := roomPrices{currency: seats.Config().Currency, live: seats.Config().LivePrices}

	// A room sells the places of its allotments; for PriceRange, an empty list means the places that are open to all.
	// An event's general room has no name. A named room sells only those of its allotments that are not yet released to
	// the public. If none is left it shows no prices, rather than those of the open places.
	stock := room.Config().Allotments
	if room.Name != "" {
		stock = unreleased(seats, stock)
	}
	if room.Name == "" || len(stock) > 0 {
		p.lowest, p.highest, p.anyFree = seats.PriceRange(stock)
	}
	return p
}

// unreleased returns the named allotments that exist and are not released.
func unreleased(seats *actors.View, names []string) (left []string) {
	for _, allotment := range seats.Allotments() {
		if !allotment.Released && slices.Contains(names, allotment.Name) {
			left = append(left, allotment.Name)
		}
	}
	return left
}

// encode writes the fields about prices into the open object of a room. It is called only for a room that shows prices.
func (p roomPrices) encode(w *writer) {
	w.Boolean("show_prices", true)
	if p.live {
		w.Boolean("live_prices", true)
	}

	if !p.anyFree {
		w.Nulls("prices")
		return
	}
	w.Name("prices")
	w.BeginObject()
	w.Text("currency", p.currency)
	w.Integer("lowest", p.lowest)
	w.Integer("highest", p.highest)
	w.EndObject()
}
