package season

import (
	"slices"
	"time"

	"github.com/parterre/parterre/httpapi/client"
)

// addUnlinked plans for the tickets that need an order, and whose predecessors have none. A season order does not say
// which ticket a swap has made from which. That matters only if some of its tickets are due an order and others not.
func (p *plan) addUnlinked(f *family, unlinked []task) {
	byOrder := map[string][]task{}
	for _, t := range unlinked {
		byOrder[t.firstOrder()] = append(byOrder[t.firstOrder()], t)
	}

	for _, order := range f.orders {
		tasks := byOrder[order]
		if len(tasks) == 0 {
			continue
		}

		givenUp, unused := p.countSwapped(f, order)
		for _, t := range tasks {
			switch {
			case givenUp == 0:
				p.give(t)
			case unused == 0 && len(tasks) <= givenUp:
				p.withheld = append(p.withheld, t)
			default:
				p.report(t, "it may replace a ticket that was resold or cancelled for this match. "+
					"If it does not, sell its place yourself, with its id as the reference")
			}
		}
	}
}

// countSwapped counts the tickets that have left a season order without a successor: those that were given up for the
// match, and those that were unused. An unused ticket counts only until a new ticket of that order gets a match's order.
func (p *plan) countSwapped(f *family, order string) (givenUp, unused int) {
	var ends, sales []time.Time
	isRenamed := func(o *client.Order) bool { return p.renamed[o] }
	for _, t := range f.tickets {
		source := p.source(t)
		if source == t && p.source(t.predecessor) == nil && t.firstOrder() == order {
			sales = append(sales, confirmedAt(p.orders[t.Ticket][0]))
		}

		switch {
		case !t.swapped || t.seasonOrder != order || source == nil:
		case slices.ContainsFunc(p.orders[source.Ticket], isRenamed): // its new ticket is known, and withheld
		case p.isGivenUp(source):
			givenUp++
		default:
			ends = append(ends, t.removedAt)
		}
	}

	slices.SortFunc(ends, time.Time.Compare)
	slices.SortFunc(sales, time.Time.Compare)
	for _, soldAt := range sales {
		if len(ends) > 0 && !soldAt.Before(ends[0]) {
			ends = ends[1:]
		}
	}
	return givenUp, len(ends)
}
