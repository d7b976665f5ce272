//go:build browser

package httpapi

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	devtools "github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/waitroom"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/browsertest"
)

// browser is a phone that shows the page, or one of its tabs.
type browser struct {
	*harness
	ctx context.Context
}

func newBrowser(h *harness) *browser {
	h.t.Helper()
	return &browser{harness: h, ctx: browsertest.New(h.t)}
}

// tab opens another tab; before is a script that runs ahead of the page's own.
func (b *browser) tab(before string) *browser {
	b.t.Helper()
	ctx := browsertest.Tab(b.t, b.ctx)
	before = "if (location.host) {" + before + "}" // about:blank has no storage
	_, err := chromedp.Call(ctx, devtools.AddScriptToEvaluateOnNewDocument,
		devtools.AddScriptToEvaluateOnNewDocumentParams{Source: before})
	b.ok(err)
	return &browser{harness: b.harness, ctx: ctx}
}

func (b *browser) do(steps ...chromedp.Action[chromedp.Void]) {
	b.t.Helper()
	b.ok(browsertest.Do(b.ctx, steps...))
}

// eval evaluates an expression in the page, and again in the next page if it navigates meanwhile.
func (b *browser) eval(expression string) string {
	b.t.Helper()
	s, err := browsertest.Run(b.ctx, chromedp.Evaluate[string](expression))
	for err != nil && strings.Contains(err.Error(), "Inspected target navigated") {
		s, err = browsertest.Run(b.ctx, chromedp.Evaluate[string](expression))
	}
	b.ok(err)
	return s
}

// text returns the text of an element.
func (b *browser) text(id string) string {
	return b.eval(`document.getElementById("` + id + `").textContent`)
}

// position returns the number that the page shows.
func (b *browser) position() int {
	b.t.Helper()
	n, err := strconv.Atoi(b.text("number"))
	b.ok(err)
	return n
}

func (b *browser) click(selector string) {
	b.t.Helper()
	b.do(browsertest.Click(selector))
}

// shows waits until the card is in a state.
func (b *browser) shows(state string) {
	b.t.Helper()
	b.until("the page to show "+state, func() bool { return b.eval(`document.getElementById("card").dataset.state`) == state })
}

func (b *browser) until(what string, done func() bool) {
	b.t.Helper()
	browsertest.Until(b.t, what, func() (bool, string) { return done(), "" })
}

// keep saves a screenshot, if the caller of the tests asked for screenshots.
func (b *browser) keep(name string) {
	b.t.Helper()
	dir := os.Getenv("SHOTS")
	if dir == "" {
		return
	}
	b.do(chromedp.Sleep(1200 * time.Millisecond)) // the marker glides for a second
	png, err := browsertest.Run(b.ctx, chromedp.CaptureScreenshot())
	b.ok(err)
	b.ok(os.MkdirAll(dir, 0o755))
	b.ok(os.WriteFile(filepath.Join(dir, name+".png"), png, 0o644))
}

// leave closes a node's server and all its streams.
func (r *revolving) leave(i int) {
	r.doors[i].Store(nil)
	r.fronts[i].CloseClientConnections()
}

func TestBrowserShowsAShopperThroughTheRoom(t *testing.T) {
	r := newRevolving(t, 3)
	shop := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_,
			_ = w.Write([]byte("<h1>the shop</h1>"))
	}))
	t.Cleanup(shop.Close)
	r.withRoom("opening", func(s *client.RoomSettings) {
		s.Mode, s.MaxInside, s.AdmitPerMinute, s.EnterWithinSeconds, s.ShopURL = "fifo", 500, 30, 600, shop.URL+"/seats"
	})
	_, err := r.PatchEvent(r.ctx(), "opening", client.Settings{Name: ptr("Opening night")})
	r.ok(err)
	ask := func(q *waitroom.Request) {
		_, err := r.cluster.Node(1).Submit(r.ctx(), &command.Command{Kind: command.KindRoom, Event: "opening", Room: q})
		r.ok(err)
	}
	crowd := func(count uint32) { ask(&waitroom.Request{Op: waitroom.OpJoin, Count: count}) }
	b := newBrowser(r.harness) // before the line moves
	crowd(138)
	inFront := &waitroom.Request{Op: waitroom.OpPresent}
	for number := range uint64(138) {
		inFront.Visitors = append(inFront.Visitors, waitroom.Visitor{Number: number})
	}
	ended, heard := make(chan struct{}), make(chan struct{})
	t.Cleanup(func() { close(ended); <-heard })
	go func() { // these keep polling, so that there is a line; silent visitors are skipped
		defer close(heard)
		for pace := time.Tick(3 * time.Second); ; {
			ask(inFront)
			select {
			case <-pace:
			case <-ended:
				return
			}
		}
	}()

	b.do(chromedp.EmulateViewport(390, 844, chromedp.EmulateScale(browsertest.PhoneScale())),
		chromedp.Navigate(r.urls[0]+"/room/opening"))
	b.shows("waiting")
	crowd(4_218)
	b.until("an estimate", func() bool { return strings.HasPrefix(b.text("wait"), "About ") })
	place := b.position()
	if place < 100 || place > 139 {
		t.Fatalf("the place is %d", place)
	}
	for lang, head := range map[string]string{
		"de": "Sie stehen in der Schlange", "fr": "Vous êtes dans la file",
		"en": "You are in line",
	} {
		b.click(`#tongues button[lang=` + lang + `]`)
		if got := b.text("head"); got != head {
			t.Errorf("%s: %q", lang, got)
		}
		b.until("the crowd behind", func() bool { return strings.Contains(b.text("of"), "4") })
		b.keep("waiting-" + lang)
	}
	b.click(`#tongues button[lang=en]`)
	b.do(browsertest.Reload())
	b.shows("waiting")
	if again := b.position(); again > place || again < place-60 {
		t.Fatalf("a reload moved the place from %d to %d", place, again)
	}

	// The node that serves the page goes away; the page goes on at another.
	r.leave(0)
	place = b.position()
	b.until("the line to move on at another node", func() bool { return b.position() < place })
	b.keep("moved")
	_, err = r.From(1).AdmitToRoom(r.ctx(), "opening", 200) // the hall has not so many seats that all would be called
	r.ok(err)
	b.shows("ready")
	b.keep("ready")
	if b.text("contact") != "" {
		t.Errorf("the page says %q", b.text("contact"))
	}

	b.click(`#go`)
	b.until("the shop", func() bool {
		at, err := browsertest.Run(b.ctx, chromedp.Location())
		return err == nil && strings.HasPrefix(at, shop.URL+"/seats#parterre-pass=") &&
			strings.HasSuffix(at, "&event=opening")
	})
}

// TestBrowserPageOfAnotherOriginCanOnlyJoinARoom: a browser sends whatever a page likes to a node, and only hides the
// answer.
func TestBrowserPageOfAnotherOriginCanOnlyJoinARoom(t *testing.T) {
	r := newRevolving(t, 1)
	r.withRoom("opening", func(s *client.RoomSettings) { s.Mode = "open" })
	foreign := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = fmt.Fprintf(w, `<p id="told"></p><script>
(async () => {
  const send = (path, body, options) => fetch(%q + path, { method: "POST", body, ...options });
  const hidden = { mode: "no-cors" };
  await send("/sales", new TextEncoder().encode('{"seats":["A-1-1"]}'), hidden);
  await send("/block", new Blob(['{"seats":["A-1-2"]}']), hidden);
  const joined = await send("/room/visitors", "{}", { headers: { "Content-Type": "application/json" } });
  told.textContent = joined.status;
})().catch(e => { told.textContent = e; });
</script>`, r.urls[0]+"/v1/events/opening")
	}))
	t.Cleanup(foreign.Close)
	b := newBrowser(r.harness)
	b.do(chromedp.Navigate(foreign.URL))
	b.until("the page to have sent everything", func() bool { return b.text("told") != "" })
	if got := b.text("told"); got != "201" {
		t.Errorf("joining the room: %s", got)
	}
	seats, err := r.SeatMap(r.ctx(), "opening", client.Strong())
	r.ok(err)
	if strings.Trim(seats.States, "f") != "" {
		t.Errorf("the page changed the seats to %s", seats.States)
	}
}

func TestBrowserTellsOfACrowdedNetwork(t *testing.T) {
	h := newHarness(t, 1)
	h.withLimitedRoom(1)
	h.joins("opening", "")
	b := newBrowser(h)
	b.do(chromedp.EmulateViewport(390, 844), chromedp.Navigate(h.urls[0]+"/room/opening"))
	b.shows("crowded")
	for lang, want := range map[string]string{"en": "mobile data", "de": "Mobilfunk", "fr": "données mobiles"} {
		b.click("button[lang=" + lang + "]")
		b.until("the advice in "+lang, func() bool { return strings.Contains(b.text("say"), want) })
		b.keep("crowded-" + lang)
	}
	_, err := h.PatchRoom(h.ctx(), "opening", map[string]any{"max_per_address": 2})
	h.ok(err)
	b.eval(`{ const now = Date.now; Date.now = () => now() + 60000; dispatchEvent(new Event("online")); "" }`)
	b.shows("pre_queue")
}

// A shop signs a new invitation whenever a guest opens the link of a mail.
func TestBrowserKeepsAGuestsPlaceWithANewInvitation(t *testing.T) {
	h := newHarness(t, 1)
	h.withRoom("opening", func(s *client.RoomSettings) {
		s.MaxInside, s.Lanes = 1, []client.RoomLane{{Lane: "members"}, {Lane: "press"}}
	})
	h.entersWhenCalled("opening", h.joins("opening", "").Token)
	b := newBrowser(h)
	const lastToken = `JSON.parse(localStorage.getItem("parterre.room.opening" + location.hash)).token`
	comes := func(lane, buyer string) (token string) {
		i, err := h.Invite(h.ctx(), "opening", client.InviteRequest{Lane: lane, Buyer: buyer})
		h.ok(err)
		b.do(chromedp.Navigate("about:blank"),
			chromedp.Navigate(h.urls[0]+"/room/opening#buyer="+buyer+"&invitation="+i.Invitation))
		b.shows("waiting")
		return b.eval(lastToken)
	}
	first := comes("members", "ann")
	if comes("members", "bob") == first {
		t.Error("another guest got the place")
	}
	if comes("members", "ann") != first {
		t.Error("the guest has a new place")
	}
	if comes("press", "ann") == first {
		t.Error("the guest has stayed in the other lane")
	}
}
