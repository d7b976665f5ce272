package web

import (
	"slices"
	"strconv"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/notify"
)

// waitingList is the form by which a visitor joins the line of an event without free places.
type waitingList struct {
	HasBegun bool // places in carts do not go back on sale
	// AtOnce says that a kept place is free, and that nobody waits.
	AtOnce bool
}

// waitingListOf returns the form for an event's page, or nil if the event has no waiting list.
func (v *visit) waitingListOf(page *eventPage) (*waitingList, error) {
	if !page.Left.IsEmpty() || !notify.HasList(page.Event) {
		return nil, nil
	}
	kept, err := v.Catalog.Allotment(v.r.Context(), page.Event, catalog.Waiting)
	if err != nil || kept == nil || kept.Free == 0 {
		return &waitingList{HasBegun: kept != nil}, err
	}
	isAwaited, err := v.Notify.IsAwaited(v.r.Context(), page.Key())
	return &waitingList{HasBegun: true, AtOnce: !isAwaited}, err
}

// readWish reads how many places a visitor waits for, and reports whether one cart of the event could have them.
func (v *visit) readWish(e *catalog.Event, who *notify.Subscriber) bool {
	who.Quantity, who.Category = 1, v.r.FormValue("category")
	if text := v.r.FormValue("quantity"); text != "" {
		who.Quantity, _ = strconv.Atoi(text) // 0 is refused
	}
	most := e.MaxPlacesPerHold
	if e.MaxPlacesPerBuyer > 0 {
		most = min(most, e.MaxPlacesPerBuyer)
	}
	isKnown := slices.ContainsFunc(e.Categories, func(c catalog.Part) bool { return c.Key == who.Category })
	return who.Quantity >= 1 && who.Quantity <= most && (who.Category == "" || isKnown)
}
