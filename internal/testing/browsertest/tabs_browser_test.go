//go:build browser

package browsertest

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/chromedp/chromedp"
)

const formPage = `<!doctype html><input><script>
const state = () => [document.visibilityState, document.hasFocus(), document.querySelector(":focus")?.tagName,
	document.cookie, localStorage.name].join();
function enter(name) {
	document.cookie = localStorage.name = name;
	document.querySelector("input").focus();
	return state();
}
</script>`

func TestTestsThatShareChromiumKeepTheirFocusAndStorage(t *testing.T) {
	site := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, formPage)
	}))
	defer site.Close()

	check := func(tab context.Context, expression, want string) {
		t.Helper()
		if got, err := Run(tab, chromedp.Evaluate[string](expression)); err != nil || got != want {
			t.Errorf("%s is %q, want %q: %v", expression, got, want, err)
		}
	}
	enter := func(name string) context.Context {
		tab := New(t)
		if err := Do(tab, chromedp.Navigate(site.URL)); err != nil {
			t.Fatal(err)
		}
		check(tab, `enter("`+name+`")`, "visible,true,INPUT,"+name+","+name)
		return tab
	}

	first := enter("anna")
	enter("ben")
	check(first, "state()", "visible,true,INPUT,anna,anna")
}
