package storefront

import (
	"net/http"
	"path"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/cookies"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
)

// isClosedFor reports whether a route has to wait until staff open the shop. Orders from the till can be read
// meanwhile, but lead to no other purchase.
func (v *visit) isClosedFor(route *Route) bool {
	if v.House == nil || !v.House.IsClosed || v.Sessions.IsPreview(v.r.Context(), v.cookie(cookies.Preview.Name)) {
		return false
	}
	return route.Scope == Announced || route.Scope == Rooms ||
		slices.Contains([]string{"again", "renew", "exchange"}, path.Base(route.Pattern))
}

// showSoon answers in place of a route of a closed shop. Feeds are empty. No answer is an error of the server, so that
// no alert fires.
func (v *visit) showSoon(route *Route) error {
	status := http.StatusOK
	switch {
	case route.Pattern == "GET /events.json":
		return v.sendJSON([]any{})
	case route.Pattern == "GET /sitemap.xml":
		return v.sendSitemap(&catalog.Programme{})
	case route.Pattern == "GET /embed/s/{show}":
		v.w.Header().Set(allowOrigin, "*")
		return v.sendJSON(map[string]any{
			"title": v.Name, "lang": v.Lang, "dates": []embeddedDate{{Link: "/", Day: v.T("soon_title")}},
			"texts": map[string]string{"later_dates": "", "with_fees": ""},
		})
	case route.Pattern != "GET /{$}":
		status = http.StatusForbidden
	}
	return v.send(status, "soon", &view{Title: v.T("soon_title"), hidesCart: true})
}

// isAtBoxOffice reports whether all of some ticket types cost money while the shop takes none online.
func (s *Server) isAtBoxOffice(e *catalog.Event, types []string) bool {
	if s.Sale.IsOnline() {
		return false
	}
	if len(types) == 0 {
		types = []string{""}
	}
	for category := range e.Prices {
		if slices.ContainsFunc(types, func(t string) bool { return e.PriceAlone(e.Price(t, category)) == 0 }) {
			return false
		}
	}
	return true
}

// cannotPay works like isAtBoxOffice for a visitor, who may pay with a code, a gift card or the tickets of an exchange.
func (v *visit) cannotPay(e *catalog.Event, types []string, r *rights) bool {
	return r.Code == nil && r.GiftCard == nil && v.r.FormValue("instead") == "" && v.isAtBoxOffice(e, types)
}
