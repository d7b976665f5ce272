package mailer

import (
	"context"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/einvoice"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

// writeInvoice describes the mail with an invoice, a credit note or a reminder.
func (p *Post) writeInvoice(ctx context.Context, q *queued) (*Mail, error) {
	news, err := sale.ReadNews(q.news)
	if err != nil {
		return nil, err
	}
	o, err := p.Tickets.OrderOf(ctx, q.bought, q.bought.Language)
	if err != nil {
		return nil, err
	}
	all, err := p.Tickets.Invoices(ctx, o)
	if err != nil {
		return nil, err
	}

	var i *ticket.Invoice
	if at := slices.IndexFunc(all, func(i *ticket.Invoice) bool { return i.Number == news.Invoice }); at >= 0 {
		i = all[at]
	} else if len(all) > 0 && o.Outstanding > 0 && o.PayUntil > 0 {
		i = all[len(all)-1].Reminder(o.Purchase)
	} else {
		return nil, errOutdated
	}

	m := NewMail(o.Words, o.T("mail_invoice", i.Title(), o.Title()))
	m.Headline = i.Title()
	switch {
	case q.template == sale.MailReminder:
		m.Say(o.T("mail_invoice_reminder"))
	case q.template == sale.MailDueDay:
		m.Say(o.T("mail_invoice_moved"))
	case o.Billing == sale.Lapsed && len(o.Tickets) == 0 && i.IsCredit():
		m.Say(o.T("invoice_lapsed"))
	default:
		m.Say(o.T("mail_invoice_attached", i.Title(), o.Money(max(i.Total(), -i.Total()), i.Currency)))
	}

	if i == all[len(all)-1] && i.ToPay > 0 && o.PayUntil > 0 && o.PayUntil != i.PayUntil { // the day has moved since
		m.Say(i.Reminder(o.Purchase).Request())
	} else {
		m.Say(i.Request())
	}
	if i.ToPay > 0 {
		m.Facts(o.T("invoice_transfer"), i.BankDetails()...)
		if o.Billing == sale.Withheld {
			m.Say(o.Withheld())
		}
	}
	m.Button("", o.T("mail_invoice_button"), o.Link)
	m.NameOrder(o.Purchase)

	file, err := p.Tickets.InvoicePDF(ctx, i)
	if err != nil {
		return nil, err
	}
	m.Attach(File{Name: i.FileName(), Type: PDFType, Content: file})
	if xml := i.XML(); xml != nil {
		m.Attach(File{Name: i.XMLName(), Type: einvoice.MediaType, Content: xml})
	}
	return m, nil
}
