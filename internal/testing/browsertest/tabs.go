package browsertest

import (
	"context"
	"errors"
	"testing"

	"github.com/chromedp/chromedp"
)

// New opens a tab in a new browser context of the shared Chromium.
func New(t testing.TB) context.Context {
	t.Helper()
	ctx := Tab(t, share(t).ctx, chromedp.WithNewBrowserContext())
	t.Cleanup(func() { checkWorkers(t, ctx) })
	return ctx
}

// Alone opens a tab in a Chromium of its own. It serves the tests that need more flags, or notifications: a browser
// context is a private window, which shows none.
func Alone(t testing.TB, flags ...chromedp.ExecAllocatorOption) context.Context {
	t.Helper()
	c, err := start(flags...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := c.end(); err != nil {
			t.Error(err)
		}
	})
	ctx := Tab(t, c.ctx)
	t.Cleanup(func() { checkWorkers(t, ctx) })
	return ctx
}

// Tab opens another tab in the browser context of a tab, and closes it when the test ends. With chromedp.WithTargetID
// it attaches to a frame instead.
func Tab(t testing.TB, beside context.Context, options ...chromedp.ContextOption) context.Context {
	t.Helper()
	thrown := &exceptions{}
	ctx, cancel := chromedp.NewContext(context.WithValue(beside, exceptionsKey{}, thrown),
		append(options, chromedp.WithListener(thrown.note))...)
	t.Cleanup(func() {
		if errors.Is(flush(ctx), context.DeadlineExceeded) {
			t.Error("the page hangs, so its exceptions cannot be read")
		}
		cancel()
		thrown.report(t)
	})
	if err := attach(ctx, cancel); err != nil {
		t.Fatal(err)
	}
	return ctx
}
