package journal_test

import (
	"database/sql"
	"slices"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/journal"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

func ticketsFor(amount, vat int64) journal.Row {
	return journal.Row{
		Kind: journal.KindSale, Debit: journal.Buyers, Credit: journal.Tickets, Event: "gala", Rate: 260, Currency: "CHF",
		Amount: amount, VAT: vat,
	}
}

func mustPost(t *testing.T, s *store.Store, subject string, at int64, rows ...journal.Row) {
	t.Helper()
	if err := s.Tx(func(tx *sql.Tx) error { return journal.Post(tx, subject, at, rows...) }); err != nil {
		t.Fatal(err)
	}
}

func wantPosted(t *testing.T, s *store.Store, want ...string) {
	t.Helper()
	got, err := s.Texts(t.Context(), `select voucher || ' at ' || at || ': ' || credit || ' ' || amount || ' ' || vat
		from journal order by voucher, credit`)
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("the journal has %q, want %q: %v", got, want, err)
	}
}

func TestPostAppendsTheDifference(t *testing.T) {
	t.Parallel()
	s := storetest.Open(t, storetest.Database(t))
	paid := journal.Row{Kind: journal.KindPayment, Debit: journal.Provider, Credit: journal.Buyers, Currency: "CHF", Amount: 9700}
	mustPost(t, s, "a", 10, ticketsFor(4800, 122), ticketsFor(4900, 124), paid)
	mustPost(t, s, "a", 20, ticketsFor(9700, 246), paid)
	mustPost(t, s, "b", 30, ticketsFor(100, 3))
	mustPost(t, s, "a", 40, ticketsFor(4800, 122), paid)
	mustPost(t, s, "a", 50)
	wantPosted(t, s, "a/1 at 10: buyers 9700 0", "a/1 at 10: tickets 9700 246", "a/2 at 40: tickets -4900 -124",
		"a/3 at 50: buyers -9700 0", "a/3 at 50: tickets -4800 -122", "b/1 at 30: tickets 100 3")
}
