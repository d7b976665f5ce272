package replay

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/parterre/parterre/bench/trace"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
)

// Party is how many tickets a buyer in a rush wants.
const Party = 3

// MaxAtOnce bounds the buyers who act at the same time. Each takes two connections.
const MaxAtOnce = connections / 2

// Buyers are people who follow each other without a pause. Their numbers give them their mail and network addresses.
type Buyers struct {
	First, Count int           // their numbers
	For          time.Duration // no buyer begins later; 0 = all do
	AtOnce       int
	PerEvent     int // buyers, before the next event is sold
}

// Rush lets each buyer make one purchase with a new browser. It needs no trace.
func Rush(ctx context.Context, o *Options, buyers Buyers) (*Result, error) {
	return withPlayer(ctx, o, func(p *player) error {
		var begun atomic.Int64
		var buying sync.WaitGroup
		for range buyers.AtOnce {
			buying.Go(func() {
				for ctx.Err() == nil && (buyers.For == 0 || time.Since(p.began) < buyers.For) {
					n := int(begun.Add(1)) - 1
					if n >= buyers.Count {
						return
					}
					n += buyers.First
					p.time(wholePurchase, func() { p.newShopper(uint64(n)).buy(n, n/buyers.PerEvent) })
				}
			})
		}
		buying.Wait()
		return nil
	})
}

// buy goes from an event's page to the tickets. Every second buyer chooses on the map. The others take the best seats,
// and so does a buyer whose choice is refused.
func (s *shopper) buy(number, event int) {
	wish, k := &trace.Record{Event: uint32(event), Way: trace.WayBest, Quantity: Party}, &s.slots[0]
	b := s.browserFor(wish)
	b.open()
	stop := b.followMap()
	if number%2 == 1 {
		const spread = 7919 // a prime, so that buyers at the same time look at different rows
		onMap := *wish
		onMap.Way, onMap.Row = trace.WayWanted, uint32(number/2*spread%len(b.event.Rows))
		s.choose(b, k, &onMap)
	}
	if k.State != trace.SlotHeld {
		s.choose(b, k, wish)
	}
	stop()
	s.pay(b, k, fakestripe.Good)
}
