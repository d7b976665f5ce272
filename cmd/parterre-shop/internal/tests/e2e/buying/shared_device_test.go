package buying

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
)

func TestTheNextPersonAtADeviceGetsNothingOfTheLast(t *testing.T) {
	h := e2e.OpenHouse(t, func(*app.Config) {})
	h.PutEvent(t, "show", nil)
	h.PutEvent(t, "forty", nil)
	h.SellGiftCards(t)
	_, code := h.BuyGiftCard(t, "gina")
	card := "…" + code[len(code)-4:]
	b := h.Cart(e2e.NewBuyer(t), "show", "adult", "1").Sees("Your cart").Redeem(code).Sees(card)
	b.Send("checkout", e2e.Who("rolf")).Sees("Your tickets")
	h.Cart(b, "show", "adult", "1").Sees("Your cart").Lacks(card)

	open := b.Redeem(code).Sees(card).At.Path
	h.Cart(b, "forty", "adult", "1").Sees(card).Send("checkout", url.Values{"name": {"Rolf"}, "mail": {"no address"}})
	b.Get(h.Shop + "/language/en").Get(h.Shop + "/e/show").Says(open)
	b.Get(h.Shop+"/orders").Send("/orders/forget", url.Values{})
	for _, path := range []string{"/", "/orders", "/e/show", "/e/forty"} {
		page, _ := url.Parse(h.Shop + path)
		if left := b.HTTP.Jar.Cookies(page); len(left) > 0 {
			t.Errorf("%s still gets %v", path, left)
		}
	}
	b.Get(h.Shop + "/e/show").Lacks(open).Lacks(card)
}

func TestTheListOfOrdersReadsFewCookies(t *testing.T) {
	r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, e2e.Open(t).Shop+"/orders", http.NoBody)
	e2e.Succeeds(t, err)
	r.Header.Set("Cookie", strings.Repeat("order-A=A.forged; ", 2000))
	answer, err := http.DefaultClient.Do(r)
	e2e.Succeeds(t, err)
	e2e.Succeeds(t, answer.Body.Close())
	if deleted := len(answer.Cookies()); answer.StatusCode != http.StatusOK || deleted == 0 || deleted > 100 {
		t.Errorf("%d: %d cookies were looked up and deleted", answer.StatusCode, deleted)
	}
}
