package mailer

import (
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/salestub"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/httpapi/client"
)

// The address is corrected after a mail's recipient was read, and before the mail is written.
func TestAMailToTheOldAddressHasTheOldLinkAndCodes(t *testing.T) {
	ctx, db := t.Context(), storetest.Open(t, storetest.Database(t))
	must := func(errs ...error) {
		t.Helper()
		if err := errors.Join(errs...); err != nil {
			t.Fatal(err)
		}
	}
	core, err := client.New(client.Options{Endpoints: []string{shoptest.StartNode(t)}})
	must(err)
	t.Cleanup(core.Close)
	shop := salestub.Complete(&sale.Sale{
		Store: db, Core: core, Pay: &stripe.Client{}, Log: slog.New(slog.DiscardHandler),
	})
	tickets := &ticket.Maker{Sale: shop, Catalog: &catalog.Catalog{Core: core}, URL: "https://shop.test", Zone: time.UTC}
	p := &Post{Store: db, Tickets: tickets, From: "Shop <tickets@shop.test>"}

	old, byOlga := &sale.Purchase{ID: "anna", Event: shoptest.Event, Language: "en"}, &orderhistory.Action{Who: "olga"}
	old.Request.Seats = []string{"A-1-1"}
	must(shop.Start(ctx, old))
	old, err = shop.Find(ctx, old.ID)
	must(err, shop.CheckoutFor(ctx, old, sale.Person{Name: "Anna", Mail: "wrong@buyer.test"},
		&sale.Payment{Means: sale.Cash, Amount: old.Amount}, byOlga))
	old, err = shop.Find(ctx, old.ID)
	must(err, shop.SendAgain(ctx, old.ID, "anna@buyer.test", byOlga, sale.Author{}))
	now, err := tickets.Order(ctx, old.ID, "")
	must(err)
	if now.Path == tickets.PathOf(old) || len(now.Tickets) != 1 {
		t.Fatalf("the order was not corrected: %+v", now)
	}

	const news = `{"ended": [{"event": "` + shoptest.Event + `", "place": "A-1-2", "why": "cancelled"}]}`
	for template := range writers {
		q := &queued{id: template, purchase: old.ID, template: template, news: news}
		q.address, q.bought = "wrong@buyer.test", old
		m, err := p.describe(ctx, q)
		if errors.Is(err, errOutdated) {
			continue
		}
		must(err)
		if text := p.page(m).text(); strings.Contains(text, now.Path) || strings.Contains(text, now.Tickets[0].Name) {
			t.Errorf("%s: %s", template, text)
		}
	}
}
