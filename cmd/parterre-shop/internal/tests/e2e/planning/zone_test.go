package planning

import (
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/shopsettings"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

func TestANewShopGetsItsFirstTimeZoneBesideSoldEvents(t *testing.T) {
	s := e2e.OpenBareWithEvent(t)
	e2e.Succeeds(t, shopsettings.BeginClosed(t.Context(), s.DB)) // as setup does
	_, err := s.Core.Sell(t.Context(), shoptest.Event, client.SaleRequest{Seats: []string{"A-1-1"}})
	e2e.Succeeds(t, err)

	ada := s.Admin
	ada.Open("/staff/organisation")
	ada.Fills(e2e.Playhouse...)
	ada.Press("Save")
	ada.Reads("Change the time zone?")
	ada.Press("Change the time zone")

	ada.Open("/staff/organisation")
	ada.Has("Time zone", "Europe/Zurich", false)
}

// The till can sell before the page Organisation was ever saved.
func TestAClosedShopThatHasSoldKeepsTheTimesOfItsTickets(t *testing.T) {
	s := e2e.OpenBareWithEvent(t)
	e2e.Succeeds(t, shopsettings.BeginClosed(t.Context(), s.DB))
	sellInTheShop(t, s, shoptest.Event)

	ada := s.Admin
	ada.Open("/staff/organisation")
	ada.Fills(e2e.Playhouse...)
	ada.RefusesAt("Save", "Time zone", "has sold tickets")
}

// sellInTheShop sells a seat, and gives the shop a finished purchase.
func sellInTheShop(t *testing.T, s *e2e.BareShop, event string) {
	t.Helper()
	_, err := s.Core.Sell(t.Context(), event, client.SaleRequest{Seats: []string{"A-1-1"}})
	e2e.Succeeds(t, err)
	e2e.Succeeds(t, s.DB.ExecTx(`insert into purchases (purchase, step, created, event, request)
		values ('p', 'done', $1, $2, '{}')`, time.Now().UnixMilli(), event))
}

func TestANewTimeZoneShiftsNoEventUnasked(t *testing.T) {
	s := e2e.OpenBareWithEvent(t)
	ada := s.Admin
	ada.Sets("/staff/organisation", e2e.Playhouse...)
	begins := time.Date(time.Now().Year()+1, 1, 20, 18, 30, 0, 0, time.UTC)
	for _, event := range []string{"sold", "unsold"} {
		_, err := s.Core.PutEvent(t.Context(), event, client.Settings{
			Chart: "hall", Name: &event, StartsAt: &begins, Currency: "CHF", Prices: map[string]int64{"1": 5000},
			State: "on_sale",
		})
		e2e.Succeeds(t, err)
	}
	sellInTheShop(t, s, "sold")
	choose := func(zone string) {
		ada.Open("/staff/organisation")
		ada.Fill("Time zone", zone)
	}
	shows := func(event, clock string) {
		t.Helper()
		ada.Open("/staff/events/" + event + "/times")
		ada.Has("Begins", begins.Format(time.DateOnly)+"T"+clock, false)
	}

	choose("Berlin") // which has the same times
	ada.Press("Save")
	ada.Lacks("Change the time zone?")

	choose("London")
	ada.RefusesAt("Save", "Time zone", "has sold tickets")
	shows("sold", "19:30")
	ada.Fill("Time zone", "Berlin")
	ada.Press("Save the times")

	choose("London")
	ada.Press("Save")
	ada.Reads("Change the time zone?", "would begin at 18:30")
	shows("unsold", "19:30")

	ada.Sets("/staff/organisation", "Time zone", "London")
	shows("sold", "19:30")
	shows("unsold", "18:30")
}
