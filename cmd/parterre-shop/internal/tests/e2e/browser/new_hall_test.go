//go:build browser

package browser

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/internal/testing/browsertest"
)

// A planner brings a PDF, learns what to do with it, and makes one plan with the form and another with the editor.
func TestBrowserAPlanOnPaperBecomesASeatingPlan(t *testing.T) {
	s := e2e.Open(t)
	file := filepath.Join(t.TempDir(), "plan.pdf")
	e2e.Succeeds(t, os.WriteFile(file, []byte("%PDF-1.7"), 0o600))
	b := &phoneBrowser{newPhone(t), s.Shop}
	b.signIn("/staff/new-event", s.Key(t, "olga", "planner"))
	b.Fill("Name", "Gala")
	b.Fill("Ticket price", "80")
	b.Press("Another seating plan")
	b.do(browsertest.Upload("[name=drawing]", file))
	b.Press("Put on sale")
	b.until(`document.body.textContent.includes("a document (PDF)")`)
	b.looksAt("plan-refused")
	b.Fill("Rows", "14")
	b.Fill("Seats in a row", "28")
	b.Fill("Aisles after seat", "7, 21")
	b.Press("Put on sale")
	b.until(`document.querySelector("[role=status]")`)

	b.do(chromedp.EmulateViewport(1280, 800))
	b.Open("/staff/events/gala/hall/editor/")
	b.until(`globalThis.editor?.order?.length === 392`)
	b.eval(`editor.pick(editor.order.filter(seat => seat.key <= 7)), ""`)
	b.click("#mirror")
	b.until(`!editor.asking && editor.order.length === 490 && !document.querySelector("#check.wrong")`)
	b.check("plan-copied")
	b.click("#save")
	b.until(`document.body.textContent.includes("The drawing is saved")`)
}
