package personaldata_test

import (
	"bytes"
	"errors"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/personaldata"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/bankimport"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/nameindex"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

type books struct {
	*store.Store
	t *testing.T
}

func (b books) exec(statement string, values ...any) {
	b.t.Helper()
	if _, err := b.Exec(statement, values...); err != nil {
		b.t.Fatal(err)
	}
}

// has checks the values that a query selects, which are given with spaces between them.
func (b books) has(query, want string) {
	b.t.Helper()
	got, err := b.Texts(b.t.Context(), query)
	if err != nil {
		b.t.Fatalf("%s: %v", query, err)
	}
	slices.Sort(got)
	if strings.Join(got, " ") != want {
		b.t.Errorf("%s: %v, want %s", query, got, want)
	}
}

func (b books) buyer(id, payer, name, address string) {
	hashed := address
	if address == "" {
		hashed = id
	}
	b.exec(`insert into purchases (purchase, step, created, event, request, sold_at, payer, origin, card)
		values ($1, 'done', 1, '', '', 1, $2, 'origin', 'card')`, id, payer)
	b.exec(`insert into people (purchase, name, mail, mail_hash) values ($1, $2, $3, $4)`,
		id, b.Seal(name, "name", id), b.Seal(address, "mail", id), b.HashMail(hashed))
}

func (b books) note(id, purchase, what, why string) {
	b.exec(`insert into staff_actions (action, purchase, at, who, what, why) values ($1, $2, 1, '', $3, $4)`,
		id, purchase, what, b.Seal(why, "why", id))
}

func (b books) transfer(id, about string) {
	b.exec(`insert into transfers (transfer, at, amount, currency, format, name, about)
		values ($1, 1, 5000, 'CHF', 'csv', '', $2)`, id, b.Seal(about, "transfer", id))
}

// fill writes what a shop may know of Anna Müller, and of some others.
func (b books) fill() books {
	b.buyer("GIVER", "", "Ben Graf", "ben@buyer.test")
	b.buyer("GIFT", "GIVER", "Anna Müller", "anna@buyer.test")
	b.buyer("OWN", "", "Anna", "anna@buyer.test")
	b.buyer("TILL", "", "Carl Keller", "")
	b.note("own", "OWN", "Refund: A-1-1", "She is ill")
	b.note("passed", "GIVER", "Passed on: A-1-2", "His sister needs a wheelchair")
	b.note("named", "TILL", "Refund: A-1-3", "Bought for Müller, Anna")
	b.note("other", "GIVER", "Refund: A-1-4", "Anna Meier and joanna@buyer.test cannot come")
	b.exec(`insert into bank_reports (report, at, lines) values ('rows', 1, $1)`, b.Seal("Anna Müller", "report", "rows"))
	b.transfer("name", `{"Payer":"MUELLER ANNA","Text":""}`)
	b.transfer("address", `{"Payer":"A. M.","Text":"Tickets\u003cAnna@buyer.test\u003e."}`)
	b.transfer("other", `{"Payer":"Anna Meier","Text":""}`)
	b.exec(`insert into money_cases (id, kind, purchase, event, payment, amount, currency, detail, since, settled_at,
		note) values ('case', '', '', '', '', 1, '', '', 1, 1, $1)`, b.Seal("Paid back to Anna Müller", "why", "case"))
	for id, purchase := range map[string]string{"bank": "OWN", "drawer": "", "other": "GIVER"} {
		b.exec(`insert into payments (payment, purchase, at, means, amount, currency, about)
			values ($1, $2, 1, '', 1, '', $3)`, id, purchase, b.Seal("Anna Müller", "payment", id))
	}
	b.exec(`insert into payments (payment, purchase, at, means, amount, currency)
		values ('bank/a.0/0', 'OWN', 1, '', 1, '')`)
	b.exec(`insert into transfer_purchases (transfer, purchase) values ('name', 'OWN'), ('other', 'GIVER')`)
	b.exec(`insert into sightings (sighting, transfer, at, marks, words)
		values ('booked', 'a.0', 1, '', '{}'), ('listed', 'name', 1, '', '{}'), ('other', 'other', 1, '', '{}')`)
	for _, name := range []string{"anna", "ben"} {
		hash := b.HashMail(name + "@buyer.test")
		b.exec(`insert into subscribers (subscriber, topic, event, language, created, address, address_hash, confirmed)
			values ($1, 'seats', '', '', 1, $2, $2, 1)`, name, hash)
		b.exec(`insert into notices (notice, step, due, created, event, template, subscriber)
			values ($1, 'send', 1, 1, '', '', $1)`, name)
	}
	b.exec(`insert into consents (mail_hash, asked) values ($1, 1)`, b.HashMail("anna@buyer.test"))
	b.exec(`insert into consents (mail_hash, asked, given) values ($1, 1, 2)`, b.HashMail("ben@buyer.test"))
	return b
}

func fill(t *testing.T, database string) books { return books{storetest.Open(t, database), t}.fill() }

func (b books) erase(who string) personaldata.Erased {
	b.t.Helper()
	erased, err := personaldata.Erase(b.t.Context(), b.Store, who, nameindex.HasName)
	if err != nil {
		b.t.Fatalf("%s: %v", who, err)
	}
	return erased
}

func TestErasingLeavesNothingOfAPerson(t *testing.T) {
	b := fill(t, storetest.Database(t))
	erased := b.erase("Anna@buyer.test")
	if erased.Purchases != 2 || erased.Texts != 1 || erased.OtherAddresses != nil || len(erased.Namesakes) != 4 {
		t.Errorf("%+v", erased)
	}
	b.has(`select purchase from people`, "GIVER TILL")
	b.has(`select purchase from purchases where origin != '' or card != ''`, "GIVER TILL")
	b.has(`select subscriber from subscribers union all select notice from notices`, "ben ben")
	b.has(`select given from consents`, "2")
	b.has(`select sighting from sightings where words is not null`, "other")
	b.has(`select report from bank_reports`, "")

	const texts = `select 'note-' || action from staff_actions where length(why) > 0
		union all select 'transfer-' || transfer from transfers where about is not null
		union all select id from money_cases where note is not null
		union all select 'payment-' || payment from payments where about is not null`
	// Another Anna Müller may have paid, so the operator decides about each text that has only her name.
	b.has(texts, "case note-named note-other payment-drawer payment-other transfer-name transfer-other")
	for _, text := range erased.Namesakes {
		if one := b.erase(text.ID); one.Texts != 1 || one.Purchases != 0 {
			t.Errorf("%s: %+v", text.ID, one)
		}
	}
	b.has(texts, "note-other payment-other transfer-other")

	open, err := bankimport.Import{Sale: &sale.Sale{Store: b.Store}}.Listed(t.Context(), 0, 10)
	if err != nil {
		t.Fatal(err)
	}
	if len(open) != 3 {
		t.Errorf("the money of the transfers must stay: %v", open)
	}

	for _, who := range []string{"Anna@buyer.test", "GIFT", "transfers/name", "Anna Meier", ""} {
		if _, err := personaldata.Erase(t.Context(), b.Store, who, nameindex.HasName); !errors.Is(err, personaldata.ErrUnknown) {
			t.Errorf("%q: %v", who, err)
		}
	}
}

func TestErasingFindsTheMailboxOfAnAddressThatWasCorrected(t *testing.T) {
	b := fill(t, storetest.Database(t))
	b.exec(`insert into counted_as (purchase, mailbox, card, at) values ('OWN', $1, '', 1), ('GIVER', $2, '', 1)`,
		b.HashMail("ab@gmail.com"), b.HashMail("other@gmail.com"))
	b.erase("a.b+shop@gmail.com")
	b.has(`select purchase from counted_as`, "GIVER")
}

// A box office may type its own address for many buyers.
func TestAnOrderIsErasedWithoutTheOthersOfItsAddress(t *testing.T) {
	b := fill(t, storetest.Database(t))
	if erased := b.erase("gi ft"); erased.Purchases != 1 || erased.Texts != 0 ||
		strings.Join(erased.OtherAddresses, " ") != "anna@buyer.test" {
		t.Errorf("%+v", erased)
	}
	b.has(`select purchase from people`, "GIVER OWN TILL")
	b.has(`select action from staff_actions where length(why) > 0`, "named other own")
	b.has(`select subscriber from subscribers`, "anna ben")
}

func TestABuyerWithoutAnAddressIsErasedFromTheFile(t *testing.T) {
	database := storetest.File(t)
	b := fill(t, database)
	var name []byte
	if err := b.QueryRow(`select name from people where purchase = 'TILL'`).Scan(&name); err != nil {
		t.Fatal(err)
	}
	if erased, err := personaldata.Erase(t.Context(), b.Store, "TILL", nameindex.HasName); err != nil || erased.Purchases != 1 {
		t.Errorf("%+v %v", erased, err)
	}
	b.has(`select purchase from people`, "GIFT GIVER OWN")
	b.exec(`pragma wal_checkpoint(truncate)`)
	path, _, _ := strings.Cut(database, "?")
	if file, err := os.ReadFile(path); err != nil || bytes.Contains(file, name) {
		t.Errorf("the file still has the sealed name: %v", err)
	}
}

func TestNotesAndOpenTransfersExpire(t *testing.T) {
	b := fill(t, storetest.Database(t))
	b.exec(`insert into staff_sessions (session, token, until) values ('ended', 'x', 1)`)
	after := func(days int) {
		t.Helper()
		if err := personaldata.Expire(t.Context(), b.Store, time.UnixMilli(2).AddDate(0, 0, days)); err != nil {
			t.Fatal(err)
		}
	}
	after(29)
	b.has(`select session from staff_sessions`, "")
	b.has(`select count(*) from purchases where origin != '' and card != ''`, "4")
	after(364)
	b.has(`select purchase from purchases where origin != '' or card != ''`, "")
	b.has(`select given from consents`, "2")
	b.has(`select transfer from transfers where about is not null`, "address name other")
	after(729)
	b.has(`select transfer from transfers where about is null and state = 'open'`, "address name other")
	b.has(`select count(*) from staff_actions where length(why) > 0`, "4")
	after(731)
	b.has(`select action from staff_actions where length(why) > 0`, "")
	after(11 * 365)
	b.has(`select id from money_cases where note is not null`, "case")
	after(12 * 365)
	b.has(`select id from money_cases where note is null`, "case")
	b.has(`select purchase from people`, "GIFT GIVER OWN TILL")
}
