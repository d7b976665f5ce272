package staff

import (
	"net/http"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/hall"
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
	for i, err := range hall.Each(v.Log, later, func(date *catalog.Event) error { return change(model, date) }) {
		if err != nil {
			left = append(left, v.notChanged(v.Date(v.Planner.Begins(later[i])), err))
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
