package till

import (
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/httpapi/client"
)

func TestALateShowWaitsForLateComersAfterMidnight(t *testing.T) {
	now := time.Now()
	atMidnight := time.FixedZone("", -int(now.Unix()%(24*60*60)))
	v := &frame.Visit{Words: i18n.In("en", atMidnight)}
	for since, want := range map[time.Duration]bool{10 * time.Minute: false, 40 * time.Minute: true} {
		if got := isPast(v, &catalog.Event{Event: client.Event{StartsAt: new(now.Add(-since))}}); got != want {
			t.Errorf("after %s, past is %v", since, got)
		}
	}
}

func TestTheSearchFindsADay(t *testing.T) {
	v := &frame.Visit{Words: i18n.In("en", time.UTC)}
	on := func(day int) *offer {
		start := time.Date(2027, 2, day, 19, 30, 0, 0, time.UTC)
		return &offer{Event: &catalog.Event{Event: client.Event{StartsAt: &start}}, Name: "Orwell’s 1984"}
	}
	for _, search := range []string{
		"19.02.2027", "19.2.", "19/02/27", "2027-02-19", "19 Feb", "19. February 2027", "Feb 19th, 19:30", "friday",
		"orwell 1984 19",
	} {
		if !on(19).fits(v, search) || on(2).fits(v, search) {
			t.Errorf("%q does not find 19 February alone", search)
		}
	}
}
