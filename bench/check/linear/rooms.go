package linear

import (
	"cmp"

	"github.com/parterre/parterre/bench/history"
)

// gift is a split that may have passed places to another buyer. They count for the giver in every waiting room.
type gift struct{ called, places int64 }

// findGifts notes each buyer's gifts.
func (e *event) findGifts() {
	buyers := map[history.ID]uint64{}
	for _, o := range e.ops {
		if o.Kind.Begins() && o.Outcome == history.Done {
			buyers[o.ID] = cmp.Or(o.Buyer, buyers[o.From])
		}
	}

	e.gifts = map[uint64][]gift{}
	for _, o := range e.ops {
		giver := buyers[o.From]
		if o.Kind != history.KindSplit || o.Outcome == history.Refused || o.Buyer == 0 || o.Buyer == giver {
			continue
		}

		given := gift{called: o.Called}
		for _, p := range o.Asked {
			given.places += int64(p.Quantity)
		}
		e.gifts[giver] = append(e.gifts[giver], given)
	}
}

// mayExceedRoom reports whether the room of an operation's pass may refuse a buyer who would then have some places.
func (e *event) mayExceedRoom(o *history.Op, places int64) bool {
	if e.Terms == nil {
		return false
	}

	for _, given := range e.gifts[o.Buyer] {
		if given.called <= o.Returned {
			places += given.places
		}
	}
	limit := int64(e.Terms.LimitOf(o.Room))
	return limit > 0 && places > limit
}
