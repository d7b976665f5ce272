package storefront

import (
	"net/http"
	"slices"
	"strings"
)

// sharedPages are the templates that differ between visitors only by address, language and cookies.
var sharedPages = []string{"home", "show", "ballot", "legal"}

// sharePage lets proxies cache a page for some seconds if all visitors without cookies get the same page. Browsers
// ask each time. The field instead has the link to an order, whose code changes what a page offers.
func (v *visit) sharePage(name string) {
	h := v.w.Header()
	isPersonal := hasCookies(v.r) || h.Get("Set-Cookie") != "" || v.r.FormValue("instead") != ""
	if slices.Contains(sharedPages, name) && !isPersonal && v.r.Method != http.MethodPost {
		h.Set("Cache-Control", "public, max-age=0, s-maxage=5")
		h.Add("Vary", "Accept-Language, Cookie")
	}
}

func hasCookies(r *http.Request) bool { return len(r.Header["Cookie"]) > 0 }

// shareImmutable lets proxies cache a hall's layout, too, if its address has the right hash. Nodes allow that to
// browsers only, but the shop shows the hall to every visitor who can learn the hash.
func shareImmutable(answer *http.Response) {
	rest, isPrivate := strings.CutPrefix(answer.Header.Get("Cache-Control"), "private,")
	if isPrivate && strings.HasSuffix(rest, "immutable") && publicPaths.MatchString(answer.Request.URL.Path) {
		answer.Header.Set("Cache-Control", "public,"+rest)
	}
}
