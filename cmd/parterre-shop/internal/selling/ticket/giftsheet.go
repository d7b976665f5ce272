package ticket

import (
	"cmp"
	"context"
	"image"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/pdf"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
)

// drawGift draws a gift card on a page of its own, since it is given away: nothing on it tells of the order.
func (m *Maker) drawGift(ctx context.Context, s *sheets, o *Order, t *Ticket, layout *shows.Layout) error {
	const (
		pictureTop, pictureHeight = 36, 80
		titleSize, amountSize     = 26, 48
		greetingSize, maxLines    = 16, 6
		codeTop, gap              = 208, 8
	)
	picture, err := m.Cut(ctx, t.Of.Banner(), image.Pt(width, pictureHeight))
	if err != nil {
		return err
	}
	code, err := o.encode(t)
	if err != nil {
		return err
	}
	s.AddPage()
	c := &column{s, margin, width, margin}
	c.drawHouse(large)
	c.y = pictureTop + pictureHeight + gap
	if picture != nil {
		err = s.Picture(picture, margin, pictureTop, width, pictureHeight)
	} else {
		s.drawRibbon(cmp.Or(layout.Colour, m.Accent()), pictureTop, pictureHeight)
	}
	c.say(t.Of.TitleIn(o.Lang), titleSize, true, 1)
	c.say(o.Money(t.Gift.Amount, t.Gift.Currency), amountSize, true, 1)
	c.y += gap / 2
	c.say(t.Greeting, greetingSize, false, maxLines)

	s.Box(margin, codeTop-gap, width, ruleWidth, black)
	c = &column{s, margin, width - codeSide - gap, codeTop}
	c.say(o.T("gift_code"), body, false, 1)
	c.say(t.Code, headline, true, 1)
	c.y += gap / 2
	c.say(o.T("gift_redeem", m.host()), body, false, 3)
	c.y += gap / 2
	c.say(Join("\n", m.Shop, o.T("contact")), body-1, false, 5)
	c = &column{s, margin, width, codeTop + codeSide + gap/2}
	c.say(layout.Sponsor, fine, false, 1)
	c.say(layout.Terms, fine-1, false, 7)
	s.drawCode(margin+width-codeSide, codeTop, code)
	return err
}

// drawRibbon draws a parcel's ribbon and bow in a frame, in place of a picture. It takes little ink.
func (s *sheets) drawRibbon(colour string, top, height float64) {
	if ribbon, err := pdf.ReadSVG([]byte(strings.ReplaceAll(Ribbon, "currentColor", colour))); err == nil {
		s.Draw(ribbon, margin, top, height)
	}
}

// Ribbon is the picture of a gift card that has none of its own, as SVG.
const Ribbon = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 170 80" aria-hidden="true">
<g fill="none" stroke="currentColor" stroke-width="3.2" stroke-linejoin="round">
<rect x=".3" y=".3" width="169.4" height="79.4" rx="4" stroke-width=".6"/>
<path d="M.3 42h169.4M122 .3v79.4" stroke-width="6"/>
<path d="M122 42c-6-22-30-30-31-16-1 10 17 15 31 16 6-22 30-30 31-16 1 10-17 15-31 16"/>
<path d="M103 68q4-16 19-26 15 10 19 26"/></g><circle cx="122" cy="42" r="6" fill="currentColor"/></svg>`
