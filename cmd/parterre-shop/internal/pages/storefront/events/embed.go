package events

import (
	"net/url"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
)

// sendEmbeddedMap sends the attributes of a seat map. The form's field names has what the last answer had in it.
func sendEmbeddedMap(v *site.Visit, event *catalog.Event) error {
	page := &eventPage{Event: event, Types: event.Types(false)}
	page.isAtBoxOffice = site.IsAtBoxOffice(v.Server, event, page.Types)
	percent, err := v.Catalog.Share(v.R.Context(), event)
	if err != nil {
		return err
	}
	if page.Closed() != "" || percent < shows.Everybody { // a silent launch needs the shop's cookie
		return site.ErrNotFound // the script leads to the shop's page
	}

	next, err := purchasesOf(v, v.R.PostFormValue("names"), site.BeginPurpose)
	if err != nil {
		return err
	}
	token, err := mapToken(v, page, next.id)
	if err != nil {
		return err
	}
	return v.SendJSON(map[string]any{"id": next.name, "names": next.names, "carts": next.carts, "map": map[string]any{
		"event": event.Key(), "token": token, "type": event.UsualType(false), "max": event.MaxPlacesPerHold, "lang": v.Lang,
		"money": v.MoneySample(event.Currency), "messages": v.TypeNames(page.Types),
	}})
}

// startEmbedded answers the embedded seat map, whose request has no cookies. Its choice begins at the address that the
// browser opens next, where it can join a cart.
func (a *area) startEmbedded(v *site.Visit, event *catalog.Event) error {
	if _, err := site.NewPurchase(v, site.BeginPurpose, event.Key()); err != nil {
		return err
	}
	if v.R.FormValue("hold") == "" || v.R.FormValue("pass") != "" || v.R.FormValue("instead") != "" {
		return a.start(v, event)
	}
	query := url.Values{"id": {v.R.FormValue("id")}, "hold": {v.R.FormValue("hold")}}
	return v.GoTo(site.WithQuery(event.Path()+"/cart", query))
}

// comeFromEmbedded begins or joins a cart with the hold of an embedded seat map. Anybody can send a link to this
// address, so only a browser that comes from an admitted site connects the choice with its own cart.
func (a *area) comeFromEmbedded(v *site.Visit, event *catalog.Event) error {
	if v.R.FormValue("hold") == "" {
		return v.GoTo(event.Path())
	}
	from, err := url.Parse(v.R.Referer())
	v.IsLedHere = err != nil || !slices.Contains(v.EmbedIn, from.Scheme+"://"+from.Host)
	return a.start(v, event)
}
