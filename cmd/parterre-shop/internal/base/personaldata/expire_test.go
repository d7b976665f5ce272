package personaldata

import (
	"slices"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

// The data of people who never paid or never confirmed expires. The data of ticket holders stays.
func TestDataOfPeopleWhoNeverBoughtExpires(t *testing.T) {
	db := storetest.Open(t, storetest.Database(t))
	for _, query := range []string{
		`insert into purchases (purchase, step, due, created, event, request, sold_at) values
			('lost', 'failed', null, 1, '', '', 0), ('late', 'failed', null, 9, '', '', 0),
			('open', 'settle', 1, 1, '', '', 0), ('sold', 'done', null, 1, '', '', 2)`,
		`insert into purchases (purchase, step, due, created, event, request, reserved_until) values
			('kept', 'cart', 9, 1, '', '', 9), ('lapsed', 'failed', null, 1, '', '', 9)`,
		`insert into people (purchase, name, mail, mail_hash) select purchase, 'x', 'x', 'x' from purchases`,
		`insert into name_words (word, purchase) select 'x', purchase from people`,
		`insert into staff_actions (action, purchase, at, who, what, why) select purchase, purchase, 1, '', '', 'x'
			from purchases`,
		`insert into subscribers (subscriber, topic, event, language, created, address, address_hash, confirmed) values
			('silent', 'seats', '', '', 1, '', '', 0), ('new', 'seats', '', '', 9, '', '', 0),
			('waits', 'seats', '', '', 1, '', '', 1), ('visitor', 'turn', '', '', 1, '', '', 1)`,
		`insert into notices (notice, step, due, created, event, template)
			with recursive numbers (n) as (select 1 union all select n + 1 from numbers where n < 2500)
			select 'old' || n, 'done', cast(null as bigint), 1, '', '' from numbers`,
		`insert into notices (notice, step, due, created, event, template) values
			('unsent', 'send', 1, 1, '', ''), ('young', 'done', null, 9, '', '')`,
	} {
		if _, err := db.Exec(query); err != nil {
			t.Fatal(err)
		}
	}
	if err := Expire(t.Context(), db, time.UnixMilli(5).Add(Briefly)); err != nil {
		t.Fatal(err)
	}
	for query, want := range map[string][]string{
		`select purchase from people order by 1`:                              {"kept", "lapsed", "late", "open", "sold"},
		`select purchase from name_words order by 1`:                          {"kept", "lapsed", "late", "open", "sold"},
		`select purchase from staff_actions where length(why) > 0 order by 1`: {"kept", "lapsed", "late", "open", "sold"},
		`select subscriber from subscribers order by 1`:                       {"new", "waits"},
		`select notice from notices order by 1`:                               {"unsent", "young"},
	} {
		if got, err := db.Texts(t.Context(), query); err != nil || !slices.Equal(got, want) {
			t.Errorf("%s: %v %v, want %v", query, got, err, want)
		}
	}
}
