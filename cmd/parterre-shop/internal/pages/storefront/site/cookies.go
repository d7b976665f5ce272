package site

import (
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

// CartLink leads to a cart.
type CartLink struct {
	Path  string
	Count int
	Until int64
}

// SetCookie stores a value in the browser. An empty value deletes the cookie.
func (v *Visit) SetCookie(kind cookies.Kind, value string) {
	http.SetCookie(v.W, kind.New(value, v.Tickets.URL))
}

// Cookie returns the value that the browser has sent under a name; "" = none.
func (v *Visit) Cookie(name string) string {
	c, err := v.R.Cookie(name)
	if err != nil {
		return ""
	}
	return c.Value
}

// KeepCart notes in the browser the cart that it has seen last.
func KeepCart(v *Visit, c *CartLink) {
	v.SetCookie(cookies.Cart, fmt.Sprintf("%d~%d~%s", c.Count, c.Until, c.Path))
}

// ForgetCart forgets the cart at a path, unless the browser has a newer one.
func ForgetCart(v *Visit, path string) {
	if c := v.LastCart(); c != nil && c.Path == path {
		v.SetCookie(cookies.Cart, "")
	}
}

// LastCart returns the cart that the browser has seen last; nil = there is none, or its time is over.
func (v *Visit) LastCart() *CartLink {
	c := &CartLink{}
	_, err := fmt.Sscanf(v.Cookie(cookies.Cart.Name), "%d~%d~%s", &c.Count, &c.Until, &c.Path)
	if err != nil || c.Until < jobs.Now() || !strings.HasPrefix(c.Path, "/o/") {
		return nil
	}
	return c
}

// KeepOrder notes in the browser that it has bought or accepted a purchase. The browser forgets a gift card that has
// paid, since the next buyer there may be another person.
func KeepOrder(v *Visit, p *sale.Purchase) {
	v.SetCookie(cookies.Order.For(p.ID), v.Sale.Link(p.ID, p.Edition))
	if p.GiftCard != "" {
		v.SetCookie(cookies.GiftCard, "")
	}
}

// maxExchanged is how many orders a browser remembers as being exchanged.
const maxExchanged = 5

// KeepExchanged notes in the browser that it has begun to exchange tickets of the order at a path.
func KeepExchanged(v *Visit, path string) {
	others := slices.DeleteFunc(exchangedOrders(v), func(other string) bool { return other == path || other == "" })
	paths := append([]string{path}, others[:min(len(others), maxExchanged-1)]...)
	v.SetCookie(cookies.Exchange, strings.Join(paths, NameSeparator))
}

// exchangedOrders returns the paths that KeepExchanged has noted, the newest first.
func exchangedOrders(v *Visit) []string {
	return strings.Split(v.Cookie(cookies.Exchange.Name), NameSeparator)
}

// NameSeparator stands between the names or paths in a cookie.
const NameSeparator = "~"
