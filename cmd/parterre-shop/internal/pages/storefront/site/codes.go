package site

import (
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/cookies"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// A browser keeps one code and one gift card for the next carts. Each has a signed cookie that is named after its kind.

// KeepCode stores a code or gift card in the browser. An empty id removes it.
func KeepCode(v *Visit, kind, id string) {
	cookie := cookies.Code
	if kind == codes.GiftCard {
		cookie = cookies.GiftCard
	}
	if id != "" {
		id = v.Keys.Link(kind, id)
	}
	v.SetCookie(cookie, id)
}

// KeptCode returns the browser's code or gift card, or nil.
func KeptCode(v *Visit, kind string) (*codes.Code, error) {
	id, valid := v.Keys.ReadLink(kind, v.Cookie(kind))
	if !valid {
		return nil, nil
	}
	return v.Sale.FindCode(v.R.Context(), id)
}

// ReadCode looks up a typed code. wrong is the note that says why it does not count at an event; a nil event means any.
// in is the purchase into which it was typed, or nil.
func ReadCode(v *Visit, text string, at *catalog.Event, in *sale.Purchase) (c *codes.Code, wrong string, err error) {
	if c, err = v.Sale.LookUpCode(v.R.Context(), text); err != nil {
		return nil, "", err
	}
	if c != nil && c.IsForTill {
		c = nil
	}
	try := &codes.Try{Found: c, Address: v.Clients.Network(v.R)}
	try.Apparent, try.IsOfConnection = v.Clients.Apparent(v.R)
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
	case at != nil && !Covers(v, c, at):
		wrong = "code_elsewhere"
	}
	return c, wrong, nil
}

// Covers reports whether a code counts at an event. Package sale cannot recognise the extras that have no kind.
func Covers(v *Visit, c *codes.Code, e *catalog.Event) bool {
	if !c.Covers(e.Key(), &e.Show, e.Currency) {
		return false
	}
	if c.Kind == codes.GiftCard || c.Scope == e.Key() {
		return true
	}
	isExtra, err := v.Catalog.IsExtra(v.R.Context(), e)
	return err == nil && !isExtra
}

// MapTypes returns the ticket types that the seat map may show, and the code's own limit of places. A code that is used
// up still counts, since an exchange may use it. Beside an error, it returns the types that need no code.
func MapTypes(v *Visit, event *catalog.Event) (types []string, limit int, err error) {
	c, err := KeptCode(v, codes.Plain)
	if err != nil {
		return event.Types(IsMember(v)), 0, err
	}
	if c == nil || !Covers(v, c, event) {
		return event.Types(IsMember(v)), 0, nil
	}
	return event.Types(IsMember(v), c.Types...), int(c.PerOrder), nil
}
