//go:build browser

package main

import (
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

func TestBrowserShowsTheTillAndInvoices(t *testing.T) {
	o := openOffice(t)
	rain := o.invoices("Rain", "25")
	o.uploads(statement("312.50", "Class 4b invoice 1", "4000.00", "Grant for 2027"))
	rows := o.link("/staff/bank/rows")
	b := &phoneBrowser{newPhone(t), o.street.shop}
	shows := func(name, text string) {
		t.Helper()
		b.until(`document.querySelector("main")?.textContent.includes("` + text + `")`)
		b.check(name)
	}
	b.open(rain.page.at.Path)
	shows("invoice-buyer", "Please transfer")
	b.open(rain.page.at.Path + "/invoices/1/page")
	shows("invoice-buyer-page", "Description")
	b.signIn("/staff/events/"+shoptest.Event+"/sell", o.key(t, "otto", "box_office"))
	b.enters("2*1")
	shows("till-phone", "2 tickets")
	b.takeCash()
	for _, page := range [][3]string{
		{"/staff/till", "till-drawer", "In the drawer"},
		{"/staff/bank", "invoice-bank", "Probably for"},
		{"/staff/invoices", "invoice-list", "Not paid yet"},
		{"/staff/invoices/1/page", "invoice-page", "Please transfer"},
		{"/staff/orders/" + rain.purchase, "invoice-order", "Still to pay"},
		{"/staff/orders/" + rain.purchase + "/recipient", "invoice-recipient", "never changes"},
	} {
		b.open(page[0])
		shows(page[1], page[2])
	}
	for _, width := range []int64{390, 1280} {
		b.do(chromedp.EmulateViewport(width, 844))
		for name, path := range map[string]string{
			"journal": "/staff/reports/journal", "balances": "/staff/reports/balances", "bank-rows": rows,
		} {
			b.open(path)
			b.check(fmt.Sprint("books-", name, "-", width))
			b.until(`(table => table.scrollWidth <= table.clientWidth)(document.querySelector(".scroll"))`)
		}
	}
}
