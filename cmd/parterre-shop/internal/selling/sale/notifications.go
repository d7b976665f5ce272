package sale

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/httpapi/client"
)

// This file decides which mail a buyer gets. The step Settle calls notifyBuyer in the transaction that stores its
// result. notifyBuyer goes through these parts:
//
//  1. readNotified reads what the buyer was told last, from the purchase's column told.
//  2. newsSince compares the present orders with that. The difference is the "news".
//  3. A purchase that was just sold gets the mail with its tickets (notifyOfTickets). Any later mail tells the news,
//     and the money that has gone back (notifyOfChange).
//
// An exchange is two purchases, and its buyer should get one mail. So the new purchase's mail waits for a short time,
// and the settling of the old purchase puts its news into that mail (joinExchange).
//
// A mail is a row of the table mails, written in the transaction of the step, and package mailer sends it. Each mail
// has a unique name, so a step that is repeated queues no second mail. AnnounceCancellation and ClaimFact use the same
// table to take a name without sending anything, so that two different mails do not tell the same fact.

// The mails that a purchase leads to.
const (
	MailTickets   = "tickets"          // here they are
	MailReceived  = "received"         // tickets were passed on to you
	MailExchanged = "exchanged"        // here they are, and those of your earlier purchase have ended
	MailChanged   = "changed"          // tickets have ended, or money goes back
	MailCalledOff = "called_off"       // the event is cancelled, and with it your tickets
	MailRefund    = "refund"           // the money of a cancelled event goes back now
	MailRefunded  = "refunded"         // there are no tickets, and your money comes back
	MailUnpaid    = "unpaid"           // your money was on its way, and never came
	MailOwed      = "owed"             // your refund has failed, or is too old
	MailAccount   = "refund_account"   // we have a bank account for your refund, or need one
	MailPay       = "pay"              // staff have chosen places for you
	MailInvoice   = "invoice"          // here is an invoice, or a credit note
	MailReminder  = "payment_reminder" // your invoice is nearly due
	MailDueDay    = "due_day"          // your invoice is due on another day, since the event has moved
	MailReplaced  = "replaced"         // a recovery has given your tickets new codes
	MailNewCard   = "new_card"         // your gift card was lost, and has a new code
	MailLost      = "lost"             // a recovery could not give you your seats again

	// Package notices sends these two, and they are noted here so that no second mail says the same.
	mailCancellation           = "cancellation"
	mailCancellationWithRefund = "cancellation_with_refund"
)

// The core's reasons why a ticket has ended.
const (
	WhyCancelled = "cancelled"
	WhyChanged   = "changed"
	WhyPassedOn  = "split"
)

// News is what has happened to a purchase since its buyer was last told. It is kept with the mail.
type News struct {
	Ended    []EndedTicket `json:"ended,omitempty"`
	Refunded int64         `json:"refunded,omitempty"`
	// ToGiftCard has gone back to a gift card, and ToGiveBack waits for staff to hand it out or transfer it.
	ToGiftCard int64 `json:"gift,omitempty"`
	ToGiveBack int64 `json:"give_back,omitempty"`
	// Blocked and Undecided are as in [RefundSplit].
	Blocked   int64 `json:"blocked,omitempty"`
	Undecided int64 `json:"undecided,omitempty"`
	// ToEarlier has gone back to the purchase whose tickets were exchanged for these, which refunds it.
	ToEarlier int64 `json:"earlier,omitempty"`
	// IsCreditBack says that an exchange has given back money that this purchase had paid.
	IsCreditBack bool     `json:"credit_back,omitempty"`
	Repriced     []string `json:"repriced,omitempty"` // the names of the tickets with another type or price
	// Purchase is the purchase that had these tickets. After an exchange it is not the mail's own purchase.
	Purchase string `json:"purchase,omitempty"`
	Invoice  int64  `json:"invoice,omitempty"` // its number
}

// EndedTicket is a ticket that is not valid any more.
type EndedTicket struct {
	Event    string `json:"event"`
	Place    string `json:"place"`
	IsArea   bool   `json:"area,omitempty"`
	Why      string `json:"why"`
	WasGiven bool   `json:"given,omitempty"` // the buyer had passed it on before

	IsExchanged bool `json:"exchanged,omitempty"`
	ticket      string
}

// ReadNews reads the column news of a mail. Mails of earlier versions have none.
func ReadNews(column string) (*News, error) {
	n := &News{}
	return n, asJSON{n}.Scan(column)
}

// notifiedState is what a buyer knows of a purchase. It is stored in the column told. The core raises an order's
// version with each change, so a higher sum of versions shows that something has changed.
type notifiedState struct {
	Changes uint32   `json:"changes"`         // the sum of the versions of the buyer's own orders
	Ended   []string `json:"ended,omitempty"` // the names of the tickets that the buyer knows to have ended
	IsAll   bool     `json:"all,omitempty"`   // set by a recovery: the buyer knows all that the orders show now

	Repriced   map[string]int `json:"repriced,omitempty"`    // by order: how often a ticket has got another type or price
	CreditBack int64          `json:"credit_back,omitempty"` // the money that has come back from later exchanges
}

// DueForTypes returns what a buyer has yet to pay after a change of ticket types, unless an invoice asks for it. Other
// missing sums are for staff to judge: they may have refunded them on purpose.
func (s *Sale) DueForTypes(ctx context.Context, p *Purchase) (int64, error) {
	if p.Outstanding <= 0 || p.Payment == ByInvoice || p.ChargedBack > 0 {
		return 0, nil
	}

	var known notifiedState
	err := s.Store.QueryRowContext(ctx, `select told from purchases where purchase = $1`, p.ID).Scan(asJSON{&known})
	if err != nil {
		return 0, err
	}
	if len(known.Repriced) == 0 {
		return 0, nil
	}
	return p.Outstanding, nil
}

// noteRefunds writes the money that has gone back since the last settling into the history, whether or not a mail tells
// of it. A cart that gives a gift card's share back has refunded nothing.
func (s *Sale) noteRefunds(tx *sql.Tx, p *Purchase, l *ledger) error {
	h := s.History()
	// The provider's sum Refunded rises with each refund, and falls when one fails. So the refunds that were made are
	// the change of the sum plus the failures: if 30 were refunded and an earlier refund of 10 has failed, the sum has
	// risen by 20. The failures are those that the ledger has newly found, and at least as much as the sum has fallen.
	change := l.money.Refunded - p.Refunded
	failed := max(l.newlyFailed(), -change)
	if err := h.AddRefund(tx, p.ID, orderhistory.Refunded, change+failed); err != nil {
		return err
	}
	if err := h.AddRefund(tx, p.ID, orderhistory.RefundFailed, failed); err != nil {
		return err
	}

	if p.SoldAt == 0 {
		return nil
	}
	if err := h.AddRefund(tx, p.ID, orderhistory.ToGiftCard, l.toGiftCard); err != nil {
		return err
	}
	return h.AddRefund(tx, p.ID, orderhistory.ToEarlier, l.toCredit)
}

// notifyBuyer queues one mail about all that has happened since the last mail, unless nothing concerns this buyer.
//
// p is the purchase as it was before this settling, so p.SoldAt is still 0 in the first settling after the sale. sold
// has its present orders. The ledger l has its present money, and the sums that this settling gives back.
func notifyBuyer(tx *sql.Tx, p *Purchase, sold *soldOrders, l *ledger) error {
	money := l.money
	// sold.over has the events that the core has deleted. If all are deleted, only the bank can have had news.
	if len(sold.orders) == 0 && len(sold.over) > 0 {
		return nil
	}
	if p.SoldAt == 0 && sold.places == 0 { // the sale came to nothing
		if money.Captured == 0 {
			return nil
		}
		return AddMail(tx, p.ID+".refunded", p.ID, MailRefunded)
	}

	// Find the news, and store what the buyer knows now. That is stored even if no mail follows, so that a later mail
	// does not bring this up as news.
	before, err := p.readNotified(tx, sold)
	if err != nil {
		return err
	}
	if before.IsAll { // after a recovery, the present state takes the place of the known one, so it is no news
		_, before = p.newsSince(before, sold)
	}
	news, now := p.newsSince(before, sold)

	if err := p.noteCancellations(tx, news.Ended); err != nil {
		return err
	}
	if err := p.set(`told = $2`, asJSON{now})(tx); err != nil {
		return err
	}

	if p.HidesCodes() { // the tickets are withheld until an invoice is paid, and the invoices tell of any change
		return nil
	}
	isBeingImported := p.IsPaidBefore() && p.SoldAt == 0
	if p.IsTakenBack() || isBeingImported { // the buyer has the tickets of the system from which the order was imported
		return nil
	}
	if p.SoldAt == 0 { // this settling is the first after the sale
		return p.notifyOfTickets(tx, p.mailName(sold))
	}

	// Add the money to the news. p still has the sums of the last settling, so the differences are what is new.
	news.Refunded = max(0, money.Refunded-p.Refunded)
	news.ToEarlier = l.toCredit
	news.Blocked = l.newlyBlocked
	news.Undecided = max(0, l.undecided-p.Undecided())
	news.ToGiftCard = l.toGiftCard
	// An outstanding sum below 0 is money that staff must give back. The undecided part is told separately.
	news.ToGiveBack = max(0, -l.outstanding-p.ToGiveBack()-news.Undecided)

	// If these tickets were exchanged, the news goes into the waiting mail with the new tickets.
	joined, err := p.joinExchange(tx, news)
	if err != nil {
		return err
	}
	if joined {
		return nil
	}

	// Otherwise the news gets a mail of its own, if the orders have changed or the provider has refunded money.
	name := p.mailName(sold)
	haveOrdersChanged := len(news.Ended) > 0 || now.Changes != before.Changes
	if !haveOrdersChanged {
		if news.Refunded <= 0 {
			return nil
		}

		// The mail about this state of the orders may exist already, so a later refund needs a name of its own.
		name += fmt.Sprintf(".refund.%d", money.Refunded)
	}

	if err := news.markExchanged(tx); err != nil {
		return err
	}
	return p.notifyOfChange(tx, name, news)
}

// markExchanged marks the tickets that exchanges have ended. The core calls them cancelled.
func (n *News) markExchanged(tx *sql.Tx) error {
	for i := range n.Ended {
		e := &n.Ended[i]
		order, _, _ := strings.Cut(e.ticket, "-") // a ticket's name is its order's ID, a dash and a number
		err := tx.QueryRow(`select exists (select 1 from exchanges where event = $1 and order_id = $2 and at > 0
			and (' ' || names || ' ') like $3)`, e.Event, order, "% "+e.ticket+" %").Scan(&e.IsExchanged)
		if err != nil {
			return err
		}
	}
	return nil
}

// mailName returns the name of the mail about a state of the orders: the purchase's ID, a dot, and the sum of their
// versions. Two orders with the versions 1 and 3 give "ID.4". The sum rises with each change, so each state is told
// once.
func (p *Purchase) mailName(sold *soldOrders) string {
	changes := uint32(0)
	for _, o := range sold.orders {
		changes += o.Version
	}

	name := fmt.Sprintf("%s.%d", p.ID, changes)
	if len(sold.over) > 0 { // the versions of deleted events' orders are missing from the sum
		name += fmt.Sprintf("-%d", len(sold.over))
	}
	if len(p.lost) > 0 { // a recovery has made orders anew, whose versions begin again
		name += fmt.Sprintf("+%d", len(p.lost))
	}
	return name
}

// readNotified reads what the buyer knows. Before the sale that is nothing.
func (p *Purchase) readNotified(tx *sql.Tx, sold *soldOrders) (known *notifiedState, err error) {
	if p.SoldAt == 0 {
		return &notifiedState{}, nil
	}

	err = tx.QueryRow(`select told from purchases where purchase = $1`, p.ID).Scan(asJSON{&known})
	if err != nil {
		return nil, err
	}
	if known != nil {
		return known, nil
	}

	// Earlier releases did not write the column told. Their buyers know of the tickets that ended before their last
	// mail.
	var last int64
	err = tx.QueryRow(`select coalesce(max(created), 0) from mails where purchase = $1 and template in ($2, $3)`,
		p.ID, MailTickets, MailChanged).Scan(&last)
	if err != nil {
		return nil, err
	}

	known = &notifiedState{}
	for _, o := range sold.orders {
		for i := range o.Removed {
			if r := &o.Removed[i]; r.At.UnixMilli() <= last {
				known.Ended = append(known.Ended, r.Ticket)
			}
		}
	}
	return known, nil
}

// newsSince compares a purchase's orders with what its buyer knew before. It returns what the buyer does not know yet,
// and all that the buyer knows once that is told. The sums of money in the news are left for the caller.
//
// sold also has the orders of those to whom tickets were passed on. Such a ticket concerns this buyer again only when
// it is cancelled, since its money goes back then.
func (p *Purchase) newsSince(before *notifiedState, sold *soldOrders) (*News, *notifiedState) {
	news := &News{Purchase: p.ID}
	now := &notifiedState{Repriced: map[string]int{}}
	// These payments are money that the purchase had given to a later exchange, and has got back.
	now.CreditBack = p.Payments.sum(func(m *Payment) bool { return m.isLent() && m.Amount > 0 })
	news.IsCreditBack = now.CreditBack > before.CreditBack

	parts := p.Parts()
	for _, o := range sold.orders {
		isOwn := slices.Contains(parts, Part{Event: o.Event, Hold: o.Order})
		if isOwn {
			now.Changes += o.Version
		}

		// o.Repriced has an entry for each change of a ticket's type or price. The buyer knows the first so many of
		// them.
		for i := range o.Repriced {
			now.Repriced[o.Order]++
			if i >= before.Repriced[o.Order] {
				news.Repriced = append(news.Repriced, o.Repriced[i].Ticket)
			}
		}

		// New codes move the tickets from an old order to this one. That adds a version to each, and is no news.
		if p.IsReissued(o.Event, o.Order) {
			now.Changes -= 2
		}

		// o.Removed has the tickets that have left the order. The tickets that concern the buyer are news, unless they are
		// known.
		for i := range o.Removed {
			r := &o.Removed[i]
			isRefundedHere := r.Why == WhyCancelled && p.Payer == "" // without another payer, p has paid itself
			hasOnlyNewCode := p.IsReissued(o.Event, r.Order)
			concernsBuyer := isOwn || isRefundedHere
			if !concernsBuyer || hasOnlyNewCode {
				continue
			}

			now.Ended = append(now.Ended, r.Ticket)

			// writeOrders adds a suffix with "/" to an ended ticket's name if its seat has come back to the order.
			hasComeBack := r.Why == WhyChanged && strings.Contains(r.Ticket, "/")
			if !slices.Contains(before.Ended, r.Ticket) && !hasComeBack {
				wasGiven := !isOwn
				news.Ended = append(news.Ended, endedOf(o.Event, r, wasGiven))
			}
		}
	}

	if len(sold.over) > 0 { // the versions of deleted events' orders are missing from the sum
		now.Changes = before.Changes
	}
	return news, now
}

func endedOf(event string, r *client.RemovedPlace, wasGiven bool) EndedTicket {
	return EndedTicket{
		Event: event, Place: r.Seat + r.Table + r.Area, IsArea: r.Area != "", Why: r.Why, WasGiven: wasGiven,
		ticket: r.Ticket,
	}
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

// notifyOfChange queues a mail about a change. If the change is an event's cancellation, the buyer may know of it
// already.
func (p *Purchase) notifyOfChange(tx *sql.Tx, name string, news *News) error {
	event, err := news.cancelledEvent(tx, p)
	if err != nil {
		return err
	}
	if event == "" {
		_, err := addNews(tx, name, p.ID, MailChanged, news)
		return err
	}

	// One mail tells of the cancellation, whether this one or the announcement of package notices comes first.
	first := cancellationMail(p.ID, event)
	isFirst, err := addNews(tx, first, p.ID, MailCalledOff, news)
	if err != nil {
		return err
	}
	if isFirst {
		return nil
	}

	// A second mail is only about the money, unless the announcement has promised it already.
	var said string
	if err := tx.QueryRow(`select template from mails where mail = $1`, first).Scan(&said); err != nil {
		return err
	}
	if news.Refunded <= 0 || said == mailCancellationWithRefund {
		return nil
	}
	_, err = addNews(tx, name, p.ID, MailRefund, news)
	return err
}

// cancelledEvent returns the event whose cancellation has ended all tickets of the news; "" = they had another reason.
// Add-ons, such as parking, are of other events, and so are left out unless only add-ons have ended.
func (n *News) cancelledEvent(tx *sql.Tx, p *Purchase) (event string, err error) {
	ended := slices.DeleteFunc(slices.Clone(n.Ended), func(e EndedTicket) bool {
		l := p.FirstLineFor(e.Event)
		return l != nil && (l.IsExtra || l.IsBeside) // an add-on, or an event that only accompanies others
	})
	if len(ended) == 0 {
		ended = n.Ended
	}

	isOther := func(e EndedTicket) bool { return e.Why != WhyCancelled || e.Event != ended[0].Event }
	if len(ended) == 0 || slices.ContainsFunc(ended, isOther) {
		return "", nil
	}

	isCancelled, err := isCalledOff(tx, ended[0].Event)
	if err != nil {
		return "", err
	}
	if !isCancelled {
		return "", nil
	}
	return ended[0].Event, nil
}

// cancellationMail returns the name of the mail that tells a buyer that an event is cancelled.
func cancellationMail(purchase, event string) string {
	hash := sha256.Sum256([]byte(event)) // a key has characters that a Message-ID must not have
	return fmt.Sprintf("%s.off.%x", purchase, hash[:6])
}

// AnnounceCancellation notes that another mail tells a buyer of a cancelled event, and whether it says that the money
// is on its way. It reports false if a mail about the purchase has told that since a time in milliseconds.
func (s *Sale) AnnounceCancellation(purchase, event string, withRefund bool, since int64) (isFirst bool, err error) {
	template := mailCancellation
	if withRefund {
		template = mailCancellationWithRefund
	}

	// The row is finished from the start, so nothing is sent for it. It only takes the name: see notifyOfChange.
	return s.Store.ChangeTx(`insert into mails (mail, step, created, purchase, template)
		values ($1, $2, $3, $4, $5) on conflict (mail) do update set template = excluded.template
		where mails.due is null and (mails.template != $6 or mails.created < $7)`,
		cancellationMail(purchase, event), jobs.Done, jobs.Now(), purchase, template, MailCalledOff, since)
}

// AddMail queues a mail. Its name is the Message-ID, and a name is queued only once.
func AddMail(tx *sql.Tx, mail, purchase, template string) error {
	_, err := addNews(tx, mail, purchase, template, &News{})
	return err
}

// addNews queues a mail with its news, and reports false if a mail has that name already.
func addNews(tx *sql.Tx, mail, purchase, template string, news *News) (isNew bool, err error) {
	return store.Insert(tx, `insert into mails (mail, step, due, created, purchase, template, news)
		values ($1, 'send', $2, $2, $3, $4, $5)`, mail, jobs.Now(), purchase, template, asJSON{news})
}

// MailQueue returns the queue of the table mails. The caller, which sends the mails, sets the queue's other fields.
func MailQueue(s *store.Store) *jobs.Queue { return &jobs.Queue{Store: s, Table: "mails", Key: "mail"} }

// Claimed is the template of the rows in mails that are no mails. Where several mails could tell a buyer the same fact,
// such a row notes which of them does: see ClaimFact.
const Claimed = "claimed"

// ClaimFact stores a value for a fact, such as the mail that tells it. It reports false if the fact has got another
// value since a time.
func ClaimFact(s *store.Store, fact, value, purchase string, since int64) (isFirst bool, err error) {
	return s.ChangeTx(`insert into mails (mail, step, created, purchase, template, news) values ($1, $2, $3, $4, $5, $6)
		on conflict (mail) do update set news = excluded.news, created = excluded.created
		where mails.news = excluded.news or mails.created < $7`,
		fact, jobs.Done, jobs.Now(), purchase, Claimed, value, since)
}
