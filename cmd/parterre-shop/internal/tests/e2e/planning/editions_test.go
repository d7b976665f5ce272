package planning

import (
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
)

// Stripe limits the reads of a month, and comparing the books takes many.
func TestOnlyANewKeyRepeatsTheDailyReadsOfStripe(t *testing.T) {
	s := e2e.OpenBareWithEvent(t)
	s.SetPayments("online", e2e.LiveKey)
	books := &e2e.House{DB: s.DB}
	const readings = `select count(*) from provider_readings where at > 0`
	books.Becomes(t, 1, readings)
	e2e.Succeeds(t, s.DB.ExecTx(`update provider_readings set at = 0`))
	s.AllowReturns("24")
	e2e.NewBuyer(t).Buy(s.Street, "anna", "1")
	books.Becomes(t, 0, readings)
	s.SetPayments("online", "rk_live_rolled")
	books.Becomes(t, 1, readings)
}
