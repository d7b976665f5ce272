package sale

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Staff import the files in which their bank lists the account's transfers (package bankimport). This file books such
// a transfer for its purchases, and tells which purchases are named by a transfer that staff have yet to decide about.

// bankFilePrefix begins the IDs of the payments that come from a bank's file. Such an ID is "bank/TRANSFER/N", where N
// counts the purchases among which the transfer is divided.
const bankFilePrefix = "bank/"

// IsBankByHand reports whether the payment is a bank transfer that staff have booked without a bank's file.
func (m *Payment) IsBankByHand() bool {
	return m.Means == Bank && !strings.HasPrefix(m.ID, bankFilePrefix)
}

// OfTransfer returns the purchase's share of a transfer that [Sale.BookTransfer] has booked.
func (p *Purchase) OfTransfer(id string) int64 {
	return p.Payments.sum(func(m *Payment) bool { return strings.HasPrefix(m.ID, bankFilePrefix+id+"/") })
}

// ThroughBank returns the money that imported files have shown to leave the seller's account for this purchase. It is a
// part of [Purchase.ByHand]. Mostly the bank has reversed a payment, but a file does not tell that from a refund.
func (p *Purchase) ThroughBank() int64 {
	return -p.Payments.sum(func(m *Payment) bool { return m.Amount < 0 && strings.HasPrefix(m.ID, bankFilePrefix) })
}

// BookTransfer books one transfer m from a bank's file, and divides it among the purchases with the given IDs. Of an
// incoming transfer, each purchase gets at most what it still owes. Of an outgoing one (m.Amount is below 0), each
// loses at most what it has paid by transfer. The last purchase takes whatever remains. payer is the name in the file,
// and the day of the transfer is the day that m.At has in UTC.
//
// accept lets the caller check the purchases first, in the same transaction. Only their ID, Outstanding and Payments
// are set. If it returns an error, nothing is booked. The purchases are settled later, by the workers of the queue.
func (s *Sale) BookTransfer(
	ctx context.Context, m Payment, payer string, ids []string, accept func(*sql.Tx, []Purchase) error,
) error {
	// A bank gives only the day. The payment is booked at noon of that day in the shop's zone.
	year, month, day := time.UnixMilli(m.At).UTC().Date()
	m.At = time.Date(year, month, day, 12, 0, 0, 0, s.local(m.At).Location()).UnixMilli()

	write := func(tx *sql.Tx) error {
		purchases := make([]Purchase, len(ids))
		for i, id := range ids {
			if err := s.lockPayments(tx, id, &purchases[i]); err != nil {
				return err
			}
		}
		if err := accept(tx, purchases); err != nil {
			return err
		}
		return s.bookShares(tx, m, payer, ids, purchases)
	}
	return whenFree(ctx, func() error { return s.Store.Tx(write) })
}

// bookShares divides a transfer among the purchases with the given IDs, and books each share.
func (s *Sale) bookShares(tx *sql.Tx, transfer Payment, payer string, ids []string, purchases []Purchase) error {
	left := transfer.Amount
	for i := range purchases {
		share := transfer
		share.ID = fmt.Sprint(bankFilePrefix, transfer.ID, "/", i) // the same for a repeat, so nothing is booked twice
		share.Purchase = ids[i]
		share.Means = Bank

		switch {
		case i == len(ids)-1:
			share.Amount = left
		case transfer.Amount > 0:
			share.Amount = max(0, min(left, purchases[i].Outstanding))
		default:
			share.Amount = min(0, max(left, -purchases[i].Payments.By(Bank)))
		}
		left -= share.Amount
		if share.Amount == 0 {
			continue
		}

		share.sealedNote = s.Store.Seal(payer, "payment", share.ID)
		if err := bookForInvoice(tx, &share); err != nil {
			return err
		}
	}
	return nil
}

// lockPayments schedules a purchase for settling, which locks its row, and reads what is paid and outstanding.
func (s *Sale) lockPayments(tx *sql.Tx, id string, into *Purchase) (err error) {
	// nil: the purchase's history gets no entry.
	if err := s.resume(tx, id, nil); err != nil {
		return err
	}
	if into.Payments, err = paymentsOf(tx, id); err != nil {
		return err
	}
	return tx.QueryRow(`select purchase, outstanding from purchases where purchase = $1`, id).
		Scan(&into.ID, &into.Outstanding)
}

// SettleAgain schedules a purchase for settling, as after staff have decided about money that has left the account.
func SettleAgain(tx *sql.Tx, id string) error { return settleAgain(context.Background(), tx, id, id) }

// mayBeTakenBack reports whether the bank may have reversed a transfer that paid for a purchase: a bank's file lists an
// outgoing transfer that names the purchase, and staff have not decided about it yet. Until they have, the buyer does
// not get the tickets' barcodes.
func (s *Sale) mayBeTakenBack(ctx context.Context, p *Purchase) (bool, error) {
	if !slices.ContainsFunc(p.Payments, func(m Payment) bool { return strings.HasPrefix(m.ID, bankFilePrefix) }) {
		return false, nil
	}

	_, debits, err := s.listedTransfers(ctx, p)
	if err != nil {
		return false, err
	}
	return debits > 0, nil
}

// mayBePaid reports whether a bank's file has money for a purchase about which staff have not decided yet. For an
// exchange, money for the earlier purchases counts, too.
func (s *Sale) mayBePaid(ctx context.Context, p *Purchase) (bool, error) {
	credits, _, err := s.listedTransfers(ctx, p)
	if err != nil {
		return false, err
	}
	if credits > 0 {
		return true, nil
	}
	if p.Request.Instead == "" { // it is no exchange
		return false, nil
	}

	earlier, err := s.Find(ctx, p.CreditFrom())
	if errors.Is(err, ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return s.mayBePaid(ctx, earlier)
}

// areStatementsRead reports whether staff have imported the statements that would show the payment of some invoices:
// those of each invoice's account, from the day of the invoice until a transfer of the due day has arrived.
func (s *Sale) areStatementsRead(ctx context.Context, invoices Invoices, due time.Time) (bool, error) {
	for i := range invoices {
		invoice := &invoices[i]
		if invoice.ToPay <= 0 {
			continue
		}

		needed := daysOfTransfer(s.local(invoice.At), due)
		covered, err := s.Store.Texts(ctx, `select day from bank_days where account = $1 and day between $2 and $3`,
			invoice.Account.IBAN, needed[0], needed[len(needed)-1])
		if err != nil {
			return false, err
		}
		if slices.ContainsFunc(needed, func(day string) bool { return !slices.Contains(covered, day) }) {
			return false, nil
		}
	}
	return slices.ContainsFunc(invoices, func(i Invoice) bool { return i.ToPay > 0 }), nil
}

// hasUnnamedCredit reports whether a transfer waits for staff that names no purchase, has come since a purchase began,
// and is large enough to pay it. It may lack its reference, or be the total of several payments.
func (s *Sale) hasUnnamedCredit(ctx context.Context, p *Purchase) (has bool, err error) {
	since := s.local(p.Created).AddDate(0, 0, -2) // a transfer has only a day, in the bank's time zone
	err = s.Store.QueryRowContext(ctx, `select exists (select 1 from transfers t
		where state = 'open' and at >= $1 and amount >= $2
		and not exists (select 1 from transfer_purchases n where n.transfer = t.transfer))`,
		since.UnixMilli(), p.Outstanding).Scan(&has)
	return has, err
}

// listedTransfers counts the transfers that wait for staff and name a purchase. Credits are incoming transfers, and
// debits are outgoing ones.
func (s *Sale) listedTransfers(ctx context.Context, p *Purchase) (credits, debits int, err error) {
	err = s.Store.QueryRowContext(ctx, `select count(*) filter (where amount > 0), count(*) filter (where amount < 0)
		from transfer_purchases n cross join transfers t
		where n.purchase = $1 and t.transfer = n.transfer and state = 'open'`, p.ID).Scan(&credits, &debits)
	return credits, debits, err
}
