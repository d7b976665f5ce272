package account

import (
	"encoding/base64"
	"errors"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/cookies"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/mailaddr"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/httpapi/client"
)

// ordersPage asks for a mail address, or lists what was bought with one.
type ordersPage struct {
	Sent, Listed bool
	Members      bool // can sign in
	Orders       []*ticket.Order
	Recommended  []site.Recommended
}

// askForOrders lists what this browser has bought, and offers to find other orders.
func askForOrders(v *site.Visit, purchases []*sale.Purchase) error {
	return showOrders(v, &ordersPage{Members: v.Members != nil}, purchases)
}

// sendOrders answers the same whether the address is known or not.
func sendOrders(v *site.Visit) error {
	if _, wrong := site.ReadMail(v.R, v.Post); wrong != "" {
		v.KeepTyped()
		return v.GoTo("/orders?note=" + wrong)
	}
	for _, address := range mailaddr.Spellings(v.R.FormValue("mail")) {
		if err := errors.Join(v.Post.SendOrders(v.R.Context(), address), v.Memberships.SendLink(address)); err != nil {
			return err
		}
	}
	return showOrders(v, &ordersPage{Sent: true}, nil)
}

func listOrders(v *site.Visit) error {
	hash, valid := v.Post.ReadOrdersLink(v.R.PathValue("link"))
	if !valid {
		return site.ErrNotFound
	}
	purchases, err := v.Sale.PurchasesOfMail(v.R.Context(), hash)
	if err != nil {
		return err
	}
	return showOrders(v, &ordersPage{Listed: true}, purchases)
}

func showOrders(v *site.Visit, page *ordersPage, purchases []*sale.Purchase) error {
	for _, p := range purchases {
		o, err := v.Tickets.OrderOf(v.R.Context(), p, v.Lang)
		if client.CodeOf(err) == client.CodeUnknownEvent { // the cluster has lost it
			continue
		}
		if err != nil {
			return err
		}
		page.Orders = append(page.Orders, o)
	}
	page.Recommended = site.Recommend(v, page.Orders...)
	return pages.Show(v, "orders", v.T("orders_title"), page)
}

// ownPurchases returns the purchases of this browser that led to tickets, the newest first.
func ownPurchases(v *site.Visit) (all []*sale.Purchase, err error) {
	const maxCookies = 30  // proxies refuse requests with many more cookies
	left := 3 * maxCookies // reads of the database: anybody can send thousands of such cookies
	for _, c := range slices.Backward(v.R.Cookies()) {
		id, _, _ := strings.Cut(c.Value, ".")
		if c.Name != cookies.Order.For(id).Name {
			continue
		}
		left--
		if left < 0 {
			break
		}
		switch p, err := v.Sale.FindByLink(v.R.Context(), c.Value, 0); {
		case errors.Is(err, sale.ErrNotFound), err == nil && (p.Step == jobs.Failed || len(all) == maxCookies):
			v.SetCookie(cookies.Order.For(id), "")
		case err != nil:
			return nil, err
		case p.SoldAt > 0:
			all = append(all, p)
		}
	}
	return all, nil
}

// forgetOrders removes the orders and all other cookies of a buyer from a browser that other people use, too.
func forgetOrders(v *site.Visit) error {
	for _, kind := range cookies.OfBuyers {
		v.SetCookie(kind, "")
	}
	for _, c := range v.R.Cookies() {
		if id, is := strings.CutPrefix(c.Name, cookies.Order.Name); is {
			v.SetCookie(cookies.Order.For(id), "")
		}
		if page, is := strings.CutPrefix(c.Name, cookies.Page.Name); is {
			path, _ := base64.RawURLEncoding.DecodeString(page) // a wrong path has no cookie
			v.SetCookie(cookies.Purchase.At(string(path)), "")
			v.SetCookie(cookies.Page.For(page), "")
		}
	}
	return v.GoTo("/orders")
}
