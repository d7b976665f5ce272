package sale

import (
	"database/sql"
	"fmt"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// This file decides which mail a buyer gets. The step Settle calls notifyBuyer in the transaction that stores its
// result. A purchase that was just sold gets the mail with its tickets. Any later mail has the "news": what has
// happened since the last mail, and the money that has gone back (notifications_news.go).
//
// An exchange is two purchases, and its buyer should get one mail. So the new purchase's mail waits for a short time,
// and the settling of the old purchase puts its news into that mail (joinExchange).

// notifyBuyer queues one mail about all that has happened since the last mail, unless nothing concerns this buyer.
//
// p is the purchase as it was before this settling, and sold has its present orders. The ledger l has its present
// money, and the sums that this settling gives back.
func notifyBuyer(tx *sql.Tx, p *Purchase, sold *soldOrders, l *ledger) error {
	areAllEventsDeleted := len(sold.orders) == 0 && len(sold.deletedEvents) > 0
	if areAllEventsDeleted { // only the bank can have had news
		return nil
	}
	isFirstSettling := p.SoldAt == 0
	if isFirstSettling && sold.places == 0 {
		return p.notifyOfFailedSale(tx, l.money.Captured)
	}

	news, haveOrdersChanged, err := p.takeNews(tx, sold)
	if err != nil {
		return err
	}
	if !p.getsTicketMails() {
		return nil
	}
	name := p.mailName(sold)
	if isFirstSettling {
		return p.notifyOfTickets(tx, name)
	}

	news.addMoney(p, l)
	isInExchangeMail, err := p.joinExchange(tx, news)
	if err != nil {
		return err
	}

	switch {
	case isInExchangeMail:
		return nil
	case haveOrdersChanged:
		return p.notifyOfChange(tx, name, news)
	case news.Refunded > 0: // the mail about this state of the orders may exist, so the refund needs its own name
		return p.notifyOfChange(tx, fmt.Sprintf("%s.refund.%d", name, l.money.Refunded), news)
	}
	return nil
}

// getsTicketMails reports whether settling sends the buyer mails about the tickets. It does not while they are withheld
// until an invoice is paid, since the invoices show any change. Nor does it while an order is being imported, or after
// its import was taken back, since the buyer has the tickets of the other system.
func (p *Purchase) getsTicketMails() bool {
	isBeingImported := p.IsPaidBefore() && p.SoldAt == 0
	return !p.HidesCodes() && !isBeingImported && !p.IsTakenBack()
}

// notifyOfFailedSale queues the mail about a sale that has come to nothing, if the provider has captured money for it.
func (p *Purchase) notifyOfFailedSale(tx *sql.Tx, captured int64) error {
	if captured == 0 {
		return nil
	}
	return AddMail(tx, p.ID+".refunded", p.ID, MailRefunded)
}

// mailName returns the name of the mail about a state of the orders: the purchase's ID, a dot, and the sum of their
// versions. Two orders with the versions 1 and 3 give "ID.4". The sum rises with each change, so each state gets one
// mail.
func (p *Purchase) mailName(sold *soldOrders) string {
	changes := uint32(0)
	for _, o := range sold.orders {
		changes += o.Version
	}

	name := fmt.Sprintf("%s.%d", p.ID, changes)
	if len(sold.deletedEvents) > 0 { // the versions of deleted events' orders are missing from the sum
		name += fmt.Sprintf("-%d", len(sold.deletedEvents))
	}
	if len(p.lost) > 0 { // a recovery has made orders anew, whose versions begin again
		name += fmt.Sprintf("+%d", len(p.lost))
	}
	return name
}

// exchangePatience is how long new tickets wait for the old ones to be given back, so that one mail can tell of both.
const exchangePatience = 30 * time.Second

// notifyOfTickets queues the first mail of a purchase.
func (p *Purchase) notifyOfTickets(tx *sql.Tx, name string) error {
	if p.Payer != "" { // another purchase has paid, and has passed the tickets on
		return AddMail(tx, name, p.ID, MailReceived)
	}
	if err := AddMail(tx, name, p.ID, MailTickets); err != nil {
		return err
	}
	if len(p.Cancelling) == 0 { // it is no exchange, or has given no tickets back
		return nil
	}

	// The mail of an exchange waits for joinExchange, but only if both purchases have the same address.
	_, err := tx.Exec(`update mails set waits_for = $2, due = $3 where mail = $1 and due is not null and exists (
		select 1 from purchases old join people was on was.purchase = old.purchase
		join people buys on buys.mail_hash = was.mail_hash
		where old.purchase = $2 and old.sold_at > 0 and buys.purchase = $4)`,
		name, p.Request.Instead, jobs.Now()+exchangePatience.Milliseconds(), p.ID)
	return err
}

// joinExchange puts the news of an exchanged purchase into the mail with the new tickets, if that still waits.
func (p *Purchase) joinExchange(tx *sql.Tx, news *News) (joined bool, err error) {
	return store.Changed(tx.Exec(`update mails set template = $2, news = $3, waits_for = '', due = $4
		where waits_for = $1 and waits_for != '' and due is not null and busy = 0`,
		p.ID, MailExchanged, asJSON{news}, jobs.Now()))
}

// notifyOfChange queues a mail with the news of a change.
func (p *Purchase) notifyOfChange(tx *sql.Tx, name string, news *News) error {
	if err := news.markExchanged(tx); err != nil {
		return err
	}

	event, err := news.cancelledEvent(tx, p)
	if err != nil {
		return err
	}
	if event != "" {
		return p.notifyOfCancellation(tx, event, name, news)
	}

	_, err = addNews(tx, name, p.ID, MailChanged, news)
	return err
}
