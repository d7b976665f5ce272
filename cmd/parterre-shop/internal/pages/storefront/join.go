package storefront

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/cookies"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/httpapi/client"
)

// A choice joins the cart that its browser has begun. A cart that the browser has only seen does not count: the person
// who has sent its link would get the tickets, too.

// takesMore reports whether a buyer's next choice may join a purchase. An offer of the waiting list, a link for paying
// and an exchange stay carts of their own.
func takesMore(p *sale.Purchase) bool {
	return p.IsCart() && (p.PayUntil == 0 || p.IsHeld()) && !p.IsOffer() && !p.Request.ByStaff && p.Request.Instead == ""
}

// keepOpenCart notes that the browser has begun a cart.
func (v *visit) keepOpenCart(p *sale.Purchase) {
	if !v.isLedHere && !v.isNameShared && p.Request.Instead == "" {
		v.setCookie(cookies.OpenCart, v.Tickets.PathOf(p))
	}
}

// hasBegun reports whether a purchase is the last cart that the browser has begun.
func (v *visit) hasBegun(p *sale.Purchase) bool {
	return v.cookie(cookies.OpenCart.Name) == v.Tickets.PathOf(p)
}

// openCart returns the cart that a new purchase is to join; nil = it begins by itself.
func (v *visit) openCart(p *sale.Purchase) (*sale.Purchase, error) {
	path := v.cookie(cookies.OpenCart.Name)
	if path == "" || path == v.Tickets.PathOf(p) || v.isLedHere || p.Request.Instead != "" {
		return nil, nil
	}
	cart, err := v.purchaseAt(path)
	if cart == nil || err != nil || !takesMore(cart) {
		return nil, err
	}
	return cart, nil
}

// nameSeatsInCart gives the page of an event the seats and tables that the browser's open cart has there, and
// notes whether that cart bears the fee already.
func (v *visit) nameSeatsInCart(page *eventPage, next string) error {
	if v.lastCart() == nil {
		return nil
	}
	cart, err := v.openCart(&sale.Purchase{ID: next})
	if cart == nil {
		return err
	}
	for _, l := range cart.Chosen() {
		for _, at := range l.Places {
			if at.Area == "" && slices.Contains(l.Events(), page.Key()) {
				page.InCart = ticket.Join(", ", page.InCart, page.PlaceName(v.Words, at.Seat+at.Table, false).Name)
			}
		}
	}
	shown, err := v.pageOf(cart)
	if err != nil {
		return err
	}
	fee, err := v.sharedFee(shown, page.Event)
	page.OpenCart = shown.Path
	page.isFeeShared = fee >= page.OrderFee() && page.Instead == "" // an exchange is a cart of its own
	return err
}

// linesOf returns the lines of a purchase that has not begun. The same form gives the same IDs.
func linesOf(p *sale.Purchase) []*sale.Line {
	if len(p.Lines) > 0 {
		return p.Lines
	}
	l := &sale.Line{ID: p.Hold, Event: p.Event, Hold: p.Hold, Choice: p.Request.Choice}
	if l.ID == "" {
		l.ID = fmt.Sprintf("%.8x", sha256.Sum256([]byte(p.ID+wishOf(l))))
	}
	return []*sale.Line{l}
}

// wishOf returns a text that is the same for lines which ask for the same.
func wishOf(l *sale.Line) string {
	text, _ := json.Marshal([]any{l.Event, &l.Choice}) // of texts and numbers only
	return string(text)
}

// hasChoice reports whether a purchase has a line that was chosen under a name.
func hasChoice(had *sale.Purchase, name string, l *sale.Line) bool {
	first := had.Line(sale.FirstLine)
	return had.Has(l) || had.ID == name && first != nil && l.Hold == "" && wishOf(first) == wishOf(l)
}

// join adds the lines that were chosen for a purchase to a cart, and leads to that cart. It returns sale.ErrNoCart or
// sale.ErrNameTaken if it has not answered.
func (v *visit) join(cart, p *sale.Purchase, lines []*sale.Line) error {
	ctx, note := v.r.Context(), ""
	if hasChoice(cart, p.ID, lines[0]) {
		return v.followMap(cart, lines[0])
	}
	if l := lines[0]; l.Hold != "" {
		h, err := v.Sale.Core.GetHold(ctx, l.Event, l.Hold)
		if client.CodeOf(err) == client.CodeUnknownHold || err == nil && h.Buyer != p.ID {
			return errNotFound
		}
	}
	lines = slices.DeleteFunc(slices.Clone(lines), func(l *sale.Line) bool {
		return l.IsExtra && cart.QuantityOf(l.Event, l.Areas[0].Area) > 0 // the buyer has chosen that quantity since
	})
	err := v.Sale.ChangeCart(ctx, cart.ID, sale.Change{Add: lines, Name: p.ID, Code: p.Code, GiftCard: p.GiftCard})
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
		v.release(p.ID, lines[0])
	}
	return v.goTo(withQuery(v.Tickets.PathOf(cart), url.Values{"note": {note}}))
}

// followMap leads to a purchase that has a line already. A second tab's seat map may have changed its hold.
func (v *visit) followMap(p *sale.Purchase, l *sale.Line) (err error) {
	if l.Hold != "" {
		err = v.Sale.FollowMap(v.r.Context(), p, l.Hold)
	}
	return v.backTo(p, err)
}

// beginAgain answers a form whose name was used before: it was sent twice, or two tabs had the same name.
func (v *visit) beginAgain(p *sale.Purchase, lines []*sale.Line) error {
	had, err := v.Sale.Find(v.r.Context(), p.ID)
	if err != nil {
		return err
	}
	hasJoined := had.Joined != ""
	if hasJoined {
		if had, err = v.Sale.Find(v.r.Context(), had.Joined); err != nil {
			return err
		}
	}
	// The name alone must not lead to the cart that it has joined, or to the new link after a corrected address.
	if hasJoined && !v.hasBegun(had) || had.Edition != "" {
		v.release(p.ID, lines[0])
		return v.goTo(choicePath(lines[0].Event, lines[0].Choice.Season) + "?note=stale_page")
	}
	if hasChoice(had, p.ID, lines[0]) && had.Request.Instead == p.Request.Instead {
		return v.followMap(had, lines[0])
	}
	if takesMore(had) && p.Request.Instead == "" {
		if err := v.join(had, p, lines); !errors.Is(err, sale.ErrNoCart) {
			return err
		}
	}
	if had.Hold != "" { // else the shop is still making a hold, and cannot tell it from this one
		v.release(p.ID, lines[0])
	}
	if had.Step == jobs.Failed {
		return v.backTo(had, nil)
	}
	return v.goTo(v.Tickets.PathOf(had) + "?note=other_tab")
}

// release gives back what a seat map holds under a name, for a line that no cart has got: no page would show it.
func (v *visit) release(name string, l *sale.Line) {
	if l.Hold == "" {
		return
	}
	owner, err := v.Sale.Find(v.r.Context(), name)
	if err == nil && owner.Joined != "" {
		owner, err = v.Sale.Find(v.r.Context(), owner.Joined)
	}
	if err == nil && owner.Has(l) || err != nil && !errors.Is(err, sale.ErrNotFound) {
		return
	}
	hold, err := v.Sale.Core.GetHold(v.r.Context(), l.Event, l.Hold)
	if err == nil && hold.Buyer == name {
		err = v.Sale.Core.Release(v.r.Context(), l.Event, l.Hold)
	}
	if err != nil {
		v.Log.Warn("places of a second tab stay held until their hold expires", "error", err)
	}
}

// startEmbedded answers the embedded seat map, whose request has no cookies. Its choice begins at the address that the
// browser opens next, where it can join a cart.
func (v *visit) startEmbedded(event *catalog.Event) error {
	if _, err := v.newPurchase(beginPurpose, event.Key()); err != nil {
		return err
	}
	if v.r.FormValue("hold") == "" || v.r.FormValue("pass") != "" || v.r.FormValue("instead") != "" {
		return v.start(event)
	}
	return v.goTo(withQuery(event.Path()+"/cart", url.Values{"id": {v.r.FormValue("id")}, "hold": {v.r.FormValue("hold")}}))
}

// comeFromEmbedded begins or joins a cart with the hold of an embedded seat map. Anybody can send a link to this
// address, so only a browser that comes from an admitted site connects the choice with its own cart.
func (v *visit) comeFromEmbedded(event *catalog.Event) error {
	if v.r.FormValue("hold") == "" {
		return v.goTo(event.Path())
	}
	from, err := url.Parse(v.r.Referer())
	v.isLedHere = err != nil || !slices.Contains(v.EmbedIn, from.Scheme+"://"+from.Host)
	return v.start(event)
}
