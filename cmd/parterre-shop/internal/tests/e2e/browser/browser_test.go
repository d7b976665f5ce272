//go:build browser

package browser

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/network"
	devtools "github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/internal/testing/browsertest"
)

// phone is a browser on a phone.
type phone struct {
	t   *testing.T
	ctx context.Context
}

func newPhone(t *testing.T) *phone {
	t.Helper()
	return phoneIn(t, browsertest.New(t))
}

// phoneIn makes a tab the screen of a phone.
func phoneIn(t *testing.T, tab context.Context) *phone {
	t.Helper()
	p := &phone{t, tab}
	p.resize(844)
	// The scanner decides by itself if the shop takes three seconds. Here it does so only when a test cuts it off.
	_, err := chromedp.Call(tab, devtools.AddScriptToEvaluateOnNewDocument,
		devtools.AddScriptToEvaluateOnNewDocumentParams{
			Source: `AbortSignal.timeout = () => new AbortController().signal`,
		})
	if err != nil {
		t.Fatal(err)
	}
	p.usesSavedPages(false)
	return p
}

// usesSavedPages sets whether service workers answer. They show a saved page after three seconds, which a busy machine
// may take for a fresh one. So a test turns them on when it cuts the shop off.
func (p *phone) usesSavedPages(does bool) {
	p.t.Helper()
	_, err := chromedp.Call(p.ctx, network.SetBypassServiceWorker, network.SetBypassServiceWorkerParams{Bypass: !does})
	e2e.Succeeds(p.t, err)
}

// resize sets the window to the size of a phone's screen of this height.
func (p *phone) resize(height int64) {
	p.t.Helper()
	p.do(phoneScreen(height, browsertest.PhoneScale()))
}

func phoneScreen(height int64, scale float64) chromedp.Action[chromedp.Void] {
	return chromedp.EmulateViewport(390, height, chromedp.EmulateScale(scale), chromedp.EmulateMobile,
		chromedp.EmulateTouch)
}

func (p *phone) do(steps ...chromedp.Action[chromedp.Void]) {
	p.t.Helper()
	if err := browsertest.Do(p.ctx, steps...); err != nil {
		p.t.Fatal(err)
	}
}

// until waits until an expression is true in the page, whichever that is by then.
func (p *phone) until(expression string) {
	p.t.Helper()
	browsertest.Until(p.t, expression, func() (bool, string) {
		is, err := browsertest.Run(p.ctx, chromedp.Evaluate[bool]("!!("+expression+")"))
		return err == nil && is, fmt.Sprint(err)
	})
}

func (p *phone) eval(expression string) string {
	p.t.Helper()
	text, err := browsertest.Run(p.ctx, chromedp.Evaluate[string](expression))
	if err != nil {
		p.t.Fatal(err)
	}
	return text
}

func (p *phone) picture() []byte {
	p.t.Helper()
	png, err := browsertest.Run(p.ctx, chromedp.CaptureScreenshot())
	if err != nil {
		p.t.Fatal(err)
	}
	return png
}

// check is checkIn for light mode.
func (p *phone) check(name string) {
	p.t.Helper()
	p.until(`document.readyState === "complete"`) // its styles have loaded
	p.checkIn("light", name)
}

// checkIn runs axe-core on the page in a colour scheme, or in both with -all-looks, and saves a screenshot in the
// directory SHOTS. Nothing may stand outside the screen's width. It leaves the page in light mode.
func (p *phone) checkIn(scheme, name string) {
	p.t.Helper()
	if p.eval(`(page => page.scrollWidth > page.clientWidth ? "wide" : "")(document.documentElement)`) != "" {
		p.t.Errorf("%s is wider than the screen", name)
	}
	if dir := os.Getenv("SHOTS"); dir != "" {
		err := errors.Join(os.MkdirAll(dir, 0o755), os.WriteFile(filepath.Join(dir, "shop-"+name+".png"), p.picture(), 0o644))
		if err != nil {
			p.t.Fatal(err)
		}
	}
	schemes := []string{scheme}
	if *browsertest.AllLooks {
		schemes = []string{"dark", "light"}
	}
	for _, scheme := range schemes {
		p.prefer(scheme)
		if found := p.axe(); found != "" {
			p.t.Errorf("%s, %s: %s", name, scheme, found)
		}
	}
	p.prefer("light")
}

// prefer sets the colours that the phone is set to.
func (p *phone) prefer(scheme string) {
	p.t.Helper()
	p.do(chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := cdp.Call(ctx, t, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
			Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: scheme}},
		})
		return err
	}))
}

// axe returns the findings of axe-core. It stops the page's timers, since a reload would remove axe-core.
func (p *phone) axe() string {
	p.t.Helper()
	p.eval(`for (let i = setTimeout(() => {}); i > 0; i--) clearTimeout(i); ""`)
	return browsertest.Axe(p.t, p.ctx, e2e.InRepository("."))
}

// press presses a button of the seat map by its text.
func (p *phone) press(text string) {
	p.t.Helper()
	button := `[...seatMap().root.querySelectorAll("button")]
		.find(b => b.offsetParent && b.textContent === "` + text + `")`
	p.until(button)
	p.eval(button + `.click(), ""`)
}

func (p *phone) click(selector string) { p.do(browsertest.Click(selector)) }

// awaitMap waits until the seat map is drawn, and defines seatMap() to return it.
func (p *phone) awaitMap() {
	p.t.Helper()
	p.until(`(globalThis.seatMap = () => document.querySelector("parterre-seatmap").map) && seatMap()?.painter?.painted`)
}

// pay goes from the cart to the tickets.
func (p *phone) pay() {
	p.t.Helper()
	p.do(browsertest.Type(`input[name=name]`, "Zoë Muster"),
		browsertest.Type(`input[name=mail]`, "zoe@buyer.test"))
	p.click(`form[action$=checkout] button.main`)
	p.until(`document.querySelector("button[value=good]")`)
	p.click(`button[value=good]`)
}

// A buyer chooses on the map, pays, and has tickets whose code a scanner reads from the screen.
func TestBrowserFromTheMapToTheTicket(t *testing.T) {
	s := e2e.Open(t)
	p := newPhone(t)
	p.do(phoneScreen(844, 2), chromedp.Navigate(s.Shop))
	p.check("events")
	p.click(`a[href="/e/` + shoptest.Event + `"]`)
	p.awaitMap()
	p.check("map")
	p.isLight()
	p.eval(`seatMap().select(["A-1-20", "A-1-21"]), ""`)
	p.eval(`seatMap().hold(), ""`)
	p.until(`seatMap().root.querySelector(".clock")`)
	if cut := p.eval(`(total => {
		const was = total.textContent;
		total.textContent = "CHF 1163.50";
		const isCut = total.scrollWidth > total.clientWidth;
		total.textContent = was;
		return isCut ? "cut" : "";
	})(seatMap().root.querySelector(".sum b"))`); cut != "" {
		t.Error("a long total is cut off")
	}
	p.press("Continue")

	p.until(`document.querySelector("[data-until]")`)
	p.check("cart")
	p.pay()
	p.until(`document.querySelector(".ticket")`)
	p.check("ticket")
	p.scan()
}

// isLight checks how many bytes the page has transferred.
func (p *phone) isLight() {
	p.t.Helper()
	const limit = 100_000
	sum := p.eval(`String(performance.getEntries().reduce((sum, e) => sum + (e.transferSize || e.encodedBodySize || 0), 0))`)
	if n, err := strconv.Atoi(sum); err != nil || n > limit {
		p.t.Errorf("the page has transferred %s bytes", sum)
	} else {
		p.t.Logf("the page has transferred %s bytes", sum)
	}
}

// scan reads the first ticket's code with a scanner, from the screen and from the sheet to print.
func (p *phone) scan() {
	p.t.Helper()
	p.eval(`document.querySelector(".code").scrollIntoView({ block: "center" }), ""`)
	want := p.eval(`document.querySelector(".ticket .holder small").textContent`) + "/"
	sheet := e2e.NewBuyer(p.t).Get(p.eval(`location.href`) + "/tickets.pdf").Page
	for from, picture := range map[string][]byte{
		"the screen": p.picture(), "the sheet": p.pipe([]byte(sheet), "pdftoppm", "-png", "-singlefile", "-r", "100", "-"),
	} {
		if read := p.pipe(picture, "zbarimg", "-q", "--raw", "-"); !strings.Contains(string(read), want) {
			p.t.Errorf("from %s, %s is read as %q", from, want, read)
		}
	}
}

var debianPackages = map[string]string{"zbarimg": "zbar-tools", "pdftoppm": "poppler-utils"}

// pipe runs a program with an input, and returns its output.
func (p *phone) pipe(input []byte, name string, args ...string) []byte {
	p.t.Helper()
	if _, err := exec.LookPath(name); err != nil {
		p.t.Fatalf("no %s in PATH (Debian: apt install %s)", name, debianPackages[name])
	}
	command := exec.CommandContext(p.t.Context(), name, args...)
	command.Stdin = bytes.NewReader(input)
	output, err := command.Output()
	if err != nil {
		p.t.Errorf("%s: %v", name, err)
	}
	return output
}
