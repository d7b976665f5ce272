package post

import (
	"context"
	"errors"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/ticket"
)

// errOutdated says that a mail has waited so long that it would not be true any more.
var errOutdated = errors.New("post: a mail is out of date")

// queued is a row of the table mails, with its recipient.
type queued struct {
	id, purchase, template, news string
	address                      string
	// bought is the purchase as it was when the address was read. A later read could have a link for another address.
	bought *sale.Purchase
}

// writers describe the mails of the table mails, by their templates. A template that is not here needs texts only: see
// About.
var writers = map[string]func(*Post, context.Context, *queued) (*Mail, error){
	MailOrders:         (*Post).writeOrders,
	sale.MailInvoice:   (*Post).writeInvoice,
	sale.MailReminder:  (*Post).writeInvoice,
	sale.MailOwed:      (*Post).writeAboutMoney,
	sale.MailUnpaid:    (*Post).writeAboutMoney,
	sale.MailPay:       (*Post).writeReport,
	sale.MailRefunded:  (*Post).writeReport,
	sale.MailTickets:   (*Post).writeReport,
	sale.MailReceived:  (*Post).writeReport,
	sale.MailChanged:   (*Post).writeReport,
	sale.MailExchanged: (*Post).writeReport,
	sale.MailCalledOff: (*Post).writeReport,
	sale.MailRefund:    (*Post).writeReport,
}

func (p *Post) describe(ctx context.Context, q *queued) (*Mail, error) {
	if write, has := writers[q.template]; has {
		return write(p, ctx, q)
	}
	o, err := p.Tickets.OrderOf(ctx, q.bought, q.bought.Language)
	if err != nil {
		return nil, err
	}
	return About(o, q.template), nil
}

// About returns a mail about an order from three texts: the subject mail_TEMPLATE with the event's title in it,
// mail_TEMPLATE_text, and mail_TEMPLATE_button, which leads to the order's page.
func About(o *ticket.Order, template string) *Mail {
	key := "mail_" + template
	m := NewMail(o.Words, o.T(key, o.Title()))
	m.Say(o.T(key + "_text"))
	if o.IsSeason() {
		m.Facts(o.Title())
	} else {
		m.Event(o.Event)
	}
	m.Button("", o.T(key+"_button"), o.Link)
	return m
}
