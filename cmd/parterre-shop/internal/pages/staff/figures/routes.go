package figures

import (
	"embed"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/securitylog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
)

//go:embed pages
var files embed.FS

// numbersForm has the house's account numbers.
var numbersForm = form.Fields(frame.LongFormBytes).With(form.Text(10_000), "numbers")

// Routes are the lines of this area's routes.
var Routes = frame.Area(files, append(reportRoutes(),
	frame.Get(frame.AnyRole, frame.Filtered, "/staff/{$}", showHome),
	frame.Submit(frame.Planner, frame.OfShop, "/staff/open", form.Small, openShop),
	frame.Get(frame.BoxOffice, frame.OfShop, unsentPath, frame.With(readUnsent, showUnsent)),
	frame.Submit(frame.BoxOffice, frame.OfShop, unsentPath, form.Small, frame.With(readUnsent, sendUnsent)),
	frame.Get(frame.Planner, frame.OfShop, "/staff/preview", preview),
	frame.Get(frame.Reader, frame.OfEvent, "/staff/events/{event}", frame.WithEvent(showSale)).Of(stateVersion),
	frame.Submit(frame.Planner, frame.OfEvent, "/staff/events/{event}/state", form.Small,
		frame.WithEvent(setState)).Of(stateVersion),
	frame.Get(frame.Reader, frame.Filtered, "/staff/reports/{$}", listReports),
	frame.Get(frame.BoxOffice, frame.OfShop, booksPath, showBooks).Of(numbersVersion),
	frame.Submit(frame.BoxOffice, frame.OfShop, booksPath, numbersForm, saveNumbers).Of(numbersVersion),
	frame.Submit(frame.Manager, frame.OfShop, booksPath+"/close", form.Small, closeBooks).Guarded(securitylog.Books),
)...)

func reportRoutes() (all []frame.Route) {
	for _, r := range allReports {
		show := func(v *frame.Visit) error { return showReport(v, &r) }
		all = append(all, frame.Get(r.role, r.scope(), "/staff/reports/"+r.Key, show))
	}
	return all
}
