package redirect

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// maxRequests bounds a request and the redirects that it follows.
const maxRequests = 10

// Within returns a copy of c that follows a redirect only to the request's own origin, or to the origin of a trusted
// URL. Any other redirect is returned as the answer. The CheckRedirect of c may refuse further redirects.
func Within(c *http.Client, trusted ...*url.URL) *http.Client {
	bound, check := *c, c.CheckRedirect
	bound.CheckRedirect = func(r *http.Request, via []*http.Request) error {
		leadsTo := func(u *url.URL) bool { return originOf(u) == originOf(r.URL) }
		if len(via) >= maxRequests || !leadsTo(via[0].URL) && !slices.ContainsFunc(trusted, leadsTo) {
			return http.ErrUseLastResponse
		}
		if check != nil {
			return check(r, via)
		}
		return nil
	}
	return &bound
}

type origin struct{ scheme, host, port string }

func originOf(u *url.URL) origin {
	usual := "80"
	if u.Scheme == "https" {
		usual = "443"
	}
	return origin{u.Scheme, strings.ToLower(u.Hostname()), cmp.Or(u.Port(), usual)}
}
