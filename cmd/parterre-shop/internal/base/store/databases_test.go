package store_test

import (
	"database/sql"
	"errors"
	"log/slog"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/fstest"

	"github.com/parterre/parterre/cmd/parterre-relay/salesdb"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

// open opens a database with the keys of some secrets, until the test ends.
func open(t *testing.T, database string, secrets ...string) (*store.Store, error) {
	keys, err := store.ParseKeys([]byte(strings.Join(secrets, "\n")))
	if err != nil {
		return nil, err
	}
	s, err := store.Open(t.Context(), database, keys, slog.New(slog.DiscardHandler))
	if err == nil {
		t.Cleanup(func() { _ = s.Close() })
	}
	return s, err
}

func TestADatabaseIsOpenedWithItsOwnKeys(t *testing.T) {
	database, first := storetest.Empty(t), store.NewSecret()
	for _, secrets := range [][]string{{first}, {first, store.NewSecret()}} {
		if _, err := open(t, database, secrets...); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := open(t, database, store.NewSecret()); !errors.Is(err, store.ErrOtherKeys) {
		t.Errorf("with other keys: %v", err)
	}
}

// Steps 3, 10 and 11 of a schema are run once each, in this order.
func TestNumbersOfASchemaMayBeLeftOut(t *testing.T) {
	s := storetest.Open(t, storetest.Database(t))
	schema := fstest.MapFS{
		"3.sql":  {Data: []byte(`create table trial (a text)`)},
		"10.sql": {Data: []byte(`alter table trial add column b text`)},
	}
	for range 2 {
		if err := salesdb.Apply(t.Context(), s.DB, "trial_version", schema); err != nil {
			t.Fatal(err)
		}
		schema["11.sql"] = &fstest.MapFile{Data: []byte(`insert into trial values ('1', '2')`)}
	}
	delete(schema, "11.sql")
	var rows int
	if err := s.QueryRow(`select count(*) from trial`).Scan(&rows); err != nil || rows != 1 {
		t.Error(rows, err)
	}
	if err := salesdb.Apply(t.Context(), s.DB, "trial_version", schema); err == nil {
		t.Error("an older program takes the database of a newer one")
	}
}

// Writes that are committed together succeed or fail alone.
func TestWritesOfManyAtOnce(t *testing.T) {
	database, secret := storetest.Database(t), store.NewSecret()
	first, err := open(t, database, secret)
	second, other := open(t, database, secret) // as two shops have it
	if err != nil || other != nil {
		t.Fatal(err, other)
	}
	broken := errors.New("broken")
	var writing sync.WaitGroup
	const writes = 200
	for i := range writes {
		writing.Go(func() {
			s := []*store.Store{first, second}[i%2]
			err := s.Tx(func(tx *sql.Tx) error {
				_, err := store.Insert(tx, `insert into purchases (purchase, step, created, event, request)
					values ($1, 'hold', 0, '', '')`, strconv.Itoa(i))
				if err == nil && i%10 == 0 {
					return broken
				}
				return err
			})
			if (i%10 == 0) != errors.Is(err, broken) || err != nil && !errors.Is(err, broken) {
				t.Errorf("write %d: %v", i, err)
			}
		})
	}
	writing.Wait()
	var rows int
	if err := first.QueryRow(`select count(*) from purchases`).Scan(&rows); err != nil || rows != writes-writes/10 {
		t.Errorf("%d rows, %v", rows, err)
	}
}
