package main

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

var printedReference = regexp.MustCompile(`Reference: (RF[\w ]+\w)`)

func TestAnInvoiceIsAlsoAPageAndAnEInvoice(t *testing.T) {
	o := openOffice(t)
	rain, other := o.invoices("Rain", "25"), o.invoices("Other", "1")
	order := rain.page.at.String()
	o.refundsOne(rain.purchase)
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
		path, files := fmt.Sprint("/invoices/", 2*k+1), o.mail(t, rain.mail, want.title).Files
		if len(files) != 2 || files[1].Name != want.name {
			t.Fatalf("%s came with %d files", want.title, len(files))
		}
		mailed := string(files[1].Content)
		hasAll(t, want.name, mailed, want.xml...)
		reference := printedReference.FindStringSubmatch(o.mail(t, rain.mail, want.title).Text)
		if reference == nil || !strings.Contains(mailed, reference[0]) ||
			k == 0 && !strings.Contains(mailed, "PaymentReference>"+strings.ReplaceAll(reference[1], " ", "")+"<") {
			t.Errorf("%s lacks the mail's reference %q: %s", want.name, reference, mailed)
		}
		o.open("/staff/invoices")
		for who, b := range map[string]*buyer{"the customer": rain.page.get(order), "staff": o.buyer} {
			if b.file(path+"/xml") != mailed {
				t.Errorf("%s got another %s than the mail has", who, want.name)
			}
			page := b.file(path + "/page")
			hasAll(t, "the page", page, want.page...)
			hasAll(t, "the page", page, `lang="en"><h1>`+want.title, `<th scope="col">Amount`, path+`/xml"`)
			if strings.Count(page, "<h1") != 1 {
				t.Errorf("%s got a page with several main headings: %s", who, page)
			}
		}
	}

	t.Run("the page keeps the invoice's language", func(t *testing.T) {
		rain.page.get("/language/fr?to=/").get(order + "/invoices/1/page")
		hasAll(t, "the page", rain.page.page, `<html lang="fr">`, `lang="en"><h1>Invoice 1`, "Fichier PDF")
	})
	t.Run("nobody gets more than with the PDF file", func(t *testing.T) {
		rita := o.signIn(t, "/staff/", o.key(t, "rita", "reader"))
		for _, form := range []string{"", "/xml", "/page"} {
			foreign := other.page.at.String() + "/invoices/1" + form
			if got := other.page.status(other.page.http.Get(foreign)); got != http.StatusNotFound {
				t.Errorf("another customer got %d for %q", got, form)
			}
			if got := rita.status(rita.http.Get(o.street.shop + "/staff/invoices/1" + form)); got != http.StatusForbidden {
				t.Errorf("a reader got %d for %q", got, form)
			}
		}
	})
	t.Run("staff are told why there is none, and the PDF file goes out", func(t *testing.T) {
		_, err := o.db.Exec(`update shop set account = replace(account, 'CHE-123.456.788 MWST', '')`)
		succeeds(t, err)
		late := o.invoices("Late", "1")
		if files := o.mail(t, late.mail, "Invoice 4").Files; len(files) != 1 {
			t.Errorf("%d files came", len(files))
		}
		const why = "states VAT without the house’s VAT or tax number"
		hasAll(t, "the order", o.page, why, "!/xml")
		hasAll(t, "the invoice", o.file("/invoices/4/page"), why, "!/xml")
		hasAll(t, "the customer's order", late.page.page, "/invoices/4/page", "!/xml", "!"+why)
		for b, address := range map[*buyer]string{late.page: late.page.at.String(), o.buyer: o.street.shop + "/staff"} {
			if got := b.status(b.http.Get(address + "/invoices/4/xml")); got != http.StatusNotFound {
				t.Errorf("%s: %d", address, got)
			}
		}
	})
}

// A program that adds up the amounts due must not take off what has gone back, or what a new address has carried over.
func TestOldCreditNotesAreDueAsFarAsTheInvoiceWasUnpaid(t *testing.T) {
	o := openOffice(t)
	c := o.invoices("Rian", "4")
	o.refundsOne(c.purchase)
	o.mailSays(c, "Credit note 2")
	o.open("/staff/orders/" + c.purchase)
	o.fill("Amount", "20.00")
	o.press("Book the payment")
	o.open("/staff/orders/" + c.purchase + "/recipient")
	o.fill("Name on the invoice", "Schule Rain")
	o.press("Make the new invoice")
	o.mailSays(c, "Invoice 4")
	for _, change := range []string{`facts = facts`, `facts = ''`} { // and as earlier versions wrote them
		_, err := o.db.Exec(`update invoices set ` + change)
		succeeds(t, err)
		for k, due := range []string{"50.00", "12.50", "17.50", "17.50"} {
			o.open(fmt.Sprintf("/staff/invoices/%d/xml", k+1))
			hasAll(t, fmt.Sprint("paper ", k+1, " with ", change), o.page, "DuePayableAmount>"+due+"<")
		}
	}
}

func TestTheAmountsDueAddUpIfAPriceRisesWhileStaffOweMoney(t *testing.T) {
	o := openOffice(t)
	c := o.invoices("Rain", "4")
	o.open("/staff/orders/" + c.purchase)
	o.press("Book the payment")
	o.refundsOne(c.purchase)
	o.mailSays(c, "Credit note 2")
	holds, err := o.db.Texts(t.Context(), `select hold from purchases`)
	succeeds(t, err)
	_, err = o.core.ChangeOrder(t.Context(), shoptest.Event, holds[0], client.OrderChangeRequest{
		Override: true, Add: &client.Selection{Tickets: []client.SeatTicket{{Seat: "A-3-1", Price: new(int64(2000))}}},
	})
	succeeds(t, err)
	o.mailSays(c, "Invoice 3", "CHF 7.50")
	for k, due := range []string{"50.00", "12.50", "20.00"} {
		o.open(fmt.Sprintf("/staff/invoices/%d/xml", k+1))
		hasAll(t, fmt.Sprint("paper ", k+1), o.page, "DuePayableAmount>"+due+"<")
	}
}
