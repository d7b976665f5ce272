//go:build browser

package browsertest

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
)

// recorder records a test's errors instead of failing it.
type recorder struct {
	testing.TB
	errors string
}

func (r *recorder) Errorf(format string, args ...any) { r.errors += fmt.Sprintf(format+"\n", args...) }

const (
	brokenPage = `<!doctype html><script>throw new Error("page throws")</script>
<script>throw new Error("on purpose")</script>
<script>
Promise.reject(new Error("page rejects"));
navigator.serviceWorker.register("/worker.js").then(() => navigator.serviceWorker.ready).then(({ active }) => {
	navigator.serviceWorker.onmessage = () => { window.isDone = true; };
	active.postMessage("");
});
</script>`
	brokenWorker = `Promise.reject(new Error("worker rejects"));
onmessage = ({ source }) => { setTimeout(() => source.postMessage("")); throw new Error("worker throws"); };`
)

func TestAFailedScriptFailsItsTestAndChromiumLeavesNoFile(t *testing.T) {
	temporary, err := os.MkdirTemp("", "") // the path of t.TempDir is too long for Chromium's socket
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("TMPDIR", temporary)
	site := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		text := brokenPage
		if r.URL.Path == "/worker.js" {
			w.Header().Set("Content-Type", "text/javascript")
			text = brokenWorker
		}
		_, _ = io.WriteString(w, text)
	}))
	defer site.Close()
	seen := &recorder{}
	t.Run("a broken page", func(t *testing.T) {
		seen.TB = t
		tab := Tab(seen, New(seen))
		Allow(tab, "on purpose")
		if err := chromedp.Do(tab, chromedp.Navigate(site.URL)); err != nil {
			t.Fatal(err)
		}
		Until(t, "the worker's answer", func() (bool, string) {
			isDone, err := chromedp.Run(tab, chromedp.Evaluate[bool]("!!window.isDone"))
			return isDone, fmt.Sprint(err)
		})
	})
	for text, want := range map[string]bool{
		"page throws": true, "page rejects": true, "worker throws": true, "worker rejects": true, "on purpose": false,
	} {
		if strings.Contains(seen.errors, text) != want {
			t.Errorf("%q is reported: %t, want %t. The errors are:\n%s", text, !want, want, seen.errors)
		}
	}
	if err := os.Remove(temporary); err != nil {
		t.Errorf("Chromium has left files behind: %v", err)
	}
}
