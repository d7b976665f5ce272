//go:build browser

package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/parterre/parterre/internal/browsertest"
)

// A planner brings a PDF, learns what to do with it, and makes one plan with the form and another with the editor.
func TestBrowserAPlanOnPaperBecomesASeatingPlan(t *testing.T) {
	s := open(t)
	file := filepath.Join(t.TempDir(), "plan.pdf")
	succeeds(t, os.WriteFile(file, []byte("%PDF-1.7"), 0o600))
	b := &phoneBrowser{newPhone(t), s.shop}
	b.signIn("/staff/new-event", s.key(t, "olga", "planner"))
	b.fill("Name", "Gala")
	b.fill("Ticket price", "80")
	b.press("Another seating plan")
	b.do(browsertest.Upload("[name=drawing]", file))
	b.press("Put on sale")
	b.until(`document.body.textContent.includes("a document (PDF)")`)
	b.looksAt("plan-refused")
	b.fill("Rows", "14")
	b.fill("Seats in a row", "28")
	b.fill("Aisles after seat", "7, 21")
	b.press("Put on sale")
	b.until(`document.querySelector("[role=status]")`)

	b.do(chromedp.EmulateViewport(1280, 800))
	b.open("/staff/events/gala/hall/editor/")
	b.until(`globalThis.editor?.order?.length === 392`)
	b.eval(`editor.pick(editor.order.filter(seat => seat.key <= 7)), ""`)
	b.click("#mirror")
	b.until(`!editor.asking && editor.order.length === 490 && !document.querySelector("#check.wrong")`)
	b.check("plan-copied")
	b.click("#save")
	b.until(`document.body.textContent.includes("The drawing is saved")`)
}
