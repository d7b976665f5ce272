package events

import (
	"embed"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/ballot"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

//go:embed pages
var files embed.FS

var pages = site.ParsePages(files)

// choiceForm begins a purchase. Its fields are stored, and the pass is sent on in a header.
var choiceForm = site.Linked.With(form.Word(26, "0-9A-Za-z"), "hold").
	With(form.Word(site.TokenChars, site.Printable), "pass").
	With(form.Line(300), "where").With(form.Text(2000), "greeting")

// seasonForm has the places that were chosen on the map. Its handler bounds them by the season's own limit.
var seasonForm = form.Body{Bytes: site.ListBytes, IsLinked: true}.
	With(form.Line(300), "where").With(form.Line(site.ListBytes), "choice")

var embedForm = form.Small.With(form.Line(2000), "names")

const seasonAsEvent = "/season/{group}/{type}/v1/events/{season}"

// area has what some handlers need besides a visit.
type area struct {
	showBallot site.HandlerOf[*ballot.Ballot]
	beginCart  site.HandlerOf[*sale.Purchase]
	seasons    catalog.Recent[*client.SeatMap] // by path
}

// Routes returns the lines of this area's routes. Until a ballot is drawn, showBallot answers for its dates. beginCart
// takes what was chosen.
func Routes(showBallot site.HandlerOf[*ballot.Ballot], beginCart site.HandlerOf[*sale.Purchase]) []site.Route {
	a := &area{showBallot: showBallot, beginCart: beginCart}
	return []site.Route{
		site.Handle(site.Anybody, site.Announced, "GET /e/{event}", site.Linked, site.With(readEvent, a.showEvent)),
		site.Handle(site.Anybody, site.Announced, "POST /e/{event}", choiceForm, site.With(readEvent, a.start)),
		site.Handle(site.Anybody, site.Announced, "GET /e/{event}/sale.ics", site.Linked,
			site.With(readEvent, sendReminder)),
		site.Handle(site.Anybody, site.Announced, "POST /embed/e/{event}/map", embedForm,
			site.With(readEvent, sendEmbeddedMap)),
		site.Handle(site.Anybody, site.Announced, "POST /embed/e/{event}/cart", choiceForm,
			site.With(readEvent, a.startEmbedded)),
		site.Handle(site.Anybody, site.Announced, "GET /e/{event}/cart", choiceForm,
			site.With(readEvent, a.comeFromEmbedded)),
		site.Handle(site.Anybody, site.Announced, "GET /c/{code}", site.Linked, followCode),
		site.Handle(site.Anybody, site.Announced, "POST /e/{event}/code", form.Small, site.With(readEvent, typeCode)),
		site.Handle(site.Anybody, site.Announced, "GET /v1/events/{event}", site.Linked,
			site.With(site.NamedEvent, sendEvent)),

		// The seat map takes a season for an event.
		site.Handle(site.Anybody, site.Announced, "GET /season/{group}/{type}", site.Linked,
			site.With(readSeason, showSeason)),
		site.Handle(site.Anybody, site.Announced, "POST /season/{group}/{type}", seasonForm,
			site.With(readSeason, a.startSeason)),
		site.Handle(site.Anybody, site.Announced, "GET "+seasonAsEvent, site.Linked, site.With(readSeason, sendSeason)),
		site.Handle(site.Anybody, site.Announced, "GET "+seasonAsEvent+"/seats", site.Linked,
			site.With(readSeason, a.sendSeasonMap)),
		site.Handle(site.Anybody, site.Announced, "GET "+seasonAsEvent+"/live", site.Linked,
			site.With(readSeason, a.followSeason)),
		site.Handle(site.Anybody, site.NoEvents, "GET /season/{group}/{type}/v1/charts/{chart}/layout", site.Linked,
			findLayout),
	}
}
