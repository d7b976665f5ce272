package browsertest

import (
	"context"
	"flag"
	"os"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
)

// AllLooks makes the tests repeat themselves at every size and in both colour schemes, and leaves animations on.
var AllLooks = flag.Bool("all-looks", false, "test every size and colour scheme, with animations; make browser-long")

// PhoneScale returns the pixels per point of a phone. Real phones have at least two, which is four times the drawing.
func PhoneScale() float64 {
	if *AllLooks || os.Getenv("SHOTS") != "" {
		return 2
	}
	return 1
}

// Animated turns a tab's animations on, until its media features are set again. Otherwise pages are asked for reduced
// motion: the waiting room's animation alone takes a fifth of a core.
func Animated() chromedp.Action[chromedp.Void] {
	return chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := cdp.Call(ctx, t, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
			Features: []*emulation.MediaFeature{{Name: "prefers-reduced-motion", Value: "no-preference"}},
		})
		return err
	})
}
