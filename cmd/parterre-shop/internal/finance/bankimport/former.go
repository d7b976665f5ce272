package bankimport

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
)

// formerRow is a transfer that version 0.3.0 wrote. It has no sightings: its key begins with a keyed hash of day, sum
// and references, or of payer and text if it had no reference.
type formerRow struct {
	format, name, state string
	payer               []uint16 // if it is booked
	takenBy             int
}

// formerBooking is the day and the amount of a transfer, and the first purchase that it has paid.
type formerBooking struct {
	sum      [2]int64
	purchase string
}

// formers has the rows of version 0.3.0 for a file's days.
type formers struct {
	Import
	by         map[string][]*formerRow // by the hash, and by the hash with format and name
	sums       map[[2]int64]int        // how many there are, by day and amount
	bookedFor  map[formerBooking][]*formerRow
	currencies []string
	statement  int
}

func (im Import) readFormers(ctx context.Context, from, until int64) (*formers, error) {
	f := &formers{Import: im, by: map[string][]*formerRow{}, sums: map[[2]int64]int{}}
	f.bookedFor = map[formerBooking][]*formerRow{}
	for scan := range im.Sale.Store.Rows(ctx, `select transfer, at, amount, currency, format, name, state,
		(select about from payments where payment = 'bank/' || transfer || '/0'),
		coalesce((select purchase from payments where payment = 'bank/' || transfer || '/0'), '')
		from transfers where reason = '' and at >= $1 and at <= $2`, from, until) {
		old := &formerRow{}
		var id, currency, payer, purchase string
		var sum [2]int64
		var sealed []byte
		err := scan(&id, &sum[0], &sum[1], &currency, &old.format, &old.name, &old.state, &sealed, &purchase)
		if err == nil && sealed != nil {
			payer, err = im.Sale.Store.Unseal(sealed, "payment", "bank/"+id+"/0")
		}
		if err != nil {
			return nil, err
		}
		old.payer = im.addWords(nil, payer)
		hash, _, _ := strings.Cut(id, ".")
		for _, at := range []string{hash, hash + old.format + old.name} {
			f.by[at] = append(f.by[at], old)
		}
		booking := formerBooking{sum, purchase}
		f.bookedFor[booking] = append(f.bookedFor[booking], old)
		f.sums[sum]++
		if !slices.Contains(f.currencies, currency) {
			f.currencies = append(f.currencies, currency)
		}
	}
	return f, nil
}

// hashes returns what version 0.3.0 may have called a transfer. It gave one without a currency that of the shop.
func (f *formers) hashes(t *bankfile.Transfer) (hashes []string) {
	for _, currency := range f.currencies {
		amount, fits := amountIn(t.Amount, t.Currency, currency)
		if !fits {
			continue
		}
		about := t.Payer + "\n" + t.Text
		if numbers := remittance.FormerReferences(t.Text); len(numbers) > 0 {
			about = fmt.Sprint(numbers)
		}
		day := t.Day.Format(time.DateOnly)
		hashes = append(hashes, f.hash(fmt.Sprintf("transfer %s %d %s %s", day, amount, currency, about)))
	}
	return hashes
}

// take takes a row that is a transfer; nil = there is none. With isExact, it must have its format and name, too.
func (f *formers) take(t *bankfile.Transfer, isExact bool) *formerRow {
	for _, at := range f.hashes(t) {
		isOnly := len(f.by[at]) == 1
		if isExact {
			at += t.Format + t.Name
		}
		for _, old := range f.by[at] {
			if old.takenBy == f.statement || old.format == t.Format && differ(old.name, t.Name) {
				continue
			}
			if isOnly { // that version took two payers' payments in two files for one
				now := f.addWords(nil, t.Payer)
				if len(now) > 0 && len(old.payer) > 0 && shared(now, old.payer) == 0 {
					continue
				}
			}
			old.takenBy = f.statement
			return old
		}
	}
	return nil
}

// asTransfer returns a booked row as version 0.3.0 would have stored it from another file; nil = not at all.
func asTransfer(r *bankfile.Row) *bankfile.Transfer {
	if r.State != bankfile.Booked || r.IsDebit != r.IsReversal {
		return nil
	}
	t := &bankfile.Transfer{Day: r.Day, Amount: r.Amount, Currency: r.Currency, Payer: r.Payer, Text: r.Text}
	if r.IsDebit {
		t.Amount = -t.Amount
	}
	return t
}

// pair returns the row of version 0.3.0 for each row of a statement that has one: by what that version made of the row,
// or else, if it could not read the row, by what the row says today.
func (f *formers) pair(rows []bankfile.Row) []*formerRow {
	f.statement++
	taken := map[*bankfile.Transfer]*formerRow{} // the details of a sum share their row
	found := make([]*formerRow, len(rows))
	for _, isExact := range []bool{true, false} {
		for i := range rows {
			if t := rows[i].Former; t != nil && found[i] == nil {
				if taken[t] == nil {
					taken[t] = f.take(t, isExact)
				}
				found[i] = taken[t]
			}
		}
	}
	for i := range rows {
		r := &rows[i]
		isReadAlike := r.Former != nil && r.Former.Day.Equal(r.Day) && max(r.Former.Amount, -r.Former.Amount) == r.Amount
		if t := asTransfer(r); t != nil && found[i] == nil && !isReadAlike {
			found[i] = f.take(t, false)
		}
	}
	return found
}

// mayHave reports whether a row that was not paired may be one of version 0.3.0 all the same. That version booked
// pending rows of CSV files, on an earlier day. Rows without a reference differ in each format, and staff may have
// booked one whose reference this row has.
func (f *formers) mayHave(r *row) bool {
	t := asTransfer(r.Row)
	if t == nil || len(f.by) == 0 {
		return false
	}
	sum := [2]int64{r.Day.UnixMilli(), r.amount}
	if len(r.sighting().For) == 0 {
		return f.sums[sum] > 0
	}
	for _, purchase := range r.sighting().For {
		for _, old := range f.bookedFor[formerBooking{sum, purchase}] {
			hasOtherName := r.Former != nil && old.format == r.Format && differ(old.name, r.Former.Name)
			if old.takenBy != f.statement && !hasOtherName {
				return true
			}
		}
	}
	days := []time.Time{r.ValueDay}
	for back := range nearDays / 2 {
		days = append(days, r.Day.AddDate(0, 0, -back))
	}
	for _, t.Day = range days {
		for _, at := range f.hashes(t) {
			for _, old := range f.by[at] {
				if old.takenBy != f.statement && (old.format == "csv" || old.name == "" && t.Day.Equal(r.Day)) {
					return true
				}
			}
		}
	}
	return false
}
