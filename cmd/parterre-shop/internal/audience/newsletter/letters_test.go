package newsletter

import (
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/salestub"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

// A letter waits in its queue for an address that the buyer has corrected since.
func TestALetterLeadsOnlyTheBuyerToAnOrder(t *testing.T) {
	db := storetest.Open(t, storetest.Database(t))
	_, err := db.Exec(`insert into purchases (purchase, step, created, event, request, edition)
		values ('p1', 'done', 0, 'gala', '', 'second')`)
	if err != nil {
		t.Fatal(err)
	}
	_, err = db.Exec(`insert into people (purchase, name, mail, mail_hash) values ('p1', $1, $2, $3)`,
		db.Seal("Anna", "name", "p1"), db.Seal("Anna@buyer.test", "mail", "p1"), db.HashMail("anna@buyer.test"))
	if err != nil {
		t.Fatal(err)
	}

	shop := salestub.Complete(&sale.Sale{Store: db})
	l := &Letters{Post: &mailer.Post{Store: db, Tickets: &ticket.Maker{Sale: shop}}}
	paths := map[string]string{"anna@buyer.test": "/o/" + shop.Link("p1", "second"), "wrong@buyer.test": ""}
	for address, want := range paths {
		path, err := l.pathFor(t.Context(), address, "p1")
		if err != nil {
			t.Fatal(err)
		}
		if path != want {
			t.Errorf("%s gets %q, want %q", address, path, want)
		}
	}
}
