//go:build browser

package browser

import (
	"bytes"
	"fmt"
	"image"
	"image/color"
	"image/jpeg"
	"net/http"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"

	"github.com/chromedp/chromedp"
	qr "github.com/piglig/go-qr"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/browsertest"
)

// film shows a code to the camera.
func film(t *testing.T, code string) (path string) {
	t.Helper()
	q, err := qr.EncodeText(code, qr.Medium)
	if err != nil {
		t.Fatal(err)
	}
	const width, height, module, left, top = 640, 480, 8, 150, 70
	frame := image.NewGray(image.Rect(0, 0, width, height))
	for y := range height {
		for x := range width {
			column, row := (x-left)/module, (y-top)/module
			isDark := x >= left && y >= top && column < q.Size() && row < q.Size() && q.Module(column, row)
			if !isDark {
				frame.SetGray(x, y, color.Gray{Y: 230})
			}
		}
	}
	var text bytes.Buffer
	if err := jpeg.Encode(&text, frame, nil); err != nil {
		t.Fatal(err)
	}
	path = filepath.Join(t.TempDir(), "ticket.mjpeg")
	if err := os.WriteFile(path, bytes.Repeat(text.Bytes(), 5), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// shows scans a code without the camera, and waits for the answer.
func (b *phoneBrowser) shows(code, word string) {
	b.t.Helper()
	b.Fill("Code", code)
	b.eval(`document.querySelector("#answer strong").textContent = "", document.forms.scan.requestSubmit(), ""`)
	b.until(fmt.Sprintf(`document.querySelector("#answer strong").textContent.startsWith(%q)`, word))
}

// A phone reads a ticket with its camera, loses the connection, is opened again, and goes on.
func TestBrowserAtTheGate(t *testing.T) {
	s := e2e.Open(t)
	signer := s.OpenBooks(t).TicketSigner
	_, tickets := s.SellSeats(t, 4)
	codeOf := func(i int) string { return ticket.Code(signer, shoptest.Event, tickets[i]) }
	s.NewSteward(t, "stella").Sees("of 4 are in")
	var isCut atomic.Bool // the connection to the shop
	address := e2e.Proxy(t, s.Shop, func(http.ResponseWriter, *http.Request) bool {
		if isCut.Load() {
			panic(http.ErrAbortHandler)
		}
		return false
	})
	b := &phoneBrowser{phoneIn(t, browsertest.Alone(t, chromedp.Flag("use-fake-device-for-media-stream", true),
		chromedp.Flag("use-fake-ui-for-media-stream", true),
		chromedp.Flag("use-file-for-fake-video-capture", film(t, codeOf(0))))), address}
	b.signIn(e2e.GatePath, s.Key(t, "gustav", "gate"))
	b.until(`document.getElementById("state").textContent.includes("The list has 4 tickets")`)
	b.Fill("Gate", "N2")
	b.click("#camera")
	b.until(`document.querySelector("#answer strong").textContent === "Come in"`)
	b.check("organiser-gate")
	b.shows(codeOf(3), "Come in")
	b.click(`button[name=out]`)
	b.until(`document.querySelector("#answer strong").textContent === "Checked out"`)

	isCut.Store(true)
	b.usesSavedPages(true)
	b.Open(e2e.GatePath)
	b.reads("No connection")
	b.reads("The list has")
	if _, err := s.Core.CheckIn(t.Context(), shoptest.Event, tickets[2], client.Scan{Gate: "S1"}); err != nil {
		t.Fatal(err)
	}
	b.shows(codeOf(0), "Already in")
	b.shows(codeOf(1), "Come in")
	b.shows(codeOf(1), "Already in")
	b.shows(codeOf(2), "Come in")
	b.shows(codeOf(3), "Come in") // again
	b.shows(codeOf(3), "Already in")
	b.shows(ticket.Code(signer, shoptest.Parking, tickets[3]), "Other event")
	b.shows("X"+codeOf(3)[1:], "Not a real ticket")

	isCut.Store(false)
	b.usesSavedPages(false)
	b.until(`document.getElementById("conflicts").textContent.includes("at gate S1")`)
	b.until(`document.getElementById("state").textContent.startsWith("Connected")`)
	b.check("organiser-gate-conflict")
	let, err := s.Core.Ticket(t.Context(), shoptest.Event, tickets[1])
	if err != nil || let.State != "inside" || let.Gate != "N2" {
		t.Errorf("%+v %v", let, err)
	}
	b.Open(e2e.GatePath + "/tickets")
	b.check("organiser-gate-tickets")
}

func TestBrowserTheGateMissesANameAlsoOffline(t *testing.T) {
	a := e2e.OpenAsking(t)
	anna := a.BuysCosi(t, "en", "Anna Muster", "anna", "SC-F-1", "SC-F-2", "SC-F-3").Sees("Allergies")
	tickets := anna.Tickets()
	anna.Answers(a.Field(t, tickets[2], 0), "Carl Roth")
	a.AwaitCopy(t, e2e.Cosi)
	var isCut atomic.Bool
	b := &phoneBrowser{newPhone(t), e2e.Proxy(t, a.Shop, func(http.ResponseWriter, *http.Request) bool {
		if isCut.Load() {
			panic(http.ErrAbortHandler)
		}
		return false
	})}
	b.signIn(e2e.CosiGate, a.Key(t, "gustav", "gate"))
	b.until(`document.getElementById("state").textContent.includes("The list has")`)
	for i, name := range []string{"online", "offline"} {
		b.shows(tickets[i], "Only a number")
		b.shows(tickets[i], "Only a number") // it is not checked in
		b.check("gate-number-" + name)
		b.click("#let-in")
		b.until(`document.querySelector("#answer strong").textContent === "Details missing"`)
		b.until(`!document.getElementById("let-in").checkVisibility()`)
		b.until(`document.querySelector(".answer.warn .missing").textContent === "Missing: Name on the ticket"`)
		b.check("gate-missing-" + name)
		b.shows(tickets[i], "Already in")
		b.until(`!document.querySelector(".missing").textContent`)
		isCut.Store(true)
	}
	b.shows(ticket.Code(a.OpenBooks(t).TicketSigner, e2e.Cosi, tickets[2]), "Come in")
	b.reads("No connection")
}
