package sale_test

import (
	"slices"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

// Buyers and staff do all that moves money, while the shop is killed at random calls. The ledger file then says what
// the bank, the cluster and the clerks say. Each plan for changing tickets happens as it was shown, or not at all.
func TestTheBooksOfAStorm(t *testing.T) { blow(newStorm(t), nil) }

func newStorm(t *testing.T) *saletest.Storm { return saletest.NewStormIn(t, saletest.NewWorld(t)) }

// blow plays the storm. Its first half is closed, and must stay as it is in the second. alsoJudge gets the last
// ledger file, with the storm's own assertions at its end; nil = nobody does.
func blow(m *saletest.Storm, alsoJudge func(file string)) {
	m.SellUntil(m.Size / 2)
	m.Age()
	lastClosed := time.Now().UTC().Add(24*time.Hour - saletest.StormAge).Truncate(24 * time.Hour)
	must(m.T, m.Sale.CloseBooks(lastClosed))
	closed := m.ReportsUpTo(lastClosed)
	m.SellUntil(m.Size * 3 / 4)
	cancelled := []string{"gala", shoptest.Season[2]}
	for _, event := range cancelled {
		m.CancelEvent(event)
	}
	m.SellUntil(m.Size)
	const patience = 100
	for days := 0; len(m.Missing()) > 0; days++ {
		m.Day()
		if days == patience {
			m.T.Fatalf("this never happened: %q", m.Missing())
		}
	}
	if file := m.Judge(cancelled...); alsoJudge != nil {
		alsoJudge(file)
	}
	for name, file := range m.ReportsUpTo(lastClosed) {
		if file != closed[name] {
			m.T.Errorf("%s of the closed period has changed", name)
		}
	}
	checkNumbers(m.World, m.T)
	m.T.Logf("seed %d: %d purchases, %d kills, %d rows; %v", *saletest.StormSeed, m.Sold(), m.Happened["kill"],
		len(m.Rows),
		m.Happened)

	a := &accountant{World: m.World, t: m.T}
	want := a.sums()
	a.forgetsPostings()
	a.opens()
	if !slices.Equal(a.sums(), want) {
		m.T.Error("the opening entries of these purchases and gift cards add up to other sums")
	}
}
