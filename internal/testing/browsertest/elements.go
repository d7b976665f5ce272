package browsertest

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/dom"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"
)

// The steps in this file replace chromedp's steps with selectors. Those use node IDs, which Chromium drops while a page
// loads, and then fail with "Could not find node with given id".

// Click clicks with the mouse on the first element that a CSS selector matches, once it is visible.
func Click(selector string) chromedp.Action[chromedp.Void] {
	return chromedp.Func(func(ctx context.Context, tab *chromedp.Target) error {
		middle, err := onElement[[2]float64](ctx, tab, selector, `e => {
			e.scrollIntoViewIfNeeded();
			const box = e.getClientRects()[0], x = box.x + box.width / 2, y = box.y + box.height / 2;
			if (!e.contains(document.elementFromPoint(x, y))) {
				e.scrollIntoView({block: "center"});
				throw new Error("another element covers it");
			}
			return [x - visualViewport.offsetLeft, y - visualViewport.offsetTop];
		}`)
		if err != nil {
			return err
		}
		return chromedp.Do(ctx, chromedp.MouseClickXY(middle[0], middle[1]))
	})
}

// Type presses keys in the first element that a CSS selector matches, once it is visible.
func Type(selector, keys string) chromedp.Action[chromedp.Void] {
	return chromedp.Func(func(ctx context.Context, tab *chromedp.Target) error {
		_, err := onElement[bool](ctx, tab, selector, `e => {
			e.focus();
			if (document.activeElement !== e) throw new Error("it does not take the focus");
			return true;
		}`)
		if err != nil {
			return err
		}
		return chromedp.Do(ctx, chromedp.KeyEvent(keys))
	})
}

// Upload chooses a file in the first input that a CSS selector matches, once it is visible.
func Upload(selector, file string) chromedp.Action[chromedp.Void] {
	return chromedp.Func(func(ctx context.Context, tab *chromedp.Target) error {
		if _, err := onElement[bool](ctx, tab, selector, `e => (window.fileInput = e, true)`); err != nil {
			return err
		}
		input, err := chromedp.Evaluate[*runtime.RemoteObject](`fileInput`)(ctx, tab)
		if err != nil {
			return err
		}
		_, err = cdp.Call(ctx, tab, dom.SetFileInputFiles,
			dom.SetFileInputFilesParams{Files: []string{file}, ObjectID: input.ObjectID})
		return err
	})
}

// onElement waits until the page has loaded and shows an element, and calls a JavaScript function with it, again
// and again while that throws.
func onElement[T any](ctx context.Context, tab *chromedp.Target, selector, function string) (result T, err error) {
	quoted, _ := json.Marshal(selector) // it never fails
	call := chromedp.Evaluate[[]T](fmt.Sprintf(`[document.querySelector(%s)]
		.filter(e => document.readyState === "complete" && e?.checkVisibility({visibilityProperty: true}))
		.map(%s)`, quoted, function))

	for pause := firstPause; ctx.Err() == nil; pause = min(2*pause, maxPause) {
		var results []T
		// An evaluation fails if the page is replaced meanwhile.
		results, err = call(ctx, tab)
		if err == nil && len(results) > 0 {
			return results[0], nil
		}
		time.Sleep(pause)
	}
	return result, fmt.Errorf("timed out waiting for %s (last error: %w)", selector, cmp.Or(err, ctx.Err()))
}
