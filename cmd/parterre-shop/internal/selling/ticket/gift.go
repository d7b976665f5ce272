package ticket

import (
	"context"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// HasOnlyGiftCards reports whether an order has gift cards, and no other tickets.
func (o *Order) HasOnlyGiftCards() bool {
	isOther := func(t Ticket) bool { return t.Of.Kind != shows.GiftCard }
	return len(o.Tickets) > 0 && !slices.ContainsFunc(o.Tickets, isOther)
}

// addGiftCards attaches its card to each ticket that is a gift card. The ticket's QR code then holds the card's code,
// for the till's scanner. A ticket whose code is withheld gets no card.
func (m *Maker) addGiftCards(ctx context.Context, o *Order) error {
	isGift := func(t Ticket) bool { return t.Of.Kind == shows.GiftCard }
	if !slices.ContainsFunc(o.Tickets, isGift) {
		return nil
	}

	cards, err := codes.BoughtBy(ctx, m.Sale.Store, o.ID)
	if err != nil {
		return err
	}
	now, err := m.Sale.Find(ctx, o.ID)
	if err != nil {
		return err
	}
	if now.Edition != o.Edition { // the cards may have new codes
		return sale.ErrBusy
	}

	for i := range o.Tickets {
		t := &o.Tickets[i]
		if at := slices.IndexFunc(cards, func(c *codes.Code) bool { return c.Ticket == t.Name }); at >= 0 && t.Code != "" {
			t.Gift = cards[at]
			t.Code = cards[at].Text
			t.Named.Parts = []catalog.PlacePart{{Label: o.T("gift_code"), Value: t.Code}}
			if t.Gift.IsBlocked() {
				t.ReturnUntil = nil
			}
		}
	}
	return nil
}

// BuysGiftCard reports whether an order has a gift card, had one, or is to get one.
func (o *Order) BuysGiftCard() bool {
	return slices.ContainsFunc(o.Purchase.Events(), func(key string) bool { return o.EventOf(key).Kind == shows.GiftCard })
}

// HideGiftCode removes the code of a gift card from its ticket, which is then not printed.
func (t *Ticket) HideGiftCode() {
	if t.Gift == nil {
		return
	}

	card := *t.Gift
	card.Text = ""
	t.Gift, t.Code, t.Named.Parts = &card, "", nil
}
