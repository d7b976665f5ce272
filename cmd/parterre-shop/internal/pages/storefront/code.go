package storefront

import (
	"net/url"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/membership"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/cookies"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

// A browser keeps one code and one gift card for the next carts. Each has a signed cookie that is named after its kind.

// keepCode stores a code or gift card in the browser. An empty id removes it.
func (v *visit) keepCode(kind, id string) {
	cookie := cookies.Code
	if kind == codes.GiftCard {
		cookie = cookies.GiftCard
	}
	if id != "" {
		id = v.Keys.Link(kind, id)
	}
	v.setCookie(cookie, id)
}

// keptCode returns the browser's code or gift card, or nil.
func (v *visit) keptCode(kind string) (*codes.Code, error) {
	id, valid := v.Keys.ReadLink(kind, v.cookie(kind))
	if !valid {
		return nil, nil
	}
	return v.Sale.FindCode(v.r.Context(), id)
}

// readCode looks up a typed code. wrong is the note that says why it does not count at an event; a nil event means any.
// in is the purchase into which it was typed, or nil.
func (v *visit) readCode(text string, at *catalog.Event, in *sale.Purchase) (c *codes.Code, wrong string, err error) {
	if c, err = v.Sale.LookUpCode(v.r.Context(), text); err != nil {
		return nil, "", err
	}
	try := &codes.Try{Found: c, Address: v.r.Header.Get(v.AddressHeader)}
	try.Apparent, try.IsOfConnection = form.ApparentAddress(v.r)
	if in != nil && in.Step == sale.Cart && in.IsHeld() {
		try.Cart, try.CartBegan = in.ID, time.UnixMilli(in.Created)
	}
	switch {
	case !v.Guesses.Allows(try, time.Now()):
		wrong = "code_slow"
	case c == nil:
		wrong = "code_unknown"
	case c.HasEnded():
		wrong = "code_ended"
	case !c.HasBegun():
		wrong = "code_early"
	case c.IsUsedUp() && c.Kind == codes.GiftCard:
		wrong = "gift_empty"
	case c.IsUsedUp():
		wrong = "code_used_up"
	case at != nil && c.Kind == codes.GiftCard && at.Show.Kind == shows.GiftCard:
		wrong = "gift_for_gift"
	case at != nil && !v.covers(c, at):
		wrong = "code_elsewhere"
	}
	return c, wrong, nil
}

// covers reports whether a code counts at an event. Package sale cannot recognise the extras that have no kind.
func (v *visit) covers(c *codes.Code, e *catalog.Event) bool {
	if !c.Covers(e.Key(), &e.Show, e.Currency) {
		return false
	}
	if c.Kind == codes.GiftCard || c.Scope == e.Key() {
		return true
	}
	isExtra, err := v.Catalog.IsExtra(v.r.Context(), e)
	return err == nil && !isExtra
}

// followCode takes the code of a link, and leads to the events for which it counts.
func (v *visit) followCode() error {
	c, wrong, err := v.readCode(v.r.PathValue("code"), nil, nil)
	if err != nil {
		return err
	}
	if wrong != "" {
		return v.goTo("/?note=" + wrong)
	}
	v.keepCode(c.Kind, c.ID)
	to := "/"
	if show := shows.ShowKey(c.Scope); show != c.Scope {
		if all, err := v.programme(); err == nil && all.Show(c.Scope) != nil {
			to = "/s/" + show
		}
	} else if c.Scope != shows.All {
		if e, err := v.Catalog.Event(v.r.Context(), c.Scope); err == nil { // else it is a group, or a draft
			to = e.Path()
		}
	}
	return v.goTo(to + "?note=" + c.Kind + "_kept")
}

// typeCode takes the code of an event's form, or removes the browser's code or gift card.
func (v *visit) typeCode(event *catalog.Event) error {
	back := func(note string) error {
		return v.goTo(withQuery(event.Path(), url.Values{"note": {note}, "instead": {v.r.FormValue("instead")}}))
	}
	if kind := v.r.FormValue("remove"); kind == codes.Plain || kind == codes.GiftCard {
		v.keepCode(kind, "")
		return back("")
	}
	c, wrong, err := v.readCode(v.r.FormValue("code"), event, nil)
	if err != nil {
		return err
	}
	if wrong != "" {
		return back(wrong)
	}
	v.keepCode(c.Kind, c.ID)
	return back(c.Kind + "_kept")
}

// rights are what a visitor may take at an event besides the places and prices for everybody.
type rights struct {
	IsMember       bool
	Code, GiftCard *codes.Code // nil = the browser has none for this event
	// Opens reports whether the code still opens its ticket types and allotments.
	Opens bool
}

// opened returns the beginnings of the keys of the ticket types that the code opens.
func (r *rights) opened() []string {
	if !r.Opens {
		return nil
	}
	return r.Code.Types
}

// ownLimit returns the code's limit of places for one date, which replaces the event's; 0 = there is none.
func (r *rights) ownLimit() int {
	if !r.Opens {
		return 0
	}
	return int(r.Code.PerOrder)
}

// rightsAt returns the visitor's rights at an event. An exchange has the code of its old tickets.
func (v *visit) rightsAt(event *catalog.Event) (r rights, err error) {
	r.IsMember = v.isMember()
	if r.GiftCard, err = v.keptCode(codes.GiftCard); err != nil {
		return r, err
	}
	if c := r.GiftCard; c != nil && (!c.IsValid() || c.IsUsedUp() || !v.covers(c, event)) {
		r.GiftCard = nil
	}
	if r.Code, err = v.exchangedCode(); r.Code == nil && err == nil {
		r.Code, err = v.keptCode(codes.Plain)
		if r.Code != nil && !r.Code.IsValid() {
			r.Code = nil
		}
		r.Opens = r.Code != nil && !r.Code.IsUsedUp()
	} else {
		r.Opens = r.Code != nil
	}
	if r.Code != nil && !v.covers(r.Code, event) {
		r.Code, r.Opens = nil, false
	}
	return r, err
}

// exchangedCode returns the code of the purchase that a request exchanges, or nil.
func (v *visit) exchangedCode() (*codes.Code, error) {
	p, err := v.purchaseAt(v.r.FormValue("instead"))
	if p == nil || p.CodeUses == 0 {
		return nil, err
	}
	v.keepCode(codes.Plain, p.Code) // for the seat map's requests
	return v.Sale.FindCode(v.r.Context(), p.Code)
}

// mapTypes returns the ticket types that the seat map may show, and the code's own limit of places. A code that is used
// up still counts, since an exchange may use it.
func (v *visit) mapTypes(event *catalog.Event) (types []string, limit int, err error) {
	c, err := v.keptCode(codes.Plain)
	if c == nil || !v.covers(c, event) {
		return event.Types(v.isMember()), 0, err
	}
	return event.Types(v.isMember(), c.Types...), int(c.PerOrder), err
}

// reach returns where a buyer may take places at an event, and the rights that open some of these places.
func (v *visit) reach(event *catalog.Event, r *rights) (reach catalog.Reach, needed rights, err error) {
	var names []string
	if r.IsMember {
		names = append(names, membership.Allotment)
	}
	free := len(names) // the allotments that need no code
	if r.Opens {
		names = append(names, r.Code.Allotments...)
	}
	if r.ownLimit() > 0 {
		needed.Code = r.Code
	}
	var own []*client.Allotment
	for _, name := range names {
		a, err := v.Catalog.Allotment(v.r.Context(), event, name)
		if err != nil {
			return reach, needed, err
		}
		if own = append(own, a); a != nil && slices.Contains(names[:free], name) {
			needed.IsMember = true
		} else if a != nil {
			needed.Code = r.Code
		}
	}
	return event.Reach(own...), needed, nil
}

// purpose returns what the name of a purchase is signed for if its seat map may take places that only these rights
// open. Such a purchase cannot begin without them.
func (r *rights) purpose() string {
	purpose := beginPurpose
	if r.IsMember {
		purpose += " as member"
	}
	if r.Code != nil {
		purpose += " with " + r.Code.ID
	}
	return purpose
}
