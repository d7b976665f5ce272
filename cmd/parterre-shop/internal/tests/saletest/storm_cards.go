package saletest

import (
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// giftCard returns a valid gift card that meets a condition; "" = there is none.
func (m *Storm) giftCard(which string) string {
	return pick(m, m.Texts(`select code from codes where kind = 'gift_card' and until = 0 and `+which+`
		order by purchase, batch, ticket, amount`)...)
}

// endCard returns a deed that ends one of the gift cards which meet a condition, for a reason or without one. A ticket
// that it has paid for is then returned.
func endCard(which string, reasons ...string) func(*Storm) bool {
	return func(m *Storm) bool {
		id := pick(m, m.Texts(`select code from codes where kind = 'gift_card' and ended_why = '' and `+which+`
			order by purchase, batch, ticket, amount`)...)
		card, err := codes.Find(m.Ctx, m.DB, id)
		must(m.T, err)
		if card == nil {
			return false
		}
		paid := pick(m, m.Purchases(isSold+` and purchase in (select purchase from payments where till = '`+id+`')`)...)
		why := pick(m, reasons...)
		m.act(func(s *sale.Sale) error {
			if why != codes.Lost {
				return s.BlockCard(m.Ctx, card, why, sale.Author{Key: "olga"})
			}
			_, err := s.ReplaceLostCard(m.Ctx, card, sale.Author{Key: "olga"})
			return err
		})
		m.work()
		if paid != "" {
			requests(sale.ToRefund)(m, m.Purchase(m.T, paid))
		}
		return true
	}
}

func (m *Storm) giveCard() bool {
	card := &codes.Code{Kind: codes.GiftCard, Batch: m.newID(), Amount: 7000, Currency: "CHF"}
	must(m.T, codes.List{Store: m.DB}.MakeMany(m.Ctx, card, 1))
	m.Noted.Add("", "expenses:gifts_given", card.Amount)
	return true
}

// leavePayment leaves a purchase on the provider's page, after a gift card has paid a part of it.
func (m *Storm) leavePayment() (id string) {
	m.giveCard()
	p := NewPurchase(m.newID())
	p.Event = "opera"
	p.GiftCard = m.giftCard(`balance = 7000`)
	must(m.T, m.Sale.Start(m.Ctx, p))
	m.work()
	must(m.T, m.Sale.Checkout(m.Ctx, p.ID, Ann))
	m.work()
	return p.ID
}

// leaveCart leaves a cart that holds a gift card's money. The card is nil if that has failed.
func (m *Storm) leaveCart() (id string, card *codes.Code) {
	id = m.cart(nil)
	card, err := codes.Find(m.Ctx, m.DB, m.giftCard(`balance > 0`))
	must(m.T, err)
	pay := func(s *sale.Sale) error { return s.PayByGiftCard(id, card.Text, "olga") }
	if card == nil || m.Purchase(m.T, id).Step != sale.Cart || !m.act(pay) {
		return id, nil
	}
	return id, card
}

// endCardInCart lets a cart give money back to a gift card that was blocked or cancelled meanwhile.
func (m *Storm) endCardInCart() bool {
	id, card := m.leaveCart()
	switch {
	case card == nil:
		return false
	case card.Purchase == "":
		must(m.T, m.EndCode(card.ID))
	default:
		m.cancelOrder(m.Purchase(m.T, card.Purchase))
		must(m.T, Follow(m.Ctx, m.Sale, card.Purchase))
		m.work()
	}
	return m.RunOutOfTime(m.Purchase(m.T, id))
}

// spendsAndEnds returns a deed in which a gift card pays for a whole ticket, and ends for a reason.
func spendsAndEnds(why string) func(*Storm) bool {
	return func(m *Storm) bool {
		p := WithLines(m.newID(), BestOf("talk", 1))
		p.GiftCard = m.giftCard(`balance >= 2000`)
		if p.GiftCard == "" {
			return false
		}
		must(m.T, m.Sale.Start(m.Ctx, p), m.Sale.Checkout(m.Ctx, p.ID, Ann))
		m.work()
		return endCard(`code = '`+p.GiftCard+`'`, why)(m)
	}
}
