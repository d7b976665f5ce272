package pdf

import (
	"fmt"
	"strings"

	"golang.org/x/text/encoding/charmap"
)

// helvetica has the entries of the two standard fonts for the pages' resources. Every reader has these fonts, or their
// twins Arial and Liberation Sans.
const helvetica = "/H << /Type /Font /Subtype /Type1 /BaseFont /Helvetica /Encoding /WinAnsiEncoding >> " +
	"/HB << /Type /Font /Subtype /Type1 /BaseFont /Helvetica-Bold /Encoding /WinAnsiEncoding >> "

// WriteHelvetica writes one line as [Document.WriteAt] does, for forms that prescribe that font. A line with a letter
// that the font lacks gets the document's own font.
func (d *Document) WriteHelvetica(y float64, text string, style Style) {
	encoded, err := charmap.Windows1252.NewEncoder().String(text)
	if err != nil {
		d.WriteAt(y, text, style)
		return
	}
	name := "H"
	if style.Bold {
		name = "HB"
	}
	const halfLetter = 0.3
	left, middle := d.onPage(style.Left, y+style.LineHeight/2)
	fmt.Fprintf(d.page(), "BT /%s %g Tf %.2f %.2f Td <%X> Tj ET\n",
		name, style.Size, left, middle-halfLetter*style.Size, encoded)
	d.standard = helvetica
}

// widened replaces spaces, and the letters that are wider in Helvetica than in Go's font. That font has Helvetica's
// widths for most letters, and greater ones for the rest.
var widened = strings.NewReplacer(
	" ", "t", "·", "t", "ì", "t", "í", "t", "î", "t", "ï", "t", "J", "L", "–", "L", "\u00ad", "-")

// BreakForHelvetica breaks a paragraph into lines that fit a style's width when [Document.WriteHelvetica] writes them.
func (d *Document) BreakForHelvetica(text string, style Style) (lines []string) {
	text = strings.Join(strings.Fields(text), " ")
	for text != "" {
		end, taken := len(text), 0.0
		for at, letter := range text {
			taken += d.WidthOf(widened.Replace(string(letter)), style)
			if taken > style.Width && at > 0 {
				end = strings.LastIndexByte(text[:at+1], ' ')
				if end < 0 {
					end = at
				}
				break
			}
		}
		lines, text = append(lines, text[:end]), strings.TrimPrefix(text[end:], " ")
	}
	return lines
}
