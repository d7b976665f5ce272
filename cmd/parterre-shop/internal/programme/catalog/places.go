package catalog

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
)

// Place is what people call a seat, a table or an area.
type Place struct {
	Name    string // "Stalls centre · Row F · Seat 6"
	Special string // "Restricted view"; "" = nothing is
	Parts   []PlacePart
}

// PlacePart is a part of a place's name, for tickets that set the parts apart: "Row" and "F".
type PlacePart struct{ Label, Value string }

// String returns the name with what is special about the place.
func (p Place) String() string {
	if p.Special == "" {
		return p.Name
	}
	return p.Name + " (" + p.Special + ")"
}

const between = " · "

// PlaceName names a place for pages, mails, paper and the gate. label is the core's name for it, or an area's key. A
// label that the chart lacks is shown as it is.
func (c *Chart) PlaceName(w *i18n.Words, label string, isArea bool) (p Place) {
	c = c.NamedIn(w.Lang)
	if isArea {
		name := nameOf(c.Areas, label)
		return Place{Name: name, Parts: []PlacePart{{w.T("place_section"), name}}}
	}
	at := c.spots.find(label)
	var names, special []string
	for _, part := range []PlacePart{
		{"place_section", at.section}, {"place_table", at.table}, {"place_row", at.row}, {"seat", at.seat},
	} {
		if part.Value == "" {
			continue
		}
		word, name := w.T(part.Label), part.Value
		if part.Label != "place_section" && !strings.HasPrefix(name, word+" ") { // a table may be called "Table 1"
			name = word + " " + name
		}
		names, p.Parts = append(names, name), append(p.Parts, PlacePart{word, part.Value})
	}
	for _, mark := range []struct {
		is   bool
		text string
	}{{at.wheelchair, "place_wheelchair"}, {at.companion, "place_companion"}, {at.restricted, "place_restricted"}} {
		if mark.is {
			special = append(special, w.T(mark.text))
		}
	}
	p.Name, p.Special = strings.Join(names, between), strings.Join(special, between)
	return p
}

// spot is where a place is.
type spot struct {
	section, table, row, seat         string
	wheelchair, companion, restricted bool
}

// spots finds places by their labels. Most seats are found by their row, so that a stadium takes little memory.
type spots struct {
	rows   map[string]spot // by what the labels of their seats begin with
	single map[string]spot // by label
	seated map[string]bool // the categories of seats and tables
}

func (s *spots) find(label string) spot {
	if at, found := s.single[label]; found {
		return at
	}
	end := strings.LastIndexByte(label, '-') + 1
	at, found := s.rows[label[:end]]
	at.seat = label
	if found {
		at.seat = label[end:]
	}
	return at
}

// SeatedCategories returns the categories that have seats. The best available places are never standing places.
func (c *Chart) SeatedCategories() []Part {
	return slices.DeleteFunc(slices.Clone(c.Categories), func(p Part) bool { return !c.spots.seated[p.Key] })
}

// spotsOf indexes the places of a drawing, named in a language. A drawing that cannot be read has none.
func spotsOf(drawing []byte, lang string) spots {
	s := spots{rows: map[string]spot{}, single: map[string]spot{}, seated: map[string]bool{}}
	d, _, _ := chart.Read(drawing)
	if d == nil {
		return s
	}
	d.EachSeat(func(section *chart.Section, row *chart.Row, seat chart.Seat) {
		name := cmp.Or(section.Translations[lang], section.Name, section.Key)
		of := spot{section: onFloor(d, section.Floor, name, lang), row: row.Key}
		s.seated[seat.Category] = true
		start := chart.Label(section.Key, row.Key, "")
		if _, known := s.rows[start]; !known {
			s.rows[start] = of
		}
		of.seat, of.wheelchair, of.companion, of.restricted = seat.Key, seat.Accessible, seat.Companion, seat.RestrictedView
		if s.find(start+seat.Key) != of {
			s.single[start+seat.Key] = of
		}
	})
	for i := range d.Tables {
		t := &d.Tables[i]
		of := spot{section: onFloor(d, t.Floor, "", lang), table: cmp.Or(t.Name, t.Key)}
		s.single[t.Key], s.seated[t.Category] = of, true
		for n := 1; t.Book == chart.BookSeat && n <= int(t.Seats); n++ {
			of.seat = strconv.Itoa(n)
			s.single[t.Key+"-"+of.seat] = of
		}
	}
	return s
}

// onFloor returns a name with its floor's name, in a hall that has several floors.
func onFloor(d *chart.Document, key, name, lang string) string {
	for _, floor := range d.Floors {
		title := cmp.Or(floor.Translations[lang], floor.Name, floor.Key)
		if len(d.Floors) > 1 && title != name && (floor.Key == key || key == "") {
			return strings.TrimSuffix(title+", "+name, ", ")
		}
		if key == "" {
			break
		}
	}
	return name
}
