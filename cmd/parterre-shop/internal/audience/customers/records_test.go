package customers

import (
	"cmp"
	"crypto/rand"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/personaldata"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/nameindex"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

// office is a database with records.
type office struct {
	testing.TB
	*Records
}

func openOffice(t testing.TB) *office {
	return &office{t, &Records{Store: storetest.Open(t, storetest.Database(t))}}
}

func (o *office) must(err error) {
	o.Helper()
	if err != nil {
		o.Fatal(err)
	}
}

func (o *office) add(d Details) *Record {
	o.Helper()
	c := &Record{ID: rand.Text(), Details: d}
	o.must(o.Save(o.Context(), c))
	return c
}

// order returns the write of a sold purchase with its buyer.
func (o *office) order(who sale.Person, at time.Time) func(*sql.Tx) error {
	id, keys := rand.Text(), o.Store.Keys
	return store.InOrder(
		store.Statement(`insert into purchases (purchase, step, created, sold_at, event, request)
			values ($1, 'done', $2, $2, 'play', '{}')`, id, at.UnixMilli()),
		store.Statement(`insert into people (purchase, name, mail, mail_hash, customer, indexed)
			values ($1, $2, $3, $4, nullif($5, ''), 1)`, id, keys.Seal(who.Name, "name", id), keys.Seal(who.Mail, "mail", id),
			keys.HashMail(cmp.Or(who.Mail, id)), who.Customer),
		func(tx *sql.Tx) error { return nameindex.AddBuyer(tx, keys, id, who.Name) })
}

func (o *office) sell(who sale.Person) { o.must(o.Store.Tx(o.order(who, time.Now()))) }

func (o *office) answer(address string, yes bool) {
	o.must((&mailer.Post{Store: o.Store}).AllowLetters(o.Store.HashMail(address), yes))
}

func (o *office) erase(who string) personaldata.Erased {
	o.Helper()
	erased, err := personaldata.Erase(o.Context(), o.Store, who, nameindex.HasName)
	o.must(err)
	return erased
}

// changeMail saves a record with another email, as its form does.
func (o *office) changeMail(c *Record, address string) {
	o.Helper()
	*c = Record{ID: c.ID, Version: c.Version, Details: Details{Name: c.Name, Mail: address}}
	o.must(o.Save(o.Context(), c))
}

func (o *office) finds(text string, want ...string) {
	o.Helper()
	found, err := o.Search(o.Context(), text)
	o.must(err)
	var got []string
	for _, hit := range found.Hits {
		got = append(got, hit.Title())
	}
	if !slices.Equal(got, want) {
		o.Errorf("%q finds %q, want %q", text, got, want)
	}
}

func (o *office) hasRows(rows string, want int) {
	o.Helper()
	var got int
	o.must(o.Store.QueryRow(`select count(*) from ` + rows).Scan(&got))
	if got != want {
		o.Errorf("%s: %d rows, want %d", rows, got, want)
	}
}

func TestARecordIsFoundByWhatCallersSay(t *testing.T) {
	o := openOffice(t)
	o.add(Details{Name: "Heidi Müller", Phone: "044/555 01 23 or 079 000 04 56", Number: "010482"})
	o.add(Details{Name: "Al O’Brien", Mail: "Al <al@buyer.test>"})
	o.add(Details{Name: "Zoe Ott"})
	o.add(Details{Name: "Anna Otto"})
	for _, text := range []string{
		"mül", "MUE", "muller", "Muell", "müller, h", "hei mül", "555 01 23", "+41 44 555 01 23", "0000456", "10482",
	} {
		o.finds(text, "Heidi Müller")
	}
	for _, text := range []string{"al", "obri", "o'brien", "brien", "mailto:AL@buyer.test"} {
		o.finds(text, "Al O’Brien")
	}
	o.add(Details{Name: "Ian McDonald"})
	o.finds("ian mc donald", "Ian McDonald")
	o.finds("ott", "Zoe Ott", "Anna Otto")
	for _, text := range []string{"", "%", "@", "mü", "müllerin", "01 23", "1048", "anna müller"} {
		o.finds(text)
	}
}

func TestBuyersWithoutARecordAreFoundOnce(t *testing.T) {
	o := openOffice(t)
	o.add(Details{Name: "Zoe Keller", Mail: "zoe@buyer.test"})
	o.sell(sale.Person{Name: "Z. Keller", Mail: "zoe@buyer.test"})
	o.sell(sale.Person{Name: "Ben Keller", Mail: "ben@buyer.test"})
	o.sell(sale.Person{Name: "Ben Keller", Mail: "Ben@buyer.test"})
	o.sell(sale.Person{Name: "Carl Keller"})
	o.finds("kel", "Zoe Keller", "Ben Keller")
	o.finds("ben@buyer.test", "Ben Keller")
	for i := range MaxFound {
		o.add(Details{Name: fmt.Sprint("Keller ", i)})
	}
	if found, err := o.Search(t.Context(), "kel"); err != nil || len(found.Hits) != MaxFound || !found.IsCut {
		t.Errorf("%+v, %v", found, err)
	}
}

func TestWrongAndStaleDetailsChangeNothing(t *testing.T) {
	o := openOffice(t)
	c := o.add(Details{Name: "Anna", Number: "7"})
	for field, d := range map[string]Details{
		"name": {Phone: "1"}, "mail": {Mail: "anna at home"}, "number": {Name: "Ben", Number: "007"},
		"note": {Name: "Ben", Note: strings.Repeat("x", MaxNote+1)},
	} {
		err := o.Save(t.Context(), &Record{ID: rand.Text(), Details: d})
		if wrong, is := errors.AsType[*i18n.Refusal](err); !is || wrong.Field != field {
			t.Errorf("%s: %v", field, err)
		}
	}
	stale := *c
	c.Name = "Berta"
	o.must(o.Save(t.Context(), c))
	if err := o.Save(t.Context(), &stale); !errors.Is(err, ErrChanged) {
		t.Error(err)
	}
	o.finds("anna")
	o.hasRows("customers", 1)
}

func TestACallerIsRememberedOnce(t *testing.T) {
	o := openOffice(t)
	c := o.add(Details{Name: "Heidi Müller", Phone: "044 555 01 23", Address: "Quay 4"})
	for _, phone := range []string{"+41 44 555 01 23", "044 000 09 99", "044 000 09 99"} {
		_, err := o.Remember(t.Context(), "", Details{Name: "Mueller, Heidi", Phone: phone})
		o.must(err)
	}
	o.hasRows("customers", 2)
	_, err := o.Remember(t.Context(), c.ID, Details{Name: "Heidi", Phone: "079 000 04 56"})
	o.must(err)
	o.finds("000 04 56", "Heidi Müller")
	o.finds("555 01 23", "Heidi Müller")
}

func TestErasingRemovesARecordAndItsOrdersNames(t *testing.T) {
	o := openOffice(t)
	anna, ben := o.add(Details{Name: "Anna Roth", Mail: "anna@buyer.test"}), o.add(Details{Name: "Ben Weiss"})
	o.add(Details{Name: "Carl", Note: "Write to anna@buyer.test"})
	o.add(Details{Name: "Dora", Note: "Comes with Ben Weiss"})
	o.sell(anna.Person())
	o.sell(sale.Person{Name: anna.Name, Customer: anna.ID})
	o.sell(ben.Person())
	if got := o.erase(anna.Mail); got.Records != 1 || got.Purchases != 2 || got.Texts != 1 {
		t.Errorf("%+v", got)
	}
	got := o.erase(ben.ID)
	if got.Records != 1 || got.Purchases != 1 || len(got.Namesakes) != 1 {
		t.Fatalf("%+v", got)
	}
	o.erase(got.Namesakes[0].ID)
	o.hasRows("people", 0)
	o.hasRows("customers", 2)
	o.hasRows("customers where note is not null", 0)
}

func TestErasingNamesWhatStaysAfterANewEmail(t *testing.T) {
	o := openOffice(t)
	anna := o.add(Details{Name: "Anna", Mail: "first@buyer.test"})
	o.sell(sale.Person{Mail: anna.Mail})
	o.sell(sale.Person{Mail: "work@buyer.test", Customer: anna.ID})
	o.changeMail(anna, "second@buyer.test")
	o.sell(anna.Person())
	o.changeMail(anna, "third@buyer.test")
	if got := o.erase("second@buyer.test"); !slices.Equal(got.OtherRecords, []string{anna.ID}) {
		t.Errorf("%+v", got)
	}
	got := o.erase(anna.Mail)
	slices.Sort(got.OtherAddresses)
	if !slices.Equal(got.OtherAddresses, []string{"first@buyer.test", "work@buyer.test"}) || got.OtherRecords != nil {
		t.Errorf("%+v", got)
	}
	o.hasRows("people", 1)
}

func TestErasingARecordWithoutAnEmailReachesUploadedFiles(t *testing.T) {
	o := openOffice(t)
	o.must(o.Store.ExecTx(`insert into move_drafts (draft, at, format, state) values ('file', 1, 1, $1)`, []byte("Anna")))
	o.must(o.Store.ExecTx(`insert into move_imports (name, at, kind, file_rows) values ('file', 1, 'customers', 1)`))
	if got := o.erase(o.add(Details{Name: "Anna"}).ID); !got.HasImports {
		t.Errorf("%+v", got)
	}
	o.hasRows("move_drafts", 0)
}

func TestOnlyARefusalFollowsANewEmail(t *testing.T) {
	o := openOffice(t)
	o.answer("yes@buyer.test", true)
	o.changeMail(o.add(Details{Mail: "yes@buyer.test"}), "unasked@buyer.test")
	o.hasRows("consents", 0)
	o.answer("no@buyer.test", false)
	c := o.add(Details{Mail: "no@buyer.test"})
	o.changeMail(c, "new@buyer.test")
	o.hasRows("consents where ended > given", 2)
	o.answer("reader@buyer.test", true)
	o.changeMail(c, "reader@buyer.test")
	o.hasRows("consents where given > 0 and ended = 0", 1)
}

func TestARecordExpiresWithoutOrdersOrConsent(t *testing.T) {
	o := openOffice(t)
	later := time.Now().AddDate(1, 0, 0)
	o.sell(o.add(Details{Name: "Idle Roth", Mail: "idle@buyer.test"}).Person())
	o.answer("idle@buyer.test", false)
	o.answer(o.add(Details{Name: "Reader Roth", Mail: "reader@buyer.test"}).Mail, true)
	o.must(o.Store.Tx(o.order(o.add(Details{Name: "Caller Roth"}).Person(), later)))
	o.must(o.Store.Tx(o.order(sale.Person{Mail: o.add(Details{Mail: "online@buyer.test"}).Mail}, later)))
	for i, left := range []int{4, 3, 1} {
		o.must(personaldata.Expire(t.Context(), o.Store, time.Now().AddDate(2+i, 0, 1)))
		o.hasRows("customers", left)
	}
	o.finds("reader", "Reader Roth")
	o.hasRows("consents", 2)
}

func TestDeletingKeepsOnlyARefusal(t *testing.T) {
	o := openOffice(t)
	for address, yes := range map[string]bool{"yes@buyer.test": true, "no@buyer.test": false} {
		o.answer(address, yes)
		o.must(o.Delete(o.add(Details{Name: "Anna", Mail: address})))
	}
	o.hasRows("customer_words", 0)
	o.hasRows("consents where given > 0", 0)
	o.hasRows("consents where ended > 0", 1)
}
