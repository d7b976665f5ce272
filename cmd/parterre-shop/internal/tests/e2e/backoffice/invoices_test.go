package backoffice

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/commands"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/salestub"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

func TestInvoices(t *testing.T) {
	o := e2e.OpenOffice(t)
	var rain, late *e2e.Class
	step := func(name string, do func(t *testing.T)) {
		if !t.Run(name, func(t *testing.T) { o.T = t; do(t) }) {
			t.FailNow()
		}
	}
	step("the places are sold, and no codes are shown", func(t *testing.T) {
		rain = o.Invoices("Rain", "25")
		rain.Page.Sees(e2e.Unbroken("Please transfer CHF 312.50 by")).Sees(rain.Reference).Lacks(e2e.TicketCode)
		o.MailSays(rain, "Invoice 1", "CHF 312.50", "CH93 0076 2011 6238 5295 7", rain.Reference)
		if sold := o.SoldAt(t, shoptest.Event); sold != 25 {
			t.Errorf("%d places are sold", sold)
		}
		order := rain.Page.At.String()
		for _, way := range []string{order + "/tickets.pdf", order + "/invoices/2"} {
			if status := rain.Page.Status(rain.Page.HTTP.Get(way)); status != http.StatusNotFound {
				t.Errorf("%s: %d", way, status)
			}
		}
		rain.Page.Take(rain.Page.HTTP.PostForm(order+"/pass", url.Values{"ticket": rain.Page.Tickets()[:1]}))
		rain.Page.Sees("once the invoice is paid").Lacks("/take/")
		o.Open(e2e.GatePath + "/tickets")
		o.Sees("The invoice is not paid")
		o.Open(e2e.GatePath)
		o.Fill("Code", rain.Page.Tickets()[0])
		o.Press("Check the ticket")
		o.Says(`class="answer bad"`, "The invoice is not paid")
		rain.Page.Take(rain.Page.HTTP.PostForm(order+"/address", url.Values{"mail": {"office@school.test"}}))
		rain.Mail = "office@school.test"
		o.MailSays(rain, "Invoice 1", rain.Reference, "Order "+sale.ShortNumber(rain.Purchase))
		rain.Page.Get(mailedLink.FindString(o.Mail(t, rain.Mail, "Invoice 1").Text))
		o.Open("/staff/reports/invoices")
		o.Reads("CHF 312.50 CHF 0.00 CHF 289.08 CHF 23.42")
		o.Open("/staff/reports/comparison")
		o.Sees("agree to the cent")
	})
	step("the reference pays it, and only once", func(t *testing.T) {
		file := e2e.Statement("312.50", "Klasse 4b "+rain.Reference)
		o.Uploads(file)
		o.Reads("1 new payment. Booked by their reference: 1.")
		o.MailSays(rain, "Your tickets")
		rain.Page.T = t
		rain.Page.Sees(e2e.TicketCode)
		o.Uploads(file)
		o.Reads("0 new payments")
	})
	step("a number and a sum make a proposal", func(*testing.T) {
		c := o.Invoices("Moos", "25")
		o.Uploads(e2e.Statement("312.50", fmt.Sprint("Class 4b invoice ", c.Number), "4000.00", "Grant for 2027"))
		o.Reads("Probably for invoice 2", "Grant for 2027")
		o.Press("Ignore all without a proposal")
		o.Press("Yes, ignore")
		o.Press("Book it")
		o.Lacks("Payments that need you")
		c.Page.Sees(e2e.TicketCode)
		o.Open("/staff/security-log")
		o.Reads("Bank payments ignored: 1", "Changed by olga")
	})
	step("the reminder asks for the rest, and staff decide in the end", func(*testing.T) {
		c := o.Invoices("Halde", "25")
		o.Uploads(e2e.Statement("300.00", c.Reference))
		c.Page.Sees(e2e.Unbroken("Please transfer CHF 12.50"))
		o.Ages(c, -1)
		o.MailSays(c, "Reminder for invoice 3", "Please transfer CHF 12.50")
		o.Ages(c, 7)
		o.Open("/staff/money")
		o.Sees("Sums that are missing (1)").Sees("statements of all days")
		o.Open("/staff/orders/" + c.Purchase)
		o.Reads("25 tickets", "It is overdue")
		o.Fill("Payment method", "Cash")
		o.Press("Book the payment")
		c.Page.Sees(e2e.TicketCode)
	})
	step("a pupil is ill before it is paid", func(*testing.T) {
		late = o.Invoices("Feld", "25")
		o.RefundsOne(late.Purchase)
		o.Reads("Credit note 5", "Still to pay: CHF 300.00")
		o.MailSays(late, "Credit note 5", "CHF 12.50", "Please transfer CHF 300.00", late.Reference)
	})
	step("nobody pays", func(t *testing.T) {
		o.Uploads(e2e.EmptyStatement())
		o.Ages(late, 7)
		o.MailSays(late, "Credit note 6", "did not arrive in time")
		o.Open("/staff/orders/" + late.Purchase)
		o.Reads("was returned", "was cancelled")
		if sold := o.SoldAt(t, shoptest.Event); sold != 75 {
			t.Errorf("%d places are sold", sold)
		}
	})
	step("the money comes too late, and buys places again", func(*testing.T) {
		o.Uploads(e2e.Statement("312.50", late.Reference))
		o.Reads("It is more than is open.", "Probably for invoice 4, of which CHF 0.00 are open")
		o.Press("Book it")
		o.Open("/staff/money")
		o.Sees("Refunds to make (1)").Sees(e2e.Unbroken("CHF 312.50"))
		o.Open("/staff/orders/" + late.Purchase)
		o.Press("Sell again")
		o.Enters("25*1")
		o.Fill("Why", "The money came late")
		o.Press("Use the CHF 312.50 that the customer has paid already")
		o.Press("The order")
		o.Sees("Invoice 7").Sees("25 tickets")
		o.Open("/staff/money")
		o.Sees("Nothing needs you")
	})
	step("one payment names two invoices", func(*testing.T) {
		a, b := o.Invoices("Ost", "2"), o.Invoices("West", "4")
		both := a.Reference + " " + b.Reference
		o.Uploads(e2e.Statement("70.00", both))
		o.Reads("Booked by their reference: 0", "Probably for invoice 8", "Probably for invoice 9")
		o.Uploads(e2e.Statement("75.00", both))
		a.Page.Sees(e2e.TicketCode)
		b.Page.Sees(e2e.TicketCode)
	})
	step("money that was booked by hand is not booked again", func(*testing.T) {
		c := o.Invoices("Nord", "2")
		o.Press("Send the tickets now")
		o.Press("Yes, send them")
		c.Page.Sees(e2e.TicketCode)
		o.Press("Book the payment")
		o.Uploads(e2e.Statement("25.00", c.Reference))
		o.Reads("1 new payment. Booked by their reference: 0")
	})
	step("a buyer who paid by card asks for an invoice", func(t *testing.T) {
		anna := e2e.NewBuyer(t).Buy(o.Street, "anna", "2")
		address := url.Values{"to_name": {"Muster AG"}, "to_postcode": {"8000"}, "to_country": {"CH"}}
		anna.Send("/invoice", address).Sees("The invoice needs").Sees(`value="Muster AG"`)
		address.Set("to_town", "Zürich")
		if !strings.HasPrefix(anna.Send("/invoice", address).Sees("Invoice 11").File("/invoices/11"), "%PDF") {
			t.Error("the invoice is no PDF file")
		}
		o.MailSays(&e2e.Class{Mail: "anna@buyer.test"}, "Invoice 11", "nothing left to pay")
		o.Open("/staff/reports/orders")
		o.Reads("Payment provider Cash", "CHF 25.00 CHF 0.00 CHF 23.13 CHF 1.87 CHF 25.00")
	})
	step("only a buyer with a code for it pays by bank transfer", func(t *testing.T) {
		e2e.MakeCode(t, o.DB, &codes.Code{Kind: codes.Plain, Name: "SCHOOLS", Bank: true})
		ben, form := e2e.NewBuyer(t).Choose(o.Street, "4").Lacks("Pay by bank transfer"), e2e.BankBuyer("ben")
		order := o.Street.Shop + ben.At.Path
		ben.Take(ben.HTTP.PostForm(order+"/checkout?by=bank", form))
		ben.Sees("cannot be paid by bank transfer")
		ben.Take(ben.HTTP.PostForm(order+"/code", url.Values{"code": {"schools"}}))
		ben.Sees("Pay by bank transfer").Send("Order on invoice", form)
		ben.Sees(e2e.Unbroken("Please transfer CHF 50.00")).Lacks(e2e.TicketCode)
		o.Uploads(e2e.Statement("50.00", o.Reference(12)))
		ben.Sees(e2e.TicketCode)
	})
	step("an erased teacher's invoice stays", func(t *testing.T) {
		var said strings.Builder
		cmd := commands.NewErase(cli.Streams{Out: &said, Err: &said})
		cmd.SetArgs([]string{rain.Mail, "--keys", o.Keys, "--database", o.Database})
		if err := cmd.ExecuteContext(t.Context()); err != nil || !strings.Contains(said.String(), "ten years: 1") {
			t.Errorf("%v: %s", err, &said)
		}
		o.Open("/staff/orders/" + rain.Purchase)
		o.Lacks("Lehmann").Lacks(rain.Mail).Lacks("Gemeinde")
		o.Open("/staff/invoices")
		o.Reads("Invoice 1 · Schule Rain")
		o.Open("/staff/reports/comparison")
		o.Sees("agree to the cent")
	})
	step("a pupil is ill after it is paid", func(*testing.T) {
		c := o.Invoices("Tal", "25")
		o.Uploads(e2e.Statement("312.50", c.Reference))
		o.RefundsOne(c.Purchase)
		o.Reads("Transfer CHF 12.50 back to the customer")
		o.Open("/staff/money")
		o.Reads("· Opening night,")
	})
	step("a part that was booked by hand is not booked again, and a refund lowers the rest", func(*testing.T) {
		c := o.Invoices("Teil", "4")
		o.Fill("Amount", "20")
		o.Press("Book the payment")
		o.Uploads(e2e.Statement("20.00", c.Reference))
		o.Reads("1 new payment. Booked by their reference: 0")
		o.RefundsOne(c.Purchase)
		o.Reads("CHF 12.50 were not paid, and are no longer owed", "Still to pay: CHF 17.50")
	})
	step("a buyer comes back from the payment page, and pays by bank transfer", func(t *testing.T) {
		eva := e2e.NewBuyer(t).Choose(o.Street, "1").Redeem("schools")
		cart := eva.At.String()
		eva.Take(eva.HTTP.PostForm(cart+"/checkout", e2e.BankBuyer("eva")))
		eva.GoToPayment()
		eva.Get(cart).Send("Order on invoice", e2e.BankBuyer("eva")).Sees(e2e.Unbroken("Please transfer CHF 12.50"))
	})
}

func TestAWrongAddressGetsACreditNoteAndANewInvoice(t *testing.T) {
	o := e2e.OpenOffice(t)
	c := o.Invoices("Rian", "4")
	o.Uploads(e2e.Statement("20.00", c.Reference))
	old := o.Tab(o.Street, "/staff/orders/"+c.Purchase+"/recipient")
	for range 2 { // the second time changes nothing
		o.Open("/staff/orders/" + c.Purchase)
		o.Press("Correct the invoice’s address")
		o.Fill("Name on the invoice", "Schule Rain")
		o.Press("Make the new invoice")
		o.Says("Credit note 2", "Invoice 3", "Invoice’s address corrected")
	}
	old.PressRefused("Make the new invoice", http.StatusConflict, "changed by others")
	o.MailSays(c, "Credit note 2", "CHF 50.00", "No money moves: invoice 3")
	o.MailSays(c, "Invoice 3", "Please transfer CHF 30.00")
	o.Uploads(e2e.Statement("30.00", c.Reference))
	o.MailSays(c, "Your tickets")

	shop := salestub.Complete(&sale.Sale{Store: o.DB})
	all, err := shop.FindInvoices(t.Context(), `purchase = $1 order by number`, c.Purchase)
	e2e.Succeeds(t, err)
	var got []string
	for _, i := range all {
		got = append(got, fmt.Sprint(i.To.Name, " ", i.Total()))
	}
	if want := "Schule Rian 5000, Schule Rian -5000, Schule Rain 5000"; strings.Join(got, ", ") != want {
		t.Errorf("the invoices are %q", got)
	}
	o.Open("/staff/reports/comparison")
	o.Sees("agree to the cent")
}
