//go:build browser

package main

import (
	"net/url"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

// Letters and members, as staff and readers see them on a phone.
func TestBrowserLettersAndMembers(t *testing.T) {
	s := open(t)
	shoptest.OpenSeason(t, s.core)
	s.buyWithLetters(t, "anna")
	newBuyer(t).get(s.shop+"/season/league/season").send("type:season", url.Values{"type:season": {"1"}}).pay("ben")
	b := &phoneBrowser{newPhone(t), s.shop}
	b.show("letters", lettersPage.FindString(s.mail(t, "anna@buyer.test", "Your tickets").Text))
	b.press("Yes, email me")

	b.signIn("/staff/members", s.key(t, "olga", "box_office", "planner"))
	b.check("office-members")
	b.open("/staff/renewal")
	b.until(`document.querySelector("[name=until]")`)
	b.check("office-renewal")
	b.press("Newsletters")
	b.fill("Subject", "The spring season")
	b.fill("Text", "Dear friends,\n\nthe spring season begins on 1 March. Members buy from today on.\n\nYour theatre")
	b.check("letters-write")
	b.press("Preview")
	b.until(`document.body.textContent.includes("Send it to 1 reader")`)
	b.check("letters-see")
	b.open("/staff/orders")
	b.fill("Name, email, ticket or number", "anna")
	b.press("Find the order")
	b.press("All of this customer’s orders")
	b.until(`document.body.textContent.includes("Subscribed to newsletters since")`)
	b.check("office-buyer")
}
