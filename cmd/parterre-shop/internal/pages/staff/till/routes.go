package till

import (
	"embed"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
)

//go:embed pages
var files embed.FS

const (
	tillPath   = "/staff/sell"
	orderRoute = "/staff/orders/{purchase}"
	eventRoute = "/staff/events/{event}/sell"
)

// Routes are the lines of this area's routes. All but the first four are those of releases.
var Routes = frame.Area(files,
	frame.Get(frame.BoxOffice, frame.Filtered, tillPath, ifReady(showTill)),
	frame.Submit(frame.BoxOffice, frame.Filtered, tillPath, tillForm, ifReady(withCart(answer))),
	frame.Submit(frame.BoxOffice, frame.OfOrder, orderRoute+"/take", form.Small, ifReady(takeOrder)),
	frame.Submit(frame.BoxOffice, frame.OfOrder, orderRoute+"/release", form.Small, releaseOrder),
	frame.Get(frame.BoxOffice, frame.OfEvent, eventRoute, retired(goToTill)),
	frame.Submit(frame.BoxOffice, frame.OfEvent, eventRoute, frame.TicketsForm, ifReady(retired(withCart(sellAtOnce)))),
	frame.Get(frame.BoxOffice, frame.OfOrder, orderRoute+"/exchange/{event}", retired(goToTill)),
	frame.Submit(frame.BoxOffice, frame.OfOrder, orderRoute+"/exchange/{event}", frame.TicketsForm,
		retired(withCart(sellAtOnce))),
	frame.Get(frame.BoxOffice, frame.OfOrder, orderRoute+"/pay", retired(goToTill)),
	frame.Submit(frame.BoxOffice, frame.OfOrder, orderRoute+"/pay", form.Small.With(frame.Paragraph, "why", "note"),
		retired(withCart(pay))),
	frame.Get(frame.BoxOffice, frame.OfOrder, orderRoute+"/sold", retired(goToTill)),
)

var tillForm = form.Small.With(frame.Paragraph, "why").With(frame.LongText, "places")

// ifReady keeps a new shop from beginning a sale whose receipt would lack the seller or the VAT.
func ifReady(do frame.Handler) frame.Handler {
	return func(v *frame.Visit) error {
		if err := v.House.CheckTill(v.R.Context()); err != nil {
			return err
		}
		return do(v)
	}
}
