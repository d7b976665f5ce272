package events

import (
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/visittest"
	"github.com/parterre/parterre/httpapi/client"
)

func TestVisitorsReadWhenTheSaleBegins(t *testing.T) {
	v, answer := visittest.NewVisit(t)
	opens := time.Date(2099, 5, 1, 10, 0, 0, 0, time.UTC)
	event := &catalog.Event{
		Event: client.Event{State: "on_sale", Prices: map[string]int64{"1": 0}, SaleOpensAt: &opens}, Chart: &catalog.Chart{},
	}
	if err := pages.Show(v, "event", "", &eventPage{Event: event, OpensAt: event.OpensAt()}); err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(answer.Body.String(), "Tickets go on sale on Friday 1 May 2099 at 10:00") {
		t.Error(answer.Body)
	}
	event.SaleClosesAt = &time.Time{}
	if page := (&eventPage{Event: event}); page.Closed() != "not_on_sale" {
		t.Error("places are offered though the sale has ended")
	}
}
