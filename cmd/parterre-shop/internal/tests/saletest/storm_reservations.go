package saletest

import (
	"errors"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// isReserved is the condition for the reservations that wait.
const isReserved = `reserved_until > 0 and step = 'cart'`

func (m *Storm) counter(id string) *Counter { return &Counter{m.World, m.Sale, m.T, id} }

// reserve reserves seats or a subscription.
func (m *Storm) reserve() bool {
	p := WithLines(m.newID(), BestOf(pick(m, "gala", "opera", "play"), 2+m.IntN(3)))
	switch m.IntN(4) {
	case 0:
		p = NewSeason(p.ID)
	case 1:
		p.Code = codes.IDOf(m.DB.Keys, "FIFTH")
	case 2:
		p.Lines = slices.Insert(p.Lines, 0, BestOf("talk", 1))
	}
	p.Request.ByStaff = true
	m.act(func(s *sale.Sale) error { return s.Start(m.Ctx, p) })
	m.work()
	if m.Purchase(m.T, p.ID).Step != sale.Cart { // its event is cancelled
		return false
	}
	for !m.Purchase(m.T, p.ID).IsReserved() {
		m.act(func(s *sale.Sale) error { return s.Reserve(m.Ctx, m.Purchase(m.T, p.ID), Ann, 0, ByOlga) })
	}
	m.work()
	return len(m.counter(p.ID).Kept()) > 0
}

// loseReserved lets a reservation lose its holds. It must get the same seats at the same prices again.
func (m *Storm) loseReserved(p *sale.Purchase) bool {
	c := m.counter(p.ID)
	before := c.Kept()
	c.LosesHolds()
	m.wake(p.ID)
	m.work()
	if after := c.Kept(); !slices.Equal(after, before) {
		m.T.Errorf("%s had %q, and has %q", p.ID, before, after)
	}
	return true
}

// payTicked pays for some seats of a reservation. No seat may move, or change its price.
func (m *Storm) payTicked(p *sale.Purchase) bool {
	if p.PlaceCount() < 2 {
		return false
	}
	before, ticks := m.counter(p.ID).Kept(), FirstTicks(p, 1+m.IntN(p.PlaceCount()-1))
	if p.IsSeason() || len(ticks) >= p.Lines[0].Count() {
		_, err := m.Sale.SplitOff(m.Ctx, p.ID, p.Version(), ticks, "form", "olga")
		isRefused := errors.Is(err, sale.ErrSeasonTicked) || errors.Is(err, sale.ErrHoldTicked)
		if after := m.counter(p.ID).Kept(); !isRefused || !slices.Equal(after, before) {
			m.T.Errorf("%s had %q, and has %q: %v", p.ID, before, after, err)
		}
		return false
	}
	var id string
	m.insist(func(s *sale.Sale) (err error) {
		m.work()
		id, err = s.SplitOff(m.Ctx, p.ID, p.Version(), ticks, "form", "olga")
		return err
	})
	after := slices.Concat(m.counter(p.ID).Kept(), m.counter(id).Kept())
	if !slices.Equal(slices.Sorted(slices.Values(after)), before) {
		m.T.Errorf("%s had %q, and its parts have %q", p.ID, before, after)
	}
	return m.pay(id)
}

func (m *Storm) releaseReserved(p *sale.Purchase) bool {
	return m.act(func(s *sale.Sale) error { return s.Release(m.Ctx, p.ID, ByOlga) })
}
