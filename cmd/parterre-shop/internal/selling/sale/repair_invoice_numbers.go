package sale

import (
	"context"
	"database/sql"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/record"
)

// This file moves the counters of invoices on after the database was restored from an older backup, so that no number
// is used twice.
//
// An invoice has two numbers, each with a counter of its own. Number is the shop's own count of all invoices, from
// which the payment reference is made; its counter is shop.invoices. Printed is the number that people see, such as
// R2027-0042. That is a series (R2027-) and a count within it; the table invoice_series has a counter for each series.
//
// The operator may know of later invoices than the cluster does, and can make the numbering skip ahead. ReadNextInvoice
// checks a number that was typed for that, and InvoicesAhead proposes some. Neither writes. Once the lost invoices are
// restored, CountInvoices raises the counters. Staff get a case for each gap, a run of numbers that have no invoice.

// ReadNextInvoice checks the number that the operator has typed for the next invoice. It returns the number as it will
// be printed, and whether it skips others. Digits alone mean the current series. The number must be above those of its
// series in the database, and above those in lost, which has the printed numbers of lost invoices.
func (r *Repair) ReadNextInvoice(
	ctx context.Context, typed string, lost []string,
) (next string, leavesGap bool, _ error) {
	series, count, isNumber := readNumber(typed)
	if !isNumber || count < 1 || count > maxFirst || !goodSeries.MatchString(series) {
		return "", false, fmt.Errorf("%q is no invoice number such as 42 or R2027-0042", typed)
	}

	account, err := r.sale.Account(ctx)
	if err != nil {
		return "", false, err
	}
	if series == "" && account != nil {
		series, _ = seriesOf(&account.Numbering, r.sale.local(r.Began))
	}

	// Find the highest count of that series that is known to be used.
	issued, err := r.sale.issuedIn(ctx, series)
	if err != nil {
		return "", false, err
	}
	for _, printed := range lost {
		if lostSeries, lostCount, _ := readNumber(printed); lostSeries == series {
			issued = max(issued, lostCount)
		}
	}

	if count <= issued {
		return "", false, fmt.Errorf("the invoice %s exists: name a higher number", printedNumber(series, issued))
	}
	return printedNumber(series, count), count > issued+1, nil
}

// InvoicesAhead proposes numbers with which to go on, for when it is unknown how many invoices were lost. lost has the
// printed numbers of those that are known. It returns one number for the current series, and one for each other series
// in lost. Each lies distance above the highest known number: R2027-0042 and a distance of 100 give R2027-0142. It
// skips numbers even if the database has no invoice, since the first ones may be lost.
func (r *Repair) InvoicesAhead(ctx context.Context, distance int64, lost []string) (next []string, _ error) {
	account, err := r.sale.Account(ctx)
	if err != nil {
		return nil, err
	}

	current := ""
	first := int64(1)
	if account != nil {
		current, first = seriesOf(&account.Numbering, r.sale.local(r.Began))
	}

	highest := map[string]int64{current: first - 1}
	for _, printed := range lost {
		if series, count, isNumber := readNumber(printed); isNumber {
			highest[series] = max(highest[series], count)
		}
	}

	for _, series := range slices.Sorted(maps.Keys(highest)) {
		issued, err := r.sale.issuedIn(ctx, series)
		if err != nil {
			return nil, err
		}
		next = append(next, printedNumber(series, max(issued, highest[series])+distance))
	}
	return next, nil
}

// CountInvoices raises the counters of invoices, so that no number is used again. last is the newest invoice that is
// noted on another purchase's order (invoice_last.go); its Number is 0 if there is none. skips has the printed numbers
// with which the operator wants to go on.
//
// Say a series has counted to 40, and the invoices 41 and 43 were restored. last is 45, and the operator has chosen
// 100. The counter goes to 43, then to 45, and then to 99. Staff get three cases: for 42, for 44 to 45, and for 46 to
// 99.
func (r *Repair) CountInvoices(ctx context.Context, last *record.Invoice, skips []string) error {
	// The restored invoices are those whose Number is above the shop's counter.
	restored, err := r.sale.Store.Texts(ctx, `select printed from invoices where number > (select invoices from shop)
		order by number`)
	if err != nil {
		return err
	}

	return r.sale.Store.Tx(func(tx *sql.Tx) error {
		if err := countRestored(tx, restored); err != nil {
			return err
		}
		if last.Number > 0 {
			if err := countPastNoted(tx, last); err != nil {
				return err
			}
		}
		for _, next := range skips {
			if err := skipToInvoice(tx, next); err != nil {
				return err
			}
		}
		return nil
	})
}

// countRestored moves both kinds of counters past the restored invoices, whose printed numbers are given.
func countRestored(tx *sql.Tx, restored []string) error {
	_, err := tx.Exec(`update shop set invoices = (select max(number) from invoices)
		where invoices < (select max(number) from invoices)`)
	if err != nil {
		return err
	}

	for _, printed := range restored {
		if _, err := countUpTo(tx, printed, numberIsTaken); err != nil {
			return err
		}
	}
	return nil
}

// countPastNoted moves both kinds of counters past an invoice of which only the numbers are known. It is not restored,
// and so belongs to the gap.
func countPastNoted(tx *sql.Tx, noted *record.Invoice) error {
	series, count, _ := readNumber(noted.Printed)
	if _, err := countUpTo(tx, printedNumber(series, count+1), numberIsNext); err != nil {
		return err
	}
	_, err := tx.Exec(`update shop set invoices = $1 where invoices < $1`, noted.Number)
	return err
}

// skipToInvoice makes a printed number the next one of its series. The skipped invoices may have had payment
// references, too, so the shop's counter skips as many numbers as the series does.
func skipToInvoice(tx *sql.Tx, next string) error {
	gap, err := countUpTo(tx, next, numberIsNext)
	if err != nil {
		return err
	}
	_, err = tx.Exec(`update shop set invoices = invoices + $1`, gap)
	return err
}

// These are the values of the argument used of countUpTo, which adds them to the counter.
const (
	numberIsNext  = 0 // the next invoice gets the number
	numberIsTaken = 1 // an invoice has it already
)

// countUpTo raises the counter of a series. With numberIsNext, the next invoice will get the printed number. With
// numberIsTaken, it will get the number after that. countUpTo opens a case about the numbers that this skips, and
// returns how many they are. It never lowers a counter.
func countUpTo(tx *sql.Tx, printed string, used int64) (gap int64, err error) {
	series, count, _ := readNumber(printed)
	var issued int64
	err = store.Optional(tx.QueryRow(`select issued from invoice_series where series = $1`, series).Scan(&issued))
	if err != nil {
		return 0, err
	}

	// For example, if 40 invoices were issued and printed has the count 43, the gap has the two numbers 41 and 42.
	// The counter then goes to 42 with numberIsNext, and to 43 with numberIsTaken.
	gap = count - 1 - issued
	newIssued := count - 1 + used
	if newIssued <= issued { // the counter is there already, as in a repeated recovery
		return 0, nil
	}
	_, err = tx.Exec(`insert into invoice_series (series, issued) values ($1, $2)
		on conflict (series) do update set issued = excluded.issued`, series, newIssued)
	if err != nil {
		return 0, err
	}
	if gap == 0 {
		return 0, nil
	}

	// The case names the first and the last skipped number, or just one if they are the same.
	ends := slices.Compact([]string{printedNumber(series, issued+1), printedNumber(series, count-1)})
	c := &Case{ID: CaseRestored + "/gap/" + ends[0], Kind: CaseRestored, Detail: whyGap}
	c.Payment = strings.Join(ends, " – ")
	if err := c.open(tx); err != nil {
		return 0, err
	}
	return gap, nil
}
