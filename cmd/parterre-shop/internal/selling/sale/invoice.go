package sale

import (
	"context"
	"database/sql"
	"hash/crc32"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
)

// This file writes and reads invoices. A purchase's Bill says what it costs now, line by line. An invoice is not
// corrected: when the bill changes, the purchase gets a further invoice, or a credit note, about the difference. If
// three tickets at 20.00 were invoiced and one is returned, the credit note has one line: -1 ticket at 20.00.
//
// An invoice comes about in these steps:
//  1. beginBilling (invoice_request.go) marks the purchase as one that gets invoices.
//  2. A worker runs the step Settle, in which nextInvoice (invoice_next.go) works out the difference.
//  3. The transaction that ends the step calls writeInvoice. The invoice has its number now, but is still hidden
//     ("unrecorded").
//  4. Settle runs once more. keepRecord writes the number into the purchase's record in the cluster, and only then
//     shows the invoice and queues its mail.
//
// So the cluster has every number that anybody has seen, and a database that is restored from a backup cannot give it
// out again. A recovery rebuilds the lost invoices from those records (repair_invoices.go). They are called "restored".

// ByInvoice stands in place of a payment's name where the buyer pays by bank transfer.
const ByInvoice = "invoice"

// The values of a purchase's Billing, if it gets invoices.
const (
	Invoiced = "invoiced"
	Withheld = "withheld" // the codes of its tickets are shown once it is paid
	Lapsed   = "lapsed"   // it was withheld, and nobody paid in time
)

// HidesCodes reports whether the codes of a purchase's tickets must not be shown yet.
func (p *Purchase) HidesCodes() bool { return p.Billing == Withheld || p.Billing == Lapsed }

// Invoice is a row of invoices. It is a credit note if its total is below 0.
type Invoice struct {
	Number    int64  // the shop's own count of all invoices, and the row's key
	Printed   string // the number that people see, such as R2027-0042
	Reference string // the payment reference for a bank transfer, as programs write it
	Purchase  string
	At        int64
	Currency  string
	Lines     []InvoiceLine // what differs since the purchase's previous invoice
	VAT       []Tax         // the VAT that it states; nil = it follows from its lines alone: see Taxes
	ToPay     int64         // for the whole purchase, when the invoice was written; below 0 = to get back
	PayUntil  int64
	Account   remittance.Account
	To        remittance.Address
	Facts     *InvoiceFacts // what was true of the purchase at that time; nil = an earlier version wrote it
	// IsRestored says that a recovery has written it. Only its numbers and sums are sure to be those that were sent.
	IsRestored   bool
	isUnrecorded bool
}

// InvoiceLine is a line of a bill with its name, which outlives the event.
type InvoiceLine struct {
	BillLine
	Name string `json:"name"`          // the event's name and, in a second line of text, the kind of place
	Day  string `json:"day,omitempty"` // of its event, as 2027-03-26; "" = it has none
	// IsUntaxed marks gift cards and donations, to which VAT does not apply.
	IsUntaxed bool `json:"untaxed,omitempty"`
}

// Bill returns the lines without their names.
func (i *Invoice) Bill() (bill Bill) {
	for k := range i.Lines {
		bill = append(bill, i.Lines[k].BillLine)
	}
	return bill
}

// Total returns the sum of the lines.
func (i *Invoice) Total() (total int64) {
	for k := range i.Lines {
		total += i.Lines[k].Quantity * i.Lines[k].Price
	}
	return total
}

// IsCredit reports whether it is a credit note.
func (i *Invoice) IsCredit() bool { return i.Total() < 0 }

// Invoices are those of one purchase, the oldest first.
type Invoices []Invoice

// Payable returns the invoice whose reference a buyer is to name in a bank transfer: the newest one that is no credit
// note, and whose Number is at most upTo. If there is no such invoice, it returns the first. all must not be empty.
func (all Invoices) Payable(upTo int64) *Invoice {
	for i := len(all) - 1; i > 0; i-- {
		if all[i].Number <= upTo && !all[i].IsCredit() {
			return &all[i]
		}
	}
	return &all[0]
}

// Last returns the newest invoice.
func (all Invoices) Last() *Invoice { return &all[len(all)-1] }

// InvoicesOf returns the invoices of a purchase.
func (s *Sale) InvoicesOf(ctx context.Context, p *Purchase) (Invoices, error) {
	if p.Billing == "" {
		return nil, nil
	}
	return s.FindInvoices(ctx, `purchase = $1 order by number`, p.ID)
}

// InvoicesBelow returns up to limit invoices whose Number is below number, the newest first. If number is 0, it begins
// with the newest of all invoices.
func (s *Sale) InvoicesBelow(ctx context.Context, number int64, limit int) (Invoices, error) {
	return s.FindInvoices(ctx, `number < $1 or $1 = 0 order by number desc limit $2`, number, limit)
}

// FindByInvoice returns the purchase of an invoice.
func (s *Sale) FindByInvoice(ctx context.Context, number int64) (*Purchase, error) {
	ids, err := s.Store.Texts(ctx, `select purchase from invoices where number = $1`, number)
	if err != nil {
		return nil, err
	}
	if len(ids) == 0 {
		return nil, ErrNotFound
	}
	return s.Find(ctx, ids[0])
}

// FindInvoices returns the invoices that meet which, a condition in SQL. It leaves out those that are still unrecorded.
func (s *Sale) FindInvoices(ctx context.Context, which string, args ...any) (Invoices, error) {
	all, err := s.readInvoices(ctx, which, args...)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(all, func(i Invoice) bool { return i.isUnrecorded }), nil
}

// readInvoices works like [Sale.FindInvoices], and includes the unrecorded invoices.
func (s *Sale) readInvoices(ctx context.Context, which string, args ...any) (all Invoices, err error) {
	const columns = `select number, purchase, at, currency, bill, to_pay, pay_until, account, address,
		taxes, printed, facts, reference, restored = 1, unrecorded = 1 from invoices where `
	for scan := range s.Store.Rows(ctx, columns+which, args...) {
		var i Invoice
		var address []byte
		err := scan(&i.Number, &i.Purchase, &i.At, &i.Currency, asJSON{&i.Lines}, &i.ToPay, &i.PayUntil,
			asJSON{&i.Account}, &address, asJSON{&i.VAT}, &i.Printed, asJSON{&i.Facts}, &i.Reference,
			&i.IsRestored, &i.isUnrecorded)
		if err != nil {
			return nil, err
		}
		if err := s.unsealJSON(address, "address", i.Purchase, &i.To); err != nil {
			return nil, err
		}
		all = append(all, i)
	}
	return all, nil
}

// writeInvoice gives an invoice its two numbers, its time, the seller's account and a payment reference, and writes it.
// The counter rises in the same transaction, so no number is skipped.
func (s *Sale) writeInvoice(tx *sql.Tx, i *Invoice) error {
	i.Account = remittance.Account{} // a repeated transaction must not scan into the values of its first try
	err := tx.QueryRow(`update shop set invoices = invoices + 1 returning invoices, account`).
		Scan(&i.Number, asJSON{&i.Account})
	if err != nil {
		return err
	}

	i.At = jobs.Now()
	shopNumber := crc32.ChecksumIEEE([]byte(s.Store.Shop())) // makes this shop's references differ from those of others
	i.Reference = remittance.NewReference(shopNumber, i.Number)
	if i.Printed, err = takeNumber(tx, &i.Account.Numbering, s.local(i.At)); err != nil {
		return err
	}
	return s.insertInvoice(tx, i)
}

// insertInvoice writes an invoice that has its numbers. A new invoice is hidden until a record has it. A restored
// invoice comes from a record, so it is shown at once, and is not mailed again.
func (s *Sale) insertInvoice(tx *sql.Tx, i *Invoice) error {
	_, err := tx.Exec(`insert into invoices (number, purchase, at, currency, bill, to_pay, pay_until, account, address,
		taxes, printed, facts, reference, restored, unrecorded)
		values ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15)`,
		i.Number, i.Purchase, i.At, i.Currency, asJSON{i.Lines}, i.ToPay, i.PayUntil, asJSON{&i.Account},
		s.sealJSON(&i.To, "address", i.Purchase), asJSON{i.VAT}, i.Printed, asJSON{i.Facts}, i.Reference,
		store.Bit(i.IsRestored), store.Bit(!i.IsRestored))
	return err
}
