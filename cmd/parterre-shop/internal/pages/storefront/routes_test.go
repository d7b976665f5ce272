package storefront

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/pastedlist"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/question"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/season"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

// arrives sends fields to a route, and returns the request if its handler would get all of them.
func arrives(t *testing.T, pattern string, fields url.Values) (got *http.Request) {
	t.Helper()
	route := routes[slices.IndexFunc(routes, func(r Route) bool { return r.Pattern == pattern })]
	r, w := httptest.NewRequest(http.MethodPost, "/", strings.NewReader(fields.Encode())), httptest.NewRecorder()
	if strings.HasPrefix(pattern, "GET ") {
		r = httptest.NewRequest(http.MethodGet, "/?"+fields.Encode(), nil)
	}
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	mux := &form.Mux{}
	mux.Handle("/", route.Body, form.Send, func(_ http.ResponseWriter, r *http.Request) { got = r })
	if mux.ServeHTTP(w, r); got == nil || got.Form.Encode() != fields.Encode() {
		t.Errorf("%s: %d %s", pattern, w.Code, w.Body)
	}
	return got
}

// longLabel returns a seat's label with the most characters, in a script that has three bytes for each.
func longLabel(number int) string {
	return strings.Repeat("席", seatmap.MaxLabelChars-4) + fmt.Sprintf("%04d", number)
}

func TestTheFormsOfTheLargestOrderFitTheirRoutes(t *testing.T) {
	const places = seatmap.MaxPlacesPerHold
	tickets, answers, cart := []string{}, url.Values{}, url.Values{"name": {strings.Repeat("名", maxName)}}
	for i := range command.MaxGroupPlaces { // of a season
		tickets = append(tickets, fmt.Sprint(seatmap.ID{}, "-", i+1))
		for q := range question.MaxQuestions {
			answers.Set(fmt.Sprintf("school:first-night/%s/question-%d", tickets[i], q), "Вегетарианское")
		}
	}
	for i := range places {
		cart.Set("type:"+longLabel(i), "teacher>student")
	}
	list := "Name\tRemark\n" + strings.Repeat("Anna Muster\t"+strings.Repeat("a remark ", 50)+"\r\n", places)
	if names, err := pastedlist.Names(list, places); err != nil || len(names.Values) != places {
		t.Fatalf("the list is not read: %v", err)
	}
	arrives(t, "POST /o/{link}/checkout", cart)
	arrives(t, "POST /o/{link}/answers", answers)
	arrives(t, "POST /o/{link}/answers", url.Values{"names/school:first-night": {list}})
	arrives(t, "POST /o/{link}/return", url.Values{"ticket": tickets})
	ticked := url.Values{"ticket": tickets[:places]}
	arrives(t, "GET /o/{link}/return", ticked)
	arrives(t, "GET /o/{link}/pass", ticked)
	arrives(t, "GET /language/{lang}", url.Values{"to": {"/o/link/return?" + ticked.Encode()}})
}

func TestASeasonTakesAChoiceWithinItsLimitOfPlaces(t *testing.T) {
	var seats []client.SeatTicket
	for i := range seatmap.MaxPlacesPerHold {
		seats = append(seats, client.SeatTicket{Seat: longLabel(i), Type: "season-child"})
	}
	all, err := json.Marshal(map[string]any{"seats": seats, "tables": []any{}, "areas": []any{}})
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		choice string
		most   int
		want   error
	}{
		"the most":     {string(all), len(seats), nil},
		"too many":     {string(all), len(seats) - 1, errChoice},
		"a long seat":  {`{"seats": ["x` + longLabel(1) + `"]}`, 8, errChoice},
		"a long table": {`{"tables": [{"table": "x` + longLabel(1) + `"}]}`, 8, errChoice},
		"a long area":  {`{"areas": [{"area": "x` + longLabel(1) + `"}]}`, 8, errChoice},
	} {
		r := arrives(t, "POST /season/{group}/{type}", url.Values{"choice": {c.choice}})
		if r == nil {
			continue
		}
		event := &catalog.Event{Event: client.Event{Event: "cup:1", MaxPlacesPerHold: c.most}}
		request := &sale.Request{Choice: sale.Choice{Season: &sale.SeasonRequest{}}}
		err := chooseSeason(r, &season.Season{Types: []string{"season"}, Events: []*catalog.Event{event}}, request)
		if !errors.Is(err, c.want) || err == nil && len(request.Season.Seats) != c.most {
			t.Errorf("%s: %d seats are asked for: %v", name, len(request.Season.Seats), err)
		}
	}
}
