package season

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/httpapi/client"
)

// ordersPerPage is the longest page that a node gives.
const ordersPerPage = 1_000

// ticket is a season ticket, valid or ended.
type ticket struct {
	client.Place
	seasonOrder string
	buyer       string
	valid       bool
	// removedAt is when the ticket last left its order. A valid ticket has it if its place was added again.
	removedAt time.Time
	// swapped says that a change of its order or a move to another chart has ended the ticket, and named no successor.
	swapped bool
	// A split or a replacement ends a ticket, and makes its successor.
	predecessor, successor *ticket
}

// family is a season order together with all orders that were split off from it, directly or not. A ticket's successors
// are in its family, so each family can be compared by itself.
type family struct {
	orders  []string
	tickets []*ticket
	// unsettled says that it changed while the season was read, so its orders may not fit together.
	unsettled bool
}

func (f *family) hasAny(orders map[string]bool) bool {
	return slices.ContainsFunc(f.orders, func(order string) bool { return orders[order] })
}

// label returns the name of a seat, table or area. A chart uses each name only once.
func label(p *client.Place) string { return p.Seat + p.Table + p.Area }

// readFamilies reads all orders of the season.
func readFamilies(ctx context.Context, api *client.Client, season string) ([]*family, error) {
	var orders []client.Order
	var first feedPosition
	var lastRevision uint64
	query := client.ListQuery{Limit: ordersPerPage}
	for more := true; more; more = query.After != "" {
		var meta client.Meta
		page, err := api.Orders(ctx, season, query, client.WithMeta(&meta))
		if err != nil {
			return nil, err
		}

		if query.After == "" {
			first = feedPosition{Position: meta.Position, Revision: page.Revision}
		}
		lastRevision = page.Revision
		orders = append(orders, page.Orders...)
		query.After = page.Next
	}

	if at := slices.IndexFunc(orders, func(o client.Order) bool { return o.Truncated }); at >= 0 {
		return nil, refusal(fmt.Sprintf("the list lacks old tickets of the order %s", orders[at].Order))
	}
	families := familiesOf(orders)
	if lastRevision == first.Revision {
		return families, nil
	}

	// Each page has its own revision. After a split between two pages, the old ticket and the new one both look valid.
	changed, err := changedOrders(ctx, api, season, first, lastRevision)
	if err != nil {
		return nil, err
	}
	for _, f := range families {
		f.unsettled = f.hasAny(changed)
	}
	return families, nil
}

// familiesOf groups orders into families, and links their tickets. The orders must be sorted by confirmation, which
// puts the receiver of a split after its giver.
func familiesOf(orders []client.Order) []*family {
	var families []*family
	familyOf := map[string]*family{}
	tickets := map[string]*ticket{}
	successors := map[*ticket]string{}

	for i := range orders {
		o := &orders[i]
		f := familyOf[o.Order]
		if f == nil {
			f = &family{}
			families = append(families, f)
		}
		f.orders = append(f.orders, o.Order)

		ticketAt := func(p *client.Place) *ticket {
			if tickets[p.Ticket] == nil {
				tickets[p.Ticket] = &ticket{Place: *p, seasonOrder: o.Order, buyer: buyerOf(o)}
				f.tickets = append(f.tickets, tickets[p.Ticket])
			}
			return tickets[p.Ticket]
		}
		for j := range o.Places {
			ticketAt(&o.Places[j]).valid = true
		}
		for j := range o.Removed {
			r := &o.Removed[j]
			if r.Order != "" {
				familyOf[r.Order] = f
			}

			t := ticketAt(&r.Place)
			if r.At.Before(t.removedAt) {
				continue
			}
			t.removedAt = r.At
			if !t.valid {
				successors[t] = successorID(r)
				t.swapped = successors[t] == "" && r.Why == "changed"
			}
		}
	}

	for _, f := range families {
		for _, t := range f.tickets {
			link(t, tickets[successors[t]])
		}
	}
	return families
}

// buyerOf returns the buyer of a season order's tickets in the matches. Those orders are the organiser's, whose own
// buyer with the same id as a partner's buyer is another person.
func buyerOf(o *client.Order) string {
	if o.Account == "" {
		return o.Buyer
	}
	return o.Account + ":" + o.Buyer
}

// successorID returns the id of the ticket that has taken a removed ticket's place, or "".
func successorID(r *client.RemovedPlace) string {
	if r.Order == "" {
		return r.ReplacedBy
	}
	_, number, _ := strings.Cut(r.Ticket, "-") // a split keeps the number
	return r.Order + "-" + number
}

// link makes a ticket the successor of another, unless that would close a circle. Ids return with their places, so
// moving a member there and back could make one.
func link(t, successor *ticket) {
	if successor == nil || successor.newest() == t {
		return
	}
	t.successor = successor
	if successor.predecessor == nil || successor.predecessor.removedAt.Before(t.removedAt) {
		successor.predecessor = t
	}
}

// newest returns the ticket's last successor, or the ticket itself.
func (t *ticket) newest() *ticket {
	for t.successor != nil {
		t = t.successor
	}
	return t
}

// firstOrder returns the season order of the ticket's first predecessor, or else of the ticket itself.
func (t *ticket) firstOrder() string {
	for t.predecessor != nil {
		t = t.predecessor
	}
	return t.seasonOrder
}

// isReissued reports whether an ended ticket's buyer still has the same place, under another id.
func (t *ticket) isReissued() bool {
	now := t.newest()
	return now.valid && now.buyer == t.buyer && label(&now.Place) == label(&t.Place)
}

// isReseated reports whether an ended ticket's buyer has lost its place by a swap or a move. So the buyer may have the
// same place under another name.
func (t *ticket) isReseated() bool {
	last := t.newest()
	return last.swapped && last.buyer == t.buyer
}
