package sale

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/bank"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/store"
)

// Transfer is a row of transfers: money that a bank's file has listed.
type Transfer struct {
	ID string
	bank.Transfer
}

// transferAbout is what a bank says of a transfer beside its sum.
type transferAbout struct{ Payer, Text string }

// Import is the outcome of reading a bank's file.
type Import struct{ New, Booked int }

// transfersPerCommit bounds how long a large file keeps buyers from writing.
const transfersPerCommit = 100

// ImportTransfers writes the transfers that are new, and books those whose references leave no doubt. A file may come
// any number of times, also after a crash, and files may overlap.
func (s *Sale) ImportTransfers(ctx context.Context, file *bank.File, who string) (done Import, err error) {
	for _, part := range file.Parts {
		rows := &transferRows{taken: map[string]bool{}, next: map[string]int{}, passed: map[string][]string{}}
		for chunk := range slices.Chunk(part, transfersPerCommit) {
			var ids []string
			added, isRetry := 0, false
			err := s.Store.Tx(func(tx *sql.Tx) (err error) {
				if isRetry {
					rows.giveUp(ids)
				}
				isRetry = true
				ids, added, err = s.addTransfers(tx, chunk, rows)
				return err
			})
			if err != nil {
				return done, err
			}
			done.New += added
			for i, id := range ids {
				isBooked, err := s.match(ctx, &Transfer{id, chunk[i]}, who)
				if err != nil {
					return done, err
				}
				if isBooked {
					done.Booked++
				}
			}
		}
	}
	return done, nil
}

// transferRows remembers the rows that a file's transfers have tried, so that equal transfers try each row once.
type transferRows struct {
	taken  map[string]bool
	next   map[string]int      // the number of the first untried row, by the kind of transfer
	passed map[string][]string // the rows that wait for a transfer of another name, by the kind and that name
}

// giveUp frees the rows of a transaction that was rolled back, and lets the search begin anew.
func (r *transferRows) giveUp(ids []string) {
	for _, id := range ids {
		delete(r.taken, id)
	}
	clear(r.next)
	clear(r.passed)
}

// addTransfers returns the row of each transfer, and how many rows are new. Banks name a transfer differently in each
// format, or not at all, so day, sum and reference name its row. Equal transfers of one file get rows of their own, and
// so do equal transfers that a bank has named differently in one format.
func (s *Sale) addTransfers(
	tx *sql.Tx, all []bank.Transfer, rows *transferRows,
) (ids []string, added int, err error) {
	for i := range all {
		t, hash := &all[i], s.hashTransfer(&all[i])
		kind := hash
		if t.Name != "" {
			kind += " " + t.Format
		}
		for len(ids) == i {
			id := fmt.Sprintf("%s.%d", hash, rows.next[kind])
			if own := rows.passed[kind+" "+t.Name]; len(own) > 0 {
				id, rows.passed[kind+" "+t.Name] = own[0], own[1:]
			} else {
				rows.next[kind]++
			}
			if rows.taken[id] {
				continue
			}
			isNew, err := store.Insert(tx, `insert into transfers (transfer, at, amount, currency, format, name, about)
				values ($1, $2, $3, $4, $5, $6, $7)`, id, t.Day.UnixMilli(), t.Amount, t.Currency, t.Format, t.Name,
				s.sealJSON(transferAbout{t.Payer, t.Text}, "transfer", id))
			var other string
			if isNew {
				added++
			} else if err == nil && t.Name != "" {
				err = tx.QueryRow(`select case when format = $2 and name != $3 then name else '' end
					from transfers where transfer = $1`, id, t.Format, t.Name).Scan(&other)
			}
			if err != nil {
				return ids, 0, err
			}
			if other == "" {
				ids, rows.taken[id] = append(ids, id), true
			} else {
				rows.passed[kind+" "+other] = append(rows.passed[kind+" "+other], id)
			}
		}
	}
	return ids, added, nil
}

func (s *Sale) hashTransfer(t *bank.Transfer) string {
	about := t.Payer + "\n" + t.Text
	if numbers := bank.References(t.Text); len(numbers) > 0 {
		about = fmt.Sprint(slices.Sorted(slices.Values(numbers)))
	}
	const hashBytes = 12
	text := fmt.Sprintf("transfer %s %d %s %s", t.Day.Format(time.DateOnly), t.Amount, t.Currency, about)
	return fmt.Sprintf("%x", s.Store.HashAddress(text)[:hashBytes])
}

// mostPayments bounds the payments that files book for one purchase, since each transfer reads them all.
const mostPayments = 50

// match books a transfer by its references, and reports whether it did. A person has to decide about a reversal, about
// one sum that does not fit several invoices, and about money that staff may have booked by hand.
func (s *Sale) match(ctx context.Context, t *Transfer, who string) (isBooked bool, err error) {
	numbers := bank.References(t.Text)
	if len(numbers) == 0 || t.Amount < 0 {
		return false, nil
	}
	purchases, err := s.purchasesOf(ctx, t, numbers)
	if errors.Is(err, ErrNoSuchInvoice) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	var outstanding int64
	for _, p := range purchases {
		if p.WasBookedByHand() || len(p.Payments) >= mostPayments {
			return false, nil
		}
		outstanding += max(0, p.Outstanding)
	}
	if len(purchases) > 1 && outstanding != t.Amount {
		return false, nil
	}
	err = s.bookTransfer(ctx, t, purchases, who)
	if errors.Is(err, ErrTransferGone) {
		return false, nil
	}
	return err == nil, err
}

// fromFile begins the names of the payments that come from a bank's file.
const fromFile = "bank/"

// WasBookedByHand reports whether staff have booked a bank transfer for the purchase without a bank's file.
func (p *Purchase) WasBookedByHand() bool {
	return slices.ContainsFunc(p.Payments, func(m Payment) bool {
		return m.Means == Bank && m.Amount > 0 && !strings.HasPrefix(m.ID, fromFile)
	})
}

// The errors of [Sale.BookTransfer].
var (
	ErrNoSuchInvoice = errors.New("sale: there is no such invoice in that currency")
	ErrTransferGone  = errors.New("sale: the transfer is booked or set aside already")
)

// purchasesOf returns the purchases of some invoices, each once.
func (s *Sale) purchasesOf(ctx context.Context, t *Transfer, numbers []int64) (purchases []*Purchase, err error) {
	for _, number := range numbers {
		var id string
		err := s.Store.QueryRowContext(ctx, `select purchase from invoices where number = $1 and currency = $2`,
			number, t.Currency).Scan(&id)
		if errors.Is(err, sql.ErrNoRows) {
			err = ErrNoSuchInvoice
		}
		if err != nil {
			return nil, err
		}
		if slices.ContainsFunc(purchases, func(p *Purchase) bool { return p.ID == id }) {
			continue
		}
		p, err := s.Find(ctx, id)
		if err != nil {
			return nil, err
		}
		purchases = append(purchases, p)
	}
	return purchases, nil
}

// BookTransfer books an open transfer for one invoice or several. Each gets what it lacks, and the last gets the rest.
func (s *Sale) BookTransfer(ctx context.Context, id string, numbers []int64, who string) error {
	open, err := s.transfers(ctx, `transfer = $1`, id)
	switch {
	case err != nil:
		return err
	case len(open) == 0:
		return ErrTransferGone
	case len(numbers) == 0:
		return ErrNoSuchInvoice
	}
	purchases, err := s.purchasesOf(ctx, &open[0], numbers)
	if err == nil {
		err = s.bookTransfer(ctx, &open[0], purchases, who)
	}
	for i := 0; i < len(purchases) && err == nil; i++ {
		s.Queue().Run(context.WithoutCancel(ctx), purchases[i].ID)
	}
	return err
}

// bookTransfer writes a transfer's payments, and leaves the settling to the sweep.
func (s *Sale) bookTransfer(ctx context.Context, t *Transfer, purchases []*Purchase, who string) error {
	return whenFree(ctx, func() error {
		return s.Store.Tx(func(tx *sql.Tx) error {
			if err := closeTransfer(tx, t.ID, "booked"); err != nil {
				return err
			}
			left := t.Amount
			for i, p := range purchases {
				m := &Payment{
					ID: fmt.Sprint(fromFile, t.ID, "/", i), Purchase: p.ID, Means: Bank, Amount: left, Currency: t.Currency,
					Who: who, At: t.Day.Add(12 * time.Hour).UnixMilli(), // noon is on that day in every European zone
				}
				if i < len(purchases)-1 {
					m.Amount = max(0, min(left, p.Outstanding))
				}
				if left -= m.Amount; m.Amount == 0 {
					continue
				}
				m.about = s.Store.Seal(t.Payer, "payment", m.ID)
				if err := s.resume(tx, p.ID, nil); err != nil {
					return err
				}
				if err := bookForInvoice(tx, m); err != nil {
					return err
				}
			}
			return nil
		})
	})
}

func closeTransfer(tx *sql.Tx, id, state string) error {
	wasOpen, err := store.Changed(tx.Exec(`update transfers set state = $2, about = null
		where transfer = $1 and state = 'open'`, id, state))
	if err == nil && !wasOpen {
		err = ErrTransferGone
	}
	return err
}

// SetAside takes transfers off the list that are for no invoice, and forgets their payers.
func (s *Sale) SetAside(ids []string) error {
	return s.Store.Tx(func(tx *sql.Tx) error {
		for _, id := range ids {
			if err := closeTransfer(tx, id, "aside"); err != nil && !errors.Is(err, ErrTransferGone) {
				return err
			}
		}
		return nil
	})
}

// OpenTransfers returns a page of the transfers that nobody has booked, the newest first.
func (s *Sale) OpenTransfers(ctx context.Context, skip, most int) ([]Transfer, error) {
	return s.transfers(ctx, `true order by at desc, transfer limit $1 offset $2`, most, skip)
}

func (s *Sale) transfers(ctx context.Context, which string, args ...any) (all []Transfer, err error) {
	const columns = `select transfer, at, amount, currency, about from transfers where state = 'open' and `
	for scan := range s.Store.Rows(ctx, columns+which, args...) {
		var t Transfer
		var at int64
		var sealed []byte
		var about transferAbout
		err := scan(&t.ID, &at, &t.Amount, &t.Currency, &sealed)
		if err == nil && sealed != nil { // else the payer was erased, or has expired
			err = s.unsealJSON(sealed, "transfer", t.ID, &about)
		}
		if err != nil {
			return nil, err
		}
		t.Day, t.Payer, t.Text = time.UnixMilli(at).UTC(), about.Payer, about.Text
		all = append(all, t)
	}
	return all, nil
}
