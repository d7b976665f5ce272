//go:build browser

package main

import (
	"testing"

	"github.com/chromedp/chromedp"
)

func TestBrowserPastedListsAreShownBeforeTheyAreSaved(t *testing.T) {
	a := openAsking(t)
	order := a.buysCosi(t, "en", "Teacher", "teacher", "SC-F-9", "SC-F-10", "SC-F-11", "SC-F-12").at.String()
	b := &phoneBrowser{newPhone(t), a.shop}
	reads := func(text string) { b.until(`document.body.textContent.includes("` + text + `")`) }
	b.do(chromedp.Navigate(order))
	b.press("Paste a list of names")
	b.eval(`document.querySelector("[name^='names/']").value =
		"Klasse 4b\nVorname\tNachname*\nA\tOne\nB\tTwo\nC\tThree\nD\tFour"`)
	b.click("#answers button.main")
	reads("They are not saved yet")
	b.check("pasted-names")
	b.click("#answers button.main")
	reads("D Four")

	b.signIn("/staff/members", a.key(t, "mona", "box_office", "planner"))
	b.fill("Email addresses", "Friends of the house\nName\tKontakt\nAnna\tanna@buyer.test\nBen\tben@buyer.test")
	b.fill("Until", "31 December 2099, 23:59")
	b.press("Make them members")
	reads("anna@buyer.test, ben@buyer.test")
	b.check("pasted-members")
	b.press("Set 2 memberships")
	reads("2 members now")

	b.open("/staff/events/" + cosi + "/dates")
	b.fill("Days and times", "Datum\tZeit\n23.03.40\t8 p.m.\tPremiere\nSa 24.03.40\t20 h 30\tAbo")
	b.press("Show the performances")
	reads("Datum Zeit · Premiere · Abo")
	b.check("pasted-dates")
}
