//go:build browser

package browser

import (
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/browsertest"
)

func TestBrowserAFormWithoutAMapTakesThePassOfTheWaitingRoom(t *testing.T) {
	h := e2e.OpenHouse(t, func(*app.Config) {})
	h.PutEvent(t, "festival", func(s *client.Settings) { s.Chart, s.Name = "club", new("Long Day Festival") })
	page := h.Shop + "/e/festival"
	_, err := h.Core.PutRoom(t.Context(), "festival", client.RoomSettings{Mode: "fifo", ShopURL: page})
	e2e.Succeeds(t, err)
	p := newPhone(t)
	p.do(chromedp.Navigate(page))
	p.check("seatless")
	p.click("#choice button.main")
	p.until(`document.querySelector("a[href^='/room/']")`)
	p.click("a[href^='/room/']")
	p.until(`document.getElementById("card")?.dataset.state === "ready"`)
	p.click("#go")
	p.until(`document.getElementById("choice")?.elements.pass.value`)
	p.click("#choice button.main")
	p.until(`document.getElementById("buyer")`)
}

func TestBrowserAGiftCardsPageTakesAnAmountAndAGreeting(t *testing.T) {
	look, err := site.ReadLook("", e2e.InRepository("cmd/parterre-shop/internal/demo/demodata/art/cosi.png"), "")
	e2e.Succeeds(t, err)
	h := e2e.OpenHouse(t, func(c *app.Config) { c.Look = look })
	h.SellGiftCards(t)
	_, err = h.Core.PatchEvent(t.Context(), "gifts", client.Settings{Name: new("Gift card")})
	e2e.Succeeds(t, err)
	p := newPhone(t)
	p.do(chromedp.Navigate(h.Shop + "/e/gifts"))
	p.check("gift")
	p.do(browsertest.Type("[name=greeting]", "Happy birthday, Zoë!"))
	p.eval(`document.querySelector("[name=amount]").value = "5"`)
	p.click("#choice button.main")
	p.until(`document.activeElement.name === "amount" && document.querySelector(".error")`)
	p.checkIn("dark", "gift-refused")
	p.eval(`document.querySelector("[name=amount]").value = "75"`)
	p.click("#choice button.main")
	p.until(`document.getElementById("buyer")`)
	p.pay()
	p.until(`/Happy birthday, Zoë!.*75.00/s.test(document.querySelector(".ticket")?.innerText)`)
	p.check("gift-order")
}
