package waitroom

import (
	"encoding/binary"
)

// The state hash is a sum of element hashes, one for each session, lot, call, and word of states that is not zero;
// a change subtracts the old element and adds the new element. Hash folds the sum with the scalars. Derived data
// (counts, indexes, the heap, the draw's order, the revision of views) is left out: Verify compares it.

// Seeds distinguish the kinds of elements. Never renumber: replicas of different builds compare hashes.
const (
	seedSession = iota + 1
	seedPlaces
	seedCall
	seedSettings
	seedRoom
	seedLot
)

func placeElement(lane uint8, at, word uint64) uint64 {
	if word == 0 {
		return 0
	}
	return finish(fold(fold(seedPlaces|uint64(lane)<<8, at), word))
}

func callElement(lane uint8, c *call) uint64 {
	return finish(fold(fold(seedCall|uint64(lane)<<8, c.to), uint64(c.expiresMillis)))
}

func (s *session) element() uint64 {
	x := fold(fold(fold(seedSession|uint64(s.lane)<<8, s.serial), s.number), s.place)
	x = fold(fold(x, s.buyer), s.hold)
	if s.holdMillis != 0 || s.marks() != 0 { // keeps the hash of sessions from before feature.PresenceChecks
		x = fold(fold(x, uint64(s.holdMillis)), s.marks())
	}
	return finish(fold(fold(fold(x, uint64(s.enteredMillis)), uint64(s.idleMillis)), uint64(s.endsMillis)))
}

// sum returns the hash of the settings. Equal hashes do not prove that their texts are equal.
func (c *Config) sum() uint64 {
	x := fold(fold(seedSettings|uint64(c.Mode)<<8, uint64(c.PreQueueOpensMillis)), uint64(c.OpensMillis))
	for _, v := range c.words() {
		x = fold(x, uint64(*v))
	}
	x = fold(x, uint64(len(c.Lanes)))
	for _, lane := range c.Lanes {
		x = fold(foldText(x, lane.Key), uint64(lane.Share))
	}
	if c.Join != 0 {
		x = fold(x, uint64(c.Join))
	}
	for _, name := range c.Allotments {
		x = foldText(x, name)
	}
	if c.SetsPhase() {
		x = fold(fold(fold(x, uint64(c.ClosesMillis)), uint64(c.PlacesPerBuyer)), bit(c.ShowPrices))
	}
	if c.Notice != nil {
		for _, text := range c.Notice.texts() {
			x = foldText(x, *text)
		}
	}
	return foldText(x, c.ShopURL)
}

func (r *Room) sumSettings() uint64 {
	x := foldBytes(r.config.sum(), r.seed[:])
	if r.lots != nil {
		x = foldBytes(fold(x, uint64(r.config.MaxPerAddress)), r.lots.secret[:])
	}
	for i := range r.ring {
		k := &r.ring[i]
		x = fold(fold(fold(x, uint64(k.Number)), uint64(k.MadeMillis)), uint64(k.RetiredMillis))
		x = foldBytes(x, k.Secret[:])
	}
	x = fold(fold(x, uint64(len(r.ring))), uint64(r.ringNumber))
	for i := range r.admits {
		x = foldBytes(x, r.admits[i][:])
	}
	return fold(fold(x, uint64(len(r.admits))), uint64(r.lifeMillis))
}

// Hash returns the state hash: the same state, the same hash, on every replica.
func (r *Room) Hash() uint64 { return r.hash(r.sum, r.configSum) }

// Rehash computes Hash from scratch.
func (r *Room) Rehash() uint64 { return r.hash(r.sumElements(), r.sumSettings()) }

// sumElements computes sum from scratch.
func (r *Room) sumElements() (sum uint64) {
	for slot := range r.slots {
		if s := r.sessions.At(slot); s.serial != 0 {
			sum += s.element()
		}
	}
	for i := range r.lanes {
		l := &r.lanes[i]
		for at := l.places.words.Head; at < l.places.words.Tail; at++ {
			sum += placeElement(uint8(i), at, *l.places.words.At(at))
		}
		for n := l.calls.Head; n < l.calls.Tail; n++ {
			sum += callElement(uint8(i), l.calls.At(n))
		}
	}
	return sum + r.lots.sum()
}

func (r *Room) hash(sum, settings uint64) uint64 {
	x := fold(fold(fold(seedRoom|r.flags()<<8|uint64(r.phase)<<16, sum), settings), uint64(r.nowMillis))
	x = fold(fold(x, r.serial), uint64(r.turn.lane)|uint64(r.turn.left)<<8)
	for i := range r.lanes[:r.laneCount()] {
		l := &r.lanes[i]
		x = fold(fold(fold(x, l.given), l.drawn), l.frontier)
		x = fold(fold(x, l.expired), l.places.floor())
	}
	x = fold(fold(x, r.pace.credit), uint64(r.pace.atMillis))
	x = fold(fold(x, uint64(r.pace.pressure)), uint64(r.pace.openedMillis))
	x = r.pace.freed.fold(r.pace.calls.fold(x))
	t := &r.sales
	x = fold(fold(x, uint64(t.stock.Free)|uint64(t.stock.Held)<<32), uint64(t.stock.Sold))
	x = fold(fold(x, uint64(t.orders)|uint64(t.places)<<32), uint64(t.expired))
	if r.presenceChecks {
		x = fold(fold(fold(x, r.marks()), uint64(r.offMillis)), uint64(t.stock.TurnsMillis))
		for i := range r.lanes[:r.laneCount()] {
			x = fold(fold(x, r.lanes[i].asked), uint64(r.lanes[i].askedMillis))
		}
	}
	if !r.buyers.isEmpty() { // keeps the hash of rooms from before feature.OneNumberEach
		x = fold(fold(x, r.buyers.numbers.sum), r.buyers.repeated.sum)
	}
	if r.pace.beganMillis != 0 {
		x = fold(x, uint64(r.pace.beganMillis))
	}
	return finish(fold(x, r.revision))
}

// marks returns a session's stage and flags as bits.
func (s *session) marks() uint64 { return uint64(s.stage) | bit(s.shared)<<2 }

// marks returns the flags that came with feature.PresenceChecks.
func (r *Room) marks() uint64 {
	return bit(r.earlyDrawn) | bit(r.suspended)<<1 | bit(r.sales.stock.Off)<<2
}

func (c *recent) fold(x uint64) uint64 {
	x = fold(x, c.newest)
	for _, n := range c.counts {
		x = fold(x, uint64(n))
	}
	return x
}

const flagCount = 7

func (r *Room) flags() uint64 {
	return bit(r.live) | bit(r.lottery)<<1 | bit(r.opened)<<2 | bit(r.paused)<<3 |
		bit(r.closed)<<4 | bit(r.soldOut)<<5 | bit(r.sales.known)<<6
}

func (r *Room) setFlags(flags uint64) {
	for i, flag := range []*bool{&r.live, &r.lottery, &r.opened, &r.paused, &r.closed, &r.soldOut, &r.sales.known} {
		*flag = flags>>i&1 == 1
	}
}

// The package's own hashing: fixed for ever, since state hashes are compared between replicas of different builds.

var le = binary.LittleEndian

const (
	mixMultiplier = 0x9e3779b97f4a7c15
	mixFinal      = 0xd6e8feb86659fd93
)

// fold absorbs one word. For a fixed h it is a bijection of v, and the other way round.
func fold(h, v uint64) uint64 {
	h = (h ^ v) * mixMultiplier
	return h ^ h>>29
}

// finish spreads every bit of h over all of the result.
func finish(h uint64) uint64 {
	h ^= h >> 32
	h *= mixFinal
	h ^= h >> 32
	h *= mixFinal
	return h ^ h>>32
}

func foldText(h uint64, s string) uint64 {
	h = fold(h, uint64(len(s)))
	for len(s) > 0 {
		var word [8]byte
		s = s[copy(word[:], s):]
		h = fold(h, le.Uint64(word[:]))
	}
	return h
}

func foldBytes(h uint64, b []byte) uint64 {
	for ; len(b) >= 8; b = b[8:] {
		h = fold(h, le.Uint64(b))
	}
	return h
}

func bit(b bool) uint64 {
	if b {
		return 1
	}
	return 0
}
