package httpapi

import (
	"errors"
	"net/http"
	"strings"

	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/ops"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cluster/access"
)

// A buyer token is a signed text with which one buyer's browser or phone acts in one event. This file issues such
// tokens. Desk tokens (desk_tokens.go) are signed in the same way.

const (
	buyerTokenSeconds    = 900 // the default lifetime
	maxBuyerTokenSeconds = 24 * 3600
	maxBuyerTokenPlaces  = seatmap.MaxPlacesPerHold
)

// buyerTokenBody is the body of a request for a buyer token.
type buyerTokenBody struct {
	buyer      string
	allotments []string
	seconds    int64
	// At most one of these limits is set; 0 = not set.
	places, placesPerHold int64
}

// postBuyerToken handles POST /v1/events/{event}/buyer-tokens: a shop's server asks for it, and a browser or phone
// uses it.
func (a *api) postBuyerToken(r *request) {
	event := r.event()
	wanted := buyerTokenBody{seconds: buyerTokenSeconds}
	r.decode(func(d *decoder) { d.readBuyerToken(&wanted) })
	a.checkBuyerTokenMaker(r, event, &wanted)

	token := access.BuyerToken{
		Event: []byte(event), Buyer: []byte(wanted.buyer), Issuer: r.who.key,
		Places:        uint16(max(wanted.places, wanted.placesPerHold)),
		IsPerHold:     wanted.placesPerHold > 0,
		Allotments:    []byte(strings.Join(wanted.allotments, ",")),
		ExpiresMillis: (a.millis()/1000 + wanted.seconds) * 1000, // in whole seconds
	}
	text := a.sign(r, func(table *access.Table) (string, error) { return table.SignBuyer(token, a.millis()) })

	r.answer(http.StatusCreated, func(w *writer) {
		w.BeginObject()
		w.Text("token", text)
		w.Text("event", event)
		w.Text("buyer", wanted.buyer)
		w.Moment("expires_at", r.who.expiryOfToken(token.ExpiresMillis))
		w.EndObject()
	})
}

func (d *decoder) readBuyerToken(wanted *buyerTokenBody) {
	d.Record(map[string]func(){
		"buyer":   func() { wanted.buyer = d.Words(seatmap.MaxBuyerChars, notEmpty) },
		"seconds": func() { wanted.seconds = d.Number(1, maxBuyerTokenSeconds) },
		"places":  func() { wanted.places = d.Number(1, maxBuyerTokenPlaces) },

		"allotments":          func() { wanted.allotments = d.allotments() },
		"max_places_per_hold": func() { wanted.placesPerHold = d.Number(1, maxBuyerTokenPlaces) },
	}, "buyer" /* required */)
	if wanted.places > 0 && wanted.placesPerHold > 0 {
		d.RejectAt("places", "send places or max_places_per_hold, not both")
	}
}

// checkBuyerTokenMaker refuses a token that would allow more than the key that makes it.
func (a *api) checkBuyerTokenMaker(r *request, event string, wanted *buyerTokenBody) {
	if wanted.placesPerHold > 0 {
		r.refuse(a.authorize(&r.who, need{route: r.FullPath(), role: ops.BoxOffice, event: event}))
		if a.node.FeatureLevel().Level < feature.OwnHoldLimit { // older nodes cannot read the token
			r.refuse(&problem{code: codeUpgradePending})
		}
	}
	r.refuse(a.allowAllotments(&r.who, r.FullPath(), wanted.allotments, r.who.mayTakeFrom))
	r.refuse(a.checkNames(&r.who, r.FullPath(), &seatmap.Request{Buyer: wanted.buyer}))
}

// expiryOfToken returns the wanted expiry of a token that the caller makes, or the expiry of the caller's API key if
// that is earlier. A token ends with its key.
func (who *identity) expiryOfToken(wantedMillis int64) int64 {
	if who.key != nil && who.key.ID != "" && who.key.Expired(wantedMillis) { // a signed-in person has no ID
		return who.key.ExpiresAt.UnixMilli()
	}

	return wantedMillis
}

// sign returns the text of a token, or refuses the request.
func (a *api) sign(r *request, signWith func(*access.Table) (string, error)) string {
	if r.problem != nil {
		return ""
	}

	text, err := signWith(a.node.Access())
	// The signing key is created with the first API key. A cluster without any API key gets its signing key here.
	if errors.Is(err, access.ErrNoTokenKey) {
		a.changeAccess(r, a.node.RotateTokenKeys)
		text, err = signWith(a.node.Access())
	}
	if err != nil {
		a.refuseWithError(r, err, timeoutNoLeader)
	}
	return text
}
