package actors

import (
	"encoding/binary"

	"github.com/cespare/xxhash/v2"

	"github.com/parterre/parterre/actors/feature"
)

// This file computes a partition's state hash, which replicas compare. Each item of the state, such as a chart or an
// event, has a hash of its own, its element. This package calls that the item's term, as in a sum; it has nothing to do
// with Raft's terms.

// stateSum is the hash of a partition's charts, plans and events: the wrapping sum of one well-mixed term per item. A
// sum does not depend on order, and subtracting a term undoes adding it. So an entry only pays for the items that it
// touches.
type stateSum uint64

// replace exchanges an item's term in the sum. old is 0 for a new item, and term is 0 for a removed item.
func (s *stateSum) replace(old, term uint64) { *s += stateSum(term - old) }

// Hash returns the state hash at AppliedIndex. It covers all replicated state, including the log's time. Only the
// goroutine that applies entries may call it.
func (p *Partition) Hash() uint64 { return finalHash(p.sum, p.nowMillis.Load(), p.Level()) }

// finalHash mixes the sum with the log time and the feature level. The first level is left out, so that the hash equals
// that of versions from before there were levels.
func finalHash(sum stateSum, nowMillis int64, level uint8) uint64 {
	h := mix(uint64(sum), uint64(nowMillis))
	if level > feature.First {
		h = mix(h, uint64(level))
	}
	return h
}

// mix hashes two numbers to one.
func mix(a, b uint64) uint64 {
	var text [16]byte
	binary.LittleEndian.PutUint64(text[:8], a)
	binary.LittleEndian.PutUint64(text[8:], b)
	return xxhash.Sum64(text[:])
}

// Seeds distinguish terms of different kinds with equal content.
const (
	chartSeed = iota + 1
	planSeed
	eventSeed
	groupHoldSeed
	deletedSeed
	firstRevisionSeed
	spentKeySeed
)

func (c *StoredChart) term() uint64 {
	return mix(chartSeed, xxhash.Sum64(c.appendFields(make([]byte, 0, 256))))
}

func (p *storedPlan) term() uint64 { return mix(planSeed, xxhash.Sum64(p.hash[:])) }

// identify hashes the fields of an event that its actor does not own, such as its key and chart. The event's term mixes
// this with the hash of its seat map and rooms.
func (e *Event) identify() uint64 {
	b := e.appendFields(make([]byte, 0, 384), e.venue.Load())
	if e.madeMillis != 0 { // events from older feature levels lack it, and keep their hash
		b = binary.LittleEndian.AppendUint64(b, uint64(e.madeMillis))
	}
	return mix(eventSeed, xxhash.Sum64(b))
}

// appendText appends a text with its length before it, so that two texts in a row cannot be cut differently.
func appendText(b []byte, text string) []byte {
	b = binary.LittleEndian.AppendUint32(b, uint32(len(text)))
	return append(b, text...)
}
