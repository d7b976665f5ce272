package personaldata

import (
	"database/sql"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

// notSealed are the columns of bytes that have hashes or pictures.
const notSealed = "codes.mail_hash consents.mail_hash letter_mails.mail_hash people.mail_hash staff_people.mail_hash " +
	"refused_addresses.mail_hash subscribers.address_hash name_words.word holder_words.word people.mailbox " +
	"counted_as.mailbox counted_as.wide_mailbox people.wide_mailbox room_invitations.mail_hash customers.mail_hash " +
	"entries.mail_hash invoice_logos.picture pictures.small pictures.medium pictures.jpeg shows.picture"

func TestEverySealedColumnIsListed(t *testing.T) {
	columns, err := storetest.Open(t, storetest.File(t)).Texts(t.Context(), `select m.name || '.' || c.name
		from sqlite_master m, pragma_table_info(m.name) c where m.type = 'table' and lower(c.type) = 'bytea'`)
	if err != nil {
		t.Fatal(err)
	}

	listed := strings.Fields(notSealed)
	for _, c := range store.SealedColumns {
		listed = append(listed, c.Table+"."+c.Column)
	}
	for _, column := range columns {
		if !slices.Contains(listed, column) {
			t.Errorf("%s is new: add it to store.SealedColumns, or else to notSealed", column)
		}
	}
	if len(listed) != len(columns) {
		t.Errorf("%d columns are listed, and %d exist", len(listed), len(columns))
	}
}

// rotated returns a store with two keys, whose greetings 000, 001, … are sealed with the first.
func rotated(t *testing.T, greetings int) (db *store.Store) {
	database, first := storetest.Database(t), store.NewSecret()
	old, _ := store.ParseKeys([]byte(first))
	both, _ := store.ParseKeys([]byte(first + " " + store.NewSecret()))
	db, err := store.Open(t.Context(), database, both, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	var writes []func(*sql.Tx) error
	for i := range greetings {
		id := fmt.Sprintf("%03d", i)
		writes = append(writes, store.Statement(`insert into greetings (greeting, created, words) values ($1, 1, $2)`,
			id, old.Seal("for "+id, "greeting", id)))
	}
	if err := db.Tx(store.InOrder(writes...)); err != nil {
		t.Fatal(err)
	}
	return db
}

func TestResealingGoesOnAfterADamagedValue(t *testing.T) {
	const rows = 2*store.Portion + 1
	db := rotated(t, rows)
	if err := db.ExecTx(`update greetings set words = $1 where greeting = '007'`, []byte{0, 1}); err != nil {
		t.Fatal(err)
	}

	for _, want := range []int{rows - 1, 0} {
		count, err := Reseal(t.Context(), db)
		if err == nil || !strings.Contains(err.Error(), `"007"`) {
			t.Errorf("the damaged value is not reported: %v", err)
		}
		if count != want {
			t.Errorf("%d were resealed, want %d", count, want)
		}
	}
}

func TestResealingKeepsWhatAShopWroteMeanwhile(t *testing.T) {
	db := rotated(t, 3)
	i := slices.IndexFunc(store.SealedColumns, func(c store.SealedColumn) bool { return c.Table == "greetings" })
	writes, err := (&resealing{db: db, SealedColumn: store.SealedColumns[i]}).read(t.Context(), "", "999")
	if err != nil || len(writes) != 3 {
		t.Fatal(len(writes), err)
	}
	const set = `update greetings set words = $2 where greeting = $1`
	err = db.Tx(store.InOrder(store.Statement(set, "000", db.Seal("corrected", "greeting", "000")),
		store.Statement(set, "001", []byte{}), store.InOrder(writes...)))
	if err != nil {
		t.Fatal(err)
	}
	got, err := db.UnsealAll(t.Context(), "greeting",
		`select greeting, words from greetings where length(words) > 0 order by 1`)
	if err != nil || fmt.Sprint(got) != "[{000 corrected} {002 for 002}]" {
		t.Error(got, err)
	}
}
