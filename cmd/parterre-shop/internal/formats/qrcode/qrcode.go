package qrcode

import (
	"image"

	qr "github.com/piglig/go-qr"
)

// anyMask lets go-qr try all masks, and take the one that scanners read best.
const anyMask = -1

// Code is an encoded text.
type Code struct {
	Size int // modules on a side
	bars []bar
}

// bar is a run of dark modules in a row. A row has at most 177 modules.
type bar struct{ y, begin, end uint8 }

func (c *Code) add(y, begin, end int) {
	c.bars = append(c.bars, bar{uint8(y), uint8(begin), uint8(end)})
}

// Dark yields the runs of dark modules, row by row.
func (c *Code) Dark(yield func(image.Rectangle) bool) {
	for _, b := range c.bars {
		if !yield(image.Rect(int(b.begin), int(b.y), int(b.end), int(b.y)+1)) {
			return
		}
	}
}

// Encode returns the smallest code of a text, with the error correction M or better.
func Encode(text string) (*Code, error) {
	segments, err := qr.MakeSegments(text)
	if err != nil {
		return nil, err
	}
	q, err := qr.EncodeSegments(segments, qr.Medium, qr.MinVersion, qr.MaxVersion, 0, true)
	if err != nil {
		return nil, err
	}
	if q.Size() > widest {
		return codeOf(qr.EncodeStandardSegments(segments, qr.Medium))
	}
	return gridOf(q).withBestMask().code(), nil
}

// EncodeForBanks returns a code of bytes, of at least a version. It has the error correction M, which banks prescribe
// even where a higher level would fit.
func EncodeForBanks(text string, minVersion int) (*Code, error) {
	const maxVersion = 25
	content, err := qr.MakeBytes([]byte(text))
	if err != nil {
		return nil, err
	}
	return codeOf(qr.EncodeSegments([]*qr.QrSegment{content}, qr.Medium, minVersion, maxVersion, anyMask, false))
}

// codeOf converts a result of go-qr.
func codeOf(q *qr.QrCode, err error) (*Code, error) {
	if err != nil {
		return nil, err
	}
	c := &Code{Size: q.Size()}
	for y := range c.Size {
		for x := 0; x < c.Size; x++ {
			begin := x
			for x < c.Size && q.Module(x, y) {
				x++
			}
			if x > begin {
				c.add(y, begin, x)
			}
		}
	}
	return c, nil
}
