//go:build browser

package httpapi

import (
	"context"
	"flag"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/performance"
	"github.com/chromedp/chromedp"

	"github.com/parterre/parterre/actors/chart/venue"
	"github.com/parterre/parterre/httpapi/client"
)

var rounds = flag.Int("rounds", 0, "measure so often how smoothly a stadium moves; make bench-browser")

const (
	slowdown = 4   // a phone's processor, as Chromium's own tools take it
	minFPS   = 0.6 // of the empty page's
)

// firstPaint notes when the map is there, in milliseconds since the page was asked for.
const firstPaint = `(function look() {
	if (window.map?.painter?.painted) window.first = performance.now();
	else requestAnimationFrame(look);
})()`

// motion counts the frames in three seconds of zooming in to single seats, panning, and zooming out. Without a map it
// gives the machine's baseline.
const motion = `(async () => {
	const { view, hall } = window.map ?? {};
	const place = part => {
		const near = 22 / hall.pitch, i = hall.sections[Math.floor(0.6 * hall.sections.length)].start;
		const zoomed = Math.min(1, 2.7 * part, 2.7 * (1 - part));
		const along = Math.min(1, Math.max(0, 4 * part - 1.5)) * 60 * hall.pitch;
		return view.centre(hall.x[i] + along * zoomed, hall.y[i], view.fit * (near / view.fit) ** zoomed);
	};
	const began = performance.now(), lasts = 3000;
	let count = 0;
	for (let now = began; now < began + lasts; count++) {
		if (view) view.set(place((now - began) / lasts));
		now = await new Promise(requestAnimationFrame);
	}
	window.counted = count;
	window.fps = count * 1000 / (performance.now() - began);
})(); ""`

// TestFramesOfAStadium measures frames, and needs an otherwise idle machine.
func TestFramesOfAStadium(t *testing.T) {
	if *rounds == 0 {
		t.Skip("a measurement: make bench-browser")
	}
	h := newHarness(t, 1)
	d, err := venue.Make(venue.Options{Kind: venue.Stadium, Seats: 60_000, Seed: 7})
	h.ok(err)
	h.opening("opening", func(s *client.Settings) {
		_, err := h.PutChart(h.ctx(), "stadium", client.Drawing(d.Canonical()))
		h.ok(err)
		s.Chart, s.Prices = "stadium", nil
	})
	nothing := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, "<!doctype html><title>Empty</title>")
	}))
	t.Cleanup(nothing.Close)
	b := newBrowser(h).tab(firstPaint)
	b.do(chromedp.EmulateViewport(390, 844, chromedp.EmulateScale(2), chromedp.EmulateMobile, chromedp.EmulateTouch),
		slowed(slowdown))
	var empty, stadium, first, busy []float64
	for range *rounds {
		b.do(chromedp.Navigate(nothing.URL))
		empty = append(empty, b.measure("fps", motion))
		b.do(chromedp.Navigate(b.urls[0] + "/map/opening"))
		first = append(first, b.measure("first", `""`))
		before := b.busy()
		stadium = append(stadium, b.measure("fps", motion))
		busy = append(busy, 1000*(b.busy()-before)/b.measure("counted", `""`))
	}
	part := median(stadium) / median(empty)
	t.Logf("60,000 seats, processor slowed %d times, medians of %d: %.1f frames/s, an empty page %.1f: %.2f of it; "+
		"first painted after %.0f ms; the page's thread works %.1f ms a frame",
		slowdown, *rounds, median(stadium), median(empty), part, median(first), median(busy))
	t.Logf("frames/s %.1f, empty %.1f, first %.0f", stadium, empty, first)
	if part < minFPS {
		t.Errorf("want %.1f at least", minFPS)
	}
}

func slowed(times float64) chromedp.Action[chromedp.Void] {
	return chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := cdp.Call(ctx, t, emulation.SetCPUThrottlingRate, emulation.SetCPUThrottlingRateParams{Rate: times})
		return err
	})
}

// busy returns how many seconds the page's thread has worked, regardless of other load.
func (b *browser) busy() float64 {
	b.t.Helper()
	_, err := chromedp.Call(b.ctx, performance.Enable, performance.EnableParams{TimeDomain: performance.EnableTimeDomainThreadTicks})
	b.ok(err)
	all, err := chromedp.Call(b.ctx, performance.GetMetrics, cdp.Empty{})
	b.ok(err)
	i := slices.IndexFunc(all.Metrics, func(m *performance.Metric) bool { return m.Name == "TaskDuration" })
	return all.Metrics[i].Value
}

// measure runs a script and waits for the number that it leaves in the window.
func (b *browser) measure(name, script string) (n float64) {
	b.t.Helper()
	b.eval(script)
	b.until("a measurement", func() (done bool) {
		var err error
		n, err = strconv.ParseFloat(b.eval(`String(window.`+name+`)`), 64)
		return err == nil
	})
	return n
}

func median(numbers []float64) float64 {
	sorted := slices.Sorted(slices.Values(numbers))
	return sorted[len(sorted)/2]
}
