package ballots

import (
	"embed"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
)

//go:embed pages
var files embed.FS

var pages = site.ParsePages(files)

var wishForm = site.MailForm.With(form.Text(1000), "name") // a ballot has a lower limit, and gives the form back

// area has what some handlers need besides a visit.
type area struct {
	records catalog.Recent[[]byte] // by ballot and phase
}

// Routes returns the lines of this area's routes.
func Routes() []site.Route {
	a := &area{}
	return []site.Route{
		site.Handle(site.Anybody, site.Announced, "GET /b/{ballot}", site.Linked, site.With(namedBallot, Show)),
		site.Handle(site.Anybody, site.Announced, "POST /b/{ballot}", wishForm, site.With(namedBallot, enter)),
		site.Handle(site.Anybody, site.Announced, "GET /b/{ballot}/record.json", site.Linked,
			site.With(namedBallot, a.sendRecord)),
		site.Handle(site.ByLink, site.Own, "GET /entry/{link}", site.Linked, site.With(readEntry, showEntry)),
		site.Handle(site.ByLink, site.Own, "POST /entry/{link}", wishForm, site.With(readEntry, decideEntry)),
	}
}
