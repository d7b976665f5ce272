package settings

import (
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/shopsettings"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/httpapi/client"
)

// maxShiftsShown is how many events the question about a new time zone names.
const maxShiftsShown = 10

// askAboutZone refuses a time zone that would shift an event with sold tickets. If only other events would shift, it
// asks the user, and reports that: the new times are right for an event that a program has made.
func askAboutZone(v *frame.Visit, zone *time.Location) (isAsked bool, err error) {
	shifted, err := shiftedEvents(v, zone)
	if err != nil {
		return false, err
	}
	if len(shifted) == 0 {
		return false, nil
	}

	if err := refuseSoldEvents(v, shifted); err != nil {
		return false, err
	}
	if v.IsSure() {
		return false, nil
	}

	effects := []string{v.T("Performances that would begin at another time of day: %s. If their present times are right, "+
		"first enter their time zone on their page “Times”.", len(shifted))}
	for _, e := range shifted[:min(len(shifted), maxShiftsShown)] {
		effects = append(effects, v.T("%s would begin at %s.", v.EventName(e), e.StartsAt.In(zone).Format("15:04")))
	}
	return true, v.Ask(v.T("Change the time zone?"), v.T("Change the time zone"), effects...)
}

// refuseSoldEvents returns a refusal if one of the shifted events has sold tickets. A shop without purchases gets none:
// it may have joined a cluster that already sells, and has printed no time on a ticket.
func refuseSoldEvents(v *frame.Visit, shifted []*catalog.Event) error {
	hasSold, err := v.House.HasPurchases(v.R.Context())
	if err != nil {
		return err
	}
	if !hasSold {
		return nil
	}

	for _, e := range shifted {
		places, err := v.Core.Availability(v.R.Context(), e.Key(), client.Strong())
		if err != nil {
			return err
		}
		if places.Total.Sold > 0 {
			return frame.InvalidAt(shopsettings.Zone, "“%s” has sold tickets, and would begin at another time of "+
				"day. First enter its own time zone on its page “Times”.", v.EventName(e))
		}
	}
	return nil
}

// shiftedEvents returns the coming events whose beginning a new time zone of the shop would show at another time.
func shiftedEvents(v *frame.Visit, zone *time.Location) ([]*catalog.Event, error) {
	if zone.String() == v.Zone().String() {
		return nil, nil
	}

	events, err := v.Catalog.NotPast(v.R.Context())
	if err != nil {
		return nil, err
	}
	keepsTime := func(e *catalog.Event) bool { return !e.IsShifted(v.Zone(), zone) }
	return slices.DeleteFunc(catalog.SortByDate(events), keepsTime), nil
}
