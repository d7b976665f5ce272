package site

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/telemetry"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/httpapi/client"
)

// OrderPage is what the pages of several areas show of a purchase.
type OrderPage struct {
	*ticket.Order
	Instead string // the path of the order that is exchanged for this one
	Losses  []Loss

	// Only ReadOrder reads these.
	Buyer     sale.Person
	Bills     billing
	CanReturn bool
	Until     *time.Time // tickets can be returned
}

// Facts returns what the page says of the order's event.
func (p *OrderPage) Facts() About { return AboutOf(p.Words, p.Next()) }

// moment is how long a request waits for a busy purchase. Then the page says that it goes on by itself.
const moment = 600 * time.Millisecond

// ReadProgress reads how far a purchase has come since ReadPurchase returned it.
func ReadProgress(v *Visit, p *sale.Purchase) (sale.Progress, error) {
	return v.Sale.AwaitProgress(v.R.Context(), p, moment)
}

// ReadPurchase reads the purchase that the request's link names.
func ReadPurchase(v *Visit) (*sale.Purchase, error) {
	p, err := v.Sale.FindByLink(v.R.Context(), v.R.PathValue("link"), moment)
	if err == nil {
		telemetry.Purchase(v.R.Context(), p.ID)
		v.Owns(p.Events()...)
	}
	return p, err
}

// PageOf reads the events and tickets of a purchase.
func PageOf(v *Visit, p *sale.Purchase) (*OrderPage, error) {
	o, err := v.Tickets.OrderOf(v.R.Context(), p, v.Lang)
	if err != nil {
		return nil, err
	}
	return &OrderPage{Order: o, Instead: InsteadOf(v, p)}, nil
}

// ReadOrder reads the purchase that the request's link names, with its buyer, its deadline and its invoices.
func ReadOrder(v *Visit) (*OrderPage, error) {
	p, err := ReadPurchase(v)
	if err != nil {
		return nil, err
	}
	if p, err = v.Sale.RefreshLink(v.R.Context(), p); err != nil {
		return nil, err
	}
	page, err := PageOf(v, p)
	if err != nil {
		return nil, err
	}
	if page.Buyer, err = v.Sale.BuyerOf(p); err != nil {
		return nil, err
	}
	if err := v.Tickets.OfferLine(v.R.Context(), page.Order); err != nil {
		v.Log.Warn("the waiting list of a ticket could not be read", "error", err)
	}
	page.Until, page.CanReturn = v.Tickets.ReturnUntil(page.Order)
	return page, readBilling(v, page)
}

// AfterPayment is the query of a buyer who is back from the payment page, and may have paid.
const AfterPayment = "waiting"

// BeforePayment is the query of a buyer who has asked for the payment page, and waits for it.
const BeforePayment = "line"

// refusalNotes are the notes for the errors that an order's page explains.
var refusalNotes = map[error]string{
	sale.ErrCartFull: "cart_full", sale.ErrOverLimit: "over_limit", ticket.ErrShortLine: "short_line",
	sale.ErrReserved: "at_box_office",
}

// BackTo leads to the page of a purchase after something was done with it, or was refused.
func BackTo(v *Visit, p *sale.Purchase, err error) error {
	for refusal, note := range refusalNotes {
		if errors.Is(err, refusal) {
			return v.GoTo(v.Tickets.PathOf(p) + "?note=" + note)
		}
	}
	if err != nil {
		return err
	}
	return v.GoTo(v.Tickets.PathOf(p))
}

// CanBeHadAgain reports whether a cart has ended for no reason that would end it again. Of several lines, the
// others can be had if one was lost.
func (p *OrderPage) CanBeHadAgain() bool {
	harmless := []string{
		"", sale.ReasonNotPaid, sale.ReasonPaymentLost, sale.ReasonPaymentFailed, sale.ReasonPriceChanged,
		sale.ReasonUnknownPayer, client.CodeHoldExpired,
	}
	isOnSale := slices.ContainsFunc(p.Chosen(), func(l *sale.Line) bool { return p.EventOf(l.Event).OnSale() })
	isHarmless := slices.Contains(harmless, p.Reason) || p.HasSeveral() && len(p.Refused) > 0
	return p.Step == jobs.Failed && p.PlaceCount() > 0 && isOnSale && isHarmless &&
		!p.IsOffer() && // those places are the next person's
		(p.Request.Instead == "" || p.Instead != "") // else it would be no exchange any more
}

// purchaseAt reads the purchase whose page has a path; nil = there is none.
func purchaseAt(v *Visit, path string) (*sale.Purchase, error) {
	path, _, _ = strings.Cut(path, ",") // the tickets of an exchange follow
	p, err := v.Sale.FindByLink(v.R.Context(), strings.TrimPrefix(path, "/o/"), 0)
	if errors.Is(err, sale.ErrNotFound) {
		err = nil
	}
	return p, err
}

// OrderAt reads the order whose page has a path; nil = there is none.
func OrderAt(v *Visit, path string) (*OrderPage, error) {
	p, err := purchaseAt(v, path)
	if err != nil {
		return nil, err
	}
	if p == nil {
		return nil, nil
	}
	return PageOf(v, p)
}

// Choice returns where the places of an order were chosen; of several lines, the first.
func (p *OrderPage) Choice() string { return ChoicePath(p.Purchase.Event, p.Request.Season) }
