package store_test

import (
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

func TestASnapshotLetsOthersWriteAndDoesNotSeeIt(t *testing.T) {
	s := storetest.Open(t, storetest.Database(t))
	err := s.Snapshot(t.Context(), func(db store.Querier) error {
		for range 2 {
			rows := store.RowsIn(t.Context(), db, `select invoices from shop`)
			seen, err := store.All(rows, func(n *int) []any { return []any{n} })
			if err != nil || seen[0] != 0 {
				t.Errorf("the snapshot has %v: %v", seen, err)
			}
			if err := s.ExecTx(`update shop set invoices = invoices + 1`); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
