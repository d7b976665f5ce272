//go:build browser

package httpapi

import (
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/parterre/parterre/httpapi/client"
)

// slowTab hears nothing of other tabs, and no answer about its place while `stalled` is set.
const slowTab = `addEventListener("storage", (e) => e.stopImmediatePropagation());
delete Navigator.prototype.locks; // so it opens no stream
const realFetch = fetch;
window.confirm = () => true;
window.fetch = (request) => window.stalled && request.method === "GET"
	? new Promise(() => { window.waits = true; }) : realFetch(request);`

func TestBrowserATabThatIsOutOfDateKeepsThePlaceThatAnotherHasWon(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, shows, button string
		width               int64
	}{{"joins again", "over", "go", 390}, {"gives up", "inside", "leave", 1280}} {
		t.Run(c.name, func(t *testing.T) {
			h := newHarness(t, 1)
			h.withRoom("opening", func(s *client.RoomSettings) { s.MaxInside = 1 })
			b := newBrowser(h)
			slow, page := b.tab(slowTab), chromedp.Navigate(h.urls[0]+"/room/opening")
			slow.do(chromedp.EmulateViewport(c.width, 844, chromedp.EmulateTouch), page)
			slow.shows("ready")
			old := slow.kept("opening")
			stallAt := func(state string) {
				slow.eval(`dispatchEvent(new Event("online")), ""`)
				if state == c.shows {
					slow.shows(state)
					slow.eval(`window.stalled = true, ""`)
				}
			}
			h.entersWhenCalled("opening", old)
			stallAt("inside")
			h.ok(h.LeaveRoom(h.ctx(), "opening", old))
			stallAt("over")
			h.entersWhenCalled("opening", h.joins("opening", "").Token) // the next to join has to wait

			fresh := b.tab(`delete Navigator.prototype.locks; localStorage.removeItem("parterre.room.opening.told")`)
			fresh.do(page, fresh.front())
			fresh.shows("over")
			fresh.click("#go")
			fresh.shows("waiting")
			won := fresh.kept("opening")
			fresh.do(chromedp.Navigate("about:blank"))

			// The slow tab wakes, reads that the place is another, and asks for it. Meanwhile it shows what it did.
			slow.do(slow.front())
			slow.until("the slow tab to ask", func() bool {
				return slow.eval(`{
					const key = "parterre.room.opening.told";
					localStorage.setItem(key, JSON.stringify({ ...JSON.parse(localStorage.getItem(key)), until: 0 }));
					dispatchEvent(new Event("online"));
					String(window.waits);
				}`) == "true"
			})
			slow.click("#" + c.button)
			slow.until("the button to have acted", func() bool { return slow.eval(`String(go.disabled)`) == "false" })
			if now := slow.kept("opening"); now != won || h.given("opening") != 3 {
				t.Errorf("%d numbers were given; the place won is kept: %v", h.given("opening"), now == won)
			}
		})
	}
}

func TestBrowserShowsABuyerWhoJoined300TimesAsOnePerson(t *testing.T) {
	h := newHarness(t, 1)
	h.withGreedyBuyer("opening")
	b := newBrowser(h)
	b.do(chromedp.EmulateViewport(390, 844, chromedp.EmulateTouch), chromedp.Navigate(h.urls[0]+"/room/opening#buyer=ann"))
	b.shows("pre_queue")
	b.click(`#tongues button[lang=fr]`)
	b.keep("before-the-draw")
	h.opensNow("opening")
	b.shows("waiting")
	if b.position() > 2 || b.text("of") != "sur 2 dans la file" {
		t.Errorf("place %d %s", b.position(), b.text("of"))
	}
}

// A tab whose storage was full keeps its place for itself. It must not write over a shared place later.
func TestBrowserATabWithAPlaceOfItsOwnLeavesTheSharedPlaceAlone(t *testing.T) {
	h := newHarness(t, 1)
	h.withRoom("opening", func(s *client.RoomSettings) { s.MaxInside = 1 })
	b, page := newBrowser(h), chromedp.Navigate(h.urls[0]+"/room/opening")
	alone := b.tab(`window.setItem = Storage.prototype.setItem;
		Storage.prototype.setItem = () => { throw new DOMException("full", "QuotaExceededError"); };`)
	alone.do(page)
	alone.shows("ready")
	old := alone.eval(`history.state["parterre.room.opening"].token`)
	h.entersWhenCalled("opening", old)
	h.ok(h.LeaveRoom(h.ctx(), "opening", old))
	h.entersWhenCalled("opening", h.joins("opening", "").Token) // the next to join has to wait
	alone.shows("over")

	other := b.tab("")
	other.do(page, other.front())
	other.shows("waiting")
	won := other.kept("opening")
	alone.do(alone.front())
	alone.eval(`Storage.prototype.setItem = setItem, ""`)
	alone.click("#go")
	alone.until("the button to have acted", func() bool { return alone.eval(`String(go.disabled)`) == "false" })
	if alone.kept("opening") != won {
		t.Fatal("the other tab's place is lost")
	}
	alone.shows("waiting")
}

// The tab that follows the node's events must not take their end for a reason to join.
func TestBrowserNoTabJoinsAgainAfterTheVisitorHasLeft(t *testing.T) {
	h := newHarness(t, 1)
	h.crowded("opening")
	b := newBrowser(h).tab(`window.confirm = () => true;
		const realFetch = fetch;
		window.fetch = (request) => realFetch(request)
			.finally(() => { window.listens ||= /events$/.test(request.url); });`)
	b.do(chromedp.Navigate(h.urls[0] + "/room/opening"))
	b.shows("waiting")
	b.until("the page to listen", func() bool { return b.eval(`String(window.listens)`) == "true" })
	old := b.kept("opening")
	b.click("#leave")
	b.until("the page to go on", func() bool {
		now := b.kept("opening")
		return now != old && (now != "" || b.eval(`card.dataset.state`) == "gone")
	})
	if b.kept("opening") != "" || h.given("opening") != 2 {
		t.Errorf("%d numbers were given", h.given("opening"))
	}
}

// A press can arrive after the page has gone on: it was repainted under the finger, or a script made the press.
func TestBrowserALatePressKeepsThePlaceThatAnotherTabHasWon(t *testing.T) {
	h := newHarness(t, 1)
	h.crowded("opening")
	b, page := newBrowser(h), chromedp.Navigate(h.urls[0]+"/room/opening")
	first, second := b.tab(`window.confirm = () => true`), b.tab("")
	first.do(page, first.front())
	first.shows("waiting")
	first.click("#leave")
	first.shows("gone")
	second.do(page, second.front())
	second.shows("gone")
	first.do(first.front())
	first.click("#go")
	first.shows("waiting")
	second.do(second.front())
	second.shows("waiting")
	second.keepsPlaceAtPress(3)
}

// One node has refused the token, and the page still shows that.
func TestBrowserAsksAgainBeforeItReplacesAPlace(t *testing.T) {
	h := newHarness(t, 1)
	h.crowded("opening")
	b := newBrowser(h).tab(`delete Navigator.prototype.locks;
		const realFetch = fetch, refusal = JSON.stringify({ code: "token_forged", status: 403 });
		window.fetch = async (request) => window.lags ? new Response(refusal, { status: 403 }) : realFetch(request);`)
	b.do(chromedp.Navigate(h.urls[0] + "/room/opening"))
	b.shows("waiting")
	b.eval(`window.lags = true, ""`)
	b.shows("lost")
	b.keepsPlaceAtPress(2)
	b.shows("waiting")
}

// keepsPlaceAtPress presses the button, even if it is hidden, and checks that the room has given no further number.
func (b *browser) keepsPlaceAtPress(given uint64) {
	b.t.Helper()
	place := b.kept("opening")
	b.eval(`window.lags = false, go.click(), ""`)
	b.until("the button to have acted", func() bool { return b.eval(`String(go.disabled)`) == "false" })
	if now := b.given("opening"); b.kept("opening") != place || now != given {
		b.t.Errorf("%d numbers were given; the place is kept: %v", now, b.kept("opening") == place)
	}
}
