package cart

import (
	"embed"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
)

//go:embed pages
var files embed.FS

var pages = site.ParsePages(files)

// cartForm has a ticket type for each seat.
var cartForm = form.Fields(site.ListBytes).With(form.Text(1000), "mail")

// Routes returns the lines of this area's routes.
func Routes() []site.Route {
	return []site.Route{
		site.Handle(site.ByLink, site.Own, "POST /o/{link}/add", cartForm, site.With(readCart, setExtra)),
		site.Handle(site.ByLink, site.Own, "POST /o/{link}/drop", cartForm, site.With(readCart, drop)),
		site.Handle(site.ByLink, site.Own, "POST /o/{link}/update", cartForm, site.With(readCart, updateCart)),
		site.Handle(site.ByLink, site.Own, "POST /o/{link}/donate", cartForm, site.With(readCart, donate)),
		site.Handle(site.ByLink, site.Own, "POST /o/{link}/leave", cartForm, site.With(readCart, leave)),
		site.Handle(site.ByLink, site.Own, "POST /o/{link}/checkout", cartForm, checkOutOnce),
		site.Handle(site.ByLink, site.Own, "GET /o/{link}/paid", site.Linked,
			site.With(site.ReadPurchase, returnFromPayment)),
		site.Handle(site.ByLink, site.Own, "POST /o/{link}/again", form.Small, site.With(site.ReadOrder, again)),
		site.Handle(site.ByLink, site.Own, "POST /o/{link}/code", cartForm, site.With(readCart, useCode)),
		site.Handle(site.Provider, site.NoEvents, "POST /webhooks/payment", form.Raw(maxWebhookBytes), takeWebhook),
	}
}
