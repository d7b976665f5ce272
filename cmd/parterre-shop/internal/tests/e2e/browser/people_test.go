//go:build browser

package browser

import (
	"fmt"
	"net/http"
	"sync/atomic"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

// onPhoneAndDesktop runs a test on a phone, and with -all-looks on a desktop, too, each with a shop of its own.
func onPhoneAndDesktop(
	t *testing.T, openShop func(*testing.T) *e2e.Street, test func(*testing.T, *e2e.Street, *phone, string),
) {
	t.Parallel()
	for _, size := range sizes(phoneSize) {
		width := size[0]
		t.Run(fmt.Sprint(width), func(t *testing.T) {
			s := openShop(t)
			p := newPhone(t)
			p.do(chromedp.EmulateViewport(width, 844, chromedp.EmulateTouch))
			test(t, s, p, fmt.Sprint(width))
		})
	}
}

func (b *phoneBrowser) reads(text string) {
	b.t.Helper()
	b.until(fmt.Sprintf(`document.body.innerText.includes(%q)`, text))
}

// Staff give an event its zone and end, a buyer passes a ticket on, and the friend is found at the gate.
func TestBrowserAFriendComesToAnEventOnTour(t *testing.T) {
	onPhoneAndDesktop(t, e2e.OpenInZurich, func(t *testing.T, s *e2e.Street, p *phone, width string) {
		const when = "1 May 2030, 19:30–22:15 (London time)"
		b := &phoneBrowser{p, s.Shop}
		b.signIn("/staff/events/"+shoptest.Event+"/times", s.Key(t, "olga", "planner", "box_office", "gate"))
		b.until(`document.querySelector('#zones option') && document.getElementById("zones").innerHTML.includes("London")`)
		b.Fill("Begins", "1 May 2030, 19:30")
		b.Fill("Ends", "1 May 2030, 22:15")
		b.Fill("Time zone", "London")
		b.Press("Save the times")
		b.check("times-" + width)

		anna := e2e.NewBuyer(t).Get(s.Shop+"/e/"+shoptest.Event).Sees(when).Buy(s, "anna", "2")
		places := anna.PlaceNames()
		b.Open(anna.At.Path)
		b.reads(when)
		b.eval(`(f => (f.elements.ticket[0].checked = true, f.submit(), ""))(document.querySelector('form[action$="/pass"]'))`)
		b.until(`document.getElementById("pass-copy")?.hidden === false && !document.getElementById("pass-link").href`)
		b.eval(`navigator.clipboard.writeText = async text => { globalThis.copied = text; }, ""`)
		b.click("#pass-copy")
		b.reads("Link copied")
		b.check("pass-" + width)
		b.do(chromedp.Navigate(b.eval(`copied`)))
		b.reads("anna is passing")
		b.reads(when)
		b.check("take-" + width)
		b.eval(`(f => (f.elements.name.value = "Ben Groß", f.elements.mail.value = "ben@buyer.test", f.submit(), ""))(
			document.querySelector("form.card"))`)
		b.until(`document.querySelector(".ticket")`)

		b.Open(e2e.GatePath + "/tickets")
		b.Fill("Seat, name or ticket", "gross ben")
		b.Press("Find")
		b.reads("Ben Groß")
		b.check("gate-found-" + width)
		b.click("tbody button")
		b.reads("Come in")
		b.reads(places[0])
	})
}

func TestBrowserScannersOfAnyCountryWithAndWithoutConnection(t *testing.T) {
	onPhoneAndDesktop(t, e2e.Open, func(t *testing.T, s *e2e.Street, p *phone, width string) {
		signer, ways := s.OpenBooks(t).TicketSigner, e2e.Mistypings()
		anna := e2e.NewBuyer(t).Choose(s, "1").Pay("anna")
		old := anna.Tickets()[0]
		given := anna.Passes("ben").Tickets()[0]
		tickets := s.SellMany(t, 15)
		s.NewSteward(t, "stella").Sees("of 16 are in")
		codeOf := func(name string) string { return ticket.Code(signer, shoptest.Event, name) }
		var isCut atomic.Bool
		b := &phoneBrowser{p, e2e.Proxy(t, s.Shop, func(http.ResponseWriter, *http.Request) bool {
			if isCut.Load() {
				panic(http.ErrAbortHandler)
			}
			return false
		})}
		b.signIn(e2e.GatePath, s.Key(t, "gustav", "gate"))
		b.reads("The list has 16 tickets")
		b.Fill("Gate", "N2")
		for i, mistype := range ways {
			b.shows(mistype(codeOf(tickets[i])), "Come in")
		}

		isCut.Store(true)
		b.usesSavedPages(true)
		b.Open(e2e.GatePath)
		b.reads("No connection")
		b.reads("The list has")
		for i, mistype := range ways {
			b.shows(codeOf(tickets[i]), "Already in")
			b.shows(mistype(codeOf(tickets[len(ways)+i])), "Come in")
			b.shows(codeOf(tickets[len(ways)+i]), "Already in")
		}
		b.shows(codeOf(old), "Transferred")
		b.eval(`document.querySelector("button[name=out]").focus(), ""`) // as after somebody has left
		b.do(chromedp.KeyEvent(codeOf(given) + "\r"))
		b.reads("In: 15, as far as this phone knows")
		b.check("gate-offline-" + width)

		isCut.Store(false)
		b.usesSavedPages(false)
		b.Open(e2e.GatePath) // check has stopped the page's timers
		b.until(`document.querySelector("#in strong").textContent === "15" && !document.querySelector(".live").hidden`)
		if conflicts := b.eval(`document.querySelector("#conflicts ul").textContent`); conflicts != "" {
			t.Error(conflicts)
		}
	})
}
