package staff

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strings"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/ticket"
)

// hallNames are the names in an event's chart, for the fields in which staff type them.
type hallNames struct {
	places, rows *chart.Names
	unprintable  string // the characters of labels that no font has
}

// namesOf reads the names, once for each chart.
func (v *Visit) namesOf(e *catalog.Event) (*hallNames, error) {
	const forEver = math.MaxInt64
	name := e.Event.Chart + " " + e.Layout
	return v.halls.Read(v.R.Context(), name, forEver, func(ctx context.Context) (*hallNames, error) {
		text, err := v.Cluster.Chart(ctx, e.Event.Chart)
		if err != nil {
			return nil, err
		}
		d, err := chart.Parse(text)
		if err != nil {
			return nil, err
		}
		labels := d.Labels()
		return &hallNames{
			chart.NewNames(labels), chart.NewNames(d.RowLabels()), string(v.Tickets.Fonts.Missing(labels...)),
		}, nil
	})
}

// namedPlace is a place as the map writes it: a seat, a table, or so many places in an area as in "2*Floor". Its ticket
// type may stand behind it, as in "A-1-5=child".
type namedPlace struct {
	label, kind, quantity string
	isArea, isKnown       bool
}

// readPlace reads such a text. The signs * and = are part of a label where the chart has that label.
func (n *hallNames) readPlace(text string) namedPlace {
	for end := len(text); end > 0; end = strings.LastIndex(text[:end], "=") {
		p := namedPlace{label: text[:end], kind: strings.TrimPrefix(text[end:], "="), isKnown: true}
		if !n.places.Has(p.label) {
			p.quantity, p.label, p.isArea = strings.Cut(p.label, "*")
		}
		if n.places.Has(p.label) {
			return p
		}
	}
	var p namedPlace
	p.label, p.kind, _ = strings.Cut(text, "=")
	if quantity, area, isArea := strings.Cut(p.label, "*"); isArea {
		p.quantity, p.label, p.isArea = quantity, area, true
	}
	return p
}

// warnOfLetters puts a warning on the page that names the characters which will be missing on paper.
func (v *Visit) warnOfLetters(texts ...string) {
	missing := v.Tickets.Fonts.Missing(texts...)
	if len(missing) == 0 {
		return
	}
	const most = 12
	shown := strings.Join(strings.Split(string(missing[:min(len(missing), most)]), ""), " ")
	if len(missing) > most {
		shown += " …"
	}
	v.Warning = v.T("Printed tickets and receipts cannot show these characters: %s. Write others, or "+
		"have a font with them installed on the shop’s server.", shown)
}

// warnOfEvent calls warnOfLetters with all that an event's tickets and receipts say.
func (v *Visit) warnOfEvent(e *catalog.Event) error {
	names, err := v.namesOf(e)
	if err != nil {
		return err
	}
	layout, err := v.Settings.LayoutOf(v.R.Context(), e.Key())
	if err != nil {
		return err
	}
	texts := []string{e.Title(), names.unprintable, layout.Terms, layout.Sponsor, v.Seller()}
	for _, part := range slices.Concat(e.Categories, e.Areas) {
		texts = append(texts, cmp.Or(part.Name, part.Key))
	}
	for i := range e.TicketTypes {
		texts = append(texts, v.Type(e.TicketTypes[i].Key))
	}
	v.warnOfLetters(texts...)
	return nil
}

// warnOfOrder calls warnOfLetters with what an order's tickets say, and with its buyer's name.
func (v *Visit) warnOfOrder(o *ticket.Order, buyer string) {
	texts := []string{buyer}
	for i := range o.Tickets {
		t := &o.Tickets[i]
		texts = append(texts, t.Of.Title(), t.PlaceName, o.Details(t))
	}
	v.warnOfLetters(texts...)
}
