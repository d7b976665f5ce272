package qrcode

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"html/template"
	"slices"
	"strconv"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/pdf"
)

// quiet is the light border, in modules, that scanners need around a code.
const quiet = 4

// PNG draws the code with its light border. A module has 8 by 8 pixels of one bit, so it is one byte in each of 8
// lines. Package image/png would visit each pixel.
func (c *Code) PNG() []byte {
	const pixels, noFilter = 8, 0
	side := c.Size + 2*quiet
	white := append([]byte{noFilter}, bytes.Repeat([]byte{0xff}, side)...)
	rows := bytes.Repeat(white, side)
	for bar := range c.Dark {
		row := rows[(quiet+bar.Min.Y)*len(white)+1:]
		clear(row[quiet+bar.Min.X : quiet+bar.Max.X])
	}
	packed := pdf.PackPieces(func(yield func([]byte) bool) {
		lines := make([]byte, pixels*len(white))
		for row := range slices.Chunk(rows, len(white)) {
			for y := range pixels {
				copy(lines[y*len(row):], row)
			}
			if !yield(lines) {
				return
			}
		}
	})
	const oneBitOfGrey = "\x01\x00\x00\x00\x00" // with the usual compression and filters, and not interlaced
	length := binary.BigEndian.AppendUint32(nil, uint32(side*pixels))
	file := appendChunk([]byte("\x89PNG\r\n\x1a\n"), "IHDR", append(bytes.Repeat(length, 2), oneBitOfGrey...))
	return appendChunk(appendChunk(file, "IDAT", packed), "IEND", nil)
}

func appendChunk(file []byte, kind string, content []byte) []byte {
	file = binary.BigEndian.AppendUint32(file, uint32(len(content)))
	begin := len(file)
	file = append(append(file, kind...), content...)
	return binary.BigEndian.AppendUint32(file, crc32.ChecksumIEEE(file[begin:]))
}

// SVG draws the code for a page. It is black on white in dark mode, too: scanners want it so.
func (c *Code) SVG(label string) template.HTML {
	path := make([]byte, 0, len(c.bars)*len("M10 10h1v1h-1z "))
	add := func(before string, n int) { path = strconv.AppendInt(append(path, before...), int64(n), 10) }
	for bar := range c.Dark {
		add("M", bar.Min.X+quiet)
		add(" ", bar.Min.Y+quiet)
		add("h", bar.Dx())
		add("v1h-", bar.Dx())
		path = append(path, 'z')
	}
	side := c.Size + 2*quiet
	const svg = `<svg class="code" role="img" aria-label="%s" viewBox="0 0 %d %d" shape-rendering="crispEdges">` +
		`<path fill="#fff" d="M0 0h%dv%dH0z"/><path d="%s"/></svg>`
	return template.HTML(fmt.Sprintf(svg, template.HTMLEscapeString(label), side, side, side, side, path))
}
