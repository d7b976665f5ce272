package sale_test

import (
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
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// accountant follows the journal of a world.
type accountant struct {
	*saletest.World
	t    *testing.T
	seen []string // whole rows
}

// sees checks the rows that are new since the last look, and that no earlier row has changed. It also checks that the
// account gift_cards has what the valid cards have.
func (a *accountant) sees(want ...string) {
	a.t.Helper()
	rows, err := a.DB.Texts(a.t.Context(), `select kind || ' ' || debit || '/' || credit || ' ' || amount ||
		case vat when 0 then '' else ' (' || vat || ')' end || '|' || at || voucher || subject || event || till || rate ||
		currency from journal where subject not like 'provider/%'`)
	must(a.t, err)
	var got []string
	for _, row := range rows {
		if short, _, _ := strings.Cut(row, "|"); !slices.Contains(a.seen, row) {
			got = append(got, short)
		}
	}
	slices.Sort(got)
	if !slices.Equal(got, slices.Sorted(slices.Values(want))) || len(rows) != len(a.seen)+len(got) {
		a.t.Fatalf("%d rows became %d; the new ones are %q, want %q", len(a.seen), len(rows), got, want)
	}
	a.seen = rows
	var onCards int64
	const valid = `select cast(coalesce(sum(balance), 0) as bigint) from codes where until = 0`
	must(a.t, a.DB.QueryRow(valid).Scan(&onCards))
	a.has("gift_cards", -onCards)
}

func (a *accountant) has(account string, want int64) {
	a.t.Helper()
	if got := a.Balance(a.t, account, ""); got != want {
		a.t.Errorf("%s has %d, want %d", account, got, want)
	}
}

// cart begins a purchase.
func (a *accountant) cart(p *sale.Purchase) *saletest.Counter {
	a.t.Helper()
	c := &saletest.Counter{World: a.World, Sale: a.NewShop(a.t, http.DefaultTransport), T: a.t, ID: p.ID}
	c.Must(c.Start(a.t.Context(), p))
	return c
}

// seats returns a request for the best seats of an event of its own.
func (a *accountant) seats(id string, quantity int, price int64, settings ...client.Settings) *sale.Purchase {
	a.t.Helper()
	p := saletest.NewPurchase(id)
	p.Event, p.Request.BestAvailable.Quantity = "show-"+id, quantity
	a.PutEvent(a.t, p.Event, price)
	for _, s := range settings {
		err := saletest.PatchEvent(a.t.Context(), a.NewShop(a.t, http.DefaultTransport).Core, p.Event, s)
		must(a.t, err)
	}
	return p
}

// givesCard gives a gift card away.
func (a *accountant) givesCard(amount int64) *codes.Code {
	a.t.Helper()
	list := codes.List{Store: a.DB}
	wanted := &codes.Code{Kind: codes.GiftCard, Batch: "b", Amount: amount, Currency: "CHF"}
	must(a.t, list.MakeMany(a.t.Context(), wanted, 1), list.MakeMany(a.t.Context(), wanted, 1))
	card, err := list.FirstOf(a.t.Context(), wanted.Batch)
	must(a.t, err)
	a.sees(fmt.Sprint("given gifts_given/gift_cards ", amount))
	return card
}

// sellsCard sells a gift card of 50.00.
func (a *accountant) sellsCard() (*saletest.Counter, *codes.Code) {
	a.t.Helper()
	p := &sale.Purchase{ID: "card", Event: saletest.GiftEvent}
	p.Request.Areas = []client.AreaQuantity{{Area: "Parking", Quantity: 1}}
	c := a.cart(p)
	c.Buys()
	cards, err := codes.BoughtBy(a.t.Context(), a.DB, c.ID)
	must(a.t, err)
	a.sees("sale buyers/gift_cards 5000", "payment provider/buyers 5000")
	return c, cards[0]
}

// spends buys a seat for 20.00 with a gift card.
func (a *accountant) spends(card *codes.Code) *saletest.Counter {
	a.t.Helper()
	p := a.seats("seat", 1, 2000)
	p.GiftCard = card.ID
	c := a.cart(p)
	c.Buys()
	a.sees("gift gift_cards/buyers 2000", "sale buyers/tickets 2000 (51)")
	return c
}

// holds lets a cart take all 50.00 of a gift card.
func (a *accountant) holds(card *codes.Code) *saletest.Counter {
	a.t.Helper()
	c := a.cart(saletest.NewPurchase("cart"))
	c.Must(c.PayByGiftCard(c.ID, card.Text, "olga"))
	a.sees("gift gift_cards/buyers 5000")
	return c
}

// entries are stories with their rows. The rate of VAT is 2.6 %, unless they set another.
var entries = map[string]func(*accountant){
	"a code, a gift card and a card": func(a *accountant) {
		p := a.seats("p", 2, 8400, saletest.OrderFee)
		p.GiftCard, p.Code = a.givesCard(5000).ID, a.Code(a.t, "TWENTY", codes.Code{Percent: 20_00})
		a.cart(p).Buys()
		a.sees("sale buyers/tickets 13440 (340)", "sale buyers/fees 350 (9)", "gift gift_cards/buyers 5000",
			"payment provider/buyers 8790")
		a.has("buyers", 0)
	},
	"a return whose refund fails": func(a *accountant) {
		types := client.Settings{TicketTypes: []client.TicketType{{Key: "adult"}, {Key: "child", Price: new(int64(4800))}}}
		p := a.seats("p", 0, 4900, saletest.OrderFee, types)
		p.Request.BestAvailable.Types = map[string]int{"adult": 1, "child": 1}
		c := a.cart(p)
		c.Must(c.Checkout(a.t.Context(), c.ID, saletest.Ann))
		c.Pays(fakestripe.Closed)
		a.sees("sale buyers/tickets 9700 (246)", "sale buyers/fees 350 (9)", "payment provider/buyers 10050")
		c.ReturnsAt(4900)
		a.sees("sale buyers/tickets -4900 (-124)", "refund buyers/provider 4900")
		settleAsFollowed(a.World, a.t, c.ID)
		a.sees()
		c.After(30)
		a.sees("refund buyers/provider -4900")
		a.has("buyers", -4900)
		c.Settles()
		a.sees("bank bank/buyers -4900")
		a.has("buyers", 0)
	},
	"three single returns": func(a *accountant) {
		a.SetVAT(a.t, 810)
		c := a.Invoiced(a.t, "p", a.seats("p", 3, 3500).Event, 3)
		a.sees("sale buyers/tickets 10500 (787)")
		for _, vat := range []string{"(-262)", "(-263)", "(-262)"} {
			c.BeginsReturn()
			a.sees("sale buyers/tickets -3500 " + vat)
		}
	},
	"a charge-back": func(a *accountant) {
		c := a.Counter(a.t).Pays(fakestripe.Disputed)
		a.sees("sale buyers/tickets 10000 (253)", "payment provider/buyers 10000")
		c.After(5)
		a.sees("charge_back buyers/provider 10000", "loss charge_backs/buyers 10000")
		c.IsCancelled()
		a.sees("sale buyers/tickets -10000 (-253)", "loss charge_backs/buyers -10000")
	},
	"too much for an invoice": func(a *accountant) {
		c := a.Invoiced(a.t, "p", shoptest.Event, 2)
		paid := sale.Payment{Purchase: c.ID, Means: sale.Bank, Amount: 12000, Currency: "CHF"}
		c.Must(c.PayInvoice(a.t.Context(), paid, 10000, saletest.ByOlga))
		a.sees("sale buyers/tickets 10000 (253)", "bank bank/buyers 12000")
		a.has("buyers", -2000)
		c.Settles()
		a.sees("waiver buyers/unclaimed 2000")
	},
	"a missing sum is waived": func(a *accountant) {
		c := a.Counter(a.t).Pays(fakestripe.Good)
		c.Bank.RefundByHand(c.Now().Payment, 2000)
		c.After(0).Settles()
		a.sees("sale buyers/tickets 10000 (253)", "payment provider/buyers 10000", "refund buyers/provider 2000",
			"waiver written_off/buyers 2000")
		c.Returns()
		a.sees("sale buyers/tickets -5000 (-126)", "refund buyers/provider 3000", "waiver written_off/buyers -2000")
	},
	"a gift card that was used is cancelled": func(a *accountant) {
		c, card := a.sellsCard()
		a.spends(card)
		c.IsCancelled()
		a.sees("sale buyers/gift_cards -3000", "refund buyers/provider 3000")
	},
	"a cart ends after its gift card was cancelled": func(a *accountant) {
		c, card := a.sellsCard()
		cart := a.holds(card)
		c.IsCancelled().Has("", 0)
		a.sees()
		cart.TriesAgain()
		c.Finish(a.t, c.ID)
		c.Has("", 5000)
		a.sees("gift gift_cards/buyers -5000", "blocked gift_cards/unclaimed 5000", "blocked gift_cards/unclaimed -5000",
			"sale buyers/gift_cards -5000", "refund buyers/provider 5000")
	},
	"a cart ends after the event of its cancelled gift card was deleted": func(a *accountant) {
		c, card := a.sellsCard()
		cart := a.holds(card)
		c.IsCancelled()
		cart.TriesAgain()
		a.End(a.t, a.NewShop(a.t, &saletest.ForgetfulCore{Event: saletest.GiftEvent}), c.ID, jobs.Done)
		c.Has("", 5000)
		a.sees("gift gift_cards/buyers -5000", "blocked gift_cards/unclaimed 5000", "blocked gift_cards/unclaimed -5000",
			"sale buyers/gift_cards -5000", "refund buyers/provider 5000")
	},
	"the fee for gift cards stays a fee when their order is split": func(a *accountant) {
		ctx, p := a.t.Context(), &sale.Purchase{ID: "cards", Event: saletest.GiftEvent}
		err := saletest.PatchEvent(ctx, a.NewShop(a.t, http.DefaultTransport).Core, saletest.GiftEvent, saletest.OrderFee)
		must(a.t, err)
		p.Request.Areas = []client.AreaQuantity{{Area: "Parking", Quantity: 2}}
		c := a.cart(p)
		p = c.Buys()
		a.sees("sale buyers/gift_cards 10000", "sale buyers/fees 350", "payment provider/buyers 10350")
		_, err = c.Core.SplitOrder(ctx, p.Event, p.Hold, client.OrderSplitRequest{Tickets: []string{p.Hold + "-1"}})
		c.Must(err)
		c.IsCancelled()
		a.sees("sale buyers/gift_cards -5000", "refund buyers/provider 5000")
	},
	"a cart ends after its gift card was blocked": func(a *accountant) {
		card := a.givesCard(5000)
		cart := a.holds(card)
		must(a.t, cart.BlockCard(a.t.Context(), card, "", sale.Author{}))
		a.sees()
		cart.TriesAgain()
		a.sees("gift gift_cards/buyers -5000", "blocked gift_cards/unclaimed 5000")
	},
	"a gift card is blocked, gets a new code and is cancelled": func(a *accountant) {
		c, card := a.sellsCard()
		a.spends(card)
		must(a.t, a.EndCode(card.ID), a.EndCode(card.ID))
		a.sees("blocked gift_cards/unclaimed 3000")
		a.Corrects(a.t, c.ID, right)
		a.sees()
		c.IsCancelled()
		a.sees("blocked gift_cards/unclaimed -3000", "sale buyers/gift_cards -3000", "refund buyers/provider 3000")
	},
	"a gift card is used, and blocked": func(a *accountant) {
		_, card := a.sellsCard()
		a.spends(card).Returns()
		a.sees("sale buyers/tickets -2000 (-51)", "gift gift_cards/buyers -2000")
		must(a.t, a.EndCode(card.ID))
		a.sees("blocked gift_cards/unclaimed 5000")
	},
	"a till's evening": func(a *accountant) {
		c, drawer := a.cart(saletest.NewPurchase("p")), sale.Payment{
			ID: "float", Till: "Foyer", Currency: "CHF", Amount: 20000,
		}
		c.Must(c.MoveCash(drawer, ""))
		c.Must(c.CheckoutFor(a.t.Context(), c.Now(), saletest.Ann, saletest.Cash(c.Now()), saletest.ByOlga))
		drawer.ID = "closing"
		c.Must(c.CloseTill(drawer, 29850, 30000))
		a.sees("cash cash/safe 20000", "cash cash/buyers 10000", "sale buyers/tickets 10000 (253)",
			"closing cash/till_differences -150")
		a.has("cash", 29850)
		a.has("safe", -20000)
		a.has("till_differences", 150)
	},
	"an exchange leaves the donation": func(a *accountant) {
		old := a.cart(a.seats("old", 1, 7500))
		must(a.t, shows.Show{Kind: shows.Donation}.Save(a.DB, shoptest.Parking, shows.KindColumn),
			old.SetExtra(a.t.Context(), old.ID, sale.Extra{Event: shoptest.Parking, Area: "Parking", Quantity: 1}))
		old.Buys()
		a.sees("sale buyers/tickets 7500 (190)", "sale buyers/donations 1500", "payment provider/buyers 9000")
		p := a.seats("new", 1, 6000)
		p.Request.Instead = old.ID
		a.cart(p).Buys()
		a.Finish(a.t, old.ID)
		a.sees("sale buyers/tickets 6000 (152)", "payment provider/buyers 6000", "sale buyers/tickets -7500 (-190)",
			"refund buyers/provider 7500")
		a.CheckJournal(a.t, old.ID)
	},
	"passing on, erasing and forgetting": func(a *accountant) {
		c := a.Counter(a.t).Pays(fakestripe.Good)
		a.sees("sale buyers/tickets 10000 (253)", "payment provider/buyers 10000")
		c.Must(takeOver(a.t.Context(), c.Sale, c.Now(), "friend"))
		a.Finish(a.t, c.ID)
		_, err := personaldata.Erase(a.t.Context(), a.DB, "ann@buyer.test", nameindex.HasName)
		must(a.t, err, personaldata.Expire(a.t.Context(), a.DB, time.Now().AddDate(20, 0, 0)))
		c.Must(saletest.Follow(a.t.Context(), c.Sale, c.ID))
		a.End(a.t, a.NewShop(a.t, &saletest.ForgetfulCore{Event: shoptest.Event}), c.ID, jobs.Done)
		a.sees()
	},
	"a return is settled by hand": func(a *accountant) {
		c := a.Counter(a.t).Pays(fakestripe.Good)
		keysReturn := c.SettlesWithoutKeys(c.BeginsReturn)
		a.sees("sale buyers/tickets 10000 (253)", "payment provider/buyers 10000", "sale buyers/tickets -5000 (-126)")
		c.Must(c.SettleCase(a.t.Context(), c.Has("refund_held 5000", 0).FirstCase(),
			saletest.Clerk)) // the keys may never return
		c.Has("", 0)
		a.sees("bank bank/buyers -5000")
		a.has("buyers", 0)
		keysReturn().Has("", 0)
		a.sees()
	},
}

// The shop cannot refund a card whose event was deleted before its cancellation was settled. So it must still pay.
func TestAGiftCardThatIsNotRefundedStaysValid(t *testing.T) {
	a, ctx := &accountant{World: saletest.NewWorld(t), t: t}, t.Context()
	a.SellGiftCards(t)
	c := &saletest.Counter{World: a.World, Sale: a.NewShop(t, http.DefaultTransport), T: t, ID: "cards"}
	c.Must(forGiftCards(ctx, c.Sale, nil, c.ID))
	p := c.Buys()
	cards, err := codes.BoughtBy(ctx, a.DB, c.ID)
	c.Must(err)
	cart := a.cart(a.seats("seat", 1, 2000))
	c.Must(cart.PayByGiftCard(cart.ID, cards[0].Text, "olga"))
	_, err = c.Core.CancelTickets(ctx, p.Event, p.Hold, []string{cards[0].Ticket})
	c.Must(err)
	settleAsFollowed(a.World, t, c.ID)
	c.Must(a.DB.ExecTx(`update tickets set cancelled_at = (select max(cancelled_at) from tickets),
		cancelled_why = (select max(cancelled_why) from tickets) where ticket = $1`, cards[1].Ticket)) // as the copier does
	cart.TriesAgain()
	a.End(t, a.NewShop(t, &saletest.ForgetfulCore{Event: saletest.GiftEvent}), c.ID, jobs.Done)
	c.Has("", 5000).CheckJournal(t, c.ID)
	a.has("gift_cards", -5000)
	if other, err := codes.Find(ctx, a.DB, cards[1].ID); err != nil || other.Until != 0 {
		t.Errorf("the other card is %+v: %v", other, err)
	}
}

func TestTheMoneyOfAStuckPurchaseIsOwedToItsBuyer(t *testing.T) {
	a := &accountant{World: saletest.NewWorld(t), t: t}
	c := a.Counter(t)
	a.Bank.Pay(c.Now().Payment, fakestripe.AtOnce)
	c.Sale = a.NewShop(t, &saletest.ForgetfulCore{Event: shoptest.Event})
	c.TriesAgain()
	c.Has("stuck 10000", 0)
	a.sees("payment provider/buyers 10000")
	first, _ := c.Switches()
	c.TriesAgain()
	a.sees()
	c.Sale.Pay = first
	a.Bank.RefundByHand(c.Now().Payment, 10000)
	c.TriesAgain()
	c.Has("refund_pending 10000", 10000)
	a.sees("refund buyers/provider 10000")
}

func TestTheEntriesOfEachStep(t *testing.T) { checkEntries(t, entries) }

// checkEntries plays stories. Each is also opened anew, as if an earlier version had played it, to the same balances.
func checkEntries(t *testing.T, stories map[string]func(*accountant)) {
	for name, story := range stories {
		t.Run(name, func(t *testing.T) {
			a := &accountant{World: saletest.NewWorld(t), t: t}
			a.SellGiftCards(t)
			a.SetVAT(t, 260)
			story(a)
			want := a.sums()
			a.forgetsPostings()
			a.opens()
			if !slices.Equal(a.sums(), want) {
				t.Errorf("the opening entries add up to %q, want %q", a.sums(), want)
			}
		})
	}
}
