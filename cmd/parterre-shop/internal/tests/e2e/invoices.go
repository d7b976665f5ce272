package e2e

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"mime/multipart"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/pauses"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/salestub"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/internal/testing/poll"
)

// Office is a shop that writes invoices, with places at 12.50 and VAT of 8.1 %.
type Office struct {
	*Street
	*PlainBrowser
	DB *store.Store
}

// Class is a group that has an invoice.
type Class struct {
	Purchase, Mail string
	Number         int64
	Reference      string // as paper has it
	Page           *Buyer
}

// TicketCode begins the QR code of a ticket on a page.
const TicketCode = `<svg class="code"`

// OpenOffice works like [OpenOfficeIn], in UTC.
func OpenOffice(t *testing.T) *Office { return OpenOfficeIn(t, time.UTC) }

// OpenOfficeIn opens a shop that writes invoices, in a time zone.
func OpenOfficeIn(t *testing.T, zone *time.Location) *Office {
	s := OpenAt(t, shoptest.StartNode(t), func(c *app.Config) {
		c.Zone = zone
		c.Pauses.EventCache = pauses.Usual().EventCache // an invoice must not have a cached date
	})
	s.SetPrice(t, 1250)
	o := &Office{Street: s, DB: s.OpenBooks(t)}
	vat := shows.Rates{"": 810}
	if err := (shows.Tables{Store: o.DB}).SaveRates(shows.All, vat); err != nil {
		t.Fatal(err)
	}
	o.PlainBrowser = s.SignIn(t, "/staff/account", s.Key(t, "olga", "box_office", "planner", "gate", "operator"))
	o.SavesAccount("CH93 0076 2011 6238 5295 7", "CH")
	return o
}

// Statement returns a camt.053 file with a transfer for each amount and text.
func Statement(amountsAndTexts ...string) string {
	file := "<Document><BkToCstmrStmt><Stmt>"
	for i := 0; i < len(amountsAndTexts); i += 2 {
		file += fmt.Sprintf(`<Ntry><Amt Ccy="CHF">%s</Amt><CdtDbtInd>CRDT</CdtDbtInd><Sts>BOOK</Sts><BookgDt><Dt>%s</Dt>
			</BookgDt><NtryDtls><TxDtls><RltdPties><Dbtr><Nm>Gemeinde</Nm></Dbtr></RltdPties><RmtInf><Ustrd>%s</Ustrd>
			</RmtInf></TxDtls></NtryDtls></Ntry>`, amountsAndTexts[i], time.Now().UTC().Format(time.DateOnly),
			amountsAndTexts[i+1])
	}
	return file + "</Stmt></BkToCstmrStmt></Document>"
}

// EmptyStatement returns a camt.053 file which shows that nothing has come to the house's account in the last week.
func EmptyStatement() string {
	balance := func(kind string, days int) string {
		return fmt.Sprintf(`<Bal><Tp><CdOrPrtry><Cd>%s</Cd></CdOrPrtry></Tp><Amt Ccy="CHF">0</Amt>
			<CdtDbtInd>CRDT</CdtDbtInd><Dt><Dt>%s</Dt></Dt></Bal>`, kind, time.Now().AddDate(0, 0, days).Format(time.DateOnly))
	}
	return "<Document><BkToCstmrStmt><Stmt><Acct><Id><IBAN>" + HouseIBAN + "</IBAN></Id></Acct>" +
		balance("OPBD", -7) + balance("CLBD", 1) + "</Stmt></BkToCstmrStmt></Document>"
}

// BankForm returns the form that sends a bank's file.
func BankForm(t *testing.T, file string) (kind string, body []byte) {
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

// BankBuyer returns the form of a buyer who pays by bank transfer.
func BankBuyer(name string) url.Values {
	form := Who(name)
	maps.Copy(form, url.Values{"to_name": {name}, "to_postcode": {"3000"}, "to_town": {"Bern"}, "to_country": {"CH"}})
	return form
}

// SetsAccount fills and saves the page of the bank account.
func (o *Office) SetsAccount(fields ...string) {
	o.T.Helper()
	o.Open("/staff/account")
	o.Fills(fields...)
	o.Press("Save the account")
}

// PaperSays waits for an invoice, and checks its words.
func (o *Office) PaperSays(number int64, texts ...string) (paper string) {
	o.T.Helper()
	(&House{DB: o.DB}).Becomes(o.T, 1, `select count(*) from invoices where number = $1`, number)
	m := &ticket.Maker{Sale: salestub.Complete(&sale.Sale{Store: o.DB}), Zone: time.UTC}
	p, err := m.Sale.FindByInvoice(o.T.Context(), number)
	Succeeds(o.T, err)
	i, err := m.Invoice(o.T.Context(), p, number)
	Succeeds(o.T, err)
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
			o.T.Errorf("invoice %d does not say %q: %s", number, text, paper)
		}
	}
	return paper
}

// FillAddress fills the address of an invoice.
func (b *PlainBrowser) FillAddress(name, street, postcode, town, country string) {
	b.T.Helper()
	for field, value := range map[string]string{
		"Name on the invoice": name, "Street and number": street, "Postcode": postcode, "Town": town, "Country": country,
	} {
		b.Fill(field, value)
	}
}

// BanksWith lets an admin save the bank account. Earlier releases ask for a planner.
func (o *Office) BanksWith(iban, country string) {
	o.T.Helper()
	key := o.Key(o.T, "admin-"+strings.ToLower(rand.Text()), "operator", "planner")
	o.SignIn(o.T, "/staff/account", key).SavesAccount(iban, country)
}

// SavesAccount saves the theatre's address with a bank account.
func (b *PlainBrowser) SavesAccount(iban, country string) {
	b.T.Helper()
	b.Open("/staff/account")
	b.FillAddress("Theater am See", "Seeweg 12", "8001", "Zürich", country)
	b.Fill("VAT number", "CHE-123.456.788 MWST")
	b.Fill("IBAN", iban)
	b.Press("Save the account")
}

// Invoices works like [Office.InvoicesFor], at the usual event.
func (o *Office) Invoices(name, quantity string) *Class {
	o.T.Helper()
	return o.InvoicesFor(shoptest.Event, name, quantity)
}

// InvoicesFor sells places to a school on invoice.
func (o *Office) InvoicesFor(event, name, quantity string) *Class {
	o.T.Helper()
	c := &Class{Purchase: o.HoldsAt(event, quantity), Mail: strings.ToLower(name) + "@school.test"}
	o.Press("Invoice")
	o.FillAddress("Schule "+name, "Dorfstrasse 3", "3073", "Gümligen", "ch")
	o.Fill("Name", "Frau Lehmann")
	o.Fill("Email", c.Mail)
	o.Press("Make the invoice")
	// If a step takes too long, the shop answers first and makes the invoice in the background.
	(&House{DB: o.DB}).Becomes(o.T, 1, `select count(*) from invoices where purchase = $1`, c.Purchase)
	o.Press("The order")
	c.Number = NumberOf(o.T, o.DB, `select number from invoices where purchase = $1`, c.Purchase)
	c.Reference = remittance.InFours(o.Reference(c.Number))
	if strings.Contains(o.Page, `href="/o/`) { // an order with a gift card hides its link
		c.Page = NewBuyer(o.T).Get(o.Street.Shop + o.Link("/o/"))
	}
	return c
}

// Reference returns the reference of an invoice. A released shop has stored none.
func (o *Office) Reference(number int64) string {
	found, _ := o.DB.Texts(o.T.Context(), `select reference from invoices where number = $1`, number)
	return strings.Join(found, "")
}

// Uploads sends a bank statement.
func (o *Office) Uploads(file string) {
	o.T.Helper()
	kind, body := BankForm(o.T, file)
	o.Take(o.HTTP.Post(o.Street.Shop+"/staff/bank", kind, bytes.NewReader(body)))
}

// Ages makes a class's invoice due some days ago.
func (o *Office) Ages(c *Class, days int) {
	o.T.Helper()
	const update = `update purchases set pay_until = $2, due = 1 where purchase = $1 and step = 'owed' and busy = 0`
	poll.For(o.T, "the invoice to be open", func() bool {
		aged, _ := store.Changed(o.DB.Exec(update, c.Purchase, time.Now().AddDate(0, 0, -days).UnixMilli()))
		return aged
	})
}

// MailSays waits for a mail to a class, and checks that it has some texts.
func (o *Office) MailSays(c *Class, subject string, texts ...string) {
	o.T.Helper()
	m := o.Mail(o.T, c.Mail, subject)
	for _, text := range texts {
		if !strings.Contains(m.Text, Unbroken(text)) {
			o.T.Errorf("%s does not say %q: %s", subject, text, m.Text)
		}
	}
	if len(m.Files) == 0 || !strings.HasSuffix(m.Files[0].Name, ".pdf") {
		o.T.Errorf("%s has no PDF file", subject)
	}
}
