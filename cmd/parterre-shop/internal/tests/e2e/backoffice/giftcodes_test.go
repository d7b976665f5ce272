package backoffice

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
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
	olga.Press("The order")
	order := olga.At.Path
	olga.Lacks(`"/o/`)
	wantPrint(olga, order, http.StatusOK)
	wantPrint(carl, order, http.StatusForbidden)

	_, err := h.DB.Exec(`update codes set created = created - $1`, sale.MaxHandOver.Milliseconds())
	e2e.Succeeds(t, err)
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

func TestActionsWithoutAnOrderAreLogged(t *testing.T) {
	h := openNewHome(t)
	h.PutEvent(t, "show", nil)
	h.MakeCode("show", "SPRING", "Percent off", "10")
	h.Olga.Press("End it now")
	h.Olga.Press("End it now")
	h.logs("Box office Promo code SPRING ended", "Changed by olga")
}
