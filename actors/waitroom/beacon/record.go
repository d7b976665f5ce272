package beacon

import (
	"crypto/sha256"
	"errors"
	"fmt"

	"github.com/parterre/parterre/actors/waitroom/draw"
)

// Record is what a ballot publishes. It names nobody.
type Record struct {
	Ballot        string   `json:"ballot"`
	Count         uint64   `json:"count"`     // the entries have the numbers 1 to Count
	SetAside      []uint64 `json:"set_aside"` // these entries keep their ranks, and get no offer
	Round         uint64   `json:"round"`
	EarlierRounds []uint64 `json:"earlier_rounds"` // were announced, and given up
	Signature     string   `json:"signature"`      // of the round; "" before the draw
}

// Ranks is the order of a ballot's entries. Entries and ranks count from 1.
type Ranks struct{ order *draw.Draw }

// Draw verifies a record, and returns its ranks.
func (c Chain) Draw(r *Record) (*Ranks, error) {
	switch {
	case r.Ballot == "":
		return nil, errors.New("ballot is missing")
	case r.Count > draw.MaxCount:
		return nil, errors.New("count is too large")
	case r.Signature == "":
		return nil, errors.New("signature is missing: get the record again after the draw")
	}
	for _, entry := range r.SetAside {
		if entry < 1 || entry > r.Count {
			return nil, fmt.Errorf("set_aside has %d, but the entries are 1 to %d", entry, r.Count)
		}
	}
	random, err := c.random(r.Round, r.Signature)
	if err != nil {
		return nil, err
	}
	seed := sha256.Sum256(fmt.Appendf(nil, "ballot1 %s %d %x", r.Ballot, r.Count, random))
	return &Ranks{draw.New(&seed, 0, r.Count)}, nil
}

// Of returns the rank of an entry.
func (r *Ranks) Of(entry uint64) (rank uint64) { return r.order.Place(entry-1) + 1 }

// At returns the entry that has a rank.
func (r *Ranks) At(rank uint64) (entry uint64) { return r.order.Number(rank-1) + 1 }
