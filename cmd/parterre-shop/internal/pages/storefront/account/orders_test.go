package account

import (
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/visittest"
)

// A buyer who asks for the list of orders while the cluster is away must not read that there are none.
func TestAnOutageIsNotShownAsNoOrders(t *testing.T) {
	v, _ := visittest.NewVisit(t)
	_, err := v.Sale.Store.Exec(`insert into purchases (purchase, step, created, event, request, sold_at)
		values ('p1', 'done', 1, 'gala', '', 1)`)
	if err == nil {
		_, err = v.Sale.Store.Exec(`insert into people (purchase, name, mail, mail_hash) values ('p1', '', '', $1)`,
			v.Sale.Store.HashMail("ann@buyer.test"))
	}
	if err != nil {
		t.Fatal(err)
	}
	v.R.SetPathValue("link", strings.TrimPrefix(v.Post.OrdersLink("ann@buyer.test"), "/orders/"))
	if err := listOrders(v); err == nil {
		t.Error("there are none")
	}
}
