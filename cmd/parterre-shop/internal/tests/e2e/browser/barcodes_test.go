//go:build browser

package browser

import (
	"crypto/ed25519"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/barcodes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/internal/testing/browsertest"
)

func TestBrowserOldBarcodesOpenTheDoorOffline(t *testing.T) {
	const card, refunded = "abo/Zy-17", "https://old.test/t?id=aB_9"
	exported := ticket.Code(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)), "night-0", strings.Repeat("1", 26)+"-1")
	h := e2e.OpenHouse(t, func(*app.Config) {})
	var isCut atomic.Bool
	address := e2e.Proxy(t, h.Shop, func(http.ResponseWriter, *http.Request) bool {
		if isCut.Load() {
			panic(http.ErrAbortHandler)
		}
		return false
	})
	b := &phoneBrowser{phoneIn(t, browsertest.Alone(t, chromedp.Flag("use-fake-device-for-media-stream", true),
		chromedp.Flag("use-fake-ui-for-media-stream", true),
		chromedp.Flag("use-file-for-fake-video-capture", film(t, card)))), address}
	b.signIn(e2e.GatePath, h.Key(t, "gustav", "gate"))
	for night, scanned := range []string{"ABO/zY-17", "abo-Yzß17", "qbo!Wy)&è"} { // Caps Lock, German, French
		event := fmt.Sprint("night-", night)
		names := sellWithBarcodes(t, h, event, card, exported, "0123456789012", refunded)
		order, _, _ := strings.Cut(names[0], "-")
		_, err := h.Core.CancelTickets(t.Context(), event, order, names[3:])
		e2e.Succeeds(t, err)
		h.AwaitCopy(t, event)
		b.Open("/staff/gate/" + event)
		b.until(`document.getElementById("state").textContent.includes("The list has 3 tickets")`)

		isCut.Store(true)
		b.usesSavedPages(true)
		b.Open("/staff/gate/" + event)
		b.reads("No connection")
		b.click("#camera")
		b.until(`document.querySelector("#answer strong").textContent === "Come in"`)
		b.shows(scanned, "Already in")
		b.shows(ticket.Code(h.DB.TicketSigner, event, names[0]), "Already in")
		b.shows(e2e.OnAGermanKeyboard(exported), "Come in")
		b.shows("]E0123456789012", "Come in")
		b.shows(refunded, "Returned")
		b.shows("0123456789013", "No ticket of this event")

		isCut.Store(false)
		b.usesSavedPages(false)
		b.Open("/staff/gate/" + event)
		b.until(`/^Connected(?!.*wait)/.test(document.getElementById("state").textContent)`)
		for _, name := range names[:3] {
			if let, err := h.Core.Ticket(t.Context(), event, name); err != nil || let.State != "inside" {
				t.Errorf("%+v %v", let, err)
			}
		}
	}
}

// sellWithBarcodes creates an event, sells a ticket for each barcode, and returns the tickets' names.
func sellWithBarcodes(t *testing.T, h *e2e.House, event string, codes ...string) []string {
	t.Helper()
	h.PutEvent(t, event, nil)
	names := h.Cart(e2e.NewBuyer(t), event, "adult", fmt.Sprint(len(codes))).Pay("anna").Tickets()
	for i, code := range codes {
		brought := barcodes.Ticket{Event: event, Name: names[i], Codes: []string{code}}
		_, err := barcodes.Table{Store: h.DB}.Bring(t.Context(), brought)
		e2e.Succeeds(t, err)
	}
	return names
}
