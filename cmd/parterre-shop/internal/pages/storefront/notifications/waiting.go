package notifications

import (
	"cmp"
	"net/url"
	"slices"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/notices"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
)

// readWish reads what a visitor waits for. wrong is a note that says why no cart of the event could have that.
func readWish(v *site.Visit, e *catalog.Event) (w notices.Wish, wrong string) {
	w.Category = v.R.FormValue("category")
	isKnown := slices.ContainsFunc(e.Categories, func(c catalog.Part) bool { return c.Key == w.Category })
	quantity, err := typed.Whole(cmp.Or(v.R.FormValue("quantity"), "1"))
	if err != nil || quantity < 1 || quantity > int64(site.MaxWished(e)) || w.Category != "" && !isKnown {
		return w, "wish"
	}
	wheelchairs, err := typed.Whole(cmp.Or(v.R.FormValue("wheelchairs"), "0"))
	if err != nil || wheelchairs < 0 || wheelchairs > quantity ||
		wheelchairs > 0 && !e.TraitsIn(w.Category).Has(catalog.Wheelchair) {
		return w, "wheelchairs"
	}
	w.Quantity, w.Wheelchairs = int(quantity), int(wheelchairs)
	for _, o := range notices.OptionsOf(^catalog.Traits(0)) {
		if v.R.FormValue(o.Name) != "" {
			w.Accepts |= o.Trait
		}
	}
	return w, ""
}

// showEventAgain redirects to the event's page. A change of language can lead to an address that takes only forms.
func showEventAgain(v *site.Visit) error {
	return v.GoTo("/e/" + url.PathEscape(v.R.PathValue("event")))
}

// tellOfSeats subscribes a visitor to notices of free places at an event.
func tellOfSeats(v *site.Visit, event *catalog.Event) error {
	to, wrong := site.ReadMail(v.R, v.Post)
	if wrong != "" && v.R.FormValue("mail") != "" { // a device has no address
		v.KeepTyped()
		return v.GoTo("/e/" + event.Key() + "?note=" + wrong)
	}
	who := &notices.Subscriber{Event: event.Key(), Mail: to}
	who.Wish, wrong = readWish(v, event)
	if wrong != "" {
		v.KeepTyped()
		return v.GoTo("/e/" + event.Key() + "?note=" + wrong)
	}
	return subscribe(v, who)
}
