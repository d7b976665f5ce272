//go:build browser

package browser

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/internal/testing/browsertest/webdriver"
	"github.com/parterre/parterre/internal/testing/poll"
)

// engine is WebKit or Firefox at a shop.
type engine struct {
	*webdriver.Browser
	*frontedShop
}

func query(selector string) string { return fmt.Sprintf(`document.querySelector(%q)`, selector) }

func (e engine) fill(selector, text string) {
	e.t.Helper()
	e.Until(query(selector))
	e.Do(fmt.Sprintf(`%s.value = %q`, query(selector), text))
}

func (e engine) reads(text string) {
	e.t.Helper()
	e.Until(fmt.Sprintf(`document.body.innerText.includes(%q)`, text))
}

// shoot saves a screenshot in the directory SHOTS.
func (e engine) shoot(name string) {
	if dir := os.Getenv("SHOTS"); dir != "" {
		e2e.Succeeds(e.t, os.MkdirAll(dir, 0o755))
		e2e.Succeeds(e.t, os.WriteFile(filepath.Join(dir, e.t.Name()+"-"+name+".png"), e.Picture(), 0o644))
	}
}

// choose takes a seat from the map in a document or a shadow root to the cart.
func (e engine) choose(root, seat string) {
	e.t.Helper()
	e.Until(`(window.seats = ` + root + `?.querySelector("parterre-seatmap")?.map)?.painter?.painted`)
	e.Until(`getComputedStyle(seats.root).display === "grid" && seats.painter.colors.panel !== seats.painter.colors.ink`)
	e.Do(fmt.Sprintf(`seats.select([%q])`, seat))
	e.shoot("map-" + seat)
	e.Click(`[...seats.root.querySelectorAll("button")].find(b => b.textContent === "Continue")`)
	e.Until(query("[data-until]"))
}

// buy goes from the map to the ticket.
func (e engine) buy() {
	e.t.Helper()
	e.Open(e.url + "/e/" + shoptest.Event)
	e.choose("document", "A-1-20")
	pay := query("form[action$=checkout] button.main")
	e.Until(`getComputedStyle(` + query("input[name=name]") + `).borderTopWidth === "1px"`)
	e.Until(`getComputedStyle(` + pay + `).backgroundColor !== "rgba(0, 0, 0, 0)"`)
	e.fill("input[name=name]", "Zoë Muster")
	e.fill("input[name=mail]", "zoe@buyer.test")
	e.shoot("cart")
	e.Click(pay)
	e.Click(query("button[value=good]"))
	e.Until(query(".ticket .code"))
}

// opensSavedTickets loads the tickets again while the network is silent.
func (e engine) opensSavedTickets() {
	e.t.Helper()
	e.reads("also works offline")
	e.isSilent.Store(true)
	defer e.isSilent.Store(false)
	e.Click(`document.body.appendChild(Object.assign(document.createElement("a"), { href: location.pathname, text: "." }))`)
	e.reads("saved on this device")
	e.Until(hasStyledTicket)
	e.shoot("saved")
}

func TestBrowserAPurchaseInWebKit(t *testing.T) {
	shop := openFrontedShop(t, false)
	e := engine{webdriver.WebKit(t), shop}
	e.buy()
	e.opensSavedTickets()
}

func TestBrowserAPurchaseInFirefox(t *testing.T) {
	shop := openFrontedShop(t, false)
	e := engine{webdriver.Firefox(t), shop}
	e.buy()
	e.opensSavedTickets()
}

func TestBrowserWithoutFeaturesNewerThanIOS15(t *testing.T) {
	shop := openFrontedShop(t, true)
	_, tickets := shop.SellSeats(t, 1)
	e := engine{webdriver.WebKit(t), shop}
	e.buy()
	e.Until(`![].at && !AbortSignal.timeout && !window.OffscreenCanvas && !document.adoptedStyleSheets`)

	e.Open(e.hostPage)
	e.choose(query("parterre-show")+"?.shadowRoot", "A-2-20")

	e.Open(e.url + "/staff/events/" + shoptest.Event + "/sell")
	e.fill("[name=key]", e.Key(t, "otto", "box_office", "gate"))
	e.Click(query(`[action$="/staff/sign-in"] button`))
	e.sellsAtTheTill()
	e.scansAtTheGate(tickets[0])
}

func (e engine) sellsAtTheTill() {
	const isIdle = "#till:not([data-busy]) "
	e.Click(query(".key"))
	e.Until(query(".key b") + ` && !document.getElementById("asked").offsetHeight`)
	e.shoot("till")
	e.Click(query(isIdle + "[name=open][value=customer]"))
	e.Until(`document.getElementById("asked").offsetHeight`)
	e.shoot("till-dialog")
	e.Click(query(isIdle + "#go [value=cash]"))
	e.reads("Last sale: 1 ticket")
	e.Until(`!document.getElementById("asked").offsetHeight`)

	// In Safari, Print stays a link to the PDF.
	e.Do(`addEventListener("click", e => { window.opensPDF = !e.defaultPrevented; e.preventDefault() }, { once: true })`)
	e.Click(query("#print[target=_blank]"))
	e.Until(`window.opensPDF`)
}

// scansAtTheGate scans a ticket on a silent network. The scan must reach the cluster later.
func (e engine) scansAtTheGate(name string) {
	code := ticket.Code(e.OpenBooks(e.t).TicketSigner, shoptest.Event, name)
	awaitInside := func(want bool) {
		poll.Until(e.t, func() error {
			found, err := e.Core.Ticket(e.t.Context(), shoptest.Event, name)
			return poll.Expect(err == nil && (found.State == "inside") == want, "the ticket is %+v: %v", found, err)
		})
	}
	e.Open(e.url + e2e.GatePath)
	e.reads("Connected. The list has")
	e.isSilent.Store(true)
	for _, scan := range [][2]string{{"X" + code[1:], "Not a real ticket"}, {code, "Come in"}} {
		e.fill("#scan [name=code]", scan[0])
		e.Click(query("#scan .grow button"))
		e.reads(scan[1])
	}
	e.shoot("gate")
	e.isSilent.Store(false)
	awaitInside(true)
	e.Until(`/^Connected(?!.*wait)/.test(document.getElementById("state").textContent)`)
	e.Do(`AbortSignal.timeout = () => new AbortController().signal`) // a busy machine may take three seconds
	e.fill("#scan [name=code]", code)
	e.Click(query("[name=out]"))
	awaitInside(false)
}
