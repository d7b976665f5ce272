package saletest

import (
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

// deed is something that buyers or staff do in a storm. It reports whether it was done.
type deed struct {
	name   string
	weight int
	do     func(*Storm) bool
}

// Conditions for the purchases that a deed is about.
const (
	isSold   = `sold_at > 0 and step in ('done', 'owed') and bill not in ('', 'null')`
	isBought = isSold + ` and payer = ''`
	hasDates = isSold + ` and (dates like ' % % ' or bill like '%"season"%')`
)

var deeds = []deed{
	{"purchase", 50, func(m *Storm) bool { return m.checkOut(m.cart(nil)) }},
	{"cart of the till", 8, (*Storm).atTheTill},
	{"reservation", 5, (*Storm).reserve},
	{"reserved hold lost", 2, about(isReserved, (*Storm).loseReserved)},
	{"ticked seats paid", 3, about(isReserved, (*Storm).payTicked)},
	{"reservation released", 1, about(isReserved, (*Storm).releaseReserved)},
	{"cart left", 4, func(m *Storm) bool { _, card := m.leaveCart(); return card != nil }},
	{"gift card ends in a cart", 2, (*Storm).endCardInCart},
	{"cart taken up", 2, about(`step = 'cart'`, func(m *Storm, p *sale.Purchase) bool { return m.checkOut(p.ID) })},
	{"cart ended", 3, about(`step in ('cart', 'pay')`, (*Storm).RunOutOfTime)},
	{"return", 12, about(isSold, requests(sale.ToRefund))},
	{"exchange", 8, about(isBought+` and event != '`+GiftEvent+`'`, (*Storm).exchange)},
	{"exchange of an exchange", 3, about(isBought+` and swapped = 1`, (*Storm).exchange)},
	{"exchange left in the cart", 2, about(isBought, func(m *Storm, p *sale.Purchase) bool { return m.cart(p) != "" })},
	{"exchanged ticket returned", 3, about(isBought+` and swapped = 1`, requests(sale.ToRefund))},
	{"subscription exchanged", 3, about(isSold+` and bill like '%"season"%'`, (*Storm).exchange)},
	{"transferred ticket exchanged", 3, about(isSold+` and payer != ''`, (*Storm).exchange)},
	{"transferred ticket returned", 2, about(isSold+` and payer != ''`, requests(sale.ToRefund))},
	{"return with an add-on", 3, about(isSold+` and bill like '%`+shoptest.Parking+`%'`, requests(sale.ToRefund))},
	{"other seats", 4, about(isSold, requests(sale.ToOtherSeats))},
	{"ticket type", 4, about(isSold, requests(sale.ToTicketType))},
	{"child grows up", 2, about(isSold+` and bill like '%"child"%'`, (*Storm).growUp)},
	{"plan accepted late", 2, about(isSold, (*Storm).acceptLate)},
	{"guest inside", 3, about(isSold, (*Storm).changeInside)},
	{"unpaid ticket returned", 1, about(isSold+` and outstanding > 0`, requests(sale.ToRefund))},
	{"kill during other seats", 2, about(hasDates, interrupted(sale.ToOtherSeats, (*witness).withKill))},
	{"scan during a transfer", 1, about(hasDates, interrupted(sale.ToTransfer, (*witness).withScan))},
	{"outage during a refund", 1, about(hasDates, interrupted(sale.ToRefund, (*witness).withOutage))},
	{"passing on", 4, about(isSold, (*Storm).passOn)},
	{"order cancelled", 3, about(isSold, (*Storm).cancelOrder)},
	{"gift cards cancelled", 1, about(isSold+` and event = '`+GiftEvent+`'`, (*Storm).cancelOrder)},
	{"address corrected", 3, about(isSold, func(m *Storm, p *sale.Purchase) bool {
		edition := m.newID()
		return m.act(func(s *sale.Sale) error { return s.CorrectAddress(m.Ctx, p, edition+"@buyer.test", edition) })
	})},
	{"invoice later", 2, about(isBought+` and billing = ''`, func(m *Storm, p *sale.Purchase) bool {
		return m.act(func(s *sale.Sale) error { return s.AskForInvoice(m.Ctx, p, School) })
	})},
	{"invoice readdressed", 1, about(isBought+` and billing != ''`, func(m *Storm, p *sale.Purchase) bool {
		to := *School
		to.Name = m.newID()
		return m.act(func(s *sale.Sale) error { return s.Readdress(m.Ctx, p.ID, &to, ByOlga) })
	})},
	{"invoice paid", 6, about(`payment = 'invoice' and outstanding > 0`, (*Storm).transfer)},
	{"invoice overdue", 2, about(`step = 'owed'`, (*Storm).RunOutOfTime)},
	{"refund in the dashboard", 2, about(isBought+` and captured > 0`, func(m *Storm, p *sale.Purchase) bool {
		return m.Bank.RefundByHand(p.Payment, 700)
	})},
	{"provider fails", 1, func(m *Storm) bool { FailNow(m.Bank); return true }},
	{"case", 16, (*Storm).decideCase},
	{"paid with credit", 2, (*Storm).payWithCredit},
	{"order imported", 6, (*Storm).importOrder},
	{"import taken back", 2, about(isImported, (*Storm).takeBack)},
	{"imported ticket returned", 1, about(isImported, requests(sale.ToRefund))},
	{"imported ticket exchanged", 1, about(isImported, (*Storm).exchange)},
	{"reservation imported", 3, (*Storm).importReservation},
	{"imported reservation paid", 1, about(isUnpaidImport, func(m *Storm, p *sale.Purchase) bool { return m.pay(p.ID) })},
	{"imported reservation taken back", 1, about(isUnpaidImport, (*Storm).takeBack)},
	{"gift card imported", 3, (*Storm).importCard},
	{"gift card taken back", 1, (*Storm).takeCardBack},
	{"gift card given", 3, (*Storm).giveCard},
	{"gift card blocked", 1, endCard(`balance > 0`, "", codes.Fraud)},
	{"used gift card blocked", 1, endCard(`balance < amount`, "", "", codes.Fraud)},
	{"fraud", 2, spendsAndEnds(codes.Fraud)},
	{"bought gift card lost", 1, endCard(`purchase != ''`, codes.Lost)},
	{"any gift card lost", 2, spendsAndEnds(codes.Lost)},
	{"block explained", 1, endCard(`until > 0`, codes.Lost, codes.Fraud)},
	{"used gift card cancelled", 1, about(isSold+` and purchase in (select purchase from codes
		where until = 0 and balance < amount)`, (*Storm).cancelOrder)},
}

// about returns a deed that is about one of the purchases which meet a condition.
func about(which string, do func(*Storm, *sale.Purchase) bool) func(*Storm) bool {
	return func(m *Storm) bool {
		id := pick(m, m.Purchases(which)...)
		return id != "" && do(m, m.Purchase(m.T, id))
	}
}

// cancelOrder cancels an order behind the shop's back. The copier tells of it at night.
func (m *Storm) cancelOrder(p *sale.Purchase) bool {
	part := pick(m, p.Parts()...)
	_, err := m.Sale.Core.CancelOrder(m.Ctx, part.Event, part.Hold)
	return err == nil
}
