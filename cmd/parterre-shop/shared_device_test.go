package main

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
)

func TestTheNextPersonAtADeviceGetsNothingOfTheLast(t *testing.T) {
	h := openHouse(t, func(*config) {})
	h.putEvent(t, "show", nil)
	h.putEvent(t, "forty", nil)
	h.sellGiftCards(t)
	_, code := h.buyGiftCard(t, "gina")
	card := "…" + code[len(code)-4:]
	b := h.cart(newBuyer(t), "show", "adult", "1").sees("Your cart").redeem(code).sees(card)
	b.send("checkout", who("rolf")).sees("Your tickets")
	h.cart(b, "show", "adult", "1").sees("Your cart").lacks(card)

	open := b.redeem(code).sees(card).at.Path
	h.cart(b, "forty", "adult", "1").sees(card).send("checkout", url.Values{"name": {"Rolf"}, "mail": {"no address"}})
	b.get(h.shop + "/language/en").get(h.shop + "/e/show").says(open)
	b.get(h.shop+"/orders").send("/orders/forget", url.Values{})
	for _, path := range []string{"/", "/orders", "/e/show", "/e/forty"} {
		page, _ := url.Parse(h.shop + path)
		if left := b.http.Jar.Cookies(page); len(left) > 0 {
			t.Errorf("%s still gets %v", path, left)
		}
	}
	b.get(h.shop + "/e/show").lacks(open).lacks(card)
}

func TestTheListOfOrdersReadsFewCookies(t *testing.T) {
	r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, open(t).shop+"/orders", http.NoBody)
	succeeds(t, err)
	r.Header.Set("Cookie", strings.Repeat("order-A=A.forged; ", 2000))
	answer, err := http.DefaultClient.Do(r)
	succeeds(t, err)
	succeeds(t, answer.Body.Close())
	if deleted := len(answer.Cookies()); answer.StatusCode != http.StatusOK || deleted == 0 || deleted > 100 {
		t.Errorf("%d: %d cookies were looked up and deleted", answer.StatusCode, deleted)
	}
}
