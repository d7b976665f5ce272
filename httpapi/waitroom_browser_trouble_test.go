//go:build browser

package httpapi

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	devtools "github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/device"

	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/browsertest"
)

// between answers a request itself, or passes it to the node.
type between func(w http.ResponseWriter, r *http.Request, node http.Handler)

// proxy stands between browsers and the first node.
func (h *harness) proxy(do between) *httptest.Server {
	h.t.Helper()
	target, err := url.Parse(h.urls[0])
	h.ok(err)
	node := httputil.NewSingleHostReverseProxy(target)
	node.ErrorHandler = func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) }
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { do(w, r, node) }))
	h.t.Cleanup(s.Close)
	return s
}

func isPage(r *http.Request) bool { return strings.HasPrefix(r.URL.Path, "/room/") }

// crowded creates a full room, so that the next visitor waits.
func (h *harness) crowded(event string, change ...func(*client.RoomSettings)) {
	h.t.Helper()
	h.withRoom(event, append([]func(*client.RoomSettings){func(s *client.RoomSettings) { s.MaxInside = 1 }},
		change...)...)
	h.entersWhenCalled(event, h.joins(event, "").Token)
}

// given returns how many numbers a room has issued.
func (h *harness) given(event string) uint64 {
	h.t.Helper()
	room, err := h.Room(h.ctx(), event)
	h.ok(err)
	return room.Lanes[0].Given
}

// kept returns the token that all tabs share.
func (b *browser) kept(event string) string {
	b.t.Helper()
	return b.eval(`JSON.parse(localStorage.getItem("parterre.room.` + event + `") || "{}").token || ""`)
}

// reads waits until the page shows a text; what is hidden does not count.
func (b *browser) reads(part string) {
	b.t.Helper()
	text := ""
	browsertest.Until(b.t, "the page to say "+part, func() (bool, string) {
		text = b.eval(`document.body.innerText`)
		return strings.Contains(text, part), text
	})
}

// newerThan2018 takes away what phones of 2018 do not have.
const newerThan2018 = `for (const [of, names] of [
	[window, ["structuredClone", "BroadcastChannel", "TextDecoderStream", "queueMicrotask", "scheduler"]],
	[AbortSignal, ["timeout", "any"]], [Navigator.prototype, ["locks"]], [Crypto.prototype, ["randomUUID"]],
	[Element.prototype, ["replaceChildren"]], [Promise, ["allSettled", "any", "try", "withResolvers"]],
	[Object, ["fromEntries", "hasOwn", "groupBy"]], [Array.prototype, ["at", "flat", "flatMap", "findLast", "toSorted"]],
	[String.prototype, ["at", "replaceAll", "matchAll"]], [URL, ["canParse", "parse"]],
]) for (const name of names) delete of[name];
`

func TestBrowserOfAnOldPhoneGetsAPlace(t *testing.T) {
	h := newHarness(t, 1)
	h.crowded("opening")
	b := newBrowser(h)
	for i, phone := range []struct {
		chromedp.Device
		without string
	}{
		{device.IPhoneSE, newerThan2018 + "delete Navigator.prototype.vibrate"}, // iOS 12 to 15
		// Chrome before 103, and apps that use it
		{device.GalaxyS5, newerThan2018},
	} {
		tab := b.tab(phone.without)
		tab.do(chromedp.Emulate(phone.Device), chromedp.Navigate(h.urls[0]+"/room/opening"))
		tab.shows("waiting")
		tab.keep(fmt.Sprint("old-phone-", i))
		if tab.text("contact") != "" || tab.text("number") != "1" {
			t.Errorf("%v: place %s, %q", phone.Device, tab.text("number"), tab.text("contact"))
		}
	}
	if n := h.given("opening"); n != 2 {
		t.Errorf("%d numbers were given to one who is inside and one browser", n)
	}
}

func TestBrowserThatCannotRunThePageSaysSo(t *testing.T) {
	h := newHarness(t, 1)
	h.withRoom("opening")
	var change func(body string, policy *string) string
	front := h.proxy(func(w http.ResponseWriter, r *http.Request, node http.Handler) {
		if !isPage(r) {
			node.ServeHTTP(w, r)
			return
		}
		got := httptest.NewRecorder()
		node.ServeHTTP(got, r)
		policy := got.Header().Get("Content-Security-Policy")
		body := change(got.Body.String(), &policy)
		w.Header().Set("Content-Type", "text/html; charset=utf-8")
		w.Header().Set("Content-Security-Policy", policy)
		_, _ = io.WriteString(w, body)
	})
	b := newBrowser(h)
	for name, c := range map[string]struct {
		before, throws string
		change         func(body string, policy *string) string
	}{
		"no fetch": {"delete window.fetch", "fetch is not defined", func(body string, _ *string) string { return body }},
		"syntax that it does not know": {"", "SyntaxError", func(body string, policy *string) string {
			*policy = ""
			return strings.Replace(body, "const WORDS = {", "const WORDS = @{", 1)
		}},
		"no scripts": {"", "", func(body string, policy *string) string {
			*policy = "script-src 'none'"
			return body
		}},
	} {
		change = c.change
		tab := b.tab(c.before)
		if c.throws != "" {
			browsertest.Allow(tab.ctx, c.throws)
		}
		tab.do(chromedp.EmulateViewport(390, 844), chromedp.Navigate(front.URL+"/room/opening"))
		tab.reads("you do not have a place yet")
		tab.keep("cannot-run-" + strings.ReplaceAll(name, " ", "-"))
	}
	if n := h.given("opening"); n != 0 {
		t.Errorf("%d numbers were given", n)
	}
}

func TestBrowserTellsAFaultOfThePageFromALostConnection(t *testing.T) {
	h := newHarness(t, 1)
	h.crowded("opening")
	b := newBrowser(h)
	for _, c := range []struct{ breaks, place string }{
		{"Crypto.prototype.getRandomValues = undefined", "You do not have a place yet."},
		{"Object.defineProperty(Intl.NumberFormat.prototype, 'format', { get() { throw new TypeError('no format') } })", "Your number is kept."},
	} {
		tab := b.tab(c.breaks)
		tab.do(chromedp.EmulateViewport(390, 844), chromedp.Navigate(h.urls[0]+"/room/opening"))
		tab.shows("broken")
		if say := tab.text("say"); !strings.Contains(say, "not your connection") || !strings.Contains(say, c.place) ||
			tab.text("contact") != "" {
			t.Errorf("%s: %q, %q", c.breaks, say, tab.text("contact"))
		}
		tab.keep("broken")
	}
}

func TestBrowserThatStoresNothingKeepsItsPlace(t *testing.T) {
	h := newHarness(t, 1)
	h.crowded("opening")
	denied := `{ get() { throw new DOMException("denied", "SecurityError") } }`
	b := newBrowser(h).tab("for (const name of ['localStorage', 'sessionStorage']) Object.defineProperty(window, name, " + denied + ")")
	b.do(chromedp.EmulateViewport(390, 844), chromedp.Navigate(h.urls[0]+"/room/opening"))
	b.shows("waiting")
	b.reads("in this tab only")
	b.keep("stores-nothing")
	for range 3 {
		h.joins("opening", "")
	}
	h.shows("opening", func(r *client.Room) bool { return r.Lanes[0].Given >= 5 })
	b.do(browsertest.Reload())
	b.shows("waiting")
	if n := h.given("opening"); b.position() != 1 || n != 5 {
		t.Errorf("after a reload: place %d, %d numbers given", b.position(), n)
	}
}

// TestBrowserFindsTheRoomBelowAPath covers a shop that serves the nodes below a path, and a shop that serves only the
// page, elsewhere.
func TestBrowserFindsTheRoomBelowAPath(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		page   string
		public bool
	}{
		"the page's own":   {"/tickets/room/opening", false},
		"of --public-urls": {"/queue", true},
	} {
		t.Run(name, func(t *testing.T) {
			var door atomic.Pointer[http.Handler]
			shop := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if r.URL.Path == "/queue" {
					r.URL.Path = "/tickets/room/opening"
				}
				http.StripPrefix("/tickets", *door.Load()).ServeHTTP(w, r) // 404 for all else
			}))
			t.Cleanup(shop.Close)
			h := newHarness(t, 1, func(o *Options) {
				if c.public {
					o.PublicURLs = []string{shop.URL + "/tickets"}
				}
			})
			h.crowded("opening")
			target, err := url.Parse(h.urls[0])
			h.ok(err)
			var node http.Handler = httputil.NewSingleHostReverseProxy(target)
			door.Store(&node)
			b := newBrowser(h)
			b.do(chromedp.Navigate(shop.URL + c.page))
			b.shows("waiting")
			if html := b.eval("document.documentElement.outerHTML"); strings.Contains(html, target.Host) {
				t.Errorf("the public is told of %s", target.Host)
			}
		})
	}
}

func TestBrowserSaysThatSomethingElseAnswers(t *testing.T) {
	h := newHarness(t, 1)
	h.crowded("opening")
	var other atomic.Pointer[http.HandlerFunc]
	front := h.proxy(func(w http.ResponseWriter, r *http.Request, node http.Handler) {
		if answer := other.Load(); answer != nil && !isPage(r) {
			(*answer)(w, r)
			return
		}
		node.ServeHTTP(w, r)
	})
	answers := func(status int, media, body string) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", media)
			w.Header().Set("Location", "/sign-in")
			w.WriteHeader(status)
			_, _ = io.WriteString(w, body)
		}
	}
	b := newBrowser(h)
	b.do(chromedp.EmulateViewport(390, 844))
	for _, c := range []struct {
		answer http.HandlerFunc
		says   string
	}{
		{answers(404, "text/html", "<h1>The shop has no such page</h1>"), "(404)"},
		{answers(200, "text/html", "<h1>Sign in to this network</h1>"), "(200)"},
		{answers(302, "text/html", ""), "(3xx)"},
		{answers(204, "", ""), "(204)"},
		{answers(200, "application/json", `{"ok": true}`), "(200)"},
		{answers(403, "application/json", `{"code": "forbidden", "message": "No key"}`), "(403)"},
		{answers(502, "text/html", "<h1>Bad gateway</h1>"), "is not responding."},
		{answers(429, "text/html", "<h1>Slow down</h1>"), "very busy right now"},
	} {
		other.Store(&c.answer)
		b.do(chromedp.Navigate(front.URL + "/room/opening"))
		b.shows("noPlace")
		b.until("the page to say "+c.says, func() bool {
			return strings.Contains(b.text("say"), c.says) && b.text("head") == "You do not have a place yet"
		})
		if c.says == "(404)" {
			b.keep("something-else")
		}
	}
	// The page goes on by itself when a node answers, and knows then what it has.
	other.Store(nil)
	b.shows("waiting")
	b.until("no more complaint", func() bool { return b.text("contact") == "" })
	gone := answers(404, "text/html", "")
	other.Store(&gone)
	front.CloseClientConnections()
	b.until("the page to say what it keeps", func() bool {
		return strings.HasSuffix(b.text("contact"),
			"Your number is kept.")
	})
	b.keep("something-else-later")
}

func TestBrowserTabsShareOnePlace(t *testing.T) {
	h := newHarness(t, 1)
	h.withRoom("opening", func(s *client.RoomSettings) { s.MaxInside = 1 })
	b := newBrowser(h)
	open := func(before string) *browser {
		tab := b.tab(before)
		tab.do(chromedp.Navigate(h.urls[0] + "/room/opening"))
		tab.shows("ready")
		return tab
	}
	one := open("")
	old := one.kept("opening")
	two, asleep := open(""), open(`addEventListener("storage", (e) => e.stopImmediatePropagation())`)
	h.entersWhenCalled("opening", old)
	h.ok(h.LeaveRoom(h.ctx(), "opening", old))
	h.entersWhenCalled("opening", h.joins("opening", "").Token) // a visitor who joins again must now wait
	for _, tab := range []*browser{one, two, asleep} {
		tab.do(tab.front())
		tab.shows("over")
	}

	one.do(one.front())
	one.click("#go")
	one.shows("waiting")
	won := one.kept("opening")
	two.shows("waiting") // by itself
	asleep.do(asleep.front())
	asleep.eval(`card.dataset.state === "over" && document.getElementById("go").click(), ""`) // unless it has noticed
	asleep.shows("waiting")
	one.do(one.front(), browsertest.Reload())
	one.shows("waiting")
	if now := one.kept("opening"); now != won || now == old || h.given("opening") != 3 {
		t.Errorf("%d numbers were given; the place won is kept: %v", h.given("opening"), now == won)
	}
}

// front brings a tab before the others.
func (b *browser) front() chromedp.Action[chromedp.Void] {
	return chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := cdp.Call(ctx, t, devtools.BringToFront, cdp.Empty{})
		return err
	})
}

// TestBrowserWithManyTabsGetsAPlaceInEach: a browser opens six connections to a host with HTTP/1.1.
func TestBrowserWithManyTabsGetsAPlaceInEach(t *testing.T) {
	h := newHarness(t, 1)
	var mu sync.Mutex
	now, most := 0, 0
	front := h.proxy(func(w http.ResponseWriter, r *http.Request, node http.Handler) {
		if strings.HasSuffix(r.URL.Path, "/events") {
			mu.Lock()
			now++
			most = max(most, now)
			mu.Unlock()
			defer func() {
				mu.Lock()
				now--
				mu.Unlock()
			}()
		}
		node.ServeHTTP(w, r)
	})
	b := newBrowser(h)
	var tabs []*browser
	for night := range 7 {
		event := fmt.Sprint("night-", night)
		h.crowded(event)
		for range 1 + night/6*2 { // the last one in three tabs
			tab := b.tab("")
			tab.do(chromedp.Navigate(front.URL + "/room/" + event))
			tab.shows("waiting")
			tabs = append(tabs, tab)
		}
	}
	b.until("events", func() bool { mu.Lock(); defer mu.Unlock(); return most > 0 })
	for i, tab := range tabs {
		if tab.text("contact") != "" {
			t.Errorf("tab %d: %s", i, tab.text("contact"))
		}
	}
	mu.Lock()
	defer mu.Unlock()
	if most > 2 { // one may begin while the node has yet to hear that another has ended
		t.Errorf("%d tabs had events at once", most)
	}
}

// TestBrowserSaysWhatIsTrueBeforeTheSale gives the page answers of nodes in states that take hours to come about.
func TestBrowserSaysWhatIsTrueBeforeTheSale(t *testing.T) {
	h := newHarness(t, 1)
	h.withRoom("opening")
	var said atomic.Pointer[string]
	front := h.proxy(func(w http.ResponseWriter, r *http.Request, node http.Handler) {
		if isPage(r) {
			node.ServeHTTP(w, r)
			return
		}
		text := *said.Load()
		w.Header().Set("Content-Type", "application/json")
		if r.Method == http.MethodPost && !strings.Contains(text, "token") {
			w.WriteHeader(http.StatusConflict)
			text = `{"code": "room_not_open", "status": 409}`
		}
		_, _ = io.WriteString(w, text)
	})
	later := time.Now().Add(26 * time.Hour).UTC().Format(time.RFC3339)
	visitor := func(state, place, room string) string {
		return fmt.Sprintf(`{"event": "opening", "token": "t", "number": 7, "lane_index": 0, "waiting": 9, "poll_after_seconds": 1,
			"state": %q, %s, "room": {%s}}`, state, place, room)
	}
	const nowhere = `"position": null, "ahead": null`
	const third = `"position": 3, "ahead": 2, "wait_seconds": 60, "wait_low_seconds": 60, "wait_high_seconds": 90`
	b := newBrowser(h)
	for name, c := range map[string]struct {
		said, state string
		reads       string
		never       []string // neither read at the end nor shown before
	}{
		"before the line opens": {
			visitor("before", nowhere, `"phase": "before", "prequeue_opens_at": "`+later+`"`), "before",
			"Your number is kept.",
			[]string{"do not have a place"},
		},
		"before it, at a node of an older release": {
			`{"event": "opening", "prequeue_opens_at": "` + later + `"}`, "before",
			"You do not have a place yet.",
			[]string{"is kept"},
		},
		"a node that has yet to hear of the number": {
			visitor("waiting", nowhere, `"mode": "random", "phase": "pre_queue", "opens_at": "`+later+`"`), "pre_queue",
			"gets a random place",
			[]string{"You are in line"},
		},
		"first come, first served": {
			visitor("pre_queue", nowhere, `"mode": "fifo", "phase": "pre_queue", "opens_at": "`+later+`"`), "pre_queue",
			"in order of arrival",
			[]string{"random place"},
		},
		"waiting for a sale of tomorrow": {
			visitor("waiting", third, `"phase": "sale_not_open", "sale_opens_at": "`+later+`"`), "waiting",
			"Tickets go on sale",
			[]string{"About", "Tickets are on sale"},
		},
		"called in a pause of the sale": {
			visitor("ready", nowhere+`, "enter_by": null`, `"phase": "sale_not_open", "sale_opens_at": null`), "almost",
			"Tickets are not on sale at the moment. You keep your place.",
			[]string{"It is your turn", "Time left", "Go in\n"},
		},
		"inside in a pause of the sale": {
			visitor("inside", nowhere, `"phase": "sale_not_open", "shop_url": "https://shop.example"`), "inside",
			"You keep your place.",
			[]string{"Tickets are on sale"},
		},
	} {
		said.Store(&c.said)
		tab := b.tab(`localStorage.clear(); window.shown = "";
			new MutationObserver(() => { window.shown += document.body ? document.body.innerText + "\n" : "" })
				.observe(document, { subtree: true, childList: true, characterData: true, attributes: true })`)
		tab.do(chromedp.EmulateViewport(390, 844), chromedp.Navigate(front.URL+"/room/opening"))
		tab.shows(c.state)
		tab.reads(c.reads)
		shown := tab.eval("window.shown")
		for _, never := range c.never {
			if strings.Contains(shown, never) {
				t.Errorf("%s: the page said %q", name, never)
			}
		}
		tab.keep("sale-" + strings.ReplaceAll(name, " ", "-"))
		tab.do(chromedp.Navigate("about:blank"))
	}
}

// A shop's link names the buyer. Two customers in one browser never get each other's place.
func TestBrowserGivesEachBuyerAPlaceAndSendsStrangersToTheShop(t *testing.T) {
	h := newHarness(t, 1)
	h.withRoom("opening", func(s *client.RoomSettings) {
		s.Mode, s.Join, s.ShopURL = "fifo", "buyer", "https://shop.example/seats"
	})
	b := newBrowser(h)
	h.withRoom("gala", func(s *client.RoomSettings) { s.Mode, s.Join = "fifo", "invitation" })
	b.do(chromedp.Navigate(h.urls[0] + "/room/gala"))
	b.shows("uninvited")
	if got := b.text("head") + ". " + b.text("say"); got != "You need a valid invitation. If you have one, open its link." {
		t.Errorf("a stranger reads %q", got)
	}
	b.do(chromedp.Navigate(h.urls[0] + "/room/opening"))
	b.shows("invited")
	if b.text("go") != "To the shop" {
		t.Errorf("the button says %q", b.text("go"))
	}
	place := func(buyer string) string {
		b.do(chromedp.Navigate(h.urls[0] + "/room/opening#buyer=" + buyer))
		return b.eventually(`(JSON.parse(localStorage.getItem("parterre.room.opening#buyer=` + buyer +
			`")) || {}).token || ""`)
	}
	anna, ben := place("anna"), place("ben")
	if anna == ben {
		t.Error("both have one place")
	}
	if again := place("anna"); again != anna {
		t.Error("anna lost hers")
	}
}

// eventually waits until an expression has a value in the page, and returns it.
func (b *browser) eventually(expression string) (s string) {
	b.t.Helper()
	b.until(expression, func() bool { s = b.eval(expression); return s != "" })
	return s
}
