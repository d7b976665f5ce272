package reports_test

import (
	"cmp"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/reports"
	"github.com/parterre/parterre/httpapi/client"
)

func (w *theatre) allot(allotment, area string, places int) {
	w.t.Helper()
	some := client.Selection{Areas: []client.AreaQuantity{{Area: area, Quantity: places}}}
	_, err := w.sale.Core.PutAllotment(w.t.Context(), show, allotment, client.AllotmentRequest{
		Add: &client.AllottedPlaces{Selection: some},
	})
	if err != nil {
		w.t.Fatal(err)
	}
}

// A ticket counts for the allotment from which it was sold, whatever becomes of ticket, allotment and hall.
func TestSalesAreCountedByAllotment(t *testing.T) {
	w := newTheatre(t)
	ctx, core := t.Context(), w.sale.Core
	in := func(area string) *client.Selection {
		return &client.Selection{Areas: []client.AreaQuantity{{Area: area, Quantity: 1}}}
	}
	must := func(order *client.Order, err error) *client.Order {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return order
	}
	sell := func(allotment, area string, places int) *client.Order {
		t.Helper()
		some := client.Selection{Areas: []client.AreaQuantity{{Area: area, Quantity: places}}}
		return must(core.Sell(ctx, show, client.SaleRequest{Selection: some, Allotments: []string{allotment}}))
	}
	w.allot("fans", "Floor", 10)
	w.allot("press", "Gallery", 5)
	fans, press := sell("fans", "Floor", 3), sell("press", "Gallery", 2)
	sell("open", "Floor", 1)

	passedOn := must(core.SplitOrder(ctx, show, fans.Order, client.OrderSplitRequest{Tickets: []string{fans.Places[2].Ticket}}))
	must(core.ChangeOrder(ctx, show, press.Order, client.OrderChangeRequest{Remove: in("Gallery"), Add: in("Floor")}))
	if err := core.DeleteAllotment(ctx, show, "fans"); err != nil {
		t.Fatal(err)
	}
	must(core.CancelOrder(ctx, show, passedOn.Order))

	const yard = `{"categories": [{"key": "1"}, {"key": "2"}], "areas": [
		{"key": "Yard", "category": "1", "capacity": 100}, {"key": "Gallery", "category": "2", "capacity": 100}]}`
	_, err := core.PutChart(ctx, "yard", client.Drawing(yard))
	if err == nil {
		_, err = core.PatchEvent(ctx, show, client.Settings{State: "paused"})
	}
	if err == nil {
		_, err = core.MoveEvent(ctx, show, client.MoveRequest{Chart: "yard", Places: map[string]string{"Floor": "Yard"}})
	}
	if err != nil {
		t.Fatal(err)
	}
	w.copied(w.sale.Store)
	w.wantTotals(w.sale.Store)
	b := &reports.Books{Store: w.sale.Store, Zone: time.UTC, Names: keyNames{}}
	table, err := b.Allotments(ctx, core, &reports.Query{})
	if got, want := csvOf(t, table, err), `Event,Allotment,Free,Held,Sold,Takings,Currency
day:show,fans,,,2,122.98,CHF
day:show,open,,,2,122.98,CHF
day:show,press,4,0,1,25.99,CHF
`; got != want {
		t.Error(got)
	}
	today := &reports.Query{From: time.Now().Add(-time.Hour), Until: time.Now().Add(time.Hour)}
	table, err = b.Pivot(ctx, today, reports.Choice{Rows: "allotment", Measure: "returned"})
	if got := csvOf(t, table, err); got != "Allotment,Tickets returned\n(none),0\nfans,1\nopen,0\npress,0\n" {
		t.Error(got)
	}
	must(nil, w.sale.Store.ExecTx(`update events set state = 'deleted'`))
	table, err = b.Allotments(ctx, core, &reports.Query{})
	if got := csvOf(t, table, err); !strings.HasSuffix(got, "day:show,press,,,1,25.99,CHF\n") {
		t.Errorf("of a deleted event: %s", got)
	}
}

// wantAllotments checks that the books' sales from each allotment match the cluster's orders, going by the changes that
// sold their tickets.
func (w *theatre) wantAllotments() {
	w.t.Helper()
	from := w.soldFrom()
	tickets, takings := map[any]int64{}, map[any]reports.Money{}
	for o, err := range w.sale.Core.AllOrders(w.t.Context(), show, client.ListQuery{}) {
		if err != nil {
			w.t.Fatal(err)
		}
		for _, p := range o.Places {
			tickets[from[p.Ticket]]++
			takings[from[p.Ticket]] += reports.Money(p.Price + 99)
		}
	}
	b := &reports.Books{Store: w.sale.Store, Zone: time.UTC, Names: keyNames{}}
	table, err := b.Allotments(w.t.Context(), w.sale.Core, &reports.Query{})
	if err != nil {
		w.t.Fatal(err)
	}
	if len(table.Rows) != 2 {
		w.t.Errorf("%v, want lines for fans and open places", table.Rows)
	}
	for _, row := range table.Rows {
		if in := row.Cells[1]; row.Cells[4] != tickets[in] || row.Cells[5] != takings[in] || tickets[in] == 0 {
			w.t.Errorf("%v, the cluster has %d tickets for %v", row, tickets[in], takings[in])
		}
	}
}

// soldFrom reads from which allotment each ticket was sold.
func (w *theatre) soldFrom() map[string]string {
	w.t.Helper()
	from := map[string]string{}
	for after := (client.After{}); ; {
		page, err := w.sale.Core.EventChanges(w.t.Context(), show, after)
		if err != nil {
			w.t.Fatal(err)
		}
		for _, c := range page.Changes {
			for _, p := range c.Places {
				if p.Was != "sold" {
					from[p.Ticket] = cmp.Or(p.Allotment, "open")
				} else if c.From != nil {
					from[p.Ticket] = from[c.From.Order+strings.TrimPrefix(p.Ticket, c.Order)]
				}
			}
		}
		if page.Next == after.Position {
			return from
		}
		after.Position = page.Next
	}
}
