package operations

import (
	"io"
	"testing"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/commands"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/cmd/released"
)

// checkOpened compares the journal of a released shop's database with the tables that the release has written.
func checkOpened(t *testing.T, db *store.Store) {
	t.Helper()
	balance := func(account string) string {
		return `(select coalesce(sum(case debit when '` + account + `' then amount else -amount end), 0) from journal
			where '` + account + `' in (debit, credit))`
	}
	for what, pair := range map[string][2]string{
		"the provider's money": {balance("provider"), `(select sum(captured - refunded - charged_back) from purchases)`},
		"open sums":            {balance("buyers"), `(select sum(outstanding - owed) from purchases)`},
		"gift cards": {
			balance("gift_cards"), `(select -coalesce(sum(balance), 0) from codes where kind = 'gift_card' and until = 0)`,
		},
		"tickets and gift cards sold": {
			`(select sum(amount) from journal where kind = 'sale' and credit != 'fees')`,
			`(select sum(price) from tickets t join orders o on o.event = t.event and o.order_id = t.order_id
				where t.cancelled_at is null and o.reference in (select purchase from purchases))`,
		},
		"opening entries that are not on the day of their sale": { // books_opened is 1 if the release had a journal
			`(select count(*) from shop, postings join purchases on purchase = subject
				where books_opened > 1 and at != sold_at)`, `0`,
		},
		"the books are open": {`(select count(*) from shop where books_opened > 0)`, `1`},
	} {
		if got, want := e2e.NumberOf(t, db, `select `+pair[0]), e2e.NumberOf(t, db, `select `+pair[1]); got != want {
			t.Errorf("%s: the journal has %d, want %d", what, got, want)
		}
	}
}

func TestErasingFirstAfterAnUpgradeOpensTheBooks(t *testing.T) {
	t.Parallel()
	released.Each(t, (&e2e.StoredShop{OnPostgres: storetest.OnPostgres()}).Fixture(), func(t *testing.T, file string) {
		dir := released.Unpack(t, file)
		stored := e2e.NewStoredShop(t, dir)
		keys := migrate(t, stored, dir)
		erase := commands.NewErase(cli.Streams{Out: io.Discard, Err: io.Discard})
		erase.SetArgs([]string{"anna@buyer.test", "--keys", stored.Keys, "--database", stored.Database})
		if err := erase.ExecuteContext(t.Context()); err != nil {
			t.Fatal(err)
		}
		db, err := store.OpenAsIs(stored.Database, keys, nil)
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = db.Close() }()
		checkOpened(t, db)
	})
}
