//go:build browser

package main

import (
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/shoptest"
)

func TestBrowserShowsTheTillAndInvoices(t *testing.T) {
	o := openOffice(t)
	rain := o.invoices("Rain", "25")
	o.uploads(statement("312.50", "Class 4b invoice 1", "4000.00", "Grant for 2027"))
	b := &phoneBrowser{newPhone(t), o.street.shop}
	shows := func(name, text string) {
		t.Helper()
		b.until(`document.querySelector("main")?.textContent.includes("` + text + `")`)
		b.check(name)
	}
	b.open(rain.page.at.Path)
	shows("invoice-buyer", "Please transfer")
	b.signIn("/staff/events/"+shoptest.Event+"/sell", o.key(t, "otto", "box_office"))
	b.fill("How many", "2")
	b.press("Continue")
	b.fill("Tendered", "50")
	shows("till-total", "Nothing is sold yet")
	b.takeCash()
	shows("till-sold", "back")
	for _, page := range [][3]string{
		{"/staff/till", "till-drawer", "In the drawer"},
		{"/staff/bank", "invoice-bank", "Probably for"},
		{"/staff/invoices", "invoice-list", "Not paid yet"},
		{"/staff/orders/" + rain.purchase, "invoice-order", "Still to pay"},
		{"/staff/orders/" + rain.purchase + "/recipient", "invoice-recipient", "never changes"},
	} {
		b.open(page[0])
		shows(page[1], page[2])
	}
}
