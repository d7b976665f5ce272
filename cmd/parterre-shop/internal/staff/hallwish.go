package staff

import (
	"cmp"
	"errors"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/hall"
)

// hallWish is the hall that a form asks for.
type hallWish struct {
	*hall.Wish
	field string // of the form, for refusals
}

// readWish reads one of the forms of the page Hall.
func (v *Visit) readWish(e *catalog.Event) (w *hallWish, err error) {
	w = &hallWish{}
	var stored string
	if v.text("do") == "chart" {
		if stored, w.field = v.text("chart"), "chart"; stored == "" || stored == e.Event.Chart {
			return nil, invalidAt("chart", "Choose another hall than the one that the event has.")
		}
	}
	if w.Wish, err = v.planner().NewWish(v.R.Context(), e, stored); err != nil || stored != "" {
		return w, err
	}
	if v.text("do") == "areas" {
		return w, w.readAreas(v)
	}
	return w, w.readSeats(v, e)
}

func (w *hallWish) readAreas(v *Visit) error {
	for i := range w.To.Areas {
		area := &w.To.Areas[i]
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
	gone := slices.Concat(names.places.List(v.text("seats")), names.places.List(v.text("tables")))
	err = w.Remove(gone, names.rows.List(v.text("rows")))
	switch unknown, is := errors.AsType[*hall.PlaceError](err); {
	case is && unknown.IsRow:
		sample := cmp.Or(w.From.RowLabels()...)
		return invalidAt("rows", "The hall has no row “%s”. Rows are written as “%s”.", unknown.Label, sample)
	case is:
		return invalidAt("seats", "The hall has no seat “%s”.", unknown.Label)
	case len(w.Gone) == 0:
		return invalidAt("seats", "Name the seats or rows that cannot be used.")
	}
	return err
}
