package figures

import (
	"embed"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/staff/desk"
)

//go:embed pages
var files embed.FS

// Routes are the lines of this area's routes.
var Routes = desk.Area(files, append(reportRoutes(),
	desk.Get(desk.AnyRole, desk.Filtered, "/staff/{$}", showHome),
	desk.Get(desk.Reader, desk.OfEvent, "/staff/events/{event}", desk.WithEvent(showSale)).Of(stateVersion),
	desk.Submit(desk.Planner, desk.OfEvent, "/staff/events/{event}/state", form.Small,
		desk.WithEvent(setState)).Of(stateVersion),
	desk.Get(desk.Reader, desk.Filtered, "/staff/reports/{$}", listReports),
)...)

func reportRoutes() (all []desk.Route) {
	for _, r := range allReports {
		scope, show := desk.Filtered, func(v *desk.Visit) error { return showReport(v, &r) }
		if r.Key == "comparison" {
			scope = desk.OfShop
		}
		all = append(all, desk.Get(r.role, scope, "/staff/reports/"+r.Key, show))
	}
	return all
}
