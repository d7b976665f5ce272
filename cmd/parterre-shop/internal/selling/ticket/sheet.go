package ticket

import (
	"fmt"
	"image/color"
	"math"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/pdf"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/qrcode"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
)

// An A4 page folds as a letter does, into three panels. Lengths are millimetres, and sizes of letters are points.
const (
	panels      = 3
	panelHeight = pdf.PageHeight / panels
	edge        = 10.0 // around what a panel has; printers leave out up to 6
	inside      = pdf.PageWidth - 2*edge

	stripWidth, stripHeight = 26, 79
	bandWidth               = 4 // stands in for a picture, and takes little ink
	textGap, textRight      = 7, 138.0
	codeLeft, codeSide      = pdf.PageWidth - edge - codeSide, 50.0

	headline, heading, body, fine = 21.0, 12.0, 10.0, 8.0
)

var black, grey = color.RGBA{}, color.RGBA{R: 0x88, G: 0x88, B: 0x88}

// sheets are pages that are filled panel by panel.
type sheets struct {
	*pdf.Document
	isBegun bool
	house   string // its name
	logo    *Logo
}

func newSheets(fonts *pdf.Fonts, about pdf.About) *sheets {
	return &sheets{Document: pdf.New(fonts, edge, about)}
}

// about names a file of an order: what it is, and what the order is for.
func (o *Order) about(what string) pdf.About {
	return pdf.About{Title: Join(" · ", what, o.Title()), Language: o.Lang}
}

// nextPanel moves Y into the next panel that is empty, and marks the fold above it.
func (s *sheets) nextPanel() {
	next := math.Ceil(s.Y / panelHeight)
	if !s.isBegun || next >= panels {
		s.isBegun = true
		s.AddPage()
		return
	}
	const dash = 1.5
	s.Dashes(next*panelHeight, dash, ruleWidth/2, grey)
	s.Y = next*panelHeight + edge
}

// column is a frame that is filled from its top. Its texts get smaller to stay in it.
type column struct {
	*sheets
	left, width, y float64
}

// style returns the style of a text in the column.
func (c *column) style(size float64, bold bool) pdf.Style {
	leading := 0.47
	if size > heading {
		leading = 0.41
	}
	return pdf.Style{Size: size, Bold: bold, Left: c.left, Width: c.width, LineHeight: size * leading}
}

// say writes a text in at most the height of so many lines.
func (c *column) say(text string, size float64, bold bool, lines int) {
	style := c.style(size, bold)
	c.y += c.WriteIn(c.y, float64(lines)*style.LineHeight, text, style)
}

// paragraphs writes a heading and texts below it. Without any text it writes nothing.
func (c *column) paragraphs(title string, texts ...string) {
	const maxLines, gap = 6, 2
	if Join("", texts...) == "" {
		return
	}
	c.say(title, heading, true, 2)
	for _, text := range texts {
		if text != "" {
			c.y += gap
			c.say(text, body-1, false, maxLines)
		}
	}
}

// stub is the panel of a ticket.
type stub struct {
	Facts
	Seat            catalog.Place
	Holder, Details string
	Code            *qrcode.Code
	Name, Hint      string
	Order           string // names its short number
	Strip           []byte // JPEG; nil = a colour stands there
	Colour          string // as #14532d
	Sponsor         string
}

func (s *sheets) drawStub(t *stub) error {
	s.nextPanel()
	top := s.Y
	s.Y += stripHeight
	var fill color.RGBA
	left := edge + bandWidth + textGap
	if t.Strip != nil {
		left = edge + stripWidth + textGap
		if err := s.Picture(t.Strip, edge, top, stripWidth, stripHeight); err != nil {
			return err
		}
	} else if n, _ := fmt.Sscanf(t.Colour, "#%02x%02x%02x", &fill.R, &fill.G, &fill.B); n == 3 {
		s.Box(edge, top, bandWidth, stripHeight, fill)
	}
	const seatTop, orderTop, holderTop = 45, 61, 66
	c := &column{s, left, textRight - left, top}
	c.drawHouse(body)
	c.say(t.Title, headline, true, 2)
	c.y++
	c.say(t.When, body, true, 1)
	c.say(t.Doors, body, false, 1)
	c.say(t.Place.String(), body, false, 2)
	s.drawSeat(left, top+seatTop, t.Seat.Parts)
	c.y = top + holderTop
	c.say(t.Seat.Special, body, true, 1)
	c.say(t.Holder, body, true, 1)
	c.say(t.Details, body, false, 1)
	c.y = max(c.y, top+stripHeight-c.style(fine, false).LineHeight)
	c.say(t.Sponsor, fine, false, 1)
	c = &column{s, codeLeft, codeSide, top + orderTop}
	c.say(t.Order, body, true, 1)
	c.y = top + holderTop
	c.say(t.Name, fine, true, 1)
	c.say(t.Hint, fine, false, 3)
	s.drawCode(codeLeft, top+1, t.Code)
	return nil
}

// drawSeat writes the parts of a place between two lines. The first part takes the width that the others leave.
func (s *sheets) drawSeat(left, top float64, parts []catalog.PlacePart) {
	const height, gap, widest = 19, 7, 24
	s.Box(left, top, textRight-left, ruleWidth, black)
	s.Box(left, top+height, textRight-left, ruleWidth, black)
	right := textRight
	for i := len(parts) - 1; i >= 0; i-- {
		c := &column{s, left, right - left, top + 2.5}
		if i > 0 {
			c.width = 0.5 + min(widest, max(s.WidthOf(parts[i].Label, c.style(body, false)),
				s.WidthOf(parts[i].Value, c.style(headline, true))))
			c.left, right = right-c.width, right-c.width-gap
		}
		c.say(parts[i].Label, body, false, 1)
		c.y++
		c.say(parts[i].Value, headline, true, 1)
	}
}

func (s *sheets) drawCode(left, top float64, code *qrcode.Code) {
	s.Grid(left, top, codeSide/float64(code.Size), code.Dark)
}
