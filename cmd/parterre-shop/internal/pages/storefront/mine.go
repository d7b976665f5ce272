package storefront

import (
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/cookies"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// A browser keeps its last cart and its orders in cookies, so that the top of every page leads to them without a look
// into the database.

// cartLink leads to a cart.
type cartLink struct {
	Path  string
	Count int
	until int64
}

// setCookie stores a value in the browser. An empty value deletes the cookie.
func (v *visit) setCookie(kind cookies.Kind, value string) {
	http.SetCookie(v.w, kind.New(value, v.Tickets.URL))
}

// cookie returns the value that the browser has sent under a name; "" = none.
func (v *visit) cookie(name string) string {
	c, err := v.r.Cookie(name)
	if err != nil {
		return ""
	}
	return c.Value
}

func (v *visit) keepCart(c *cartLink) {
	v.setCookie(cookies.Cart, fmt.Sprintf("%d~%d~%s", c.Count, c.until, c.Path))
}

// forgetCart forgets the cart at a path, unless the browser has a newer one.
func (v *visit) forgetCart(path string) {
	if c := v.lastCart(); c != nil && c.Path == path {
		v.setCookie(cookies.Cart, "")
	}
}

// lastCart returns the cart that the browser has seen last; nil = there is none, or its time is over.
func (v *visit) lastCart() *cartLink {
	c := &cartLink{}
	_, err := fmt.Sscanf(v.cookie(cookies.Cart.Name), "%d~%d~%s", &c.Count, &c.until, &c.Path)
	if err != nil || c.until < jobs.Now() || !strings.HasPrefix(c.Path, "/o/") {
		return nil
	}
	return c
}

// keepOrder notes in the browser that it has bought or accepted a purchase. The browser forgets a gift card that has
// paid, since the next buyer there may be another person.
func (v *visit) keepOrder(p *sale.Purchase) {
	v.setCookie(cookies.Order.For(p.ID), v.Sale.Link(p.ID, p.Edition))
	if p.GiftCard != "" {
		v.setCookie(cookies.GiftCard, "")
	}
}

// maxExchanged is how many orders a browser remembers as being exchanged.
const maxExchanged = 5

// keepExchanged notes in the browser that it has begun to exchange tickets of the order at a path.
func (v *visit) keepExchanged(path string) {
	others := slices.DeleteFunc(v.exchangedOrders(), func(other string) bool { return other == path || other == "" })
	paths := append([]string{path}, others[:min(len(others), maxExchanged-1)]...)
	v.setCookie(cookies.Exchange, strings.Join(paths, nameSeparator))
}

// exchangedOrders returns the paths that keepExchanged has noted, the newest first.
func (v *visit) exchangedOrders() []string {
	return strings.Split(v.cookie(cookies.Exchange.Name), nameSeparator)
}

// keepPage notes the page whose cookie leads to a cart that begins now. forgetOrders does not get that cookie itself.
func (v *visit) keepPage() {
	if _, err := v.r.Cookie(cookies.Purchase.Name); err == nil {
		v.setCookie(cookies.Page.For(base64.RawURLEncoding.EncodeToString([]byte(v.r.URL.Path))), "1")
	}
}

// ownPurchases returns the purchases of this browser that led to tickets, the newest first.
func (v *visit) ownPurchases() (all []*sale.Purchase, err error) {
	const most = 30  // proxies refuse requests with many more cookies
	left := 3 * most // reads of the database: anybody can send thousands of such cookies
	for _, c := range slices.Backward(v.r.Cookies()) {
		id, _, _ := strings.Cut(c.Value, ".")
		if c.Name != cookies.Order.For(id).Name {
			continue
		}
		if left--; left < 0 {
			break
		}
		switch p, err := v.Sale.FindByLink(v.r.Context(), c.Value, 0); {
		case errors.Is(err, sale.ErrNotFound), err == nil && (p.Step == jobs.Failed || len(all) == most):
			v.setCookie(cookies.Order.For(id), "")
		case err != nil:
			return nil, err
		case p.SoldAt > 0:
			all = append(all, p)
		}
	}
	return all, nil
}

// forgetOrders removes the orders and all other cookies of a buyer from a browser that other people use, too.
func (v *visit) forgetOrders() error {
	for _, kind := range cookies.OfBuyers {
		v.setCookie(kind, "")
	}
	for _, c := range v.r.Cookies() {
		if id, is := strings.CutPrefix(c.Name, cookies.Order.Name); is {
			v.setCookie(cookies.Order.For(id), "")
		}
		if page, is := strings.CutPrefix(c.Name, cookies.Page.Name); is {
			path, _ := base64.RawURLEncoding.DecodeString(page) // a wrong path has no cookie
			v.setCookie(cookies.Purchase.At(string(path)), "")
			v.setCookie(cookies.Page.For(page), "")
		}
	}
	return v.goTo("/orders")
}
