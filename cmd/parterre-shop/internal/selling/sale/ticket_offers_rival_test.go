package sale_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// rivalsNetwork lets a rival buy just before the shop's first confirmation arrives, and so after all its checks.
type rivalsNetwork struct {
	buy func()
}

func (n *rivalsNetwork) RoundTrip(r *http.Request) (*http.Response, error) {
	if n.buy != nil && r.Method == http.MethodPost && strings.HasSuffix(r.URL.Path, "/orders") {
		n.buy()
		n.buy = nil
	}
	return http.DefaultTransport.RoundTrip(r)
}

// Standing places have no names. So it does not matter whose confirmation ends the offer: the rival has paid for it.
func TestARivalPaysForTheResaleBeforeAndAfterAnImportsConfirmation(t *testing.T) {
	for name, isBefore := range map[string]bool{"before": true, "after": false} {
		t.Run(name, func(t *testing.T) {
			h, ctx := openNewHouse(t), t.Context()
			core := h.Sale.Core
			parking := func(count int64) client.Selection {
				return client.Selection{Areas: []client.AreaQuantity{{Area: "Parking", Quantity: int(count)}}}
			}

			// Two places are open, and one of them is offered.
			places, err := core.Availability(ctx, shoptest.Parking, client.Strong())
			must(t, err)
			kept := &client.AllottedPlaces{Selection: parking(places.Total.Free - 2)}
			_, err = core.PutAllotment(ctx, shoptest.Parking, "staff", client.AllotmentRequest{Add: kept})
			must(t, err)
			sellAndOffer(t, core, shoptest.Parking, client.SaleRequest{Selection: parking(1)})

			buy := func() {
				_, err := core.Sell(ctx, shoptest.Parking, client.SaleRequest{Buyer: "rival", Selection: parking(1)})
				must(t, err)
			}
			network := &rivalsNetwork{}
			if isBefore {
				network.buy = buy
			}
			_, err = h.NewShop(t, network).Import(ctx, saletest.OldOrder("1", saletest.OldParking(900)))
			must(t, err)
			if !isBefore {
				wantOneOffer(t, core, shoptest.Parking)
				buy()
			}

			places, err = core.Availability(ctx, shoptest.Parking, client.Strong())
			must(t, err)
			if places.Offered != 0 || places.Total.Sold != 2 || places.Total.Free != 0 {
				t.Errorf("%d offers are left, and the places are %+v", places.Offered, places.Total)
			}
		})
	}
}
