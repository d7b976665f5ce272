package backoffice

import (
	"errors"
	"net/http"
	"path"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
)

// importsOrder imports one order, opens its page, and returns its purchase.
func (h *newHome) importsOrder() string {
	h.MovesIn("tickets", ticketHeading+"1;1.3.2090 19:30;1;1;33.33;paid;old/0001;Anna Amsel\n")
	return path.Base(h.Find("Amsel").At.Path)
}

func TestAnImportedOrderGetsNoSecondReceiptOrInvoice(t *testing.T) {
	h := openNewHome(t)
	id, b := h.importsOrder(), h.PlainBrowser
	b.Lacks("Make an invoice")
	b.Press("As the customer sees it")
	b.Sees(`class="ticket"`).Lacks("receipt.pdf")
	if got := b.Status(b.HTTP.Get(b.Shop + b.At.Path + "/receipt.pdf")); got != http.StatusNotFound {
		t.Errorf("the receipt has the status %d", got)
	}
	shop := h.SellingAlone(h.DB, h.UsualChoices(nil)).Sale
	p, err := shop.Find(t.Context(), id)
	e2e.Succeeds(t, err)
	if err := shop.AskForInvoice(t.Context(), p, saletest.School); !errors.Is(err, sale.ErrNoInvoice) {
		t.Errorf("asking for an invoice gives %v", err)
	}
}

func TestAnImportThatIsTakenBackLeavesTheListOfOrders(t *testing.T) {
	h := openNewHome(t)
	h.importsOrder()
	h.TakesImportBack()
	again := h.importsOrder()
	h.AwaitCopy(t, "a")
	lists(h.PlainBrowser, "", again)
	lists(h.PlainBrowser, "date=a", again)
}
