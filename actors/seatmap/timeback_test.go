package seatmap

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"testing"
)

// Time is set back to some moment of a random history. The map stays sound, and nothing in it has a later time.
func TestSettingTimeBackLeavesNothingInTheFuture(t *testing.T) {
	venues := smallVenues(t)
	for seed := range 500 {
		random := rand.New(rand.NewPCG(uint64(seed), 5))
		h := newHistory(t, random, venues[seed%len(venues)])
		for range historyCommands {
			h.step()
		}
		m, toMillis := h.m, h.requests[random.IntN(historyCommands)].now
		orders, _ := m.Records().Find(&Query{Orders: true})
		counts := m.Counts()
		var before, meanwhile, after bytes.Buffer
		frozen := m.Freeze()
		_ = frozen.Encode(&before)

		m.SetTimeBack(h.now, toMillis)

		if err := m.Check(); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		if again, _ := m.Records().Find(&Query{Orders: true}); !slices.Equal(again, orders) || m.Counts() != counts {
			t.Fatalf("seed %d: orders %v and %+v became %v and %+v", seed, orders, counts, again, m.Counts())
		}
		if latest := max(m.lastUsedMillis(), m.lastConfirm/microsPerMilli); latest > toMillis {
			t.Fatalf("seed %d: something is dated %d ms ahead", seed, latest-toMillis)
		}
		_ = frozen.Encode(&meanwhile)
		if !bytes.Equal(before.Bytes(), meanwhile.Bytes()) {
			t.Fatalf("seed %d: a snapshot that was under way has changed", seed)
		}
		_ = m.Freeze().Encode(&after)
		if restored, err := Restore(h.venue.plan, &after); err != nil || restored.Hash() != m.Hash() ||
			restored.lastConfirm != m.lastConfirm {
			t.Fatalf("seed %d: the snapshot gives another map: %v", seed, err)
		}
	}
}
