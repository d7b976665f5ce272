//go:build peers

package sale_test

import (
	"database/sql"
	"sync"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

// Two transactions lock the same purchases, each in another order, as the copier and a buyer may.
func TestADeadlockEndsNoTransaction(t *testing.T) {
	s := storetest.Open(t, storetest.Postgres(t))
	const insert = `insert into purchases (purchase, step, created, event, request)
		values ('a', 'done', 1, '', ''), ('b', 'done', 1, '', '')`
	if _, err := s.Exec(insert); err != nil {
		t.Fatal(err)
	}
	var working, locked sync.WaitGroup
	locked.Add(2)
	for _, order := range [][]string{{"a", "b"}, {"b", "a"}} {
		meet := sync.OnceFunc(func() { locked.Done(); locked.Wait() })
		working.Go(func() {
			err := s.Tx(func(tx *sql.Tx) error {
				for _, purchase := range order {
					if _, err := tx.Exec(`update purchases set tries = tries + 1 where purchase = $1`, purchase); err != nil {
						return err
					}
					meet()
				}
				return nil
			})
			if err != nil {
				t.Error(err)
			}
		})
	}
	working.Wait()
	var sum int
	if err := s.QueryRow(`select sum(tries) from purchases`).Scan(&sum); err != nil || sum != 4 {
		t.Errorf("%d of 4 updates, %v", sum, err)
	}
}
