package browsertest

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/cdproto/target"
	"github.com/chromedp/chromedp"
)

// workerPatience is how long a service worker has to answer when its test ends.
const workerPatience = 30 * time.Second

// exceptions collects the uncaught exceptions and unhandled rejections of a tab or a worker.
type exceptions struct {
	mu              sync.Mutex
	thrown, allowed []string
}

type exceptionsKey struct{}

// Allow permits the exceptions of one tab that contain a text. It serves the tests that break a page on purpose.
func Allow(tab context.Context, text string) {
	e := tab.Value(exceptionsKey{}).(*exceptions)
	e.mu.Lock()
	defer e.mu.Unlock()
	e.allowed = append(e.allowed, text)
}

func (e *exceptions) note(event any) {
	thrown, is := event.(*runtime.EventExceptionThrown)
	if !is {
		return
	}
	d := thrown.ExceptionDetails
	text := fmt.Sprintf("%s:%d: %s", d.URL, d.LineNumber+1, d.Text)
	if d.Exception != nil {
		text += " " + d.Exception.Description + string(d.Exception.Value)
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.thrown = append(e.thrown, text)
}

func (e *exceptions) report(t testing.TB) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, text := range slices.Compact(e.thrown) {
		if !slices.ContainsFunc(e.allowed, func(part string) bool { return strings.Contains(text, part) }) {
			t.Errorf("a script has failed: %s", text)
		}
	}
}

// flush waits until the exceptions so far have arrived, which precede the answer to any command. It also fails if
// the page is gone.
func flush(ctx context.Context) error {
	return Do(ctx, chromedp.Evaluate[chromedp.Void]("0"))
}

// checkWorkers reports the exceptions of the service workers in a tab's browser context. A worker repeats its earlier
// exceptions to each new listener.
func checkWorkers(t testing.TB, tab context.Context) {
	tab, cancel := context.WithTimeout(tab, patience)
	defer cancel()
	own, err := chromedp.CallBrowser(tab, target.GetTargetInfo,
		target.GetTargetInfoParams{TargetID: chromedp.FromContext(tab).Target.TargetID})
	if err != nil {
		t.Error(err)
		return
	}
	all, err := chromedp.Targets(tab)
	if err != nil {
		t.Error(err)
	}
	for _, info := range all {
		if info.Type != "service_worker" || info.BrowserContextID != own.TargetInfo.BrowserContextID {
			continue
		}
		thrown := &exceptions{}
		ctx, cancel := chromedp.NewContext(tab, chromedp.WithTargetID(info.TargetID), chromedp.WithDetachOnCancel(),
			chromedp.WithListener(thrown.note))
		limited, stop := context.WithTimeout(ctx, workerPatience)
		_ = flush(limited) // the worker may have stopped
		stop()
		cancel()
		thrown.report(t)
	}
}
