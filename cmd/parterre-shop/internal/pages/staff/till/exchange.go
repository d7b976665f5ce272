package till

import (
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/desk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

// exchange is the negative line of a cart: tickets of an earlier order.
type exchange struct {
	*sale.Exchange
	Old *ticket.Order
}

// Given returns the tickets that the customer gives back.
func (x *exchange) Given() []ticket.Ticket { return ticket.Only(x.Old.Tickets, x.Names()) }

func readExchange(v *desk.Visit, order, key string, beganMillis int64) (*exchange, error) {
	old, err := desk.ReadOrder(v, order)
	if err != nil {
		return nil, err
	}
	x, err := v.Sale.PlanExchangeSince(v.R.Context(), old.Purchase, key, beganMillis)
	return &exchange{x, old}, desk.ExchangeError(old, err)
}

// planExchange returns the key of the tickets that an order's page has ticked, or else of those for an event.
func planExchange(v *desk.Visit, order, event string) (key string, err error) {
	old, err := desk.ReadOrder(v, order)
	if err != nil {
		return "", err
	}
	var x *sale.Exchange
	if v.R.Form.Has("ticket") {
		x, err = v.Sale.PlanExchange(v.R.Context(), old.Purchase, v.R.Form["ticket"])
	} else {
		x, err = v.Sale.PlanExchangeOfDate(v.R.Context(), old.Purchase, event)
	}
	if err != nil {
		return "", desk.ExchangeError(old, err)
	}
	return x.Key(), nil
}

// joinExchange brings the exchange that the form names into a cart that has begun without it.
func (v *visit) joinExchange() error {
	x, err := readExchange(v.Visit, v.Field("instead"), v.Field("exchanged"), 0)
	if err != nil {
		return err
	}
	return v.Sale.ExchangeInCart(v.R.Context(), v.cart, x.Old.Purchase, x.Exchange)
}

// readExchange reads the cart's exchange, or else the one that the address brings along.
func (s *screen) readExchange(v *desk.Visit) (err error) {
	b := s.Cart
	var beganMillis int64
	if r := &b.Request; r.Instead != "" {
		beganMillis = b.Created
		s.State.Set("instead", r.Instead)
		s.State.Set("exchanged", r.Exchanged)
	}
	if s.State.Get("instead") == "" {
		return nil
	}
	b.IsJoining = b.Step != "" && b.Request.Instead == ""
	b.Instead, err = readExchange(v, s.State.Get("instead"), s.State.Get("exchanged"), beganMillis)
	if b.Instead == nil {
		return err
	}
	if err != nil { // the tickets have ended meanwhile, and the cart can still be cleared
		b.Instead.Exchange, b.Trouble = &sale.Exchange{}, v.Describe(err).Text
		return nil
	}
	ways, err := v.Sale.WaysBack(v.R.Context(), b.Instead.Old.Purchase, b.Surplus())
	b.ByShop, b.ByHand = ways.ByProvider+ways.ToGiftCards, ways.AtTill+ways.ByBank
	return err
}
