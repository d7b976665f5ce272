package staff

import (
	"cmp"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/guard"
)

var (
	errOtherHall     = invalid("It is in another hall.")
	errOtherCurrency = invalid("It has another currency.")
)

// byDate sorts events by their beginnings. Those without a date come last.
func byDate(events []*catalog.Event) []*catalog.Event {
	slices.SortStableFunc(events, catalog.CompareDates)
	return events
}

// datesOf returns the dates of an event's show that are among some events, the earliest first.
func datesOf(e *catalog.Event, among []*catalog.Event) []*catalog.Event {
	isOther := func(other *catalog.Event) bool { return other.ShowScope() != e.ShowScope() }
	return byDate(slices.DeleteFunc(slices.Clone(among), isOther))
}

// begins returns an event's beginning in its own zone, or else in the shop's; nil = it has no date.
func (v *Visit) begins(e *catalog.Event) *time.Time {
	if e.StartsAt == nil {
		return nil
	}
	return new(e.StartsAt.In(v.At(e.Zone).Zone()))
}

// isForLater reports whether a form is for all later dates of the show, too.
func (v *Visit) isForLater() bool { return v.R.FormValue("later") != "" }

// laterDates returns the dates of an event's show that do not begin before it, and that the user can change.
func (v *Visit) laterDates(e *catalog.Event) ([]*catalog.Event, error) {
	all, err := v.events()
	return slices.DeleteFunc(datesOf(e, all), func(date *catalog.Event) bool {
		return date.Key() == e.Key() || date.IsCancelled() || date.StartsAt == nil || catalog.CompareDates(date, e) < 0
	}), err
}

// forLaterDates changes the later dates of an event's show, if the form asks for it. The model is the event as it is
// now. The result says what was done, in sentences that each begin with a space. A date that is refused stays as it is.
func (v *Visit) forLaterDates(e *catalog.Event, change func(model, date *catalog.Event) error) (string, error) {
	if !v.isForLater() {
		return "", nil
	}
	model, err := v.readEvent()
	if err != nil {
		return "", err
	}
	later, err := v.laterDates(e)
	if err != nil {
		return "", err
	}
	var left []string
	for i, err := range each(v.Log, later, func(date *catalog.Event) error { return change(model, date) }) {
		if err != nil {
			left = append(left, v.notChanged(v.Date(v.begins(later[i])), err))
		}
	}
	return " " + v.T("Later dates that were changed, too: %s.", len(later)-len(left)) + v.some(left), nil
}

// notChanged explains why a date was not changed. Only a refusal proves that it is as it was.
func (v *Visit) notChanged(date string, err error) string {
	why := v.describe(err)
	if why.status >= http.StatusInternalServerError {
		return v.T("Check whether %s was changed: %s", date, why.text)
	}
	return v.T("%s stays as it is: %s", date, why.text)
}

// each does something for several dates at a time, and returns the error of each.
func each[T any](log *slog.Logger, dates []T, do func(T) error) []error {
	const atOnce = 8
	errs := make([]error, len(dates))
	var all errgroup.Group
	all.SetLimit(atOnce)
	for i, date := range dates {
		task := guard.Task(log, "changing a date").OnPanic(func(err error) { errs[i] = err })
		all.Go(task.Failing(func() error {
			errs[i] = do(date)
			return nil
		}))
	}
	_ = all.Wait() // errs has them
	return errs
}

// some returns as many sentences as the note of a page can carry. Each begins with a space.
func (v *Visit) some(sentences []string) (text string) {
	const most = 1200 // bytes; the note's cookie needs up to three for each
	for i, sentence := range sentences {
		if len(text)+len(sentence) > most {
			return text + " " + v.T("The same goes for %s more.", len(sentences)-i)
		}
		text += " " + strings.TrimSpace(sentence)
	}
	return text
}

// timesLike returns the doors and the sale's times for another date of a show. The sale begins when the model's does,
// if that is early enough. The doors and the sale's end keep their distance from the beginning.
func (v *Visit) timesLike(model *catalog.Event, begins *time.Time) client.Settings {
	along := func(at *time.Time) *time.Time { return cmp.Or(movedAlong(at, v.begins(model), begins), &time.Time{}) }
	to := client.Settings{
		DoorsOpenAt: along(model.DoorsOpenAt), SaleClosesAt: along(model.SaleClosesAt),
		SaleOpensAt: cmp.Or(model.SaleOpensAt, &time.Time{}),
	}
	if !to.SaleOpensAt.Before(*cmp.Or(unlessZero(to.SaleClosesAt), begins)) {
		to.SaleOpensAt = along(model.SaleOpensAt)
	}
	return to
}

func unlessZero(at *time.Time) *time.Time {
	if at == nil || at.IsZero() {
		return nil
	}
	return at
}

// copyPrices gives a date the prices, ticket types and fees of a model.
func (v *Visit) copyPrices(model, date *catalog.Event) error {
	switch {
	case date.Event.Chart != model.Event.Chart:
		return errOtherHall
	case date.Currency != model.Currency:
		return errOtherCurrency
	}
	types := typesOf(model, false)
	if seasons := typesOf(date, true); len(seasons) > 0 {
		if len(types) == 0 {
			types = append(types, client.TicketType{Key: "adult"})
		}
		types = append(types, seasons...)
	}
	_, err := v.Core.PatchEvent(v.R.Context(), date.Key(), client.Settings{
		Prices: model.Prices, TicketTypes: types, Fees: append([]client.Fee{}, model.Fees...),
	})
	return err
}

// typesOf returns an event's ticket types for seasons, or its other types. A season has exactly the dates that have its
// type, so that type is never copied.
func typesOf(e *catalog.Event, ofSeasons bool) []client.TicketType {
	return slices.DeleteFunc(append([]client.TicketType{}, e.TicketTypes...), func(t client.TicketType) bool {
		return catalog.IsSeason(t.Key) != ofSeasons
	})
}
