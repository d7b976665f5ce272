package sale_test

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/personaldata"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/nameindex"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// balance returns the debits less the credits of an account, in the rows of a subject; "" = of all subjects.
func (w *world) balance(t *testing.T, account, subject string) (sum int64) {
	t.Helper()
	which, args := ``, []any{account}
	if subject != "" {
		which, args = ` and subject = $2`, append(args, subject)
	}
	must(t, w.store.QueryRow(`select cast(coalesce(sum(case debit when $1 then amount else -amount end), 0) as bigint)
		from journal where $1 in (debit, credit)`+which, args...).Scan(&sum))
	return sum
}

// checkJournal compares the rows of a settled purchase with the bank's books, its bill, and what is open.
func (w *world) checkJournal(t *testing.T, id string) {
	t.Helper()
	p, money := w.find(t, id), w.bank.Books()[id]
	var got, want struct{ provider, buyers, sold, vat int64 }
	var held int64
	must(t, w.store.QueryRow(`select cast(coalesce(sum(amount), 0) as bigint), cast(coalesce(sum(vat), 0) as bigint),
		(select cast(coalesce(sum(amount), 0) as bigint) from money_cases where purchase = $1 and kind = $2
			and settled_at = 0)
		from journal where subject = $1 and kind = 'sale'`, id, sale.CaseHeld).Scan(&got.sold, &got.vat, &held))
	got.provider, got.buyers = w.balance(t, "provider", id), w.balance(t, "buyers", id)
	want.provider = money.Captured - money.Refunded + p.Unfunded - p.ChargedBack
	want.buyers = p.Outstanding - p.Owed - p.Unfunded - held
	if p.SoldAt > 0 && p.Payer == "" {
		want.sold = sumOf(p.Bill)
		for _, tax := range p.Bill.Taxes() {
			want.vat += tax.Amount
		}
	}
	if got != want {
		t.Errorf("%s: the journal has %+v, want %+v", id, got, want)
	}
}

// accountant follows the journal of a world.
type accountant struct {
	*world
	t    *testing.T
	seen []string // whole rows
}

// sees checks the rows that are new since the last look, and that no earlier row has changed. It also checks that the
// account gift_cards has what the valid cards have.
func (a *accountant) sees(want ...string) {
	a.t.Helper()
	rows, err := a.store.Texts(a.t.Context(), `select kind || ' ' || debit || '/' || credit || ' ' || amount ||
		case vat when 0 then '' else ' (' || vat || ')' end || '|' || at || voucher || subject || event || till || rate ||
		currency from journal where subject not like 'provider/%'`)
	must(a.t, err)
	var got []string
	for _, row := range rows {
		if short, _, _ := strings.Cut(row, "|"); !slices.Contains(a.seen, row) {
			got = append(got, short)
		}
	}
	if slices.Sort(got); !slices.Equal(got, slices.Sorted(slices.Values(want))) || len(rows) != len(a.seen)+len(got) {
		a.t.Fatalf("%d rows became %d; the new ones are %q, want %q", len(a.seen), len(rows), got, want)
	}
	a.seen = rows
	var onCards int64
	const valid = `select cast(coalesce(sum(balance), 0) as bigint) from codes where until = 0`
	must(a.t, a.store.QueryRow(valid).Scan(&onCards))
	a.has("gift_cards", -onCards)
}

func (a *accountant) has(account string, want int64) {
	a.t.Helper()
	if got := a.balance(a.t, account, ""); got != want {
		a.t.Errorf("%s has %d, want %d", account, got, want)
	}
}

// cart begins a purchase.
func (a *accountant) cart(p *sale.Purchase) *counter {
	a.t.Helper()
	c := &counter{a.world, a.shop(a.t, http.DefaultTransport), a.t, p.ID}
	c.must(c.Start(a.t.Context(), p))
	return c
}

// seats returns a wish for the best seats of an event of its own.
func (a *accountant) seats(id string, quantity int, price int64, settings ...client.Settings) *sale.Purchase {
	a.t.Helper()
	p := newPurchase(id)
	p.Event, p.Request.BestAvailable.Quantity = "show-"+id, quantity
	a.putEvent(a.t, p.Event, price)
	for _, s := range settings {
		_, err := a.shop(a.t, http.DefaultTransport).Core.PatchEvent(a.t.Context(), p.Event, s)
		must(a.t, err)
	}
	return p
}

// givesCard gives a gift card away.
func (a *accountant) givesCard(amount int64) *codes.Code {
	a.t.Helper()
	list := codes.List{Store: a.store}
	wish := &codes.Code{Kind: codes.GiftCard, Batch: "b", Amount: amount, Currency: "CHF"}
	must(a.t, list.MakeMany(a.t.Context(), wish, 1), list.MakeMany(a.t.Context(), wish, 1))
	card, err := list.FirstOf(a.t.Context(), wish.Batch)
	must(a.t, err)
	a.sees(fmt.Sprint("given gifts_given/gift_cards ", amount))
	return card
}

// sellsCard sells a gift card of 50.00.
func (a *accountant) sellsCard() (*counter, *codes.Code) {
	a.t.Helper()
	p := &sale.Purchase{ID: "card", Event: giftEvent}
	p.Request.Areas = []client.AreaQuantity{{Area: "Parking", Quantity: 1}}
	c := a.cart(p)
	c.buys()
	cards, err := codes.BoughtBy(a.t.Context(), a.store, c.id)
	must(a.t, err)
	a.sees("sale buyers/gift_cards 5000", "payment provider/buyers 5000")
	return c, cards[0]
}

// spends buys a seat for 20.00 with a gift card.
func (a *accountant) spends(card *codes.Code) *counter {
	a.t.Helper()
	p := a.seats("seat", 1, 2000)
	p.GiftCard = card.ID
	c := a.cart(p)
	c.buys()
	a.sees("gift gift_cards/buyers 2000", "sale buyers/tickets 2000 (51)")
	return c
}

// holds lets a cart take all 50.00 of a gift card.
func (a *accountant) holds(card *codes.Code) *counter {
	a.t.Helper()
	c := a.cart(newPurchase("cart"))
	c.must(c.PayByGiftCard(c.id, card.Text, "olga"))
	a.sees("gift gift_cards/buyers 5000")
	return c
}

// isCancelled cancels the purchase's order behind the shop's back.
func (c *counter) isCancelled() *counter {
	c.t.Helper()
	_, err := c.Core.CancelOrder(c.t.Context(), c.now().Event, c.now().Hold)
	c.must(errors.Join(err, follow(c.t.Context(), c.Sale, c.id)))
	c.finish(c.t, c.id)
	return c
}

var orderFee = client.Settings{Fees: []client.Fee{{Key: "order", Per: "order", Amount: 350}}}

// entries are stories with their rows. The rate of VAT is 2.6 %, unless they set another.
var entries = map[string]func(*accountant){
	"a code, a gift card and a card": func(a *accountant) {
		p := a.seats("p", 2, 8400, orderFee)
		p.GiftCard, p.Code = a.givesCard(5000).ID, a.code(a.t, "TWENTY", codes.Code{Percent: 20_00})
		a.cart(p).buys()
		a.sees("sale buyers/tickets 13440 (340)", "sale buyers/fees 350 (9)", "gift gift_cards/buyers 5000",
			"payment provider/buyers 8790")
		a.has("buyers", 0)
	},
	"a return whose refund fails": func(a *accountant) {
		types := client.Settings{TicketTypes: []client.TicketType{{Key: "adult"}, {Key: "child", Price: new(int64(4800))}}}
		p := a.seats("p", 0, 4900, orderFee, types)
		p.Request.BestAvailable.Types = map[string]int{"adult": 1, "child": 1}
		c := a.cart(p)
		c.must(c.Checkout(a.t.Context(), c.id, ann))
		c.pays(fakestripe.Closed)
		a.sees("sale buyers/tickets 9700 (246)", "sale buyers/fees 350 (9)", "payment provider/buyers 10050")
		c.returnsAt(4900)
		a.sees("sale buyers/tickets -4900 (-124)", "refund buyers/provider 4900")
		a.settleAsFollowed(a.t, c.id)
		a.sees()
		c.after(30)
		a.sees("refund buyers/provider -4900")
		a.has("buyers", -4900)
		c.settles()
		a.sees("bank bank/buyers -4900")
		a.has("buyers", 0)
	},
	"three single returns": func(a *accountant) {
		a.setVAT(a.t, 810)
		c := a.invoiced(a.t, "p", a.seats("p", 3, 3500).Event, 3)
		a.sees("sale buyers/tickets 10500 (787)")
		for _, vat := range []string{"(-262)", "(-263)", "(-262)"} {
			c.beginsReturn()
			a.sees("sale buyers/tickets -3500 " + vat)
		}
	},
	"a charge-back": func(a *accountant) {
		c := a.counter(a.t).pays(fakestripe.Disputed)
		a.sees("sale buyers/tickets 10000 (253)", "payment provider/buyers 10000")
		c.after(5)
		a.sees("charge_back buyers/provider 10000", "loss charge_backs/buyers 10000")
		c.isCancelled()
		a.sees("sale buyers/tickets -10000 (-253)", "loss charge_backs/buyers -10000")
	},
	"too much for an invoice": func(a *accountant) {
		c := a.invoiced(a.t, "p", shoptest.Event, 2)
		paid := sale.Payment{Purchase: c.id, Means: sale.Bank, Amount: 12000, Currency: "CHF"}
		c.must(c.PayInvoice(a.t.Context(), paid, 10000, byOlga))
		a.sees("sale buyers/tickets 10000 (253)", "bank bank/buyers 12000")
		a.has("buyers", -2000)
		c.settles()
		a.sees("waiver buyers/unclaimed 2000")
	},
	"a missing sum is waived": func(a *accountant) {
		c := a.counter(a.t).pays(fakestripe.Good)
		c.bank.RefundByHand(c.now().Payment, 2000)
		c.after(0).settles()
		a.sees("sale buyers/tickets 10000 (253)", "payment provider/buyers 10000", "refund buyers/provider 2000",
			"waiver written_off/buyers 2000")
		c.returns()
		a.sees("sale buyers/tickets -5000 (-126)", "refund buyers/provider 3000", "waiver written_off/buyers -2000")
	},
	"a gift card that was used is cancelled": func(a *accountant) {
		c, card := a.sellsCard()
		a.spends(card)
		c.isCancelled()
		a.sees("sale buyers/gift_cards -3000", "refund buyers/provider 3000")
	},
	"a cart ends after its gift card was cancelled": func(a *accountant) {
		c, card := a.sellsCard()
		cart := a.holds(card)
		c.isCancelled().has("", 0)
		a.sees()
		cart.triesAgain()
		c.finish(a.t, c.id)
		c.has("", 5000)
		a.sees("gift gift_cards/buyers -5000", "blocked gift_cards/unclaimed 5000", "blocked gift_cards/unclaimed -5000",
			"sale buyers/gift_cards -5000", "refund buyers/provider 5000")
	},
	"a cart ends after the event of its cancelled gift card was deleted": func(a *accountant) {
		c, card := a.sellsCard()
		cart := a.holds(card)
		c.isCancelled()
		cart.triesAgain()
		a.end(a.t, a.shop(a.t, &forgetfulCore{giftEvent}), c.id, jobs.Done)
		c.has("", 5000)
		a.sees("gift gift_cards/buyers -5000", "blocked gift_cards/unclaimed 5000", "blocked gift_cards/unclaimed -5000",
			"sale buyers/gift_cards -5000", "refund buyers/provider 5000")
	},
	"the fee for gift cards stays a fee when their order is split": func(a *accountant) {
		ctx, p := a.t.Context(), &sale.Purchase{ID: "cards", Event: giftEvent}
		_, err := a.shop(a.t, http.DefaultTransport).Core.PatchEvent(ctx, giftEvent, orderFee)
		must(a.t, err)
		p.Request.Areas = []client.AreaQuantity{{Area: "Parking", Quantity: 2}}
		c := a.cart(p)
		p = c.buys()
		a.sees("sale buyers/gift_cards 10000", "sale buyers/fees 350", "payment provider/buyers 10350")
		_, err = c.Core.SplitOrder(ctx, p.Event, p.Hold, client.OrderSplitRequest{Tickets: []string{p.Hold + "-1"}})
		c.must(err)
		c.isCancelled()
		a.sees("sale buyers/gift_cards -5000", "refund buyers/provider 5000")
	},
	"a cart ends after its gift card was blocked": func(a *accountant) {
		card := a.givesCard(5000)
		cart := a.holds(card)
		must(a.t, codes.List{Store: a.store}.EndBatch(card.Batch))
		a.sees()
		cart.triesAgain()
		a.sees("gift gift_cards/buyers -5000", "blocked gift_cards/unclaimed 5000")
	},
	"a gift card is blocked, gets a new code and is cancelled": func(a *accountant) {
		c, card := a.sellsCard()
		a.spends(card)
		must(a.t, codes.List{Store: a.store}.End(card.ID), codes.List{Store: a.store}.End(card.ID))
		a.sees("blocked gift_cards/unclaimed 3000")
		a.corrects(a.t, c.id, right)
		a.sees()
		c.isCancelled()
		a.sees("blocked gift_cards/unclaimed -3000", "sale buyers/gift_cards -3000", "refund buyers/provider 3000")
	},
	"a gift card is used, and blocked": func(a *accountant) {
		_, card := a.sellsCard()
		a.spends(card).returns()
		a.sees("sale buyers/tickets -2000 (-51)", "gift gift_cards/buyers -2000")
		must(a.t, codes.List{Store: a.store}.End(card.ID))
		a.sees("blocked gift_cards/unclaimed 5000")
	},
	"a till's evening": func(a *accountant) {
		c, drawer := a.cart(newPurchase("p")), sale.Payment{ID: "float", Till: "Foyer", Currency: "CHF", Amount: 20000}
		c.must(c.MoveCash(drawer, ""))
		c.must(c.CheckoutFor(a.t.Context(), c.now(), ann, cash(c.now()), byOlga))
		drawer.ID = "closing"
		c.must(c.CloseTill(drawer, 29850, 30000))
		a.sees("cash cash/safe 20000", "cash cash/buyers 10000", "sale buyers/tickets 10000 (253)",
			"closing cash/till_differences -150")
		a.has("cash", 29850)
		a.has("safe", -20000)
		a.has("till_differences", 150)
	},
	"an exchange leaves the donation": func(a *accountant) {
		old := a.cart(a.seats("old", 1, 7500))
		must(a.t, shows.Show{Kind: shows.Donation}.Save(a.store, shoptest.Parking, shows.KindColumn),
			old.SetExtra(a.t.Context(), old.id, sale.Extra{Event: shoptest.Parking, Area: "Parking", Quantity: 1}))
		old.buys()
		a.sees("sale buyers/tickets 7500 (190)", "sale buyers/donations 1500", "payment provider/buyers 9000")
		p := a.seats("new", 1, 6000)
		p.Request.Instead = old.id
		a.cart(p).buys()
		a.finish(a.t, old.id)
		a.sees("sale buyers/tickets 6000 (152)", "payment provider/buyers 6000", "sale buyers/tickets -7500 (-190)",
			"refund buyers/provider 7500")
		a.checkJournal(a.t, old.id)
	},
	"passing on, erasing and forgetting": func(a *accountant) {
		c := a.counter(a.t).pays(fakestripe.Good)
		a.sees("sale buyers/tickets 10000 (253)", "payment provider/buyers 10000")
		c.must(takeOver(a.t.Context(), c.Sale, c.now(), "friend"))
		a.finish(a.t, c.id)
		_, err := personaldata.Erase(a.t.Context(), a.store, "ann@buyer.test", nameindex.HasName)
		must(a.t, err, personaldata.Expire(a.t.Context(), a.store, time.Now().AddDate(20, 0, 0)))
		c.must(follow(a.t.Context(), c.Sale, c.id))
		a.end(a.t, a.shop(a.t, &forgetfulCore{shoptest.Event}), c.id, jobs.Done)
		a.sees()
	},
	"a return is settled by hand": func(a *accountant) {
		c := a.counter(a.t).pays(fakestripe.Good)
		keysReturn := c.settlesWithoutKeys(c.beginsReturn)
		a.sees("sale buyers/tickets 10000 (253)", "payment provider/buyers 10000", "sale buyers/tickets -5000 (-126)")
		c.must(c.SettleCase(a.t.Context(), c.has("refund_held 5000", 0).firstCase(), clerk)) // the keys may never return
		c.has("", 0)
		a.sees("bank bank/buyers -5000")
		a.has("buyers", 0)
		keysReturn().has("", 0)
		a.sees()
	},
}

// The shop cannot refund a card whose event was deleted before its cancellation was settled. So it must still pay.
func TestAGiftCardThatIsNotRefundedStaysValid(t *testing.T) {
	a, ctx := &accountant{world: newWorld(t), t: t}, t.Context()
	a.sellGiftCards(t)
	c := &counter{a.world, a.shop(t, http.DefaultTransport), t, "cards"}
	c.must(forGiftCards(ctx, c.Sale, nil, c.id))
	p := c.buys()
	cards, err := codes.BoughtBy(ctx, a.store, c.id)
	c.must(err)
	cart := a.cart(a.seats("seat", 1, 2000))
	c.must(cart.PayByGiftCard(cart.id, cards[0].Text, "olga"))
	_, err = c.Core.CancelTickets(ctx, p.Event, p.Hold, []string{cards[0].Ticket})
	c.must(err)
	a.settleAsFollowed(t, c.id)
	c.must(a.store.ExecTx(`update tickets set cancelled_at = (select max(cancelled_at) from tickets),
		cancelled_why = (select max(cancelled_why) from tickets) where ticket = $1`, cards[1].Ticket)) // as the copier does
	cart.triesAgain()
	a.end(t, a.shop(t, &forgetfulCore{giftEvent}), c.id, jobs.Done)
	c.has("", 5000).checkJournal(t, c.id)
	a.has("gift_cards", -5000)
	if other, err := codes.Find(ctx, a.store, cards[1].ID); err != nil || other.Until != 0 {
		t.Errorf("the other card is %+v: %v", other, err)
	}
}

func TestTheMoneyOfAStuckPurchaseIsOwedToItsBuyer(t *testing.T) {
	a := &accountant{world: newWorld(t), t: t}
	c := a.counter(t)
	a.bank.Pay(c.now().Payment, fakestripe.AtOnce)
	c.Sale = a.shop(t, &forgetfulCore{shoptest.Event})
	c.triesAgain()
	c.has("stuck 10000", 0)
	a.sees("payment provider/buyers 10000")
	first, _ := c.switches()
	c.triesAgain()
	a.sees()
	c.Sale.Pay = first
	a.bank.RefundByHand(c.now().Payment, 10000)
	c.triesAgain()
	c.has("refund_pending 10000", 10000)
	a.sees("refund buyers/provider 10000")
}

// Each story is also opened anew, as if an earlier version had played it: the balances are the same.
func TestTheEntriesOfEachStep(t *testing.T) {
	for name, story := range entries {
		t.Run(name, func(t *testing.T) {
			a := &accountant{world: newWorld(t), t: t}
			a.sellGiftCards(t)
			a.setVAT(t, 260)
			story(a)
			want := a.sums()
			a.forgetsPostings()
			if a.opens(); !slices.Equal(a.sums(), want) {
				t.Errorf("the opening entries add up to %q, want %q", a.sums(), want)
			}
		})
	}
}
