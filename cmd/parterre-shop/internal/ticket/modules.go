package ticket

import (
	"hash/maphash"
	"image"

	lru "github.com/hashicorp/golang-lru/v2"
	qr "github.com/piglig/go-qr"
)

// quiet is the light border, in modules, that scanners need around a code.
const quiet = 4

// anyMask lets the encoder try all eight masks, and take the one that scanners read best.
const anyMask = -1

// mostMasks is enough for the tickets of a minute's rush.
const mostMasks = 1 << 14

// Finding the best mask is most of the work of encoding, and page, mail and paper show the same code within seconds.
// A code lets its holder in, so bestMasks has only a hash of it, and the mask's number.
var (
	bestMasks, _ = lru.New[uint64, int](mostMasks) // the size is valid
	maskSeed     = maphash.MakeSeed()
)

// modules returns the dark bars of a text's QR code, and the number of modules on a side.
func modules(text string) (dark []image.Rectangle, size int, err error) {
	segments, err := qr.MakeSegments(text)
	if err != nil {
		return nil, 0, err
	}
	key := maphash.String(maskSeed, text)
	mask, isKnown := bestMasks.Get(key)
	if !isKnown {
		mask = anyMask
	}
	q, err := qr.EncodeSegments(segments, qr.Medium, qr.MinVersion, qr.MaxVersion, mask, true)
	if err != nil {
		return nil, 0, err
	}
	bestMasks.Add(key, maskOf(q))
	return bars(q), q.Size(), nil
}

// maskOf reads the mask's number from a code's format information, below its top left square.
func maskOf(q *qr.QrCode) (mask int) {
	const row, column, inverted = 8, 2, 0b101
	for i := range 3 {
		if mask <<= 1; q.Module(column+i, row) {
			mask++
		}
	}
	return mask ^ inverted
}

// bars returns the runs of dark modules in the rows of a QR code.
func bars(q *qr.QrCode) []image.Rectangle {
	size := q.Size()
	dark := make([]image.Rectangle, 0, size*size/3) // about every fourth module begins one
	for y := range size {
		for x := 0; x < size; x++ {
			begin := x
			for x < size && q.Module(x, y) {
				x++
			}
			if x > begin {
				dark = append(dark, image.Rect(begin, y, x, y+1))
			}
		}
	}
	return dark
}
