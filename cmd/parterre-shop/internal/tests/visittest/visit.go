package visittest

import (
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/salestub"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/httpapi/client"
)

// NewVisit asks a shop whose cluster cannot be reached.
func NewVisit(t *testing.T) (v *site.Visit, answer *httptest.ResponseRecorder) {
	t.Helper()
	core, err := client.New(client.Options{Endpoints: []string{"http://127.0.0.1:1"}, Attempts: 1})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(core.Close)
	tickets := &ticket.Maker{Catalog: &catalog.Catalog{Core: core}, Zone: time.UTC}
	tickets.Sale = salestub.Complete(&sale.Sale{
		Store: storetest.Open(t, storetest.Database(t)), Core: core, Pay: &stripe.Client{},
	})
	s := &site.Server{
		Keys: tickets.Sale.Store.Keys,
		Sale: tickets.Sale, Catalog: tickets.Catalog.Public(), Tickets: tickets,
		Post: &mailer.Post{Store: tickets.Sale.Store, Tickets: tickets},
	}
	answer = httptest.NewRecorder()
	return s.NewVisit(answer, httptest.NewRequest(http.MethodGet, "/", nil), site.NoEvents), answer
}
