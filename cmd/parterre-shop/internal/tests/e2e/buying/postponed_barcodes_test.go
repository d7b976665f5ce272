package buying

import (
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/personaldata"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/barcodes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/httpapi/client"
)

func TestAPostponedPerformanceKeepsItsOldBarcodes(t *testing.T) {
	h := e2e.OpenHouse(t, func(*app.Config) {})
	h.PutEvent(t, "night", nil)
	name := h.Cart(e2e.NewBuyer(t), "night", "adult", "1").Pay("anna").Tickets()[0]
	table := barcodes.Table{Store: h.DB}
	_, err := table.Bring(t.Context(), barcodes.Ticket{Event: "night", Name: name, Codes: []string{"old/17"}})
	e2e.Succeeds(t, err)
	keeps := func(begins time.Time, want int) {
		t.Helper()
		_, err := h.Core.PatchEvent(t.Context(), "night", client.Settings{StartsAt: &begins})
		e2e.Succeeds(t, err)
		events := &catalog.Catalog{Core: h.Core, Store: h.DB}
		e2e.Succeeds(t, app.ForgetAnswers(t.Context(), h.DB, events, time.Now().Add(-personaldata.Briefly)))
		if found, err := table.Find(t.Context(), "old/17"); err != nil || len(found) != want {
			t.Errorf("with the beginning %v, the barcode finds %v, %v", begins, found, err)
		}
	}
	keeps(time.Now().AddDate(0, 0, -29), 1)
	keeps(time.Time{}, 1) // nobody knows the date yet
	keeps(time.Now().AddDate(1, 0, 0), 1)
	keeps(time.Now().AddDate(0, 0, -31), 0)
}
