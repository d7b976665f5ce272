//go:build browser

package browser

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/chromedp"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/demodata"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/browsertest"
)

// openExample opens a shop with the season of the demonstration, and nothing else.
func openExample(t *testing.T) *e2e.Street {
	t.Helper()
	texts, season := t.TempDir(), &demodata.Season{Today: time.Now(), Seats: demodata.UsualSeats}
	if err := demodata.WriteTexts(texts); err != nil {
		t.Fatal(err)
	}
	t.Parallel()
	s := e2e.OpenAt(t, shoptest.StartEmptyNode(t), func(c *app.Config) { c.Texts, c.Name = texts, "Parterre" })
	if err := season.Describe(s.OpenBooks(t)); err != nil {
		t.Fatal(err)
	}
	if err := season.Open(t.Context(), s.Core); err != nil {
		t.Fatal(err)
	}
	e2e.NewBuyer(t).Get(s.Shop).Sees("To take home")
	return s
}

// buyersPages returns the names and paths of the pages of a buyer's way.
func buyersPages(t *testing.T, s *e2e.Street) [][2]string {
	t.Helper()
	const show = "/s/mozart:cosi"
	date := e2e.NewBuyer(t).Get(s.Shop + show).Link("/e/")
	cart := func() *e2e.Buyer {
		form := url.Values{"type:adult": {"2"}, "type:child": {"1"}, "where": {"wheelchair"}}
		return e2e.NewBuyer(t).Get(s.Shop+date).Send("type:adult", form).Sees("Your cart")
	}
	anna := cart().Pay("anna")
	order, ticket := anna.At.Path, "?ticket="+anna.Tickets()[0]
	ben, carla := cart().Send(">Add<", url.Values{}), cart()
	ended := carla.At.Path
	carla.Send("/leave", url.Values{})
	take, _ := url.Parse(anna.Get(order + "/pass" + ticket).Link("/take/"))
	return [][2]string{
		{"home", "/"},
		{"show", show},
		{"festival", "/s/island:longday"},
		{"seats", date},
		{"cart", ben.At.Path},
		{"order", order},
		{"return", order + "/return" + ticket},
		{"pass", order + "/pass" + ticket},
		{"take", take.Path + "?note=mail"},
		{"ended", ended},
		{"coming", e2e.NewBuyer(t).Get(s.Shop + "/s/peergynt").Link("/e/")},
		{"goods", "/e/mozart:stall"},
		{"mine", "/orders"},
		{"terms", "/terms"},
	}
}

// visit opens a page as a new visitor does, and waits for its map.
func (p *phone) visit(address string) {
	p.t.Helper()
	p.do(chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := cdp.Call(ctx, t, network.ClearBrowserCache, cdp.Empty{})
		return err
	}), chromedp.Navigate(address))
	p.until(`(map => !map || map.map?.painter?.painted)(document.querySelector("parterre-seatmap"))`)
}

// loadPictures loads the pictures that a browser leaves until they are scrolled to.
func (p *phone) loadPictures() {
	p.t.Helper()
	p.settled(`[...document.images].map(image => image.loading = "eager").join()`)
	p.until(`[...document.images].every(image => image.complete)`)
}

// fits checks that nothing stands outside the screen's width, and saves the whole page in the directory SHOTS.
func (p *phone) fits(name string) {
	p.t.Helper()
	if p.settled(`(page => page.scrollWidth > page.clientWidth ? "wide" : "")(document.documentElement)`) != "" {
		p.t.Errorf("%s is wider than the screen", name)
	}
	if dir := os.Getenv("SHOTS"); dir != "" {
		png, err := browsertest.Run(p.ctx, chromedp.FullScreenshot(100))
		if err == nil {
			err = os.WriteFile(filepath.Join(dir, "page-"+name+".png"), png, 0o644)
		}
		if err != nil {
			p.t.Fatal(err)
		}
	}
}

func TestBrowserBuyersPagesAreLightAndFitEveryScreen(t *testing.T) {
	s := openExample(t)
	p, pages := newPhone(t), buyersPages(t, s)
	for _, page := range pages {
		p.screen(390, 844)
		p.prefer("light")
		p.visit(s.Shop + page[1])
		p.t.Log(page[0])
		p.loadPictures()
		p.isLight()
		p.fits(page[0] + "-390")
		p.screen(1280, 800)
		p.loadPictures()
		p.fits(page[0] + "-1280")
		if *browsertest.AllLooks || os.Getenv("SHOTS") != "" {
			p.prefer("dark")
			p.fits(page[0] + "-1280-dark")
		}
	}
	p.screen(390, 844)
	p.prefer("dark")
	for _, page := range pages {
		p.visit(s.Shop + "/language/de?to=" + url.QueryEscape(page[1]))
		p.eval(`document.documentElement.style.fontSize = "200%";
			for (const part of document.querySelectorAll("main details")) part.open = true; ""`)
		p.fits(page[0] + "-390-dark-de-200")
		p.until(`[...document.querySelectorAll(".ticket")].every(ticket => ticket.offsetWidth < innerWidth)`)
	}
}

func TestBrowserAxeFindsNothingOnTheExamplesPages(t *testing.T) {
	s := openExample(t)
	p := newPhone(t)
	for _, page := range buyersPages(t, s) {
		p.visit(s.Shop + page[1])
		p.eval(`for (const part of document.querySelectorAll("main details")) part.open = true; ""`)
		if page[0] == "seats" {
			p.awaitMap()
			p.press("Best seats")
			p.until(`seatMap().cart.held`)
		}
		p.screen(1280, 800)
		p.check("example-" + page[0] + "-1280")
		p.screen(390, 844)
		p.checkIn("dark", "example-"+page[0])
	}
}

// The theatre's site is dark, has letters of its own, and is another site than the shop: localhost, not 127.0.0.1.
func TestBrowserAShowInTheTheatresOwnSite(t *testing.T) {
	var shop string
	site := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = fmt.Fprintf(w, `<!doctype html><html lang="de"><meta charset="utf-8"><title>Theater</title>
			<meta name="viewport" content="width=device-width"><body style="background: #1b1020; color: #f4ead8;
			font-family: Georgia, serif; --parterre-accent: #e8b64c"><main><h1>Katzen</h1>
			<script src="%s/embed.js" data-show="cats"></script></main>`, shop)
	}))
	t.Cleanup(site.Close)
	theatre := strings.Replace(site.URL, "127.0.0.1", "localhost", 1)
	s := e2e.OpenAt(t, shoptest.StartNode(t), func(c *app.Config) { c.EmbedIn = []string{theatre} })
	shop = s.Shop
	s.OpenCats(t, s.OpenBooks(t), 3)
	e2e.NewBuyer(t).Get(s.Shop).Sees("3 dates")

	p := newPhone(t)
	const inside = `document.querySelector("parterre-show").shadowRoot`
	openMap := func() {
		p.until(inside + `.querySelectorAll("li a").length === 3`)
		p.eval(inside + `.querySelectorAll("li a")[1].click(), ""`)
		p.until(`(globalThis.seatMap = () => ` + inside + `.querySelector("parterre-seatmap")?.map)()?.painter?.painted`)
	}
	p.do(chromedp.Navigate(theatre))
	p.until(`/Verkauf ab.*ab CHF\s62.50/s.test(` + inside + `.querySelector("ul").innerText)`)
	p.check("embedded-dates")
	openMap()
	p.until(`getComputedStyle(seatMap().root).fontFamily.includes("Georgia") && seatMap().root.dataset.theme === "dark"`)
	p.eval(`seatMap().select(["A-1-20", "A-1-21"]), seatMap().hold(), ""`)
	p.until(`seatMap().cart.held`)
	p.check("embedded-map")

	p.do(chromedp.Navigate(theatre)) // a reload finds the places
	openMap()
	p.until(`seatMap().cart.held?.places.length === 2`)
	p.press("Weiter")
	p.until(`location.origin === "` + shop + `" && document.body.innerText.includes("A · Reihe 1 · Platz 21")`)
	p.pay()
	p.until(`document.querySelectorAll(".ticket").length === 2`)
}

func TestBrowserALongWordInATitleFitsThePhone(t *testing.T) {
	s := e2e.Open(t)
	title := "Ein " + strings.Repeat("Weihnachts", 5)
	if _, err := s.Core.PatchEvent(t.Context(), shoptest.Event, client.Settings{Name: &title}); err != nil {
		t.Fatal(err)
	}
	anna, p := e2e.NewBuyer(t).Buy(s, "anna", "1"), newPhone(t)
	order := anna.At.Path
	for name, path := range map[string]string{
		"home": "/", "seats": "/e/" + shoptest.Event, "cart": e2e.NewBuyer(t).Choose(s, "1").At.Path, "order": order,
		"return": order + "/return?ticket=" + anna.Tickets()[0],
	} {
		p.visit(s.Shop + path)
		p.until(fmt.Sprintf(`document.body.innerText.includes(%q) || location.reload()`, title)) // it is read soon
		p.fits("long-" + name)
	}
}
