//go:build browser

package browser

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/internal/testing/browsertest"
)

// asStaffAtBothWidths runs a test at both widths, with touch, for a user who has signed in at a page.
func asStaffAtBothWidths(t *testing.T, s *e2e.Street, path string, test func(b *phoneBrowser, width int64)) {
	b := &phoneBrowser{newPhone(t), s.Shop}
	b.signIn(path, s.Key(t, "olga", "box_office", "planner"))
	for _, width := range []int64{390, 1280} {
		b.do(chromedp.EmulateViewport(width, 844, chromedp.EmulateTouch))
		b.Open(path)
		test(b, width)
	}
}

// tapWithoutScript taps a place of the window while scripts are off, and waits for the note on the next page.
func (b *phoneBrowser) tapWithoutScript(x, y float64) {
	b.t.Helper()
	b.do(chromedp.Func(func(ctx context.Context, t *chromedp.Target) (err error) {
		_, err = cdp.Call(ctx, t, emulation.SetScriptExecutionDisabled,
			emulation.SetScriptExecutionDisabledParams{Value: true})
		for _, touch := range []input.DispatchTouchEventParams{
			{Type: input.DispatchTouchEventTypeTouchStart, TouchPoints: []*input.TouchPoint{{X: x, Y: y}}},
			{Type: input.DispatchTouchEventTypeTouchEnd, TouchPoints: []*input.TouchPoint{}},
		} {
			if err == nil {
				_, err = cdp.Call(ctx, t, input.DispatchTouchEvent, touch)
			}
		}
		return err
	}))
	b.until(`document.querySelector("[role=status]")`)
	b.do(chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := cdp.Call(ctx, t, emulation.SetScriptExecutionDisabled, emulation.SetScriptExecutionDisabledParams{})
		return err
	}))
}

func TestBrowserATapSaysWherePeopleLook(t *testing.T) {
	s := e2e.Open(t)
	file := filepath.Join(t.TempDir(), "arena.json")
	if err := os.WriteFile(file, e2e.AsWindowsSavesIt(e2e.FieldHall), 0o600); err != nil {
		t.Fatal(err)
	}
	asStaffAtBothWidths(t, s, "/staff/new-event", func(b *phoneBrowser, width int64) {
		event := fmt.Sprint("match-", width)
		b.Fill("Name", event)
		b.Fill("Ticket price", "80.-")
		b.Press("Another seating plan")
		b.do(browsertest.Upload("[name=drawing]", file))
		b.Press("Put on sale")
		const sketch = `[...document.querySelectorAll("input[type=image]")].find(e => e.offsetParent)`
		b.until(sketch)
		b.check(fmt.Sprint("stage-", width))
		var left, top, across float64
		if _, err := fmt.Sscan(b.eval(`(r => [r.x, r.y, r.width].join(" "))(`+sketch+`.getBoundingClientRect())`),
			&left, &top, &across); err != nil {
			t.Fatal(err)
		}
		scale := across / 520 // the seats are 400 wide, with 60 around them
		b.tapWithoutScript(left+(60+300)*scale, top+(60+50)*scale)
		b.until(`document.querySelector("[role=status]").textContent.includes("About the drawing")`)
		s.LooksAt(t, event, 300, 50)
	})
}

func TestBrowserSeatsWithCommasAreSoldFromTheMap(t *testing.T) {
	s := e2e.Open(t)
	s.OpenOddHall(t)
	sold := int64(0)
	asStaffAtBothWidths(t, s, "/staff/sell?date=odd&view=plan", func(b *phoneBrowser, width int64) {
		b.awaitMap()
		b.eval(fmt.Sprintf(`seatMap().select(["Parkett, links-1-%d", "Balko\u0301n*=-א-%[1]d"]), ""`, sold+1))
		b.until(`document.querySelector("[name=places]").value.includes("א")`)
		b.Press("Add to the cart")
		b.Press("Customer")
		b.Fill("Name", "ليلى (أم سامي)")
		if b.eval(`getComputedStyle(field("Name")).unicodeBidi`) != "plaintext" {
			t.Error("a name in Arabic does not run from the right")
		}
		b.takeCash()
		b.Press("The order")
		b.until(`document.body.textContent.includes("cannot show these characters: ل ي")`)
		b.check(fmt.Sprint("letters-", width))
		sold += 2
		if s.SoldAt(t, "odd") != sold {
			t.Errorf("%d places are sold, want %d", s.SoldAt(t, "odd"), sold)
		}
	})
}
