package storefront

import (
	"errors"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/mailaddr"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/httpapi/client"
)

// ordersPage asks for a mail address, or lists what was bought with one.
type ordersPage struct {
	Sent, Listed bool
	Members      bool // can sign in
	Orders       []*ticket.Order
}

// askForOrders lists what this browser has bought, and offers to find other orders.
func (v *visit) askForOrders(purchases []*sale.Purchase) error {
	return v.list(&ordersPage{Members: v.Members != nil}, purchases)
}

// sendOrders answers the same whether the address is known or not.
func (v *visit) sendOrders() error {
	if _, wrong := readMail(v.r, v.Post); wrong != "" {
		v.keepTyped()
		return v.goTo("/orders?note=" + wrong)
	}
	for _, address := range mailaddr.Spellings(v.r.FormValue("mail")) {
		if err := errors.Join(v.Post.SendOrders(v.r.Context(), address), v.Memberships.SendLink(address)); err != nil {
			return err
		}
	}
	return v.list(&ordersPage{Sent: true}, nil)
}

func (v *visit) listOrders() error {
	hash, valid := v.Post.ReadOrdersLink(v.r.PathValue("link"))
	if !valid {
		return errNotFound
	}
	purchases, err := v.Sale.OfMail(v.r.Context(), hash)
	if err != nil {
		return err
	}
	return v.list(&ordersPage{Listed: true}, purchases)
}

func (v *visit) list(page *ordersPage, purchases []*sale.Purchase) error {
	for _, p := range purchases {
		o, err := v.Tickets.OrderOf(v.r.Context(), p, v.Lang)
		if client.CodeOf(err) == client.CodeUnknownEvent { // the cluster has lost it
			continue
		}
		if err != nil {
			return err
		}
		page.Orders = append(page.Orders, o)
	}
	return v.show("orders", v.T("orders_title"), page)
}
