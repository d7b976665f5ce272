//go:build browser

package browser

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/browsertest"
)

// enters types a text into the till's one field, and presses Enter.
func (b *phoneBrowser) enters(text string) {
	b.t.Helper()
	b.Fill("Scan or type", text)
	b.Press("Enter")
}

// takeCash sells for cash, and waits until the sale has ended.
func (b *phoneBrowser) takeCash() {
	b.t.Helper()
	b.Press("Cash")
	b.until(`!document.querySelector("[data-waits], [data-busy]")`)
}

// keys presses keys wherever the focus is.
func (b *phoneBrowser) keys(keys string) { b.t.Helper(); b.do(chromedp.KeyEvent(keys)) }

// tap clicks on the middle of an element, which must be in sight without scrolling.
func (b *phoneBrowser) tap(selector string, times int) {
	b.t.Helper()
	var x, y float64
	at := b.eval(fmt.Sprintf(`(e => {
		const r = e.getBoundingClientRect(), [x, y] = [r.x + r.width / 2, r.y + r.height / 2];
		return r.bottom <= innerHeight && e.contains(document.elementFromPoint(x, y)) ? x + " " + y : "hidden";
	})(document.querySelector(%q))`, selector))
	if _, err := fmt.Sscan(at, &x, &y); err != nil {
		b.t.Fatalf("%s is %s", selector, at)
	}
	for range times {
		b.do(chromedp.MouseClickXY(x, y))
	}
}

// tillSays waits until the till has no request under way, and says some texts.
func (b *phoneBrowser) tillSays(texts ...string) {
	b.t.Helper()
	for _, text := range texts {
		b.until(fmt.Sprintf(`!document.querySelector("[data-busy]") &&
			document.querySelector("main").innerText.replace(/\s+/g, " ").includes(%q)`, text))
	}
}

// scrolls returns the parts of the till that need scrolling.
func (b *phoneBrowser) scrolls() string {
	return b.eval(`[...document.querySelectorAll("html, .pick, .basket, #offer")]
		.filter(e => e.scrollHeight > e.clientHeight || e.scrollWidth > e.clientWidth).map(e => e.id || e.className || "page").join()`)
}

const (
	adultKey = ".band:nth-child(2) .key"
	cashKey  = "#tender [value=cash]"
)

// atTheTill signs in on a screen of 1024 by 768. Its frames count how often they are asked to print.
func atTheTill(t *testing.T, h *e2e.House) *phoneBrowser {
	b := &phoneBrowser{newPhone(t), h.Shop}
	b.do(chromedp.EmulateViewport(1024, 768))
	b.signIn("/staff/sell", h.Key(t, "otto", "box_office"))
	b.eval(`globalThis.printed = [], document.addEventListener("load", ({ target }) => {
		if (target.id !== "paper") return;
		target.contentWindow.print = () => printed.push(target.contentDocument.contentType + " " + target.src);
	}, true), ""`)
	return b
}

func TestBrowserTwentySalesByKeyboardAndByTaps(t *testing.T) {
	h := e2e.OpenTill(t)
	for _, name := range []string{"Hamlet", "Lear", "Macbeth"} { // five dates take two rows
		h.PutPlay(t, strings.ToLower(name), name, 4, time.Now().Add(2*time.Hour))
	}
	h.Olga.Sees("Macbeth")
	b := atTheTill(t, h)
	const sales = 20
	for name, sell := range map[string]func(int){
		"keyboard": func(i int) { b.keys([]string{"2*7\r", "10\r10\r"}[i%2] + kb.F2 + kb.F2) },
		"taps": func(i int) {
			b.tap(fmt.Sprintf(".band:nth-child(%d) .key", 1+i%2), 2)
			b.tillSays([]string{"2 tickets CHF 153.50", "2 tickets CHF 123.50"}[i%2])
			b.tap(cashKey, 2)
		},
	} {
		b.eval(`printed.length = 0, ""`)
		for i := 1; i <= sales; i++ {
			sell(i)
			b.until(fmt.Sprintf(`new Set(printed).size === %d && printed.length === %[1]d`, i))
			b.tillSays("Last sale: 2 tickets", "Tap a price once")
			if parts := b.scrolls(); parts != "" {
				t.Fatalf("%s: %s must be scrolled", name, parts)
			}
		}
	}
	if kind := b.eval(`printed[0]`); !strings.HasPrefix(kind, "application/pdf") {
		t.Errorf("%s is printed", kind)
	}
	h.Becomes(t, sales/2*(15350+12350+9350+6350), `select sum(amount) from payments where means = 'cash'`)
	if sold, held := h.SoldAt(t, e2e.Seagull), h.HeldSeats(t, e2e.Seagull); sold != 4*sales || len(held) > 0 {
		t.Errorf("%d seats are sold, and %v held", sold, held)
	}
	h.BooksAgree()
}

func TestBrowserTheTillFitsAndIsAccessible(t *testing.T) {
	h := e2e.OpenTill(t)
	(&e2e.Office{Street: h.Street, PlainBrowser: h.Olga, DB: h.DB}).BanksWith("CH93 0076 2011 6238 5295 7", "CH")
	h.PutPlay(t, "wide", "Eight prices", 8, time.Now().AddDate(0, 0, 9))
	b := atTheTill(t, h)
	looks := func(name, scrolls string) {
		t.Helper()
		if parts := b.scrolls(); parts != scrolls {
			t.Errorf("%s: %q must be scrolled, want %q", name, parts, scrolls)
		}
		b.check("till-" + name)
	}
	looks("empty", "")
	b.keys("2*4\r" + kb.F2)
	b.tillSays("Paid CHF 123.50")
	b.keys("=200\r2*4\r5\r13\rWELCOME\rLAZY-PRESENT\r")
	b.tillSays("Change: CHF 76.50", "4 tickets CHF 86.30")
	looks("cart", "")
	b.checkIn("dark", "till-cart")
	b.Press("Invoice")
	b.until(`document.activeElement.name === "name"`)
	b.keys("Frau Lehmann\r")
	looks("invoice", "")
	b.Press("Make the invoice")
	b.until(`document.activeElement.name === "to_name" && document.querySelector("dialog:modal #refused")`)
	b.keys(kb.Escape)
	b.until(`!document.querySelector("dialog").open`)
	b.Press("Pay by link")
	b.until(`document.querySelector("dialog:modal [name=name]").value === "Frau Lehmann"`)
	looks("link", "")
	h.Olga.Open("/staff/sell?cart=" + b.eval(`document.querySelector("[name=cart]").value`))
	h.Olga.Use(h.Olga.Named("Remove Booklet"))
	b.eval(`document.querySelector("[name=mail]").focus(), ""`)
	b.keys("\r")
	b.until(`document.querySelector("dialog:modal #refused")?.textContent.includes("The sum has changed")`)
	b.Press("Back to the cart")
	b.Press("Seating plan")
	b.awaitMap()
	b.eval(`seatMap().select(["A-1-1", "A-1-2"]), ""`)
	b.until(`document.querySelector("[name=places]").value.includes("A-1-2")`)
	looks("plan", "")
	b.eval(`seatMap().root.querySelector("canvas[tabindex]").focus(), ""`)
	b.keys("+-0")
	if b.eval(`document.activeElement.localName`) != "parterre-seatmap" {
		t.Errorf("the map's keys move the focus, and type %q", b.eval(`document.getElementById("text").value`))
	}
	b.Press("Add to the cart")
	b.tillSays("5 tickets")
	b.until(`document.querySelector("[name=places]").value === ""`)
	h.Olga.Open("/staff/sell?view=dates")
	h.Olga.Sees("Eight prices") // the list of events is cached
	b.Press("Other dates")
	b.enters("eight")
	b.tillSays("Eight prices")
	looks("dates", "")
	b.tap("#offer a", 1)
	b.tillSays("Category 7")
	looks("wide", "offer")
	b.Press("Card")
	b.tillSays("Last sale: 5 tickets")
	b.until(`document.querySelector("[name=name]").value === ""`)
	b.keys("muster\r")
	b.tillSays("“muster” is no code")
	looks("refused", "")
	b.keys("lehmann\r")
	b.until(`location.pathname.startsWith("/staff/orders/")`)
	b.Fill("Stalls · Row 1 · Seat 1", "")
	b.Press("Exchange")
	b.Press("Choose the new tickets at the till")
	b.tillSays("The earlier order")
	b.keys("12\r")
	b.tillSays("Back to the customer")
	b.Fill("Why", "Cheaper")
	looks("exchange", "")
	b.takeCash()
	b.tillSays("To refund: CHF")
	looks("refund", "")
	b.tap("[name=refund]", 2)
	b.tillSays("Refunded: CHF")
	for _, lang := range []string{"de", "fr"} {
		b.Open("/language/" + lang + "?to=/staff/sell")
		b.keys("2*4\r" + kb.F2 + "4\rWELCOME\r")
		b.tillSays("WELCOME")
		looks(lang, "")
		b.keys(kb.F4)
		b.until(`document.querySelector("#lines > p") && !document.querySelector("[data-busy]")`)
	}
	b.keys("2*4\r")
	b.tillSays("123")
	b.Open("/staff/sell")
	b.looksAt("till")
}

func TestBrowserTheTillSurvivesLostAnswersAndASecondTab(t *testing.T) {
	h := e2e.OpenTill(t)
	b := atTheTill(t, h)
	b.eval(`(real => {
		let sent = 0;
		globalThis.fetch = async (...request) => {
			globalThis.saidOffline ||= !document.getElementById("offline").hidden; // the note stands for a second only
			const answer = await real(...request);
			if (++sent % 2 === 1) throw new TypeError("the answer is lost");
			return answer;
		};
	})(fetch), ""`)
	b.tap(adultKey, 2)
	b.until(`globalThis.saidOffline`)
	b.tillSays("2 tickets CHF 123.50")
	b.keys("2*4\r")
	b.tillSays("4 tickets CHF 243.50")
	b.keys(kb.F2)
	b.tillSays("Paid CHF 243.50")
	b.until(`printed.length === 1 && document.getElementById("offline").hidden`)

	b.tap(adultKey, 1)
	b.tillSays("1 ticket CHF 63.50")
	second := &phoneBrowser{phoneIn(t, browsertest.Tab(t, b.ctx)), h.Shop}
	second.Open("/staff/sell")
	second.enters("5")
	second.tillSays("2 tickets CHF 99.50")
	b.eval(`document.querySelector("` + cashKey + `").click(), ""`)
	b.tillSays("If you have taken CHF 63.50, hand it back", "2 tickets CHF 99.50")
	h.Becomes(t, 24350, `select sum(amount) from payments`)
	if sold := h.SoldAt(t, e2e.Seagull); sold != 4 {
		t.Errorf("%d seats are sold", sold)
	}
}

// tapsAtOnce clicks on elements before the shop can answer the first click.
func (b *phoneBrowser) tapsAtOnce(selectors ...string) {
	b.t.Helper()
	b.eval(fmt.Sprintf(`%q.split("|").forEach(s => document.querySelector(s).click()), ""`, strings.Join(selectors, "|")))
	b.until(`!document.querySelector("[data-busy]")`)
}

func TestBrowserAWaitingTapKeepsItsMeaning(t *testing.T) {
	h := e2e.OpenTill(t)
	b := atTheTill(t, h)
	shows := func(after, text string) {
		t.Helper()
		if cart := b.eval(`document.querySelector(".basket").innerText.replace(/\s+/g, " ")`); !strings.Contains(cart, text) {
			t.Errorf("after %s: %s", after, cart)
		}
	}
	b.keys("4\r5\r6\r")
	b.tillSays("3 tickets")
	b.tapsAtOnce("[name=waive]", "[name=waive]")
	shows("a double tap", "3 tickets CHF 124.00")
	b.tapsAtOnce("li:nth-child(1) .drop", "li:nth-child(2) .drop")
	shows("the seats above the child's were removed", "Child")
	b.Press("Clear cart")
	b.tillSays("Tap a price once")

	allButOne := &client.BestAvailable{Quantity: 39, Categories: []string{"1"}, Together: "prefer"}
	coach := client.HoldRequest{Buyer: "coach", BestAvailable: allButOne, Override: true}
	_, err := h.Core.Hold(t.Context(), e2e.Seagull, coach)
	e2e.Succeeds(t, err)
	b.keys("13\r")
	b.tillSays("CHF 8.00")
	b.tapsAtOnce(adultKey, adultKey, cashKey)
	shows("two taps for the last seat, and Cash", "CHF 71.50")
}

// The till asks for the outcome of a slow sale while the next customer's first tap is under way.
func TestBrowserASlowSaleLeavesTheNextCartAlone(t *testing.T) {
	b := atTheTill(t, e2e.OpenTill(t))
	b.eval(`((fetchNow, later) => {
		globalThis.setTimeout = (call, millis) => (millis === 1000 ? void (globalThis.poll = call) : later(call, millis));
		globalThis.fetch = async (address, options) => {
			const answer = await fetchNow(address, options), page = await answer.text();
			const shown = options.body?.has("pay") ? page.replace('id="till"', '$& data-waits') : page;
			answer.arrayBuffer = () => new Response(shown).arrayBuffer();
			return answer;
		};
	})(fetch, setTimeout), ""`)
	b.keys("4\r" + kb.F2)
	b.tillSays("Paid CHF 63.50")
	b.eval(`document.querySelector("` + adultKey + `").click(), poll(), ""`)
	b.until(`!document.querySelector("[data-busy]")`)
	if lines := b.eval(`document.getElementById("lines").innerText`); !strings.Contains(lines, "Adult") {
		t.Errorf("the cart has %q", lines)
	}
}
