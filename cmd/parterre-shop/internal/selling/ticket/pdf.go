package ticket

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"image"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// Accent returns the shop's colour, as #14532d.
func (m *Maker) Accent() string { return cmp.Or(m.Colour, "#14532d") }

// PDF returns the tickets to print, three panels to a page: two tickets, the help for the visit, the other tickets, and
// the receipt. A page for each gift card follows; gift cards alone come without help and receipt. It leaves out tickets
// without a code, and returns nil if no ticket has one. The same order gives the same bytes.
func (m *Maker) PDF(ctx context.Context, o *Order) ([]byte, error) {
	tickets := slices.DeleteFunc(slices.Clone(o.Tickets), func(t Ticket) bool { return t.Code == "" })
	if len(tickets) == 0 {
		return nil, nil
	}
	about := o.about(o.T("tickets"))
	if o.Event.IsGoods() { // a gift card is no ticket
		about = o.about("")
	}
	s := m.newSheets(about)
	layouts, events := map[string]*shows.Layout{}, []*shows.Layout(nil)
	for i := range tickets {
		if event := tickets[i].Event; layouts[event] == nil {
			layout, err := shows.Tables{Store: m.Sale.Store}.LayoutOf(ctx, event)
			if err != nil {
				return nil, err
			}
			layouts[event], events = layout, append(events, layout)
			s.Share(m.publicTexts(o.Words, tickets[i].Of, layout)...)
		}
	}
	gifts := slices.DeleteFunc(slices.Clone(tickets), func(t Ticket) bool { return t.Gift == nil })
	tickets = slices.DeleteFunc(tickets, func(t Ticket) bool { return t.Gift != nil })
	for i := range tickets {
		err := m.drawTicket(ctx, s, o, &tickets[i], layouts[tickets[i].Event])
		if err == nil && i+1 == min(len(tickets), panels-1) {
			err = m.drawHelp(s, o, tickets[0].Of, events)
		}
		if err != nil {
			return nil, err
		}
	}
	if o.HasReceiptWithTickets() {
		if err := m.drawReceipt(ctx, s, o); err != nil {
			return nil, err
		}
	}
	for i := range gifts {
		if err := m.drawGift(ctx, s, o, &gifts[i], layouts[gifts[i].Event]); err != nil {
			return nil, err
		}
	}
	return s.Bytes(), nil
}

func (m *Maker) drawTicket(ctx context.Context, s *sheets, o *Order, t *Ticket, layout *shows.Layout) error {
	strip, err := m.Cut(ctx, t.Of.Poster(), image.Pt(stripWidth, stripHeight))
	if err != nil {
		return err
	}
	code, err := o.encode(t)
	if err != nil {
		return err
	}
	return s.drawStub(&stub{
		Facts: FactsOf(o.Words, t.Of), Seat: t.Named, Holder: t.Holder, Details: o.Details(t), Code: code, Name: t.Name,
		Hint: o.Hint(t), Strip: strip, Colour: cmp.Or(layout.Colour, m.Accent()), Sponsor: layout.Sponsor,
		Order: o.T("order_number", o.Number()),
	})
}

// drawHelp draws the panel that says when and where an event is and whom to ask, with the organiser's own picture and
// terms.
func (m *Maker) drawHelp(s *sheets, o *Order, e *catalog.Event, layouts []*shows.Layout) error {
	const columns, gap = 3, 8.0
	const columnWidth = (inside - (columns-1)*gap) / columns
	s.nextPanel()
	f, top, bottom, left := FactsOf(o.Words, e), s.Y, s.Y, edge
	tell := func(title string, texts ...string) {
		c := &column{s, left, columnWidth, top}
		c.paragraphs(title, texts...)
		if c.y > top {
			bottom, left = max(bottom, c.y), left+columnWidth+gap
		}
	}
	if !o.HasDates() {
		tell(o.T("paper_visit"), Join("\n", f.When, f.Doors), Join(" · ", o.Length(e.Lasts), o.FromAge(e.Age)),
			Join("\n", e.In(o.Lang).Note.Text, e.In(o.Lang).Spoken.Text))
	}
	if !e.IsGoods() {
		tell(cmp.Or(f.Place.Name, m.Shop), f.Place.Address(), o.FirstParagraph("directions"))
	}
	plans := o.T("paper_pass", m.host())
	if until, can := m.ReturnUntil(o); o.HasBound() {
		plans = o.T("bound_paper", m.host())
	} else if can {
		plans = o.T("paper_return", o.InSentence(until), m.host()) + o.OtherDeadlines(until)
	}
	tell(o.T("paper_plans"), plans, o.T("contact"))
	s.Y = bottom + gap/2
	return s.drawOwn(layouts)
}

// drawOwn draws the pictures and terms that an organiser has set for paper, each of them once.
func (s *sheets) drawOwn(layouts []*shows.Layout) error {
	const pictureWidth, pictureHeight, gap = 70, 24, 2
	seen := map[string]bool{"": true}
	for _, l := range layouts {
		if !seen[string(l.Picture)] {
			s.MakeRoom(pictureHeight)
			if err := s.Picture(l.Picture, edge, s.Y, pictureWidth, pictureHeight); err != nil {
				return err
			}
			s.Ln(pictureHeight + gap)
		}
		if !seen[l.Terms] {
			s.Write(l.Terms, (&column{left: edge, width: inside}).style(fine-1, false))
		}
		seen[string(l.Picture)], seen[l.Terms] = true, true
	}
	return nil
}

// Sample returns a ticket that lets nobody in, as the settings of a scope make it look. e is an event of the scope, or
// nil. isAtTill asks for the till's paper.
func (m *Maker) Sample(ctx context.Context, w *i18n.Words, scope string, e *catalog.Event, isAtTill bool) ([]byte, error) {
	layout, err := shows.Tables{Store: m.Sale.Store}.LayoutOf(ctx, scope)
	if err != nil {
		return nil, err
	}
	if e == nil {
		e = catalog.Forgotten(scope)
		e.Name, e.StartsAt = w.T("paper_sample"), new(time.Now().AddDate(0, 1, 0).Truncate(time.Hour))
	}
	const name, example = "00000000000000000000000000-0", "A"
	t := &Ticket{Ticket: sale.Ticket{Name: name}, Of: e, Code: name, Holder: w.T("paper_not_valid")}
	if len(e.Sections) == 0 && len(e.Areas) > 0 {
		t.Named = e.PlaceName(w, e.Areas[0].Key, true)
	} else {
		section := catalog.Part{Key: example}
		if len(e.Sections) > 0 {
			section = e.Sections[0]
		}
		t.Named.Parts = []catalog.PlacePart{
			{Label: w.T("place_section"), Value: cmp.Or(section.Name, section.Key)},
			{Label: w.T("place_row"), Value: "1"},
			{Label: w.T("seat"), Value: "1"},
		}
	}
	if len(e.Categories) > 0 {
		t.Category, t.Price = e.Categories[0].Key, e.Prices[e.Categories[0].Key]
	}
	o := &Order{Purchase: &sale.Purchase{ID: "0000-0000", Currency: e.Currency}, Words: w, Event: e}
	about := o.about(w.T("paper_not_valid"))
	if s := m.newStock(layout.TillPaper, about); isAtTill && s != nil {
		t.Code = name + "/" + Mark(scope) + "/" + encode45(make([]byte, ed25519.SignatureSize)) // as dense as a real code
		err := m.drawOnStock(s, o, t, layout)
		return s.Bytes(), err
	}
	s := m.newSheets(about)
	if err := m.drawTicket(ctx, s, o, t, layout); err != nil {
		return nil, err
	}
	err = m.drawHelp(s, o, e, []*shows.Layout{layout})
	return s.Bytes(), err
}
