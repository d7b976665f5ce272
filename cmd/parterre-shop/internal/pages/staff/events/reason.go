package events

import (
	"errors"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/httpapi/client"
)

// reasonForm has the house's own words in each language.
var reasonForm = form.Fields(frame.LongFormBytes).With(form.Text(2000), "reason:*")

// readReason reads the house's own words about a new date or, without a date, about a cancellation; nil = there are
// none.
func readReason(v *frame.Visit, startsAt *time.Time) *shows.Reason {
	r := &shows.Reason{Texts: shows.Texts{}, At: time.Now(), IsCancelled: startsAt == nil}
	for _, lang := range i18n.Languages {
		r.Texts.Set(lang, shows.Text, strings.TrimSpace(frame.PlainLines(v.Field("reason:"+lang))))
	}
	if len(r.Texts) == 0 {
		return nil
	}
	if startsAt != nil {
		r.StartsAt = *startsAt
	}
	return r
}

// ownDeadline returns an event's own deadline for returns as a form shows it.
func ownDeadline(v *frame.Visit, millis int64) string {
	if millis == 0 {
		return ""
	}
	return v.Local(new(time.UnixMilli(millis)))
}

// readDeadline reads an event's own deadline for returns. A form without the field leaves it as it is.
func readDeadline(v *frame.Visit, e *catalog.Event) (millis int64, err error) {
	if !v.R.Form.Has("returns_until") || v.Field("returns_until") == ownDeadline(v, e.ReturnsUntil) {
		return e.ReturnsUntil, nil
	}

	at, err := v.TimeField("returns_until", "“Returns until”")
	if err != nil {
		return 0, err
	}

	switch {
	case at.IsZero():
		return 0, nil
	case at.Before(time.Now()):
		return 0, frame.InvalidAt("returns_until", "“Returns until” must be in the future.")
	}
	return at.UnixMilli(), nil
}

// announce saves a reason and a deadline for returns, and then changes the event, so that no mail comes before them.
// They are taken back if the cluster refuses the change.
func announce(v *frame.Visit, e *catalog.Event, reason *shows.Reason, returnsUntil int64, change func() error) error {
	save := func(reason *shows.Reason, returnsUntil int64) error {
		own := shows.Show{Reason: reason, ReturnsUntil: returnsUntil}
		return v.Settings.SaveShow(own, e.Key(), shows.ReasonColumn, shows.ReturnsColumn)
	}
	if reason == e.Reason && returnsUntil == e.ReturnsUntil {
		return change()
	}
	if err := save(reason, returnsUntil); err != nil {
		return err
	}
	err := change()
	if client.Refused(err) {
		return errors.Join(err, save(e.Reason, e.ReturnsUntil))
	}
	return err
}
