package saletest

import (
	"cmp"
	"errors"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// CasesOf returns the open cases of a kind that are about an amount or more.
func (m *Storm) CasesOf(kind string, least int64) (all []*sale.Case) {
	some, err := m.Sale.OpenCases(m.Ctx, kind, 0, m.Serial)
	must(m.T, err)
	for i := range some {
		if some[i].Amount >= least {
			all = append(all, &some[i])
		}
	}
	slices.SortStableFunc(all, func(a, b *sale.Case) int { return cmp.Compare(a.Purchase, b.Purchase) })
	return all
}

// decideCase decides about a case. Rare kinds have the same chance as common ones.
func (m *Storm) decideCase() bool {
	var oneOfEach []*sale.Case
	for _, kind := range []string{
		sale.CaseFailed, sale.CaseRefused, sale.CaseUnclear, sale.CaseGiveBack, sale.CaseMissing, sale.CaseDispute,
	} {
		if c := pick(m, m.CasesOf(kind, 1)...); c != nil {
			oneOfEach = append(oneOfEach, c)
		}
	}
	c := pick(m, oneOfEach...)
	switch {
	case c == nil:
		return false
	case c.Kind == sale.CaseDispute:
		m.Bank.Decide(m.Purchase(m.T, c.Purchase).Payment, m.oneIn(2))
		m.act(func(s *sale.Sale) error { return s.SettleCase(m.Ctx, c, Clerk) })
	case c.Kind == sale.CaseRefused && m.oneIn(2):
		m.act(func(s *sale.Sale) error { return s.RetryCase(m.Ctx, c, Clerk) })
	case !c.IsOwed() && (m.oneIn(2) || m.Happened["waived "+c.Kind] == 0):
		m.act(func(s *sale.Sale) error { return s.SettleCase(m.Ctx, c, Clerk) })
		m.waived.Add(c.Purchase, c.Kind, c.Amount)
		m.Happened["waived "+c.Kind]++
	default:
		means, till := pick(m, sale.Cash, sale.Terminal, sale.Bank), stormTill
		if means == sale.Bank {
			till = ""
		}
		m.handOver(c.Purchase, means, c.Due(), func(s *sale.Sale) error { return s.PayCase(m.Ctx, c, means, till, Clerk) })
	}
	m.Happened[c.Kind]++
	return true
}

// payWithCredit pays a cart with money that staff would have to give back. The shop must refuse if that is enough only
// with the share of a blocked gift card.
func (m *Storm) payWithCredit() bool {
	p := m.Purchase(m.T, m.cart(nil))
	c := pick(m, m.CasesOf(sale.CaseGiveBack, p.ToPay())...)
	if c == nil || p.Step != sale.Cart {
		return false
	}
	if blocked := m.Purchase(m.T, c.Purchase).Undecided(); c.Amount-blocked < p.ToPay() {
		if err := m.Sale.CheckoutWithCredit(m.Ctx, p, Ann, c, ByOlga); !errors.Is(err, sale.ErrSumChanged) {
			m.T.Fatalf("%s costs %d, and %d of the %d of %s are blocked, but the checkout gives %v",
				p.ID, p.ToPay(), blocked, c.Amount, c.Purchase, err)
		}
		m.Happened["blocked credit refused"]++
		return false
	}
	m.Noted.Add(c.Purchase, "assets:moved", -p.ToPay())
	m.Noted.Add(p.ID, "assets:moved", p.ToPay())
	return m.act(func(s *sale.Sale) error { return s.CheckoutWithCredit(m.Ctx, p, Ann, c, ByOlga) })
}
