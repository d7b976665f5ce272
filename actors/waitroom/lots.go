package waitroom

import (
	"cmp"
	"crypto/hmac"
	"crypto/sha256"
	"math"
	"slices"

	"github.com/parterre/parterre/actors/coder"
)

// A room with Config.MaxPerAddress keeps a lot for each number: the hashes of the address and of the request that took
// it. A lot counts until the line has reached its number. The lots of a draw count until the line has reached them all.

const (
	// MaxPerAddress bounds Config.MaxPerAddress.
	MaxPerAddress = 1_000_000
	// NoNumber stands in Answer.Numbers for a visitor whose address has reached its limit, or who has no Origin.
	NoNumber uint64 = math.MaxUint64
	// maxLots bounds the lots of a lane. Past it, the oldest lot stops counting.
	maxLots = 1 << 20
)

// Origin says where a join comes from, in hashes of [View.HashOrigin].
type Origin struct {
	Address uint64 // 0 = unknown, and not limited
	Request uint64 // the same for a repeated request; 0 = the node did not know of the limit
}

type lot struct {
	Origin
	number uint64
}

func (l *lot) element(lane uint8) uint64 {
	return finish(fold(fold(fold(seedLot|uint64(lane)<<8, l.number), l.Address), l.Request))
}

// lots holds the lots that count.
type lots struct {
	secret [32]byte        // of the hashes; unlike the seed it is never published, and unlike a key it never changes
	lanes  [MaxLanes][]lot // by number; no element is ever changed, so views and frozen states share them

	// Derived, and never iterated.
	counts  map[uint64]uint32   // by address
	numbers map[entryKey]uint64 // by request
}

// share returns a copy that another goroutine may read, without the derived data.
func (t *lots) share() *lots {
	if t == nil {
		return nil
	}
	return &lots{secret: t.secret, lanes: t.lanes}
}

// sum returns the lots' part in Room.sum.
func (t *lots) sum() (sum uint64) {
	for lane := 0; t != nil && lane < MaxLanes; lane++ {
		for i := range t.lanes[lane] {
			sum += t.lanes[lane][i].element(uint8(lane))
		}
	}
	return sum
}

// followLimit begins or ends the counting after a change of the settings.
func (r *Room) followLimit() {
	if r.config.MaxPerAddress == 0 {
		r.sum, r.lots = r.sum-r.lots.sum(), nil
	} else if r.lots == nil {
		r.lots = &lots{secret: sha256.Sum256(append([]byte("lots "), r.ring[len(r.ring)-1].Secret[:]...))}
	}
}

// takeLot works like numberFor in a room with a limit. A repeated request and a waiting buyer get their number again,
// also at the limit.
func (r *Room) takeLot(lane uint8, buyer uint64, from Origin) uint64 {
	if number, ok := r.lots.numbers[entryKey{lane, from.Request}]; ok {
		return number
	}
	if number, ok := r.repeatNumber(lane, buyer); ok {
		return number
	}
	if from.Request == 0 || from.Address != 0 && r.lots.counts[from.Address] >= r.config.MaxPerAddress {
		return NoNumber
	}
	if len(r.lots.lanes[lane]) == maxLots {
		r.dropOldestLot(lane)
	}
	number := r.numberFor(lane, buyer)
	r.addLot(lane, lot{from, number})
	return number
}

func (r *Room) addLot(lane uint8, l lot) {
	t := r.lots
	if t.counts == nil {
		t.counts, t.numbers = map[uint64]uint32{}, map[entryKey]uint64{}
	}
	t.lanes[lane], t.numbers[entryKey{lane, l.Request}] = append(t.lanes[lane], l), l.number
	t.counts[l.Address]++
	r.sum += l.element(lane)
}

func (r *Room) dropOldestLot(lane uint8) {
	t, l := r.lots, r.lots.lanes[lane][0]
	t.lanes[lane] = t.lanes[lane][1:]
	delete(t.numbers, entryKey{lane, l.Request})
	t.counts[l.Address]--
	if t.counts[l.Address] == 0 {
		delete(t.counts, l.Address)
	}
	if len(t.counts) == 0 { // frees the memory
		*t = lots{secret: t.secret}
	}
	r.sum -= l.element(lane)
	r.revision++
}

// dropReachedLots ends the lots that no longer count, at most maxExpiredAtOnce of a lane.
func (r *Room) dropReachedLots() {
	for i := range r.laneCount() {
		l, counted := &r.lanes[i], &r.lots.lanes[i]
		reached := l.frontier
		if len(*counted) > 0 && l.asked == l.given && r.callable(i, r.nowMillis) == 0 {
			reached = l.given // all others are absent, and only a new visitor would move the frontier
		}
		for n := 0; n < maxExpiredAtOnce && reached >= l.drawn && len(*counted) > 0 && (*counted)[0].number < reached; n++ {
			r.dropOldestLot(uint8(i))
		}
	}
}

// lots writes or reads the limit and its lots.
func (c snapshot) lots(r *Room) {
	if c.Reads {
		r.lots = &lots{}
	}
	c.Words("limit of an address", &r.config.MaxPerAddress)
	c.Bytes("lots' secret", r.lots.secret[:])
	for lane := range uint8(r.laneCount()) {
		count := uint64(len(r.lots.lanes[lane]))
		coder.Number(c.Coder, "lots", &count, maxLots)
		for i := uint64(0); i < count && c.OK(); i++ {
			var l lot
			if !c.Reads {
				l = r.lots.lanes[lane][i]
			}
			c.Hash("lot's address", &l.Address)
			c.Hash("lot's request", &l.Request)
			coder.Number(c.Coder, "lot's number", &l.number, r.lanes[lane].given)
			if c.Reads {
				r.addLot(lane, l)
			}
		}
	}
}

// HashOrigin returns a keyed hash for an Origin, which differs from room to room. It returns 0 only for an empty text,
// or if the room has no limit.
func (p *View) HashOrigin(text string) uint64 {
	if p.lots == nil || text == "" {
		return 0
	}
	h := hmac.New(sha256.New, p.lots.secret[:])
	h.Write([]byte(text))
	return max(le.Uint64(h.Sum(nil)), 1)
}

// Holder is the hash of an address, with the count of its lots.
type Holder struct {
	Address uint64
	Lots    int
}

// Holders returns the addresses with several lots, the largest first. It also counts all lots, and the lots without an
// address. It reads every lot.
func (p *View) Holders() (holders []Holder, all, unknown int) {
	var addresses []uint64
	for lane := 0; p.lots != nil && lane < MaxLanes; lane++ {
		for _, l := range p.lots.lanes[lane] {
			addresses = append(addresses, l.Address)
		}
	}
	slices.Sort(addresses)
	for from, to := 0, 0; from < len(addresses); from = to {
		for to < len(addresses) && addresses[to] == addresses[from] {
			to++
		}
		if addresses[from] == 0 {
			unknown = to
		} else if to-from > 1 {
			holders = append(holders, Holder{addresses[from], to - from})
		}
	}
	slices.SortFunc(holders, func(a, b Holder) int { return cmp.Or(b.Lots-a.Lots, cmp.Compare(a.Address, b.Address)) })
	return holders, len(addresses), unknown
}
