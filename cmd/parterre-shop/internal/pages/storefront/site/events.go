package site

import (
	"cmp"
	"context"
	"crypto/rand"
	"slices"
	"strings"
	"unicode"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/ballot"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/cookies"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
)

// NamedEvent reads the event that a path names.
func NamedEvent(v *Visit) (*catalog.Event, error) {
	return v.Catalog.Event(v.R.Context(), v.R.PathValue("event"))
}

// IsAdmitted reports whether the visitor may buy at events in one step. The smallest share of their silent launches
// decides, and a share that cannot be read admits nobody.
func IsAdmitted(v *Visit, events ...*catalog.Event) bool {
	least, key := shows.Everybody, ""
	for _, e := range events {
		if !e.IsLaunching {
			continue
		}
		percent, err := v.Catalog.Share(v.R.Context(), e) // a larger share counts at once
		if err != nil {
			v.Log.Warn("the share of a silent launch cannot be read", "error", err)
			return false
		}
		if percent < least {
			least, key = percent, e.Key()
		}
	}
	return least == shows.Everybody || shows.Admits(visitorName(v), key, least)
}

const visitorPurpose = "visitor"

// visitorName names a browser by a cookie. The name is signed, so that a visitor cannot compute a name that is
// admitted.
func visitorName(v *Visit) string {
	name := v.Cookie(cookies.Visitor.Name)
	if _, valid := v.Keys.ReadLink(visitorPurpose, name); valid {
		return name
	}
	name = v.Keys.Link(visitorPurpose, rand.Text())
	v.SetCookie(cookies.Visitor, name)
	return name
}

// BallotOf returns the cached ballot of an event, or nil.
func BallotOf(v *Visit, e *catalog.Event) (*ballot.Ballot, error) {
	if !e.HasBallot || e.IsCancelled() || !e.IsAnnounced() {
		return nil, nil
	}
	fresh := v.Catalog.Pauses().EventCache
	return v.ballots.Read(v.R.Context(), e.Key(), fresh, func(ctx context.Context) (*ballot.Ballot, error) {
		return v.Ballots.Of(ctx, e.Key())
	})
}

// HasAllotment reports whether the visitor's code or membership opens unsold places. A ballot leaves them on sale.
func HasAllotment(v *Visit, e *catalog.Event) bool {
	r, _ := RightsAt(v, e) // the event's own page reports an error
	reach, _, _ := ReachAt(v, e, &r)
	if len(reach.Allotments) == 0 {
		return false
	}
	places, err := v.Catalog.Places(v.R.Context(), e, reach.Allotments...)
	return err != nil || places.Total.Free+places.Total.Held > 0
}

// IsAtBoxOffice reports whether all of some ticket types cost money while the shop takes none online.
func IsAtBoxOffice(s *Server, e *catalog.Event, types []string) bool {
	if s.Sale.IsOnline() {
		return false
	}
	if len(types) == 0 {
		types = []string{""}
	}
	for category := range e.Prices {
		if slices.ContainsFunc(types, func(t string) bool { return e.PriceAlone(e.Price(t, category)) == 0 }) {
			return false
		}
	}
	return true
}

// A gift card's own amount is from a fifth of its price to ten times that price.
const minGiftDivisor, maxGiftFactor = 5, 10

// GiftRange returns the amounts that the buyer may name for a gift card; 0 = the card has its price only. A name with a
// digit probably says the amount already.
func GiftRange(v *Visit, e *catalog.Event) (minAmount, maxAmount int64, _ error) {
	if e.Kind != shows.GiftCard || e.HasSeats() || len(e.Areas) != 1 || len(e.TicketTypes) > 0 ||
		strings.ContainsFunc(e.Title()+e.Areas[0].Name, unicode.IsDigit) {
		return 0, 0, nil
	}

	may, err := v.Catalog.MaySetPrices(v.R.Context())
	if err != nil {
		return 0, 0, err
	}
	if !may {
		return 0, 0, nil
	}

	usual := e.Price("", e.Areas[0].Category)
	return max(1, usual/minGiftDivisor), usual * maxGiftFactor, nil
}

// Lack returns the key of the text that says why no place is free; "" = some are.
func Lack(left *catalog.Stock) string {
	switch {
	case left.IsSoldOut():
		return "seats_title"
	case left.IsInCarts():
		return "in_carts"
	case left.IsEmpty():
		return "none_on_sale"
	}
	return ""
}

// ReadProgramme reads the shows and goods that the visitor may see.
func ReadProgramme(v *Visit) (*catalog.Programme, error) { return v.Catalog.Programme(v.R.Context()) }

// MaxWished returns how many places a person may wait for. An offer has no code, and so not a code's limit.
func MaxWished(e *catalog.Event) int {
	return min(e.MaxPlacesPerHold, cmp.Or(e.MaxPlacesPerBuyer, e.MaxPlacesPerHold))
}
