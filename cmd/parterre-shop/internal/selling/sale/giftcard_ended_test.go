package sale_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
)

// reread returns a gift card as it is now.
func (a *accountant) reread(card *codes.Code) *codes.Code {
	a.t.Helper()
	card, err := codes.Find(a.t.Context(), a.DB, card.ID)
	must(a.t, err)
	return card
}

func (a *accountant) replaces(c *saletest.Counter, card *codes.Code) *codes.Code {
	a.t.Helper()
	successor, err := c.ReplaceLostCard(a.t.Context(), a.reread(card), sale.Author{Key: "olga"})
	must(a.t, err)
	c.Finish(a.t, c.ID)
	return successor
}

func (a *accountant) blocks(c *saletest.Counter, card *codes.Code, why string) {
	a.t.Helper()
	must(a.t, c.BlockCard(a.t.Context(), a.reread(card), why, sale.Author{Key: "olga"}))
	c.Finish(a.t, c.ID)
}

func (a *accountant) cannotReplace(c *saletest.Counter, card *codes.Code) {
	a.t.Helper()
	if _, err := c.ReplaceLostCard(a.t.Context(), card, sale.Author{Key: "olga"}); !errors.Is(err, codes.ErrChanged) {
		a.t.Errorf("replacing the card: %v", err)
	}
	a.sees()
}

// returnsToBlockedCard returns a seat whose gift card was blocked as release 0.4.0 did it.
func (a *accountant) returnsToBlockedCard() (*saletest.Counter, *codes.Code) {
	a.t.Helper()
	_, card := a.sellsCard()
	c := a.spends(card)
	must(a.t, a.EndCode(card.ID))
	c.Returns().Has("give_back 2000", 0)
	a.sees("blocked gift_cards/unclaimed 3000", "sale buyers/tickets -2000 (-51)")
	return c, card
}

// paysWithTwoCards buys two seats, each with a gift card of 50.00. The first card is blocked then.
func (a *accountant) paysWithTwoCards(why string) *saletest.Counter {
	a.t.Helper()
	first := a.givesCard(5000)
	_, second := a.sellsCard()
	c := a.holds(first)
	c.Must(c.PayByGiftCard(c.ID, second.Text, "olga"))
	c.Buys()
	a.blocks(c, first, why)
	a.sees("gift gift_cards/buyers 5000", "sale buyers/tickets 10000 (253)")
	return c
}

var endedCards = map[string]func(*accountant){
	"a card that was given away is lost twice, and booked once": func(a *accountant) {
		card := a.givesCard(5000)
		c := a.spends(card)
		last := a.replaces(c, a.replaces(c, card))
		a.cannotReplace(c, card)
		if old := a.reread(card); old.IsValid() || old.Successor != last.ID {
			a.t.Errorf("the first code is %+v", old)
		}
		a.blocks(c, last, codes.Fraud)
		a.sees("blocked gift_cards/unclaimed 3000")
		a.cannotReplace(c, a.reread(last))
	},
	"returning a replaced card ends its successor": func(a *accountant) {
		c, card := a.sellsCard()
		successor := a.replaces(c, card)
		c.Returns()
		a.sees("sale buyers/gift_cards -5000", "refund buyers/provider 5000")
		a.cannotReplace(c, successor)
	},
	"a card that an earlier version has returned stays returned": func(a *accountant) {
		c, card := a.sellsCard()
		c.Returns().Must(a.DB.ExecTx(`update codes set ended_why = ''`))
		a.sees("sale buyers/gift_cards -5000", "refund buyers/provider 5000")
		a.cannotReplace(c, a.reread(card))
	},
	"a spent card that an earlier version has returned is not blocked": func(a *accountant) {
		giver, card := a.sellsCard()
		c := a.spends(card)
		giver.IsCancelled()
		c.Must(a.DB.ExecTx(`update codes set ended_why = '', until = until + 1`)) // not in the cancellation's millisecond
		settleAsFollowed(a.World, a.t, giver.ID)
		if got := c.Returns().Has("give_back 2000", 0).Now().Undecided(); got != 0 || a.reread(card).IsBlocked() {
			a.t.Errorf("%d are undecided, and the card is %+v", got, a.reread(card))
		}
	},
	"each blocked share of a doubted purchase waits for staff": func(a *accountant) {
		p, card := saletest.NewPurchase("p"), a.givesCard(10000)
		p.GiftCard = card.ID
		c := a.cart(p)
		c.Buys()
		a.blocks(c, card, codes.Fraud)
		c.Exec(`doubted = $2`, 1)
		for _, blocked := range []int64{0, 5000} {
			c.Returns().Has("refund_blocked 5000", 0)
			a.has("unclaimed", -blocked)
			c.Settles().Has("", 0)
			a.has("unclaimed", -blocked-5000)
		}
	},
	"cancelling a blocked card's order leaves the question open": func(a *accountant) {
		giver, card := a.sellsCard()
		c := a.spends(card)
		a.blocks(c, card, "")
		giver.IsCancelled()
		if got := c.Returns().Now().Undecided(); got != 2000 || !a.reread(card).IsBlocked() {
			a.t.Errorf("%d are undecided, and the card is %+v", got, a.reread(card))
		}
		_, err := c.ReplaceLostCard(a.t.Context(), a.reread(card), sale.Author{Key: "olga"})
		if !errors.Is(err, codes.ErrChanged) {
			a.t.Errorf("replacing the card: %v", err)
		}
		a.blocks(c, card, codes.Fraud)
		c.Has("", 0).Finish(a.t, giver.ID)
	},
	"cash that the house has kept does not stand for a blocked card": func(a *accountant) {
		card := a.givesCard(5000)
		c := a.holds(card)
		c.Must(c.CheckoutFor(a.t.Context(), c.Now(), saletest.Ann, saletest.Cash(c.Now()), saletest.ByOlga))
		a.blocks(c, card, "")
		if got := c.Returns().Settles().Returns().Now().Undecided(); got != 5000 {
			a.t.Errorf("%d are undecided", got)
		}
	},
	"a refund before the block has reached the card": func(a *accountant) {
		p, card := saletest.NewPurchase("p"), a.givesCard(10000)
		p.GiftCard = card.ID
		c := a.cart(p)
		c.Buys()
		c.Returns().Must(a.DB.ExecTx(`update payments set at = at + 60000`)) // that shop's clock is ahead
		a.blocks(c, card, codes.Fraud)
		p = c.Returns().Now()
		if p.ToGiftCard() != 5000 || p.ToBlockedCards() != 5000 {
			a.t.Errorf("%d have reached the card, and %d are blocked", p.ToGiftCard(), p.ToBlockedCards())
		}
	},
	"a corrected address does not lift a block": func(a *accountant) {
		giver, card := a.sellsCard()
		c := a.spends(card)
		a.blocks(c, card, codes.Fraud)
		a.Corrects(a.t, giver.ID, right)
		c.Returns().Has("", 0)
		a.has("unclaimed", -5000)
	},
	"a cart gives its share to the successor": func(a *accountant) {
		giver, card := a.sellsCard()
		cart := a.holds(card)
		a.replaces(giver, card)
		cart.TriesAgain()
		a.sees("gift gift_cards/buyers -5000")
	},
	"a blocked card turns out to be lost": func(a *accountant) {
		c, card := a.returnsToBlockedCard()
		a.replaces(c, card)
		c.Has("", 0)
		a.sees("blocked gift_cards/unclaimed -3000", "gift gift_cards/buyers -2000")
	},
	"a blocked card turns out to be fraud": func(a *accountant) {
		c, card := a.returnsToBlockedCard()
		a.blocks(c, card, codes.Fraud)
		c.Has("", 0)
		a.sees("blocked gift_cards/unclaimed 2000", "gift gift_cards/buyers -2000")
	},
	"a refund that was paid out does not reach the successor, too": func(a *accountant) {
		c, card := a.returnsToBlockedCard()
		c.Must(c.PayCase(a.t.Context(), c.FirstCase(), sale.Bank, "", saletest.Clerk))
		a.replaces(c, card)
		settleAsFollowed(a.World, a.t, c.ID)
		a.sees("blocked gift_cards/unclaimed -3000", "bank bank/buyers -2000")
	},
	"fraud does not take a valid card's share": func(a *accountant) {
		c := a.paysWithTwoCards(codes.Fraud).Returns()
		a.sees("sale buyers/tickets -5000 (-126)", "gift gift_cards/buyers -5000")
		c.Returns().Has("", 0)
		a.has("unclaimed", -5000)
	},
	"a blocked card does not turn a valid card into cash": func(a *accountant) {
		c := a.paysWithTwoCards("").Returns().Has("give_back 5000", 0)
		c.Must(c.PayCase(a.t.Context(), c.FirstCase(), sale.Bank, "", saletest.Clerk))
		c.Returns().Has("", 0)
		a.has("gift_cards", -5000)
	},
}

func TestTheEntriesOfEndedGiftCards(t *testing.T) { checkEntries(t, endedCards) }

// A card is spent, and ends. Then its ticket is returned. The shop is killed at each call of both.
func TestARefundFollowsTheEndOfItsGiftCard(t *testing.T) {
	for why, account := range map[string]string{codes.Lost: "gift_cards", codes.Fraud: "unclaimed"} {
		t.Run(why, func(t *testing.T) {
			a := &accountant{World: saletest.NewWorld(t), t: t}
			a.SellGiftCards(t)
			for i, wasKilled := 0, true; wasKilled; i++ {
				crash := &saletest.Crash{Call: 1 + i/2, Answered: i%2 == 1}
				a.endsCardAndReturns(fmt.Sprint("p", i), why, crash)
				a.has(account, -5000*int64(i+1))
				wasKilled = crash.At != ""
			}
		})
	}
}

func (a *accountant) endsCardAndReturns(id, why string, crash *saletest.Crash) {
	t, ctx := a.t, a.t.Context()
	giver := a.CartOf(t, id+"-card", nil, saletest.CardsOf("0", 1))
	cards, err := codes.BoughtBy(ctx, a.DB, giver.Buys().ID)
	must(t, err)
	p := saletest.NewPurchase(id)
	p.GiftCard, p.Request.BestAvailable.Quantity = cards[0].ID, 1
	c, shop := a.cart(p), a.NewShop(t, crash)
	c.Buys()
	untilKilled := func(do func() error) {
		ended := make(chan error, 1)
		go func() {
			defer close(ended)
			ended <- do()
		}()
		must(t, <-ended)
		a.Finish(t, giver.ID)
		a.Finish(t, id)
	}
	untilKilled(func() error {
		if why == codes.Fraud {
			return shop.BlockCard(ctx, cards[0], why, sale.Author{Key: "olga"})
		}
		_, err := shop.ReplaceLostCard(ctx, cards[0], sale.Author{Key: "olga"})
		return err
	})
	for len(a.TicketsOf(t, id)) > 0 {
		untilKilled(func() error { return saletest.ReturnFirst(ctx, shop, c.Now()) })
	}
	c.Has("", 0)
	if mails := giver.Has("", 0).Mails(sale.MailNewCard); (mails == 1) != (why == codes.Lost) {
		t.Errorf("killed at %q: %d mails with a new code", crash.At, mails)
	}
}
