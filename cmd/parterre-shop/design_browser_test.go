//go:build browser

package main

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

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/demodata"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/browsertest"
)

// openExample opens a shop with the season of the demonstration, and nothing else.
func openExample(t *testing.T) *street {
	t.Helper()
	texts, season := t.TempDir(), &demodata.Season{Today: time.Now(), Seats: demoSeats}
	if err := demodata.WriteTexts(texts); err != nil {
		t.Fatal(err)
	}
	t.Parallel()
	s := openAt(t, shoptest.StartEmptyNode(t), func(c *config) { c.texts, c.name = texts, "Parterre" })
	if err := season.Describe(s.openBooks(t)); err != nil {
		t.Fatal(err)
	}
	if err := season.Open(t.Context(), s.core); err != nil {
		t.Fatal(err)
	}
	newBuyer(t).get(s.shop).sees("To take home")
	return s
}

// buyersPages returns the names and paths of the pages of a buyer's way.
func (s *street) buyersPages(t *testing.T) [][2]string {
	t.Helper()
	const show = "/s/mozart:cosi"
	date := newBuyer(t).get(s.shop + show).link("/e/")
	cart := func() *buyer {
		form := url.Values{"type:adult": {"2"}, "type:child": {"1"}, "where": {"wheelchair"}}
		return newBuyer(t).get(s.shop+date).send("type:adult", form).sees("Your cart")
	}
	anna := cart().pay("anna")
	order, ticket := anna.at.Path, "?ticket="+anna.tickets()[0]
	ben, carla := cart().send(">Add<", url.Values{}), cart()
	ended := carla.at.Path
	carla.send("/leave", url.Values{})
	take, _ := url.Parse(anna.get(order + "/pass" + ticket).link("/take/"))
	return [][2]string{
		{"home", "/"},
		{"show", show},
		{"festival", "/s/island:longday"},
		{"seats", date},
		{"cart", ben.at.Path},
		{"order", order},
		{"return", order + "/return" + ticket},
		{"pass", order + "/pass" + ticket},
		{"take", take.Path + "?note=mail"},
		{"ended", ended},
		{"coming", newBuyer(t).get(s.shop + "/s/peergynt").link("/e/")},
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
	p, pages := newPhone(t), s.buyersPages(t)
	for _, page := range pages {
		p.screen(390, 844)
		p.prefer("light")
		p.visit(s.shop + page[1])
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
		p.visit(s.shop + "/language/de?to=" + url.QueryEscape(page[1]))
		p.eval(`document.documentElement.style.fontSize = "200%";
			for (const part of document.querySelectorAll("main details")) part.open = true; ""`)
		p.fits(page[0] + "-390-dark-de-200")
		p.until(`[...document.querySelectorAll(".ticket")].every(ticket => ticket.offsetWidth < innerWidth)`)
	}
}

func TestBrowserAxeFindsNothingOnTheExamplesPages(t *testing.T) {
	s := openExample(t)
	p := newPhone(t)
	for _, page := range s.buyersPages(t) {
		p.visit(s.shop + page[1])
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
	s := openAt(t, shoptest.StartNode(t), func(c *config) { c.embedIn = []string{theatre} })
	shop = s.shop
	s.openCats(t, s.openBooks(t), 3)
	newBuyer(t).get(s.shop).sees("3 dates")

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
	s := open(t)
	title := "Ein " + strings.Repeat("Weihnachts", 5)
	if _, err := s.core.PatchEvent(t.Context(), shoptest.Event, client.Settings{Name: &title}); err != nil {
		t.Fatal(err)
	}
	anna, p := newBuyer(t).buy(s, "anna", "1"), newPhone(t)
	order := anna.at.Path
	for name, path := range map[string]string{
		"home": "/", "seats": "/e/" + shoptest.Event, "cart": newBuyer(t).choose(s, "1").at.Path, "order": order,
		"return": order + "/return?ticket=" + anna.tickets()[0],
	} {
		p.visit(s.shop + path)
		p.until(fmt.Sprintf(`document.body.innerText.includes(%q) || location.reload()`, title)) // it is read soon
		p.fits("long-" + name)
	}
}
