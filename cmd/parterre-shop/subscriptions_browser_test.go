//go:build browser

package main

import (
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
)

func TestBrowserStaffMakeASubscriptionAndASchoolBooks(t *testing.T) {
	h := openHouse(t, func(*config) {})
	h.putShows(t, "hamlet", "lear", "tempest")
	p := newPhone(t)
	b := &phoneBrowser{p, h.shop}
	b.signIn(subscriptionsPage, h.key(t, "paul", "planner"))
	b.fill("Name", "Shakespeare")
	b.fill("Percent off", "20")
	p.click(`[name=date][value=hamlet]`)
	p.click(`[name=date][value=lear]`)
	b.press("Save and put on sale")
	b.reads("On sale with 2 performances")
	b.press("Shakespeare")
	b.reads("Take it off sale")
	b.check("office-subscriptions")
	b.open("/staff/events/lear/prices")
	b.reads(limitField)
	b.check("office-prices-limit")
	b.fill("Stalls, adult", "60")
	b.press("Set the prices")
	b.reads("Subscriptions keep their prices")
	b.open(subscriptionsPage + "?edit=" + subscriptionID("Shakespeare"))
	b.reads("Set all its prices anew")
	b.check("office-subscriptions-differing")

	p.visit(h.awaitSubscription(t, "Shakespeare", 2))
	p.awaitMap()
	p.check("subscription")
	p.eval(`seatMap().select(["A-1-20", "A-1-21"]), ""`)
	p.click(`#chosen > button`)
	p.until(`document.querySelector("[data-until]")`)
	p.check("subscription-cart")
	p.pay()
	p.until(`document.querySelectorAll(".ticket").length === 4`)
	order := p.eval(`location.href`)
	succeeds(t, shows.Show{ReturnsUntil: time.Now().AddDate(1, 0, 0).UnixMilli()}.Save(h.db, "lear", shows.ReturnsColumn))
	newBuyer(t).get(order).sees("on its own")
	p.visit(order + "?return#return")
	p.check("subscription-return")

	h.makeCode("tempest", "CLASS", limitField, "30")
	b.open("/c/CLASS")
	p.awaitMap()
	p.eval(`seatMap().select(Array.from({length: 26}, (_, i) => "A-3-" + (i + 1))), ""`)
	p.touchButton("Continue")
	p.until(`document.querySelector("[data-until]")`)
	p.pay()
	p.until(`document.querySelectorAll(".ticket").length === 26`)
}
