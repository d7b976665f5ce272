package bankimport

import (
	"cmp"
	"database/sql"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile"
)

// maxCoveredDays is how many days before an import its statements can cover.
const maxCoveredDays = 400

// noteDays stores which days of the shop's accounts a file covers. Package sale then takes an invoice of those days for
// unpaid, so the file's payments must be booked first.
func (r *reading) noteDays(file *bankfile.File) error {
	year, month, day := time.Now().In(cmp.Or(r.Sale.Zone, time.UTC)).Date()
	today := time.Date(year, month, day, 0, 0, 0, 0, time.UTC)

	for _, iban := range r.house.ibans {
		days := coveredDays(file, iban, today)
		if len(days) == 0 {
			continue
		}

		err := r.Sale.Store.Tx(func(tx *sql.Tx) error {
			for _, day := range days {
				_, err := tx.Exec(`insert into bank_days (account, day) values ($1, $2) on conflict do nothing`, iban, day)
				if err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// coveredDays returns the days up to today for which a file has the bookings of an account. An interim file may
// have been made during its last day, or today. It then lacks the rest of that day, which the next file may not repeat.
func coveredDays(file *bankfile.File, iban string, today time.Time) (days []string) {
	var periods []bankfile.Period
	for i := range file.Statements {
		periods = append(periods, file.Statements[i].Periods...)
	}
	periods = slices.DeleteFunc(periods, func(p bankfile.Period) bool { return !p.IsOf(iban) })

	for ago := range maxCoveredDays {
		day := today.AddDate(0, 0, -ago)
		covers := func(p bankfile.Period) bool {
			mayBePartial := p.IsInterim && (ago == 0 || day.Equal(p.Last))
			return !day.Before(p.First) && !day.After(p.Last) && !mayBePartial
		}
		if slices.ContainsFunc(periods, covers) {
			days = append(days, day.Format(time.DateOnly))
		}
	}
	return days
}
