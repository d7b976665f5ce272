package sale

import (
	"context"
	"database/sql"
	"errors"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// This file keeps the cash drawers of the tills. A drawer has no table of its own: it is the rows of the table payments
// that name a till. Each row is a [Payment], whose Means says how the money moved. There are three kinds of rows:
//
//   - A buyer's payment or refund names a purchase. Its means is Cash, or Terminal for a card.
//   - Cash that staff put in or take out names no purchase (MoveCash).
//   - A closing is written when staff count the cash (CloseTill). Its amount is the counted less the expected cash. It
//     writes its ID into the column closing of itself and of all rows that were still open, where that column was "".
//
// So the cash in a till is the sum of all its rows, except for those of the terminal. For example, staff put 100 in,
// and a buyer pays 40 in cash. Staff expect 140, but count 138. The closing has the amount -2, and the three rows add
// up to 138. That is the Start of the next drawer.
//
// Cash may be rounded to the smallest coin. A row's Amount is exact, and Handed adds its rounding (till_rounding.go).

// Drawer is what a till has taken in one currency between two closings.
type Drawer struct {
	Till, Currency string
	Start          int64 // the cash that the closing before has counted
	Payments       Payments
	Closing        *Payment // nil = it is still open
}

// cashFlow returns the cash that has gone into the drawer and out of it by the selected rows, as positive numbers.
func (d *Drawer) cashFlow(counts func(Payment) bool) (in, out int64) {
	for _, m := range d.Payments.Valid() {
		if m.Means != Cash || !counts(m) {
			continue
		}
		if m.Amount >= 0 {
			in += m.Handed()
		}
		if m.Amount <= 0 {
			out -= m.Handed()
		}
	}
	return in, out
}

func (m Payment) isOfBuyer() bool { return m.Purchase != "" }

func (m Payment) isOfStaff() bool { return m.Purchase == "" }

// Valid returns the payments without two kinds of rows: those that were booked with the wrong means, and those that
// undo them (see [Sale.SwapMeans]).
func (all Payments) Valid() Payments {
	wrong := map[string]bool{}
	for i := range all {
		if id := all[i].Corrects; id != "" {
			wrong[id] = true
			wrong[id+undoing] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(all), func(m Payment) bool { return wrong[m.ID] })
}

// Taken returns the cash that buyers have paid.
func (d *Drawer) Taken() int64 {
	in, _ := d.cashFlow(Payment.isOfBuyer)
	return in
}

// GivenBack returns the cash that buyers have got back.
func (d *Drawer) GivenBack() int64 {
	_, out := d.cashFlow(Payment.isOfBuyer)
	return out
}

// PutIn returns the cash that staff have put into the drawer, so that they can give change.
func (d *Drawer) PutIn() int64 {
	in, _ := d.cashFlow(Payment.isOfStaff)
	return in
}

// TakenOut returns the cash that went to the safe.
func (d *Drawer) TakenOut() int64 {
	_, out := d.cashFlow(Payment.isOfStaff)
	return out
}

// ByCard returns what the card terminal has taken, less what it has given back.
func (d *Drawer) ByCard() int64 { return d.Payments.By(Terminal) }

// Expected returns the cash that should be in the drawer.
func (d *Drawer) Expected() int64 { return d.Start + d.Payments.Handed(Cash) }

// Counted returns the cash that was in the drawer at its closing.
func (d *Drawer) Counted() int64 { return d.Expected() + d.Closing.Amount }

// ofTill is the condition for the rows of a till $1 in a currency $2. It lists the means to keep out the payments by
// gift card, whose column till has the card's ID.
const ofTill = `till = $1 and till != '' and currency = $2 and means in ('cash', 'terminal', 'closing')`

// sumOfCash is a query for the cash in a till $1, in a currency $2: the sum of its cash rows and its closings. Callers
// append a condition to sum only some of them.
const sumOfCash = `select cast(coalesce(sum(amount + rounding), 0) as bigint) from payments where ` + ofTill + `
	and means != 'terminal'`

// OpenDrawer returns what a till has taken since its last closing.
func (s *Sale) OpenDrawer(ctx context.Context, till, currency string) (*Drawer, error) {
	// The rows of an open drawer have the closing "". So it is read as a closing with that ID, at a time after all
	// others.
	const farFuture = 1 << 62
	return s.drawer(ctx, &Drawer{Till: till, Currency: currency}, &Payment{At: farFuture})
}

// ClosedDrawer returns the drawer that the closing with an ID has closed; sql.ErrNoRows = there is none.
func (s *Sale) ClosedDrawer(ctx context.Context, id string) (*Drawer, error) {
	found, err := readPayments(ctx, s.Store, `payment = $1 and means = $2`, id, Closing)
	if err != nil {
		return nil, err
	}
	if len(found) == 0 {
		return nil, sql.ErrNoRows
	}

	c := &found[0]
	return s.drawer(ctx, &Drawer{Till: c.Till, Currency: c.Currency, Closing: c}, c)
}

// drawer fills d for one closing. d.Start is the sum of all rows that earlier closings have closed, and d.Payments are
// the rows that this closing has closed.
func (s *Sale) drawer(ctx context.Context, d *Drawer, closing *Payment) (_ *Drawer, err error) {
	err = s.Store.QueryRowContext(ctx, sumOfCash+` and closing in (select payment from payments where `+ofTill+`
		and means = 'closing' and at < $3)`, d.Till, d.Currency, closing.At).Scan(&d.Start)
	if err != nil {
		return nil, err
	}

	d.Payments, err = readPayments(ctx, s.Store, ofTill+` and means != 'closing' and closing = $3 order by at, payment`,
		d.Till, d.Currency, closing.ID)
	return d, err
}

// Closings returns the newest closings of all tills.
func (s *Sale) Closings(ctx context.Context, limit int) (Payments, error) {
	return readPayments(ctx, s.Store, `means = 'closing' order by at desc, payment limit $1`, limit)
}

// PaymentNote returns what staff or a bank have written about a payment.
func (s *Sale) PaymentNote(m *Payment) (string, error) {
	if len(m.sealedNote) == 0 {
		return "", nil
	}
	return s.Store.Unseal(m.sealedNote, "payment", m.ID)
}

// ErrNotInDrawer says that more cash is to be taken out than a drawer has.
var ErrNotInDrawer = errors.New("sale: the drawer has less cash")

// MoveCash books cash that staff put into a drawer or, if m.Amount is below 0, take out of it. m.ID comes with the
// form, so a form that is sent twice is booked once.
func (s *Sale) MoveCash(m Payment, note string) error {
	m.Means = Cash
	m.Purchase = ""
	m.sealedNote = s.Store.Seal(note, "payment", m.ID)

	return s.Store.Tx(func(tx *sql.Tx) error {
		if err := lockDrawers(tx); err != nil {
			return err
		}

		isNew, err := book(tx, &m)
		if err != nil {
			return err
		}
		if !isNew || m.Amount > 0 { // the form has come twice, or nothing is taken out
			return nil
		}

		// The sum includes the new row. If it is below 0, the error rolls the transaction back, and that row with it.
		var left int64
		if err := tx.QueryRow(sumOfCash, m.Till, m.Currency).Scan(&left); err != nil {
			return err
		}
		if left < 0 {
			return ErrNotInDrawer
		}
		return nil
	})
}

// lockDrawers waits for the other transactions that depend on the cash in a drawer. A drawer has no row, so it locks
// the only row of the table shop.
func lockDrawers(tx *sql.Tx) error {
	_, err := tx.Exec(`update shop set name = name`)
	return err
}

// CloseTill closes a till's open drawer. counted is the cash that staff have found in it, and expected is the sum that
// their page showed. If the drawer's cash has changed since, nothing is closed, and the error is ErrSumChanged. The
// closing's ID comes with the form, so a form that is sent twice closes once.
func (s *Sale) CloseTill(closing Payment, counted, expected int64) error {
	closing.Means = Closing
	closing.Closing = closing.ID
	closing.Amount = counted - expected

	return s.Store.Tx(func(tx *sql.Tx) error {
		if err := lockDrawers(tx); err != nil {
			return err
		}

		// Book the closing's own row, with a time after that of the till's last closing.
		c := closing
		err := tx.QueryRow(`select coalesce(max(at), 0) from payments where `+ofTill+` and means = 'closing'`,
			c.Till, c.Currency).Scan(&c.At)
		if err != nil {
			return err
		}
		c.At = max(c.At+1, jobs.Now()) // their times order the closings, also if the shops' clocks differ

		isNew, err := book(tx, &c)
		if err != nil {
			return err
		}
		if !isNew { // the form has come twice
			return nil
		}

		// Close the open rows, and then check the sum of all closed rows. It includes the difference that was just
		// booked, so it equals counted exactly if expected was right. Sales do not wait for the lock: if the check came
		// first, a sale could be closed without being checked.
		_, err = tx.Exec(`update payments set closing = $3 where `+ofTill+` and closing = ''`, c.Till, c.Currency, c.ID)
		if err != nil {
			return err
		}
		var inDrawer int64
		if err := tx.QueryRow(sumOfCash+` and closing != ''`, c.Till, c.Currency).Scan(&inDrawer); err != nil {
			return err
		}
		if inDrawer != counted {
			return ErrSumChanged
		}

		// Keep the count. The ledger file (finance/reports) checks the shop's books against it.
		_, err = tx.Exec(`insert into till_counts (till, currency, counted) values ($1, $2, $3)
			on conflict (till, currency) do update set counted = excluded.counted`, c.Till, c.Currency, counted)
		return err
	})
}

// ErrClosed says that a payment cannot be corrected any more.
var ErrClosed = errors.New("sale: the till was closed since the payment")

// A correction adds two rows, whose IDs are the wrong payment's ID with these suffixes. One undoes it, and the other
// books it with the right means.
const (
	undoing = "/wrong"
	redoing = "/right"
)

// SwapMeans corrects a buyer's payment that was booked as cash and came by card, or the reverse. The payment's row
// stays, and two rows are added. If the row "P" has 40 in cash, "P/wrong" gets -40 in cash, and "P/right" gets 40 by
// the terminal. A payment that a closing has counted cannot be corrected, and gives ErrClosed.
func (s *Sale) SwapMeans(id, who string) error {
	return s.Store.Tx(func(tx *sql.Tx) error {
		// The statement changes nothing, and only locks the payment, so that no closing takes it meanwhile. It finds no
		// row if the payment is closed, is no buyer's, or is itself the row that undoes another.
		isOpen, err := store.Changed(tx.Exec(`update payments set closing = '' where payment = $1 and closing = ''
			and purchase != '' and means in ('cash', 'terminal') and payment != corrects || $2`, id, undoing))
		if err != nil {
			return err
		}
		if !isOpen {
			return ErrClosed
		}

		found, err := readPayments(context.Background(), tx, `payment = $1`, id)
		if err != nil {
			return err
		}

		// The new rows are named after the payment, so a form that comes twice books nothing more.
		base := found[0]
		base.At = 0 // book then takes the present time
		base.Who = who
		base.Corrects = id
		base.sealedNote = nil

		// wrong is the row that undoes the payment, including its rounding.
		wrong := base
		wrong.ID = id + undoing
		wrong.Amount = -base.Amount
		wrong.Rounding = -base.Rounding
		if _, err := book(tx, &wrong); err != nil {
			return err
		}

		// right has the other means. If that is cash, book rounds it anew.
		right := base
		right.ID = id + redoing
		right.Means = map[string]string{Cash: Terminal, Terminal: Cash}[base.Means]
		right.Rounding = 0
		if _, err := book(tx, &right); err != nil {
			return err
		}

		return SettleAgain(tx, base.Purchase) // so that the purchase's record in the cluster gets the right means
	})
}

// TillCurrencies returns the currencies of a till's drawers: those of the events, and those that it has taken.
func (s *Sale) TillCurrencies(ctx context.Context, till string) ([]string, error) {
	return s.Store.Texts(ctx, `select currency from events where currency != '' and state != 'deleted'
		union select currency from payments where till = $1 and till != '' order by 1`, till)
}

// Tills returns the names of the tills that have taken money.
func (s *Sale) Tills(ctx context.Context) ([]string, error) {
	return s.Store.Texts(ctx, `select distinct till from payments
		where till != '' and means in ('cash', 'terminal') order by 1`)
}
