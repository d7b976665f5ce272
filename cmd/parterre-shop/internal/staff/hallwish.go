package staff

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strconv"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/httpapi/client"
)

// hallWish is the hall that a form asks for.
type hallWish struct {
	from, to *chart.Document
	chart    string   // the name of to; "" = it is not stored yet
	gone     []string // seats and tables that are taken out of use
	field    string   // of the form, for refusals
}

// drawingOf reads a chart. The caller may change it.
func (v *Visit) drawingOf(name string) (*chart.Document, error) {
	text, err := v.Core.Chart(v.R.Context(), name)
	if err != nil {
		return nil, err
	}
	return chart.Parse(text)
}

// readWish reads one of the forms of the page Hall.
func (v *Visit) readWish(e *catalog.Event) (w *hallWish, err error) {
	w = &hallWish{}
	if w.from, err = v.drawingOf(e.Event.Chart); err != nil {
		return nil, err
	}
	if v.text("do") == "chart" {
		if w.chart, w.field = v.text("chart"), "chart"; w.chart == "" || w.chart == e.Event.Chart {
			return nil, invalidAt("chart", "Choose another hall than the one that the event has.")
		}
		if err = v.checkChart(w.chart); err == nil {
			w.to, err = v.drawingOf(w.chart)
		}
		return w, err
	}
	if w.to, err = chart.Parse(w.from.Canonical()); err != nil {
		return nil, err
	}
	w.to.Name = cmp.Or(w.to.Name, e.Event.Chart) // buyers are told of a hall with another name
	if v.text("do") == "areas" {
		return w, w.readAreas(v)
	}
	return w, w.readSeats(v, e)
}

func (w *hallWish) readAreas(v *Visit) error {
	for i := range w.to.Areas {
		area := &w.to.Areas[i]
		field := "capacity:" + area.Key
		places, err := v.whole(field, "The number of places")
		if err != nil {
			return err
		}
		if places < 1 {
			return invalidAt(field, "An area needs at least one place.")
		}
		if int64(places) != area.Capacity {
			area.Capacity, w.field = int64(places), field
		}
	}
	if w.field == "" {
		return invalid("These are the numbers that the hall has now.")
	}
	return nil
}

func (w *hallWish) readSeats(v *Visit, e *catalog.Event) error {
	names, err := v.namesOf(e)
	if err != nil {
		return err
	}
	w.field = "seats"
	gone, labels, known := map[string]bool{}, setOf(w.from.Labels()), setOf(w.from.RowLabels())
	for _, label := range slices.Concat(names.places.List(v.text("seats")), names.places.List(v.text("tables"))) {
		isArea := slices.ContainsFunc(e.Areas, func(a catalog.Part) bool { return a.Key == label })
		if !labels[label] || isArea {
			return invalidAt("seats", "The hall has no seat “%s”.", label)
		}
		gone[label] = true
	}
	rows := names.rows.List(v.text("rows"))
	if i := slices.IndexFunc(rows, func(row string) bool { return !known[row] }); i >= 0 {
		sample := cmp.Or(w.from.RowLabels()...)
		return invalidAt("rows", "The hall has no row “%s”. Rows are written as “%s”.", rows[i], sample)
	}
	w.from.EachSeat(func(s *chart.Section, r *chart.Row, seat chart.Seat) {
		if slices.Contains(rows, chart.Label("", s.Key, r.Key)) {
			gone[chart.Label(s.Key, r.Key, seat.Key)] = true
		}
	})
	for i := range w.from.Tables { // a table that is sold by the chair stands for its chairs
		if t := &w.from.Tables[i]; gone[t.Key] && t.Book == chart.BookSeat {
			delete(gone, t.Key)
			for _, chair := range chairsOf(t) {
				gone[chair] = true
			}
		}
	}
	if w.gone = slices.Sorted(maps.Keys(gone)); len(gone) == 0 {
		return invalidAt("seats", "Name the seats or rows that cannot be used.")
	}
	removeSeats(w.to, gone)
	return nil
}

// chairsOf returns the labels of a table's chairs, if they are sold one by one.
func chairsOf(t *chart.Table) (labels []string) {
	for n := 1; t.Book == chart.BookSeat && n <= int(t.Seats); n++ {
		labels = append(labels, t.Key+"-"+strconv.Itoa(n))
	}
	return labels
}

// removeSeats takes seats out of their rows. The seats on both sides of a gap are no neighbours.
func removeSeats(d *chart.Document, gone map[string]bool) {
	for i := range d.Sections {
		section := &d.Sections[i]
		for j := range section.Rows {
			row := &section.Rows[j]
			var left []chart.Seat
			for k := range row.Seats.Len() {
				seat := row.Seats.At(k)
				if !gone[chart.Label(section.Key, row.Key, seat.Key)] {
					left = append(left, seat)
				} else if len(left) > 0 {
					left[len(left)-1].AisleAfter = true
				}
			}
			if len(left) < row.Seats.Len() {
				row.Seats = chart.Seats{List: left}
			}
		}
		section.Rows = slices.DeleteFunc(section.Rows, func(r chart.Row) bool { return r.Seats.Len() == 0 })
	}
	d.Sections = slices.DeleteFunc(d.Sections, func(s chart.Section) bool { return len(s.Rows) == 0 })
}

// newCategories returns the categories that need a price.
func (w *hallWish) newCategories() []chart.Category {
	had := w.from.CategoryKeys()
	return slices.DeleteFunc(slices.Clone(w.to.Categories), func(c chart.Category) bool { return slices.Contains(had, c.Key) })
}

// hashInName matches the end of a chart's name that putChart has added.
var hashInName = regexp.MustCompile(`-[0-9a-f]{8}$`)

// storeChart stores the wanted hall, unless the cluster has it.
func (w *hallWish) storeChart(v *Visit, old string) (err error) {
	if w.chart == "" {
		w.chart, err = v.putChart(hashInName.ReplaceAllString(old, ""), w.to)
	}
	return err
}

// hallForecast is what a change of the hall means for one date.
type hallForecast struct {
	*catalog.Event
	Refusal   string // "" = it can be done
	OnlyBlock bool   // the seats are free, so the sale goes on
	Displaced int    // sold seats that the new hall lacks
	Before    int64  // places
	After     int64
}

// forecast compares a date's sold places with the wanted hall. The cluster tries a move only while the sale is paused.
func (w *hallWish) forecast(v *Visit, date *catalog.Event) (*hallForecast, error) {
	seats, err := v.Core.SeatMap(v.R.Context(), date.Key(), client.Strong())
	if err != nil {
		return nil, err
	}
	f := &hallForecast{Event: date, Before: capacityOf(w.from), After: capacityOf(w.to), OnlyBlock: len(w.gone) > 0}
	stays := setOf(w.to.Labels())
	for label, state := range takenPlaces(w.from, seats) {
		_, isGone := slices.BinarySearch(w.gone, label)
		f.OnlyBlock = f.OnlyBlock && !isGone
		isTable := slices.ContainsFunc(seats.Tables, func(t client.TableState) bool { return t.Table == label })
		switch {
		case isGone && stays[label], isTable && !stays[label]:
			f.Refusal = v.T("%s is taken. Places at tables are not moved: give the buyer others in the order first.",
				v.placeName(w.from, label))
		case state == 's' && !stays[label]:
			f.Displaced++
		}
	}
	for i := range seats.Areas {
		area, places := &seats.Areas[i], int64(0)
		if at := slices.IndexFunc(w.to.Areas, func(a chart.Area) bool { return a.Key == area.Area }); at >= 0 {
			places = w.to.Areas[at].Capacity
		}
		if area.Sold > places {
			f.Refusal = v.T("%s: %s are sold, and there would be only %s places.", v.placeName(w.from, area.Area),
				area.Sold, places)
		}
	}
	return f, nil
}

// placeName returns what an area or a table of a drawing is called.
func (v *Visit) placeName(d *chart.Document, label string) string {
	for i := range d.Areas {
		if d.Areas[i].Key == label {
			return cmp.Or(d.Areas[i].Name, label)
		}
	}
	return v.About.PlaceName(v.Words, label, false).Name
}

// takenPlaces returns the seats and tables that are held or sold, each with its letter of the seat map.
func takenPlaces(d *chart.Document, seats *client.SeatMap) map[string]byte {
	var labels []string
	d.EachSeat(func(s *chart.Section, r *chart.Row, seat chart.Seat) {
		labels = append(labels, chart.Label(s.Key, r.Key, seat.Key))
	})
	for i := range d.Tables {
		labels = append(labels, chairsOf(&d.Tables[i])...)
	}
	states := map[string]byte{}
	for i := range min(len(labels), len(seats.States)) {
		states[labels[i]] = seats.States[i]
	}
	for _, t := range seats.Tables {
		states[t.Table] = t.State[0]
	}
	maps.DeleteFunc(states, func(_ string, state byte) bool { return state != 'h' && state != 's' })
	return states
}

func setOf(labels []string) map[string]bool {
	set := make(map[string]bool, len(labels))
	for _, label := range labels {
		set[label] = true
	}
	return set
}

func capacityOf(d *chart.Document) int64 {
	places := int64(d.Seats())
	for i := range d.Areas {
		places += d.Areas[i].Capacity
	}
	return places
}

// selectionOf sorts labels into seats and tables that are sold whole. It leaves out those that a drawing lacks.
func selectionOf(d *chart.Document, labels []string) (s client.Selection) {
	known := setOf(d.Labels())
	for _, label := range labels {
		switch {
		case !known[label]:
		case slices.ContainsFunc(d.Tables, func(t chart.Table) bool { return t.Key == label }):
			s.Tables = append(s.Tables, client.Table{Table: label})
		default:
			s.Seats = append(s.Seats, label)
		}
	}
	return s
}
