package mailer

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/salestub"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/httpapi/client"
)

// The event of a buyer's newest order may be deleted long before that of an earlier one begins.
func TestTheLinkToAllOrdersNeedsNoEvent(t *testing.T) {
	db := storetest.Open(t, storetest.Database(t))
	_, err := db.Exec(`insert into purchases (purchase, step, created, event, request)
		values ('p1', 'done', 0, 'gala', '')`)
	if err != nil {
		t.Fatal(err)
	}
	node := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(node.Close)
	core, err := client.New(client.Options{Endpoints: []string{node.URL}, Attempts: 1})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(core.Close)
	tickets := &ticket.Maker{
		Sale: salestub.Complete(&sale.Sale{Store: db, Core: core}), Catalog: &catalog.Catalog{Core: core},
		URL: "https://shop.test", Zone: time.UTC,
	}
	p := &Post{Store: db, Tickets: tickets, From: "Shop <tickets@shop.test>"}
	q := &queued{purchase: "p1", template: MailOrders, address: "ann@buyer.test"}
	if q.bought, err = tickets.Sale.Find(t.Context(), "p1"); err != nil {
		t.Fatal(err)
	}
	m, err := p.describe(t.Context(), q)
	if err != nil {
		t.Fatal(err)
	}
	if text := p.page(m).text(); !strings.Contains(text, "https://shop.test/orders/") {
		t.Error(text)
	}
}
