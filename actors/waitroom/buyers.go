package waitroom

import (
	"slices"

	"github.com/parterre/parterre/actors/coder"
)

// From feature.OneNumberEach on, a buyer who joins again gets the same number until a presence check reaches that
// number. So a buyer has one lot in a draw, and counts once for the visitors behind. Near the front, sessions ensure
// the same (presence.go).

// maxEntries bounds a register. Past it, joins get new numbers.
const maxEntries = 1 << 20

// register maps a value within a lane to another. Its entries are only appended, so that a frozen state shares them; if
// several entries have the same key, the last entry counts.
type register struct {
	entries []entry
	values  map[entryKey]uint64 // derived from entries; never iterated
	sum     uint64              // hash of entries, in their order
}

type entryKey struct {
	lane uint8
	key  uint64
}

type entry struct {
	entryKey
	value uint64
}

func (g *register) get(lane uint8, key uint64) (value uint64, ok bool) {
	value, ok = g.values[entryKey{lane, key}]
	return value, ok
}

// put adds an entry, and reports whether there was room for it.
func (g *register) put(lane uint8, key, value uint64) bool {
	if len(g.entries) == maxEntries {
		return false
	}
	if g.values == nil {
		g.values = map[entryKey]uint64{}
	}
	e := entry{entryKey{lane, key}, value}
	g.entries, g.values[e.entryKey], g.sum = append(g.entries, e), value, e.foldInto(g.sum)
	return true
}

func (e *entry) foldInto(sum uint64) uint64 {
	return fold(fold(fold(sum, uint64(e.lane)+1), e.key), e.value)
}

// buyers records the visitors who joined with a buyer's id.
type buyers struct {
	numbers register // by buyer; emptied whenever all numbers have been asked
	// repeated are the numbers that were given more than once. A buyer's id is not authenticated, so no holder of such
	// a number can end the visit for the other holders.
	repeated register
}

func (b *buyers) isEmpty() bool { return len(b.numbers.entries)+len(b.repeated.entries) == 0 }

// numberFor returns the number for a visitor who joins; buyer 0 = unknown.
func (r *Room) numberFor(lane uint8, buyer uint64) uint64 {
	l := &r.lanes[lane]
	if number, ok := r.repeatNumber(lane, buyer); ok {
		return number
	}
	if buyer != 0 {
		r.buyers.numbers.put(lane, buyer, l.given)
	}
	l.given++
	return l.given - 1
}

// repeatNumber gives a buyer's number again, unless a presence check has reached it.
func (r *Room) repeatNumber(lane uint8, buyer uint64) (number uint64, ok bool) {
	l := &r.lanes[lane]
	if number, ok = r.buyers.numbers.get(lane, buyer); !ok || l.place(number) < l.asked {
		return 0, false
	}
	return number, r.wasRepeated(lane, number) || r.buyers.repeated.put(lane, number, 0)
}

func (r *Room) wasRepeated(lane uint8, number uint64) bool {
	_, was := r.buyers.repeated.get(lane, number)
	return was
}

// forgetBuyers frees the buyers' numbers once none of them can be given again.
func (r *Room) forgetBuyers() {
	for i := range r.lanes {
		if r.lanes[i].asked < r.lanes[i].given {
			return
		}
	}
	r.buyers.numbers = register{}
}

// sweepPlaces is how many places are asked between two sweeps. All lanes count, since they share the registers.
const sweepPlaces = maxEntries / 4

// isSweepDue reports whether the places that were just asked complete another sweepPlaces.
func (r *Room) isSweepDue(justAsked uint64) bool {
	var asked uint64
	for i := range r.lanes {
		asked += r.lanes[i].asked
	}
	return asked%sweepPlaces < justAsked
}

// sweepBuyers drops the entries that cannot matter any more, so that a line that never ends does not fill the
// registers. After a lane's draw, a number is its own place.
func (r *Room) sweepBuyers() {
	r.buyers.numbers.sweep(func(e entry) bool {
		l := &r.lanes[e.lane]
		return l.drawn <= l.asked && e.value < l.asked
	})
	r.buyers.repeated.sweep(func(e entry) bool {
		l := &r.lanes[e.lane]
		return l.drawn <= l.places.floor() && e.key < l.places.floor()
	})
}

// sweep replaces a register that is half full with a register without the stale entries.
func (g *register) sweep(isStale func(entry) bool) {
	if len(g.entries) < maxEntries/2 || !slices.ContainsFunc(g.entries, isStale) {
		return
	}
	var kept register
	for _, e := range g.entries {
		if !isStale(e) {
			kept.put(e.lane, e.key, e.value)
		}
	}
	*g = kept
}

// register writes or reads the entries of a register.
func (c snapshot) register(r *Room, g *register) {
	count := uint64(len(g.entries))
	coder.Number(c.Coder, "buyers", &count, maxEntries)
	for i := uint64(0); i < count && c.OK(); i++ {
		var e entry
		if !c.Reads {
			e = g.entries[i]
		}
		coder.Number(c.Coder, "buyer's lane", &e.lane, uint64(r.laneCount()-1))
		c.Hash("buyer", &e.key)
		coder.Number(c.Coder, "buyer's number", &e.value, maxNumbers)
		if c.Reads {
			g.put(e.lane, e.key, e.value)
		}
	}
}
