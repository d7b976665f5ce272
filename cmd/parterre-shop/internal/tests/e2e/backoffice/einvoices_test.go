package backoffice

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

var printedReference = regexp.MustCompile(`Reference: (RF[\w ]+\w)`)

func TestAnInvoiceIsAlsoAPageAndAnEInvoice(t *testing.T) {
	o := e2e.OpenOffice(t)
	rain, other := o.Invoices("Rain", "25"), o.Invoices("Other", "1")
	order := rain.Page.At.String()
	o.RefundsOne(rain.Purchase)
	for k, want := range []struct {
		title, name string
		xml, page   []string
	}{
		{
			"Invoice 1", "invoice-1.xml",
			[]string{">380<", `"CHF">23.42<`, "DuePayableAmount>312.50<", ">CHE123456788MWST<", ">Schule Rain<"},
			[]string{"CHF 312.50", "CHF 23.42", "Please transfer", "CH93 0076 2011 6238 5295 7", "Schule Rain"},
		},
		{
			"Credit note 3", "credit-note-3.xml",
			[]string{">381<", `"CHF">0.94<`, "DuePayableAmount>12.50<", "IssuerAssignedID>1<", "!IBANID"},
			[]string{"CHF -12.50", "It corrects invoice 1", "Please transfer CHF 300.00"},
		},
	} {
		path, files := fmt.Sprint("/invoices/", 2*k+1), o.Mail(t, rain.Mail, want.title).Files
		if len(files) != 2 || files[1].Name != want.name {
			t.Fatalf("%s came with %d files", want.title, len(files))
		}
		mailed := string(files[1].Content)
		e2e.HasAll(t, want.name, mailed, want.xml...)
		reference := printedReference.FindStringSubmatch(o.Mail(t, rain.Mail, want.title).Text)
		if reference == nil || !strings.Contains(mailed, reference[0]) ||
			k == 0 && !strings.Contains(mailed, "PaymentReference>"+strings.ReplaceAll(reference[1], " ", "")+"<") {
			t.Errorf("%s lacks the mail's reference %q: %s", want.name, reference, mailed)
		}
		o.Open("/staff/invoices")
		for who, b := range map[string]*e2e.Buyer{"the customer": rain.Page.Get(order), "staff": o.Buyer} {
			if b.File(path+"/xml") != mailed {
				t.Errorf("%s got another %s than the mail has", who, want.name)
			}
			page := b.File(path + "/page")
			e2e.HasAll(t, "the page", page, want.page...)
			e2e.HasAll(t, "the page", page, `lang="en"><h1>`+want.title, `<th scope="col">Amount`, path+`/xml"`)
			if strings.Count(page, "<h1") != 1 {
				t.Errorf("%s got a page with several main headings: %s", who, page)
			}
		}
	}

	t.Run("the page keeps the invoice's language", func(t *testing.T) {
		rain.Page.Get("/language/fr?to=/").Get(order + "/invoices/1/page")
		e2e.HasAll(t, "the page", rain.Page.Page, `<html lang="fr">`, `lang="en"><h1>Invoice 1`, "Fichier PDF")
	})
	t.Run("nobody gets more than with the PDF file", func(t *testing.T) {
		rita := o.SignIn(t, "/staff/", o.Key(t, "rita", "reader"))
		for _, form := range []string{"", "/xml", "/page"} {
			foreign := other.Page.At.String() + "/invoices/1" + form
			if got := other.Page.Status(other.Page.HTTP.Get(foreign)); got != http.StatusNotFound {
				t.Errorf("another customer got %d for %q", got, form)
			}
			if got := rita.Status(rita.HTTP.Get(o.Street.Shop + "/staff/invoices/1" + form)); got != http.StatusForbidden {
				t.Errorf("a reader got %d for %q", got, form)
			}
		}
	})
	t.Run("staff are told why there is none, and the PDF file goes out", func(t *testing.T) {
		_, err := o.DB.Exec(`update shop set account = replace(account, 'CHE-123.456.788 MWST', '')`)
		e2e.Succeeds(t, err)
		late := o.Invoices("Late", "1")
		if files := o.Mail(t, late.Mail, "Invoice 4").Files; len(files) != 1 {
			t.Errorf("%d files came", len(files))
		}
		const why = "states VAT without the house’s VAT or tax number"
		e2e.HasAll(t, "the order", o.Page, why, "!/xml")
		e2e.HasAll(t, "the invoice", o.File("/invoices/4/page"), why, "!/xml")
		e2e.HasAll(t, "the customer's order", late.Page.Page, "/invoices/4/page", "!/xml", "!"+why)
		for b, address := range map[*e2e.Buyer]string{late.Page: late.Page.At.String(), o.Buyer: o.Street.Shop + "/staff"} {
			if got := b.Status(b.HTTP.Get(address + "/invoices/4/xml")); got != http.StatusNotFound {
				t.Errorf("%s: %d", address, got)
			}
		}
	})
}

// A program that adds up the amounts due must not take off what has gone back, or what a new address has carried over.
func TestOldCreditNotesAreDueAsFarAsTheInvoiceWasUnpaid(t *testing.T) {
	o := e2e.OpenOffice(t)
	c := o.Invoices("Rian", "4")
	o.RefundsOne(c.Purchase)
	o.MailSays(c, "Credit note 2")
	o.Open("/staff/orders/" + c.Purchase)
	o.Fill("Amount", "20.00")
	o.Press("Book the payment")
	o.Open("/staff/orders/" + c.Purchase + "/recipient")
	o.Fill("Name on the invoice", "Schule Rain")
	o.Press("Make the new invoice")
	o.MailSays(c, "Invoice 4")
	for _, change := range []string{`facts = facts`, `facts = ''`} { // and as earlier versions wrote them
		_, err := o.DB.Exec(`update invoices set ` + change)
		e2e.Succeeds(t, err)
		for k, due := range []string{"50.00", "12.50", "17.50", "17.50"} {
			o.Open(fmt.Sprintf("/staff/invoices/%d/xml", k+1))
			e2e.HasAll(t, fmt.Sprint("paper ", k+1, " with ", change), o.Page, "DuePayableAmount>"+due+"<")
		}
	}
}

func TestTheAmountsDueAddUpIfAPriceRisesWhileStaffOweMoney(t *testing.T) {
	o := e2e.OpenOffice(t)
	c := o.Invoices("Rain", "4")
	o.Open("/staff/orders/" + c.Purchase)
	o.Press("Book the payment")
	o.RefundsOne(c.Purchase)
	o.MailSays(c, "Credit note 2")
	holds, err := o.DB.Texts(t.Context(), `select hold from purchases`)
	e2e.Succeeds(t, err)
	_, err = o.Core.ChangeOrder(t.Context(), shoptest.Event, holds[0], client.OrderChangeRequest{
		Override: true, Add: &client.Selection{Tickets: []client.SeatTicket{{Seat: "A-3-1", Price: new(int64(2000))}}},
	})
	e2e.Succeeds(t, err)
	o.MailSays(c, "Invoice 3", "CHF 7.50")
	for k, due := range []string{"50.00", "12.50", "20.00"} {
		o.Open(fmt.Sprintf("/staff/invoices/%d/xml", k+1))
		e2e.HasAll(t, fmt.Sprint("paper ", k+1), o.Page, "DuePayableAmount>"+due+"<")
	}
}
