//go:build browser

package main

import "testing"

func TestBrowserAWaitingListWithWishes(t *testing.T) {
	h := openHouse(t, func(*config) {})
	s := h.sellMixed(t, "gala", 7, 8)
	h.sellMixed(t, "early", 1, 2)
	s.wish("anna", "quantity=2&apart=1")
	s.wish("ben", "quantity=3&wheelchairs=1&restricted=1&standing=1")
	h.becomes(t, 1, `select count(*) from watched_events where event = 'gala' and kept != ''`)
	b := &phoneBrowser{newPhone(t), h.shop}
	b.open("/e/gala")
	b.reads("Only special seats are left")
	b.check("waiting-special")
	b.open("/e/early")
	b.click("details.row summary")
	b.reads("Of these, wheelchair spaces")
	b.check("waiting-wheelchair")
	s.cancel(1, 6)
	b.open(s.offer("anna").at.Path)
	b.reads("not side by side")
	b.check("waiting-apart")
	b.signIn("/staff/events/gala/line", h.key(t, "bea", "box_office"))
	b.reads("Offer until")
	b.check("waiting-line")
	b.screen(1280, 800)
	b.check("waiting-line-1280")
}
