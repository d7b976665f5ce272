package rush

import (
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

func TestEarlierPurchasesAreCopiesWithTheirOwnBuyers(t *testing.T) {
	db := storetest.Open(t, storetest.Database(t))
	exec := func(statement string, args ...any) {
		t.Helper()
		if _, err := db.Exec(statement, args...); err != nil {
			t.Fatal(err)
		}
	}
	exec(`insert into purchases (purchase, step, due, created, event, request, sold_at, origin)
		values ('real', 'done', 5, 1, 'gala', '', 1, 'home')`)
	exec(`insert into people (purchase, name, mail, mail_hash) values ('real', $1, $1, $1)`, []byte("ann"))
	exec(`insert into mails (mail, step, created, purchase, template) values ('real.tickets', 'done', 1, 'real', '')`)
	exec(`insert into orders (event, order_id, buyer, reference, state, confirmed_at)
		values ('gala', 'o', 'real', 'real', 'confirmed', $1)`, time.Now().UTC())
	for _, ticket := range []string{"a", "b"} {
		exec(`insert into tickets (event, order_id, ticket, kind, place, category, price, sold_at)
			values ('gala', 'o', $1, 'seat', $1, '1', 50, $2)`, ticket, time.Now().UTC())
	}
	exec(`insert into postings values ('real', 1, 'sale', 'buyers', 'tickets', 'gala', 0, 'CHF', 100, 0, 1),
		('real', 1, 'payment', 'provider', 'buyers', '', 0, 'CHF', 100, 0, 1)`)
	h := History{Purchases: 6, Events: 3}
	if h.CheckSettled(t.Context(), db, 1) == nil {
		t.Error("a shop with work to do counts as settled")
	}
	if err := h.CopyPurchase(t.Context(), db); err != nil {
		t.Fatal(err)
	}
	const copies = ` from purchases p join people on people.purchase = p.purchase
		join postings sold on sold.subject = p.purchase and sold.event = p.event
		join postings paid on paid.subject = p.purchase and paid.event = ''
		join mails m on m.purchase = p.purchase
		join orders o on o.buyer = p.purchase and o.event = p.event
		join tickets t on t.event = o.event and t.order_id = o.order_id where p.event like 'past:%' and p.due is null`
	for what, want := range map[string]int{
		"*": 12, "distinct p.purchase": 6, "distinct p.origin": 6, "distinct mail_hash": 6, "distinct p.event": 3,
	} {
		var got int
		if err := db.QueryRow(`select count(` + what + `)` + copies).Scan(&got); err != nil || got != want {
			t.Errorf("count(%s) is %d, want %d: %v", what, got, want, err)
		}
	}
	exec(`drop view journal`) // as in a build from before the books
	exec(`drop table postings`)
	exec(`update purchases set sold_at = 0 where purchase != 'real'`)
	if err := h.CopyPurchase(t.Context(), db); err != nil {
		t.Error(err)
	}
}
