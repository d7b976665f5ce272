package pdf

import (
	"encoding/hex"
	"fmt"
	"math"
	"strconv"

	"github.com/go-text/typesetting/shaping"
	"golang.org/x/image/math/fixed"
)

// line is a line of shaped text. It never changes, so documents may share it.
type line struct {
	glyphs    []placed // from left to right
	advance   fixed.Int26_6
	fromRight bool
}

// placed is a glyph in a line. Its text is that of its whole syllable.
type placed struct {
	glyph
	advance, right, up fixed.Int26_6
	inSyllable         int32 // how many glyphs its syllable has
}

// lineOf returns the line with some runs of a paragraph, which are in the order from left to right.
func lineOf(paragraph []rune, runs []shaping.Output, fromRight bool) line {
	l := line{glyphs: make([]placed, 0, len(runs[0].Glyphs)), fromRight: fromRight}
	for i := range runs {
		for _, g := range runs[i].Glyphs {
			text := string(paragraph[g.TextIndex():][:g.RunesCount()])
			l.add(placed{glyph{runs[i].Face.Font, g.GlyphID, text}, g.Advance, g.XOffset, g.YOffset, int32(g.GlyphsCount())})
		}
	}
	return l
}

func (l *line) add(g placed) {
	l.glyphs = append(l.glyphs, g)
	l.advance += g.advance
}

// points converts a length of shaped text.
func (s Style) points(length fixed.Int26_6) float64 {
	return float64(length) / float64(fixed.I(em)) * s.Size
}

// room returns the style's width in the units of shaped text.
func (s Style) room() int { return int(s.Width * pointsPerMillimetre / s.Size * em) }

func (d *Document) draw(l line, top float64, style Style) {
	const halfLetter = 0.3 // from the middle of a line down to where letters stand, as a share of their size
	x, y := d.onPage(style.Left, top+style.LineHeight/2)
	y -= halfLetter * style.Size
	if style.AtRight || l.fromRight {
		x += style.Width*pointsPerMillimetre - style.points(l.advance)
	}
	p := pen{out: append(d.page().AvailableBuffer(), "BT\n"...), size: style.Size, font: -1}
	var left int32 // glyphs of a syllable that are yet to come
	for _, g := range l.glyphs {
		if g.inSyllable > 1 { // no glyph stands for the syllable's text by itself
			if left == 0 {
				left = g.inSyllable
				p.write(fmt.Sprintf("/Span << /ActualText <FEFF%s> >> BDC\n", appendUTF16(nil, g.text)))
			}
			g.text = ""
		}
		number := d.glyphs.use(g.glyph, d.setter)
		p.show(number, d.glyphs.all[number].width, x+style.points(g.right), y+style.points(g.up))
		x += style.points(g.advance)
		if left == 1 {
			p.write("EMC\n")
		}
		left = max(0, left-1)
	}
	p.write("ET\n")
	d.page().Write(p.out)
}

// pen writes glyphs as strings. A string goes on for as long as a reader would put the next glyph where it belongs.
type pen struct {
	out      []byte
	size     float64
	font     int
	inString bool
	x, y     float64 // where a reader puts the string's next glyph
}

// maxDrift is how many points a glyph may be from its place, since a file's widths are rounded. It is a quarter of a
// dot at 600 dots an inch.
const maxDrift = 0.03

// write ends the string, and writes operators.
func (p *pen) write(operators string) {
	if p.inString {
		p.out, p.inString = append(p.out, "> Tj\n"...), false
	}
	p.out = append(p.out, operators...)
}

// show writes the document's glyph with a number at a place.
func (p *pen) show(number, width int, x, y float64) {
	if font := number / glyphsPerFont; font != p.font {
		p.font = font
		p.write("/F")
		p.out = append(strconv.AppendFloat(appendNumbers(p.out, font), p.size, 'f', -1, 64), " Tf\n"...)
	}
	if !p.inString || y != p.y || math.Abs(x-p.x) > maxDrift {
		p.write("1 0 0 1 ")
		p.out = append(appendLengths(p.out, x, y), "Tm <"...)
		p.inString, p.x, p.y = true, x, y
	}
	p.out = hex.AppendEncode(p.out, []byte{byte(number % glyphsPerFont)})
	p.x += float64(width) / em * p.size
}
