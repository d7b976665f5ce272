package httpapi

import (
	"net/http"
	"testing"

	"github.com/parterre/parterre/cluster/access"
	"github.com/parterre/parterre/httpapi/client"
)

// buyers returns an event's harness, a shop's client, and a function that gets buyer tokens.
func buyers(t *testing.T) (h *harness, shop *client.Client, token func(buyer string, places int) *client.Client) {
	h = newHarness(t, 2)
	h.opening("opening")
	shop = h.with(h.key(access.Key{Name: "shop", Roles: []string{"seller"}, Origins: []string{"https://shop.example"}}))
	return h, shop, func(buyer string, places int) *client.Client {
		t.Helper()
		made, err := shop.BuyerToken(h.ctx(), "opening", client.BuyerTokenRequest{Buyer: buyer, Places: places})
		h.ok(err)
		return h.with(made.Token)
	}
}

func TestABuyerReachesOnlyTheOwnHolds(t *testing.T) {
	h, shop, token := buyers(t)
	jo, flo := token("jo", 0), token("flo", 0)
	hold, err := jo.Hold(h.ctx(), "opening", client.HoldRequest{Selection: seats("A-1-1", "A-1-2")})
	h.ok(err)
	if hold.Buyer != "jo" {
		t.Errorf("%+v", hold)
	}
	_, err = flo.Hold(h.ctx(), "opening", client.HoldRequest{Buyer: "jo", Selection: seats("A-1-5")})
	h.refused(err, codeNotAllowed)
	for _, c := range []struct {
		who  *client.Client
		code string
	}{{flo, codeUnknownHold}, {jo, ""}, {shop, ""}} {
		_, err := c.who.GetHold(h.ctx(), "opening", hold.Hold)
		h.answered(err, c.code)
		_, err = c.who.Extend(h.ctx(), "opening", hold.Hold, 60)
		if c.who != shop { // one extension is all there is
			h.answered(err, c.code)
		}
		_, err = c.who.Change(h.ctx(), "opening", hold.Hold, client.ChangeRequest{Add: &client.Selection{
			Areas: []client.AreaQuantity{{Area: "Floor", Quantity: 1}},
		}})
		h.answered(err, c.code)
	}
	h.answered(flo.Release(h.ctx(), "opening", hold.Hold), codeUnknownHold)
	h.answered(jo.Release(h.ctx(), "opening", hold.Hold), "")
}

func (h *harness) answered(err error, code string) {
	h.t.Helper()
	if client.CodeOf(err) != code || code == "" && err != nil {
		h.t.Errorf("got %v, want %q", err, code)
	}
}

func TestATokenBoundsThePlacesOfItsBuyer(t *testing.T) {
	h, shop, token := buyers(t)
	jo := token("jo", 3)
	hold, err := jo.Hold(h.ctx(), "opening", client.HoldRequest{Selection: seats("A-1-1", "A-1-2")})
	h.ok(err)
	_, err = jo.Hold(h.ctx(), "opening", client.HoldRequest{Selection: seats("A-1-5", "A-1-6")})
	h.refused(err, client.CodeBuyerLimit)
	more := client.ChangeRequest{Add: ptr(seats("A-1-3", "A-1-4"))}
	_, err = jo.Change(h.ctx(), "opening", hold.Hold, more)
	h.refused(err, client.CodeBuyerLimit)
	_, err = shop.Change(h.ctx(), "opening", hold.Hold, more)
	h.ok(err)
}

func TestABuyerKeepsAHoldNoLongerThanTheEventAllows(t *testing.T) {
	h, shop, token := buyers(t)
	jo := token("jo", 0)
	hold, err := jo.Hold(h.ctx(), "opening", client.HoldRequest{Selection: seats("A-1-1")})
	h.ok(err)
	event, err := shop.Event(h.ctx(), "opening")
	h.ok(err)
	_, err = jo.Extend(h.ctx(), "opening", hold.Hold, event.HoldTTLSeconds+1)
	h.refused(err, codeInvalid)
	_, err = jo.Extend(h.ctx(), "opening", hold.Hold, event.HoldTTLSeconds)
	h.ok(err)
	hold, err = shop.Hold(h.ctx(), "opening", client.HoldRequest{Selection: seats("A-1-2")})
	h.ok(err)
	_, err = shop.Extend(h.ctx(), "opening", hold.Hold, 86_400)
	h.ok(err)
}

func TestTokensDieWithTheKeyThatMadeThem(t *testing.T) {
	h, _, token := buyers(t)
	jo := token("jo", 0)
	_, err := jo.Availability(h.ctx(), "opening")
	h.ok(err)
	h.revoke("shop")
	for i := range h.urls {
		_, err = jo.At(i).Availability(h.ctx(), "opening")
		h.refused(err, codeKeyUnknown)
	}
}

func TestWithoutAnyKeyTokensWork(t *testing.T) {
	h := newHarness(t, 1)
	h.opening("opening")
	made, err := h.BuyerToken(h.ctx(), "opening", client.BuyerTokenRequest{Buyer: "jo"})
	h.ok(err)
	_, err = h.with(made.Token).Hold(h.ctx(), "opening", client.HoldRequest{Selection: seats("A-1-1")})
	h.ok(err)
	_, err = h.with(made.Token).Sell(h.ctx(), "opening", client.SaleRequest{Selection: seats("A-1-5")})
	h.refused(err, codeNotAllowed)
}

func TestPagesUseTokensOfKeysThatNameTheirOrigin(t *testing.T) {
	h, shop, _ := buyers(t)
	made, err := shop.BuyerToken(h.ctx(), "opening", client.BuyerTokenRequest{Buyer: "jo"})
	h.ok(err)
	const holds = "/v1/events/opening/holds"
	for origin, allowed := range map[string]bool{"https://shop.example": true, "https://evil.example": false} {
		asks := h.raw(http.MethodOptions, holds, "", "Origin: "+origin, "Access-Control-Request-Method: POST")
		headers := []string{asJSON, "Authorization: Bearer " + made.Token, "Origin: " + origin, "Sec-Fetch-Site: cross-site"}
		held := h.raw(http.MethodPost, holds, `{"seats":["A-1-1"]}`, headers...)
		read := h.raw(http.MethodGet, "/v1/events/opening/seats", "", headers...)
		for name, r := range map[string]*reply{"preflight": asks, "hold": held, "seats": read} {
			if got := r.header.Get("Access-Control-Allow-Origin"); (got == origin) != allowed || !allowed && got != "" {
				t.Errorf("%s from %s may be read by %q", name, origin, got)
			}
		}
		if (asks.status == http.StatusNoContent) != allowed || (held.status == http.StatusCreated) != allowed {
			t.Errorf("%s: %d, then %d %s", origin, asks.status, held.status, held.body)
		}
	}
}

func TestTheBoxOfficeGivesAHoldOrATokenItsOwnLimit(t *testing.T) {
	h, seller, token := buyers(t)
	office := h.with(h.key(access.Key{Name: "office", Roles: []string{"box_office", "planner"}}))
	_, err := h.cluster.Node(0).SetAccessMode(h.ctx(), access.On)
	h.ok(err)
	standing := func(n int) *client.Selection {
		return &client.Selection{Areas: []client.AreaQuantity{{Area: "Floor", Quantity: n}}}
	}
	class := client.HoldRequest{Selection: *standing(18), MaxPlacesPerHold: 20}
	wish := client.BuyerTokenRequest{Buyer: "school", MaxPlacesPerHold: 20, Allotments: []string{"open"}}
	for _, c := range []*client.Client{seller, token("jo", 0)} {
		_, err = c.Hold(h.ctx(), "opening", class)
		h.refused(err, codeNotAllowed)
	}
	_, err = seller.BuyerToken(h.ctx(), "opening", wish)
	h.refused(err, codeNotAllowed)

	made, err := office.BuyerToken(h.ctx(), "opening", wish)
	h.ok(err)
	for c, limit := range map[*client.Client]int{office: 20, h.with(made.Token): 0} {
		class.MaxPlacesPerHold = limit
		hold, err := c.Hold(h.ctx(), "opening", class)
		h.ok(err)
		if _, err = c.Change(h.ctx(), "opening", hold.Hold, client.ChangeRequest{Add: standing(3), MaxPlacesPerHold: limit}); err == nil {
			t.Error("a hold has 21 places")
		}
		_, err = c.Change(h.ctx(), "opening", hold.Hold, client.ChangeRequest{Add: standing(2), MaxPlacesPerHold: limit})
		h.ok(err)
		h.ok(c.Release(h.ctx(), "opening", hold.Hold))
	}

	_, err = office.PatchEvent(h.ctx(), "opening", client.Settings{State: "paused"})
	h.ok(err)
	_, err = h.with(made.Token).Hold(h.ctx(), "opening", client.HoldRequest{Selection: *standing(18)})
	h.refused(err, client.CodeNotOnSale)
	wish.Places = 5
	_, err = office.BuyerToken(h.ctx(), "opening", wish)
	h.refusedField(err, "places")
}
