package site

import (
	"net/http"
	"slices"
)

// sharedPages are the templates that differ between visitors only by address, language and cookies.
var sharedPages = []string{"home", "show", "ballot", "legal"}

// sharePage lets proxies cache a page for some seconds if all visitors without cookies get the same page. Browsers
// ask each time. The field instead has the link to an order, whose code changes what a page offers.
func (v *Visit) sharePage(name string) {
	h := v.W.Header()
	isPersonal := hasCookies(v.R) || h.Get("Set-Cookie") != "" || v.R.FormValue("instead") != ""
	if slices.Contains(sharedPages, name) && !isPersonal && v.R.Method != http.MethodPost {
		h.Set("Cache-Control", "public, max-age=0, s-maxage=5")
		h.Add("Vary", "Accept-Language, Cookie")
	}
}

func hasCookies(r *http.Request) bool { return len(r.Header["Cookie"]) > 0 }
