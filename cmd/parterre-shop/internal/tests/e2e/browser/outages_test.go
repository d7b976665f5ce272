//go:build browser

package browser

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/internal/testing/browsertest"
	"github.com/parterre/parterre/internal/testing/poll"
)

const hasStyledTicket = `getComputedStyle(document.querySelector(".ticket")).display === "grid"`

// staySilent answers nothing. It cuts the connection when the silence ends.
func staySilent(r *http.Request, isSilent *atomic.Bool) {
	_, _ = io.Copy(io.Discard, r.Body) // only then does the server notice that a client leaves
	poll.ComesTrue(func() bool { return !isSilent.Load() || r.Context().Err() != nil }, poll.Limit(time.Hour))
	panic(http.ErrAbortHandler)
}

func TestBrowserTicketsAndGateOpenInEachOutage(t *testing.T) {
	t.Parallel()
	for name, isAnswered := range map[string]func(http.ResponseWriter) bool{
		"silence": func(http.ResponseWriter) bool { return false },
		"silence within an answer": func(w http.ResponseWriter) bool {
			_, _ = fmt.Fprint(w, "<!doctype html>")
			w.(http.Flusher).Flush()
			return false
		},
		"too many requests": func(w http.ResponseWriter) bool {
			w.WriteHeader(http.StatusTooManyRequests)
			return true
		},
		"a proxy without its shop": func(w http.ResponseWriter) bool {
			w.WriteHeader(http.StatusBadGateway)
			return true
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := e2e.Open(t)
			anna := e2e.NewBuyer(t).Buy(s, "anna", "1")
			var isOut atomic.Bool
			defer isOut.Store(false)
			b := &phoneBrowser{newPhone(t), e2e.Proxy(t, s.Shop, func(w http.ResponseWriter, r *http.Request) bool {
				if !isOut.Load() {
					return false
				}
				if !isAnswered(w) {
					staySilent(r, &isOut)
				}
				return true
			})}
			b.Open(anna.At.Path)
			b.reads("also works offline")
			b.signIn(e2e.GatePath, s.Key(t, "gustav", "gate"))
			b.reads("The list has")

			isOut.Store(true)
			b.usesSavedPages(true)
			b.Open(anna.At.Path)
			b.reads("saved on this device")
			b.until(hasStyledTicket)
			t.Logf("the tickets are open after %s ms", b.eval(`performance.now().toFixed()`))
			b.Open(e2e.GatePath)
			b.reads("this phone decides by its list. The list has") // a 429 is an error, and no lost connection
			b.shows(ticket.Code(s.OpenBooks(t).TicketSigner, shoptest.Event, anna.Tickets()[0]), "Come in")
			t.Logf("the gate has answered after %s ms", b.eval(`performance.now().toFixed()`))
		})
	}
}

func TestBrowserSavedTicketsEnd(t *testing.T) {
	s := e2e.Open(t)
	b := &phoneBrowser{newPhone(t), s.Shop}
	b.usesSavedPages(true)
	for name, end := range map[string]func(*e2e.Buyer){
		"returns": func(buyer *e2e.Buyer) { buyer.GiveBack(buyer.Tickets()...).Sees("We are refunding") },
		"moves": func(buyer *e2e.Buyer) {
			b.eval(`(f => (f.elements.mail.value = "new@buyer.test", f.submit(), ""))(document.querySelector(".address form"))`)
			b.until(fmt.Sprintf(`location.pathname !== %q && document.readyState === "complete"`, buyer.At.Path))
		},
	} {
		buyer := e2e.NewBuyer(t).Buy(s, name, "1")
		path := buyer.At.Path
		b.Open(path)
		b.reads("also works offline")
		end(buyer)
		poll.For(t, "the end of the saved page of a buyer who "+name, func() bool {
			b.Open(path)
			b.until(fmt.Sprintf(`(caches.match(%q, { ignoreVary: true }).then(copy => { window.kept = String(!!copy) }),
				window.kept)`, path))
			isGone, _ := browsertest.Run(b.ctx, chromedp.Evaluate[bool](`kept === "false"`)) // a busy page reloads
			return isGone
		})
	}
}

func TestBrowserAnErrorIsNoOutage(t *testing.T) {
	const fault = `window.working = AbortSignal.timeout, AbortSignal.timeout = () => { throw new TypeError("planted") }, ""`
	s := e2e.Open(t)
	_, tickets := s.SellSeats(t, 1)
	code := ticket.Code(s.OpenBooks(t).TicketSigner, shoptest.Event, tickets[0])
	b := &phoneBrowser{newPhone(t), e2e.Proxy(t, s.Shop, func(w http.ResponseWriter, r *http.Request) bool {
		isScan := strings.HasSuffix(r.URL.Path, "/scans")
		if isScan {
			w.WriteHeader(http.StatusInternalServerError)
		}
		return isScan
	})}
	browsertest.Allow(b.ctx, "planted")
	b.signIn(e2e.GatePath, s.Key(t, "otto", "box_office", "gate"))
	b.reads("The shop answers with an error")

	b.shop = s.Shop
	b.Open(e2e.GatePath)
	b.reads("Connected. The list has")
	b.eval(fault)
	b.shows(code, "Not checked")
	b.shows(code, "Not checked")
	b.eval(`AbortSignal.timeout = working, ""`)
	b.shows(code, "Come in")

	b.Open("/staff/events/" + shoptest.Event + "/sell")
	b.eval(fault)
	b.click(".key")
	b.reads("This page has failed")
	b.until(`document.getElementById("offline").hidden`)

	b.Open("/e/" + shoptest.Event)
	b.awaitMap()
	b.eval(`seatMap().cart.take = () => { throw new TypeError("planted") }, seatMap().best(1), ""`)
	b.until(`seatMap().toast.textContent.includes("Something went wrong")`)
}

func TestBrowserTheGateResumesAfterAnInterruption(t *testing.T) {
	const comeBack = `document.dispatchEvent(new Event("visibilitychange")), ""`
	s := e2e.Open(t)
	b := &phoneBrowser{phoneIn(t, browsertest.Alone(t, chromedp.Flag("use-fake-device-for-media-stream", true),
		chromedp.Flag("use-fake-ui-for-media-stream", true))), s.Shop}
	b.signIn(e2e.GatePath, s.Key(t, "gustav", "gate"))
	b.reads("The list has")
	b.eval(`window.locks = 0, navigator.wakeLock.request = async () => locks++, ""`)
	b.click("#camera")
	b.until(`locks === 1`)
	b.eval(`video.pause(), ` + comeBack)
	b.until(`locks === 2 && !video.paused`)
	b.eval(`video.srcObject.getTracks()[0].stop(), ` + comeBack)
	b.until(`locks === 3 && video.srcObject.active`)
}
