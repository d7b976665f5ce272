package main

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// fills fills fields. They are names and values, one after the other.
func (b *plainBrowser) fills(fields ...string) {
	b.t.Helper()
	for pair := range slices.Chunk(fields, 2) {
		b.fill(pair[0], pair[1])
	}
}

func (o *office) setsAccount(fields ...string) {
	o.t.Helper()
	o.open("/staff/account")
	o.fills(fields...)
	o.press("Save the account")
}

// paperSays waits for an invoice, and checks its words.
func (o *office) paperSays(number int64, texts ...string) (paper string) {
	o.t.Helper()
	(&house{db: o.db}).becomes(o.t, 1, `select count(*) from invoices where number = $1`, number)
	m := &ticket.Maker{Sale: &sale.Sale{Store: o.db}, Zone: time.UTC}
	p, err := m.Sale.FindByInvoice(o.t.Context(), number)
	succeeds(o.t, err)
	i, err := m.Invoice(o.t.Context(), p, number)
	succeeds(o.t, err)
	lines := slices.Concat(i.Seller(), i.Recipient(), i.Details(), []string{i.Title()}, i.About())
	for _, group := range append(i.Groups(), ticket.Group{Items: append(i.Totals(), i.Balance()...)}) {
		lines = append(lines, group.Event)
		for _, item := range group.Items {
			lines = append(lines, strings.Join(item.Name, ""), i.Money(item.Amount, i.Currency))
		}
	}
	lines = slices.Concat(lines, []string{i.Exemption(), i.Request()}, i.BankDetails(), []string{i.Account.Footer})
	paper = strings.Join(strings.Fields(strings.Join(lines, " ")), " ")
	for _, text := range texts {
		if !strings.Contains(paper, text) {
			o.t.Errorf("invoice %d does not say %q: %s", number, text, paper)
		}
	}
	return paper
}

func TestAnInvoiceKeepsWhatTheLawAsksFor(t *testing.T) {
	today := shoptest.Today(t)
	o, year := openOfficeIn(t, today.Location()), today.Year()
	o.open("/staff/account")
	o.fills("Country", "uk", "VAT number", "")
	o.pressRefused("Save the account", http.StatusUnprocessableEntity, "“Tax number”")
	o.fills("Tax number", "12/345", "Street and number", "")
	o.pressRefused("Save the account", http.StatusUnprocessableEntity, "“Street and number”")
	o.fills("Street and number", "Quay 1", "Prefix", "{year}")
	o.pressRefused("Save the account", http.StatusUnprocessableEntity, "“Prefix”")
	o.fills("Prefix", "r{year}/", "First number", "458", "Account holder", "Lake Trust", "Footer", "Charity 77",
		"Reason for no VAT", "Exempt in part", "Logo (PNG or JPEG)", "bluehour-wide.png")
	o.press("Save the account")
	first := fmt.Sprintf("R%d/0458", year)
	o.reads("gets the number " + first)

	purchase := o.holdsAt(shoptest.Event, "3")
	o.press("Invoice")
	o.lacks("have no VAT")
	o.fillAddress("Firm Ltd", "Way 2", "BA1", "Bath", "UK")
	o.fills("Second line", "Accounts", "Customer’s VAT number", "GB123", "Customer’s order number", "PO-7",
		"Email", "firm@school.test")
	o.press("Make the invoice")
	o.paperSays(1, "Tax number: 12/345 Firm Ltd Accounts Way 2 BA1 Bath Date of service:", "order number: PO-7",
		"VAT number: GB123", "Invoice "+first, "CHF 12.50 (net CHF 11.56) CHF 37.50", "Total without VAT CHF 34.69",
		"Payee: Lake Trust", "Charity 77")
	mail := o.mail(t, "firm@school.test", "Invoice "+first)
	if name := fmt.Sprintf("invoice-R%d_0458.pdf", year); mail.Files[0].Name != name {
		t.Errorf("the file is %s", mail.Files[0].Name)
	}
	o.find(fmt.Sprintf("r%d/458", year)).reads("Invoice " + first)
	o.open("/staff/reports/invoices")
	o.reads(first)
	o.open("/staff/invoices")
	o.reads("Invoice " + first)
	file := o.file("/invoices/1")
	if !strings.Contains(file, "/DCTDecode") {
		t.Error("the invoice has no logo")
	}

	o.open("/staff/account")
	o.fill("First number", "900")
	o.pressRefused("Save the account", http.StatusUnprocessableEntity, "without a gap")
	old := url.Values{
		"to_name": {"Old"}, "to_postcode": {"1"}, "to_town": {"Bath"}, "to_country": {"GB"}, "to_street": {""},
	}
	o.take(o.http.PostForm(o.street.shop+"/staff/orders/"+purchase+"/recipient", old))
	old.Set("iban", "CH9300762011623852957")
	o.take(o.http.PostForm(o.street.shop+"/staff/account", old))
	o.says("The account is saved", "Lake Trust", "Charity 77", "12/345", "R{year}/", "Remove the picture",
		"Exempt in part", `value="Old"`)
	o.paperSays(2, "It corrects invoice "+first, fmt.Sprintf("invoice R%d/0460 has the same items", year))
	o.paperSays(3, "Old Accounts", "PO-7", "GB123")

	o.setsAccount("Street and number", "Hill 9", "Footer", "New", "Prefix", "", "Remove the picture that is there", "")
	o.open("/staff/invoices")
	if o.file("/invoices/1") != file {
		t.Error("an invoice has changed with the account")
	}

	anna := newBuyer(t).buy(o.street, "anna", "1")
	form := bankBuyer("anna")
	form.Set("to_extra", "")
	anna.send("/invoice", form).sees("valid entry at “Street and number”")
	form.Set("to_street", "Way 1")
	form.Set("to_order_number", strings.Repeat("9", 71))
	anna.send("/invoice", form).sees("“Your order number (optional)” may have 70 characters")
	form.Set("to_order_number", "9")
	anna.send("/invoice", form).sees("Invoice 1<")
	o.paperSays(4, "Your order number: 9", "Paid online CHF -12.50 Still to pay CHF 0.00")
	anna.giveBack(anna.tickets()...)
	o.paperSays(5, "Credit note 2", "We are refunding CHF 12.50 to your original payment method.")
}

func TestAnInvoiceAddsUpWithAGiftCardAndSaysWhyItHasNoVAT(t *testing.T) {
	h := openHouse(t, func(*config) {})
	admin := h.signIn(t, "/staff/", h.key(t, "ada", "box_office", "operator"))
	o := &office{h.street, admin, h.db}
	o.savesAccount("CH93 0076 2011 6238 5295 7", "CH")
	h.sellGiftCards(t)
	h.putEvent(t, "eighty", func(s *client.Settings) { s.Prices["1"], s.Fees, s.TicketTypes = 8000, nil, nil })
	_, code := h.buyGiftCard(t, "gina")
	o.holdsAt("gifts", "1")
	o.press("Invoice")
	o.lacks("have no VAT")
	purchase := o.holdsAt("eighty", "1")
	o.enters(code)
	o.press("Invoice")
	o.sees("These tickets have no VAT")
	o.fillAddress("Firm", "Way 2", "3000", "Bern", "CH")
	o.press("Make the invoice")
	o.press("Yes, I will hand it over")
	o.paperSays(1, "Total CHF 80.00 Paid by gift card CHF -50.00 Still to pay CHF 30.00 Please transfer CHF 30.00")
	o.open("/staff/invoices")
	o.sees("do not say why")

	o.setsAccount("Reason for no VAT", "Exempt by art. 21.")
	o.open("/staff/invoices")
	o.lacks("do not say why")
	o.open("/staff/orders/" + purchase)
	o.press("Book the payment")
	o.refundsOne(purchase)
	o.paperSays(2, "Exempt by art. 21. CHF 50.00 is back on your gift card. You get CHF 30.00 back from the box office.")

	_, err := o.db.Exec(`update invoices set facts = ''`) // as an earlier version has written them
	succeeds(t, err)
	o.paperSays(1, "Total CHF 80.00 Please transfer CHF 30.00", "CHE-123.456.788 MWST Firm")
	o.paperSays(2, "It corrects invoice 1.")
}

func TestAnInvoiceFollowsItsEvent(t *testing.T) {
	today := shoptest.Today(t)
	o := openOfficeIn(t, today.Location())
	h := &house{street: o.street, db: o.db}
	day := func(days int) string { return today.AddDate(0, 0, days).Format("2 January 2006") }
	moveTo := func(days int) {
		begins := today.AddDate(0, 0, days).Add(20 * time.Hour)
		_, err := o.core.PatchEvent(t.Context(), shoptest.Event, client.Settings{StartsAt: &begins})
		succeeds(t, err)
	}
	isDueIn := func(c *class, days int) {
		t.Helper()
		h.becomes(t, today.AddDate(0, 0, days+1).Add(-time.Second).UnixMilli(),
			`select pay_until from purchases where purchase = $1 and step = 'owed' and busy = 0`, c.purchase)
	}
	moveTo(30)
	c := o.invoices("Rain", "2")
	isDueIn(c, 14)
	moveTo(10)
	isDueIn(c, 7)
	o.mailSays(c, "Reminder for invoice 1", "due on another day", day(7))
	c.mail = "office@school.test" // the invoice goes out again
	c.page.take(c.page.http.PostForm(c.page.at.String()+"/address", url.Values{"mail": {c.mail}}))
	o.mailSays(c, "Invoice 1", "by "+day(7))

	o.open("/staff/orders/" + c.purchase)
	twice := o.tab(o.street, "/staff/orders/"+c.purchase)
	for _, b := range []*plainBrowser{o.plainBrowser, twice} {
		b.press("Give more time")
		b.reads("now due on " + day(9))
	}
	o.pressRefused("Give more time", http.StatusUnprocessableEntity, "too near")

	moveTo(60)
	isDueIn(c, 14)
	o.open("/staff/orders/" + c.purchase + "/recipient")
	o.fill("Name on the invoice", "Schule Moos")
	newBuyer(t).get(o.street.shop + "/e/" + shoptest.Event) // the shop caches the event
	moveTo(90)
	o.press("Make the new invoice")
	o.paperSays(1, "Date of service: "+day(30), "by "+day(14))
	if paper := o.paperSays(3, "Date of service: "+day(90)); strings.Contains(paper, day(30)) {
		t.Errorf("a later invoice has the old date: %s", paper)
	}

	makeCode(t, o.db, &codes.Code{Kind: codes.Plain, Name: "SCHOOLS", Bank: true})
	ben := newBuyer(t).choose(o.street, "1").redeem("schools")
	cart := ben.sees("Pay by bank transfer").at.Path
	moveTo(1)
	ben.send("Order on invoice", bankBuyer("ben")).sees("cannot be paid by bank transfer")
	ben.get(o.street.shop + cart).lacks("Pay by bank transfer")
}

func TestAVATNumberThatCannotBeRightIsSavedWithAWarning(t *testing.T) {
	o := openOffice(t)
	const warning = "does not have the form"
	o.lacks(warning)
	o.setsAccount("Country", "DE", "VAT number", "DE12")
	o.reads("The account is saved", warning)
	o.setsAccount("VAT number", "DE 136 695 976")
	o.lacks(warning)
}
