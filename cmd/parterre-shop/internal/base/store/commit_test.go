package store

import (
	"database/sql"
	"errors"
	"path/filepath"
	"runtime"
	"slices"
	"testing"

	"github.com/parterre/parterre/internal/guard"
)

func TestATransactionThatPanicsFailsAlone(t *testing.T) {
	s := openTest(t, filepath.Join(t.TempDir(), "shop.db"), newKeys(t, NewSecret()))
	if _, err := s.Exec(`create table names (name text)`); err != nil {
		t.Fatal(err)
	}
	// In this store all three wait before the writer begins, so they share one transaction.
	group := &Store{DB: s.DB, log: s.log, commits: make(chan commit, 3)}
	errs := map[string]chan error{}
	for _, name := range []string{"before", "panics", "after"} {
		done, waiting := make(chan error, 1), len(group.commits)
		errs[name] = done
		go func() {
			done <- group.Tx(func(tx *sql.Tx) error {
				_, err := tx.Exec(`insert into names values ($1)`, name)
				if name == "panics" {
					rows, _ := tx.Query(`select name from names`) // it stays open
					rows.Next()
					panic("a bad row")
				}
				return err
			})
		}()
		for len(group.commits) == waiting {
			runtime.Gosched()
		}
	}
	go group.commitTogether()
	defer close(group.commits)
	for name, want := range map[string]error{"before": nil, "panics": guard.ErrPanic, "after": nil} {
		if err := <-errs[name]; !errors.Is(err, want) {
			t.Errorf("%s: %v, want %v", name, err, want)
		}
	}
	got, err := s.Texts(t.Context(), `select name from names order by name`)
	if err != nil || !slices.Equal(got, []string{"after", "before"}) {
		t.Errorf("stored: %v, %v", got, err)
	}
}
