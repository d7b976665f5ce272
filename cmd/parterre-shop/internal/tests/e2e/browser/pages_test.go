//go:build browser

package browser

import (
	"context"
	"flag"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/chromedp"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

// show opens an address that another browser has come to.
func (p *phone) show(name, address string) {
	p.t.Helper()
	p.do(chromedp.Navigate(address))
	p.check(name)
}

// This test covers the pages that TestBrowserFromTheMapToTheTicket does not reach.
func TestBrowserAxeFindsNothingOnTheOtherPages(t *testing.T) {
	s := e2e.Open(t)
	p := newPhone(t)
	event := s.Shop + "/e/" + shoptest.Event
	ben := e2e.NewBuyer(t).Choose(s, "2")
	p.show("correct", ben.At.String()+"?note=mail")
	order := ben.At.String()
	ben.Send("checkout", e2e.Who("ben"))
	p.show("pay", order)
	ben.Send("card", url.Values{"card": {fakestripe.Good}}).Sees("Your tickets")

	carl := e2e.NewBuyer(t).Choose(s, "2")
	cart := carl.At.String()
	carl.Send("leave", url.Values{})
	p.show("failed", cart)
	p.show("error", s.Shop+"/e/unknown")
	p.do(chromedp.Navigate(event))
	p.until(`document.getElementById("choice").hidden`)
	p.eval(`document.getElementById("choice").hidden = false, ""`)
	p.check("form")

	p.show("orders", s.Shop+"/orders")
	e2e.NewBuyer(t).Get(s.Shop+"/orders").Send("mail", e2e.Who("ben"))
	p.show("listed", regexp.MustCompile(`http\S+/orders/\S+`).FindString(s.Mail(t, "ben@buyer.test", "Your orders").Text))
	p.do(chromedp.Navigate(order))
	p.eval(`for (const d of document.querySelectorAll("details")) d.open = true;
		document.querySelector("form[action$=pass] input").click(), ""`)
	p.check("details")
	p.click(`form[action$=pass] button`)
	p.until(`document.querySelector("#pass-link")`)
	p.check("offer")
	p.show("take", p.eval(`document.querySelector("#pass-link").textContent`))
	ben.Send("Return for a refund", url.Values{"ticket": ben.Tickets()}).Sees("no longer has any valid tickets")
	p.show("returned", order)
}

var rounds = flag.Int("rounds", 0, "measure so often when pages show something; make bench-browser")

// TestFirstPaint measures how much later the example's pages first paint than an empty page, on a phone that opens the
// shop for the first time. It needs an idle machine.
func TestFirstPaint(t *testing.T) {
	if *rounds == 0 {
		t.Skip("a measurement: make bench-browser")
	}
	const slowdown = 4 // a phone's processor, as Chromium's own tools take it
	s := openExample(t)
	nothing := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = fmt.Fprint(w, "<!doctype html><title>Empty</title>.")
	}))
	t.Cleanup(nothing.Close)
	p, pages := newPhone(t), buyersPages(t, s)
	p.do(phoneScreen(844, 2))
	(&phoneBrowser{p, s.Shop}).signIn("/staff/", s.Key(t, "olga", "box_office", "planner", "gate"))
	pages = append(pages, [][2]string{
		{"staff", "/staff/"},
		{"overview", "/staff/events/mozart:cosi"},
		{"sell", "/staff/events/mozart:cosi/sell"},
		{"gate", "/staff/gate/mozart:cosi"},
	}...)
	p.do(chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := cdp.Call(ctx, t, emulation.SetCPUThrottlingRate, emulation.SetCPUThrottlingRateParams{Rate: slowdown})
		return err
	}))
	times := map[string][]float64{}
	for range *rounds {
		times[""] = append(times[""], p.firstPaint(nothing.URL))
		for _, page := range pages {
			times[page[0]] = append(times[page[0]], p.firstPaint(s.Shop+page[1]))
		}
	}
	empty := median(times[""])
	for _, page := range pages {
		measured := times[page[0]]
		t.Logf("%s: %.0f ms after an empty page's %.0f ms, processor slowed %d times, medians of %d: %.0f",
			page[0], median(measured)-empty, empty, slowdown, *rounds, measured)
	}
}

// firstPaint returns after how many milliseconds a page shows something, with nothing of it in the browser's cache.
func (p *phone) firstPaint(address string) (ms float64) {
	p.t.Helper()
	p.do(chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := cdp.Call(ctx, t, network.ClearBrowserCache, cdp.Empty{})
		return err
	}), chromedp.Navigate(address))
	const paint = `performance.getEntriesByName("first-contentful-paint")[0]`
	p.until(paint)
	if _, err := fmt.Sscan(p.eval(`String(`+paint+`.startTime)`), &ms); err != nil {
		p.t.Fatal(err)
	}
	return ms
}

func median(numbers []float64) float64 {
	sorted := slices.Sorted(slices.Values(numbers))
	return sorted[len(sorted)/2]
}
