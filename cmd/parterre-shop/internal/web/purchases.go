package web

import (
	"crypto/rand"
	"errors"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/personal/cookies"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/work"
)

// cookies.Purchase has the names of a browser's purchases on one page, with nameSeparator between them: first the
// purchase that begins next, then the purchases that are under way.
const (
	nameSeparator = "~"
	maxCarts      = 16
)

// purchases are a browser's purchases on one page.
type purchases struct {
	name, id string   // of the purchase that begins next
	carts    []string // paths
	names    string   // all names, for the browser to keep
}

// nextPurchase returns the purchase that begins next in this browser, and the addresses of its carts. The name stays
// the same until the purchase begins, since the seat map holds places for it.
func (v *visit) nextPurchase(purpose string) (name, id string, carts []string, err error) {
	next, err := v.purchasesOf(v.cookie(cookies.Purchase.Name), purpose)
	if err != nil {
		return "", "", nil, err
	}
	v.setCookie(cookies.Purchase.At(v.r.URL.Path), next.names)
	return next.name, next.id, next.carts, nil
}

// purchasesOf finds out what has become of the purchases whose names a browser has kept.
func (v *visit) purchasesOf(names, purpose string) (*purchases, error) {
	next := &purchases{}
	var open []string
	for _, known := range strings.SplitN(names, nameSeparator, maxCarts+2) {
		id, valid := v.Keys.ReadLink(purpose, known)
		if !valid {
			continue
		}
		switch p, err := v.Sale.Find(v.r.Context(), id); {
		case errors.Is(err, sale.ErrNotFound):
			next.name, next.id = known, id
		case err != nil: // a new name would hide what is held for this one
			return nil, err
		case p.SoldAt == 0 && p.Step != work.Failed:
			open, next.carts = append(open, known), append(next.carts, v.Tickets.Path(id))
		}
	}
	if next.id == "" {
		next.id = rand.Text()
		next.name = v.Keys.Link(purpose, next.id)
	}
	next.names = strings.Join(append([]string{next.name}, open...), nameSeparator)
	return next, nil
}
