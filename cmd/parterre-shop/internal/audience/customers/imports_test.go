package customers

import (
	"fmt"
	"maps"
	"reflect"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// brings imports an entry, and checks that the preview has foretold the outcome.
func (o *office) brings(importName string, e Entry, want State) Outcome {
	o.Helper()
	previewed, err := o.Preview(o.Context(), e)
	o.must(err)
	got, err := o.Bring(o.Context(), importName, e)
	if err != nil || got.State != want || !reflect.DeepEqual(got, previewed) {
		o.Fatalf("%+v: %+v after the preview %+v, want the state %d; %v", e, got, previewed, want, err)
	}
	return got
}

func (o *office) takesBack(importName string, wantRemoved, wantKept int) {
	o.Helper()
	_, removed, kept, err := o.TakeSomeBack(o.Context(), importName, "")
	if err != nil || removed != wantRemoved || kept != wantKept {
		o.Errorf("%d removed and %d kept, want %d and %d; %v", removed, kept, wantRemoved, wantKept, err)
	}
}

func (o *office) exported() map[Entry]int {
	all := map[Entry]int{}
	for e, err := range o.All(o.Context()) {
		o.must(err)
		all[e]++
	}
	return all
}

func TestAFileCanBeRepeated(t *testing.T) {
	o := openOffice(t)
	for _, want := range []State{New, Known} {
		for _, d := range []Details{
			{Name: "Anna Roth", Number: "1"},
			{Name: "Anna Roth", Number: "2"},
			{Name: "Anna Roth"},
			{Name: "Anna Roth", Address: "Quay 4"},
			{Name: "Ben Roth", Mail: "roth@buyer.test"},
			{Name: "Cleo Roth", Mail: "roth@buyer.test"},
			{Mail: "dora@buyer.test"},
		} {
			o.brings("first", Entry{Details: d}, want)
		}
	}
	before := o.exported()
	o.brings("second", Entry{Details: Details{Name: "Roth, Anna", Number: "01", Phone: "555 01 23"}}, Completed)
	o.brings("second", Entry{Details: Details{Name: "Dora", Mail: "Dora@buyer.test"}}, Completed)
	o.brings("second", Entry{Details: Details{Name: "Emil", Number: "2", Phone: "555 01 23"}}, Different)
	o.finds("555 01 23", "Anna Roth")
	o.takesBack("second", 0, 0)
	if after := o.exported(); !maps.Equal(before, after) {
		t.Errorf("%v, want %v", after, before)
	}
	o.takesBack("first", 7, 0)
	o.hasRows("customer_words", 0)
}

func TestTakingBackKeepsWhatIsInUse(t *testing.T) {
	o := openOffice(t)
	o.sell(sale.Person{Customer: o.brings("file", Entry{Details: Details{Name: "Anna"}}, New).ID})
	ben := Entry{Details: Details{Name: "Ben", Note: "Wrong"}}
	c, err := o.Find(t.Context(), o.brings("file", ben, New).ID)
	o.must(err)
	c.Note = ""
	o.must(o.Save(t.Context(), c))
	o.brings("file", ben, Different)
	o.brings("file", Entry{Details: Details{Mail: "yes@buyer.test"}, Consented: 1000}, New)
	o.brings("file", Entry{Details: Details{Mail: "no@buyer.test"}, Refused: 1000}, New)
	o.brings("file", Entry{Details: Details{Mail: "left@buyer.test"}, Refused: 1000}, New)
	o.answer("left@buyer.test", false)
	o.takesBack("file", 3, 1)
	o.hasRows("customers", 2)
	o.hasRows("consents where given > 0", 0)
	o.hasRows("consents where ended > 0", 2)
}

func TestANoThatWasTakenBackYieldsOnlyToALaterFile(t *testing.T) {
	o := openOffice(t)
	anna := Details{Mail: "anna@buyer.test"}
	yes, no := Entry{Details: anna, Consented: 1000}, Entry{Details: anna, Refused: 2000}
	const unsubscribed = "consents where ended > given"
	o.brings("first", yes, New)
	o.brings("wrong", no, Known)
	o.takesBack("wrong", 0, 0)
	o.hasRows(unsubscribed, 1)

	o.brings("corrected", yes, Known)
	o.hasRows("consents where given = 1000 and given > ended", 1)
	o.takesBack("corrected", 0, 0)
	o.hasRows(unsubscribed, 1)

	o.brings("right", no, Known)
	o.brings("stale", yes, Known)
	o.hasRows(unsubscribed, 1)

	o.takesBack("right", 0, 0)
	o.answer(anna.Mail, false)
	o.brings("stale", yes, Known)
	o.hasRows(unsubscribed, 1)
}

func TestTakingBackRestoresAConsentThatWasGivenHere(t *testing.T) {
	o := openOffice(t)
	for _, address := range []string{"stays@buyer.test", "leaves@buyer.test"} {
		o.must(o.Store.ExecTx(`insert into consents (mail_hash, given) values ($1, 1000)`, o.Store.HashMail(address)))
		o.brings("wrong", Entry{Details: Details{Mail: address}, Refused: 2000}, New)
	}
	o.hasRows("consents where ended > given", 2)
	o.answer("leaves@buyer.test", false)
	o.takesBack("wrong", 2, 0)
	o.hasRows("consents where given = 1000 and ended = 0", 1)
	o.hasRows("consents where ended > given", 1)

	o.brings("right", Entry{Details: Details{Mail: "stays@buyer.test"}, Refused: 2000}, New)
	o.hasRows("consents where ended > given", 2)
}

func TestANoOfTwoImportsOutlastsOneOfThem(t *testing.T) {
	o := openOffice(t)
	refusal := Entry{Details: Details{Mail: "anna@buyer.test"}, Refused: 2000}
	o.must(o.Store.ExecTx(`insert into consents (mail_hash, given) values ($1, 1000)`, o.Store.HashMail(refusal.Mail)))
	o.brings("trial", refusal, New)
	o.brings("final", refusal, Known)
	o.takesBack("trial", 1, 0)
	o.hasRows("consents where ended > given", 1)
}

func TestOnlyARecordWhoseOrderHasAnotherEmailGetsAStandInNumber(t *testing.T) {
	o := openOffice(t)
	anna, ben := Details{Name: "Anna"}, Details{Name: "Ben", Mail: "ben@buyer.test"}
	annaID, benID := o.brings("file", Entry{Details: anna}, New).ID, o.brings("file", Entry{Details: ben}, New).ID
	o.sell(sale.Person{Customer: annaID, Mail: "anna@buyer.test"})
	o.sell(sale.Person{Customer: benID, Mail: ben.Mail})
	o.sell(sale.Person{Customer: benID})
	anna.Number = annaID
	if got, want := o.exported(), (map[Entry]int{{Details: anna}: 1, {Details: ben}: 1}); !maps.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
	o.brings("own export", Entry{Details: anna}, Known)
}

func TestANoWinsOverAFile(t *testing.T) {
	o := openOffice(t)
	tomorrow := time.Now().AddDate(0, 0, 1).UnixMilli()
	anna, ben, cleo := Details{Mail: "anna@buyer.test"}, Details{Mail: "ben@buyer.test"}, Details{Mail: "cleo@buyer.test"}
	o.answer(anna.Mail, false)
	if !o.brings("file", Entry{Details: anna, Consented: tomorrow}, New).StaysUnsubscribed {
		t.Error("the outcome does not tell of the earlier no")
	}
	o.brings("file", Entry{Details: ben, Consented: tomorrow}, New)
	o.brings("file", Entry{Details: cleo, Consented: 2000}, New)
	o.hasRows("consents where given > ended", 2)
	o.answer(ben.Mail, false)
	o.brings("later", Entry{Details: cleo, Refused: 1000}, Known)
	o.hasRows("consents where ended > given", 3)
	o.answer(cleo.Mail, true)
	o.brings("again", Entry{Details: cleo, Refused: tomorrow}, Known)
	o.hasRows("consents where given > ended", 1)
}

func TestAnEmptyShopImportsTheExport(t *testing.T) {
	o := openOffice(t)
	for i := range store.Portion + 1 {
		d := Details{Name: "Anna", Mail: fmt.Sprint(i, "@buyer.test"), Phone: "1", Address: "Quay", Note: "Tall"}
		o.brings("file", Entry{Details: d, Consented: int64(i)}, New)
	}
	for _, address := range []string{"1@buyer.test", "ben@buyer.test", "ben@buyer.test", ""} {
		o.sell(sale.Person{Name: "Ben", Mail: address})
	}
	o.must(o.Store.ExecTx(`insert into consents (mail_hash, ended) values ($1, 5)`, o.Store.HashMail("ben@buyer.test")))
	want := o.exported()
	if len(want) != store.Portion+2 || want[Entry{Details: Details{Name: "Ben", Mail: "ben@buyer.test"}, Refused: 5}] != 1 {
		t.Fatal(want)
	}
	empty := openOffice(t)
	for e := range want {
		empty.brings("move", e, New)
	}
	if got := empty.exported(); !maps.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}
