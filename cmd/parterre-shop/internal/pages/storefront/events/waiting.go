package events

import (
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/notices"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
)

// waitingList is the form by which a visitor joins the line of an event.
type waitingList struct {
	// IsSoldOut says that at most special places are free. Otherwise the form is only for wheelchair users.
	IsSoldOut bool
	HasBegun  bool // places in carts do not go back on sale
	// AtOnce says that a kept place is free that needs no special wish, and that nobody waits.
	AtOnce    bool
	Options   []notices.Option
	MaxPlaces int // places in one wish
}

// waitingListOf returns the form for an event's page, or nil if the event has no waiting list. The visitor takes places
// from the allotments in reach.
func waitingListOf(v *site.Visit, page *eventPage, reach []string) (*waitingList, error) {
	if page.Left == nil || !notices.HasList(page.Event) {
		return nil, nil
	}

	ctx := v.R.Context()
	has := page.TraitsIn("")
	list := &waitingList{IsSoldOut: page.Left.IsEmpty(), MaxPlaces: site.MaxWished(page.Event)}
	if has.Has(catalog.Ordinary | catalog.Restricted) {
		list.Options = notices.OptionsOf(has | catalog.Apart)
	}

	if !list.IsSoldOut && page.Left.Held+page.Left.Sold > 0 && page.MayAllBeSpecial(page.Left.Free) {
		free, err := v.Catalog.FreeTraits(ctx, page.Event, reach...)
		if err != nil {
			return nil, err
		}
		list.IsSoldOut = !free.Has(catalog.Plain)
	}
	if !list.IsSoldOut {
		return list, nil
	}

	kept, err := v.Catalog.Allotment(ctx, page.Event, catalog.Waiting)
	if err != nil {
		return list, err
	}
	list.HasBegun = kept != nil
	if kept == nil || kept.Free == 0 {
		return list, nil
	}

	isAwaited, err := v.Notify.IsAwaited(ctx, page.Key())
	if err != nil {
		return list, err
	}
	if isAwaited {
		return list, nil
	}
	free, _ := v.Catalog.FreeTraits(ctx, page.Event, catalog.Waiting) // the list may just have ended
	list.AtOnce = free.Has(catalog.Ordinary) || free.Has(catalog.Standing) && !has.Has(catalog.Ordinary)
	return list, nil
}
