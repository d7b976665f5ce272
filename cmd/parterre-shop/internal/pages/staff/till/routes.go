package till

import (
	"embed"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/desk"
)

//go:embed pages
var files embed.FS

const (
	tillPath   = "/staff/sell"
	orderRoute = "/staff/orders/{purchase}"
	eventRoute = "/staff/events/{event}/sell"
)

// Routes are the lines of this area's routes. All but the first four are those of releases.
var Routes = desk.Area(files,
	desk.Get(desk.BoxOffice, desk.Filtered, tillPath, ifReady(showTill)),
	desk.Submit(desk.BoxOffice, desk.Filtered, tillPath, tillForm, ifReady(withCart(answer))),
	desk.Submit(desk.BoxOffice, desk.OfOrder, orderRoute+"/take", form.Small, ifReady(takeOrder)),
	desk.Submit(desk.BoxOffice, desk.OfOrder, orderRoute+"/release", form.Small, releaseOrder),
	desk.Get(desk.BoxOffice, desk.OfEvent, eventRoute, retired(goToTill)),
	desk.Submit(desk.BoxOffice, desk.OfEvent, eventRoute, desk.TicketsForm, ifReady(retired(withCart(sellAtOnce)))),
	desk.Get(desk.BoxOffice, desk.OfOrder, orderRoute+"/exchange/{event}", retired(goToTill)),
	desk.Submit(desk.BoxOffice, desk.OfOrder, orderRoute+"/exchange/{event}", desk.TicketsForm,
		retired(withCart(sellAtOnce))),
	desk.Get(desk.BoxOffice, desk.OfOrder, orderRoute+"/pay", retired(goToTill)),
	desk.Submit(desk.BoxOffice, desk.OfOrder, orderRoute+"/pay", form.Small.With(desk.Paragraph, "why", "note"),
		retired(withCart(pay))),
	desk.Get(desk.BoxOffice, desk.OfOrder, orderRoute+"/sold", retired(goToTill)),
)

var tillForm = form.Small.With(desk.Paragraph, "why").With(desk.LongText, "places")

// ifReady keeps a new shop from beginning a sale whose receipt would lack the seller or the VAT.
func ifReady(do desk.Handler) desk.Handler {
	return func(v *desk.Visit) error {
		if err := v.House.CheckTill(v.R.Context()); err != nil {
			return err
		}
		return do(v)
	}
}
