package sale

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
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
//  1. beginBilling marks the purchase as one that gets invoices, at its checkout or later through AskForInvoice.
//  2. A worker runs the step Settle. There planBilling (invoice_billing.go) calls nextInvoice for the difference.
//  3. The transaction that ends the step calls writeInvoice. The invoice has its number now, but is still hidden
//     ("unrecorded").
//  4. Settle runs once more. keepRecord (repair_record.go) writes the number into the purchase's record in the cluster,
//     and only then shows the invoice and queues its mail.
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

// sealJSON encrypts a value for one column of one row.
func (s *Sale) sealJSON(value any, column, row string) []byte {
	text, _ := json.Marshal(value) // cannot fail, since the values have only texts
	return s.Store.Seal(string(text), column, row)
}

func (s *Sale) unsealJSON(sealed []byte, column, row string, into any) error {
	text, err := s.Store.Unseal(sealed, column, row)
	if err != nil {
		return err
	}
	return json.Unmarshal([]byte(text), into)
}

// beginBilling makes the step Settle write invoices for the purchase id from now on. billing is Invoiced or Withheld,
// and to is the recipient. The purchase's row in people must exist.
func (s *Sale) beginBilling(tx *sql.Tx, id, billing string, to *remittance.Address) error {
	seller, err := ReadSeller(context.Background(), tx)
	if err != nil {
		return err
	}
	if seller.IBAN == "" {
		return ErrNoAccount
	}

	if _, err := tx.Exec(`update purchases set billing = $2 where purchase = $1`, id, billing); err != nil {
		return err
	}
	return s.writeAddress(tx, id, to)
}

// writeAddress writes the address for a purchase's next invoices. It returns ErrNoInvoice if the buyer was erased.
func (s *Sale) writeAddress(tx *sql.Tx, id string, to *remittance.Address) error {
	hasBuyer, err := store.Changed(tx.Exec(`update people set address = $2 where purchase = $1`,
		id, s.sealJSON(to, "address", id)))
	if err != nil {
		return err
	}
	if !hasBuyer {
		return ErrNoInvoice
	}
	return nil
}

// ErrNoInvoice says that a purchase cannot get an invoice.
var ErrNoInvoice = errors.New("sale: nothing was sold to this buyer")

// CanGetInvoice reports whether [Sale.AskForInvoice] would write an invoice. The purchase must have none yet, be sold,
// and have been paid something. Its tickets must not have been passed on from another purchase (Payer). An imported
// order gets none (IsPaidBefore): the old system has stated its VAT, and VAT that is stated twice may be owed twice.
func (p *Purchase) CanGetInvoice() bool {
	return p.Billing == "" && p.SoldAt > 0 && p.Payer == "" && p.Taken() > 0 && len(p.Bill) > 0 && !p.IsPaidBefore()
}

// ReplacesImported reports whether a purchase comes from an exchange of imported tickets, in any number of steps. Only
// staff make its invoice, since they must first correct that of the old system.
func (s *Sale) ReplacesImported(ctx context.Context, p *Purchase) (bool, error) {
	earlier, err := s.earlierPurchases(ctx, p)
	if err != nil {
		return false, err
	}
	return slices.ContainsFunc(earlier, (*Purchase).IsPaidBefore), nil
}

// AskForInvoice gets an invoice for a purchase that was paid without one. It has the purchase settled again, which
// writes the invoice. From then on, changes of the purchase get further invoices or credit notes.
func (s *Sale) AskForInvoice(ctx context.Context, p *Purchase, to *remittance.Address) error {
	if p.Billing != "" { // the form was sent twice
		return nil
	}
	if !p.CanGetInvoice() {
		return ErrNoInvoice
	}

	return s.changeWhenFree(ctx, p.ID, func(tx *sql.Tx) error {
		// resume makes the step Settle due. nil = there is no action of staff to record.
		if err := s.resume(tx, p.ID, nil); err != nil {
			return err
		}
		return s.beginBilling(tx, p.ID, Invoiced, to)
	})
}

// nextInvoice returns the invoice or credit note that is due for a purchase, or nil if none is. bill is what the
// purchase costs now. The ledger l (settle_ledger.go) says which money goes back with this settling. The result has no
// number yet, and is not written. The only write here gives a restored invoice its real lines.
func (s *Sale) nextInvoice(ctx context.Context, p *Purchase, bill Bill, l *ledger) (*Invoice, error) {
	earlier, err := s.InvoicesOf(ctx, p)
	if err != nil {
		return nil, err
	}
	if p.Billing == "" {
		return nil, nil
	}

	// Work out the difference: the bill, less the lines of all earlier invoices and credit notes (net).
	var differs Bill
	for _, line := range bill {
		line.IsFee = false // invoices do not store this mark, and equal lines must compare as equal
		differs.add(&line)
	}
	for _, billed := range earlier.net() {
		billed.Quantity = -billed.Quantity
		differs.add(&billed.BillLine)
	}

	// Make an invoice of the difference, with the VAT that no earlier invoice has stated. None is due if nothing
	// differs, or if only lines of fees differ and their sum is 0.
	next := &Invoice{Purchase: p.ID, Currency: p.Currency, Lines: earlier.linesOf(differs), VAT: earlier.taxesLeft(bill)}
	isFee := func(l InvoiceLine) bool { return l.Category == "" }
	if next.Total() == 0 && len(slices.DeleteFunc(slices.Clone(next.Lines), isFee)) == 0 {
		return nil, nil
	}
	if err := s.nameLines(ctx, next.Lines, p.Language); err != nil {
		return nil, err
	}

	// Complete a restored invoice, if that explains the difference. Such an invoice has only sums, in lines of the
	// category restoredSum. Say it has a sum of 60.00, and the bill has three tickets at 20.00. The difference then
	// takes the sum off and adds the tickets, so its total is 0 and it has no VAT. Added to the restored invoice, it
	// leaves just the three tickets, and no new invoice is due.
	//
	// A bill may itself have a restored sum in place of the lines of deleted events. That sum has only one of their VAT
	// rates, so the VAT is not compared then.
	isVATRight := len(next.VAT) == 0 ||
		slices.ContainsFunc(bill, func(l BillLine) bool { return l.Category == restoredSum })
	if len(earlier) > 0 && earlier.Last().IsRestored && next.Total() == 0 && isVATRight {
		last := earlier.Last()
		lines := Invoices{*last, *next}.net()
		err := s.Store.ExecTx(`update invoices set bill = $2 where number = $1`, last.Number, asJSON{lines})
		return nil, err
	}

	// Note what was paid, and where money goes back to with this invoice. l has the sums after this settling, and p
	// those before it, so their difference is what is new.
	next.Facts = s.factsOf(next, earlier, p, l.money.Captured)
	next.Facts.Refunded = max(0, l.money.Refunded-p.Refunded) + l.toCredit
	next.Facts.ToGiftCard = l.toGiftCard + l.newlyBlocked
	next.Facts.Blocked = l.newlyBlocked
	next.Facts.Undecided = l.undecided
	next.Facts.Owed = max(0, l.owed()-p.Owed)

	// Find the recipient. The first invoice goes to the buyer's stored address, and each later one to the address of
	// the one before. Only [Sale.Readdress] changes it.
	if len(earlier) > 0 {
		next.To = earlier.Last().To
		return next, nil
	}
	var address []byte
	err = s.Store.QueryRowContext(ctx, `select address from people where purchase = $1`, p.ID).Scan(&address)
	if store.Optional(err) != nil {
		return nil, err
	}
	if address == nil { // the buyer was erased meanwhile
		return next, nil
	}
	if err := s.unsealJSON(address, "address", p.ID, &next.To); err != nil {
		return nil, err
	}
	return next, nil
}

// linesOf turns the lines of a bill into lines of an invoice, and leaves out those whose quantity is 0. A line that one
// of these invoices lists gets the name that it had on the last of them. Any other line has no name yet.
func (all Invoices) linesOf(bill Bill) (lines []InvoiceLine) {
	known := map[BillLine]InvoiceLine{} // by the line without its quantity
	for i := range all {
		for _, l := range all[i].Lines {
			l.Quantity = 0
			known[l.BillLine] = l
		}
	}

	for _, l := range bill {
		if quantity := l.Quantity; quantity != 0 {
			l.Quantity = 0
			line := known[l]
			line.BillLine = l
			line.Quantity = quantity
			lines = append(lines, line)
		}
	}
	return lines
}

// nameLines names lines after their events as these are now.
func (s *Sale) nameLines(ctx context.Context, lines []InvoiceLine, language string) error {
	for i := range lines {
		if err := s.Ticketing.NameLine(ctx, &lines[i], language); err != nil {
			return err
		}
	}
	return nil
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
