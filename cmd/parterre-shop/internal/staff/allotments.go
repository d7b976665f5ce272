package staff

import (
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/httpapi/client"
)

// allotmentsPage is for places that are kept for some buyers.
type allotmentsPage struct {
	*catalog.Event
	Map *eventMap
}

func (v *Visit) showAllotments(e *catalog.Event) error {
	m, err := v.readMap(e)
	if err != nil {
		return err
	}
	return v.Show("allotments", "Kept places", &allotmentsPage{e, m})
}

// allotmentName matches the names that the cluster takes.
var allotmentName = regexp.MustCompile(`^[A-Za-z0-9._-]+$`)

// setAllotment puts places into an allotment, or takes them out of it.
func (v *Visit) setAllotment(e *catalog.Event) error {
	name := v.text("name")
	if name == "" {
		return invalidAt("name", "Say for whom the places are kept.")
	}
	if !allotmentName.MatchString(name) {
		return invalidAt("name", "Use only the letters A to Z, digits and hyphens here, as in friends-of-the-house.")
	}
	places, err := v.readPlaces(e)
	if err != nil {
		return err
	}
	opens, err := v.moment("opens_at", "“On sale from”")
	if err != nil {
		return err
	}
	releases, err := v.moment("releases_at", "“For everybody from”")
	if err != nil {
		return err
	}
	request := client.AllotmentRequest{Add: places, OpensAt: unlessEmpty(opens), ReleasesAt: unlessEmpty(releases)}
	if v.R.FormValue("do") == "remove" {
		request.Add, request.Remove = nil, places
	}
	if err := v.planner().KeepPlaces(v.R.Context(), e, name, request); err != nil {
		return unknownRow(err, places.Where)
	}
	later, err := v.forLaterDates(e, func(model, date *catalog.Event) error {
		return v.planner().KeepLike(v.R.Context(), model, date, name, request)
	})
	if err != nil {
		return err
	}
	return v.Done(v.eventPath("/allotments?show="+url.QueryEscape(name)), "%s%s",
		v.T("“%s” is changed. The map shows what is free in it.", name), later)
}

// unknownRow returns a refusal that names the row, if the cluster has refused one. It returns other errors as they are.
func unknownRow(err error, where *client.Where) error {
	if p, is := errors.AsType[*client.Problem](err); is && len(p.Errors) > 0 && where != nil {
		for i, row := range where.Rows {
			if strings.HasSuffix(p.Errors[0].Field, fmt.Sprintf(".rows[%d]", i)) {
				return invalidAt("rows", "The hall has no row “%s”. Write rows as the map names them.", row)
			}
		}
	}
	return err
}

// unlessEmpty returns a change of an allotment's time, or nil to keep the time if the form has none.
func unlessEmpty(at *time.Time) *client.Moment {
	if at.IsZero() {
		return nil
	}
	return &client.Moment{Time: *at}
}

// readPlaces reads which places a form names.
func (v *Visit) readPlaces(e *catalog.Event) (*client.AllottedPlaces, error) {
	names, err := v.namesOf(e)
	if err != nil {
		return nil, err
	}
	places := &client.AllottedPlaces{}
	places.Seats = names.places.List(v.R.FormValue("seats"))
	for _, table := range names.places.List(v.R.FormValue("tables")) {
		places.Tables = append(places.Tables, client.Table{Table: table})
	}
	for _, area := range e.Areas {
		quantity, err := v.whole("area:"+area.Key, "The number of places")
		if err != nil {
			return nil, err
		}
		if quantity > 0 {
			places.Areas = append(places.Areas, client.AreaQuantity{Area: area.Key, Quantity: quantity})
		}
	}
	where := &client.Where{
		Sections: v.R.PostForm["section"], Rows: names.rows.List(v.R.FormValue("rows")),
		Accessible: v.R.FormValue("accessible") != "",
	}
	if len(where.Sections)+len(where.Rows) > 0 || where.Accessible {
		places.Where = where
	}
	return places, nil
}

// openAllotment opens an allotment's places to everybody, after a question.
func (v *Visit) openAllotment(e *catalog.Event) error {
	name := v.R.PathValue("allotment")
	if !v.isSure() {
		kept, err := v.Core.Allotments(v.R.Context(), e.Key(), client.Strong())
		if err != nil {
			return err
		}
		free := 0
		for _, a := range kept.Allotments {
			if a.Allotment == name {
				free = a.Free
			}
		}
		effects := []string{
			v.T("Anybody can buy these at once: %s.", v.Count(free, "place")), v.T("The shop forgets which places were kept."),
		}
		if v.isForLater() {
			effects = append(effects, v.T("The same is done for all later dates."))
		}
		return v.ask(v.T("Open “%s” to everybody?", name), v.T("Yes, open them"), effects...)
	}
	if err := v.planner().OpenPlaces(v.R.Context(), e, name, false); err != nil {
		return err
	}
	later, err := v.forLaterDates(e, func(_, date *catalog.Event) error {
		return v.planner().OpenPlaces(v.R.Context(), date, name, true)
	})
	if err != nil {
		return err
	}
	return v.Done(v.eventPath("/allotments"), "%s%s", v.T("The places of “%s” are open to everybody.", name), later)
}
