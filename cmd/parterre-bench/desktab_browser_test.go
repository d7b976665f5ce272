//go:build browser

package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"github.com/parterre/parterre/bench/nodes"
	"github.com/parterre/parterre/bench/onsale"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/browsertest"
)

// deskTab is a browser's tab beside real nodes.
type deskTab struct {
	*testing.T
	tab     context.Context
	cluster *nodes.Cluster
	api     *client.Client
}

func newDeskTab(t *testing.T, nodeCount int) *deskTab {
	d := &deskTab{T: t}
	var err error
	d.cluster, err = nodes.Start(nodes.Options{Binary: nodeProgram(t), Dir: t.TempDir(), Count: nodeCount, Public: true})
	d.ok(err)
	t.Cleanup(func() { d.ok(d.cluster.Close()) })
	d.api, err = client.New(client.Options{Endpoints: d.cluster.Endpoints(), Attempts: 1_000})
	d.ok(err)
	t.Cleanup(d.api.Close)
	d.tab = browsertest.New(t)
	d.ok(d.cluster.WaitReady(d.ctx()))
	d.look(1280, "light")
	return d
}

func (d *deskTab) ctx() context.Context {
	ctx, cancel := context.WithTimeout(d.Context(), patience)
	d.Cleanup(cancel)
	return ctx
}

func (d *deskTab) ok(err error) {
	d.Helper()
	if err != nil {
		d.Fatal(err)
	}
}

// done takes the results of a call whose answer does not matter.
func (d *deskTab) done(_ any, err error) {
	d.Helper()
	d.ok(err)
}

// onSale puts an arena on sale.
func (d *deskTab) onSale(event string, seats int) *onsale.Sale {
	arena, err := arenaOf(seats)
	d.ok(err)
	sale := &onsale.Sale{Client: d.api, Event: event, Arena: arena, Buyers: 12, Seed: 7}
	d.ok(sale.Setup(d.ctx()))
	return sale
}

func (d *deskTab) link(events string, steer bool) string {
	link, err := deskLink(d.ctx(), d.api, events, steer)
	d.ok(err)
	return link
}

func (d *deskTab) do(steps ...chromedp.Action[chromedp.Void]) {
	d.Helper()
	d.ok(browsertest.Do(d.tab, steps...))
}

func (d *deskTab) open(link string) {
	d.Helper()
	d.do(chromedp.Navigate("about:blank"), chromedp.Navigate(link))
}

func (d *deskTab) eval(format string, args ...any) string {
	d.Helper()
	script := "(async () => String(await (" + fmt.Sprintf(format, args...) + ")))()"
	value, err := browsertest.Run(d.tab, chromedp.Evaluate[string](script, chromedp.EvalAwaitPromise))
	d.ok(err)
	return value
}

// until waits until an expression is true in the page.
func (d *deskTab) until(format string, args ...any) {
	d.Helper()
	browsertest.Until(d, fmt.Sprintf(format, args...), func() (bool, string) {
		return d.eval(format, args...) == "true", d.eval("document.body.innerText")
	})
}

// shows waits until an element has some whole words.
func (d *deskTab) shows(selector, words string) {
	d.Helper()
	d.until(`(" " + document.querySelector(%q)?.innerText + " ").replace(/\s+/g, " ").includes(%q)`, selector, " "+words+" ")
}

// press presses a button as soon as it is enabled. Warnings come and go, and would move it from under a mouse.
func (d *deskTab) press(selector string) {
	d.Helper()
	d.until(`[document.querySelector(%q)].some(button => button && !button.click())`, selector+":enabled")
}

// fill replaces the text in the dialog's first field.
func (d *deskTab) fill(text string) {
	d.Helper()
	const field = "#fields label > *"
	d.eval(`document.querySelector(%q).value = ""`, field)
	d.do(browsertest.Type(field, text))
}

// agree confirms the dialog once it names an effect.
func (d *deskTab) agree(effect string) {
	d.Helper()
	d.shows("#effect", effect)
	d.press("#yes")
	d.until(`document.getElementById("veil").hidden`)
}

// confirmBehind confirms the dialog, and lets another change overtake its request.
func (d *deskTab) confirmBehind(change func()) {
	d.Helper()
	d.eval(`(send => {
		const overtaken = new Promise(done => window.letWritesGo = done);
		window.fetch = (address, init) => init.method
			? overtaken.then(() => send(address, { ...init, signal: null }))
			: send(address, init);
	})(fetch)`)
	d.press("#yes")
	change()
	d.eval("letWritesGo()")
}

func (d *deskTab) look(width int64, scheme string) {
	d.do(chromedp.EmulateViewport(width, 900))
	d.done(chromedp.Call(d.tab, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
		Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: scheme}},
	}))
	d.settle()
}

func (d *deskTab) settle() {
	d.eval("new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))")
}

// inspect checks the page with axe-core, on a dark phone and a light desk. With SHOTS it keeps four looks.
func (d *deskTab) inspect(name string) {
	d.Helper()
	dir, looks := os.Getenv("SHOTS"), []string{"narrow-dark", "desk-light"}
	if dir != "" {
		looks = []string{"phone-light", "phone-dark", "desk-dark", "desk-light"}
	}
	// A hidden desk stands still. Otherwise a slow check would count as silence, and meet buttons that have faded since.
	d.eval(`Object.defineProperty(document, "hidden", { value: true, configurable: true })`)
	defer d.eval("delete document.hidden")
	for _, look := range looks {
		device, scheme, _ := strings.Cut(look, "-")
		d.look(map[string]int64{"narrow": 320, "phone": 390, "desk": 1280}[device], scheme)
		if dir != "" {
			d.save(filepath.Join(dir, name+"-"+look+".png"), chromedp.FullScreenshot(100))
		}
		if found := browsertest.Axe(d, d.tab, "../.."); found != "" {
			d.Errorf("%s, %s:\n%s", name, look, found)
		}
		if d.eval("document.documentElement.scrollWidth > innerWidth") == "true" {
			d.Errorf("%s, %s: the page is wider than the screen", name, look)
		}
	}
}

func (d *deskTab) save(file string, screenshot chromedp.Action[[]byte]) {
	png, err := browsertest.Run(d.tab, screenshot)
	d.ok(err)
	d.ok(os.MkdirAll(filepath.Dir(file), 0o755))
	d.ok(os.WriteFile(file, png, 0o644))
}
