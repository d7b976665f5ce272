package orderhistory_test

import (
	"fmt"
	"net/http"
	"slices"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
)

func TestAHistoryKeepsKeysAndValuesApart(t *testing.T) {
	w := saletest.NewWorld(t)
	w.CounterFor(t, "P1", sale.Person{Name: "Zoë Muster", Mail: "zoe@buyer.test"}).Pays(fakestripe.Good)
	shop := w.NewShop(t, http.DefaultTransport)
	for _, released := range []string{"Refund: Floor: left, Total", "Exchange", "Money to give back, CHF 5: it is settled"} {
		_, err := w.DB.Exec(`insert into staff_actions (action, purchase, at, who, what, why)
			values ($1, 'P1', 1, '', $1, '')`, released)
		if err != nil {
			t.Fatal(err)
		}
	}
	a := &orderhistory.Action{What: "%s, %s: %s", Values: []any{i18n.Label("Floor"), "Floor", "%s"}, Why: "Total"}
	if err := shop.ChangeOrder(t.Context(), w.Purchase(t, "P1"), a, func() error { return nil }); err != nil {
		t.Fatal(err)
	}

	history, err := shop.History().Of(t.Context(), "P1")
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, a := range history {
		got = append(got, i18n.Translate(a.Text(), func(english string) string { return "<" + english + ">" })+a.Why)
	}
	want := []string{
		"<Places chosen>", "<Tickets made>", "<Exchange>", "<Money to give back, CHF 5: it is settled>",
		"<Refund: Floor: left, Total>", "<<Floor>, Floor: %s>Total",
	}
	if !slices.Equal(got, want) {
		t.Fatalf("%q", got)
	}
	if released := history[4]; released.What != "Refund: %s" || fmt.Sprint(released.Values) != "[Floor: left, Total]" {
		t.Errorf("%+v", released)
	}
}
