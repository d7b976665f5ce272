//go:build browser

package browser

import (
	"net/url"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

// Letters and members, as staff and readers see them on a phone.
func TestBrowserLettersAndMembers(t *testing.T) {
	s := e2e.Open(t)
	shoptest.OpenSeason(t, s.Core)
	s.BuyWithLetters(t, "anna")
	e2e.NewBuyer(t).Get(s.Shop+"/season/league/season").Send("type:season", url.Values{"type:season": {"1"}}).Pay("ben")
	b := &phoneBrowser{newPhone(t), s.Shop}
	b.show("letters", e2e.LettersPage.FindString(s.Mail(t, "anna@buyer.test", "Your tickets").Text))
	b.Press("Yes, email me")

	b.signIn("/staff/members", s.Key(t, "olga", "box_office", "planner"))
	b.check("office-members")
	b.Open("/staff/renewal")
	b.until(`document.querySelector("[name=until]")`)
	b.check("office-renewal")
	b.Press("Newsletters")
	b.Fill("Subject", "The spring season")
	b.Fill("Text", "Dear friends,\n\nthe spring season begins on 1 March. Members buy from today on.\n\nYour theatre")
	b.check("letters-write")
	b.Press("Preview")
	b.until(`document.body.textContent.includes("Send it to 1 reader")`)
	b.check("letters-see")
	b.Open("/staff/orders")
	b.Fill("Name, email, ticket or number", "anna")
	b.Press("Find the order")
	b.Press("All of this customer’s orders")
	b.until(`document.body.textContent.includes("Subscribed to newsletters since")`)
	b.check("office-buyer")
}
