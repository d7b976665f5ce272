package site

import (
	"math"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/cookies"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// BeginPurpose is what names of purchases are signed for. A purchase is named before it begins, so that a form that is
// sent twice begins it once. The signature is needed because other people know the bare id of a purchase, and the
// request that begins it learns its address.
const BeginPurpose = "begin"

// NewPurchase returns the purchase that a form begins, if its name was signed for a purpose.
func NewPurchase(v *Visit, purpose, event string) (*sale.Purchase, error) {
	id, valid := v.Keys.ReadLink(purpose, v.R.FormValue("id"))
	if !valid {
		return nil, ErrNotFound
	}
	return &sale.Purchase{ID: id, Event: event, Language: v.Lang, Origin: v.Origin()}, nil
}

// SharedFee returns the fee per order that a further line of a cart need not bear, at one of some events. x is the
// cart's exchange, or nil.
func SharedFee(v *Visit, page *OrderPage, x *Exchange, at ...*catalog.Event) (fee int64, _ error) {
	if !slices.ContainsFunc(at, func(e *catalog.Event) bool { return e.OrderFee() > 0 }) {
		return 0, nil
	}
	if x != nil && x.WaivesFee && page.Request.Exchanged != "" {
		return math.MaxInt64, nil
	}

	for _, l := range page.Chosen() {
		if l.Price() > l.Discount {
			fee = max(fee, page.EventOf(l.Event).OrderFee())
		}
	}

	may, err := v.Sale.MayWaiveFees(v.R.Context())
	if err != nil {
		return 0, err
	}
	if !may {
		return 0, nil
	}
	return fee, nil
}

// A choice joins the cart that its browser has begun. A cart that the browser has only seen does not count: the person
// who has sent its link would get the tickets, too.

// TakesMore reports whether a buyer's next choice may join a purchase. An offer of the waiting list, a link for paying
// and an exchange stay carts of their own.
func TakesMore(p *sale.Purchase) bool {
	return p.IsCart() && (p.PayUntil == 0 || p.IsHeld()) && !p.IsOffer() && !p.Request.ByStaff && p.Request.Instead == ""
}

// KeepOpenCart notes that the browser has begun a cart.
func KeepOpenCart(v *Visit, p *sale.Purchase) {
	if !v.IsLedHere && !v.IsNameShared && p.Request.Instead == "" {
		v.SetCookie(cookies.OpenCart, v.Tickets.PathOf(p))
	}
}

// OpenCart returns the cart that a new purchase is to join; nil = it begins by itself.
func OpenCart(v *Visit, p *sale.Purchase) (*sale.Purchase, error) {
	path := v.Cookie(cookies.OpenCart.Name)
	if path == "" || path == v.Tickets.PathOf(p) || v.IsLedHere || p.Request.Instead != "" {
		return nil, nil
	}
	cart, err := purchaseAt(v, path)
	if err != nil {
		return nil, err
	}
	if cart == nil || !TakesMore(cart) {
		return nil, nil
	}
	return cart, nil
}

// Fees returns the part of the cart's total that is not for places.
func (p *OrderPage) Fees() int64 {
	fees := p.Purchase.Amount + p.Discount
	for _, l := range p.Lines {
		if l.IsExtra {
			fees -= l.Total
		} else {
			fees -= l.Price()
		}
	}
	return fees
}
