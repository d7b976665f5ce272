package bankfile

import (
	"slices"
	"time"
)

// Period is a range of days for which a statement lists the bookings of an account.
type Period struct {
	Account     string    // as in [Row]; never empty
	First, Last time.Time // at midnight in UTC
	IsInterim   bool      // the bank makes such a file at any time, so it may lack later bookings of that day
}

// IsOf reports whether the period's account is the one with an IBAN.
func (p *Period) IsOf(number string) bool { return (&Row{Account: p.Account}).IsOf(number) }

// coverBalances adds the period between the days of two balances, whose rows begin at firstRow. A zero day is unknown.
// Many banks date the opening balance on the last day of the previous statement, so that day counts only if it has a
// row or the closing balance.
func (s *Statement) coverBalances(account string, opened, closed time.Time, firstRow int, isInterim bool) {
	if account == "" || closed.IsZero() {
		return
	}

	first := closed
	if !opened.IsZero() && opened.Before(closed) {
		first = opened
		isOfFirstDay := func(r Row) bool { return r.State == Booked && r.Day.Equal(opened) }
		if !slices.ContainsFunc(s.Rows[firstRow:], isOfFirstDay) {
			first = opened.AddDate(0, 0, 1)
		}
	}
	s.Periods = append(s.Periods, Period{Account: account, First: first, Last: closed, IsInterim: isInterim})
}

// coverRows adds the period from the first to the last booking of each account, for the formats that need no balances.
// Notifications (camt.054) have only some of an account's bookings, so they cover nothing.
func (s *Statement) coverRows() {
	indexes := map[string]int{}
	for i := range s.Rows {
		r := &s.Rows[i]
		if r.Format != "csv" && r.Format != "camt.052" || r.Account == "" || r.State != Booked || r.Doubt != "" {
			continue
		}

		at, has := indexes[r.Account]
		switch {
		case !has:
			indexes[r.Account] = len(s.Periods)
			s.Periods = append(s.Periods, Period{Account: r.Account, First: r.Day, Last: r.Day, IsInterim: true})
		case r.Day.Before(s.Periods[at].First):
			s.Periods[at].First = r.Day
		case r.Day.After(s.Periods[at].Last):
			s.Periods[at].Last = r.Day
		}
	}
}

// balanceDay reads the day at the start of a text. It returns the zero time if there is none.
func balanceDay(layout, text string) time.Time {
	day, err := time.Parse(layout, text[:min(len(text), len(layout))])
	if err != nil {
		return time.Time{}
	}
	return day
}
