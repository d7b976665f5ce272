package backoffice

import (
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/internal/testing/poll"
)

const iban = "CH93 0076 2011 6238 5295 7"

func accountLink(t *testing.T, mail string) *url.URL {
	t.Helper()
	link, err := url.Parse(regexp.MustCompile(`http\S+/account\?key=[\w.-]+`).FindString(mail))
	if err != nil || link.Host == "" {
		t.Fatal(mail, err)
	}
	return link
}

func TestAnOldPayPalPaymentGoesBackByBankTransfer(t *testing.T) {
	h := e2e.OpenHouse(t, func(*app.Config) {})
	h.PutEvent(t, "gig", nil)
	anna := h.Cart(e2e.NewBuyer(t), "gig", "adult", "2").PayBy("anna", fakestripe.OldPayPal).Sees("Your tickets")
	order, id := anna.At.String(), anna.CartID()
	anna.Get(order + "/account").Says("Your tickets").Lacks("/account")
	anna.Get(order + "/return?ticket=" + anna.Tickets()[0]).Says("back by bank transfer, since your payment is too old")
	h.Olga.AsksToRefundOne(id)
	h.Olga.Says("Back by bank transfer", "paid too long ago").Lacks("Back to the payment method")
	h.Olga.Agrees("Ill")
	h.Olga.Sees("Still owed to the customer").Says("Paid with PayPal")
	h.Olga.Says("Refunds to this method ended on", ": refund that is still owed").Lacks("this method until")
	keyed := accountLink(t, h.Mail(t, "anna@buyer.test", "We need a bank account").Text)
	h.Olga.Open("/staff/events/gig/cancel")
	h.Olga.Says("(1 order) were paid too long ago").Lacks("refunded automatically")

	typed := func(holder, iban string) url.Values {
		return url.Values{"holder": {holder}, "iban": {iban}, "key": {keyed.Query().Get("key")}}
	}
	for why, wrong := range map[string]url.Values{
		"holder’s name":    typed(" ", iban),
		"not a valid IBAN": typed("Anna", "CH93 0076 2011 6238 5295 8"),
		"is a QR-IBAN":     typed("Anna", "CH44 3199 9123 0008 8901 2"),
	} {
		anna.IsRefused(order+"/account", wrong, http.StatusUnprocessableEntity, why)
	}
	anna.Get(order).Sees("Bank account for your refund")
	anna.Get(keyed.String()).Send("iban", typed("Mistake", "de89370400440532013000")).Says("ending in 3000")
	h.Mail(t, "anna@buyer.test", "We have the bank account")
	h.Olga.Open("/staff/money")
	h.Olga.Press("Remove the bank account")
	anna.Get(keyed.String()).Send("iban", typed("=Anna <Graf>", iban)).Says("ending in 2957").Lacks("0076")
	h.Olga.Get("/staff/orders/" + id).Says(iban)
	for _, row := range []string{"'=Anna <Graf>,CH9300762011623852957,", "'=Anna <Graf>,,"} { // only one list pays it
		h.Olga.Open("/staff/money")
		h.Olga.Press("Download the list of transfers")
		h.Olga.Says(row, "CH9300762011623852957")
	}
	h.Olga.Open("/staff/money")
	h.Olga.Says("Refunds of old payments (1)", iban, "Anna &lt;Graf&gt;", "from an earlier list")
	h.Olga.Fill("Note", "Transferred on Monday")
	h.Olga.Press("The customer has the money")
	anna.Get(order).Sees("The box office has refunded").Lacks("/account")
	h.BooksAgree()

	ben := h.Cart(e2e.NewBuyer(t), "gig", "adult", "1").PayBy("ben", fakestripe.OldPayPal).Sees("Your tickets")
	h.Olga.ReloadsUntil("/staff/events/gig/cancel", "(2 orders) were paid too long ago")
	h.Olga.CancelsForGood()
	h.Mail(t, "ben@buyer.test", "We need a bank account")
	ben.Sees("Bank account for your refund").Lacks("We are refunding")
}

func TestAnAccountFromBeforeTheStartIsNotPaidUnasked(t *testing.T) {
	h := e2e.OpenHouse(t, func(*app.Config) {})
	h.PutEvent(t, "gig", nil)
	anna := h.Cart(e2e.NewBuyer(t), "gig", "adult", "2").PayBy("anna", fakestripe.OldPayPal).Sees("Your tickets")
	h.Olga.AsksToRefundOne(anna.CartID())
	h.Olga.Agrees("Ill")
	link := accountLink(t, h.Mail(t, "anna@buyer.test", "We need a bank account").Text)
	anna.Get(link.String()).Send("iban", url.Values{"holder": {"Anna"}, "iban": {iban}})
	e2e.Succeeds(t, h.DB.ExecTx(`update refund_accounts set created = created - 3600000`))
	h.Olga.Open("/staff/money")
	h.Olga.Press("Download the list of transfers")
	h.Olga.Says(",Anna,,", "If a backup was restored", ",,CH9300762011623852957")
}

func TestAForwardedLinkDoesNotRedirectARefund(t *testing.T) {
	h := e2e.OpenHouse(t, func(*app.Config) {})
	h.PutEvent(t, "gig", nil)
	anna := h.Cart(e2e.NewBuyer(t), "gig", "adult", "2").PayBy("anna", fakestripe.OldPayPal).Sees("Your tickets")
	order := anna.At.String()
	h.Olga.AsksToRefundOne(anna.CartID())
	h.Olga.Agrees("Ill")
	h.Mail(t, "anna@buyer.test", "We need a bank account")

	ben, own := e2e.NewBuyer(t), url.Values{"holder": {"Anna"}, "iban": {iban}}
	ben.Get(order + "/account").Lacks(`name="iban"`)
	ben.Send("Send me the link again", own).Says("The link goes to the order’s email address")
	h.Olga.Get("/staff/money").Lacks(iban)

	ben.Get(order).Send("/address", url.Values{"mail": {"ben@buyer.test"}})
	corrected := regexp.MustCompile(`http\S+/o/[\w.-]+`).FindString(h.Mail(t, "ben@buyer.test", "Your ticket").Text)
	ben.Get(corrected+"/account").Send("Send me the link again", url.Values{})
	ben.Get(accountLink(t, h.Mail(t, "ben@buyer.test", "We need a bank account").Text).String()).Send("iban", own)
	h.Olga.Open("/staff/money")
	h.Olga.Says(iban, "Ask for proof of the payment")
	h.Olga.Press("Download the list of transfers")
	h.Olga.Says(",Anna,,", "Ask for proof of the payment")
	h.Olga.Get("/staff/orders/"+anna.CartID()).Says("Ask for proof of the payment", "from an earlier list")
}

func TestALimitTakesMethodsOffThePaymentPage(t *testing.T) {
	h := e2e.OpenHouse(t, func(*app.Config) {})
	h.PutEvent(t, "gig", nil)
	paymentPage := func(name string) *e2e.Buyer {
		b := h.Cart(e2e.NewBuyer(t), "gig", "adult", "1").Send("checkout", e2e.Who(name))
		b.GoToPayment()
		return b
	}
	anna := paymentPage("anna").Says("Pay with PayPal", "Pay with Link", "Pay with TWINT")
	h.SetsAgainstTouts("gig", e2e.PersonField, "4")
	tries := 0
	poll.For(t, "the cached limit to be read again", func() bool {
		tries++
		return !strings.Contains(paymentPage(fmt.Sprint("early", tries)).Page, "Pay with Link")
	}, poll.Every(100*time.Millisecond))
	paymentPage("ben").Says("Pay with PayPal", "Pay with TWINT").Lacks("Pay with Link")
	anna.Send("card", url.Values{"card": {fakestripe.Link}}).Sees("without Link").Says("You have not been charged")
	h.SetsAgainstTouts("gig", "Only payment methods that identify the payer", "yes")
	paymentPage("cleo").Says("Pay with PayPal").Lacks("Pay with TWINT")
}
