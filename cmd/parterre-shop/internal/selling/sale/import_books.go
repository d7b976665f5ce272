package sale

import (
	"context"
	"database/sql"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/journal"
	"github.com/parterre/parterre/httpapi/client"
)

// This file keeps an order that was imported from another ticket system out of the income in the shop's books, since
// the old system has booked that income. The sale is posted as usual, and one further entry reverses it against the
// account for opening balances. A later refund leaves this entry alone, and so lowers income and VAT as any other does.

// reverseOldIncome returns the function that posts that entry, or nil if the purchase has it or needs none. It works
// from the orders as they were sold, since a recovery may come after a refund. If staff have taken the import back, the
// function reverses the entry instead.
func (s *Sale) reverseOldIncome(ctx context.Context, p *Purchase, sold *soldOrders) (func(*sql.Tx) error, error) {
	subject := journal.OfImport + p.ID
	if p.IsTakenBack() { // posting no rows reverses all that the subject has
		return func(tx *sql.Tx) error { return journal.Post(tx, subject, jobs.Now()) }, nil
	}

	paid := p.Payments.By(Opening) // what the buyer has paid in the old system
	if paid == 0 {
		return nil, nil
	}
	var isPosted bool
	err := s.Store.QueryRowContext(ctx, `select exists (select 1 from postings where subject = $1)`, subject).
		Scan(&isPosted)
	if err != nil {
		return nil, err
	}
	if isPosted {
		return nil, nil
	}

	bill, err := s.billAsImported(ctx, p, sold, paid)
	if err != nil {
		return nil, err
	}
	imported := purchaseTotals{currency: p.Currency, bill: bill}
	rows := imported.sales(sold.kinds)
	for i := range rows {
		r := &rows[i]
		r.Kind = journal.KindImported
		r.Debit = journal.Opening
		r.Amount = -r.Amount
		r.VAT = -r.VAT
	}
	return func(tx *sql.Tx) error { return journal.Post(tx, subject, jobs.Now(), rows...) }, nil
}

// billAsImported returns the bill of a purchase as it was sold, with the tickets that were cancelled since. Its total
// is paid, the sum that the buyer has paid in the old system.
func (s *Sale) billAsImported(ctx context.Context, p *Purchase, sold *soldOrders, paid int64) (bill Bill, _ error) {
	for _, o := range sold.orders {
		o = withRestoredPlaces(o, func(gone client.RemovedPlace) bool { return gone.Why == WhyCancelled })
		bill.addPlaces(o.Event, o.Places)
		bill.addFees(o.Event, o.Fees)
	}

	// Orders may be lost, or have other prices by now. One more line makes the bill come to what was paid.
	// That line gets the event and the category of the bill's first line. If there is none, its category is a
	// placeholder.
	rest := BillLine{Event: p.Event, Category: restoredSum, Quantity: 1}
	if len(bill) > 0 {
		rest.Event = bill[0].Event
		rest.Category = bill[0].Category
	}
	rest.Price = paid - bill.total()
	bill.add(&rest)

	if err := s.addVAT(ctx, bill, p.Bill); err != nil {
		return nil, err
	}
	return bill, nil
}

// unbookOpening reverses the payment of an imported order that has ended without a refund.
func (p *Purchase) unbookOpening(tx *sql.Tx) error {
	if paid := p.Payments.By(Opening); paid != 0 {
		m := &Payment{Purchase: p.ID, Means: Opening, Amount: -paid, Currency: p.Currency}
		if _, err := book(tx, m); err != nil {
			return err
		}
	}
	return nil
}
