package season

import (
	"fmt"
	"slices"
	"time"

	"github.com/parterre/parterre/httpapi/client"
)

// task is a season ticket for which something is to be done in a match.
type task struct {
	*ticket
	family *family
	order  *client.Order // the match's order to cancel; nil in a sale
	after  []task        // in a sale of a handover: the cancellations that must have succeeded
	// spentKeys counts the idempotency keys of a sale under which the cluster remembers a refusal.
	spentKeys int
}

// freedPlace returns the label of the place that a cancellation frees. Staff may have given the order another place
// than its season ticket has.
func (t task) freedPlace() string { return label(&t.order.Places[0]) }

// plan has what one match needs.
type plan struct {
	orders matchOrders

	cancellations, sales []task
	problems             []string
	withheld             []task // new season tickets that get no order, since their predecessors were given up

	// pending has the families that the next run must compare again, even if nothing changes.
	pending map[*family]bool
	// blocked has the families with an ended ticket whose order stays valid against the rules. They get no new ticket.
	blocked map[*family]bool
	// renamed has the orders that were given away, and whose place the member still has under a new name.
	renamed map[*client.Order]bool
}

func newPlan(families []*family, orders matchOrders) *plan {
	p := &plan{
		orders: orders, pending: map[*family]bool{}, blocked: map[*family]bool{}, renamed: map[*client.Order]bool{},
	}
	for _, f := range families {
		if f.unsettled {
			p.pending[f] = true
			continue
		}
		p.addFamily(f)
	}
	return p
}

// report notes a problem with a ticket.
func (p *plan) report(t task, format string, args ...any) {
	p.problems = append(p.problems, t.String()+": "+fmt.Sprintf(format, args...))
	p.pending[t.family] = true
}

func (t task) String() string { return fmt.Sprintf("%s, season ticket %s", label(&t.Place), t.Ticket) }

func (p *plan) addFamily(f *family) {
	newcomers := p.withholdRenamed(f, p.newcomersOf(f))
	unlinked := slices.Clone(newcomers) // the tickets that a swap may have made

	for _, t := range f.tickets {
		next := task{ticket: t, family: f}
		source := p.source(t)
		switch {
		case !t.valid:
			p.addEnded(next, newcomers)
		case p.hasReturned(t):
			if earlier := p.source(t.predecessor); earlier != nil {
				p.addSuccessor(next, earlier)
			} else {
				unlinked = append(unlinked, next)
			}
		case source == t:
			p.checkExisting(next)
		case source != nil:
			p.addSuccessor(next, source)
		}
	}

	p.addUnlinked(f, unlinked)
}

// addSuccessor plans for a ticket that needs an order, and whose predecessor source has one.
func (p *plan) addSuccessor(t task, source *ticket) {
	if p.isGivenUp(source) {
		p.withheld = append(p.withheld, t)
		return
	}
	p.give(t)
}

// give plans the sale for a ticket that is due an order. A ticket that has returned has used its idempotency key.
func (p *plan) give(t task) {
	if orders := p.orders[t.Ticket]; len(orders) > 0 {
		p.report(t, "it was removed and added again, and its order %s is cancelled. "+
			"Sell its place yourself, with its id as the reference", orders[len(orders)-1].Order)
		return
	}
	p.sales = append(p.sales, t)
}

// hasReturned reports whether a valid ticket needs another order, since a run has cancelled its last order while the
// place was out of the season order.
func (p *plan) hasReturned(t *ticket) bool {
	orders := p.orders[t.Ticket]
	if t.removedAt.IsZero() || len(orders) == 0 {
		return false
	}

	isSoldAgain := len(orders) > 1 && confirmedAt(orders[len(orders)-1]).After(t.removedAt)
	isValid := func(o *client.Order) bool { return len(o.Places) > 0 }
	return !isSoldAgain && !slices.ContainsFunc(orders, isValid) && !p.isGivenUp(t)
}

// confirmedAt returns when an order was made, or the zero time if the order does not say.
func confirmedAt(o *client.Order) time.Time {
	if o.ConfirmedAt == nil {
		return time.Time{}
	}
	return *o.ConfirmedAt
}

// newcomersOf returns the valid tickets without an order, whose predecessors have none either.
func (p *plan) newcomersOf(f *family) (newcomers []task) {
	for _, t := range f.tickets {
		if t.valid && p.source(t) == nil {
			newcomers = append(newcomers, task{ticket: t, family: f})
		}
	}
	return newcomers
}

// withholdRenamed withholds each newcomer whose place its buyer has given away under an old name, and returns the
// others. The match has moved to the season's chart, too, so the order that was given away has the new name.
func (p *plan) withholdRenamed(f *family, newcomers []task) []task {
	for _, t := range f.tickets {
		for _, o := range p.orders[t.Ticket] {
			if !t.isReseated() || !isGivenAway(t, o) {
				continue
			}

			hasItsPlace := func(n task) bool { return n.buyer == t.buyer && standsFor(o, t, label(&n.Place)) }
			at := slices.IndexFunc(newcomers, hasItsPlace)
			if at < 0 {
				continue
			}

			if label(&newcomers[at].Place) == label(&t.Place) { // the next run would miss the order's cancellation
				p.pending[f] = true
			}
			p.renamed[o] = true
			p.withheld = append(p.withheld, newcomers[at])
			newcomers = slices.Delete(newcomers, at, at+1)
		}
	}
	return newcomers
}

// standsFor reports whether an ended ticket's order has a place. A place that the order has lost counts, too, since a
// checkpoint does not notice that loss. The ticket's old place is an exception: a run may have cancelled it.
func standsFor(o *client.Order, t *ticket, name string) bool {
	if slices.ContainsFunc(o.Places, func(p client.Place) bool { return label(&p) == name }) {
		return true
	}

	isLost := func(r client.RemovedPlace) bool { return label(&r.Place) == name && r.Order == "" }
	return name != label(&t.Place) && slices.ContainsFunc(o.Removed, isLost)
}

// source returns the ticket itself if it has an order in the match, or else its nearest such predecessor, or nil.
func (p *plan) source(t *ticket) *ticket {
	for t != nil && len(p.orders[t.Ticket]) == 0 {
		t = t.predecessor
	}
	return t
}

// addEnded plans the cancellation of an ended ticket's orders.
func (p *plan) addEnded(t task, newcomers []task) {
	mayHaveHeir := t.isReseated() && slices.ContainsFunc(newcomers, func(n task) bool { return n.buyer == t.buyer })
	for _, o := range p.orders[t.Ticket] {
		switch {
		case len(o.Places) == 0:
		case stays(t.ticket, o), p.renamed[o]:
			if isOffered(o) { // a withdrawal makes no new order, so the next run would miss it
				p.pending[t.family] = true
			}
		case mayHaveHeir && isGivenAway(t.ticket, o): // the orders do not say whether the member has asked for the change
			p.report(t, "its buyer has another place now, but its order %s is offered or was passed on. "+
				"Cancel that order, or give it the new place", o.Order)
			p.blocked[t.family] = true
		case len(o.Places) > 1 || o.Total != 0:
			p.report(t, "it has ended, but its order %s has gained places or a price. Cancel that order yourself", o.Order)
			p.blocked[t.family] = true
		default:
			t.order = o
			p.cancellations = append(p.cancellations, t)
		}
	}
}

// checkExisting reports what is wrong with the orders of a valid ticket. A cancelled order counts as existing.
func (p *plan) checkExisting(t task) {
	orders := p.orders[t.Ticket]
	splitOff := map[string]bool{}
	for _, o := range orders {
		for i := range o.Removed {
			splitOff[o.Removed[i].Order] = true
		}
	}

	var sold []string
	for _, o := range orders {
		if len(o.Places) > 0 && !splitOff[o.Order] {
			sold = append(sold, o.Order)
		}
	}
	if len(sold) > 1 {
		p.report(t, "it has the orders %s and %s. Cancel one of them", sold[0], sold[1])
	}
}

// stays reports whether an ended ticket's valid order is left alone. A replaced card must not bring the member a ticket
// back that is offered, or was passed on to another buyer.
func stays(t *ticket, o *client.Order) bool {
	return t.isReissued() && isGivenAway(t, o)
}

func isGivenAway(t *ticket, o *client.Order) bool { return isOffered(o) || o.Buyer != t.buyer }

func isOffered(o *client.Order) bool {
	return slices.ContainsFunc(o.Places, func(p client.Place) bool { return !p.OfferedAt.IsZero() })
}

// isGivenUp reports whether the member has given up the match before a season ticket left its order, or by an offer.
// The ticket must have an order in the match.
func (p *plan) isGivenUp(t *ticket) bool {
	// The member's own place is free of charge. A guest's paid seat may be in the same order, or in a later order.
	orders := p.orders[t.Ticket]
	if slices.ContainsFunc(orders, func(o *client.Order) bool { return hasUnusedFreePlace(t, o) }) {
		return false
	}

	o := orders[len(orders)-1]
	if stays(t, o) || slices.ContainsFunc(orders, hasResoldFreePlace) {
		return true
	}
	if len(o.Places) > 0 || len(o.Removed) == 0 {
		return false
	}

	// A run cancels only after the season ticket has ended. Both times are from the log of one partition.
	last := slices.MaxFunc(o.Removed, func(a, b client.RemovedPlace) int { return a.At.Compare(b.At) })
	return last.Resold || !last.At.After(t.removedAt)
}

// hasUnusedFreePlace reports whether an order has a place at the price 0 that a run will cancel, or may have cancelled.
func hasUnusedFreePlace(t *ticket, o *client.Order) bool {
	isFree := func(p client.Place) bool { return p.Price == 0 }
	isCancelledLater := func(r client.RemovedPlace) bool {
		return isFree(r.Place) && r.Why == "cancelled" && !r.Resold && r.At.After(t.removedAt)
	}
	return !stays(t, o) && (slices.ContainsFunc(o.Places, isFree) || slices.ContainsFunc(o.Removed, isCancelledLater))
}

func hasResoldFreePlace(o *client.Order) bool {
	return slices.ContainsFunc(o.Removed, func(r client.RemovedPlace) bool { return r.Resold && r.Price == 0 })
}
