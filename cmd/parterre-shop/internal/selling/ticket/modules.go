package ticket

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"hash/maphash"
	"html/template"
	"image"
	"strconv"

	lru "github.com/hashicorp/golang-lru/v2"
	qr "github.com/piglig/go-qr"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/pdf"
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
		mask <<= 1
		if q.Module(column+i, row) {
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

// PNG draws a code for a mail, with its light border: mail programs do not show SVG. A module has 8 by 8 pixels of one
// bit, so it is one byte in each of 8 lines. Package image/png would visit each pixel.
func PNG(code string) ([]byte, error) {
	const pixels, noFilter = 8, 0
	dark, size, err := modules(code)
	if err != nil {
		return nil, err
	}
	side := size + 2*quiet
	white := append([]byte{noFilter}, bytes.Repeat([]byte{0xff}, side)...)
	lines := bytes.Repeat(white, side*pixels)
	for _, bar := range dark {
		for y := range pixels {
			line := lines[((quiet+bar.Min.Y)*pixels+y)*len(white)+1:]
			clear(line[quiet+bar.Min.X : quiet+bar.Max.X])
		}
	}
	const oneBitOfGrey = "\x01\x00\x00\x00\x00" // with the usual compression and filters, and not interlaced
	length := binary.BigEndian.AppendUint32(nil, uint32(side*pixels))
	file := appendChunk([]byte("\x89PNG\r\n\x1a\n"), "IHDR", append(bytes.Repeat(length, 2), oneBitOfGrey...))
	return appendChunk(appendChunk(file, "IDAT", pdf.Pack(lines)), "IEND", nil), nil
}

func appendChunk(file []byte, kind string, content []byte) []byte {
	file = binary.BigEndian.AppendUint32(file, uint32(len(content)))
	begin := len(file)
	file = append(append(file, kind...), content...)
	return binary.BigEndian.AppendUint32(file, crc32.ChecksumIEEE(file[begin:]))
}

// SVG draws a code for a page. It is black on white in dark mode, too: scanners want it so.
func SVG(code, label string) (template.HTML, error) {
	dark, size, err := modules(code)
	if err != nil {
		return "", err
	}
	path := make([]byte, 0, len(dark)*len("M10 10h1v1h-1z "))
	add := func(before string, n int) { path = strconv.AppendInt(append(path, before...), int64(n), 10) }
	for _, bar := range dark {
		add("M", bar.Min.X+quiet)
		add(" ", bar.Min.Y+quiet)
		add("h", bar.Dx())
		add("v1h-", bar.Dx())
		path = append(path, 'z')
	}
	side := size + 2*quiet
	const svg = `<svg class="code" role="img" aria-label="%s" viewBox="0 0 %d %d" shape-rendering="crispEdges">` +
		`<path fill="#fff" d="M0 0h%dv%dH0z"/><path d="%s"/></svg>`
	return template.HTML(fmt.Sprintf(svg, template.HTMLEscapeString(label), side, side, side, side, path)), nil
}
