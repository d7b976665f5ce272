package cart

import (
	"errors"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

// exchangeIn returns the exchange that paying a cart would make; nil = none.
func exchangeIn(v *site.Visit, p *sale.Purchase) (*site.Exchange, error) {
	ctx := v.R.Context()
	isLost, err := v.Sale.HasLostExchange(ctx, p)
	if err != nil {
		return nil, err
	}
	if isLost || p.Request.Instead == "" {
		return nil, nil
	}

	old, err := v.Sale.Find(ctx, p.Request.Instead)
	if err != nil {
		return nil, err
	}
	x, _, err := site.ReadExchange(v, v.Tickets.PathOf(old)+","+p.Request.Exchanged, p.Created)
	if err != nil {
		return nil, err
	}
	if x == nil {
		return nil, nil
	}
	x.Surplus = x.RefundSplitOf(p.Surplus())
	return x, nil
}

// GetsBack returns the part of an exchange's surplus that its buyer gets.
func (p *cartPage) GetsBack() int64 {
	if p.Exchange == nil || p.Exchange.Old.Payer != "" {
		return 0
	}
	return p.Exchange.Surplus.Total()
}

// replace makes a new purchase the exchange that the request names, if any. note is an address that says why the
// tickets cannot be exchanged; "" = they can.
func replace(v *site.Visit, p *sale.Purchase) (x *site.Exchange, note string, err error) {
	instead := v.R.FormValue("instead")
	if instead == "" {
		return nil, "", nil
	}

	x, old, err := site.ReadExchange(v, instead, 0)
	if err != nil {
		return nil, "", err
	}
	switch {
	case old == nil || old.SoldAt == 0:
		return nil, "", site.ErrNotFound
	case x == nil:
		return nil, old.Path + site.NotExchanged, nil
	case errors.Is(x.Err(), sale.ErrTooLate):
		return nil, "", site.ErrNotFound
	case x.Err() != nil:
		return nil, site.RefusalOf(old.Order, x.Plan), nil
	}

	p.MakeExchange(x.Old.Purchase, x.Plan)
	site.KeepExchanged(v, x.Old.Path)
	return x, "", nil
}

// keepTypes gives the seats of a new cart the types of the old tickets, if the buyer has picked as many on the map and
// has chosen no type there.
func keepTypes(v *site.Visit, id string, x *site.Exchange) error {
	p, err := v.Sale.Find(v.R.Context(), id)
	if err != nil {
		return err
	}
	if p.Step != sale.Cart || p.IsSeason() {
		return nil
	}
	event, err := v.Catalog.Event(v.R.Context(), p.Event)
	if err != nil {
		return err
	}
	l, usual := p.Lines[0], event.UsualType(p.Request.IsMember)
	types := x.TypesAmong(event.Types(l.IsMember), usual)
	isOwnChoice := func(at client.Place) bool { return at.Seat == "" || at.Type != usual }
	if len(types) != len(l.Places) || slices.ContainsFunc(l.Places, isOwnChoice) {
		return nil
	}
	var edit sale.CartEdit
	for i, kind := range types {
		if kind != usual {
			edit.Types = append(edit.Types, client.SeatTicket{Seat: l.Places[i].Seat, Type: kind})
		}
	}
	if len(edit.Types) == 0 {
		return nil
	}
	return v.Sale.EditCart(v.R.Context(), id, edit)
}
