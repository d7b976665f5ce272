package browsertest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/chromedp/chromedp"
)

// programs begins with Chrome, because Ubuntu permits the sandbox only to Chrome and to its own snap of Chromium.
var programs = []string{"google-chrome", "chromium", "chromium-browser"}

// unused lists the features that ask a server, or prepare pages of the browser's own for every window.
var unused = []string{
	"AutofillServerCommunication", "MediaRouter", "NetworkTimeServiceQuerying", "OptimizationHints", "Translate",
	"InitialWebUI", "PreloadTopChromeWebUI", "SpareRendererForSitePerProcess", "WebUIOmniboxAimPopup",
	"WebUIOmniboxFullPopup", "WebUIOmniboxPopup", "WebUIReloadButton",
}

var flags = []chromedp.ExecAllocatorOption{
	chromedp.Headless, chromedp.NoFirstRun,
	chromedp.Flag("disable-background-networking", true),
	chromedp.Flag("disable-component-update", true),
	chromedp.Flag("disable-component-extensions-with-background-pages", true),
	chromedp.Flag("disable-default-apps", true),
	chromedp.Flag("disable-extensions", true),
	chromedp.Flag("disable-features", strings.Join(unused, ",")),
	chromedp.Flag("disable-field-trial-config", true),
	chromedp.Flag("disable-sync", true),
	chromedp.Flag("no-proxy-server", true),
	chromedp.Flag("host-resolver-rules", "MAP * ~NOTFOUND, EXCLUDE localhost, EXCLUDE 127.0.0.1"),
	chromedp.Flag("password-store", "basic"),
	chromedp.Flag("force-color-profile", "srgb"),
	// Without a graphics card, drawing directly costs much less than emulating a card.
	chromedp.Flag("disable-gpu", true),
	chromedp.Flag("disable-software-rasterizer", true),
}

// chromium is a running browser.
type chromium struct {
	ctx context.Context // of its first tab
	end func() error
}

// start starts Chromium. As root it runs without its sandbox: chromedp adds that flag.
func start(more ...chromedp.ExecAllocatorOption) (*chromium, error) {
	i := slices.IndexFunc(programs, func(name string) bool { _, err := exec.LookPath(name); return err == nil })
	if i < 0 {
		return nil, errors.New("no Chromium in PATH (Debian: apt install chromium)")
	}
	dir, err := os.MkdirTemp("", "browser") // a short path, since Chromium has a socket below it
	if err != nil {
		return nil, err
	}
	fonts, err := writeFontConfig(dir)
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	allocator, stop := chromedp.NewExecAllocator(context.Background(), slices.Concat(flags, more,
		[]chromedp.ExecAllocatorOption{
			chromedp.ExecPath(programs[i]),
			chromedp.Flag("force-prefers-reduced-motion", !*AllLooks),
			chromedp.Env("TMPDIR="+dir, "XDG_CONFIG_HOME="+dir, "XDG_CACHE_HOME="+dir, "XDG_DATA_HOME="+dir,
				"FONTCONFIG_FILE="+fonts),
		})...)
	ctx, cancel := chromedp.NewContext(allocator)
	c := &chromium{ctx, func() error {
		cancel()
		stop()
		return os.RemoveAll(dir)
	}}
	if err := attach(ctx, stop); err != nil {
		return nil, errors.Join(fmt.Errorf("starting %s: %w", programs[i], err), c.end())
	}
	return c, nil
}

// shared is the Chromium of all tests that run now.
var shared struct {
	sync.Mutex
	*chromium
	users int
}

// share returns the shared Chromium, and keeps it running until the test ends.
func share(t testing.TB) *chromium {
	t.Helper()
	shared.Lock()
	defer shared.Unlock()
	if shared.users == 0 {
		c, err := start()
		if err != nil {
			t.Fatal(err)
		}
		shared.chromium = c
	}
	shared.users++
	t.Cleanup(func() {
		shared.Lock()
		defer shared.Unlock()
		shared.users--
		if shared.users == 0 {
			if err := shared.end(); err != nil {
				t.Error(err)
			}
		}
	})
	return shared.chromium
}
