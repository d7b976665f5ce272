package site

import (
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/membership"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/cookies"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/httpapi/client"
)

// Rights are what a visitor may take at an event besides the places and prices for everybody.
type Rights struct {
	IsMember       bool
	Code, GiftCard *codes.Code // nil = the browser has none for this event
	// Opens reports whether the code still opens its ticket types and allotments.
	Opens bool
}

// Opened returns the beginnings of the keys of the ticket types that the code opens.
func (r *Rights) Opened() []string {
	if !r.Opens {
		return nil
	}
	return r.Code.Types
}

// OwnLimit returns the code's limit of places for one date, which replaces the event's; 0 = there is none.
func (r *Rights) OwnLimit() int {
	if !r.Opens {
		return 0
	}
	return int(r.Code.PerOrder)
}

// RightsAt returns the visitor's rights at an event. An exchange has the code of its old tickets. Beside an error, it
// returns the rights that it has read so far.
func RightsAt(v *Visit, event *catalog.Event) (r Rights, err error) {
	r.IsMember = IsMember(v)

	if r.GiftCard, err = KeptCode(v, codes.GiftCard); err != nil {
		return r, err
	}
	if c := r.GiftCard; c != nil && (!c.IsValid() || c.IsUsedUp() || !Covers(v, c, event)) {
		r.GiftCard = nil
	}

	if r.Code, err = exchangedCode(v); err != nil {
		return r, err
	}
	if r.Code != nil {
		r.Opens = true
	} else {
		if r.Code, err = KeptCode(v, codes.Plain); err != nil {
			return r, err
		}
		if r.Code != nil && !r.Code.IsValid() {
			r.Code = nil
		}
		r.Opens = r.Code != nil && !r.Code.IsUsedUp()
	}

	if r.Code != nil && !Covers(v, r.Code, event) {
		r.Code = nil
		r.Opens = false
	}
	return r, nil
}

// exchangedCode returns the code of the purchase that a request exchanges, or nil.
func exchangedCode(v *Visit) (*codes.Code, error) {
	p, err := purchaseAt(v, v.R.FormValue("instead"))
	if err != nil {
		return nil, err
	}
	if p == nil || p.CodeUses == 0 {
		return nil, nil
	}

	KeepCode(v, codes.Plain, p.Code) // for the seat map's requests
	return v.Sale.FindCode(v.R.Context(), p.Code)
}

// ReachAt returns where a buyer may take places at an event, and the rights that open some of these places.
func ReachAt(v *Visit, event *catalog.Event, r *Rights) (reach catalog.Reach, needed Rights, err error) {
	var names []string
	if r.IsMember {
		names = append(names, membership.Allotment)
	}
	free := len(names) // the allotments that need no code
	if r.Opens {
		names = append(names, r.Code.Allotments...)
	}
	if r.OwnLimit() > 0 {
		needed.Code = r.Code
	}
	var own []*client.Allotment
	for _, name := range names {
		a, err := v.Catalog.Allotment(v.R.Context(), event, name)
		if err != nil {
			return reach, needed, err
		}
		own = append(own, a)
		if a != nil && slices.Contains(names[:free], name) {
			needed.IsMember = true
		} else if a != nil {
			needed.Code = r.Code
		}
	}
	return event.Reach(own...), needed, nil
}

// Purpose returns what the name of a purchase is signed for if its seat map may take places that only these rights
// open. Such a purchase cannot begin without them.
func (r *Rights) Purpose() string {
	purpose := BeginPurpose
	if r.IsMember {
		purpose += " as member"
	}
	if r.Code != nil {
		purpose += " with " + r.Code.ID
	}
	return purpose
}

// IsMember reports whether a request comes from a member. The link in its cookie is checked each time.
func IsMember(v *Visit) bool {
	is, err := v.Memberships.IsMember(v.R.Context(), v.Cookie(cookies.Member.Name))
	if err != nil {
		v.Log.Warn("a membership cannot be looked up", "error", err)
	}
	return is
}
