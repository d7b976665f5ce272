package browsertest

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"github.com/chromedp/chromedp"
)

const runAxe = `axe.run({ resultTypes: ["violations"] }).then(({ violations }) =>
	violations.flatMap(v => v.nodes.map(n => v.id + " " + n.target + ": " + n.failureSummary)).join("\n"))`

// Axe returns what axe-core finds in a tab's page, a line each. root is the path of the repository.
func Axe(t testing.TB, tab context.Context, root string) string {
	t.Helper()
	isLoaded, err := Run(tab, chromedp.Evaluate[bool](`"axe" in globalThis`))
	if err != nil {
		t.Fatal(err)
	}
	if !isLoaded {
		script, err := os.ReadFile(filepath.Join(root, "httpapi/seatmap/node_modules/axe-core/axe.min.js"))
		if err != nil {
			t.Fatalf("axe-core is missing (`make test-browser` fetches it): %v", err)
		}
		if err := Do(tab, chromedp.Evaluate[chromedp.Void](string(script)+";0")); err != nil {
			t.Fatal(err)
		}
	}
	found, err := Run(tab, chromedp.Evaluate[string](runAxe, chromedp.EvalAwaitPromise))
	if err != nil {
		t.Fatal(err)
	}
	return found
}
