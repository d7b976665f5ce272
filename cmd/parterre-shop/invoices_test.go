package main

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"mime/multipart"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/pauses"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/internal/poll"
)

// office is a shop that writes invoices, with places at 12.50 and VAT of 8.1 %.
type office struct {
	*street
	*plainBrowser
	db *store.Store
}

func openOffice(t *testing.T) *office { return openOfficeIn(t, time.UTC) }

func openOfficeIn(t *testing.T, zone *time.Location) *office {
	s := openAt(t, shoptest.StartNode(t), func(c *config) {
		c.zone = zone
		c.pauses.EventCache = pauses.Usual().EventCache // an invoice must not have a cached date
	})
	s.setPrice(t, 1250)
	o := &office{street: s, db: s.openBooks(t)}
	vat := shows.Rates{"": 810}
	if err := (shows.Tables{Store: o.db}).SaveLayout(&shows.Layout{}, shows.All, vat); err != nil {
		t.Fatal(err)
	}
	o.plainBrowser = s.signIn(t, "/staff/account", s.key(t, "olga", "box_office", "planner", "gate", "operator"))
	o.savesAccount("CH93 0076 2011 6238 5295 7", "CH")
	return o
}

func (b *plainBrowser) fillAddress(name, street, postcode, town, country string) {
	b.t.Helper()
	for field, value := range map[string]string{
		"Name on the invoice": name, "Street and number": street, "Postcode": postcode, "Town": town, "Country": country,
	} {
		b.fill(field, value)
	}
}

// banksWith lets an admin save the bank account. Earlier releases ask for a planner.
func (o *office) banksWith(iban, country string) {
	o.t.Helper()
	key := o.key(o.t, "admin-"+strings.ToLower(rand.Text()), "operator", "planner")
	o.signIn(o.t, "/staff/account", key).savesAccount(iban, country)
}

func (b *plainBrowser) savesAccount(iban, country string) {
	b.t.Helper()
	b.open("/staff/account")
	b.fillAddress("Theater am See", "Seeweg 12", "8001", "Zürich", country)
	b.fill("VAT number", "CHE-123.456.788 MWST")
	b.fill("IBAN", iban)
	b.press("Save the account")
}

// class is a group that has an invoice.
type class struct {
	purchase, mail string
	number         int64
	reference      string // as paper has it
	page           *buyer
}

func (o *office) invoices(name, quantity string) *class {
	o.t.Helper()
	return o.invoicesFor(shoptest.Event, name, quantity)
}

func (o *office) invoicesFor(event, name, quantity string) *class {
	o.t.Helper()
	c := &class{purchase: o.holdsAt(event, quantity), mail: strings.ToLower(name) + "@school.test"}
	o.press("Invoice")
	o.fillAddress("Schule "+name, "Dorfstrasse 3", "3073", "Gümligen", "ch")
	o.fill("Name", "Frau Lehmann")
	o.fill("Email", c.mail)
	o.press("Make the invoice")
	// If a step takes too long, the shop answers first and makes the invoice in the background.
	(&house{db: o.db}).becomes(o.t, 1, `select count(*) from invoices where purchase = $1`, c.purchase)
	o.press("The order")
	c.number = numberOf(o.t, o.db, `select number from invoices where purchase = $1`, c.purchase)
	c.page, c.reference = newBuyer(o.t).get(o.street.shop+o.link("/o/")), remittance.InFours(o.reference(c.number))
	return c
}

// reference returns the reference of an invoice. A released shop has stored none.
func (o *office) reference(number int64) string {
	found, _ := o.db.Texts(o.t.Context(), `select reference from invoices where number = $1`, number)
	return strings.Join(found, "")
}

// statement returns a camt.053 file with a transfer for each amount and text.
func statement(amountsAndTexts ...string) string {
	file := "<Document><BkToCstmrStmt><Stmt>"
	for i := 0; i < len(amountsAndTexts); i += 2 {
		file += fmt.Sprintf(`<Ntry><Amt Ccy="CHF">%s</Amt><CdtDbtInd>CRDT</CdtDbtInd><Sts>BOOK</Sts><BookgDt><Dt>%s</Dt>
			</BookgDt><NtryDtls><TxDtls><RltdPties><Dbtr><Nm>Gemeinde</Nm></Dbtr></RltdPties><RmtInf><Ustrd>%s</Ustrd>
			</RmtInf></TxDtls></NtryDtls></Ntry>`, amountsAndTexts[i], time.Now().UTC().Format(time.DateOnly), amountsAndTexts[i+1])
	}
	return file + "</Stmt></BkToCstmrStmt></Document>"
}

// bankForm returns the form that sends a bank's file.
func bankForm(t *testing.T, file string) (kind string, body []byte) {
	var text bytes.Buffer
	form := multipart.NewWriter(&text)
	part, err := form.CreateFormFile("file", "statement.xml")
	if err == nil {
		_, err = part.Write([]byte(file))
	}
	if err := errors.Join(err, form.Close()); err != nil {
		t.Error(err)
	}
	return form.FormDataContentType(), text.Bytes()
}

func (o *office) uploads(file string) {
	o.t.Helper()
	kind, body := bankForm(o.t, file)
	o.take(o.http.Post(o.street.shop+"/staff/bank", kind, bytes.NewReader(body)))
}

// ages makes a class's invoice due some days ago.
func (o *office) ages(c *class, days int) {
	o.t.Helper()
	const update = `update purchases set pay_until = $2, due = 1 where purchase = $1 and step = 'owed' and busy = 0`
	poll.For(o.t, "the invoice to be open", func() bool {
		aged, _ := store.Changed(o.db.Exec(update, c.purchase, time.Now().AddDate(0, 0, -days).UnixMilli()))
		return aged
	})
}

func (o *office) mailSays(c *class, subject string, texts ...string) {
	o.t.Helper()
	m := o.mail(o.t, c.mail, subject)
	for _, text := range texts {
		if !strings.Contains(m.Text, unbroken(text)) {
			o.t.Errorf("%s does not say %q: %s", subject, text, m.Text)
		}
	}
	if len(m.Files) == 0 || !strings.HasSuffix(m.Files[0].Name, ".pdf") {
		o.t.Errorf("%s has no PDF file", subject)
	}
}

// bankBuyer returns the form of a buyer who pays by bank transfer.
func bankBuyer(name string) url.Values {
	form := who(name)
	maps.Copy(form, url.Values{"to_name": {name}, "to_postcode": {"3000"}, "to_town": {"Bern"}, "to_country": {"CH"}})
	return form
}

const ticketCode = `<svg class="code"`

func TestInvoices(t *testing.T) {
	o := openOffice(t)
	var rain, late *class
	step := func(name string, do func(t *testing.T)) {
		if !t.Run(name, func(t *testing.T) { o.t = t; do(t) }) {
			t.FailNow()
		}
	}
	step("the places are sold, and no codes are shown", func(t *testing.T) {
		rain = o.invoices("Rain", "25")
		rain.page.sees(unbroken("Please transfer CHF 312.50 by")).sees(rain.reference).lacks(ticketCode)
		o.mailSays(rain, "Invoice 1", "CHF 312.50", "CH93 0076 2011 6238 5295 7", rain.reference)
		if sold := o.soldAt(t, shoptest.Event); sold != 25 {
			t.Errorf("%d places are sold", sold)
		}
		order := rain.page.at.String()
		for _, way := range []string{order + "/tickets.pdf", order + "/invoices/2"} {
			if status := rain.page.status(rain.page.http.Get(way)); status != http.StatusNotFound {
				t.Errorf("%s: %d", way, status)
			}
		}
		rain.page.take(rain.page.http.PostForm(order+"/pass", url.Values{"ticket": rain.page.tickets()[:1]}))
		rain.page.sees("once the invoice is paid").lacks("/take/")
		o.open(gatePath + "/tickets")
		o.sees("The invoice is not paid")
		o.open(gatePath)
		o.fill("Code", rain.page.tickets()[0])
		o.press("Check the ticket")
		o.says(`class="answer bad"`, "The invoice is not paid")
		rain.page.take(rain.page.http.PostForm(order+"/address", url.Values{"mail": {"office@school.test"}}))
		rain.mail = "office@school.test"
		o.mailSays(rain, "Invoice 1", rain.reference)
		rain.page.get(mailedLink.FindString(o.mail(t, rain.mail, "Invoice 1").Text))
		o.open("/staff/reports/invoices")
		o.reads("CHF 312.50 CHF 0.00 CHF 289.08 CHF 23.42")
		o.open("/staff/reports/comparison")
		o.sees("agree to the cent")
	})
	step("the reference pays it, and only once", func(t *testing.T) {
		file := statement("312.50", "Klasse 4b "+rain.reference)
		o.uploads(file)
		o.reads("1 new payment. Booked by their reference: 1.")
		o.mailSays(rain, "Your tickets")
		rain.page.t = t
		rain.page.sees(ticketCode)
		o.uploads(file)
		o.reads("0 new payments")
	})
	step("a number and a sum make a proposal", func(*testing.T) {
		c := o.invoices("Moos", "25")
		o.uploads(statement("312.50", fmt.Sprint("Class 4b invoice ", c.number), "4000.00", "Grant for 2027"))
		o.reads("Probably for invoice 2", "Grant for 2027")
		o.press("Ignore all without a proposal")
		o.press("Yes, ignore")
		o.press("Book it")
		o.lacks("Payments that need you")
		c.page.sees(ticketCode)
	})
	step("the reminder asks for the rest, and staff decide in the end", func(*testing.T) {
		c := o.invoices("Halde", "25")
		o.uploads(statement("300.00", c.reference))
		c.page.sees(unbroken("Please transfer CHF 12.50"))
		o.ages(c, -1)
		o.mailSays(c, "Reminder for invoice 3", "Please transfer CHF 12.50")
		o.ages(c, 7)
		o.open("/staff/money")
		o.sees("Sums that are missing (1)")
		o.open("/staff/orders/" + c.purchase)
		o.reads("25 tickets", "It is overdue")
		o.fill("Payment method", "Cash")
		o.press("Book the payment")
		c.page.sees(ticketCode)
	})
	step("a pupil is ill before it is paid", func(*testing.T) {
		late = o.invoices("Feld", "25")
		o.refundsOne(late.purchase)
		o.reads("Credit note 5", "Still to pay: CHF 300.00")
		o.mailSays(late, "Credit note 5", "CHF 12.50", "Please transfer CHF 300.00", late.reference)
	})
	step("nobody pays", func(t *testing.T) {
		o.ages(late, 7)
		o.mailSays(late, "Credit note 6", "did not arrive in time")
		if sold := o.soldAt(t, shoptest.Event); sold != 75 {
			t.Errorf("%d places are sold", sold)
		}
	})
	step("the money comes too late, and buys places again", func(*testing.T) {
		o.uploads(statement("312.50", late.reference))
		o.reads("It is more than is open.", "Probably for invoice 4, of which CHF 0.00 are open")
		o.press("Book it")
		o.open("/staff/money")
		o.sees("Refunds to make (1)").sees(unbroken("CHF 312.50"))
		o.open("/staff/orders/" + late.purchase)
		o.press("Sell again")
		o.enters("25*1")
		o.fill("Why", "The money came late")
		o.press("Use the CHF 312.50 that the customer has paid already")
		o.press("The order")
		o.sees("Invoice 7").sees("25 tickets")
		o.open("/staff/money")
		o.sees("Nothing needs you")
	})
	step("one payment names two invoices", func(*testing.T) {
		a, b := o.invoices("Ost", "2"), o.invoices("West", "4")
		both := a.reference + " " + b.reference
		o.uploads(statement("70.00", both))
		o.reads("Booked by their reference: 0", "Probably for invoice 8", "Probably for invoice 9")
		o.uploads(statement("75.00", both))
		a.page.sees(ticketCode)
		b.page.sees(ticketCode)
	})
	step("money that was booked by hand is not booked again", func(*testing.T) {
		c := o.invoices("Nord", "2")
		o.press("Send the tickets now")
		o.press("Yes, send them")
		c.page.sees(ticketCode)
		o.press("Book the payment")
		o.uploads(statement("25.00", c.reference))
		o.reads("1 new payment. Booked by their reference: 0")
	})
	step("a buyer who paid by card asks for an invoice", func(t *testing.T) {
		anna := newBuyer(t).buy(o.street, "anna", "2")
		address := url.Values{"to_name": {"Muster AG"}, "to_postcode": {"8000"}, "to_country": {"CH"}}
		anna.send("/invoice", address).sees("The invoice needs").sees(`value="Muster AG"`)
		address.Set("to_town", "Zürich")
		if !strings.HasPrefix(anna.send("/invoice", address).sees("Invoice 11").file("/invoices/11"), "%PDF") {
			t.Error("the invoice is no PDF file")
		}
		o.mailSays(&class{mail: "anna@buyer.test"}, "Invoice 11", "nothing left to pay")
		o.open("/staff/reports/orders")
		o.reads("Payment provider Cash", "CHF 25.00 CHF 0.00 CHF 23.13 CHF 1.87 CHF 25.00")
	})
	step("only a buyer with a code for it pays by bank transfer", func(t *testing.T) {
		makeCode(t, o.db, &codes.Code{Kind: codes.Plain, Name: "SCHOOLS", Bank: true})
		ben, form := newBuyer(t).choose(o.street, "4").lacks("Pay by bank transfer"), bankBuyer("ben")
		order := o.street.shop + ben.at.Path
		ben.take(ben.http.PostForm(order+"/checkout?by=bank", form))
		ben.sees("cannot be paid by bank transfer")
		ben.take(ben.http.PostForm(order+"/code", url.Values{"code": {"schools"}}))
		ben.sees("Pay by bank transfer").send("Order on invoice", form)
		ben.sees(unbroken("Please transfer CHF 50.00")).lacks(ticketCode)
		o.uploads(statement("50.00", o.reference(12)))
		ben.sees(ticketCode)
	})
	step("an erased teacher's invoice stays", func(t *testing.T) {
		var said strings.Builder
		cmd := newErase(cli.Streams{Out: &said, Err: &said})
		cmd.SetArgs([]string{rain.mail, "--keys", o.keys, "--database", o.database})
		if err := cmd.ExecuteContext(t.Context()); err != nil || !strings.Contains(said.String(), "ten years: 1") {
			t.Errorf("%v: %s", err, &said)
		}
		o.open("/staff/orders/" + rain.purchase)
		o.lacks("Lehmann").lacks(rain.mail).lacks("Gemeinde")
		o.open("/staff/invoices")
		o.reads("Invoice 1 · Schule Rain")
		o.open("/staff/reports/comparison")
		o.sees("agree to the cent")
	})
	step("a pupil is ill after it is paid", func(*testing.T) {
		c := o.invoices("Tal", "25")
		o.uploads(statement("312.50", c.reference))
		o.refundsOne(c.purchase)
		o.reads("Transfer CHF 12.50 back to the customer")
		o.open("/staff/money")
		o.reads("· Opening night,")
	})
	step("a part that was booked by hand is not booked again, and a refund lowers the rest", func(*testing.T) {
		c := o.invoices("Teil", "4")
		o.fill("Amount", "20")
		o.press("Book the payment")
		o.uploads(statement("20.00", c.reference))
		o.reads("1 new payment. Booked by their reference: 0")
		o.refundsOne(c.purchase)
		o.reads("the customer owes less now", "Still to pay: CHF 17.50")
	})
	step("a buyer comes back from the payment page, and pays by bank transfer", func(t *testing.T) {
		eva := newBuyer(t).choose(o.street, "1").redeem("schools")
		cart := eva.at.String()
		eva.take(eva.http.PostForm(cart+"/checkout", bankBuyer("eva")))
		eva.goToPayment()
		eva.get(cart).send("Order on invoice", bankBuyer("eva")).sees(unbroken("Please transfer CHF 12.50"))
	})
}

func TestAWrongAddressGetsACreditNoteAndANewInvoice(t *testing.T) {
	o := openOffice(t)
	c := o.invoices("Rian", "4")
	o.uploads(statement("20.00", c.reference))
	old := o.tab(o.street, "/staff/orders/"+c.purchase+"/recipient")
	for range 2 { // the second time changes nothing
		o.open("/staff/orders/" + c.purchase)
		o.press("Correct the invoice’s address")
		o.fill("Name on the invoice", "Schule Rain")
		o.press("Make the new invoice")
		o.says("Credit note 2", "Invoice 3", "Invoice’s address corrected")
	}
	old.pressRefused("Make the new invoice", http.StatusConflict, "changed by others")
	o.mailSays(c, "Credit note 2", "CHF 50.00", "No money moves: invoice 3")
	o.mailSays(c, "Invoice 3", "Please transfer CHF 30.00")
	o.uploads(statement("30.00", c.reference))
	o.mailSays(c, "Your tickets")

	shop := &sale.Sale{Store: o.db}
	all, err := shop.FindInvoices(t.Context(), `purchase = $1 order by number`, c.purchase)
	var got []string
	for _, i := range all {
		got = append(got, fmt.Sprint(i.To.Name, " ", i.Total()))
	}
	if want := "Schule Rian 5000, Schule Rian -5000, Schule Rain 5000"; err != nil || strings.Join(got, ", ") != want {
		t.Errorf("the invoices are %q, %v", got, err)
	}
	o.open("/staff/reports/comparison")
	o.sees("agree to the cent")
}
