package notifications

import (
	"embed"
	"net/url"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
)

//go:embed pages
var files embed.FS

var pages = site.ParsePages(files)

var newsForm = site.MailForm.With(form.Line(4096), "device").With(form.Word(site.TokenChars, site.Printable), "visitor")

// oneClick unsubscribes. Browsers send valid forms, so any other whole body comes from a mail program's button. Even
// the multipart example in RFC 8058 is malformed.
var oneClick = form.Body{
	Bytes: form.Small.Bytes, IsLinked: true, Otherwise: url.Values{"List-Unsubscribe": {"One-Click"}},
}

// Routes returns the lines of this area's routes.
func Routes() []site.Route {
	return []site.Route{
		site.Handle(site.Anybody, site.NoEvents, "GET /e/{event}/news", site.Linked, showEventAgain),
		site.Handle(site.Anybody, site.Announced, "POST /e/{event}/news", newsForm,
			site.With(site.NamedEvent, tellOfSeats)),
		site.Handle(site.ByLink, site.Own, "POST /o/{link}/news", newsForm, site.With(site.ReadOrder, tellOfOrder)),
		site.Handle(site.Anybody, site.Rooms, "POST /room/{event}/news", newsForm, tellOfTurn),
		site.Handle(site.ByLink, site.Own, "GET /news/{link}", site.Linked, showNews),
		site.Handle(site.ByLink, site.Own, "POST /news/{link}", oneClick, decideNews),
		site.Handle(site.ByLink, site.NoEvents, "GET /letters/{link}", site.Linked, showLetters),
		site.Handle(site.ByLink, site.NoEvents, "POST /letters/{link}", oneClick, decideLetters),
	}
}
