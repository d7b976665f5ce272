package events

import (
	"net/http"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/planner"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
)

// isForLater reports whether a form is for all later dates of the show, too.
func isForLater(v *frame.Visit) bool { return v.R.FormValue("later") != "" }

// laterDates returns the dates of an event's show that do not begin before it, and that the user can change.
func laterDates(v *frame.Visit, e *catalog.Event) ([]*catalog.Event, error) {
	all, err := v.AllEvents()
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(catalog.DatesOf(e, all), func(date *catalog.Event) bool {
		return date.Key() == e.Key() || date.IsCancelled() || date.StartsAt == nil || catalog.CompareDates(date, e) < 0
	}), nil
}

// changeLike changes a date of a show. The model is the form's event as it is now.
type changeLike func(model, date *catalog.Event) error

// doneWithLater ends a form that has changed an event, as [frame.Visit.Done] does, with a translated note. If the
// form asks for it, it first changes the later dates of the show. A date that is refused stays as it is.
func doneWithLater(v *frame.Visit, e *catalog.Event, path, note string, change changeLike) error {
	if !isForLater(v) {
		return v.Done(path, "%s", note)
	}
	model, err := frame.ReadEvent(v)
	if err != nil {
		return err
	}
	later, err := laterDates(v, e)
	if err != nil {
		return err
	}
	var left []string
	for i, err := range planner.Each(v.Log, later, func(date *catalog.Event) error { return change(model, date) }) {
		if err != nil {
			left = append(left, notChanged(v, v.Date(v.Planner.Begins(later[i])), err))
		}
	}
	note += " " + v.T("Later performances that were changed, too: %s.", len(later)-len(left))
	return v.Done(path, "%s%s", note, fitSentences(v, left))
}

// notChanged explains why a date was not changed. Only a refusal proves that it is as it was.
func notChanged(v *frame.Visit, date string, err error) string {
	why := v.Describe(err)
	if why.Status >= http.StatusInternalServerError {
		return v.T("Check whether %s was changed: %s", date, why.Text)
	}
	return v.T("%s stays as it is: %s", date, why.Text)
}

// fitSentences returns as many sentences as the note of a page can carry. Each begins with a space.
func fitSentences(v *frame.Visit, sentences []string) (text string) {
	const maxBytes = 1200 // the note's cookie needs up to three for each
	for i, sentence := range sentences {
		if len(text)+len(sentence) > maxBytes {
			return text + " " + v.T("The same goes for %s more.", len(sentences)-i)
		}
		text += " " + strings.TrimSpace(sentence)
	}
	return text
}
