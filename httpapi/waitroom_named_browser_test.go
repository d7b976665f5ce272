//go:build browser

package httpapi

import (
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/browsertest"
)

func TestBrowserShowsANamedRoom(t *testing.T) {
	h := newTour(t, func(s *client.Settings) { s.Name, s.LivePrices = ptr("Stadium tour, Zurich"), ptr(true) })
	h.phase("", drawnTomorrow)
	trial := h.phase("fans", drawnTomorrow)
	trial.join("ann")
	earlier := trial.draw()
	trial.closeAndDelete()
	fans := h.phase("fans", drawnTomorrow, func(s *client.RoomSettings) {
		s.ClosesAt, s.MaxPlacesPerBuyer, s.ShowPrices = ptr(time.Now().Add(48*time.Hour)), 4, true
	})
	b := newBrowser(h)
	open := func(path, state string) {
		b.do(chromedp.Navigate(h.urls[0] + path))
		b.shows(state)
	}
	b.do(chromedp.EmulateViewport(390, 844, chromedp.EmulateScale(browsertest.PhoneScale())))
	open("/room/"+tourDate, "pre_queue")
	open("/rooms/"+tourDate+"/fans", "pre_queue")
	b.until("the prices", func() bool { return b.text("prices") != "" })
	b.click("#how")
	for language, words := range map[string][]string{
		"en": {"120.00", "Prices may change", "per person: 4", "deleted: 1", earlier.SeedHash},
		"de": {"120,00", "können sich ändern", "höchstens 4", "gelöscht am"},
		"fr": {"120,00", "peuvent changer", "4 au maximum", "supprimé le"},
	} {
		b.click("button[lang=" + language + "]")
		for _, want := range words {
			if text := b.eval("document.body.innerText"); !strings.Contains(text, want) {
				t.Errorf("%q is not in %s", want, text)
			}
		}
		if b.eval("String(document.documentElement.scrollWidth > 390)") == "true" {
			t.Errorf("%s: the page is wider than the phone", language)
		}
		b.keep("named-room-" + language)
	}
	fans.set("opens_at", time.Now())
	b.shows("ready")
	b.click("#go")
	b.shows("inside")
	_, err := h.holdInTour(b.text("pass"), "fans", "A-1-1")
	h.ok(err)
	open("/room/"+tourDate, "pre_queue")
	if given := h.given(tourDate); given != 1 {
		t.Errorf("the general room has given %d numbers to one browser", given)
	}
	fans.set("closes_at", time.Now())
	fans.until(func(r *client.Room) bool { return r.Phase == "closed" })
	open("/rooms/"+tourDate+"/fans#buyer=late", "ended")
	b.keep("named-room-over")
}

func TestBrowserShowsANoticeAsTypedWithoutAReload(t *testing.T) {
	h := newTour(t)
	fans := h.phase("fans", drawnTomorrow)
	b := newBrowser(h)
	b.do(chromedp.EmulateViewport(320, 700), chromedp.Navigate(h.urls[0]+"/rooms/"+tourDate+"/fans"))
	b.shows("pre_queue")
	notice := client.Notice{"en": "<b>x</b>", "de": "Die Stehplätze sind ausverkauft. " + strings.Repeat("W", 40)}
	fans.set("notice", notice)
	for chosen, shown := range map[string]string{"en": "en", "de": "de", "fr": "en"} {
		b.click("button[lang=" + chosen + "]")
		b.until("the notice", func() bool { return b.text("notice") == notice[shown] })
		if got := b.eval(`document.getElementById("notice").lang + document.documentElement.scrollWidth`); got != shown+"320" {
			t.Errorf("%s: the notice's language and the page's width are %s", chosen, got)
		}
		b.keep("notice-" + chosen)
	}
	fans.set("notice", nil)
	b.until("the notice to go", func() bool { return b.text("notice") == "" })
}
