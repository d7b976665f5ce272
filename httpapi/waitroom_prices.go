package httpapi

import (
	"slices"
	"sync"
	"time"

	"github.com/parterre/parterre/actors"
)

// roomPricesInterval is how long a range of prices is cached. Finding it takes a look at every place.
const roomPricesInterval = time.Second

// roomPrices is the range of the prices of a room's free places.
type roomPrices struct {
	currency        string
	lowest, highest int64
	anyFree         bool
	live            bool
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

	cached := &a.texts.slot(roundOf(event, room)).prices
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

	// A named room sells only its unreleased allotments. Without any it shows no prices, since an empty list would mean
	// the open places.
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
