package programme

import (
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/notices"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/visittest"
	"github.com/parterre/parterre/httpapi/client"
)

var dates = flag.Int("dates", 2000, "how many dates the museum has")

// A museum has a slot in each quarter of an hour, all of them standing places of one group.
func TestTheFeedHasAllDatesOfAMuseum(t *testing.T) {
	var list client.EventPage
	for i := range *dates {
		list.Events = append(list.Events, client.Event{
			Event: fmt.Sprint("museum:", i), Chart: "floor", State: "on_sale", Currency: "CHF",
			StartsAt: new(time.Now().Add(time.Duration(i+4) * 15 * time.Minute)), Prices: map[string]int64{"1": 900},
		})
	}
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		switch r.URL.Path {
		case "/v1/events":
			_ = json.NewEncoder(w).Encode(&list)
		case "/v1/charts/floor":
			_, _ = io.WriteString(w, `{"areas": [{"key": "F"}]}`)
		default:
			_, _ = io.WriteString(w, `{"total": {"free": 9}, "categories": [{"category": "1", "free": 9}]}`)
		}
	}))
	defer node.Close()
	core, err := client.New(client.Options{Endpoints: []string{node.URL}})
	if err != nil {
		t.Fatal(err)
	}
	defer core.Close()
	v, answer := visittest.NewVisit(t)
	v.Tickets.Catalog.Core, v.Tickets.Catalog.Store = core, v.Sale.Store
	v.Notify, v.Log = &notices.Notify{Post: v.Post}, slog.New(slog.DiscardHandler)
	if err := new(area).sendFeed(v); err != nil {
		t.Fatal(err)
	}
	if got := strings.Count(answer.Body.String(), "InStock"); got != *dates {
		t.Errorf("the feed has %d of %d dates", got, *dates)
	}
}
