//go:build browser

package browser

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/browser"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/chromedp"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/listing"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/browsertest"
	"github.com/parterre/parterre/internal/testing/poll"
)

const figaro = "tour:figaro"

// An opera is sold by telephone, beside a help desk, to some visitors first, and to members.
func TestBrowserAroundASale(t *testing.T) {
	var shop string
	helpDesk := newHelpDesk(t, &shop)
	s := e2e.OpenAt(t, shoptest.StartNode(t), func(c *app.Config) {
		shop = withCertificate(t, c.URL)
		c.URL, c.Frames = shop, []string{helpDesk}
	})
	openOpera(t, s)
	openFigaro(t, s)
	db := s.OpenBooks(t)
	e2e.WriteBuyers(t, db, listing.MinBuyers, mozart, figaro)
	key := s.Key(t, "olga", "box_office", "planner")
	b := &phoneBrowser{phoneIn(t, browsertest.Alone(t, chromedp.IgnoreCertErrors)), shop}
	b.signIn("/staff/events/"+mozart+"/sell", key)
	b.sellByTelephone(s)
	b.helpBesideATicket(helpDesk, key)
	b.keepReports(db)
	b.openForSome()
	b.readAsSearchEngines()
	b.goWhereOthersWent()
	b.buyAsMember(s)
}

// withCertificate puts a proxy with a certificate before the shop.
func withCertificate(t *testing.T, shop string) (address string) {
	t.Helper()
	to, err := url.Parse(shop)
	if err != nil {
		t.Fatal(err)
	}
	const atOnce = -1 // the seat map follows the hall
	front := httptest.NewTLSServer(&httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) { r.SetURL(to) }, FlushInterval: atOnce,
	})
	t.Cleanup(front.Close)
	return front.URL
}

const helpDeskPage = `<!doctype html>
<html lang="en"><title>Ticket 81</title>
<style>
body { display: flex; gap: 2rem; margin: 1.5rem; font: 1.1rem/1.6 system-ui, sans-serif }
main { flex: 1 }
iframe { width: 26rem; height: 46rem; border: 1px solid #bbb; border-radius: .5rem }
</style>
<main><h1>Ticket 81</h1><p>From <b>carl@buyer.test</b></p>
<p>Hello,<br>I have two tickets for Così fan tutte, and cannot come. Can my sister have mine?</p>
<p>Carl Muster</p></main>
<iframe title="Orders" src="%s/staff/orders#carl@buyer.test"></iframe></html>`

// newHelpDesk starts a help desk that shows a ticket, and beside it the search of a shop.
func newHelpDesk(t *testing.T, shop *string) (origin string) {
	t.Helper()
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = fmt.Fprintf(w, helpDeskPage, *shop)
	}))
	t.Cleanup(server.Close)
	return strings.Replace(server.URL, "127.0.0.1", "localhost", 1) // for browsers this is another site
}

// openFigaro puts another opera on sale.
func openFigaro(t *testing.T, s *e2e.Street) {
	t.Helper()
	name, begins := "Le nozze di Figaro", time.Now().AddDate(0, 0, 27)
	_, err := s.Core.PutEvent(t.Context(), figaro, client.Settings{
		Chart: "hall", Name: &name, StartsAt: &begins, Currency: "CHF", Prices: map[string]int64{"1": 9000}, State: "on_sale",
	})
	if err != nil {
		t.Fatal(err)
	}
}

// sellByTelephone ends when the buyer has opened the link, and has paid.
func (b *phoneBrowser) sellByTelephone(s *e2e.Street) {
	b.t.Helper()
	b.enters("2*1")
	b.Press("Pay by link")
	b.Fill("Name", "Carl Muster")
	b.Fill("Email", "carl@buyer.test")
	b.Press("Send the link")
	b.until(`document.querySelector("a.long")`)
	b.check("office-telephone")
	text := s.Mail(b.t, "carl@buyer.test", "Your reservation for Così fan tutte").Text
	b.do(chromedp.Navigate(regexp.MustCompile(`http\S+/o/\S+`).FindString(text) + "?waiting")) // this page reloads
	b.delay("main a.button")
	b.Press("Continue to payment")
	b.until(`document.querySelector("button[value=good]")`)
	b.click(`button[value=good]`)
	b.until(`document.querySelectorAll(".ticket").length === 2`)
}

// delay delays a link's page until after the current page would have reloaded itself.
func (b *phoneBrowser) delay(link string) {
	b.t.Helper()
	const late = 8 * time.Second
	slow := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		time.Sleep(late)
		http.Redirect(w, r, r.FormValue("to"), http.StatusSeeOther)
	}))
	b.t.Cleanup(slow.Close)
	b.eval(fmt.Sprintf(`(a => {
		a.href = %q + "?to=" + encodeURIComponent(a.href);
		return "";
	})(document.querySelector(%q))`, slow.URL, link))
}

// helpBesideATicket looks into a frame on another site. There staff sign in anew, and the buyer's order opens by itself.
func (b *phoneBrowser) helpBesideATicket(helpDesk, key string) {
	b.t.Helper()
	b.do(chromedp.EmulateViewport(1000, 800), chromedp.Navigate(helpDesk))
	frame := b.frame()
	frame.Fill("API key", key)
	frame.Press("Sign in")
	frame.until(`document.querySelector("h1").textContent === "Così fan tutte"`)
	if frame.eval(`document.querySelector("nav")?.outerHTML ?? ""`) != "" {
		b.t.Error("the frame leads to pages that cannot be in one")
	}
	frame.until(`(requestAnimationFrame(() => requestAnimationFrame(() => { window.isShown = true })), window.isShown)`)
	b.check("office-desk")
	if found := frame.axe(); found != "" {
		b.t.Error(found)
	}
	frame.Press("Other seats")
	frame.Press("Pick them on the seating plan")
	frame.awaitMap()
	b.resize(844)
}

// frame returns the page that is shown in a frame of another site.
func (b *phoneBrowser) frame() *phoneBrowser {
	b.t.Helper()
	var frame *phoneBrowser
	poll.For(b.t, "a frame", func() bool {
		targets, err := chromedp.Targets(b.ctx)
		if err != nil {
			b.t.Fatal(err)
		}
		for _, target := range targets {
			if target.Type == "iframe" {
				ctx := browsertest.Tab(b.t, b.ctx, chromedp.WithTargetID(target.TargetID), chromedp.WithDetachOnCancel())
				frame = &phoneBrowser{&phone{b.t, ctx}, b.shop}
				return true
			}
		}
		return false
	})
	return frame
}

// keepReports downloads a report's files, and compares them with the page.
func (b *phoneBrowser) keepReports(db *store.Store) {
	b.t.Helper()
	awaitSales(b.t, db, operaSold+2)
	dir := b.t.TempDir()
	_, err := chromedp.CallBrowser(b.ctx, browser.SetDownloadBehavior, browser.SetDownloadBehaviorParams{
		Behavior: browser.SetDownloadBehaviorBehaviorAllow, DownloadPath: dir,
	})
	if err != nil {
		b.t.Fatal(err)
	}
	b.Open("/staff/reports/settlement")
	_, sum, _ := strings.Cut(b.eval(`document.querySelector("tbody td:last-child").textContent`), "CHF\u00a0")
	sum = strings.ReplaceAll(sum, "\u00a0", "") // only the page groups thousands
	if text := b.download(dir, "CSV", "settlement.csv"); !strings.Contains(string(text), ","+sum+",CHF\n") {
		b.t.Errorf("%q is not in %s", sum, text)
	}
	workbook := b.download(dir, "Excel", "settlement.xlsx")
	files, err := zip.NewReader(bytes.NewReader(workbook), int64(len(workbook)))
	if err != nil {
		b.t.Fatal(err)
	}
	sheet, err := files.Open("xl/worksheets/sheet1.xml")
	if err != nil {
		b.t.Fatal(err)
	}
	if text, err := io.ReadAll(sheet); err != nil || !strings.Contains(string(text), "<v>"+sum+"</v>") {
		b.t.Errorf("%q is not in %s, %v", sum, text, err)
	}
}

// download presses a button, and reads the file that comes.
func (b *phoneBrowser) download(dir, button, file string) []byte {
	b.t.Helper()
	b.until(fmt.Sprintf("%s thing(%q)", reading, button))
	b.eval(fmt.Sprintf(`thing(%q).click(), ""`, button))
	var text []byte
	poll.For(b.t, "the download of "+file, func() bool {
		var err error
		text, err = os.ReadFile(filepath.Join(dir, file))
		return err == nil && len(text) > 0
	})
	return text
}

// openForSome opens the sale for half of the visitors, and comes as an admitted visitor and as another visitor.
func (b *phoneBrowser) openForSome() {
	b.t.Helper()
	const share = "Share of visitors, in percent"
	b.Open("/staff/events/" + mozart + "/room")
	b.Fill(share, "50")
	b.eval(`document.querySelector("[name=percent]").scrollIntoView({ block: "center" }), ""`)
	b.check("launch-share")
	b.Press("Set the share")
	b.until(`document.body.textContent.includes("The sale is for 50 % of the visitors.")`)
	b.comeUntil(`document.body.textContent.includes("Tickets are not on sale at the moment.")`)
	b.check("launch-out")
	b.comeUntil(`document.querySelector("parterre-seatmap")`)
	b.awaitMap()
	b.check("launch-in")
	b.Open("/staff/events/" + mozart + "/room")
	b.Fill(share, "100")
	b.Press("Set the share")
}

// comeUntil comes to the opera's page as one visitor after the other.
func (b *phoneBrowser) comeUntil(expression string) {
	b.t.Helper()
	page := "/e/" + mozart
	for range 200 { // all the same: one in 2^200 times
		forget := network.DeleteCookiesParams{Name: "visitor", URL: b.shop + page}
		if _, err := chromedp.Call(b.ctx, network.DeleteCookies, forget); err != nil {
			b.t.Fatal(err)
		}
		b.Open(page)
		if b.eval(`String(!!(`+expression+`))`) == "true" {
			return
		}
	}
	b.t.Fatalf("for no visitor it is so: %s", expression)
}

// readAsSearchEngines compares what a page has for them with what buyers read, and with the feed.
func (b *phoneBrowser) readAsSearchEngines() {
	b.t.Helper()
	b.Open("/e/" + mozart)
	const data = `document.querySelector("script[type='application/ld+json']").textContent`
	about := &listing.Event{}
	if err := json.Unmarshal([]byte(b.eval(data)), about); err != nil {
		b.t.Fatal(err)
	}
	begins, err := time.Parse(time.RFC3339, about.Starts)
	if err != nil || len(about.Offers) < 2 || about.URL != b.eval(`location.href`) {
		b.t.Errorf("%+v, %v", about, err)
	}
	says := []string{about.Name, begins.Format("Mon 2 January 2006, 15:04")}
	for _, offer := range about.Offers {
		says = append(says, offer.Name+" · CHF\u00a0"+offer.Price)
	}
	page := b.eval(`document.querySelector("main").textContent`)
	for _, text := range says {
		if !strings.Contains(page, text) {
			b.t.Errorf("search engines read %q, and buyers read %s", text, page)
		}
	}
	b.eval(`fetch("/events.json").then(r => r.json()).then(all => { window.feed = all.map(e => JSON.stringify(e)) }), ""`)
	b.until(`window.feed`)
	b.until(`feed.includes(JSON.stringify(JSON.parse(` + data + `)))`)
}

func (b *phoneBrowser) goWhereOthersWent() {
	b.t.Helper()
	b.awaitMap()
	b.eval(`scrollTo(0, document.body.scrollHeight), ""`)
	b.check("event-others")
	b.Press("Le nozze di Figaro")
	b.until(`document.querySelector("h1").textContent === "Le nozze di Figaro"`)
}

// buyAsMember ends on the seat map, which offers the members' price.
func (b *phoneBrowser) buyAsMember(s *e2e.Street) {
	b.t.Helper()
	price := int64(6000)
	types := []client.TicketType{{Key: "adult"}, {Key: "member", Price: &price}}
	if _, err := s.Core.PatchEvent(b.t.Context(), mozart, client.Settings{TicketTypes: types}); err != nil {
		b.t.Fatal(err)
	}
	b.Open("/staff/members")
	b.Fill("Email addresses", "mia@buyer.test")
	b.Fill("Until", "31 December 2099, 23:59")
	b.Press("Make them members")
	text := s.Mail(b.t, "mia@buyer.test", "Your membership").Text
	b.do(chromedp.Navigate(regexp.MustCompile(`http\S+/members/\S+`).FindString(text)))
	b.Open("/e/" + mozart)
	b.awaitMap()
	b.eval(`globalThis.typeOfFirst = () => seatMap().root.querySelector(".chosen select");
		(hall => seatMap().select([hall.label([...hall.states.keys()].find(i => hall.isFree(i)))]))(seatMap().hall); ""`)
	b.until(`typeOfFirst()`)
	b.eval(`typeOfFirst().value = "member", typeOfFirst().dispatchEvent(new Event("change")), ""`)
	b.until(`seatMap().root.querySelector(".sum b").textContent.includes("60")`)
	b.check("member")
}
