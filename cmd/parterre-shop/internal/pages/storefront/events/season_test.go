package events

import (
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/season"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/visittest"
	"github.com/parterre/parterre/httpapi/client"
)

// Requests from the seat map and from a form can ask only for the season's ticket types.
func TestASeasonRequestHasOnlySeasonTicketTypes(t *testing.T) {
	event := &catalog.Event{Event: client.Event{Event: "cup:1", MaxPlacesPerHold: 8}}
	found := &season.Season{Group: "cup", Types: []string{"season", "season-child"}, Events: []*catalog.Event{event}}
	const fromMap = `{"seats": ["A-1", {"seat": "A-2", "type": "season-child"}, {"seat": "A-3", "type": "guest"}],
		"tables": [{"table": "T"}], "areas": [{"area": "Floor", "quantity": 2, "type": "guest"}]}`
	best := func(types map[string]int, categories ...string) client.HoldRequest {
		return client.HoldRequest{BestAvailable: &client.BestAvailable{Types: types, Categories: categories}}
	}
	standing := func(quantity int, ticketType string) []client.AreaQuantity {
		return []client.AreaQuantity{{Area: "Floor", Quantity: quantity, Type: ticketType}}
	}
	for name, c := range map[string]struct {
		form  url.Values
		want  client.HoldRequest
		seats []client.SeatTicket
	}{
		"map": {
			url.Values{"choice": {fromMap}},
			client.HoldRequest{Selection: client.Selection{
				Tables: []client.Table{{Table: "T", Type: "season"}}, Areas: standing(2, "season"),
			}},
			[]client.SeatTicket{
				{Seat: "A-1", Type: "season"}, {Seat: "A-2", Type: "season-child"}, {Seat: "A-3", Type: "season"},
			},
		},
		"best": {
			url.Values{"type:season": {"2"}, "type:guest": {"2"}, "where": {"category:1"}},
			best(map[string]int{"season": 2}, "1"), nil,
		},
		"more than there are numbers": {
			url.Values{"type:season": {"9223372036854775807"}, "type:season-child": {"9223372036854775807"}},
			best(map[string]int{"season": maxPlaces, "season-child": maxPlaces}), nil,
		},
		"standing": {
			url.Values{"type:season-child": {"1"}, "where": {"area:Floor"}},
			client.HoldRequest{Selection: client.Selection{Areas: standing(1, "season-child")}},
			nil,
		},
	} {
		r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, "/", strings.NewReader(c.form.Encode()))
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		want := sale.Request{Choice: sale.Choice{HoldRequest: c.want, Season: &sale.SeasonRequest{Seats: c.seats}}}
		got := sale.Request{Choice: sale.Choice{Season: &sale.SeasonRequest{}}}
		err = chooseSeason(r, found, &got)
		if diff := cmp.Diff(want, got); diff != "" || err != nil {
			t.Errorf("%s: %v %s", name, err, diff)
		}
	}
}

// A double click must not be taken for another choice.
func TestAFormThatComesTwiceAsksForTheSame(t *testing.T) {
	types, form := strings.Fields("adult child student senior"), url.Values{"where": {"area:Floor"}}
	for _, name := range types {
		form.Set("type:"+name, "1")
	}
	for range 50 { // maps have no order
		var asked client.HoldRequest
		choose(&http.Request{Form: form}, types, &asked)
		compare := func(a, b client.AreaQuantity) int { return strings.Compare(a.Type, b.Type) }
		if len(asked.Areas) != len(types) || !slices.IsSortedFunc(asked.Areas, compare) {
			t.Fatal(asked.Areas)
		}
	}
}

func TestASeasonTakesAChoiceWithinItsLimitOfPlaces(t *testing.T) {
	var seats []client.SeatTicket
	for i := range seatmap.MaxPlacesPerHold {
		seats = append(seats, client.SeatTicket{Seat: visittest.LongLabel(i), Type: "season-child"})
	}
	all, err := json.Marshal(map[string]any{"seats": seats, "tables": []any{}, "areas": []any{}})
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		choice string
		limit  int
		want   error
	}{
		"the most":     {string(all), len(seats), nil},
		"too many":     {string(all), len(seats) - 1, errChoice},
		"a long seat":  {`{"seats": ["x` + visittest.LongLabel(1) + `"]}`, 8, errChoice},
		"a long table": {`{"tables": [{"table": "x` + visittest.LongLabel(1) + `"}]}`, 8, errChoice},
		"a long area":  {`{"areas": [{"area": "x` + visittest.LongLabel(1) + `"}]}`, 8, errChoice},
	} {
		r := visittest.Arrives(t, Routes(nil, nil), "POST /season/{group}/{type}", url.Values{"choice": {c.choice}})
		if r == nil {
			continue
		}
		event := &catalog.Event{Event: client.Event{Event: "cup:1", MaxPlacesPerHold: c.limit}}
		request := &sale.Request{Choice: sale.Choice{Season: &sale.SeasonRequest{}}}
		err := chooseSeason(r, &season.Season{Types: []string{"season"}, Events: []*catalog.Event{event}}, request)
		if !errors.Is(err, c.want) || err == nil && len(request.Season.Seats) != c.limit {
			t.Errorf("%s: %d seats are asked for: %v", name, len(request.Season.Seats), err)
		}
	}
}
