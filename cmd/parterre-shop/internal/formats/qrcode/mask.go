package qrcode

import (
	"math"
	"math/bits"
	"sync"

	qr "github.com/piglig/go-qr"
)

const (
	masks  = 8
	widest = 61 // modules of the largest code whose row fits into a word
)

// grid has a bit for each dark module, once by rows and once by columns. The lowest bit is the first module.
type grid struct {
	size          int
	rows, columns [widest]uint64
}

func gridOf(q *qr.QrCode) grid {
	g := grid{size: q.Size()}
	for y := range g.size {
		for x := range g.size {
			var dark uint64
			if q.Module(x, y) {
				dark = 1
			}
			g.rows[y] |= dark << x
			g.columns[x] |= dark << y
		}
	}
	return g
}

func (g grid) code() *Code {
	c := &Code{Size: g.size, bars: make([]bar, 0, g.size*g.size/3)} // about every fourth module begins a run
	for y, row := range g.rows[:g.size] {
		for row != 0 {
			begin := bits.TrailingZeros64(row)
			end := begin + bits.TrailingZeros64(^(row >> begin))
			c.add(y, begin, end)
			row = row >> end << end
		}
	}
	return c
}

// flipped returns the grid with the opposite colour in each module that is dark in another grid.
func (g grid) flipped(where *grid) grid {
	for i := range g.size {
		g.rows[i] ^= where.rows[i]
		g.columns[i] ^= where.columns[i]
	}
	return g
}

// flips has, by a code's size, the modules in which each mask differs from the first mask. They include the format
// information, and depend neither on the text nor on the level of error correction.
var flips = sync.OnceValue(func() map[int][]grid {
	all := map[int][]grid{}
	for version := qr.MinVersion; all[widest] == nil; version++ {
		empty := func(mask int) grid {
			q, _ := qr.EncodeSegments([]*qr.QrSegment{}, qr.Medium, version, version, mask, false) // it always fits
			return gridOf(q)
		}
		first := empty(0)
		for mask := range masks {
			all[first.size] = append(all[first.size], empty(mask).flipped(&first))
		}
	}
	return all
})

// withBestMask takes a grid with the first mask, and returns it with the mask that has the lowest penalty.
func (g grid) withBestMask() (best grid) {
	lowest := math.MaxInt
	for mask := range masks {
		candidate := g.flipped(&flips()[g.size][mask])
		if penalty := candidate.penalty(); penalty < lowest {
			best, lowest = candidate, penalty
		}
	}
	return best
}

// The penalties for patterns that confuse scanners (ISO/IEC 18004, 7.8.3).
const (
	perRun       = 3  // five modules of one colour in a line; each further module adds 1
	perSquare    = 3  // two by two modules of one colour
	perFinder    = 40 // a part of a line that looks like a corner's square
	perImbalance = 10 // each 5 % by which the share of dark modules differs from a half
)

func (g grid) penalty() (sum int) {
	dark, hasNext := 0, uint64(1)<<(g.size-1)-1
	likeNext := func(line uint64) uint64 { return ^(line ^ line>>1) & hasNext }
	for i, row := range g.rows[:g.size] {
		dark += bits.OnesCount64(row)
		sum += runPenalty(likeNext(row)) + runPenalty(likeNext(g.columns[i]))
		sum += perFinder * (finders(row) + finders(g.columns[i]))
		if i > 0 {
			above := g.rows[i-1]
			sum += perSquare * bits.OnesCount64(likeNext(row)&likeNext(above)&^(row^above))
		}
	}
	all := g.size * g.size
	return sum + perImbalance*(10*max(2*dark-all, all-2*dark)/all)
}

// runPenalty returns the penalty for a line's long runs. like has the modules whose successor has the same colour.
func runPenalty(like uint64) int {
	fives := like & (like >> 1) & (like >> 2) & (like >> 3)
	runs := bits.OnesCount64(fives &^ (fives << 1))
	return bits.OnesCount64(fives) + (perRun-1)*runs
}

// finders counts dark and light runs in the ratio 1:1:3:1:1, once for each side that has four light units. The other
// side needs one light unit. Everything outside the code is light.
func finders(line uint64) (count int) {
	dark, light := line, ^line // the modules at which a whole unit of that colour begins
	for unit := 1; ; unit++ {
		middles := dark & (dark >> unit) & (dark >> (2 * unit))
		if middles == 0 {
			return count
		}
		found := dark & (light >> unit) & (middles >> (2 * unit)) & (light >> (5 * unit)) & (dark >> (6 * unit))
		for ; found != 0; found &= found - 1 {
			at := bits.TrailingZeros64(found)
			before, after := bits.LeadingZeros64(line<<(64-at)), bits.TrailingZeros64(line>>(at+7*unit))
			if before >= 4*unit && after >= unit {
				count++
			}
			if after >= 4*unit && before >= unit {
				count++
			}
		}
		dark &= line >> unit
		light &^= line >> unit
	}
}
