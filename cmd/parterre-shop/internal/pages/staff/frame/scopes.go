package frame

import (
	"errors"
	"net/http"
	"regexp"
	"strconv"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// Scope says which events a user's key must be for. The cluster checks keys, too, but not while its access is off or
// only warns, and it knows nothing of the shop's own tables.
type Scope string

// The scopes of routes. All but OfChoice are checked before the body is read.
const (
	NoEvents  Scope = "no events" // the route needs no session
	Filtered  Scope = "filtered"  // any key: the page has only what the key is for
	OfEvent   Scope = "event"     // the event in the path
	OfShow    Scope = "show"      // all dates of that event's show
	OfOrder   Scope = "order"     // all events of the order in the path, and the event in the path if it has one
	OfInvoice Scope = "invoice"   // all events of the invoice in the path
	OfCodes   Scope = "codes"     // the events at which the codes in the path count
	OfChart   Scope = "chart"     // the chart in the path
	OfChoice  Scope = "choice"    // the event, show, group or whole shop that ChoiceField names
	OfShop    Scope = "shop"      // all events of this shop
)

// ChoiceField is the field that the scope OfChoice checks.
const ChoiceField = "for"

var (
	// wildcards are the parts of a path that the scopes check.
	wildcards = map[Scope]string{
		OfEvent: "event", OfShow: "event", OfOrder: "purchase", OfInvoice: "number", OfCodes: "batch", OfChart: "chart",
	}
	checkedWildcard = regexp.MustCompile(`\{(event|purchase|number|batch|chart)\}`)
)

// checkScope refuses a user whose key is not for what the request's path names.
func (v *Visit) checkScope() error {
	if event := v.R.PathValue("event"); event != "" && !v.IsFor(event) {
		return Refuse(http.StatusForbidden, "Your key is not for this event.")
	}
	switch v.route.Scope {
	case OfShow:
		return WithEvent(CheckShow)(v)
	case OfOrder:
		p, err := v.Sale.Find(v.R.Context(), v.R.PathValue("purchase"))
		return v.checkPurchase(p, err, ErrNoOrder)
	case OfInvoice:
		_, p, err := ReadInvoiceOwner(v)
		return v.checkPurchase(p, err, Refuse(http.StatusNotFound, "There is no such invoice."))
	case OfCodes:
		_, err := ReadBatch(v)
		return err
	case OfChart:
		return v.Planner.CheckChart(v.R.PathValue("chart"))
	case OfShop:
		return v.CheckShop()
	}
	return nil
}

// CheckShow refuses a user whose key is not for all dates of an event's show.
func CheckShow(v *Visit, e *catalog.Event) error {
	return v.CheckCovers(e.ShowScope(),
		Refuse(http.StatusForbidden, "Your key is not for all performances of this event."))
}

// checkPurchase returns the same refusal for a purchase that is missing and for a purchase of other events.
func (v *Visit) checkPurchase(p *sale.Purchase, err, none error) error {
	if errors.Is(err, sale.ErrNotFound) || err == nil && !v.Catalog.Events.Covers(p.Events()) {
		return none
	}
	return err
}

// CheckShop refuses a user whose key is not for all events of the shop.
func (v *Visit) CheckShop() error {
	return v.CheckCovers(shows.All, Refuse(http.StatusForbidden, "This needs a key for all events of the shop."))
}

// CheckCovers returns the refusal if the user's key is not for all events of a setting's scope.
func (v *Visit) CheckCovers(scope string, refusal error) error {
	covers, err := v.Catalog.Covers(scope)
	if err == nil && !covers {
		err = refusal
	}
	return err
}

// Covers works like CheckCovers, for what a list shows. A failure counts as no.
func (v *Visit) Covers(scope string) bool { return v.CheckCovers(scope, ErrOtherEvents) == nil }

// IsFor reports whether the user's key is for an event.
func (v *Visit) IsFor(event string) bool { return v.Catalog.Events.Has(event) }

// ReadInvoiceOwner reads the number of the invoice that the path names, and its purchase.
func ReadInvoiceOwner(v *Visit) (number int64, p *sale.Purchase, err error) {
	number, _ = strconv.ParseInt(v.R.PathValue("number"), 10, 64) // no invoice has the number 0
	p, err = v.Sale.FindByInvoice(v.R.Context(), number)
	return number, p, err
}

// ReadBatch returns one of the codes that the path names.
func ReadBatch(v *Visit) (*codes.Code, error) {
	c, err := v.Codes.FirstOf(v.R.Context(), v.R.PathValue("batch"))
	if err != nil {
		return nil, err
	}

	none := Refuse(http.StatusNotFound, "There is no such code.")
	if c == nil || c.Kind != codes.Plain {
		return nil, none
	}
	return c, v.CheckCovers(c.Scope, none)
}
