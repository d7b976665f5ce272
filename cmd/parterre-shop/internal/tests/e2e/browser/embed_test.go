//go:build browser

package browser

import (
	"fmt"
	"html"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/internal/testing/browsertest"
)

// hostSite is a theatre's own site, which embeds the shop's show "cats".
type hostSite struct {
	*e2e.Street
	url   string
	files sync.Map // by path
}

func openHostSite(t *testing.T) *hostSite {
	h := &hostSite{}
	site := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		file, is := h.files.Load(r.URL.Path)
		if !is {
			http.NotFound(w, r)
			return
		}
		w.Header().Set("Content-Type", "text/html; charset=utf-8")
		if strings.HasSuffix(r.URL.Path, ".js") {
			w.Header().Set("Content-Type", "text/javascript")
		}
		_, _ = fmt.Fprint(w, file)
	}))
	t.Cleanup(site.Close)
	h.url = strings.Replace(site.URL, "127.0.0.1", "localhost", 1)
	h.Street = e2e.OpenAt(t, shoptest.StartNode(t), func(c *app.Config) { c.EmbedIn = []string{h.url} })
	h.OpenCats(t, h.OpenBooks(t), 3)
	e2e.NewBuyer(t).Get(h.Shop).Sees("3 dates")
	return h
}

// line returns the line that embeds the show, with more attributes.
func (h *hostSite) line(more string) string {
	return `<script ` + more + ` src="` + h.Shop + `/embed.js" data-show="cats"></script>`
}

// visit opens a page of the site on a new phone.
func (h *hostSite) visit(t *testing.T, lang, head, body string) *phone {
	h.files.Store("/", `<!doctype html><html lang="`+lang+`"><head><title>Theatre</title>
		<meta name="viewport" content="width=device-width">`+head+`</head><body><main><h1>Cats</h1>`+body+`</main>`)
	p := newPhone(t)
	p.do(chromedp.Navigate(h.url))
	return p
}

// allShown has the shadow roots of a page's shows.
const allShown = `[...document.querySelectorAll("main parterre-show")].map(show => show.shadowRoot)`

func TestBrowserTheEmbeddedShopInAllKindsOfPages(t *testing.T) {
	h := openHostSite(t)
	script := e2e.NewBuyer(t).Get(h.Shop + "/embed.js").Page
	h.files.Store("/cache/4f2a.min.js", script)
	const copied, stranger = ` src="/cache/4f2a.min.js" data-show="cats"></script>`, `<script data-show="other"></script>`
	for name, c := range map[string]struct {
		lang, head, body string
		shows            int
	}{
		"de_CH":                   {"de_CH", "", h.line(""), 1},
		"a locale of the system":  {" DE_ch.UTF-8", "", h.line(""), 1},
		"in head":                 {"de", h.line(""), "", 1},
		"in head, async":          {"de", h.line("async"), "", 1},
		"in head, with its place": {"de", h.line(""), `<parterre-show show="cats"></parterre-show>`, 1},
		"in head and body":        {"de", h.line("defer"), h.line("defer"), 1},
		"a module":                {"de", "", stranger + h.line(`type="module"`), 1},
		"a module in head":        {"de", h.line(`type="module"`), "", 1},
		"a copy":                  {"de", "", `<script` + copied, 1},
		"a copy as a module":      {"de", "", `<script type="module"` + copied, 1},
		"twice":                   {"de", "", h.line("") + h.line(""), 2},
		"twice as a module":       {"de", "", h.line(`type="module"`) + h.line("") + h.line(`type="module"`), 3},
	} {
		t.Run(name, func(t *testing.T) {
			p := h.visit(t, c.lang, c.head, c.body)
			p.until(fmt.Sprintf(`document.readyState === "complete" && %s.length === %d && %[1]s.every(root =>
				root.querySelectorAll("li a[href^='%[3]s/language/de']").length === 3)`, allShown, c.shows, h.Shop))
			p.eval(allShown + `[0].querySelectorAll("li a")[1].click(), ""`)
			p.until(allShown + `[0].querySelector("parterre-seatmap")?.map?.painter?.painted`)
		})
	}
	t.Run("a changed show", func(t *testing.T) {
		p := h.visit(t, "en", "", h.line(""))
		p.until(allShown + `[0]?.querySelectorAll("li a").length === 3`)
		// The answers about the old show come last.
		p.eval(`const ask = fetch, held = [], show = document.querySelector("parterre-show");
			globalThis.fetch = (to, how) => to.includes("cats") ? new Promise(go => held.push(() => {
				const answer = ask(to, how).then(a => a.json());
				go({ ok: true, json: () => answer });
				return answer;
			})) : ask(to, how);
			show.shadowRoot.querySelectorAll("li a")[1].click();
			show.setAttribute("lang", "fr");
			show.setAttribute("show", "` + shoptest.Event + `"); ""`)
		const isNew = allShown + `[0].querySelector("parterre-seatmap")?.getAttribute("event") === "` + shoptest.Event + `"`
		p.until(isNew)
		p.eval(`Promise.all(held.map(go => go())).then(() => setTimeout(() => { globalThis.isLate = true; })), ""`)
		p.until(`globalThis.isLate && ` + isNew)
	})
}

func TestBrowserTheEmbeddedShopInAFrame(t *testing.T) {
	h := openHostSite(t)
	// The frame tells the page where its link is, since the page cannot look into a sandbox.
	// A click that comes too late hits the heading of the shop's page, and no link.
	inner := `<body style="margin-top: 70px">` + h.line("") + `<script>setInterval(() => {
		const root = document.querySelector("parterre-show")?.shadowRoot, box = root?.querySelector("li a")?.getClientRects()[0];
		if (box) parent.postMessage({ at: box.y + 20, note: root.querySelector("[role=alert]")?.textContent }, "*");
	}, 50)</script>`
	h.files.Store("/inner", `<!doctype html><html lang="en">`+inner)
	visit := func(t *testing.T, attributes string) *phone {
		p := h.visit(t, "en", `<script>onmessage = ({ data }) => { globalThis.told = data; }</script>`,
			`<iframe title="Tickets" style="position: fixed; inset: 0; width: 100%; height: 100%; border: 0" `+attributes+
				`></iframe>`)
		p.until(`globalThis.told`)
		return p
	}
	// clickUntil clicks the first date again and again, since a new frame may miss the first click.
	clickUntil := func(p *phone, isDone func() bool) {
		var y float64
		_, _ = fmt.Sscan(p.eval(`String(told.at)`), &y) // 0 misses the link
		browsertest.Until(p.t, "the click's outcome", func() (bool, string) {
			if isDone() {
				return true, ""
			}
			return false, fmt.Sprint(browsertest.Do(p.ctx, chromedp.MouseClickXY(60, y)))
		})
	}
	isTrue := func(p *phone, expression string) func() bool {
		return func() bool {
			is, _ := browsertest.Run(p.ctx, chromedp.Evaluate[bool]("!!("+expression+")")) // a page may just be leaving
			return is
		}
	}
	date := h.Shop + "/e/cats-0"
	for name, attributes := range map[string]string{
		"a frame":       `src="/inner"`,
		"a written one": `srcdoc="` + html.EscapeString(inner) + `"`,
		"a sandbox":     `src="/inner" sandbox="allow-scripts allow-top-navigation-by-user-activation"`,
	} {
		t.Run(name, func(t *testing.T) {
			p := visit(t, attributes)
			clickUntil(p, isTrue(p, `location.host !== "`+strings.TrimPrefix(h.url, "http://")+`"`))
			p.until(`location.href === "` + date + `" && document.querySelector("h1")?.textContent === "Cats"`)
		})
	}
	t.Run("a builder's sandbox, which allows only new tabs", func(t *testing.T) {
		p := visit(t, `src="/inner" sandbox="allow-scripts allow-popups allow-popups-to-escape-sandbox"`)
		clickUntil(p, func() bool {
			tabs, _ := chromedp.Targets(p.ctx) // it is asked again
			for _, tab := range tabs {
				if tab.URL == date && tab.Type == "page" {
					return true
				}
			}
			return false
		})
	})
	t.Run("a sandbox that allows nothing", func(t *testing.T) {
		p := visit(t, `src="/inner" sandbox="allow-scripts"`)
		clickUntil(p, isTrue(p, `told.note?.includes("Please open this address in a new tab: `+h.Shop+`")`))
	})
	t.Run("from the map to the cart", func(t *testing.T) {
		p := visit(t, `src="/inner"`)
		const inside = `frames[0].document.querySelector("parterre-show").shadowRoot`
		p.eval(inside + `.querySelectorAll("li a")[1].click(), ""`)
		p.until(`(globalThis.seatMap = () => ` + inside + `.querySelector("parterre-seatmap")?.map)()?.painter?.painted`)
		p.eval(`seatMap().select(["A-1-20", "A-1-21"]), seatMap().hold(), ""`)
		p.until(`seatMap().cart.held`)
		p.press("Continue")
		p.until(`location.origin === "` + h.Shop + `" && document.body.innerText.includes("Seat 21")`)
	})
}
