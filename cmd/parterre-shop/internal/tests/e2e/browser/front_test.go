//go:build browser

package browser

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os/exec"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

// frontedShop is a shop behind a proxy that can fall silent, and can take newer features from its pages. An exception in
// a page fails the test.
type frontedShop struct {
	*e2e.Street
	t        *testing.T
	url      string
	hostPage string // a page of another origin that embeds the shop
	removal  string // the script that removes newer features; "" = they stay
	isSilent atomic.Bool
}

const (
	firstScript = `<script src="/first.js"></script>`

	// reportErrors leaves out a notice that browsers send as an error although nothing was thrown.
	reportErrors = `
	addEventListener("error", e => e.message.startsWith("ResizeObserver loop") ||
		navigator.sendBeacon("/thrown", e.filename + ":" + e.lineno + ": " + e.message));
	addEventListener("unhandledrejection", e => navigator.sendBeacon("/thrown", e.reason + " " + e.reason?.stack));`
)

// newerWords matches the names in styles and pages that iOS 15.0 does not know. The proxy misspells them.
var newerWords = regexp.MustCompile(`(?:light-dark|color-mix|oklch|:has|:focus-visible|:modal|::backdrop|@container|` +
	`@layer|container-type|text-wrap|accent-color|: anywhere|overflow: clip|contain: size|\d[dsl]vh|popover|\bdialog)\b`)

func openFrontedShop(t *testing.T, isOld bool) *frontedShop {
	node := shoptest.StartNode(t)
	f := &frontedShop{t: t}
	if isOld {
		script, err := exec.Command("node", e2e.InRepository("tools/js/oldest/remove-newer.mjs")).CombinedOutput()
		if err != nil {
			t.Fatalf("%v (make test-browser installs its packages): %s", err, script)
		}
		f.removal = string(script)
	}
	front, host := httptest.NewUnstartedServer(f), httptest.NewUnstartedServer(f)
	f.url = "http://" + front.Listener.Addr().String()
	origin := "http://" + host.Listener.Addr().String()
	f.hostPage = origin + "/host"
	f.Street = e2e.OpenAt(t, node, func(c *app.Config) { c.URL, c.EmbedIn = f.url, []string{origin} })
	for _, server := range []*httptest.Server{front, host} {
		server.Start()
		t.Cleanup(func() {
			server.CloseClientConnections()
			server.Close()
		})
	}
	return f
}

func (f *frontedShop) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch {
	case r.URL.Path == "/thrown":
		text, _ := io.ReadAll(r.Body)
		f.t.Errorf("a script has failed: %s", text)
	case r.URL.Path == "/first.js":
		w.Header().Set("Content-Type", "text/javascript")
		_, _ = fmt.Fprint(w, reportErrors, f.removal)
	case r.URL.Path == "/host":
		_, _ = fmt.Fprintf(w, `<!doctype html><html lang="en">%s<body><script src="%s/embed.js" data-show="%s"></script>`,
			firstScript, f.url, shoptest.Event)
	case f.isSilent.Load():
		staySilent(r, &f.isSilent)
	default:
		(&httputil.ReverseProxy{Rewrite: f.direct, ModifyResponse: f.change, ErrorHandler: cutOff}).ServeHTTP(w, r)
	}
}

func cutOff(http.ResponseWriter, *http.Request, error) { panic(http.ErrAbortHandler) }

func (f *frontedShop) direct(r *httputil.ProxyRequest) {
	r.SetURL(&url.URL{Scheme: "http", Host: strings.TrimPrefix(f.Shop, "http://")})
	r.Out.Host = r.In.Host
	r.Out.Header.Del("Accept-Encoding")
}

// change adds the first script to a page, and misspells the newer words.
func (f *frontedShop) change(answer *http.Response) error {
	media, _, _ := strings.Cut(answer.Header.Get("Content-Type"), ";")
	if media != "text/html" && media != "text/css" && media != "text/javascript" {
		return nil
	}

	defer answer.Body.Close()
	body, err := io.ReadAll(answer.Body)
	if err != nil {
		return err
	}

	text := string(body)
	if media == "text/html" {
		text = strings.Replace(text, "</title>", "</title>"+firstScript, 1)
	}
	if f.removal != "" {
		text = newerWords.ReplaceAllString(text, "${0}x")
	}

	answer.Body = io.NopCloser(strings.NewReader(text))
	answer.Header.Del("Content-Length")
	return nil
}
