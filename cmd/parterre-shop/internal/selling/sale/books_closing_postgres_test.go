//go:build peers

package sale

import (
	"database/sql"
	"errors"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

// begin begins a transaction that PostgreSQL does not end, however long the test takes.
func begin(t *testing.T, s *Sale) *sql.Tx {
	t.Helper()
	tx, err := s.Store.Begin()
	if err == nil {
		t.Cleanup(func() { _ = tx.Rollback() })
		_, err = tx.Exec(`set local idle_in_transaction_session_timeout = 0; set local lock_timeout = 0`)
	}
	if err != nil {
		t.Fatal(err)
	}
	return tx
}

func TestTheBooksAreNotClosedBeforeASlowTransactionEnds(t *testing.T) {
	t.Parallel()
	for name, add := range addLate {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := &Sale{Store: storetest.Open(t, storetest.Postgres(t))}
			slow := begin(t, s)
			if err := add(slow, name, march(10)); err != nil {
				t.Fatal(err)
			}
			if err := s.CloseBooks(march(20)); !errors.Is(err, ErrBooksInUse) {
				t.Fatalf("closing while a row of the period is under way: %v", err)
			}
			if err := errors.Join(slow.Commit(), s.CloseBooks(march(20))); err != nil {
				t.Fatal(err)
			}
			countsAt(t, s, name, march(10))
		})
	}
}

func TestARowThatWaitsForTheClosingCountsOnTheFirstOpenDay(t *testing.T) {
	t.Parallel()
	for name, add := range addLate {
		s := &Sale{Store: storetest.Open(t, storetest.Postgres(t))}
		late, added := begin(t, s), make(chan error, 1)
		if err := errors.Join(add(late, "described", march(1)), late.Commit()); err != nil { // the driver keeps that
			t.Fatal(err)
		}
		late = begin(t, s)
		err := s.Store.TxAlone("shop", func(tx *sql.Tx) error {
			go func() { added <- add(late, name, march(10)) }()
			_, err := tx.Exec(`update shop set closed_until = $1`, march(21).UnixMilli())
			for waits := false; !waits && err == nil && len(added) == 0; time.Sleep(time.Millisecond) {
				err = tx.QueryRow(`select exists (select 1 from pg_locks where not granted
					and database = (select oid from pg_database where datname = current_database()))`).Scan(&waits)
			}
			return err
		})
		if err = errors.Join(err, <-added, late.Commit()); err != nil {
			t.Fatal(err)
		}
		countsAt(t, s, name, march(21))
	}
}
