package sale_test

import (
	"net/http"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/payouts"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
)

func TestTheAccountProviderHasWhatTheProviderHolds(t *testing.T) {
	w := saletest.NewWorld(t)
	w.Bank.Fees = fakestripe.Fees{Rate: 290, Fixed: 30, Dispute: 2000, DisputeBack: 1500}
	a := &accountant{World: w, t: t}
	importer := &payouts.Importer{Store: w.DB, Providers: w.NewShop(t, http.DefaultTransport).Providers()}
	holds := func(want int64) {
		t.Helper()
		must(t, importer.Import(t.Context()))
		balance, err := importer.Balance(t.Context())
		a.has("provider", want)
		if err != nil || balance["CHF"] != want {
			t.Fatalf("the provider holds %v, want %d: %v", balance, want, err)
		}
	}
	first := w.Counter(t).Pays(fakestripe.Good) // it takes 100.00, and keeps 3.20
	w.Bank.SetBalance(0)
	holds(0)
	holds(0)
	a.has("provider_fees", 320)
	a.has("payouts", 9680)

	first.Returns() // the refund waits, and the next payment covers it
	holds(0)
	closed := w.Counter(t).Pays(fakestripe.Closed)
	first.After(0)
	holds(4680)
	w.Bank.Add(fakestripe.Transaction{Type: "payout_failure", Category: "payout_reversal", Currency: "chf", Amount: 9680})
	closed.Returns()
	holds(9360)
	closed.After(3) // its refund fails
	holds(14360)

	disputed := w.Counter(t).Pays(fakestripe.Disputed).After(5)
	holds(12040)
	w.Bank.Decide(disputed.Now().Payment, true)
	disputed.After(0)
	holds(23540)
	a.has("provider_fees", 3*320+500)
	a.has("payouts", 0)
	a.has("provider_other", 0)
}

func TestPaymentsOfOthersOnTheAccountAreNotTheShopsFees(t *testing.T) {
	w := saletest.NewWorld(t)
	w.Bank.Fees = fakestripe.Fees{Rate: 290, Fixed: 30, Dispute: 2000}
	a, ctx := &accountant{World: w, t: t}, t.Context()
	importer := &payouts.Importer{Store: w.DB, Providers: w.NewShop(t, http.DefaultTransport).Providers()}
	// otherTakes lets another shop take 100.00, or a page that names no purchase.
	otherTakes := func(purchase string) string {
		p, err := importer.Providers[0].Open(ctx, "other/"+purchase, &pay.Order{
			About: pay.About{Purchase: purchase}, Title: "Gala", Currency: "CHF", Amount: 10000, Return: "https://other.test",
		})
		must(t, err)
		if !w.Bank.Pay(p.ID, fakestripe.AtOnce) {
			t.Fatal("it cannot be paid")
		}
		return p.ID
	}
	own := w.Counter(t).Pays(fakestripe.Good)
	w.Bank.RefundByHand(otherTakes("theirs"), 3000)
	otherTakes("")
	w.Bank.RefundByHand(own.Now().Payment, 1000)
	own.After(0)
	w.Bank.SetBalance(500)
	for range 2 {
		must(t, importer.Import(ctx))
		a.has("provider", 500)
		a.has("provider_fees", 320)
		a.has("provider_other", -(2*9680 - 3000))
		a.has("payouts", 3*9680-4000-500)
	}
}
