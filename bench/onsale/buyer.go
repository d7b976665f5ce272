package onsale

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/parterre/parterre/bench/many"
	"github.com/parterre/parterre/httpapi/client"
)

// buyer plays one shop session after another: it picks places, holds them and pays.
type buyer struct {
	maps    *mapWatch
	random  *rand.Rand
	popular *rand.Zipf // rows, the front first
	number  int
}

// Most buyers want seats together, some want standing places, and a few want a table.
const (
	smallestParty, maxParty = 2, 4
	standingPercent         = 10
	tablePercent            = 1
	soldOutPause            = 50 * time.Millisecond
	// zipf is the exponent of the rows' popularity. Real sales show 1, but package rand needs more than 1.
	zipf = 1.1
)

func newBuyer(maps *mapWatch, number int, seed uint64) *buyer {
	random := rand.New(rand.NewPCG(seed, uint64(number)))
	popular := rand.NewZipf(random, zipf, 1, uint64(len(maps.arena.Rows)-1))
	return &buyer{maps: maps, random: random, popular: popular, number: number}
}

// wants fills in the buyer's choice among the places that the map shows free. It returns false when everything is sold
// or ctx ends.
func (b *buyer) wants(ctx context.Context, o *many.Order) bool {
	for {
		selection, places := b.selection()
		if places > 0 {
			o.Quantity = places
			// Strings cannot fail.
			o.Body, _ = json.Marshal(client.HoldRequest{Buyer: fmt.Sprintf("b%d", b.number), Selection: selection})
			return true
		}
		if b.nothingLeft() {
			return false
		}
		select { // something is held and may expire or be paid for: look again
		case <-ctx.Done():
			return false
		case <-time.After(soldOutPause):
		}
	}
}

// selection returns the buyer's choice and its number of places, which is 0 if the map shows nothing free.
func (b *buyer) selection() (client.Selection, int) {
	seen, party := b.maps.seen.Load(), smallestParty+b.random.IntN(maxParty-smallestParty+1)
	dice := b.random.IntN(100)
	ways := []func(*view, int) (client.Selection, int){b.seats, b.standing, b.table}
	if dice < tablePercent {
		ways[0], ways[2] = ways[2], ways[0]
	} else if dice < standingPercent {
		ways[0], ways[1] = ways[1], ways[0]
	}
	for _, way := range ways {
		if selection, places := way(seen, party); places > 0 {
			return selection, places
		}
	}
	return client.Selection{}, 0
}

// seats picks neighbours in a popular row, or else near any other row. Towards the end it picks fewer than wanted.
func (b *buyer) seats(seen *view, party int) (client.Selection, int) {
	arena := b.maps.arena
	for ; party > 0; party-- {
		row := int(b.popular.Uint64())
		if !seen.seats.HasRun(row, party) {
			row = b.random.IntN(len(arena.Rows))
		}
		seat := b.random.IntN(len(arena.Rows[row].Labels))
		if first, found := seen.seats.FreeRun(row, seat, party); found {
			return client.Selection{Seats: arena.Labels[first : first+party]}, party
		}
	}
	return client.Selection{}, 0
}

func (b *buyer) standing(seen *view, party int) (client.Selection, int) {
	for _, a := range seen.Areas {
		if quantity := min(party, int(a.Free)); quantity > 0 {
			return client.Selection{Areas: []client.AreaQuantity{{Area: a.Area, Quantity: quantity}}}, quantity
		}
	}
	return client.Selection{}, 0
}

func (b *buyer) table(seen *view, _ int) (client.Selection, int) {
	for i := range seen.Tables {
		t := seen.Tables[(i+b.number)%len(seen.Tables)]
		if strings.HasPrefix(t.State, "f") {
			return client.Selection{Tables: []client.Table{{Table: t.Table}}}, 1
		}
	}
	return client.Selection{}, 0
}

// nothingLeft reports whether the map shows nothing free and nothing held.
func (b *buyer) nothingLeft() bool {
	seen := b.maps.seen.Load()
	if strings.ContainsAny(seen.States, "fh") {
		return false
	}
	for _, a := range seen.Areas {
		if a.Free+a.Held > 0 {
			return false
		}
	}
	for _, t := range seen.Tables {
		if t.State[0] == 'f' || t.State[0] == 'h' {
			return false
		}
	}
	return true
}
