package programme

import (
	"embed"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/ballot"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
)

//go:embed pages
var files embed.FS

var pages = site.ParsePages(files)

// area has what some handlers need besides a visit.
type area struct {
	showBallot site.HandlerOf[*ballot.Ballot]
	feed       catalog.Recent[[]byte]
}

// Routes returns the lines of this area's routes. Until a ballot is drawn, showBallot answers for its show.
func Routes(showBallot site.HandlerOf[*ballot.Ballot]) []site.Route {
	a := &area{showBallot: showBallot}
	return []site.Route{
		site.Handle(site.Anybody, site.Announced, "GET /{$}", site.Linked, site.With(site.ReadProgramme, showHome)),
		site.Handle(site.Anybody, site.Announced, "GET /s/{show}", site.Linked, site.With(readShow, a.showShow)),
		site.Handle(site.Anybody, site.Announced, "GET /embed/s/{show}", site.Linked, sendEmbeddedShow).
			WhileClosed(sendEmbeddedSoon),
		site.Handle(site.Anybody, site.Announced, "GET /events.json", site.Linked, a.sendFeed).
			WhileClosed(sendEmptyFeed),
		site.Handle(site.Anybody, site.Announced, "GET /sitemap.xml", site.Linked,
			site.With(site.ReadProgramme, sendSitemap)).
			WhileClosed(sendEmptySitemap),
		site.Handle(site.Anybody, site.NoEvents, "GET /robots.txt", site.Linked, sendRobots),
		site.Handle(site.Anybody, site.NoEvents, "GET /pictures/{picture}/{file}", site.Linked, sendPicture),
	}
}
