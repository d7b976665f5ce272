package buying

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
)

func TestAShortImportedCodePaysOnlyAtTheTill(t *testing.T) {
	h := e2e.OpenHouse(t, func(*app.Config) {})
	h.PutEvent(t, "show", nil)
	for _, text := range []string{"1042", "42", "9000 1042 7731"} {
		card := &codes.OldCard{Text: text, Currency: "CHF", Import: "cards", Who: "olga", Balance: 2000}
		e2e.Succeeds(t, codes.AllowOnline(t.Context(), h.DB, []*codes.OldCard{card}, true))
		_, err := codes.ImportCard(t.Context(), h.DB, card)
		e2e.Succeeds(t, err)
	}
	anna := h.Cart(e2e.NewBuyer(t), "show", "adult", "1")
	anna.Redeem("1042").Sees("We do not know this code").Sees("Pay " + e2e.Francs("48.50"))
	anna.Redeem("900010427731").Sees("Pay " + e2e.Francs("28.50"))
	o := h.Olga
	o.Open("/staff/events/show/sell")
	o.Enters("2*1")
	o.Enters("#1042")
	o.Enters("#42")
	o.Reads("2 tickets CHF 53.50")
	o.Open("/staff/gift-cards")
	o.Reads("…42", "Imported by")
}

func TestImportsAreTakenBackWhileTheCopierFollows(t *testing.T) {
	h := e2e.OpenHouse(t, func(*app.Config) {})
	h.PutShows(t, "a", "b")
	shop := h.SellingAlone(h.DB, h.UsualChoices(nil)).Sale
	order := saletest.OldOrder("1", saletest.OldSeat("a", "A-1-1", 3000), saletest.OldSeat("b", "A-1-1", 3000))
	for range sale.MaxImports {
		got, err := shop.Import(t.Context(), order)
		e2e.Succeeds(t, err)
		e2e.Succeeds(t, shop.TakeBack(t.Context(), got.ID, "olga"))
	}
	if _, err := shop.Import(t.Context(), order); !strings.Contains(fmt.Sprint(err), sale.ReasonTooOften) {
		t.Errorf("one more import gives %v", err)
	}
	h.Becomes(t, 0, `select count(*) from purchases where due is not null`)
	h.BooksAgree()
	h.Becomes(t, 0, `select (select count(*) from mails) + (select count(*) from money_cases)`)
}

func TestAnImportedSubscriptionIsReportedAndRenewed(t *testing.T) {
	h := e2e.OpenHouse(t, func(*app.Config) {})
	h.PutShows(t, "a", "b", "x", "y")
	o := h.Olga
	o.Subscription("", "Old", "0", "a", "b")
	o.Subscription("", "New", "0", "x", "y")
	h.AwaitSubscription(t, "New", 2)
	lastEvening := sale.OldPlace{Events: []string{"b"}, Subscription: e2e.SubscriptionID("Old"), Seat: "A-1-1", Price: 3333}
	got, err := h.SellingAlone(h.DB, h.UsualChoices(nil)).Sale.Import(t.Context(), saletest.OldOrder("1", lastEvening))
	e2e.Succeeds(t, err)
	h.AwaitCopy(t, "b")
	h.BooksAgree()
	o.Open("/staff/reports/sales")
	o.Reads("though they were paid before: CHF 33.33")
	o.Open("/staff/renewal")
	o.Fill("Season that ends", "Old")
	o.Fill("Next season", "Season ticket · New")
	o.Fill("Kept until", "31 December 2099, 23:59")
	o.Press("Keep the seats")
	o.Open("/staff/orders/" + got.ID)
	o.Reads("Imported from the old system", "Paid in the old system")
	o.Open("/staff/orders/" + got.ID + "/buyer")
	o.Reads("Imported from the old system")
	link := (&sale.Sale{Store: h.DB}).Link(got.ID, "")
	e2e.NewBuyer(t).Get(h.Shop+"/o/"+link).Sees("Keep your seats for next season").
		Send("Renew", url.Values{}).Sees("Your cart").Sees(e2e.Francs("97.00"))
}
