package storefront

import (
	"embed"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/account"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/ballots"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/cart"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/events"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/nodes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/notifications"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/orders"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/programme"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
)

//go:embed pages
var files embed.FS

var pages = site.ParsePages(files)

var ownRoutes = []site.Route{
	site.Handle(site.Anybody, site.NoEvents, "GET /terms", site.Linked, showLegal),
	site.Handle(site.Anybody, site.NoEvents, "GET /privacy", site.Linked, showLegal),
	site.Handle(site.Anybody, site.NoEvents, "GET /imprint", site.Linked, showLegal),
	site.Handle(site.Anybody, site.NoEvents, "GET /access", site.Linked, showLegal),
	site.Handle(site.Anybody, site.NoEvents, "GET /directions", site.Linked, showLegal),
	site.Handle(site.Anybody, site.NoEvents, "GET /language/{lang}", site.TicketList, setLanguage),
}

// AllRoutes returns the lines of all routes but the staff's. An area that hands a request over to another one gets
// that handler here.
func AllRoutes(s *site.Server) []site.Route {
	all := slices.Concat(
		programme.Routes(ballots.Show),
		events.Routes(ballots.Show, cart.Begin),
		cart.Routes(),
		orders.Routes(cart.Show, cart.Begin),
		account.Routes(),
		notifications.Routes(),
		ballots.Routes(),
		nodes.Routes(s),
		ownRoutes,
		staticRoutes(s),
	)
	for i, route := range all {
		all[i].Body = formFields.Restrict(route.Pattern, route.Body)
	}
	return all
}
