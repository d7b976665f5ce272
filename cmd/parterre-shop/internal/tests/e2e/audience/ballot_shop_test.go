package audience

import (
	"net/http"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

func TestABallotOnTourGivesEachDateItsTownTimeAndMoney(t *testing.T) {
	l := e2e.OpenLottery(t, shoptest.StartNode(t), "cats")
	books := l.OpenBooks(t)
	inZurich := l.OpenCats(t, books, 1)
	away := shows.Show{DateOf: "/cats", Place: shows.Place{Name: "Budokan", Town: "Chiyoda"}}
	e2e.Succeeds(t, away.Save(books, "away", shows.DateOfColumn, shows.PlaceColumn))
	_, err := l.Core.PutEvent(t.Context(), "away", client.Settings{
		Chart: "hall", StartsAt: new(inZurich.AddDate(0, 0, -2)), State: "on_sale",
		TimeZone: new("Asia/Tokyo"), Currency: "JPY", Prices: map[string]int64{"1": 900},
	})
	e2e.Succeeds(t, err)
	l.Olga.Open("/staff/events/away/ballot")
	l.FillTimes(l.Draws)
	l.Olga.Press("Save the ballot")
	closes := l.Closes.Format("15:04") + " (Tokyo time)"
	l.Olga.Says(closes)

	b := e2e.NewBuyer(t).Get(l.Shop+"/b/cats").Says(closes, "21:00 (Tokyo time) Chiyoda", "12:00 Zürich")
	b.Says("CHF\u00a060.00 / JPY\u00a0900").Lacks("Budokan")
	b.Send("Enter the ballot", e2e.WishOf("anna", "anna@buyer.test", "cats-0"))
	l.EntryOf(t, "anna@buyer.test").Says("<dd>CHF\u00a03.50", "<dd>CHF\u00a0123.50").Lacks("Budokan")

	// A proxy may share the empty form, but never a typed address.
	isShared := func(answer *http.Response, err error) bool {
		b.Status(answer, err)
		return strings.Contains(answer.Header.Get("Cache-Control"), "public")
	}
	if !isShared(http.Get(l.Shop+"/b/cats")) ||
		isShared(http.PostForm(l.Shop+"/b/cats", e2e.WishOf("", "a@buyer.test"))) ||
		isShared(http.PostForm(l.Shop+"/b/cats", e2e.WishOf("a", "a@buyer.test", "cats-0"))) {
		t.Error("proxies share the wrong pages")
	}
}
