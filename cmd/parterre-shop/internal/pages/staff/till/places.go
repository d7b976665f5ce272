package till

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/httpapi/client"
)

// readPlaces reads the places that a form names. A place without a ticket type gets the first.
func readPlaces(v *frame.Visit, o *offer) (places []client.Place, err error) {
	names, err := frame.ReadHallNames(v, o.Event)
	if err != nil {
		return nil, err
	}
	isKnown, kinds := func(text string) bool { return readPlace(names, text).isKnown }, o.Types()
	items, err := frame.LabelSpoken(v, o.Event, "places", names.Places.Split(v.R.FormValue("places"), isKnown))
	if err != nil {
		return nil, err
	}
	for _, text := range items {
		p := readPlace(names, text)
		label, place := names.Places.Spell(p.label), client.Place{Type: chart.NewNames(kinds).Spell(p.kind)}
		if len(kinds) > 0 {
			place.Type = cmp.Or(place.Type, kinds[0])
		}
		quantity, err := strconv.Atoi(typed.Trim(p.quantity))
		switch {
		case !slices.Contains(kinds, place.Type):
			return nil, frame.InvalidAt("places", "“%s” has a ticket type that is not sold here.", text)
		case p.isArea && (err != nil || quantity < 1 || quantity > maxPlaces):
			return nil, frame.InvalidAt("places", "“%s” must begin with a number.", text)
		case p.isArea:
			place.Area, place.Quantity = label, quantity
		case slices.ContainsFunc(o.Tables, func(t catalog.Part) bool { return t.Key == label }):
			place.Table = label
		default:
			place.Seat = label
		}
		places = append(places, place)
	}
	return places, nil
}

// namedPlace is a place as the map writes it: a seat, a table, or so many places in an area as in "2*Floor". Its ticket
// type may stand behind it, as in "A-1-5=child".
type namedPlace struct {
	label, kind, quantity string
	isArea, isKnown       bool
}

// readPlace reads such a text. The signs * and = are part of a label where the chart has that label.
func readPlace(n *frame.HallNames, text string) namedPlace {
	for end := len(text); end > 0; end = strings.LastIndex(text[:end], "=") {
		p := namedPlace{label: text[:end], kind: strings.TrimPrefix(text[end:], "="), isKnown: true}
		if !n.Places.Has(p.label) {
			p.quantity, p.label, p.isArea = strings.Cut(p.label, "*")
		}
		if n.Places.Has(p.label) {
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

// seatExamples returns a text with both ways to type a seat of an offer; "" = it has no seats.
func seatExamples(v *frame.Visit, o *offer) (string, error) {
	names, err := frame.ReadHallNames(v, o.Event)
	if err != nil {
		return "", err
	}
	if len(o.Sections) == 0 {
		return "", nil
	}
	name := strings.ReplaceAll(o.PlaceName(v.Words, names.First, false).Name, " · ", " ")
	return v.T("Such as %s, or %s", names.First, name), nil
}
