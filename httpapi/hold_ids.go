package httpapi

import (
	"encoding/binary"
	"math/rand/v2"
	"time"

	"github.com/parterre/parterre/actors/seatmap"
)

// This file makes the ids of new holds. The node chooses them, since replicas must decide without randomness.

// nowNanos returns the cluster's time for the id of a hold. The machine's clock supplies the finer digits.
func (a *api) nowNanos() int64 {
	now := time.Now()
	// off is how far the cluster's time is from this machine's. Correcting less than 500 ms would only shuffle ids.
	if off := a.nodeMillis() - now.UnixMilli(); max(off, -off) > 500 {
		now = now.Add(time.Duration(off) * time.Millisecond)
	}
	return now.UnixNano()
}

// holdIDAt returns an id for a hold made at that time. It is chosen before the proposal, so every replica and retry
// sees the same id. It is a UUIDv7 with the random bits of a generated key.
func holdIDAt(nanos int64) (id seatmap.ID) {
	const perMilli = 1_000_000

	// The layout is that of RFC 9562, 6.2, method 3, so that ids also sort by time within a millisecond. The first half
	// has 48 bits of milliseconds, 4 of the version, and 12 of the millisecond's fraction. The second half has 2 bits of
	// the variant, and 62 random bits.
	const version, variant = 0x7000, 0x8000_0000_0000_0000
	millis := uint64(nanos / perMilli)
	fraction := (uint64(nanos%perMilli) << 12) / perMilli
	binary.BigEndian.PutUint64(id[:8], millis<<16|version|fraction)
	binary.BigEndian.PutUint64(id[8:], variant|rand.Uint64()>>2)
	return id
}
