package browsertest

import (
	"context"
	"time"

	"github.com/chromedp/chromedp"
)

// Run is chromedp.Run with a time limit. Without one, a click on a missing element or a page that hangs would wait
// until the timeout of `go test`, which ends all other tests, too.
func Run[T any](tab context.Context, step chromedp.Action[T]) (T, error) {
	ctx, cancel := context.WithTimeout(tab, patience)
	defer cancel()
	return chromedp.Run(ctx, step)
}

// Do is chromedp.Do with the time limit of Run.
func Do(tab context.Context, steps ...chromedp.Action[chromedp.Void]) error {
	ctx, cancel := context.WithTimeout(tab, patience)
	defer cancel()
	return chromedp.Do(ctx, steps...)
}

// Reload reloads the page, and waits until the new page has loaded. chromedp.Reload returns too early if the old page
// still calls history.replaceState.
func Reload() chromedp.Action[chromedp.Void] {
	isNew := chromedp.Evaluate[bool](`!window.isOldPage && document.readyState === "complete"`)
	return chromedp.Func(func(ctx context.Context, tab *chromedp.Target) error {
		if _, err := chromedp.Evaluate[bool](`window.isOldPage = true`)(ctx, tab); err != nil {
			return err
		}
		_, err := chromedp.Reload()(ctx, tab)
		for ; err == nil; err = ctx.Err() {
			// An evaluation fails if the page is replaced meanwhile.
			if is, _ := isNew(ctx, tab); is {
				return nil
			}
			time.Sleep(firstPause)
		}
		return err
	})
}

// attach connects a new context to its browser or tab, and cancels the context if that takes too long. Do cannot serve
// here, since the connection lasts only as long as the context of the first step.
func attach(ctx context.Context, cancel context.CancelFunc) error {
	defer time.AfterFunc(patience, cancel).Stop()
	return chromedp.Do(ctx)
}
