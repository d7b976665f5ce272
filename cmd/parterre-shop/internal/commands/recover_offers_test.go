package commands

import (
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/ballot"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
)

// The database is from a backup, and nothing was sold since. But staff have ended an offer.
func TestRecoverEndsAStaleOfferWithNothingToRepair(t *testing.T) {
	h, ctx := e2e.OpenBallotHouse(t, "blue-hour"), t.Context()
	h.PutHalls(20)
	b := h.Open()
	e2e.Succeeds(t, h.Enter(b, "Dora Fan", "dora@buyer.test", 2))
	h.Reach(b.Closes, ballot.Review)
	h.Reach(b.Draws, ballot.Drawn)
	h.Mail(t, "dora@buyer.test", e2e.OfferSubject)
	var offer, hold string
	e2e.Succeeds(t, h.DB.QueryRow(`select purchase, hold from purchases`).Scan(&offer, &hold))
	e2e.Succeeds(t, h.Core.Release(ctx, h.Event, hold))

	var out strings.Builder
	c := &recovering{Settings: app.NewSettings(h.Log), isConfirmed: true, out: &out}
	c.Database, c.Keys, c.Core, c.Provider = h.Database, h.Keys, h.Config.Core, h.Provider
	c.URL, c.From, c.Zone = h.URL, h.From, h.Zone
	e2e.Succeeds(t, c.recover(ctx))
	if !strings.Contains(out.String(), nothingToRecover) {
		t.Fatal(&out)
	}
	h.Becomes(t, 1, `select count(*) from purchases where purchase = $1 and reason = $2`, offer, sale.ReasonOfferEnded)
}
