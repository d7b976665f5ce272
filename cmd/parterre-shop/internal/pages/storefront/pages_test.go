package storefront

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/httpapi/client"
)

// newVisit asks a shop whose cluster cannot be reached.
func newVisit(t *testing.T) (v *visit, answer *httptest.ResponseRecorder) {
	t.Helper()
	core, err := client.New(client.Options{Endpoints: []string{"http://127.0.0.1:1"}, Attempts: 1})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(core.Close)
	tickets := &ticket.Maker{Catalog: &catalog.Catalog{Core: core}, Zone: time.UTC}
	tickets.Sale = &sale.Sale{Store: storetest.Open(t, storetest.Database(t)), Core: core, Pay: &stripe.Client{}}
	s := &Server{
		Keys: tickets.Sale.Store.Keys,
		Sale: tickets.Sale, Catalog: tickets.Catalog.Public(), Tickets: tickets,
		Post: &mailer.Post{Store: tickets.Sale.Store, Tickets: tickets},
	}
	answer = httptest.NewRecorder()
	return s.visit(answer, httptest.NewRequest(http.MethodGet, "/", nil)), answer
}

// Three standing places cost three times as much as one, also in the cart's line.
func TestALineOfTheCartIsForAllItsPlaces(t *testing.T) {
	v, answer := newVisit(t)
	floor := client.Place{Area: "Floor", Quantity: 3, Price: 5000}
	page := &orderPage{Order: &ticket.Order{
		Purchase: &sale.Purchase{Lines: []*sale.Line{{Places: []client.Place{floor}}}, Amount: 15350, Currency: "CHF"},
		Words:    v.Words, Event: catalog.Forgotten("gala"),
	}}
	if err := v.show("cart", "", page); err != nil {
		t.Fatal(err)
	}
	for _, sum := range []string{"150.00", "3.50", "153.50"} {
		if !strings.Contains(answer.Body.String(), "<dd>CHF\u00a0"+sum+"</dd>") {
			t.Errorf("%s is missing: %s", sum, answer.Body)
		}
	}
}

func TestVisitorsReadWhenTheSaleBegins(t *testing.T) {
	v, answer := newVisit(t)
	opens := time.Date(2099, 5, 1, 10, 0, 0, 0, time.UTC)
	event := &catalog.Event{
		Event: client.Event{State: "on_sale", Prices: map[string]int64{"1": 0}, SaleOpensAt: &opens}, Chart: &catalog.Chart{},
	}
	if err := v.show("event", "", &eventPage{Event: event, OpensAt: event.OpensAt()}); err != nil {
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

// A buyer who asks for the list of orders while the cluster is away must not read that there are none.
func TestAnOutageIsNotShownAsNoOrders(t *testing.T) {
	v, _ := newVisit(t)
	_, err := v.Sale.Store.Exec(`insert into purchases (purchase, step, created, event, request, sold_at)
		values ('p1', 'done', 1, 'gala', '', 1)`)
	if err == nil {
		_, err = v.Sale.Store.Exec(`insert into people (purchase, name, mail, mail_hash) values ('p1', '', '', $1)`,
			v.Sale.Store.HashMail("ann@buyer.test"))
	}
	if err != nil {
		t.Fatal(err)
	}
	v.r.SetPathValue("link", strings.TrimPrefix(v.Post.OrdersLink("ann@buyer.test"), "/orders/"))
	if err := v.listOrders(); err == nil {
		t.Error("there are none")
	}
}
