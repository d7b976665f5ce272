package ticket

import "github.com/parterre/parterre/cmd/parterre-shop/internal/formats/pdf"

// Millimetres on a page of running text, and sizes of letters in points.
const (
	margin = 20.0
	width  = 170.0

	large, medium, small = 18.0, 14.0, 9.0
)

// styleOf returns the style of a paragraph over the whole width. weight is "B" for bold letters, else "".
func styleOf(weight string, size float64) pdf.Style {
	return pdf.Style{Size: size, Bold: weight == "B", Left: margin, Width: width, LineHeight: size / 2}
}

// write writes a paragraph.
func write(doc *pdf.Document, weight string, size float64, text string) {
	if text != "" {
		doc.Write(text, styleOf(weight, size))
		doc.Ln(size / 6)
	}
}

const (
	rowHeight   = 5.5
	amountWidth = 35.0
	ruleWidth   = 0.2
)

// row writes what something is, and at the right what it costs, above a line.
func row(doc *pdf.Document, weight, amount string, name ...string) {
	style := styleOf(weight, small)
	style.LineHeight = rowHeight
	writeAmount(doc, style, amount, name)
	doc.Box(margin, doc.Y, width, ruleWidth, black)
}

// writeAmount writes what something is, and at the right what it costs.
func writeAmount(doc *pdf.Document, style pdf.Style, amount string, name []string) {
	style.AtRight = true
	doc.MakeRoom(style.LineHeight)
	doc.WriteAt(doc.Y, amount, style)
	style.Width, style.AtRight = style.Width-amountWidth, false
	doc.WriteParts(name, style)
}
