package storefront

import (
	"net/http"
	"path"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/cookies"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
)

// isClosedFor reports whether a route has to wait until staff open the shop. Orders from the till can be read
// meanwhile, but lead to no other purchase.
func isClosedFor(v *site.Visit, route *site.Route) bool {
	if v.House == nil || !v.House.IsClosed || v.Sessions.IsPreview(v.R.Context(), v.Cookie(cookies.Preview.Name)) {
		return false
	}
	return route.Scope == site.Announced || route.Scope == site.Rooms ||
		slices.Contains([]string{"again", "renew", "exchange"}, path.Base(route.Pattern))
}

// showSoon answers in place of a route of a closed shop. Feeds are empty. No answer is an error of the server, so that
// no alert fires.
func showSoon(v *site.Visit, route *site.Route) error {
	if route.DoWhileClosed != nil {
		return route.DoWhileClosed(v)
	}
	status := http.StatusOK
	if route.Pattern != "GET /{$}" {
		status = http.StatusForbidden
	}
	return pages.Send(v, status, "soon", &site.View{Title: v.T("soon_title"), HidesCart: true})
}
