package actors

import (
	"encoding/binary"

	"github.com/cespare/xxhash/v2"

	"github.com/parterre/parterre/actors/feature"
)

// This file computes a partition's state hash, which replicas compare. Each item of the state, such as a chart or an
// event, has a hash of its own, its element.

// stateSum is the hash of a partition's charts, plans and events: the wrapping sum of one well-mixed element per item.
// A sum does not depend on order, and subtracting an element undoes adding it. So an entry only pays for the items that
// it touches.
type stateSum uint64

func (s *stateSum) add(element uint64)    { *s += stateSum(element) }
func (s *stateSum) remove(element uint64) { *s -= stateSum(element) }

// replace exchanges the element of an item that has changed.
func (s *stateSum) replace(old, element uint64) { *s += stateSum(element - old) }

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

// Seeds distinguish elements of different kinds with equal content.
const (
	chartSeed = iota + 1
	planSeed
	eventSeed
	groupHoldSeed
	deletedSeed
	firstRevisionSeed
	spentKeySeed
)

func (c *StoredChart) element() uint64 {
	return mix(chartSeed, xxhash.Sum64(c.appendFields(make([]byte, 0, 256))))
}

func (p *storedPlan) element() uint64 { return mix(planSeed, xxhash.Sum64(p.hash[:])) }

// hashIdentity hashes the fields of an event that its actor does not own, such as its key and chart. The event's
// element mixes this with the hash of its seat map and rooms.
func (e *Event) hashIdentity() uint64 {
	b := e.appendFields(make([]byte, 0, 384), e.venue.Load())
	if e.createdMillis != 0 { // events from older feature levels lack it, and keep their hash
		b = binary.LittleEndian.AppendUint64(b, uint64(e.createdMillis))
	}
	return mix(eventSeed, xxhash.Sum64(b))
}

// appendText appends a text with its length before it, so that two texts in a row cannot be cut differently.
func appendText(b []byte, text string) []byte {
	b = binary.LittleEndian.AppendUint32(b, uint32(len(text)))
	return append(b, text...)
}
