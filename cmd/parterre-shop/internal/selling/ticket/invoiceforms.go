package ticket

import (
	_ "embed"
	"html/template"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/einvoice"
)

// WhyNoXML tells staff why an invoice has no e-invoice; nil = it has one.
func (i *Invoice) WhyNoXML() *i18n.Text { return einvoice.Check(i.Invoice) }

// XML returns the e-invoice; nil = there is none.
func (i *Invoice) XML() []byte {
	var balance []string // explains why the terms may ask for another sum than the amount due
	for _, item := range i.Balance() {
		balance = append(balance, item.Name[0]+" "+i.Money(item.Amount, i.Currency))
	}
	terms := []string{i.Request()}
	if i.ToPay > 0 {
		terms = append(terms, i.BankDetails()...)
	}
	paper := &einvoice.Paper{
		Invoice: i.Invoice, Words: i.Words, Day: i.AtHome(i.Invoice.At), Corrected: i.Corrected,
		Notes: append(i.About(), strings.Join(balance, "\n"), i.Exemption(), i.Account.Footer),
		Terms: strings.Join(terms, "\n"), Reference: strings.ReplaceAll(i.Reference(), " ", ""),
		UnpaidBefore: i.unpaidBefore, Credited: i.credited,
	}
	return paper.XML()
}

// XMLName returns the name of the e-invoice's file.
func (i *Invoice) XMLName() string { return strings.TrimSuffix(i.FileName(), ".pdf") + ".xml" }

//go:embed invoice.html
var invoiceSource string

var invoiceArticle = template.Must(template.New("invoice").Parse(invoiceSource))

// HTML returns what the PDF file says, as an article with the main heading of a page. It names its own language.
func (i *Invoice) HTML() (template.HTML, error) {
	var article strings.Builder
	err := invoiceArticle.Execute(&article, i)
	return template.HTML(article.String()), err
}
