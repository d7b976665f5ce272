package sale

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
)

// This file is the part of settling that concerns invoices, and the wait for an invoice's bank transfer.
//
//  1. For a purchase that gets invoices, settling (settle_money.go) calls planBilling, which only reads, except that
//     nextInvoice may itemise a restored invoice. It then calls withBilling, which adds the writes. If a transfer is
//     awaited, the next step is Owed, and not Done.
//  2. A worker runs that step, the function owed, when the reminder is due, and again when the wait ends.
//  3. If the money comes before that, a booking such as PayInvoice has the purchase settled again. With nothing
//     outstanding, planBilling awaits no transfer, and withheld tickets are sent.
//  4. If it does not come, owed has the tickets cancelled, or leaves the missing sum to staff.
//
// For example, an invoice of Monday, 2 March, for an event in May is due at the end of 16 March. The reminder comes on
// 13 March, and the wait ends three working days after the due day, at the end of 19 March. invoice_due.go has these
// rules.
//
// A purchase's Billing is Withheld while the tickets' codes are hidden until the money has come, and Lapsed once such
// tickets were not paid in time. [Purchase.HidesCodes] reports both. With Invoiced, the buyer has the codes.

// billingUpdate is what settle changes for a purchase that gets invoices.
type billingUpdate struct {
	invoice  *Invoice // the next invoice; nil = the bill has not changed
	payUntil int64    // when the transfer is due; 0 = none is awaited
	dueFor   int64    // the event's start from which payUntil was worked out
	isMoved  bool     // payUntil has just changed, because the event has moved
	isPaid   bool     // the invoice has just been paid, so the withheld codes are shown from now on
}

// planBilling works out a purchase's next invoice, and whether it waits for a transfer. sold has its orders and their
// new bill. The ledger l compares their cost with what was paid, and l.outstanding is what the buyer still owes.
func (s *Sale) planBilling(ctx context.Context, p *Purchase, sold *soldOrders, l *ledger) (b billingUpdate, err error) {
	if b.invoice, err = s.nextInvoice(ctx, p, sold.bill, l); err != nil {
		return b, err
	}

	// Withheld codes are shown once all is paid, unless the bank may have taken the transfer back.
	if p.HidesCodes() && l.outstanding <= 0 && sold.places > 0 {
		isInDoubt, err := s.mayBeTakenBack(ctx, p)
		if err != nil {
			return b, err
		}
		b.isPaid = !isInDoubt
	}

	if p.Payment == ByInvoice && l.outstanding > 0 {
		if err := s.planDueDay(ctx, p, &b); err != nil {
			return b, err
		}
	}

	// While a transfer is awaited, the ledger opens no case for staff about the missing money.
	if b.payUntil > 0 {
		l.dropMissingCase()
	}
	if b.invoice != nil {
		b.invoice.ToPay = l.outstanding
		b.invoice.PayUntil = b.payUntil
	}
	return b, nil
}

// planDueDay sets in b when the transfer for an unpaid purchase is due. A new invoice begins a wait if the purchase is
// just being sold, or waits for nothing yet. A wait that is under way keeps its day, unless its event has moved.
func (s *Sale) planDueDay(ctx context.Context, p *Purchase, b *billingUpdate) error {
	hasNewCharge := b.invoice != nil && !b.invoice.IsCredit()
	beginsWait := hasNewCharge && (p.SoldAt == 0 || p.PayUntil == 0)
	isWaiting := p.PayUntil > 0
	if !beginsWait && !isWaiting {
		return nil
	}

	start, err := s.earliestStart(ctx, p)
	if err != nil {
		return err
	}
	b.dueFor = startMillis(start)
	if beginsWait {
		b.payUntil = dueDay(s.local(jobs.Now()), start).UnixMilli()
		return nil
	}

	if b.payUntil, err = s.presentDueDay(ctx, p, start); err != nil {
		return err
	}
	b.isMoved = b.payUntil != p.PayUntil
	return nil
}

// withBilling takes next, which is how settling would end, and returns it with the changes of b. They are written in
// one transaction with the step, so a settling that is repeated after a crash writes no invoice twice.
func (s *Sale) withBilling(p *Purchase, b billingUpdate, next jobs.Next) jobs.Next {
	if b.payUntil > 0 && next.Step == jobs.Done {
		next.Step = Owed
		next.Wait = s.untilNextLook(b.payUntil)
	}

	next.Write = store.InOrder(next.Write, func(tx *sql.Tx) error {
		if err := p.set(`pay_until = $2, due_for = $3`, b.payUntil, b.dueFor)(tx); err != nil {
			return err
		}
		if b.isMoved && b.invoice == nil { // else the invoice names the new day
			if err := AddMail(tx, fmt.Sprintf("%s.due.%d", p.ID, jobs.Now()), p.ID, MailDueDay); err != nil {
				return err
			}
		}
		if b.isPaid {
			if err := p.showCodes(tx); err != nil {
				return err
			}
		}

		if b.invoice == nil {
			return nil
		}
		return s.writeInvoice(tx, b.invoice)
	})
	return next
}

// showCodes ends the withholding of a purchase's tickets, and sends them.
func (p *Purchase) showCodes(tx *sql.Tx) error {
	if err := p.set(`billing = $2`, Invoiced)(tx); err != nil {
		return err
	}
	return AddMail(tx, p.ID+".paid", p.ID, MailTickets)
}

// untilNextLook returns the time until the reminder, or after that until the wait ends.
func (s *Sale) untilNextLook(payUntil int64) time.Duration {
	due := s.local(payUntil)
	if wait := time.Until(remindAt(due)); wait > 0 {
		return wait
	}
	return max(time.Second, time.Until(lapsesAt(due)))
}

// owed is the step Owed. It reminds a buyer of an invoice, and later ends the wait.
func (s *Sale) owed(ctx context.Context, p *Purchase) (jobs.Next, error) {
	start, err := s.earliestStart(ctx, p)
	if err != nil {
		return jobs.Next{}, err
	}
	if startMillis(start) != p.dueFor { // the event has moved, so settling must first move the due day
		return jobs.Next{Step: Settle}, nil
	}

	now := time.Now()
	if now.Before(lapsesAt(s.local(p.PayUntil))) {
		return s.remindAndWait(p, now), nil
	}

	tickets, err := s.Tickets(ctx, p)
	if err != nil {
		return jobs.Next{}, err
	}
	isInDoubt, err := s.isDebtInDoubt(ctx, p)
	if err != nil {
		return jobs.Next{}, err
	}

	// If staff have to decide, only the wait ends. Settling then lists the missing sum for them.
	hasBegun := start != nil && start.Before(now)
	needsStaff := isInDoubt || hasBegun || !p.HidesCodes()
	if needsStaff || len(tickets) == 0 {
		return jobs.Next{Step: Settle, Write: p.set(`pay_until = 0`)}, nil
	}
	return p.lapse(tickets), nil
}

// remindAndWait returns the result that repeats the step Owed later, and queues the reminder if its time has come.
// repeatIfStale leads to settling instead if an order has changed meanwhile.
func (s *Sale) remindAndWait(p *Purchase, now time.Time) jobs.Next {
	remind := func(tx *sql.Tx) error {
		if now.Before(remindAt(s.local(p.PayUntil))) {
			return nil
		}
		// The mail's name has the due day, so each due day gets one reminder, however often the step runs.
		return AddMail(tx, fmt.Sprintf("%s.reminder.%d", p.ID, p.PayUntil), p.ID, MailReminder)
	}
	return jobs.Next{Wait: s.untilNextLook(p.PayUntil), Write: store.InOrder(remind, p.repeatIfStale)}
}

// isDebtInDoubt reports whether an overdue purchase is not plainly unpaid: a part was paid other than by gift cards, a
// bank's file has money that may be for it, a statement is missing, or a recovery has restored one of its invoices.
func (s *Sale) isDebtInDoubt(ctx context.Context, p *Purchase) (bool, error) {
	invoices, err := s.InvoicesOf(ctx, p)
	if err != nil {
		return false, err
	}
	isBankChecked, err := s.areStatementsRead(ctx, invoices, s.local(p.PayUntil))
	if err != nil {
		return false, err
	}
	isInBankFile, err := s.mayBePaid(ctx, p) // after the days, since an import stores its transfers first
	if err != nil {
		return false, err
	}
	hasUnnamed, err := s.hasUnnamedCredit(ctx, p)
	if err != nil {
		return false, err
	}

	isPartlyPaid := p.Payments.Sum() > p.Payments.By(Gift)
	isRestored := slices.ContainsFunc(invoices, func(i Invoice) bool { return i.IsRestored })
	return isPartlyPaid || isInBankFile || hasUnnamed || !isBankChecked || isRestored, nil
}

// lapse returns the step that cancels the tickets of an invoice which was not paid in time.
func (p *Purchase) lapse(tickets []Ticket) jobs.Next {
	names := make([]string, len(tickets))
	for i := range tickets {
		names[i] = tickets[i].Name
	}

	// The step Cancel ends the tickets that the column cancelling names. The column accepted would have the terms of a
	// refund, and there are none here.
	write := p.set(`pay_until = 0, billing = $2, cancelling = $3, accepted = ''`, Lapsed, asJSON{names})
	return jobs.Next{Step: Cancel, Write: store.InOrder(write, p.noteCalledOff(names...), p.endSubscriptions)}
}

// ErrNotOwed says that a purchase does not wait for a bank transfer, or not for that sum.
var ErrNotOwed = errors.New("sale: the purchase does not wait for this")

// changeUnpaid runs write for a purchase that owes exactly sum on an invoice, and then settles it. a is the entry for
// the purchase's history. It returns ErrNotOwed if another sum is outstanding by now, as when a form was sent twice.
func (s *Sale) changeUnpaid(
	ctx context.Context, id string, sum int64, a *orderhistory.Action, write func(*sql.Tx) error,
) error {
	return s.changeWhenFree(ctx, id, func(tx *sql.Tx) error {
		if err := s.resume(tx, id, a); err != nil {
			return err
		}

		var isOwed bool
		err := tx.QueryRow(`select payment = $2 and outstanding > 0 and outstanding = $3 from purchases
			where purchase = $1`, id, ByInvoice, sum).Scan(&isOwed)
		if err != nil {
			return err
		}
		if !isOwed {
			return ErrNotOwed
		}

		return write(tx)
	})
}

// ShowCodes gives a buyer the tickets before the invoice is paid. The places are then never cancelled by themselves.
func (s *Sale) ShowCodes(ctx context.Context, p *Purchase, a *orderhistory.Action) error {
	return s.changeUnpaid(ctx, p.ID, p.Outstanding, a, p.showCodes)
}

// PayInvoice books a payment that staff have taken or seen for an invoice, if as much is outstanding as they saw.
func (s *Sale) PayInvoice(ctx context.Context, m Payment, outstanding int64, a *orderhistory.Action) error {
	m.Who = a.Who
	return s.changeUnpaid(ctx, m.Purchase, outstanding, a, func(tx *sql.Tx) error { return bookForInvoice(tx, &m) })
}

// bookForInvoice books a payment, and lowers what is outstanding at once: settling may have to wait for the core.
func bookForInvoice(tx *sql.Tx, m *Payment) error {
	isNew, err := book(tx, m)
	if err != nil {
		return err
	}
	if !isNew {
		return nil
	}

	_, err = tx.Exec(`update purchases set outstanding = outstanding - $2 where purchase = $1`, m.Purchase, m.Amount)
	return err
}
