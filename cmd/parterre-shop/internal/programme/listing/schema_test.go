package listing

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/httpapi/client"
)

// newEvent returns a theatre evening in May, in summer time, and its availability.
func newEvent() (*catalog.Event, *client.Availability) {
	begins := time.Date(2030, 5, 1, 17, 30, 0, 0, time.UTC)
	e := &catalog.Event{
		Event: client.Event{
			Event: "tour:opening", Chart: "hall", Name: "Opening", StartsAt: &begins, Currency: "CHF", State: "on_sale",
			Prices: map[string]int64{"1": 5000, "2": 2500},
			Fees:   []client.Fee{{Key: "booking", Per: "order", Amount: 350}, {Key: "system", Per: "ticket", Amount: 50}},
		},
		Chart: &catalog.Chart{Hall: "Old Barn", Categories: []catalog.Part{{Key: "1", Name: "Stalls"}, {Key: "2"}}},
	}
	return e, &client.Availability{Categories: []client.CategoryCounts{
		{Category: "1", Counts: client.Counts{Free: 3}}, {Category: "2", Counts: client.Counts{Sold: 9}}, {Category: "3"},
	}}
}

func newShop(t *testing.T) *Shop {
	t.Helper()
	zurich, err := time.LoadLocation("Europe/Zurich")
	if err != nil {
		t.Fatal(err)
	}
	texts := i18n.Texts{"en": {"point": ".", "hall_Old Barn": "Dorfplatz 1, 8001 Zürich"}}
	return &Shop{Name: "Theatre", URL: "https://shop.test", Zone: zurich, Words: texts.In("en", zurich)}
}

func TestAnEventInTheWordsOfSchemaOrg(t *testing.T) {
	e, places := newEvent()
	const page = "https://shop.test/e/tour:opening"
	want := &Event{
		Context: "https://schema.org", Type: "Event", Name: "Opening", URL: page, Starts: "2030-05-01T19:30:00+02:00",
		Status: "https://schema.org/EventScheduled", Mode: "https://schema.org/OfflineEventAttendanceMode",
		Location: Thing{
			Type: "Place", Name: "Old Barn", Address: Address{Type: "PostalAddress", Name: "Dorfplatz 1, 8001 Zürich"},
		},
		Organizer: Thing{Type: "Organization", Name: "Theatre", URL: "https://shop.test"},
		Offers: []Offer{
			{"Offer", "Stalls", page, "54.00", "CHF", "https://schema.org/InStock", ""},
			{"Offer", "2", page, "29.00", "CHF", "https://schema.org/SoldOut", ""},
		},
	}
	if diff := cmp.Diff(want, newShop(t).Describe(e, places, nil)); diff != "" {
		t.Error(diff)
	}
}

func TestTheDescriptionFollowsTheEventsState(t *testing.T) {
	const first, second = "2030-04-01T19:30:00+02:00", "2030-05-01T19:30:00+02:00"
	from := time.Date(2030, 4, 1, 17, 30, 0, 0, time.UTC)
	for status, c := range map[string]struct {
		change         func(*catalog.Event)
		from           *time.Time
		starts, before string
	}{
		"EventScheduled":   {func(*catalog.Event) {}, nil, second, ""},
		"EventRescheduled": {func(*catalog.Event) {}, &from, second, first},
		"EventPostponed":   {func(e *catalog.Event) { e.StartsAt = nil }, &from, first, ""},
		"EventCancelled":   {func(e *catalog.Event) { e.State = "cancelled" }, nil, second, ""},
	} {
		e, _ := newEvent()
		c.change(e)
		got := newShop(t).Describe(e, nil, c.from)
		if got.Status != "https://schema.org/"+status || got.Starts != c.starts || got.Before != c.before || got.Offers != nil {
			t.Errorf("%s: %+v", status, got)
		}
	}
	e, places := newEvent()
	e.TicketTypes = []client.TicketType{{Key: "season"}}
	if got := newShop(t).Describe(e, places, nil); got.Offers != nil {
		t.Errorf("tickets for the season are offered for one evening: %+v", got.Offers)
	}
	e.StartsAt = nil
	if newShop(t).Describe(e, places, nil) != nil {
		t.Error("what has no date is an event")
	}
}

func TestPricesHaveAPointInEveryLanguage(t *testing.T) {
	e, places := newEvent()
	for _, lang := range i18n.Languages {
		s := &Shop{Zone: time.UTC, Words: i18n.In(lang, time.UTC)}
		if price := s.Describe(e, places, nil).Offers[0].Price; price != "54.00" {
			t.Errorf("%s: %s", lang, price)
		}
	}
}

func TestAnAddressComesFromTheShowOrFromItsHall(t *testing.T) {
	e, _ := newEvent()
	known, unknown := newShop(t).Words, i18n.In("en", time.UTC)
	if !HasAddress(e, known) || HasAddress(e, unknown) {
		t.Error("a show without a place has the hall's address")
	}
	e.Place.Name = "Tent"
	if HasAddress(e, known) {
		t.Error("a name is no address")
	}
	e.Place.Town = "Bern"
	if !HasAddress(e, unknown) {
		t.Error("the show's own address counts")
	}
}
