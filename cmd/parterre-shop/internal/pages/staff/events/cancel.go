package events

import (
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/desk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// cancelPage says what follows for buyers before an event is cancelled, and how far it is afterwards.
type cancelPage struct {
	*catalog.Event
	Buyers *sale.Affected
	Extras []*catalog.Event // that are for the same evening, and go on
}

func showCancel(v *desk.Visit, e *catalog.Event) (err error) {
	p := &cancelPage{Event: e}
	if p.Buyers, err = v.Sale.Affected(v.R.Context(), e.Key()); err != nil {
		return err
	}
	if p.Extras, err = v.Catalog.Extras(v.R.Context(), e); err != nil {
		return err
	}
	p.Extras = slices.DeleteFunc(p.Extras, func(x *catalog.Event) bool { return x.StartsAt == nil }) // as gift cards
	return v.Show("cancel", "Cancel the event", p)
}

func cancelEvent(v *desk.Visit, e *catalog.Event) error {
	reason := e.Reason
	if !e.IsCancelled() {
		reason = readReason(v, nil)
	}
	err := announce(v, e, reason, e.ReturnsUntil, func() error {
		return v.Sale.CancelEvent(v.R.Context(), v.Core, e.Key(), v.RefundAfter)
	})
	if err != nil {
		return err
	}
	return v.Done(v.EventPath("/cancel"), "The event is cancelled.")
}
