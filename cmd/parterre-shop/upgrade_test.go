package main

import (
	"flag"
	"net/http"
	"net/url"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/parterre/parterre/bench/process"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/poll"
)

var oldNode = flag.String("old", "", "the parterre of release 0.3.0, beside which its parterre-shop lies")

// The real shop of 0.3.0 is killed while it has a cart, a payment page, an exchange and an order, each with two fees.
// Today's shop ends them with the sums that their buyers saw.
func TestAnUpgradeEndsWhatWasUnderWay(t *testing.T) {
	if *oldNode == "" {
		t.Skip("make upgrade runs it")
	}
	node := shoptest.StartNode(t)
	for event, fee := range map[string]int64{shoptest.Event: 350, shoptest.Parking: 100} {
		fees := client.Settings{Fees: []client.Fee{{Key: "booking", Per: "order", Amount: fee}}}
		_, err := plainClient(t, node).PatchEvent(t.Context(), event, fees)
		succeeds(t, err)
	}
	var cart, paying, swapping, swapped, order *buyer
	s := openAt(t, node, func(c *config) {
		newStoredShop(t, t.TempDir()).use(c) // empty
		old, stop := startOldShop(t, c)
		defer stop()
		parks := func() *buyer {
			return old.chooses(newBuyer(t), "/e/"+shoptest.Event).send(">Add<", url.Values{"quantity": {"1"}}).
				sees(francs("119.50"))
		}
		pay := func(b *buyer) *buyer {
			return b.send("card", url.Values{"card": {fakestripe.Good}}).sees("Your tickets")
		}
		cart, paying = parks(), parks().send("checkout", who("paul"))
		order, swapped = pay(parks().send("checkout", who("olga"))), pay(parks().send("checkout", who("sam")))
		swapping = old.chooses(newBuyer(t), "/e/"+shoptest.Event+"?instead="+swapped.at.Path).send("checkout", who("sam"))
		paying.goToPayment()
		swapping.goToPayment()
	})
	has := func(id string, captured, refunded int64) {
		t.Helper()
		(&house{db: s.openBooks(t)}).becomes(t, 1, `select count(*) from purchases
			where purchase = $1 and step = 'done' and captured = $2 and refunded = $3`, id, captured, refunded)
		if money := s.bank.Books()[id]; money.Captured != captured || money.Refunded != refunded {
			t.Errorf("the bank has %+v, want %d less %d", money, captured, refunded)
		}
	}
	has(cart.get(s.shop+cart.at.Path).says("Pay "+francs("119.50")).pay("carl").cartID(), 11950, 0)
	for b, total := range map[*buyer]int64{paying: 11950, swapping: 10350} {
		has(b.send("card", url.Values{"card": {fakestripe.Good}}).sees("Your tickets").cartID(), total, 0)
	}
	has(swapped.cartID(), 11950, 10350) // the car park stays
	tickets := order.get(s.shop + order.at.Path).tickets()
	has(order.giveBack(tickets[2]).cartID(), 11950, 1600)
	has(order.giveBack(tickets[:2]...).cartID(), 11950, 11950)
}

// oldShop is the address of a released shop.
type oldShop string

func (s oldShop) chooses(b *buyer, path string) *buyer {
	b.t.Helper()
	return b.get(string(s)+path).send("quantity", url.Values{"quantity": {"2"}}).sees("/checkout")
}

// startOldShop starts the released shop on the database and the keys of a shop that is yet to start. Its buyers come
// back from paying to that shop once stop was called.
func startOldShop(t *testing.T, c *config) (_ oldShop, stop func()) {
	address, err := process.FreeAddress()
	succeeds(t, err)
	isStopped := &atomic.Bool{}
	front := proxy(t, "http://"+address, func(w http.ResponseWriter, r *http.Request) bool {
		if isStopped.Load() {
			http.Redirect(w, r, c.url+r.URL.RequestURI(), http.StatusSeeOther)
		}
		return isStopped.Load()
	})
	shop, err := process.Launch(process.Command{
		Name: "old shop", Path: filepath.Join(filepath.Dir(*oldNode), "parterre-shop"),
		Args: []string{
			"serve", "--http", address, "--url", front, "--endpoints", strings.Join(c.endpoints, ","), "--returns", "1h",
			"--database", c.database, "--keys", c.keys, "--stripe", c.provider.(*stripe.Client).URL,
		},
		Env: []string{stripe.KeyVariable + "=sk_test", stripe.WebhookVariable + "=whsec_test", mailVariable + "=" + c.mailServer},
		Log: func(_, line string) { t.Log(line) },
	})
	succeeds(t, err)
	t.Cleanup(shop.Kill)
	poll.Until(t, func() error {
		answer, err := http.Get("http://" + address)
		if err == nil {
			succeeds(t, answer.Body.Close())
		}
		return err
	})
	return oldShop(front), func() { shop.Kill(); isStopped.Store(true) }
}
