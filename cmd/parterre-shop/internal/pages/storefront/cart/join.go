package cart

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/cookies"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

// hasBegun reports whether a purchase is the last cart that the browser has begun.
func hasBegun(v *site.Visit, p *sale.Purchase) bool {
	return v.Cookie(cookies.OpenCart.Name) == v.Tickets.PathOf(p)
}

// linesOf returns the lines of a purchase that has not begun. The same form gives the same IDs.
func linesOf(p *sale.Purchase) []*sale.Line {
	if len(p.Lines) > 0 {
		return p.Lines
	}
	l := &sale.Line{ID: p.Hold, Event: p.Event, Hold: p.Hold, Choice: p.Request.Choice}
	if l.ID == "" {
		l.ID = fmt.Sprintf("%.8x", sha256.Sum256([]byte(p.ID+choiceKey(l))))
	}
	return []*sale.Line{l}
}

// choiceKey returns a text that is the same for lines which ask for the same.
func choiceKey(l *sale.Line) string {
	text, _ := json.Marshal([]any{l.Event, &l.Choice}) // of texts and numbers only
	return string(text)
}

// hasChoice reports whether a purchase has a line that was chosen under a name.
func hasChoice(had *sale.Purchase, name string, l *sale.Line) bool {
	first := had.Line(sale.FirstLine)
	return had.Has(l) || had.ID == name && first != nil && l.Hold == "" && choiceKey(first) == choiceKey(l)
}

// join adds the lines that were chosen for a purchase to a cart, and leads to that cart. It returns sale.ErrNoCart or
// sale.ErrNameTaken if it has not answered.
func join(v *site.Visit, cart, p *sale.Purchase, lines []*sale.Line) error {
	ctx, note := v.R.Context(), ""
	if hasChoice(cart, p.ID, lines[0]) {
		return followMap(v, cart, lines[0])
	}
	if l := lines[0]; l.Hold != "" {
		h, err := v.Sale.Core.GetHold(ctx, l.Event, l.Hold)
		if client.CodeOf(err) == client.CodeUnknownHold || err == nil && h.Buyer != p.ID {
			return site.ErrNotFound
		}
	}
	lines = slices.DeleteFunc(slices.Clone(lines), func(l *sale.Line) bool {
		return l.IsExtra && cart.QuantityOf(l.Event, l.Areas[0].Area) > 0 // the buyer has chosen that quantity since
	})
	err := v.Sale.ChangeCart(ctx, cart.ID, sale.CartChange{Add: lines, Name: p.ID, Code: p.Code, GiftCard: p.GiftCard})
	switch {
	case errors.Is(err, sale.ErrCartFull):
		note = "cart_full"
	case errors.Is(err, sale.ErrOtherCode):
		note = "other_code"
	case err != nil:
		return err
	case p.Code != "" && p.Code != cart.Code && cart.CodeUses > 0:
		note = "one_code"
	}
	if err != nil {
		release(v, p.ID, lines[0])
	}
	return v.GoTo(site.WithQuery(v.Tickets.PathOf(cart), url.Values{"note": {note}}))
}

// followMap leads to a purchase that has a line already. A second tab's seat map may have changed its hold.
func followMap(v *site.Visit, p *sale.Purchase, l *sale.Line) (err error) {
	if l.Hold != "" {
		err = v.Sale.FollowMap(v.R.Context(), p, l.Hold)
	}
	return site.BackTo(v, p, err)
}

// beginAgain answers a form whose name was used before: it was sent twice, or two tabs had the same name.
func beginAgain(v *site.Visit, p *sale.Purchase, lines []*sale.Line) error {
	had, err := v.Sale.Find(v.R.Context(), p.ID)
	if err != nil {
		return err
	}
	hasJoined := had.Joined != ""
	if hasJoined {
		if had, err = v.Sale.Find(v.R.Context(), had.Joined); err != nil {
			return err
		}
	}
	// The name alone must not lead to the cart that it has joined, or to the new link after a corrected address.
	if hasJoined && !hasBegun(v, had) || had.Edition != "" {
		release(v, p.ID, lines[0])
		return v.GoTo(site.ChoicePath(lines[0].Event, lines[0].Choice.Season) + "?note=stale_page")
	}
	if hasChoice(had, p.ID, lines[0]) && had.Request.Instead == p.Request.Instead {
		return followMap(v, had, lines[0])
	}
	if site.TakesMore(had) && p.Request.Instead == "" {
		if err := join(v, had, p, lines); !errors.Is(err, sale.ErrNoCart) {
			return err
		}
	}
	if had.Hold != "" { // else the shop is still making a hold, and cannot tell it from this one
		release(v, p.ID, lines[0])
	}
	if had.Step == jobs.Failed {
		return site.BackTo(v, had, nil)
	}
	return v.GoTo(v.Tickets.PathOf(had) + "?note=other_tab")
}

// release gives back what a seat map holds under a name, for a line that no cart has got: no page would show it.
func release(v *site.Visit, name string, l *sale.Line) {
	if l.Hold == "" {
		return
	}
	owner, err := v.Sale.Find(v.R.Context(), name)
	if err == nil && owner.Joined != "" {
		owner, err = v.Sale.Find(v.R.Context(), owner.Joined)
	}
	if err == nil && owner.Has(l) || err != nil && !errors.Is(err, sale.ErrNotFound) {
		return
	}
	hold, err := v.Sale.Core.GetHold(v.R.Context(), l.Event, l.Hold)
	if err == nil && hold.Buyer == name {
		err = v.Sale.Core.Release(v.R.Context(), l.Event, l.Hold)
	}
	if err != nil {
		v.Log.Warn("places of a second tab stay held until their hold expires", "error", err)
	}
}
