package main

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

// payBy checks out, pays with the given test card, and follows the payment page's redirect.
func (b *buyer) payBy(name, how string) *buyer {
	b.t.Helper()
	b.send("checkout", who(name)).goToPayment()
	return b.send("card", url.Values{"card": {how}})
}

func TestAFailedRefundReachesStaffAndBuyer(t *testing.T) {
	metrics := &exporter{}
	s := openAt(t, shoptest.StartNode(t), func(c *config) { c.exporter = metrics })
	anna := newBuyer(t).choose(s, "2").payBy("anna", fakestripe.Closed).sees("Your tickets")
	anna.send("Return for a refund", url.Values{"ticket": anna.tickets()[:1]}).sees("50.00 to your original")
	s.bank.Pass(3)
	const owed = "We still owe you CHF\u00a050.00"
	if anna.sees(owed); strings.Contains(anna.page, "We are refunding") {
		t.Errorf("the page still promises the refund: %s", anna.page)
	}
	if m := s.mail(t, "anna@buyer.test", "Your refund did not go through"); !strings.Contains(m.Text, owed) {
		t.Error(m.Text)
	}
	scraped := httptest.NewRecorder()
	metrics.handler().ServeHTTP(scraped, httptest.NewRequest("GET", "/metrics", nil))
	if !strings.Contains(scraped.Body.String(), `parterre_shop_money_cases{kind="refund_failed",shop="127.0.0.1"} 1`) {
		t.Error(scraped.Body)
	}

	olga := s.signIn(t, "/staff/reports/refunds", s.key(t, "olga", "box_office"))
	olga.sees("still owed to customers today: CHF\u00a050.00")
	olga.open("/staff/reports/comparison")
	olga.sees("These do not agree: 1.").sees("still owed to customers today")
	olga.press("Finance (1)")
	olga.sees("Refunds that failed (1)").sees("anna@buyer.test").sees("expired or canceled card")
	olga.fill("Note", "Transferred on Monday")
	olga.press("The customer has the money")
	olga.sees("Nothing needs you")
	olga.open("/staff/reports/comparison")
	olga.sees("agree to the cent")
	anna.sees("The box office has refunded CHF\u00a050.00 to you directly")
}

func TestARefundWaitsForStaffWhoHaveSettledThePurchaseByHand(t *testing.T) {
	s := open(t)
	anna := newBuyer(t).buy(s, "anna", "2")
	purchase, _, _ := strings.Cut(strings.TrimPrefix(anna.at.Path, "/o/"), ".")
	err := s.openBooks(t).ExecTx(`insert into money_cases
		(id, kind, purchase, event, payment, amount, currency, detail, since, settled_at)
		values ($1, 'stuck', $2, $3, '', 10000, 'CHF', '', 1, 2)`, purchase+"/stuck/", purchase, shoptest.Event)
	succeeds(t, err)
	olga := s.signIn(t, "/staff/", s.key(t, "olga", "box_office"))
	olga.refundsOne(purchase)
	olga.says("the money has not gone back")
	olga.open("/staff/money")
	olga.says("Refunds that wait for your decision (1)", "anna@buyer.test", "50.00")
	olga.press("Try again")
	olga.sees("Nothing needs you")
	anna.sees("50.00 to your original")
}

func TestAChargeBackComesByWebhook(t *testing.T) {
	s := open(t)
	newBuyer(t).choose(s, "1").payBy("ben", fakestripe.Disputed).sees("Your tickets")
	s.bank.Pass(5)
	olga := s.signIn(t, moneyPage, s.key(t, "olga", "box_office"))
	olga.sees("Disputed payments (1)")
	olga.press("ben")
	olga.sees("Taken back by the bank: CHF\u00a050.00")
	olga.open("/staff/reports/settlement")
	olga.sees("banks as of today: CHF\u00a050.00")

	for _, key := range []string{s.key(t, "rita", "reader"), s.keyFor(t, "tom", []string{"other:*"}, "box_office")} {
		other := s.signIn(t, "/staff/reports/", key)
		shown := other.status(other.http.Get(s.shop + moneyPage))
		sent := other.status(other.http.PostForm(s.shop+moneyPage, nil))
		if shown != http.StatusForbidden || sent != http.StatusForbidden || strings.Contains(other.page, "Finance (") {
			t.Errorf("%d and %d after %s", shown, sent, other.page)
		}
		if till := other.status(other.http.Get(s.shop + "/staff/till")); till != http.StatusForbidden {
			t.Errorf("the till answers %d", till)
		}
	}
}

const moneyPage = "/staff/money"

func TestABuyerReadsThatTheMoneyIsOnItsWay(t *testing.T) {
	s := open(t)
	carl := newBuyer(t).choose(s, "1").payBy("carl", fakestripe.Slow).sees("Please do not pay again").sees("reservation lasts until")
	dora := newBuyer(t).choose(s, "1").payBy("dora", fakestripe.Bounced).sees("Please do not pay again")
	s.bank.Pass(1)
	carl.sees("Your tickets")
	dora.sees("Your bank did not complete the payment").sees("You have not been charged")
	s.mail(t, "dora@buyer.test", "Your payment did not go through")
}
