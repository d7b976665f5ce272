package pdf

import (
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"unicode/utf16"

	"github.com/go-text/typesetting/font"
	"github.com/go-text/typesetting/font/opentype"
	lru "github.com/hashicorp/golang-lru/v2"
)

// em is the size of a letter in the units in which texts are shaped and outlines are written.
const em = 1000

// glyphsPerFont is how many codes one Type 3 font has.
const glyphsPerFont = 256

// glyph is a shape of a font, and the text that it stands for.
type glyph struct {
	font *font.Font
	id   font.GID
	text string
}

// usedGlyph is a glyph that a document has.
type usedGlyph struct {
	*procedure
	text string
}

// glyphs are those that a document uses, in the order in which they first appear.
type glyphs struct {
	all     []usedGlyph
	numbers map[glyph]int
}

// use returns a glyph's number in the document.
func (g *glyphs) use(used glyph, t *typesetter) int {
	const usualGlyphs = 112
	number, found := g.numbers[used]
	if !found {
		if g.numbers == nil {
			g.numbers, g.all = make(map[glyph]int, usualGlyphs), make([]usedGlyph, 0, usualGlyphs)
		}
		number = len(g.all)
		g.numbers[used], g.all = number, append(g.all, usedGlyph{t.procedureOf(used), used.text})
	}
	return number
}

// embed adds the fonts to the file (ISO 32000-1, 9.6.5), and returns their entries for the pages' resources.
func (g *glyphs) embed(d *Document) string {
	var entries []string
	for part := range slices.Chunk(g.all, glyphsPerFont) {
		var names, drawings, widths []byte
		for code, used := range part {
			names = appendNumbers(append(names, "/g"...), code)
			drawings = append(appendNumbers(append(drawings, "/g"...), code, d.addObject(used.object)), "0 R "...)
			widths = appendNumbers(widths, used.width)
		}
		number := d.add("<< /Type /Font /Subtype /Type3 /FontBBox [%d %d %d %d] /FontMatrix [%g 0 0 %g 0 0] "+
			"/Resources << >> /FirstChar 0 /LastChar %d /Widths [%s] /Encoding << /Differences [0 %s] >> "+
			"/CharProcs << %s >> /ToUnicode %d 0 R >>", -2*em, -em, 3*em, 2*em,
			1.0/em, 1.0/em, len(part)-1, widths, names, drawings, d.addPacked(textsOf(part)))
		entries = append(entries, fmt.Sprintf("/F%d %d 0 R", len(entries), number))
	}
	return strings.Join(entries, " ")
}

// maxOutlines is enough for all letters of a Chinese shop. An outline has some hundred bytes.
const maxOutlines = 8192

type outlineKey struct {
	font *font.Font
	id   font.GID
}

// outlines has the compressed drawings of recent glyphs, for all documents. It has parts of fonts only, and no text.
var outlines, _ = lru.New[outlineKey, *procedure](maxOutlines) // the size is valid

// procedure draws a glyph. It never changes.
type procedure struct {
	object object
	width  int
}

func (t *typesetter) procedureOf(g glyph) *procedure {
	key := outlineKey{g.font, g.id}
	p, isKnown := outlines.Get(key)
	if !isKnown {
		s := shape{t.faceOf(g.font), g.id}
		p = &procedure{streamOf(flate, Pack(s.drawing())), s.width()}
		outlines.Add(key, p)
	}
	return p
}

// shape reads a glyph from its font.
type shape struct {
	face *font.Face
	id   font.GID
}

func (g shape) scale() float32 { return em / float32(g.face.Upem()) }

func (g shape) width() int { return int(g.face.HorizontalAdvance(g.id)*g.scale() + 0.5) }

// drawing returns the operators that fill a glyph's outline.
func (g shape) drawing() []byte {
	outline, _ := g.face.GlyphDataOutline(g.id) // a space has none
	var path []byte
	var at, low, high opentype.SegmentPoint
	add := func(operator string, points ...opentype.SegmentPoint) {
		for _, at = range points {
			x, y := at.X*g.scale(), at.Y*g.scale()
			low.X, low.Y, high.X, high.Y = min(low.X, x), min(low.Y, y), max(high.X, x), max(high.Y, y)
			path = fmt.Appendf(path, "%.0f %.0f ", x, y)
		}
		path = append(append(path, operator...), '\n')
	}
	for _, s := range outline.Segments {
		switch s.Op {
		case opentype.SegmentOpMoveTo:
			add("m", s.Args[0])
		case opentype.SegmentOpLineTo:
			add("l", s.Args[0])
		case opentype.SegmentOpQuadTo: // PDF has cubic curves only
			add("c", twoThirds(at, s.Args[0]), twoThirds(s.Args[1], s.Args[0]), s.Args[1])
		case opentype.SegmentOpCubeTo:
			add("c", s.Args[:]...)
		}
	}
	if len(path) > 0 {
		path = append(path, 'f')
	}
	return fmt.Appendf(nil, "%d 0 %.0f %.0f %.0f %.0f d1\n%s", g.width(), low.X-1, low.Y-1, high.X+1, high.Y+1, path)
}

func twoThirds(from, to opentype.SegmentPoint) opentype.SegmentPoint {
	return opentype.SegmentPoint{X: (from.X + 2*to.X) / 3, Y: (from.Y + 2*to.Y) / 3}
}

// textsOf returns the map from a font's codes to text, for searching, copying and reading aloud (ISO 32000-1, 9.10.3).
func textsOf(part []usedGlyph) []byte {
	const perBlock = 100 // the most that the format allows
	var codes []byte
	for code, g := range part {
		if g.text != "" {
			codes = append(codes, byte(code))
		}
	}
	text := []byte("/CIDInit /ProcSet findresource begin 12 dict begin begincmap\n" +
		"/CIDSystemInfo << /Registry (Adobe) /Ordering (UCS) /Supplement 0 >> def\n" +
		"/CMapName /Adobe-Identity-UCS def /CMapType 2 def\n1 begincodespacerange <00> <FF> endcodespacerange\n")
	for block := range slices.Chunk(codes, perBlock) {
		text = append(appendNumbers(text, len(block)), "beginbfchar\n"...)
		for _, code := range block {
			text = hex.AppendEncode(append(text, '<'), []byte{code})
			text = append(appendUTF16(append(text, "> <"...), part[code].text), ">\n"...)
		}
		text = append(text, "endbfchar\n"...)
	}
	return append(text, "endcmap CMapName currentdict /CMap defineresource pop end end"...)
}

// appendUTF16 appends a text in UTF-16 as hexadecimal digits.
func appendUTF16(b []byte, text string) []byte {
	const digits = "0123456789ABCDEF"
	for _, unit := range utf16.Encode([]rune(text)) {
		b = append(b, digits[unit>>12], digits[unit>>8&0xf], digits[unit>>4&0xf], digits[unit&0xf])
	}
	return b
}
