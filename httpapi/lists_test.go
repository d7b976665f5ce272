package httpapi

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/httpapi/client"
)

// atNewestLevel waits until orders have a history.
func (h *harness) atNewestLevel() {
	h.t.Helper()
	h.cluster.Wait("the newest feature level", func() (bool, string) {
		level := h.cluster.Node(0).FeatureLevel()
		return level.Level == feature.Newest, level.Waits
	})
}

func (h *harness) sell(buyer, reference string, s client.Selection) *client.Order {
	h.t.Helper()
	order, err := h.Sell(h.ctx(), "opening", client.SaleRequest{Buyer: buyer, Reference: reference, Selection: s})
	h.ok(err)
	return order
}

func namesOf(orders []client.Order) (names []string) {
	for i := range orders {
		names = append(names, orders[i].Order)
	}
	return names
}

// Only one of the nodes leads the event.
func TestOrdersAreFoundAtEveryNode(t *testing.T) {
	h := newHarness(t, 3)
	h.opening("opening")
	h.atNewestLevel()
	held, err := h.Hold(h.ctx(), "opening", client.HoldRequest{Buyer: "anna", Selection: seats("A-1-1")})
	h.ok(err)
	first := h.sell("ben & co", "psp/1", client.Selection{
		Seats: []string{"A-1-2"}, Areas: []client.AreaQuantity{{Area: "Floor", Quantity: 2}},
		Tables: []client.Table{{Table: "T1"}},
	})
	second := h.sell("carl", "", seats("A-1-4", "A-1-5"))
	_, err = h.CancelTickets(h.ctx(), "opening", second.Order, []string{second.Places[1].Ticket})
	h.ok(err)
	late, err := h.Confirm(h.ctx(), "opening", client.ConfirmRequest{Hold: held.Hold, Reference: "psp/1"})
	h.ok(err)
	gone := h.sell("carl", "", seats("A-1-7"))
	_, err = h.CancelOrder(h.ctx(), "opening", gone.Order)
	h.ok(err)
	all := []string{first.Order, second.Order, late.Order, gone.Order}
	for name, test := range map[string]struct {
		query client.ListQuery
		want  []string
	}{
		"all":                   {client.ListQuery{}, all},
		"a buyer":               {client.ListQuery{Buyer: "ben & co"}, all[:1]},
		"a reference":           {client.ListQuery{Reference: "psp/1"}, []string{first.Order, late.Order}},
		"a seat":                {client.ListQuery{Seat: "A-1-4"}, all[1:2]},
		"a table":               {client.ListQuery{Seat: "T1"}, all[:1]},
		"an area":               {client.ListQuery{Seat: "Floor"}, all[:1]},
		"a seat that was given": {client.ListQuery{Seat: "A-1-5"}, nil},
		"sold":                  {client.ListQuery{State: "confirmed"}, all[:3]},
		"cancelled":             {client.ListQuery{State: "cancelled"}, all[3:]},
		"several":               {client.ListQuery{Buyer: "carl", State: "confirmed"}, all[1:2]},
		"later ones":            {client.ListQuery{After: second.Order}, all[2:]},
		"nobody's":              {client.ListQuery{Buyer: "dora"}, nil},
	} {
		for node := range h.urls {
			page, err := h.At(node).Orders(h.ctx(), "opening", test.query)
			h.ok(err)
			if diff := cmp.Diff(test.want, namesOf(page.Orders)); diff != "" || page.Next != "" {
				t.Errorf("%s at node %d: next %q %s", name, node, page.Next, diff)
			}
		}
	}
	t.Run("an order in a list is what it is alone", func(t *testing.T) {
		page, err := h.Orders(h.ctx(), "opening", client.ListQuery{Buyer: "carl"})
		h.ok(err)
		for i := range page.Orders {
			alone, err := h.Order(h.ctx(), "opening", page.Orders[i].Order)
			h.ok(err)
			if diff := cmp.Diff(*alone, page.Orders[i]); diff != "" {
				t.Error(diff)
			}
		}
		o := page.Orders[0]
		if len(o.Removed) != 1 || o.Removed[0].Ticket != second.Places[1].Ticket || o.Removed[0].Price != 12000 ||
			o.ConfirmedAt == nil || o.CreatedAt.After(*o.ConfirmedAt) || o.Removed[0].At.Before(*o.ConfirmedAt) {
			t.Errorf("%+v", o)
		}
	})
}

func TestHoldsAreFound(t *testing.T) {
	h := newHarness(t, 1)
	h.opening("opening", func(s *client.Settings) { s.HoldTTLSeconds = ptr(1) })
	short, err := h.Hold(h.ctx(), "opening", client.HoldRequest{Buyer: "anna", Selection: seats("A-1-1")})
	h.ok(err)
	_, err = h.PatchEvent(h.ctx(), "opening", client.Settings{HoldTTLSeconds: ptr(600)})
	h.ok(err)
	long, err := h.Hold(h.ctx(), "opening", client.HoldRequest{Buyer: "ben", Selection: client.Selection{
		Areas: []client.AreaQuantity{{Area: "Floor", Quantity: 2}},
	}})
	h.ok(err)
	for ; time.Now().Before(*short.ExpiresAt); time.Sleep(50 * time.Millisecond) {
	}
	for name, test := range map[string]struct {
		query client.ListQuery
		want  *client.Hold
	}{
		"held": {client.ListQuery{}, long}, "an area": {client.ListQuery{Seat: "Floor"}, long},
		"a buyer": {client.ListQuery{Buyer: "ben"}, long}, "expired": {client.ListQuery{State: "expired"}, short},
		"expired, by seat": {client.ListQuery{State: "expired", Seat: "A-1-1"}, short},
	} {
		page, err := h.Holds(h.ctx(), "opening", test.query)
		h.ok(err)
		if len(page.Holds) != 1 || page.Holds[0].Hold != test.want.Hold || len(page.Holds[0].Places) != 1 {
			t.Errorf("%s: %+v", name, page)
		}
	}
}

func TestListsRefuseWhatTheyWouldIgnore(t *testing.T) {
	h := newHarness(t, 1)
	h.opening("opening")
	for query, want := range map[string]string{
		"orders?buyer=": "buyer", "orders?state=held": "state", "orders?after=3": "after", "orders?limit=0": "limit",
		"orders?after=01JD3T5Z8Q6W4X2Y0V9K7M5N3P": "after", "orders?page=2": "page", "holds?reference=a": "reference",
		"holds?state=confirmed": "state", "holds?limit=1001": "limit",
	} {
		p := h.raw("GET", "/v1/events/opening/"+query, "").problem(t)
		if p.Code != codeInvalid || fieldsOf(p) != want {
			t.Errorf("%s: %s at %q", query, p.Code, fieldsOf(p))
		}
	}
	for path, want := range map[string]string{
		"/v1/events/opening/orders?seat=Z-9": codeUnknownSeat, "/v1/events/closing/orders": codeUnknownEvent,
		"/v1/events/closing/holds": codeUnknownEvent,
	} {
		for _, accept := range []string{"Accept: */*", "Accept: text/csv"} {
			if p := h.raw("GET", path, "", accept).problem(t); p.Code != want {
				t.Errorf("%s: %s", path, p.Code)
			}
		}
	}
	if p := h.raw("GET", "/v1/events/opening/orders", "", "Accept: text/html").problem(t); p.Code != codeNotAcceptable {
		t.Errorf("as a page: %s", p.Code)
	}
}

// Between any two pages orders are made, paid late and cancelled. Each order that was there from the beginning comes
// exactly once, and each new one behind them.
func TestPagesFitTogetherWhileOrdersComeAndGo(t *testing.T) {
	h := newHarness(t, 3)
	h.opening("opening")
	h.atNewestLevel()
	var holds, orders []string
	for seat := range 8 {
		hold, err := h.Hold(h.ctx(), "opening", client.HoldRequest{Selection: seats(fmt.Sprint("A-1-", 1+seat))})
		h.ok(err)
		holds = append(holds, hold.Hold)
		order := h.sell("b", "", client.Selection{Areas: []client.AreaQuantity{{Area: "Floor", Quantity: 1}}})
		orders = append(orders, order.Order)
	}
	var listed, confirmed []string
	all, sold := client.ListQuery{Limit: 3}, client.ListQuery{Limit: 2, State: "confirmed"}
	for i := 0; i == 0 || all.After != "" || sold.After != ""; i++ {
		if i == 0 || all.After != "" {
			page, err := h.At(i%3).Orders(h.ctx(), "opening", all)
			h.ok(err)
			listed, all.After = append(listed, namesOf(page.Orders)...), page.Next
		}
		if i == 0 || sold.After != "" {
			page, err := h.At(i%3).Orders(h.ctx(), "opening", sold)
			h.ok(err)
			confirmed, sold.After = append(confirmed, namesOf(page.Orders)...), page.Next
		}
		if i < 4 {
			order, err := h.Confirm(h.ctx(), "opening", client.ConfirmRequest{Hold: holds[i]})
			h.ok(err)
			orders = append(orders, order.Order)
			_, err = h.CancelOrder(h.ctx(), "opening", orders[2*i+1])
			h.ok(err)
		}
	}
	if diff := cmp.Diff(orders[:len(listed)], listed); diff != "" || len(listed) < 8 {
		t.Error(diff)
	}
	for i, order := range orders[:8] {
		count := len(slices.DeleteFunc(slices.Clone(confirmed), func(o string) bool { return o != order }))
		if count > 1 || count == 0 && i%2 == 0 { // every other one was cancelled, maybe before its page
			t.Errorf("order %d was listed %d times among those sold", i, count)
		}
	}
	page, err := h.Orders(h.ctx(), "opening", client.ListQuery{After: listed[len(listed)-1]})
	h.ok(err)
	if later := namesOf(page.Orders); !slices.Equal(later, orders[len(listed):]) {
		t.Errorf("later came %v, want %v", later, orders[len(listed):])
	}
}

func TestACSVFileHasEveryTicketAndIsSafe(t *testing.T) {
	h := newHarness(t, 3)
	h.opening("opening")
	h.atNewestLevel()
	odd := h.sell(`=HYPERLINK("http://evil.example";"x")`, `a "b", c`, seats("A-1-1", "A-1-2"))
	for range 100 { // more than a page
		h.sell("b-81", "", client.Selection{Areas: []client.AreaQuantity{{Area: "Floor", Quantity: 1}}})
	}
	if n := len(h.orders()); n != 101 {
		t.Errorf("%d orders", n)
	}
	_, err := h.CancelTickets(h.ctx(), "opening", odd.Order, []string{odd.Places[0].Ticket})
	h.ok(err)
	for node := range h.urls {
		var file bytes.Buffer
		var meta client.Meta
		h.ok(h.At(node).OrdersCSV(h.ctx(), "opening", client.ListQuery{}, &file, client.WithMeta(&meta)))
		if meta.Revision != h.revision("opening") || !strings.Contains(file.String(), "\r\n") {
			t.Errorf("revision %d", meta.Revision)
		}
		lines, err := csv.NewReader(&file).ReadAll()
		h.ok(err)
		if len(lines) != 1+2+100 {
			t.Fatalf("%d lines", len(lines))
		}
		kept, cancelled := lines[1], lines[2]
		if kept[3] != "confirmed" || kept[4] != `'=HYPERLINK("http://evil.example";"x")` || kept[5] != `a "b", c` ||
			kept[9] != "12000" || cancelled[3] != "cancelled" || cancelled[2] != odd.Places[0].Ticket || cancelled[13] == "" {
			t.Errorf("%q\n%q", kept, cancelled)
		}
	}
	r := h.raw("GET", "/v1/events/opening/holds", "", "Accept: text/csv, application/json;q=0.5")
	if r.status != http.StatusOK || !strings.HasPrefix(string(r.body), "event,hold,state,") {
		t.Errorf("%d %s", r.status, r.body)
	}
}

func (h *harness) orders() (all []string) {
	h.t.Helper()
	for order, err := range h.AllOrders(h.ctx(), "opening", client.ListQuery{Limit: 40}) {
		h.ok(err)
		all = append(all, order.Order)
	}
	return all
}

func TestCellsAreNoFormulas(t *testing.T) {
	for text, want := range map[string]string{
		"": "", "b-81": "b-81", "=1+1": "'=1+1", "+41 44": "'+41 44", "-": "'-", "@a": "'@a", " =1": "' =1",
		"＝1": "'＝1", "'a": "'a",
	} {
		if got := escapeFormula(text); got != want {
			t.Errorf("%q became %q, want %q", text, got, want)
		}
	}
}
