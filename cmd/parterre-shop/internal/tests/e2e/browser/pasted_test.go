//go:build browser

package browser

import (
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
)

func TestBrowserPastedListsAreShownBeforeTheyAreSaved(t *testing.T) {
	a := e2e.OpenAsking(t)
	order := a.BuysCosi(t, "en", "Teacher", "teacher", "SC-F-9", "SC-F-10", "SC-F-11", "SC-F-12").At.String()
	b := &phoneBrowser{newPhone(t), a.Shop}
	reads := func(text string) { b.until(`document.body.textContent.includes("` + text + `")`) }
	b.do(chromedp.Navigate(order))
	b.Press("Paste a list of names")
	b.eval(`document.querySelector("[name^='names/']").value =
		"Klasse 4b\nVorname\tNachname*\nA\tOne\nB\tTwo\nC\tThree\nD\tFour"`)
	b.click("#answers button.main")
	reads("They are not saved yet")
	b.check("pasted-names")
	b.click("#answers button.main")
	reads("D Four")

	b.signIn("/staff/members", a.Key(t, "mona", "box_office", "planner"))
	b.Fill("Email addresses", "Friends of the house\nName\tKontakt\nAnna\tanna@buyer.test\nBen\tben@buyer.test")
	b.Fill("Until", "31 December 2099, 23:59")
	b.Press("Make them members")
	reads("anna@buyer.test, ben@buyer.test")
	b.check("pasted-members")
	b.Press("Set 2 memberships")
	reads("2 members now")

	b.Open("/staff/events/" + e2e.Cosi + "/dates")
	b.Fill("Days and times", "Datum\tZeit\n23.03.40\t8 p.m.\tPremiere\nSa 24.03.40\t20 h 30\tAbo")
	b.Press("Show the performances")
	reads("Datum Zeit · Premiere · Abo")
	b.check("pasted-dates")
}
