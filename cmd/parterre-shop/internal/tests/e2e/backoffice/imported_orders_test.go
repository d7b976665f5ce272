package backoffice

import (
	"errors"
	"net/http"
	"net/url"
	"path"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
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

func TestAnImportThatIsTakenBackIsNoRefundAndNoBuyer(t *testing.T) {
	h := openHomeWithSeason(t, shoptest.StartNode(t))
	h.MovesIn("tickets", "Order;Name;Date;Subscription;Seat;Price\n1;Anna;;Spring;A-1-1;900.00\n2;Ben;1.4.2090;;A-1-1;700.00\n")
	h.TakesImportBack()
	h.importsOrder()
	h.Becomes(t, 5+4, `select coalesce(sum(tickets_sold + tickets_returned), 0) from sales_totals`)
	for report, total := range map[string]string{
		"sales":      "CHF 33.33 1 CHF 33.33 CHF 0.00 0 CHF 0.00",
		"settlement": "Total 1 CHF 33.33 CHF 0.00 CHF 0.00 CHF 33.33 CHF 33.33",
	} {
		h.Open("/staff/reports/" + report)
		h.Reads(total)
	}
	for _, report := range []string{"refunds", "giving-up"} {
		h.Open("/staff/reports/" + report)
		h.PlainBrowser.Lacks("<td")
	}
}

func TestOnlyStaffMakeAnInvoiceAfterAnImportedTicketIsExchanged(t *testing.T) {
	h := openNewHome(t)
	h.SavesAccount("CH93 0076 2011 6238 5295 7", "CH")
	h.PutEvent(t, "equal", func(s *client.Settings) { s.Prices["1"], s.Fees = 3333, nil })
	h.importsOrder()
	b := h.PlainBrowser
	for range 2 {
		b.ExchangesFirstDate()
		query := b.At.Query()
		query.Set("date", "equal")
		b.Open("/staff/sell?" + query.Encode())
		b.Enters("1")
		b.Fill("Why", "Away that day")
		b.Press("Cash")
		b.AwaitsSale("Paid")
		id := b.TillState("last")
		b.Open("/staff/orders/" + id)
		b.Press("As the customer sees it")
		b.Sees(`class="ticket"`).Lacks(`name="to_name"`)
		to := url.Values{"to_name": {"Muster AG"}, "to_postcode": {"8000"}, "to_town": {"Zürich"}, "to_country": {"CH"}}
		if got := b.Status(b.HTTP.PostForm(b.Shop+b.At.Path+"/invoice", to)); got != http.StatusNotFound {
			t.Errorf("asking for an invoice has the status %d", got)
		}
		b.Open("/staff/orders/" + id)
	}
	b.Press("Make an invoice")
	b.Reads("These tickets replace imported tickets", "Make the invoice")
}
