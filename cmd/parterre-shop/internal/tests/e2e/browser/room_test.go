//go:build browser

package browser

import (
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

func TestBrowserStaffLimitARoomAndInviteAGuest(t *testing.T) {
	s := e2e.OpenAt(t, shoptest.StartNode(t), func(c *app.Config) { c.AddressHeader = "X-Real-IP" })
	key := s.Key(t, "olga", "planner")
	o := s.SignIn(t, e2e.RoomSettingsPage, key)
	o.Fill(e2e.PerNetwork, "2")
	o.Press("Open a waiting room")
	o.Press("Let nobody in for now")
	s.JoinFrom(t, "192.0.2.1")
	s.JoinFrom(t, "")
	o.Fill("Who may join", "Only invited people")
	o.Press("Change the waiting room")
	o.ReloadsUntil(e2e.RoomSettingsPage, "Invite people")

	b := &phoneBrowser{newPhone(t), s.Shop}
	b.signIn(e2e.RoomSettingsPage, key)
	b.eval(`document.querySelector("table").scrollIntoView({ block: "end" }), ""`)
	b.check("room-networks")
	b.Press("Invite people")
	b.Fill("Email addresses", "mia@buyer.test")
	b.Press("Invite this list")
	b.Press("Send the invitations")
	b.until(`document.body.textContent.includes("New invitations: 1.")`)
	b.check("room-invitations")

	o.Press("Let visitors in again")
	b.do(chromedp.Navigate(e2e.GuestLink.FindString(s.Mail(t, "mia@buyer.test", "Your invitation").Text)))
	b.until(`document.getElementById("card")?.dataset.state === "ready"`)
	b.click("#go")
	b.until(`document.getElementById("choice")?.elements.pass.value`)
}
