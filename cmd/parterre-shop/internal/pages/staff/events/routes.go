package events

import (
	"cmp"
	"embed"
	"fmt"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/planner"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/desk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/httpapi/client"
)

//go:embed pages
var files embed.FS

const eventRoute = "/staff/events/{event}"

// Routes are the lines of this area's routes.
var Routes = desk.Area(files,
	desk.Get(desk.Planner, desk.Filtered, "/staff/new-event", desk.With(hallChoices, showNewEvent)),
	desk.Submit(desk.Planner, desk.Filtered, "/staff/new-event", drawingForm, makeEvent),
	desk.Get(desk.Reader, desk.OfEvent, eventRoute+"/map.svg", desk.WithEvent(drawMap)),
	desk.Get(desk.Reader, desk.OfEvent, eventRoute+"/map/{allotment}/v1/{path...}", desk.WithEvent(answerMap)),
	desk.Get(desk.Planner, desk.OfEvent, eventRoute+"/prices", desk.WithEvent(showPrices)).Of(desk.EventVersion),
	desk.Submit(desk.Planner, desk.OfEvent, eventRoute+"/prices", pricesForm,
		desk.WithEvent(setPrices)).Of(desk.EventVersion),
	desk.Get(desk.Planner, desk.OfEvent, eventRoute+"/touts", desk.WithEvent(showTouts)).Of(toutsVersion),
	desk.Submit(desk.Planner, desk.OfEvent, eventRoute+"/touts", form.Small, desk.WithEvent(setTouts)).Of(toutsVersion),
	desk.Get(desk.Planner, desk.OfEvent, eventRoute+"/allotments", desk.WithEvent(showAllotments)).Of(placesVersion),
	desk.Submit(desk.Planner, desk.OfEvent, eventRoute+"/allotments", placesForm,
		desk.WithEvent(setAllotment)).Of(placesVersion),
	desk.Submit(desk.Planner, desk.OfEvent, eventRoute+"/allotments/{allotment}/open", form.Small,
		desk.WithEvent(openAllotment)).Of(placesVersion),
	desk.Get(desk.Planner, desk.OfEvent, eventRoute+"/times", desk.WithEvent(showTimes)).Of(timesVersion),
	desk.Submit(desk.Planner, desk.OfEvent, eventRoute+"/times", reasonForm, desk.WithEvent(setTimes)).Of(timesVersion),
	desk.Get(desk.Planner, desk.OfEvent, eventRoute+"/room", desk.WithEvent(showRoom)).Of(roomVersion),
	desk.Submit(desk.Planner, desk.OfEvent, eventRoute+"/room", form.Small, desk.WithEvent(setRoom)).Of(roomVersion),
	desk.Submit(desk.Planner, desk.OfEvent, eventRoute+"/room/pause", form.Small, pauseRoom),
	desk.Submit(desk.Planner, desk.OfEvent, eventRoute+"/room/resume", form.Small, resumeRoom),
	desk.Submit(desk.Planner, desk.OfEvent, eventRoute+"/room/delete", form.Small,
		desk.WithEvent(deleteRoom)).Of(roomVersion),
	desk.Submit(desk.Planner, desk.OfEvent, eventRoute+"/share", form.Small, desk.WithEvent(setShare)).Of(roomVersion),
	desk.Get(desk.Planner, desk.OfEvent, eventRoute+"/cancel", desk.WithEvent(showCancel)).Of(cancelVersion),
	desk.Submit(desk.Planner, desk.OfEvent, eventRoute+"/cancel", reasonForm, desk.WithEvent(cancelEvent)).Of(cancelVersion),
	desk.Get(desk.Planner, desk.OfEvent, eventRoute+"/dates", desk.WithEvent(showDates)).Of(draftsVersion),
	desk.Submit(desk.Planner, desk.OfShow, eventRoute+"/dates", datesForm, desk.WithEvent(makeDates)),
	desk.Submit(desk.Planner, desk.OfShow, eventRoute+"/dates/sell", form.Small,
		desk.WithEvent(sellDrafts)).Of(draftsVersion),
	desk.Submit(desk.Planner, desk.OfEvent, eventRoute+"/copy", form.Small, desk.WithEvent(copyShow)),
	desk.Get(desk.Planner, desk.OfEvent, eventRoute+"/hall", desk.WithEvent(showHall)),
	desk.Submit(desk.Planner, desk.OfEvent, eventRoute+"/hall", placesForm,
		desk.WithEvent(beginHallChange)).Of(desk.EventVersion),
	desk.Submit(desk.Planner, desk.OfEvent, eventRoute+"/hall/step", desk.TicketsForm, desk.WithEvent(stepHallChange)),
	desk.Handle(desk.Planner, desk.OfEvent, eventRoute+"/hall/editor/{file...}", chartJSON,
		desk.WithEvent(editEventsHall)),
	desk.Get(desk.Planner, desk.Filtered, "/staff/halls", desk.With(hallChoices, listHalls)),
	desk.Handle(desk.Planner, desk.OfChart, "/staff/halls/{chart}/editor/{file...}", chartJSON, editHall),
	desk.Handle(desk.Planner, desk.Filtered, "/staff/new-hall/{file...}", chartJSON, editHall),
)

// The bodies that the routes take.
var (
	pricesForm  = form.Fields(desk.LongFormBytes)
	datesForm   = form.Fields(desk.LongFormBytes).With(desk.LongText, "days")
	placesForm  = form.Fields(desk.ListFormBytes).With(desk.LongList, "seats", "tables", "rows")
	drawingForm = form.Upload(maxUpload).With(form.Text(maxUpload), keptField).With(desk.LongText, notesField)
	chartJSON   = form.Raw(chart.MaxDocumentBytes)
)

// The versions of the settings that the forms change.
var (
	timesVersion = desk.VersionWithEvent(func(_ *desk.Visit, e *catalog.Event) (string, error) {
		return fmt.Sprint(withoutPrices(e), ".", desk.Digest(e.ZoneName(), e.Lasts), ".", e.ReturnsUntil), nil
	})
	toutsVersion = desk.VersionWithEvent(func(_ *desk.Visit, e *catalog.Event) (string, error) {
		return desk.Digest(e.MaxPlacesPerBuyer), nil // the form says what each box was
	})
	cancelVersion = desk.VersionWithEvent(func(_ *desk.Visit, e *catalog.Event) (string, error) {
		return withoutPrices(e), nil
	})
	roomVersion = desk.VersionWithEvent(func(v *desk.Visit, e *catalog.Event) (string, error) {
		share, err := v.Settings.Share(v.R.Context(), e.Key())
		if err != nil {
			return "", err
		}
		room, err := readRoom(v, e)
		room = cmp.Or(room, &client.Room{})
		return desk.Digest(share, room.Mode, room.OpensAt, room.MaxInside, room.AdmitPerMinute, room.Join,
			room.MaxPerAddress), err
	})
	placesVersion = desk.VersionWithEvent(func(v *desk.Visit, e *catalog.Event) (string, error) {
		kept, err := v.Core.Allotments(v.R.Context(), e.Key(), client.Strong())
		if err != nil {
			return "", err
		}
		versions := map[string]uint32{}
		for _, a := range kept.Allotments {
			versions[a.Allotment] = a.Version
		}
		delete(versions, catalog.Waiting) // the shop changes it by itself
		return desk.Digest(versions), nil
	})
	draftsVersion = desk.VersionWithEvent(func(v *desk.Visit, e *catalog.Event) (string, error) {
		dates, err := desk.ReadDatesOf(v, e)
		return desk.Digest(planner.Drafts(dates)), err
	})
)

// withoutPrices returns an event's version for forms that do not show prices. Live prices may change the cluster's
// version faster than a person can send a form. It is then replaced with 0, which the cluster does not check.
func withoutPrices(e *catalog.Event) string {
	if !e.LivePrices {
		return fmt.Sprint(e.Version)
	}
	return "0." + desk.Digest(e.Name, e.State, e.StartsAt, e.DoorsOpenAt, e.SaleOpensAt, e.SaleClosesAt)
}
