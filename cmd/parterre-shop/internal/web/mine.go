package web

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/work"
)

// A browser keeps its last cart and its orders in cookies, so that the top of every page leads to them without a look
// into the database.
const (
	cartCookie  = "cart"
	orderCookie = "order-" // and the purchase; these cookies are sent to /orders only
	orderTime   = 400 * 24 * time.Hour
)

// cartLink leads to a cart.
type cartLink struct {
	Path  string
	Count int
	until int64
}

func (v *visit) setCookie(name, value, path string, lasts time.Duration) {
	http.SetCookie(v.w, &http.Cookie{
		Name: name, Value: value, Path: path, MaxAge: int(lasts.Seconds()), HttpOnly: true,
		SameSite: http.SameSiteLaxMode, Secure: strings.HasPrefix(v.Tickets.URL, "https:"),
	})
}

func (v *visit) keepCart(c *cartLink) {
	v.setCookie(cartCookie, fmt.Sprintf("%d~%d~%s", c.Count, c.until, c.Path), "/", purchaseTime)
}

// forgetCart forgets the cart at a path, unless the browser has a newer one.
func (v *visit) forgetCart(path string) {
	if c := v.lastCart(); c != nil && c.Path == path {
		v.setCookie(cartCookie, "", "/", -time.Second)
	}
}

// lastCart returns the cart that the browser has seen last; nil = there is none, or its time is over.
func (v *visit) lastCart() *cartLink {
	cookie, err := v.r.Cookie(cartCookie)
	if err != nil {
		return nil
	}
	c := &cartLink{}
	_, err = fmt.Sscanf(cookie.Value, "%d~%d~%s", &c.Count, &c.until, &c.Path)
	if err != nil || c.until < work.Now() || !strings.HasPrefix(c.Path, "/o/") {
		return nil
	}
	return c
}

// keepOrder notes in the browser that it has bought or accepted a purchase.
func (v *visit) keepOrder(p *sale.Purchase) {
	v.setCookie(orderCookie+p.ID, v.Sale.Link(p.ID, p.Edition), "/orders", orderTime)
}

// ownPurchases returns the purchases of this browser that led to tickets, the newest first.
func (v *visit) ownPurchases() (all []*sale.Purchase, err error) {
	const most = 30 // proxies refuse requests with many more cookies
	for _, c := range slices.Backward(v.r.Cookies()) {
		if id, _, _ := strings.Cut(c.Value, "."); c.Name != orderCookie+id {
			continue
		}
		switch p, err := v.Sale.FindByLink(v.r.Context(), c.Value, 0); {
		case errors.Is(err, sale.ErrNotFound), err == nil && (p.Step == work.Failed || len(all) == most):
			v.setCookie(c.Name, "", "/orders", -time.Second)
		case err != nil:
			return nil, err
		case p.SoldAt > 0:
			all = append(all, p)
		}
	}
	return all, nil
}

// forgetOrders removes the orders from a browser that other people use, too.
func (v *visit) forgetOrders() error {
	for _, c := range v.r.Cookies() {
		if strings.HasPrefix(c.Name, orderCookie) {
			v.setCookie(c.Name, "", "/orders", -time.Second)
		}
	}
	return v.goTo("/orders")
}
