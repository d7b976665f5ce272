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

// attach connects a new context to its browser or tab, and cancels the context if that takes too long. Do cannot serve
// here, since the connection lasts only as long as the context of the first step.
func attach(ctx context.Context, cancel context.CancelFunc) error {
	defer time.AfterFunc(patience, cancel).Stop()
	return chromedp.Do(ctx)
}
