package actors

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"

	"github.com/cespare/xxhash/v2"

	"github.com/parterre/parterre/actors/pages"
	"github.com/parterre/parterre/actors/seatmap"
)

// This file remembers the idempotency keys of payments for groups of events. Such a key is spent once it has bought, or
// has got a refusal after which the shop refunds the money. A retry with a spent key must never buy.
//
// The keys are replicated state, so they are written to snapshots, and each change also updates the state hash.

// spentKey records a spent key, and the answer that spent it.
type spentKey struct {
	key         seatmap.Key // see keyInGroup
	fingerprint uint64      // of the request that got the answer; 0 = unknown
	atMillis    int64
	code        seatmap.Code // the key's answer; CodeOK = it has bought
}

// keyInGroup returns the name under which a key is remembered for one group. It differs from group to group, since one
// payment may buy in several groups.
func keyInGroup(key seatmap.Key, group string) seatmap.Key {
	sum := sha256.Sum256(append(key[:], group...))
	return seatmap.Key(sum[:len(key)])
}

// element returns the key's element of the state hash.
func (k *spentKey) element() uint64 {
	return mix(spentKeySeed, xxhash.Sum64(k.appendFields(make([]byte, 0, 64))))
}

func (k *spentKey) appendFields(b []byte) []byte {
	b = append(b, k.key[:]...)
	b = binary.LittleEndian.AppendUint64(b, k.fingerprint)
	b = binary.LittleEndian.AppendUint64(b, uint64(k.atMillis))
	return append(b, byte(k.code))
}

// spentKeys remembers each spentKey for a day. The events cannot do that, since a retry may name other events.
type spentKeys struct {
	queue   pages.Queue[spentKey]  // the oldest first
	numbers map[seatmap.Key]uint64 // positions in the queue
}

// A page of the copy-on-write queue has 1<<spentKeysPageShift keys.
const spentKeysPageShift = 8

func newSpentKeys() spentKeys {
	return spentKeys{queue: pages.NewQueue[spentKey](spentKeysPageShift), numbers: map[seatmap.Key]uint64{}}
}

func (s *spentKeys) count() int { return int(s.queue.Count()) }

// find returns the record of a key, or nil.
func (s *spentKeys) find(key seatmap.Key) *spentKey {
	number, found := s.numbers[key]
	if !found {
		return nil
	}
	return s.queue.At(number)
}

func (s *spentKeys) add(sum *stateSum, k spentKey) {
	s.numbers[k.key] = s.queue.Push(k)
	sum.add(k.element())
}

// expire forgets the keys that are a day old at nowMillis. One call forgets at most forgetPerGroupCommand keys.
func (s *spentKeys) expire(sum *stateSum, nowMillis int64) {
	for range min(s.count(), forgetPerGroupCommand) {
		oldest := s.queue.At(s.queue.Head)
		if nowMillis-oldest.atMillis < seatmap.KeyLifeMillis {
			return
		}

		delete(s.numbers, oldest.key)
		sum.remove(oldest.element())
		s.queue.Pop()
	}
}

// setTimeBack lowers the time of each key to toMillis, if it is later. It is used when the log's time is set back
// (timeback.go).
func (s *spentKeys) setTimeBack(sum *stateSum, toMillis int64) {
	for number := s.queue.Head; number < s.queue.Tail; number++ {
		k := s.queue.Edit(number)
		before := k.element()
		k.atMillis = min(k.atMillis, toMillis)
		sum.replace(before, k.element())
	}
}

// all yields the keys, the oldest first.
func (s *spentKeys) all(yield func(*spentKey) bool) {
	for number := s.queue.Head; number < s.queue.Tail; number++ {
		if !yield(s.queue.At(number)) {
			return
		}
	}
}

// freeze returns a copy that never changes. It can be listed, but not searched.
func (s *spentKeys) freeze() spentKeys { return spentKeys{queue: s.queue.Share()} }

// readSpentKeys reads the snapshot's record of the spent keys, if there is one.
func (s *stagedState) readSpentKeys() error {
	if s.header.SpentKeys == 0 {
		return nil
	}

	s.in.begin(frameSpentKeys)
	// s.in keeps its first error. That error ends the loop, and s.in.end returns it.
	for n := uint32(0); n < s.header.SpentKeys && s.in.err == nil; n++ {
		var k spentKey
		var code [1]byte
		s.in.fields(k.key[:])
		k.fingerprint = s.in.uint64()
		k.atMillis = int64(s.in.uint64())
		s.in.fields(code[:])
		k.code = seatmap.Code(code[0])

		if int(k.code) >= seatmap.Codes || s.state.spentKeys.find(k.key) != nil {
			return fmt.Errorf("%w: the group's key %s is there twice, or has an unknown code", ErrSnapshotContent, k.key)
		}
		s.state.spentKeys.add(&s.sum, k)
	}
	return s.in.end()
}
