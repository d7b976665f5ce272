//go:build browser

package browser

import (
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

func TestBrowserShowsTheTillAndInvoices(t *testing.T) {
	o := e2e.OpenOffice(t)
	rain := o.Invoices("Rain", "25")
	o.Uploads(e2e.Statement("312.50", "Class 4b invoice 1", "4000.00", "Grant for 2027"))
	rows := o.Link("/staff/bank/rows")
	b := &phoneBrowser{newPhone(t), o.Street.Shop}
	shows := func(name, text string) {
		t.Helper()
		b.until(`document.querySelector("main")?.textContent.includes("` + text + `")`)
		b.check(name)
	}
	b.Open(rain.Page.At.Path)
	shows("invoice-buyer", "Please transfer")
	b.Open(rain.Page.At.Path + "/invoices/1/page")
	shows("invoice-buyer-page", "Description")
	b.signIn("/staff/events/"+shoptest.Event+"/sell", o.Key(t, "otto", "box_office"))
	b.enters("2*1")
	shows("till-phone", "2 tickets")
	b.takeCash()
	for _, page := range [][3]string{
		{"/staff/till", "till-drawer", "In the drawer"},
		{"/staff/bank", "invoice-bank", "Probably for"},
		{"/staff/invoices", "invoice-list", "Not paid yet"},
		{"/staff/invoices/1/page", "invoice-page", "Please transfer"},
		{"/staff/orders/" + rain.Purchase, "invoice-order", "Still to pay"},
		{"/staff/orders/" + rain.Purchase + "/recipient", "invoice-recipient", "never changes"},
	} {
		b.Open(page[0])
		shows(page[1], page[2])
	}
	for _, width := range []int64{390, 1280} {
		b.do(chromedp.EmulateViewport(width, 844))
		for name, path := range map[string]string{
			"journal": "/staff/reports/journal", "balances": "/staff/reports/balances", "bank-rows": rows,
		} {
			b.Open(path)
			b.check(fmt.Sprint("books-", name, "-", width))
			b.until(`(table => table.scrollWidth <= table.clientWidth)(document.querySelector(".scroll"))`)
		}
	}
}
