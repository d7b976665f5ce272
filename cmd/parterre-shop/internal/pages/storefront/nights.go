package storefront

import (
	"cmp"
	"errors"
	"net/url"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/httpapi/client"
)

// night is what a cart has for one date, or for one season.
type night struct {
	*catalog.Event
	Name, Path string // Path is where its places are chosen
	Dates      int    // of a season; 0 = it is none
	Where      string
	Lines      []*sale.Line
	Rows       []row
	Count      int
	Price      int64 // before any code
}

// IsDate reports whether the night is one date, and neither a season nor something like a gift card.
func (n *night) IsDate() bool { return n.Dates == 0 && n.StartsAt != nil }

// row is a seat or table in a cart, or its places of one kind in an area.
type row struct {
	client.Place
	Line  *sale.Line
	Named catalog.Place
	Types []typeChoice // nil = there is no choice
}

// Sum returns the price of all places of the row.
func (r *row) Sum() int64 { return r.Price * int64(max(r.Quantity, 1)) }

// Field returns the name of the field for the row's ticket type.
func (r *row) Field() string { return typeField(r.Line, r.Seat) }

func typeField(l *sale.Line, seat string) string {
	if l.ID == sale.FirstLine {
		return "type:" + seat
	}
	return "type:" + seat + "/" + l.ID
}

// Nights returns the chosen lines by their dates, the earliest first.
func (p *orderPage) Nights() (all []*night) {
	for _, l := range p.Chosen() {
		path := choicePath(l.Event, l.Choice.Season)
		at := slices.IndexFunc(all, func(n *night) bool { return n.Path == path })
		if at < 0 {
			e := p.EventOf(l.Event)
			n := &night{Event: e, Name: p.TitleOf(l), Path: path, Where: aboutOf(p.Words, e).Where.Name}
			if l.IsSeason() {
				n.Dates = len(l.Events())
			}
			at, all = len(all), append(all, n)
		}
		n := all[at]
		n.Lines, n.Count, n.Price = append(n.Lines, l), n.Count+l.Count(), n.Price+l.Price()
		for _, place := range l.Places {
			named := n.PlaceName(p.Words, place.Seat+place.Table+place.Area, place.Area != "")
			n.Rows = append(n.Rows, row{place, l, named, p.typesOf(l, &place)})
		}
	}
	slices.SortStableFunc(all, func(a, b *night) int { return ticket.ByDate(a.Event, b.Event) })
	return all
}

// ReturnUntil returns until when the tickets of a night could be returned; nil = they could not.
func (p *orderPage) ReturnUntil(n *night) *time.Time {
	return p.maker.ReturnLineUntil(p.Order, n.Lines[0])
}

// choicePath returns where the places of an event are chosen, or those of a season if there is one.
func choicePath(event string, r *sale.SeasonRequest) string {
	if r != nil {
		return r.Path()
	}
	return "/e/" + event
}

// loss is a line that could not be had.
type loss struct {
	Name, Why string
	Path      string // where other places can be had; "" = nowhere
	IsRoom    bool   // Path is a waiting room
}

// readLosses describes the lines that a purchase could not have. An extra is left out if the page has a note about it.
func (v *visit) readLosses(page *orderPage) {
	for _, r := range page.Refused {
		if r.IsExtra && v.r.FormValue("note") != "" {
			continue
		}
		lost := loss{Why: v.Why(r.Reason)}
		if e, err := v.Catalog.Event(v.r.Context(), r.Event); err == nil { // else it was deleted, or is a draft again
			if lost.Name = ticket.Join(", ", e.TitleIn(v.Lang), v.Date(e.StartsAt)); e.IsCancelled() {
				lost.Why = v.Why(client.CodeEventCancelled)
			} else if e.OnSale() && !r.IsExtra && !slices.Contains(cartReasons, r.Reason) {
				lost.Path = choicePath(r.Event, r.Season)
			}
		}
		switch {
		case r.Season != nil && r.Reason == client.CodePassRequired:
			lost = loss{Name: v.Type(r.Season.Type), Why: v.Why("season_room")}
		case r.Season != nil:
			lost.Name = v.Type(r.Season.Type)
		case r.Reason == client.CodePassRequired:
			lost.Path, lost.IsRoom = "/room/"+r.Event, true
		}
		page.Losses = append(page.Losses, lost)
	}
}

// cartReasons refuse a line because of its cart, so other places would be refused, too.
var cartReasons = []string{sale.ReasonCurrency, sale.ReasonTooMany, sale.ReasonCartFull, sale.ReasonRefusedByRule}

// leave gives the places of a cart back, or those of the date whose path the form names. After the last places it leads
// to where others can be chosen. That page offers the old ones again.
func (v *visit) leave(p *sale.Purchase) error {
	var lines []string
	for _, l := range p.Chosen() {
		if path := choicePath(l.Event, l.Choice.Season); path == cmp.Or(v.r.FormValue("date"), path) {
			lines = append(lines, l.ID)
		}
	}
	if len(lines) < len(p.Chosen()) {
		return v.removeLines(p, lines...)
	}
	if p.IsOffer() && p.Step != sale.Cart && (p.IsCart() || p.Step == sale.Open) { // the offer would go on
		return sale.ErrBusy
	}
	if err := v.Sale.LeaveCart(v.r.Context(), p.ID); err != nil {
		return err
	}
	v.forgetCart(v.Tickets.PathOf(p))
	if p.Request.Instead != "" && !p.Request.ByStaff && v.insteadOf(p) == "" { // a new choice would be no exchange
		return v.backTo(p, nil)
	}
	query := url.Values{"left": {v.Tickets.PathOf(p)}, "instead": {v.insteadOf(p)}}
	return v.goTo(withQuery(choicePath(p.Event, p.Request.Season), query))
}

// removeLines removes lines from a cart, and leads back to it.
func (v *visit) removeLines(p *sale.Purchase, lines ...string) error {
	err := v.Sale.ChangeCart(v.r.Context(), p.ID, sale.Change{Remove: lines})
	if errors.Is(err, sale.ErrNoCart) { // another tab has paid it
		err = nil
	}
	return v.backTo(p, err)
}
