//go:build browser

package browser

import (
	"flag"
	"fmt"
	"net/http"
	"testing"

	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/browsertest"
)

// Six rounds combine finger and mouse with both distances.
var pairs = flag.Int("pairs", 6, "how often two neighbours are clicked, at each size and in each page")

// screen gives the browser a screen that can be touched.
func (p *phone) screen(width, height int64) {
	p.t.Helper()
	p.do(chromedp.EmulateViewport(width, height, chromedp.EmulateTouch))
}

// settled returns an expression's value after the page has been laid out and drawn anew.
func (p *phone) settled(expression string) string {
	p.t.Helper()
	await := func(params *runtime.EvaluateParams) { params.AwaitPromise = new(true) }
	text, err := browsertest.Run(p.ctx, chromedp.Evaluate[string](
		`new Promise(done => requestAnimationFrame(() => setTimeout(done))).then(() => `+expression+`)`, await))
	if err != nil {
		p.t.Fatal(err)
	}
	return text
}

// mapTools are functions for a page that shows a seat map.
const mapTools = `
globalThis.where = label => {
	const { hall, view, frame } = seatMap(), i = hall.find(label), [x, y] = view.toScreen(hall.x[i], hall.y[i]);
	const { left, top } = frame.getBoundingClientRect();
	return (x + left) + " " + (y + top);
};
globalThis.chosen = () => [...seatMap().cart.seats].map(i => seatMap().hall.label(i)).sort().join(" ");
globalThis.bar = () => seatMap().foot.innerText.replace(/\s+/g, " ");
globalThis.lifted = 0;
for (const name of ["pointerup", "pointercancel"]) addEventListener(name, () => lifted++);
seatMap().host.scrollIntoView({ behavior: "instant" }), ""`

// openMap waits for the page's seat map, and scrolls to it.
func (p *phone) openMap() {
	p.t.Helper()
	p.awaitMap()
	p.eval(mapTools)
}

// foreignPage makes room for a bar of its own as soon as something is chosen.
const foreignPage = `<!doctype html><meta name="viewport" content="width=device-width">
<body style="margin: 0; height: 100vh; display: flex; flex-direction: column">
<parterre-seatmap event="` + e2e.Studio + `" token="%s" style="flex: 1; height: auto"></parterre-seatmap>
<p style="height: 60px" hidden>Your choice</p>
<script type="module" src="/seatmap.js"></script>
<script>document.querySelector("parterre-seatmap").addEventListener("select", ({ detail }) => {
	document.querySelector("p").hidden = !detail.seats;
});</script>`

// showToOthers serves the studio's map in a page that is not the shop's, and returns its address.
func showToOthers(t *testing.T, s *e2e.Street) string {
	t.Helper()
	token, err := s.Core.BuyerToken(t.Context(), e2e.Studio, client.BuyerTokenRequest{Buyer: "b-81", Seconds: 3600})
	if err != nil {
		t.Fatal(err)
	}
	return e2e.Proxy(t, s.Node, func(w http.ResponseWriter, r *http.Request) bool {
		if r.URL.Path == "/" {
			_, _ = fmt.Fprintf(w, foreignPage, token.Token)
		}
		return r.URL.Path == "/"
	})
}

// Both seats are aimed at before the first click, as a hand does it.
func TestBrowserTwoNeighboursAreTheSeatsThatWereClicked(t *testing.T) {
	t.Parallel()
	screens := [][2]int64{{320, 568}, phoneSize, desktopSize}
	if *browsertest.AllLooks {
		screens = append(screens, [2]int64{768, 1024}, [2]int64{1920, 1080})
	}
	for _, name := range []string{"shop", "till", "others"} {
		t.Run(name, func(t *testing.T) {
			s := e2e.Open(t)
			s.OpenStudio(t)
			p, page := newPhone(t), s.Shop+"/e/"+e2e.Studio
			switch till := "/staff/sell?view=plan&date=" + e2e.Studio; name {
			case "till":
				(&phoneBrowser{p, s.Shop}).signIn(till, s.Key(t, "olga", "box_office"))
				page = s.Shop + till
			case "others":
				page = showToOthers(t, s)
			}
			p.do(browsertest.Animated())
			for _, size := range screens {
				p.screen(size[0], size[1])
				p.goToMap(page)
				both := 0
				for round := range *pairs {
					if p.clickNeighbours(round, size[0] < 700 || round%2 == 0) {
						both++
					}
				}
				t.Logf("%s, %v: %d of %d", name, size, both, *pairs)
				if both != *pairs {
					t.Fail()
				}
			}
		})
	}
}

// A slow device moves the painted canvas aside while the view changes.
func TestBrowserATapBesideTheMovedCanvasChoosesItsSeat(t *testing.T) {
	s := e2e.Open(t)
	s.OpenStudio(t)
	p := newPhone(t)
	p.goToMap(s.Shop + "/e/" + e2e.Studio)
	p.eval(`seatMap().painter.draw = () => {}, ""`)
	p.touch(`(seatMap().near.style.transform = "translate(200px)", where("A-1-1"))`)
	p.until(`chosen() === "A-1-1"`)
}

// clickNeighbours clicks two seats of the first row, and reports whether these two are chosen and still stand where
// they did. Every third round is nearer than the whole hall.
func (p *phone) clickNeighbours(round int, touch bool) bool {
	p.t.Helper()
	first, second := fmt.Sprint("A-1-", 1+round%7), fmt.Sprint("A-1-", 2+round%7)
	var at [2][2]float64
	p.eval(`seatMap().clear(), lifted = 0, ""`)
	aim := p.settled(fmt.Sprintf(`{
		const { view, hall } = seatMap(), i = hall.find(%q);
		view.showAll(false);
		if (%t) view.zoom(1.2, ...view.toScreen(hall.x[i], hall.y[i]), false);
		return where(%[1]q) + " " + where(%[3]q);
	}`, first, round%3 == 2, second))
	if _, err := fmt.Sscan(aim, &at[0][0], &at[0][1], &at[1][0], &at[1][1]); err != nil {
		p.t.Fatal(aim, err)
	}
	var got string
	for i, seat := range at {
		if touch {
			p.do(chromedp.TapXY(seat[0], seat[1]))
		} else {
			p.do(chromedp.MouseClickXY(seat[0], seat[1]))
		}
		p.until(fmt.Sprint("lifted > ", i)) // the browser answers for a touch before the page has it
		got = p.settled(fmt.Sprintf(`[chosen(), where(%q), where(%q)].join(" ")`, first, second))
	}
	want := first + " " + second + " " + aim
	if got != want {
		p.t.Logf("round %d, touch %t: %s, want %s", round, touch, got, want)
	}
	return got == want
}
