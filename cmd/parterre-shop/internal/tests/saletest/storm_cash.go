package saletest

import (
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// handOver notes the money that a clerk takes or gives for a request: in cash as much as the till shows.
func (m *Storm) handOver(id, means string, amount int64, request func(*sale.Sale) error) {
	handed := amount
	account := "assets:" + means
	if means != sale.Bank {
		account += ":" + stormTill
	}
	if means == sale.Cash {
		var err error
		if handed, err = m.Sale.InCash(m.Ctx, id, "CHF", amount); err != nil {
			m.T.Fatalf("%s: %v", id, err)
		}
		if handed%stormCoin != 0 || max(handed-amount, amount-handed) >= stormCoin {
			m.T.Fatalf("%s: the till asks for %d in place of %d", id, handed, amount)
		}
	}

	if !m.act(request) {
		return
	}

	m.Noted.Add(id, account, handed)
	m.Noted.Add(id, "expenses:cash_rounding", amount-handed)
	m.Happened[means]++
	if handed != amount {
		m.Happened["rounding"]++
	}
}

// closeTill counts the drawer, not always right, and leaves a float in it.
func (m *Storm) closeTill() {
	const drawer, float = "assets:cash:" + stormTill, 500_00
	expected, lost := m.Noted.total(drawer), pick[int64](m, 0, 150, -20)
	closing := sale.Payment{ID: m.newID(), Till: stormTill, Currency: "CHF"}
	moved := sale.Payment{ID: m.newID(), Till: stormTill, Currency: "CHF", Amount: float - (expected - lost)}
	must(m.T, m.Sale.CloseTill(closing, expected-lost, expected), m.Sale.MoveCash(moved, ""))
	m.Noted.Add("", drawer, moved.Amount-lost)
	m.Noted.Add("", "assets:safe", -moved.Amount)
	m.Noted.Add("", "expenses:till_differences", lost)
}
