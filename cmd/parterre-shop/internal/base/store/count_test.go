package store_test

import (
	"database/sql"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/internal/sqlcount"
)

// The counts are the process's, so this test runs alone.
func TestStatementsAndTransactionsAreCounted(t *testing.T) {
	s := storetest.Open(t, storetest.Database(t))
	statements, transactions := sqlcount.Statements.Load(), sqlcount.Transactions.Load()
	err := s.Tx(func(tx *sql.Tx) error {
		_, err := tx.Exec(`update shop set name = name`)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.Texts(t.Context(), `select name from shop`); err != nil {
		t.Fatal(err)
	}
	statements, transactions = sqlcount.Statements.Load()-statements, sqlcount.Transactions.Load()-transactions
	if statements != 2 || transactions != 1 {
		t.Errorf("%d statements and %d transactions, want 2 and 1", statements, transactions)
	}
}
