package backoffice

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
)

// The notes beside the button Print.
const (
	printSoon = "Print a gift card within 15 minutes."
	leftOut   = "Print leaves out gift cards whose codes you have not just made."
)

func opensCard(b *e2e.PlainBrowser, code string) {
	b.Open("/staff/gift-cards")
	b.Fill("Code", code)
	b.Press("Show its balance")
}

// replaces gives the open gift card a new code.
func replaces(b *e2e.PlainBrowser) {
	b.Press("Give it a new code")
	b.Press("Give it a new code")
}

func wantPrint(b *e2e.PlainBrowser, order string, want int) {
	b.T.Helper()
	if got, _ := b.ReadWhole(http.MethodGet, b.Shop+order+"/tickets.pdf", nil); got != want {
		b.T.Errorf("printing gets %d, want %d", got, want)
	}
}

func sendsTo(b *e2e.PlainBrowser, order, address string) {
	b.Open(order + "/send")
	b.Fills("To", address, "Why", "asked for it")
	b.Press("Send all tickets")
}

func (h *newHome) logs(texts ...string) {
	h.t.Helper()
	h.PlainBrowser.Open("/staff/security-log")
	h.Reads(texts...)
}

func TestACashierTakesNoImportedCardWithoutATrace(t *testing.T) {
	const code = "X7KQ93MZD4TA"
	h := openNewHome(t)
	h.MovesIn("cards", "Code;Balance\n"+code+";200\n")
	carl := h.SignIn(t, "/staff/gift-cards", h.Key(t, "carl", "box_office"))
	carl.Lacks(code)
	opensCard(carl, code)
	carl.Lacks(code)
	first := carl.At.String()

	replaces(carl)
	successor := e2e.CardCode.FindString(carl.Page)
	opensCard(carl, successor)
	carl.Lacks(successor)
	carl.Reads("Balance CHF 200.00", "Gift card …D4TA replaced", "· carl")

	// A second click still shows the code, but only to its maker.
	again := url.Values{"why": {"lost"}}
	for b, isMaker := range map[*e2e.PlainBrowser]bool{carl: true, h.Olga: false} {
		if _, page := b.ReadWhole(http.MethodPost, first, again); strings.Contains(page, successor) != isMaker {
			t.Errorf("the repeated form, by its maker (%t), shows %s", isMaker, page)
		}
	}

	opensCard(h.Olga, successor)
	h.Olga.Press("Block for fraud")
	h.Olga.Press("Block it")
	h.Olga.Reads("blocked for fraud", "· olga", "· carl")
	h.logs("Gift card …D4TA replaced Balance: CHF 200.00", "Changed by carl", "blocked for fraud", "Changed by olga")
	h.Lacks(successor)
}

func TestOnlyItsMakerPrintsAGiftCard(t *testing.T) {
	h := openNewHome(t)
	h.SellGiftCards(t)
	carl, olga := h.SignIn(t, "/staff/", h.Key(t, "carl", "box_office")), h.Olga
	olga.Open("/staff/events/gifts/sell")
	olga.Enters("1*1")
	olga.Press("Cash")
	olga.Reads(printSoon)
	olga.Press("The order")
	order := olga.At.Path
	olga.Reads(printSoon)
	olga.Lacks(leftOut)
	carl.Open(order)
	carl.Reads(leftOut)
	olga.Lacks(`"/o/`)
	wantPrint(olga, order, http.StatusOK)
	wantPrint(carl, order, http.StatusForbidden)

	_, err := h.DB.Exec(`update codes set created = created - $1`, sale.MaxHandOver.Milliseconds())
	e2e.Succeeds(t, err)
	olga.Open(order)
	olga.Reads(leftOut)
	wantPrint(olga, order, http.StatusForbidden)

	// The order has no address, so its first mail could be the cashier's own.
	sendsTo(carl, order, "carl@buyer.test")
	carl.Reads("The printed cards stop working")
	carl.Press("Yes, send them")
	h.logs("replaced", "Changed by carl")
	h.has(1, "codes where ended_why = 'lost'")
	wantPrint(carl, order, http.StatusOK)
	wantPrint(olga, order, http.StatusForbidden)
}

func TestStaffDoNotReachTheCodeOfACardThatWasBoughtOnline(t *testing.T) {
	h := openNewHome(t)
	h.SellGiftCards(t)
	gina, code := h.BuyGiftCard(t, "gina")
	order, olga := "/staff/orders/"+gina.CartID(), h.Olga
	for _, page := range []string{order, order + "/send", order + "/answers", order + "/buyer", "/staff/orders"} {
		olga.Open(page)
		olga.Lacks(code).Lacks(gina.At.Path)
	}
	wantPrint(olga, order, http.StatusForbidden)

	sendsTo(olga, order, "other@buyer.test")
	opensCard(olga, e2e.CardCode.FindString(h.Mail(t, "other@buyer.test", "Your gift card").Text))
	olga.Reads("replaced, and sent to another address", "· olga")
	h.logs("replaced, and sent to another address", "Changed by olga")
	wantPrint(olga, order, http.StatusForbidden)
}

func TestAnActionOnACustomersCartMakesNobodyItsSeller(t *testing.T) {
	h := openNewHome(t)
	h.SellGiftCards(t)
	gina := h.Wraps(t, url.Values{"where": {"area:Floor"}, "quantity": {"1"}})
	link, order := gina.At.Path, "/staff/orders/"+gina.CartID()
	gina.Send("checkout", e2e.Who("gina"))

	carl := h.SignIn(t, "/staff/", h.Key(t, "carl", "box_office"))
	carl.ReadWhole(http.MethodPost, h.Shop+order+"/answers", url.Values{})
	carl.Open(order)
	carl.Reads("Answers changed", "Not paid yet")
	carl.Lacks(link)

	gina.Send("card", url.Values{"card": {fakestripe.Good}}).Sees("Your tickets")
	wantPrint(carl, order, http.StatusForbidden)
}

func TestOnlyItsMakerSeesTheLinkForPayingAGiftCard(t *testing.T) {
	h := openNewHome(t)
	h.SellGiftCards(t)
	carl, olga := h.SignIn(t, "/staff/", h.Key(t, "carl", "box_office")), h.Olga
	olga.Open("/staff/events/gifts/sell")
	olga.Enters("1*1")
	olga.Press("Pay by link")
	olga.Fill("Name", "Gina")
	olga.Press("Send the link")
	order := olga.At.Path
	link := regexp.MustCompile(`"(/o/[^"]+)"`).FindStringSubmatch(olga.Sees("The customer pays here").Page)[1]

	carl.ReadWhole(http.MethodPost, h.Shop+order+"/answers", url.Values{})
	carl.Open(order)
	carl.Reads("Answers changed", "Not paid yet")
	carl.Lacks(link)

	e2e.NewBuyer(t).Get(h.Shop + link).Pay("gina")
	olga.Open(order)
	olga.Lacks(link)
	wantPrint(olga, order, http.StatusOK)
	wantPrint(carl, order, http.StatusForbidden)
}

func TestAGiftCardOnAWithheldInvoiceIsPrintedWithANewCode(t *testing.T) {
	h := openNewHome(t)
	h.SellGiftCards(t)
	h.PlainBrowser.Open("/staff/account")
	(&e2e.Office{PlainBrowser: h.PlainBrowser}).SavesAccount("CH93 0076 2011 6238 5295 7", "CH")
	olga := h.Olga
	olga.Open("/staff/events/gifts/sell")
	olga.Enters("1*1")
	olga.Press("Invoice")
	olga.FillAddress("Firm", "Way 2", "3000", "Bern", "CH")
	olga.Press("Make the invoice")
	olga.Reads("Once the invoice is paid, open the gift card, give it a new code")
	olga.Press("Yes, I will hand it over")
	var id string
	e2e.Succeeds(t, h.DB.QueryRowContext(t.Context(), `select purchase from purchases`).Scan(&id))
	order := "/staff/orders/" + id
	h.Becomes(t, 1, `select count(*) from codes`)

	_, err := h.DB.Exec(`update codes set created = created - $1`, sale.MaxHandOver.Milliseconds())
	e2e.Succeeds(t, err)
	olga.Open(order)
	olga.Press("Book the payment")
	olga.Reads(leftOut)
	wantPrint(olga, order, http.StatusForbidden)

	olga.Open(regexp.MustCompile(`/staff/gift-cards/[^"]+`).FindString(olga.Page))
	replaces(olga)
	olga.Open(order)
	olga.Lacks(leftOut)
	wantPrint(olga, order, http.StatusOK)
}

func TestAFailedLogEntryHidesNoSuccess(t *testing.T) {
	h := openNewHome(t)
	h.PutEvent(t, "show", nil)
	h.MakeCode("show", "SPRING", "Percent off", "10")
	_, err := h.DB.Exec(`alter table audit_entries rename column proof to broken`)
	e2e.Succeeds(t, err)

	h.Olga.Press("End it now")
	h.Olga.Press("End it now")
	h.Olga.Reads("SPRING has ended.")
}

func TestActionsWithoutAnOrderAreLogged(t *testing.T) {
	h := openNewHome(t)
	h.PutEvent(t, "show", nil)
	h.MakeCode("show", "SPRING", "Percent off", "10")
	h.Olga.Press("End it now")
	h.Olga.Press("End it now")
	h.logs("Box office Promo code SPRING ended", "Changed by olga")

	for _, button := range []string{"Make them members", "End their memberships now"} {
		h.Olga.Open("/staff/members")
		h.Olga.Fills("Email addresses", "mia@club.test", "Until", "1 January 2090, 00:00")
		h.Olga.Press(button)
	}
	h.logs("Memberships set: 1", "Memberships ended: 1", "Changed by olga")
	h.Lacks("mia@")
}
