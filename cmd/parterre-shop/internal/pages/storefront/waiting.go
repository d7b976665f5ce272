package storefront

import (
	"cmp"
	"slices"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/notices"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
)

// waitingList is the form by which a visitor joins the line of an event.
type waitingList struct {
	// IsSoldOut says that at most special places are free. Otherwise the form is only for wheelchair users.
	IsSoldOut bool
	HasBegun  bool // places in carts do not go back on sale
	// AtOnce says that a kept place is free that needs no special wish, and that nobody waits.
	AtOnce  bool
	Options []notices.Option
	Most    int // places in one wish
}

// mostWished returns how many places a person may wait for. An offer has no code, and so not a code's limit.
func mostWished(e *catalog.Event) int {
	return min(e.MaxPlacesPerHold, cmp.Or(e.MaxPlacesPerBuyer, e.MaxPlacesPerHold))
}

// waitingListOf returns the form for an event's page, or nil if the event has no waiting list. The visitor takes places
// from the allotments in reach.
func (v *visit) waitingListOf(page *eventPage, reach []string) (*waitingList, error) {
	if page.Left == nil || !notices.HasList(page.Event) {
		return nil, nil
	}
	ctx, has := v.r.Context(), page.TraitsIn("")
	list := &waitingList{IsSoldOut: page.Left.IsEmpty(), Most: mostWished(page.Event)}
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
	if list.HasBegun = kept != nil; err != nil || kept == nil || kept.Free == 0 {
		return list, err
	}
	isAwaited, err := v.Notify.IsAwaited(ctx, page.Key())
	if err != nil || isAwaited {
		return list, err
	}
	free, _ := v.Catalog.FreeTraits(ctx, page.Event, catalog.Waiting) // the list may just have ended
	list.AtOnce = free.Has(catalog.Ordinary) || free.Has(catalog.Standing) && !has.Has(catalog.Ordinary)
	return list, nil
}

// readWish reads what a visitor waits for. wrong is a note that says why no cart of the event could have that.
func (v *visit) readWish(e *catalog.Event) (w notices.Wish, wrong string) {
	w.Category = v.r.FormValue("category")
	isKnown := slices.ContainsFunc(e.Categories, func(c catalog.Part) bool { return c.Key == w.Category })
	quantity, err := typed.Whole(cmp.Or(v.r.FormValue("quantity"), "1"))
	if err != nil || quantity < 1 || quantity > int64(mostWished(e)) || w.Category != "" && !isKnown {
		return w, "wish"
	}
	wheelchairs, err := typed.Whole(cmp.Or(v.r.FormValue("wheelchairs"), "0"))
	if err != nil || wheelchairs < 0 || wheelchairs > quantity ||
		wheelchairs > 0 && !e.TraitsIn(w.Category).Has(catalog.Wheelchair) {
		return w, "wheelchairs"
	}
	w.Quantity, w.Wheelchairs = int(quantity), int(wheelchairs)
	for _, o := range notices.OptionsOf(^catalog.Traits(0)) {
		if v.r.FormValue(o.Name) != "" {
			w.Accepts |= o.Trait
		}
	}
	return w, ""
}

// IsOfferedApart reports whether the purchase is an offer of the waiting list whose seats are not side by side.
func (p *orderPage) IsOfferedApart() bool {
	return p.IsOffer() && p.Event.TraitsOf(p.Lines[0].Places).Has(catalog.Apart)
}
