package saletest

import (
	"context"
	"errors"
	"fmt"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

// Tap gives a cart at the till so many neighbouring seats of an event. It changes nothing if the cart has them, as a
// form that is sent again does.
func Tap(ctx context.Context, s *sale.Sale, id, event string, count int) error {
	p, err := s.Find(ctx, id)
	if errors.Is(err, sale.ErrNotFound) {
		p, err = &sale.Purchase{ID: id, Language: "en"}, nil
	}
	var old []*sale.Line
	for _, l := range p.Lines {
		if l.Event == event && l.Count() == count {
			return err
		} else if l.Event == event {
			old = append(old, l)
		}
	}
	l := &sale.Line{ID: fmt.Sprintf("%s%x%d", p.Version(), event, count), Event: event}
	l.BestAvailable = &client.BestAvailable{Quantity: count, Together: "require"}
	if err == nil {
		err = s.Rechoose(ctx, s.Core, p, old, l)
	}
	if client.CodeOf(err) == client.CodeNotEnoughSeats && count > RowSeats {
		return nil
	}
	return err
}

// RowSeats is the length of the hall's rows.
const RowSeats = 50

func CheckingHolds(ctx context.Context, s *sale.Sale, id string) error {
	p, err := s.Find(ctx, id)
	if err != nil {
		return err
	}
	areHeld, err := s.CheckHolds(ctx, p)
	if err != nil {
		return err
	}
	if areHeld {
		return nil
	}
	return errors.New("the cart has lost places")
}

// atTheTill fills a cart tap by tap, while a gift card follows its total, and checks it out.
func (m *Storm) atTheTill() bool {
	id := m.newID()
	change := func(do func(*sale.Sale) error) {
		m.insist(func(s *sale.Sale) error {
			m.work()
			return do(s)
		})
		must(m.T, m.Sale.FitGiftCards(id, "", "olga"))
	}
	for i := range 2 + m.IntN(4) {
		event, count := pick(m, "opera", "play", "talk"), pick(m, 1, 2, 3, 1, 2, 3, RowSeats+1)
		if i == 0 {
			count = 2
		}
		change(func(s *sale.Sale) error { return Tap(m.Ctx, s, id, event, count) })
		card, err := codes.Find(m.Ctx, m.DB, m.giftCard(`balance > 0`))
		must(m.T, err)
		switch dice := m.IntN(8); {
		case dice == 0:
			change(func(s *sale.Sale) error { return s.WaiveFee(m.Ctx, id, true, "olga") })
		case dice == 1:
			change(func(s *sale.Sale) error { return s.UseCode(m.Ctx, m.Purchase(m.T, id), codes.IDOf(m.DB.Keys, "FIFTH")) })
		case dice < 4 && card != nil:
			change(func(s *sale.Sale) error { return s.PayByGiftCard(id, card.Text, "olga") })
		case dice == 4:
			must(m.T, m.Sale.FitGiftCards(id, pick(m, m.Purchase(m.T, id).Payments.GiftShares()...).GiftCard, "olga"))
		}
	}
	if left := m.Purchase(m.T, id).ToPay(); left < 0 {
		m.T.Errorf("%s: gift cards have paid %d too much", id, -left)
	}
	m.insist(func(s *sale.Sale) error { return CheckingHolds(m.Ctx, s, id) })
	return m.checkOut(id)
}
