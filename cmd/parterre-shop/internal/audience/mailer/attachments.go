package mailer

import (
	"context"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

// PDFType is the type of attached PDF files.
const PDFType = "application/pdf"

// Attach adds an order's tickets to a mail, to print, its receipt, and the event for a calendar. With
// [Post.NoAttachments] it adds links to tickets and receipt instead. It adds nothing while a code is kept back.
func (p *Post) Attach(ctx context.Context, m *Mail, o *ticket.Order) error {
	if !o.HasAllCodes() {
		return nil
	}
	// A gift card is passed on, and its link would open the buyer's whole order.
	hasGiftCard := slices.ContainsFunc(o.Tickets, func(t ticket.Ticket) bool { return t.Gift != nil })
	if p.NoAttachments && !hasGiftCard {
		m.linkFiles(o)
		return nil
	}
	pdf, err := p.Tickets.PDF(ctx, o)
	if err != nil {
		return err
	}
	name, note := "tickets.pdf", o.T("mail_attached")
	if o.HasOnlyGiftCards() {
		name, note = "gift-card.pdf", o.T("gift_attached")
	}
	m.Attach(File{name, PDFType, pdf})
	switch {
	case o.HasReceiptWithTickets(): // a buyer who claims expenses must not have to give the codes away
		note = ticket.Join(" ", note, o.T("mail_receipt_inside"))
	case o.HasReceipt():
		receipt, err := p.Tickets.Receipt(ctx, o)
		if err != nil {
			return err
		}
		m.Attach(File{"receipt.pdf", PDFType, receipt})
	}
	if calendar := o.Calendar(); calendar != nil {
		m.Attach(File{"event.ics", "text/calendar; charset=utf-8", calendar})
	}
	m.Note(note, "", "")
	return nil
}

// linkFiles says where an order's tickets and receipt are.
func (m *Mail) linkFiles(o *ticket.Order) {
	m.Note(o.T("mail_download"), o.T("pdf"), o.Link+"/tickets.pdf")
	if o.HasReceipt() {
		m.Note(o.T("mail_download_receipt"), o.T("receipt"), o.Link+"/receipt.pdf")
	}
}
