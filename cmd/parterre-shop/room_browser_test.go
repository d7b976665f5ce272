//go:build browser

package main

import (
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

func TestBrowserStaffLimitARoomAndInviteAGuest(t *testing.T) {
	s := openAt(t, shoptest.StartNode(t), func(c *config) { c.addressHeader = "X-Real-IP" })
	key := s.key(t, "olga", "planner")
	o := s.signIn(t, roomSettingsPage, key)
	o.fill(perNetwork, "2")
	o.press("Open a waiting room")
	o.press("Let nobody in for now")
	s.joinFrom(t, "192.0.2.1")
	s.joinFrom(t, "")
	o.fill("Who may join", "Only invited people")
	o.press("Change the waiting room")
	o.reloadsUntil(roomSettingsPage, "Invite people")

	b := &phoneBrowser{newPhone(t), s.shop}
	b.signIn(roomSettingsPage, key)
	b.eval(`document.querySelector("table").scrollIntoView({ block: "end" }), ""`)
	b.check("room-networks")
	b.press("Invite people")
	b.fill("Email addresses", "mia@buyer.test")
	b.press("Invite this list")
	b.press("Send the invitations")
	b.until(`document.body.textContent.includes("New invitations: 1.")`)
	b.check("room-invitations")

	o.press("Let visitors in again")
	b.do(chromedp.Navigate(guestLink.FindString(s.mail(t, "mia@buyer.test", "Your invitation").Text)))
	b.until(`document.getElementById("card")?.dataset.state === "ready"`)
	b.click("#go")
	b.until(`document.getElementById("choice")?.elements.pass.value`)
}
