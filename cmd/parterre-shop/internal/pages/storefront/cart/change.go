package cart

import (
	"cmp"
	"errors"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

// readCart reads a purchase for a button of its cart. It keeps what was typed, closes a payment page that is open, and
// gives the seats the ticket types that the form has chosen.
func readCart(v *site.Visit) (*sale.Purchase, error) {
	p, err := site.ReadPurchase(v)
	if err != nil {
		return nil, err
	}
	v.KeepTyped()
	if p.Step == sale.Pay {
		if err := v.Sale.BackToCart(v.R.Context(), p.ID); err != nil {
			return nil, err
		}
		if p, err = site.ReadPurchase(v); err != nil {
			return nil, err
		}
	}
	types, err := newTypes(v, p)
	if err != nil {
		return p, err
	}
	if len(types) == 0 {
		return p, nil
	}
	for _, edit := range types {
		if err := v.Sale.EditCart(v.R.Context(), p.ID, edit); err != nil {
			return nil, err
		}
	}
	return site.ReadPurchase(v)
}

// newTypes returns an edit for each line with seats for which the form chooses another ticket type. The form also names
// the type that its page showed, so that a second tab undoes nothing.
func newTypes(v *site.Visit, p *sale.Purchase) (edits []sale.CartEdit, err error) {
	for _, l := range p.Chosen() {
		var types []client.SeatTicket
		for _, place := range l.Places {
			shown, chosen, _ := strings.Cut(v.R.PostFormValue(site.TypeField(l, place.Seat)), ">")
			if place.Seat != "" && chosen != shown && chosen != place.Type {
				types = append(types, client.SeatTicket{Seat: place.Seat, Type: chosen})
			}
		}
		if len(types) == 0 {
			continue
		}
		event, err := v.Catalog.Event(v.R.Context(), l.Event)
		if err != nil {
			return nil, err
		}
		types = slices.DeleteFunc(types, func(t client.SeatTicket) bool {
			return !slices.Contains(site.TypesFor(l, event), t.Type)
		})
		if len(types) > 0 {
			edits = append(edits, sale.CartEdit{Line: l.ID, Types: types})
		}
	}
	return edits, nil
}

// updateCart leads back to a cart whose ticket types were changed.
func updateCart(v *site.Visit, p *sale.Purchase) error {
	types, err := newTypes(v, p)
	if err != nil {
		return err
	}
	return afterEdit(v, p, len(types) > 0, nil)
}

func afterEdit(v *site.Visit, p *sale.Purchase, isRefused bool, err error) error {
	if err != nil {
		return err
	}
	if isRefused && p.Step == sale.Cart && !p.Busy {
		return v.GoTo(v.Tickets.PathOf(p) + "?note=not_changed")
	}
	return v.GoTo(v.Tickets.PathOf(p) + "#places")
}

// drop removes one place from a cart. The form names how many there were, so that a double click removes one.
func drop(v *site.Visit, p *sale.Purchase) error {
	label, ticketType := v.R.FormValue("place"), v.R.FormValue("type")
	had, _ := strconv.Atoi(v.R.FormValue("had")) // 0 for a seat or a table
	isIt := func(at client.Place) bool {
		return at.Seat+at.Table+at.Area == label && (at.Area == "" || at.Type == ticketType && at.Quantity == had)
	}
	line := cmp.Or(v.R.FormValue("line"), sale.FirstLine)
	hasIt := func(p *sale.Purchase) bool {
		return p.Line(line) != nil && slices.ContainsFunc(p.Line(line).Places, isIt)
	}
	if !hasIt(p) {
		return site.BackTo(v, p, nil)
	}
	l, edit := p.Line(line), sale.CartEdit{Line: line}
	if l.Count() == 1 && p.PlaceCount() > 1 {
		return removeLines(v, p, line)
	}
	switch at := &l.Places[slices.IndexFunc(l.Places, isIt)]; {
	case at.Seat != "":
		edit.Remove.Seats = []string{at.Seat}
	case at.Table != "":
		edit.Remove.Tables = []client.Table{{Table: at.Table}}
	default:
		edit.Remove.Areas = []client.AreaQuantity{{Area: at.Area, Quantity: 1, Type: at.Type}}
	}
	err := v.Sale.EditCart(v.R.Context(), p.ID, edit)
	if errors.Is(err, sale.ErrDropOffered) {
		return v.GoTo(v.Tickets.PathOf(p) + "?note=not_alone")
	}
	if err != nil {
		return err
	}
	now, err := site.ReadPurchase(v)
	return afterEdit(v, now, err == nil && hasIt(now), err)
}

// leave gives the places of a cart back, or those of the date whose path the form names. After the last places it leads
// to where others can be chosen. That page offers the old ones again.
func leave(v *site.Visit, p *sale.Purchase) error {
	var lines []string
	for _, l := range p.Chosen() {
		if path := site.ChoicePath(l.Event, l.Choice.Season); path == cmp.Or(v.R.FormValue("date"), path) {
			lines = append(lines, l.ID)
		}
	}
	if len(lines) < len(p.Chosen()) {
		return removeLines(v, p, lines...)
	}
	if p.IsOffer() && p.Step != sale.Cart && (p.IsCart() || p.Step == sale.Open) { // the offer would go on
		return sale.ErrBusy
	}
	if err := v.Sale.LeaveCart(v.R.Context(), p.ID); err != nil {
		return err
	}
	site.ForgetCart(v, v.Tickets.PathOf(p))
	if p.Request.Instead != "" && !p.Request.ByStaff && site.InsteadOf(v, p) == "" { // a new choice would be no exchange
		return site.BackTo(v, p, nil)
	}
	query := url.Values{"left": {v.Tickets.PathOf(p)}, "instead": {site.InsteadOf(v, p)}}
	return v.GoTo(site.WithQuery(site.ChoicePath(p.Event, p.Request.Season), query))
}

// removeLines removes lines from a cart, and leads back to it.
func removeLines(v *site.Visit, p *sale.Purchase, lines ...string) error {
	err := v.Sale.ChangeCart(v.R.Context(), p.ID, sale.CartChange{Remove: lines})
	if errors.Is(err, sale.ErrNoCart) { // another tab has paid it
		err = nil
	}
	return site.BackTo(v, p, err)
}
