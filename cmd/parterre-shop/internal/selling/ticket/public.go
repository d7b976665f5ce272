package ticket

import (
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
)

// publicTexts returns texts that all buyers of an event have on paper. Only their lines are kept across purchases, so
// this function must never get an order or a ticket. A text that is missing here is set anew for each file.
func (m *Maker) publicTexts(w *i18n.Words, e *catalog.Event, layout *shows.Layout) []string {
	f, own := FactsOf(w, e), e.In(w.Lang)
	texts := []string{
		m.Shop, w.Seller(), w.T("contact"), w.FirstParagraph("directions"), layout.Sponsor, layout.Terms,
		f.Title, f.When, f.Doors, Join("\n", f.When, f.Doors), Join("\n", own.Note.Text, own.Spoken.Text),
		f.Place.Name, f.Place.String(), f.Place.Address(), w.T("paper_pass", m.host()), w.T("bound_paper", m.host()),
	}
	for _, key := range []string{
		"show", "pick_up", "place_section", "place_row", "seat", "paper_visit", "paper_plans", "paper_payment", "receipt",
		"total",
	} {
		texts = append(texts, w.T(key))
	}
	return texts
}
