package account

import (
	"embed"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
)

//go:embed pages
var files embed.FS

var pages = site.ParsePages(files)

var signedIn = site.Linked.With(form.Text(form.URLBytes), "code", "error_description")

// Routes returns the lines of this area's routes.
func Routes() []site.Route {
	return []site.Route{
		site.Handle(site.Anybody, site.NoEvents, "POST /orders/forget", form.Small, forgetOrders),
		site.Handle(site.Anybody, site.Own, "GET /orders", site.Linked, site.With(ownPurchases, askForOrders)),
		site.Handle(site.Anybody, site.NoEvents, "POST /orders", site.MailForm, sendOrders),
		site.Handle(site.ByLink, site.Own, "GET /orders/{link}", site.Linked, listOrders),
		site.Handle(site.Anybody, site.NoEvents, "GET /members", site.Linked, signInMember),
		site.Handle(site.Anybody, site.NoEvents, "GET /members/back", signedIn, showMember),
		site.Handle(site.ByLink, site.NoEvents, "GET /members/{link}", site.Linked, showMembership),
	}
}
