package programme

import (
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
)

// embeddedDate is a date for the script. Event is empty if its link is to be followed, since it has no map to offer.
type embeddedDate struct {
	Event   string `json:"event,omitempty"`
	Link    string `json:"link"`
	Day     string `json:"day"`
	Details string `json:"details"`
	Price   string `json:"price"`
	State   string `json:"state"`
}

// sendEmbeddedShow sends a show's next dates. Any site may read them.
func sendEmbeddedShow(v *site.Visit) error {
	v.W.Header().Set(site.AllowOrigin, "*")
	show, err := readShow(v)
	if err != nil {
		return err
	}
	offers, err := readOffers(v)
	if err != nil {
		return err
	}
	var dates []embeddedDate
	for _, d := range listDates(v, show, 0, offers) {
		next := embeddedDate{Link: d.Path(), Day: d.Day, Details: d.Details, Price: d.Offer.Price, State: d.Offer.State}
		if d.Offer.chance == isOnSale && slices.Contains(v.EmbedIn, v.R.Header.Get("Origin")) {
			e, err := v.Catalog.WithChart(v.R.Context(), d.Event)
			if err == nil && e.HasSeats() { // else the shop's page has the form, or the error
				next.Event = d.Key()
			}
		}
		dates = append(dates, next)
	}
	texts := map[string]string{}
	for _, key := range []string{
		"other_dates", "later_dates", "with_fees", "your_cart", "to_cart", "error_503", "embed_open",
	} {
		texts[key] = v.T(key)
	}
	return v.SendJSON(map[string]any{
		"title": show.TitleIn(v.Lang), "lang": v.Lang, "dates": dates, "hasMore": len(show.Dates) > len(dates),
		"texts": texts,
	})
}
