package recovery_test

import (
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/salestub"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
)

func TestTheDatabaseIsLostBetweenTwoOrdersOfAChange(t *testing.T) {
	d := newDisaster(t)
	buys := func(id string) *saletest.Counter {
		return d.buys(id, saletest.LineAt("a", "adult"), saletest.LineAt("b", "adult", "adult"))
	}
	stops := func(c *saletest.Counter, request sale.ChangeRequest) {
		d.Interrupt(t, saletest.Kill, func(s *sale.Sale) error {
			_, err := s.Accept(t.Context(), c.Now(), request, sale.Consent{})
			return err
		})
	}
	known, moved := buys("known"), buys("moved")
	d.backUpDatabase()
	refunded := []*saletest.Counter{known, buys("later")}
	for _, c := range refunded {
		stops(c, sale.ChangeRequest{Kind: sale.ToRefund, Tickets: c.NamesAt("a", "b")[:2]})
	}
	names := moved.NamesAt("a", "b")
	stops(moved, sale.ChangeRequest{
		Kind: sale.ToOtherSeats, ByStaff: true, To: map[string]string{names[0]: "A-40-1", names[1]: "A-40-1"},
	})
	d.restoreDatabase()
	d.recover(sale.ErrOlderDatabase)
	for _, c := range refunded {
		d.Has(c, 1, 21350, 13500, "")
	}
	d.Has(moved, 3, 21350, 0, "restored 21350")
}

// afterCancel kills the shop once the cluster has cancelled tickets.
type afterCancel struct{}

func (afterCancel) RoundTrip(r *http.Request) (*http.Response, error) {
	if strings.HasSuffix(r.URL.Path, "/cancel") {
		return (&saletest.Crash{Call: 1, Answered: true}).RoundTrip(r)
	}
	return http.DefaultTransport.RoundTrip(r)
}

func TestASharedFeeStaysIfTheDatabaseIsLostAsItsLineEnds(t *testing.T) {
	d, ctx := newDisaster(t), t.Context()
	d.backUpDatabase()
	returned := d.buys("returned", saletest.LineAt("a", "adult"), saletest.LineAt("b", "adult"))
	exchanged := d.buys("exchanged", saletest.LineAt("a", "adult"), saletest.LineAt("b", "adult"))
	next := exchanged.Exchanges(sale.ChangeRequest{Event: "a"}, saletest.LineAt("a", "adult"))
	shop := d.NewShop(t, afterCancel{})
	shop.Catalog = salestub.FixedWaiver{Catalog: shop.Catalog, IsAllowed: true}
	var running sync.WaitGroup
	running.Go(func() { t.Error("not killed:", saletest.Refund(ctx, shop, returned.ID, returned.NamesAt("a"))) })
	running.Go(func() { t.Error("not killed:", shop.Checkout(ctx, next.ID, saletest.Ann)) })
	running.Wait()
	d.restoreDatabase()
	d.recover(sale.ErrOlderDatabase)
	d.Has(returned, 1, 13850, 6000, "")
	d.Has(exchanged, 1, 13850, 0, "")
	d.Has(next, 1, 0, 0, "")
}
