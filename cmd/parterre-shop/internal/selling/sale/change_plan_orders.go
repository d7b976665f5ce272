package sale

import (
	"context"
	"slices"
	"strings"

	"github.com/parterre/parterre/httpapi/client"
)

// A plan, the preview of a change of sold tickets (change_plan.go), reads the payer's orders from the core once. This
// file reads them, and finds an order or a line among them.

// orderFamilies has the orders that a purchase pays for.
type orderFamilies []orderFamily

// orderFamily is an order of a line, and the orders that were split off from it.
type orderFamily struct {
	line      *Line
	event     string
	orders    []*client.Order
	isDeleted bool // the core has deleted the event, and the orders with it
}

// readFamilies reads the orders of a purchase from the core. It returns none unless the purchase is sold.
func (s *Sale) readFamilies(ctx context.Context, p *Purchase) (all orderFamilies, _ error) {
	if p.SoldAt == 0 {
		return nil, nil
	}

	for _, l := range p.Lines {
		for _, part := range l.Parts() {
			orders, err := s.family(ctx, p, l, part)
			isDeleted := client.CodeOf(err) == client.CodeUnknownEvent
			if err != nil && !isDeleted {
				return nil, err
			}
			if err := checkRoomInHistory(orders); err != nil {
				return nil, err
			}
			all = append(all, orderFamily{line: l, event: part.Event, orders: orders, isDeleted: isDeleted})
		}
	}
	return all, nil
}

func (families orderFamilies) orders() (all []*client.Order) {
	for _, f := range families {
		all = append(all, f.orders...)
	}
	return all
}

// of returns the orders of a line.
func (families orderFamilies) of(l *Line) []*client.Order {
	return slices.DeleteFunc(slices.Clone(families), func(f orderFamily) bool { return f.line != l }).orders()
}

// find returns the line and the order of a ticket, or nil.
func (families orderFamilies) find(ticket string) (*Line, *client.Order) {
	for _, f := range families {
		for _, o := range f.orders {
			if strings.HasPrefix(ticket, o.Order+"-") { // a ticket's name begins with its order's ID
				return f.line, o
			}
		}
	}
	return nil, nil
}

// orderByID returns the order with an ID, or nil.
func (families orderFamilies) orderByID(id string) *client.Order {
	for _, o := range families.orders() {
		if o.Order == id {
			return o
		}
	}
	return nil
}
