package personaldata

import (
	"errors"
	"slices"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

func TestEraseDeletesTheSubscriptionsOfAnAddressAndOfItsDevices(t *testing.T) {
	db := storetest.Open(t, storetest.Database(t))
	exec := func(statement string, args ...any) {
		t.Helper()
		if _, err := db.Exec(statement, args...); err != nil {
			t.Fatal(err)
		}
	}

	for purchase, mail := range map[string]string{"ann1": "ann", "ann2": "ann", "bob1": "bob"} {
		exec(`insert into purchases (purchase, step, created, event, request) values ($1, '', 1, 'gala', '')`, purchase)
		exec(`insert into people (purchase, name, mail, mail_hash) values ($1, $2, $3, $4)`,
			purchase, db.Seal(mail, "name", purchase), db.Seal(mail, "mail", purchase), db.HashMail(mail))
	}
	for _, s := range []struct{ topic, address, purchase string }{
		{"seats", "ann", ""},
		{"order", "ann's phone", "ann1"},
		{"order", "ann's phone", "bob1"},
		{"turn", "ann's phone", ""},
		{"order", "ann's tablet", "ann2"},
		{"seats", "bob", ""},
		{"order", "bob's phone", "bob1"},
		{"seats", "no buyer", ""},
	} {
		exec(`insert into subscribers (subscriber, topic, event, purchase, language, created, address, address_hash,
			confirmed) values ($1, $2, 'gala', $3, 'en', 1, $4, $4, 1)`,
			s.address+"/"+s.purchase, s.topic, s.purchase, db.HashMail(s.address))
	}

	for mail, want := range map[string]error{"ann": nil, "no buyer": nil, "unknown": ErrUnknown} {
		if _, err := Erase(t.Context(), db, mail, nil); !errors.Is(err, want) {
			t.Errorf("%s: %v, want %v", mail, err, want)
		}
	}

	left, err := db.Texts(t.Context(), `select subscriber from subscribers`)
	if err != nil {
		t.Fatal(err)
	}
	slices.Sort(left)
	if !slices.Equal(left, []string{"bob's phone/bob1", "bob/"}) {
		t.Errorf("the subscriptions %q are left", left)
	}
}
