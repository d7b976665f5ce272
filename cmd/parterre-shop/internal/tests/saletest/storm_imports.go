package saletest

import (
	"errors"
	"fmt"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

const (
	isImported     = isSold + ` and imported != ''`
	isUnpaidImport = `step = 'cart' and imported != ''`
	ledgerOpening  = "equity:opening"
)

// freeSeat returns the best free seat of an event.
func (m *Storm) freeSeat(event string) string {
	h, err := m.Sale.Core.Hold(m.Ctx, event, client.HoldRequest{BestAvailable: &client.BestAvailable{Quantity: 1}})
	must(m.T, err)
	must(m.T, m.Sale.Core.Release(m.Ctx, event, h.Hold))
	return h.Places[0].Seat
}

// importOrder imports a single ticket, and perhaps places in an area and a subscription, whose seat may be taken.
func (m *Storm) importOrder() bool {
	event := pick(m, "opera", "play", "talk")
	o := OldOrder(m.newID(), OldSeat(event, m.freeSeat(event), 3333))
	if m.oneIn(3) {
		o.Places = append(o.Places, OldParking(0), OldParking(1201))
	}
	if m.oneIn(2) {
		o.Places = append(o.Places, m.OldSubscriber(m.T, 1+m.IntN(2), m.anySeat(), 4001))
	}
	return m.bringIn(o)
}

// importReservation imports an unpaid ticket, and perhaps a subscription, whose seat may be taken.
func (m *Storm) importReservation() bool {
	event := pick(m, "opera", "play", "talk")
	o := OldOrder(m.newID(), OldSeat(event, m.freeSeat(event), 0))
	o.ReserveUntil = time.Now().AddDate(0, 0, 7).UnixMilli()
	if m.oneIn(2) {
		o.Places = append(o.Places, m.OldSubscriber(m.T, 1+m.IntN(2), m.anySeat(), 0))
	}
	return m.bringIn(o)
}

func (m *Storm) anySeat() string { return fmt.Sprint("A-", 1+m.IntN(20), "-", 1+m.IntN(50)) }

// bringIn repeats an import until a shop lives to its end.
func (m *Storm) bringIn(o *sale.OldOrder) bool {
	var got *sale.ImportedOrder
	m.repeat(func(s *sale.Sale) (err error) {
		got, err = s.Import(m.Ctx, o)
		r, isRefused := errors.AsType[*sale.ImportRefusal](err)
		if isRefused && (r.Reason == client.CodeSeatUnavailable || r.Reason == client.CodeEventCancelled) {
			return nil
		}
		return err
	})
	if got != nil {
		m.imported[got.ID] = o
		m.noteImport(got.ID, 1)
	}
	return got != nil
}

// repeat works like insist, and lets other shops finish what a killed shop has begun.
func (m *Storm) repeat(do func(*sale.Sale) error) {
	for isDone := false; !isDone; m.work() {
		m.act(func(s *sale.Sale) error {
			err := do(s)
			isDone = true
			return err
		})
	}
}

// noteImport notes that the old system has the money and the income of a purchase. The sign -1 takes that back.
func (m *Storm) noteImport(id string, sign int64) {
	if m.imported[id].ReserveUntil > 0 { // it is paid here, or never
		return
	}
	gross := map[int64]int64{} // by rate
	for _, place := range m.imported[id].Places {
		for i, event := range place.Events {
			paid, fee := place.PriceAt(i), int64(0)
			if stormShows[event] > 0 {
				fee = stormTicketFee
			}
			m.Noted.Add(id, ledgerOpening, sign*paid)
			m.Noted.Add("", ledgerOpening+" "+event, -sign*paid)
			m.Noted.sell("", "income:tickets", event, -sign*(paid-fee))
			m.Noted.sell("", "income:fees", event, -sign*fee)
			gross[rateAt(event)] += paid
		}
	}
	for rate, sum := range gross {
		m.Noted.Add("", withRate("liabilities:vat", rate), sign*vatIn(sum, rate))
	}
}

// takeBack takes an imported order back, and may import it again.
func (m *Storm) takeBack(p *sale.Purchase) (isGone bool) {
	if m.imported[p.ID] == nil {
		return false
	}
	m.repeat(func(s *sale.Sale) error {
		err := s.TakeBack(m.Ctx, p.ID, "olga")
		isGone = err == nil
		return err
	})
	if isGone {
		m.noteImport(p.ID, -1)
	}
	if isGone && m.oneIn(2) {
		m.bringIn(m.imported[p.ID])
	}
	return isGone
}

// importCard imports a gift card whose balance no other card has.
func (m *Storm) importCard() bool {
	card := &codes.OldCard{Text: m.newID(), Currency: "CHF", Import: "cards"}
	card.Balance = 6000 + int64(m.Serial)
	_, err := codes.ImportCard(m.Ctx, m.DB, card)
	must(m.T, err)
	m.Noted.Add("", ledgerOpening, card.Balance)
	return true
}

func (m *Storm) takeCardBack() bool {
	card, err := codes.Find(m.Ctx, m.DB, m.giftCard(`imported != ''`))
	must(m.T, err)
	if card == nil {
		return false
	}
	isGone, err := codes.TakeCardBack(m.DB, card.ID)
	must(m.T, err)
	if isGone {
		m.Noted.Add("", ledgerOpening, -card.Amount)
	}
	return isGone
}
