package ticket

import (
	"context"
	"math"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/pdf"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/qrcode"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
)

// TillPDF works like [Maker.PDF] for staff. If the first ticket's layout names the paper of a ticket printer, each
// ticket and gift card is one black page of that size, without picture, help or receipt.
func (m *Maker) TillPDF(ctx context.Context, o *Order) ([]byte, error) {
	var s *stock
	layouts := map[string]*shows.Layout{}
	for i := range o.Tickets {
		t := &o.Tickets[i]
		if t.Code == "" {
			continue
		}
		if layouts[t.Event] == nil {
			layout, err := shows.Tables{Store: m.Sale.Store}.LayoutOf(ctx, t.Event)
			if err != nil {
				return nil, err
			}
			layouts[t.Event] = layout
		}
		if s == nil {
			s = m.newStock(layouts[t.Event].TillPaper, o.about(o.T("tickets")))
		}
		if s == nil {
			return m.PDF(ctx, o)
		}
		if err := m.drawOnStock(s, o, t, layouts[t.Event]); err != nil {
			return nil, err
		}
	}
	if s == nil {
		return nil, nil
	}
	return s.Bytes(), nil
}

// stock is the paper of a ticket printer. Lengths are millimetres.
type stock struct {
	*pdf.Document
	width, height, margin float64
	scale                 float64 // of letters and code; 1 on the smallest paper
}

// newStock begins a file for a ticket printer, or returns nil if the paper is A4.
func (m *Maker) newStock(paper shows.Paper, about pdf.About) *stock {
	const maxScale = 1.7
	const narrowRoll, narrowMargin, rollMargin = 57, 3.5, 5.0 // a roll of 58 mm is printed on 48
	width, height, isStock := paper.Size()
	if !isStock {
		return nil
	}
	short, long := min(width, height), max(width, height)
	s := &stock{Document: pdf.NewOfSize(m.Fonts, width, height, about), width: width, height: height, margin: rollMargin}
	s.scale = min(short/shows.MinShortSide, long/shows.MinLongSide, maxScale)
	if short < narrowRoll {
		s.margin = narrowMargin
	}
	return s
}

// stockText is a text with its measures on the smallest paper.
type stockText struct {
	text     string
	size     float64
	isBold   bool
	maxLines int
	above    float64 // empty space
}

// The sizes of letters on the smallest paper, in points, and the space between groups of texts.
const stockLarge, stockMedium, stockSmall, stockFine, stockGap = 12, 8, 7, 6, 1.5

func (m *Maker) drawOnStock(s *stock, o *Order, t *Ticket, layout *shows.Layout) error {
	code, err := o.encode(t)
	if err != nil {
		return err
	}
	texts := []stockText{
		{text: m.Shop, size: stockSmall, maxLines: 1},
		{text: t.Of.TitleIn(o.Lang), size: stockLarge, isBold: true, maxLines: 2},
	}
	caption, name := o.T("order_number", o.Number()), t.Name
	if t.Gift != nil { // it is given away, so nothing on it tells of the order
		texts, caption, name = append(texts, m.giftTexts(o, t)...), "", ""
	} else {
		texts = append(texts, ticketTexts(o, t)...)
	}
	texts = append(texts, stockText{text: layout.Sponsor, size: stockFine, maxLines: 2, above: stockGap})
	s.drawPage(texts, code, caption, name)
	return nil
}

func ticketTexts(o *Order, t *Ticket) []stockText {
	facts, section, seat := FactsOf(o.Words, t.Of), "", t.Named.Name
	if parts := t.Named.Parts; len(parts) > 2 {
		section, seat = parts[0].Value, ""
		for _, part := range parts[1:] {
			seat = Join(" · ", seat, Join(" ", part.Label, part.Value))
		}
	}
	return []stockText{
		{text: facts.When, size: stockMedium, isBold: true, maxLines: 2},
		{text: Join(" · ", facts.Doors, facts.Place.Name), size: stockSmall, maxLines: 2},
		{text: section, size: stockMedium, isBold: true, maxLines: 2, above: stockGap},
		{text: seat, size: stockLarge, isBold: true, maxLines: 2},
		{text: Join(" · ", t.Holder, t.Named.Special), size: stockSmall, isBold: true, maxLines: 2},
		{text: o.Details(t), size: stockSmall, maxLines: 2},
	}
}

func (m *Maker) giftTexts(o *Order, t *Ticket) []stockText {
	return []stockText{
		{text: o.Money(t.Gift.Amount, t.Gift.Currency), size: stockLarge, isBold: true, maxLines: 1},
		{text: t.Code, size: stockMedium, isBold: true, maxLines: 2, above: stockGap},
		{text: o.T("gift_redeem", m.host()), size: stockSmall, maxLines: 5, above: stockGap},
	}
}

// drawPage draws the code below the texts, or beside them on paper that lies across. Caption and name follow it.
func (s *stock) drawPage(texts []stockText, code *qrcode.Code, caption, name string) {
	const (
		minCodeSide  = 25
		quietModules = 4
		dot          = 25.4 / 203 // of the usual thermal printer; modules of whole dots stay sharp
	)
	s.AddPage()
	module := math.Ceil(minCodeSide*s.scale/float64(code.Size)/dot) * dot
	side, quiet := module*float64(code.Size), module*quietModules
	rim, inner := max(s.margin, quiet), s.width-2*s.margin
	foot := s.style(stockText{size: stockFine}, s.scale, inner)
	nameTop := s.height - s.margin - foot.LineHeight
	s.WriteIn(nameTop, foot.LineHeight, name, foot)

	left, top := (s.width-side)/2, nameTop-foot.LineHeight-quiet-side
	if s.width > s.height {
		left, top = s.width-rim-side, rim
		foot.Left, foot.Width = left, side
		s.writeAll(texts, left-quiet-s.margin, nameTop)
	} else {
		s.writeAll(texts, inner, top-quiet)
	}
	s.Grid(math.Round(left/dot)*dot, math.Round(top/dot)*dot, module, code.Dark)
	foot.Bold = true
	captionTop := top + side + quiet
	s.WriteIn(captionTop, nameTop-captionTop, caption, foot)
}

func (s *stock) style(t stockText, scale, width float64) pdf.Style {
	const leading = 0.42
	size := max(stockFine, t.size*scale)
	return pdf.Style{Size: size, Bold: t.isBold, Left: s.margin, Width: width, LineHeight: size * leading}
}

// writeAll writes texts from the top of the page, as large as they fit above bottom. If the smallest letters are not
// enough, the texts that are not bold lose their further lines.
func (s *stock) writeAll(texts []stockText, width, bottom float64) {
	const step, minScale = 0.95, 0.6
	scale := s.scale
	heightOf := func(t stockText) float64 {
		style := s.style(t, scale, width)
		return min(s.HeightOf(t.text, style), float64(t.maxLines)*style.LineHeight)
	}
	fit := func() bool {
		end := s.margin
		for _, t := range texts {
			end += t.above*scale + heightOf(t)
		}
		return end <= bottom
	}
	for scale > minScale && !fit() {
		scale *= step
	}
	for i := 0; i < len(texts) && !fit(); i++ {
		if !texts[i].isBold {
			texts[i].maxLines = 1
		}
	}
	y := s.margin
	for _, t := range texts {
		y += t.above * scale
		style := s.style(t, scale, width)
		y += s.WriteIn(y, heightOf(t), s.breakAtComma(t.text, style), style)
	}
}

// breakAtComma breaks a text of two lines at its last comma if that takes no more room, so that a time stays together.
func (s *stock) breakAtComma(text string, style pdf.Style) string {
	const comma = ", "
	at := strings.LastIndex(text, comma)
	if at < 0 || s.HeightOf(text, style) <= style.LineHeight {
		return text
	}
	if broken := text[:at] + ",\n" + text[at+len(comma):]; s.HeightOf(broken, style) <= 2*style.LineHeight {
		return broken
	}
	return text
}
