package sale

import (
	"database/sql"
	"errors"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/journal"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

// addLate are the two ways of adding a row with a past day to the journal.
var addLate = map[string]func(tx *sql.Tx, subject string, at time.Time) error{
	"transfer": func(tx *sql.Tx, subject string, at time.Time) error {
		_, err := book(tx, &Payment{Purchase: subject, Means: Bank, Amount: 10000, Currency: "CHF", At: at.UnixMilli()})
		return err
	},
	"posting": func(tx *sql.Tx, subject string, at time.Time) error {
		return journal.Post(tx, subject, at.UnixMilli(),
			journal.Row{Kind: journal.KindPayout, Debit: journal.Payouts, Credit: journal.Provider, Currency: "CHF", Amount: 1})
	},
}

func countsAt(t *testing.T, s *Sale, subject string, want time.Time) {
	t.Helper()
	var at int64
	err := s.Store.QueryRow(`select at from journal where subject = $1`, subject).Scan(&at)
	if err != nil || at != want.UnixMilli() {
		t.Errorf("%s counts at %s, want %s: %v", subject, time.UnixMilli(at).UTC(), want.UTC(), err)
	}
}

func march(day int) time.Time { return time.Date(2025, time.March, day, 0, 0, 0, 0, time.UTC) }

func TestARowOfAClosedDayCountsOnTheFirstOpenDay(t *testing.T) {
	t.Parallel()
	s := &Sale{Store: storetest.Open(t, storetest.Database(t)), Zone: time.FixedZone("", 2*60*60)}
	if err := errors.Join(s.CloseBooks(march(20)), s.CloseBooks(march(20))); err != nil {
		t.Fatal(err)
	}
	if err := s.CloseBooks(march(19)); !errors.Is(err, ErrClosedLater) {
		t.Errorf("closing backwards: %v", err)
	}
	for name, add := range addLate {
		err := s.Store.Tx(func(tx *sql.Tx) error {
			return errors.Join(add(tx, "closed "+name, march(10)), add(tx, "open "+name, march(25)))
		})
		if err != nil {
			t.Fatal(err)
		}
		countsAt(t, s, "closed "+name, march(21).Add(-2*time.Hour))
		countsAt(t, s, "open "+name, march(25))
	}
}

func TestADayIsClosedAnHourAfterItsEndAtTheEarliest(t *testing.T) {
	t.Parallel()
	now := time.Now()
	for since, want := range map[time.Duration]error{30 * time.Minute: ErrTooEarly, 90 * time.Minute: nil} {
		s := &Sale{Store: storetest.Open(t, storetest.Database(t))}
		s.Zone = time.FixedZone("", int((since - now.Sub(now.Truncate(24*time.Hour))).Seconds())) // since midnight
		today := now.In(s.Zone)
		if err := s.CloseBooks(today.AddDate(0, 0, -1)); !errors.Is(err, want) {
			t.Errorf("yesterday, %s after its end: %v", since, err)
		}
		if err := s.CloseBooks(today); !errors.Is(err, ErrTooEarly) {
			t.Errorf("today: %v", err)
		}
	}
}
