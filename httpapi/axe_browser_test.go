//go:build browser

package httpapi

import (
	"context"
	"path/filepath"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"github.com/parterre/parterre/internal/testing/browsertest"
)

// passesAxe checks the current page with axe-core, which `make test-browser` fetches.
func (b *browser) passesAxe(what string) {
	b.t.Helper()
	if got := browsertest.Axe(b.t, b.ctx, ".."); got != "" {
		b.t.Errorf("%s:\n%s", what, got)
	}
}

func dark() chromedp.Action[chromedp.Void] {
	return chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := cdp.Call(ctx, t, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
			Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: "dark"}},
		})
		return err
	})
}

func TestBrowserAxeFindsNothing(t *testing.T) {
	h := newHarness(t, 1)
	h.opening("opening")
	b := newBrowser(h)
	desktop, phone := chromedp.EmulateViewport(1280, 800), chromedp.EmulateViewport(390, 844, chromedp.EmulateMobile)
	for name, size := range map[string]chromedp.Action[chromedp.Void]{"desktop": desktop, "phone": phone} {
		t.Run(name, func(t *testing.T) {
			p := b.during(t).showMap("opening", "", size)
			p.passesAxe("the map")
			p.do(dark())
			p.passesAxe("the map in the dark")
			p.press("Seats as a list")
			p.passesAxe("the list")
			p.press("3")
			p.passesAxe("a chosen seat")
			p.press("Reserve")
			p.has("A-1-3 held")
			p.passesAxe("a held seat")
			p.press("Change")
			p.has("A-1-3")
		})
	}
	t.Run("editor", func(t *testing.T) {
		d := b.during(t).edit(filepath.Join(t.TempDir(), "hall.json"))
		d.passesAxe("the editor")
		d.drag("rows", [2]float64{-475, 150}, [2]float64{475, 900})
		d.passesAxe("picked rows")
		d.do(dark())
		d.passesAxe("picked rows in the dark")
	})
}
