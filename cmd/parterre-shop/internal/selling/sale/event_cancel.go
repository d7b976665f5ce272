package sale

import (
	"context"
	"database/sql"
	"errors"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/httpapi/client"
)

// This file cancels a performance, and ends the add-ons, such as parking, that "follow" it: they are of no use without
// it. A cancellation goes like this:
//
//  1. CancelEvent writes a job, and marks the event as cancelled in the core.
//  2. When the job is due, its step cancelOrders (event_refunds.go) calls cancelAddOns until no purchase is left.
//  3. For each purchase with add-ons, cancelAddOnsOf makes a plan of the kind ToCancelDate. [Sale.Plan] calls
//     planCancellation, which finds the add-ons that follow. cancelAddOnsOf then ends them, and the purchase's tickets
//     for the performance with them.
//  4. The job cancels the performance's other orders. Settling refunds the money.
//
// Apart from that, CancellationOf works out how much a buyer gets back, for the mail about the cancellation.
//
// An add-on may stay if its buyer has tickets for another performance. Those may belong to a later purchase, since an
// exchange makes a new one, and the add-on may have stayed with the old one. So the functions here follow exchanges and
// transfers. The table exchanges has a row for each order that gave tickets back: its column purchase is the new
// purchase.

// CancelEvent cancels an event with a user's client of the core, and its orders after a delay. The job that cancels the
// orders is written first, so that a crash cannot lose the refunds.
func (s *Sale) CancelEvent(ctx context.Context, core *client.Client, event string, delay time.Duration) error {
	// The time is taken before the read. If another user cancels the event after the read, that request for refunds is
	// then newer than now, and KeepOrders below leaves it alone.
	now := time.Now()
	e, err := core.Event(ctx, event, client.Strong())
	if err != nil {
		return err
	}

	err = s.Store.Tx(func(tx *sql.Tx) error {
		// Staff may have cancelled the event before, and taken that back. KeepOrders drops the request for refunds that
		// is left from then. Otherwise its earlier time would count, and cut the new delay short.
		if e.State != stateCancelled {
			if err := KeepOrders(event, now)(tx); err != nil {
				return err
			}
		}
		return RefundEvent(event, now.Add(delay))(tx)
	})
	if err != nil {
		return err
	}

	_, err = core.PatchEvent(ctx, event, client.Settings{State: stateCancelled})
	return err
}

// planCancellation adds to a plan the add-ons that must end with its cancelled performance. It sorts the buyer's
// performances into o: those whose tickets end, were exchanged, or stay. From these three lists, follow
// (settle_addons.go) decides about each add-on.
func (s *Sale) planCancellation(ctx context.Context, pl *Plan) error {
	if !slices.ContainsFunc(pl.payer.Lines, pl.events.isAddOn) {
		return nil
	}

	const mayHaveExchanges = true
	var o orderPerformances
	if err := pl.events.addPerformancesOf(ctx, &o, pl.payer, pl.Request.Event, mayHaveExchanges); err != nil {
		return err
	}
	return s.follow(ctx, pl, o)
}

// ownersSQL begins a query with the table owners: the purchase $1, and those to which its tickets were passed on.
const ownersSQL = `with recursive owners (purchase) as (
	select purchase from purchases where purchase = $1
	union select p.purchase from owners cross join purchases p where p.payer = owners.purchase and p.payer != '')`

// addPerformancesOf adds the performances on a purchase's bill to o. The event with the key cancelled ends, and the
// others stay unless they are cancelled, too. It then calls itself for each purchase for which any owner has exchanged
// the tickets. A caller that knows of no exchange can save that query with mayHaveExchanges.
func (c *eventCache) addPerformancesOf(
	ctx context.Context, o *orderPerformances, p *Purchase, cancelled string, mayHaveExchanges bool,
) error {
	for _, l := range p.Lines {
		for _, key := range l.Events() {
			if !c.isPerformance(l) || !p.Bill.hasPlacesOf(key) {
				continue
			}
			if key == cancelled {
				o.ending = append(o.ending, key)
				continue
			}

			e, err := c.read(ctx, key)
			if err != nil {
				return err
			}
			if !e.IsCancelled() {
				o.staying = append(o.staying, key)
			}
		}
	}
	if !mayHaveExchanges {
		return nil
	}

	type exchange struct {
		purchase   string
		isFromHere bool // it gave tickets for the cancelled event back
	}
	// Find the exchanges that any owner has made. x.at is when the old tickets were cancelled, and 0 until then.
	query := ownersSQL + ` select x.purchase, count(*) filter (where x.event = $2) > 0
		from owners cross join orders o cross join exchanges x
		where o.buyer = owners.purchase and x.event = o.event and x.order_id = o.order_id and x.at > 0 group by x.purchase`
	columns := func(x *exchange) []any { return []any{&x.purchase, &x.isFromHere} }
	all, err := store.All(c.sale.Store.Rows(ctx, query, p.ID, cancelled), columns)
	if err != nil {
		return err
	}

	for _, x := range all {
		// o.exchanged lists the performances whose tickets were given back in an exchange, not those that were got for
		// them.
		if l := p.FirstLineFor(cancelled); x.isFromHere && l != nil && c.isPerformance(l) {
			o.exchanged = append(o.exchanged, cancelled)
		}

		next, err := c.sale.Find(ctx, x.purchase)
		if err != nil {
			return err
		}
		if err := c.addPerformancesOf(ctx, o, next, cancelled, mayHaveExchanges); err != nil {
			return err
		}
	}
	return nil
}

// CancellationOf returns the money that goes back for a purchase if an event is cancelled, until it is settled. It
// leaves out the credit of tickets that were passed on and then exchanged, which goes to their payer.
func (s *Sale) CancellationOf(ctx context.Context, p *Purchase, event string) (RefundSplit, error) {
	pl, err := s.Plan(ctx, p, ChangeRequest{Kind: ToCancelDate, Event: event})
	if err != nil {
		return RefundSplit{}, err
	}
	if err := s.deductOthers(ctx, pl); err != nil {
		return RefundSplit{}, err
	}
	return pl.Payees()[0].RefundSplit, nil
}

// deductOthers keeps the same money from being promised twice. A purchase and its exchanges draw on the same payments
// (pl.funding), and the cancellation may refund several of them. So they count in a fixed order, from the oldest
// purchase on, and what those before the plan's payer get is taken out of its funding.
//
// For example, purchase A has paid 100 for two tickets: 60 through the provider, and 40 with a gift card. The first
// ticket is for the cancelled event. The second was exchanged for purchase B, which has a ticket for 50 of that event.
// Each plan alone would promise 50 through the provider, which has only 60. So A gets its 50 first. B then gets 10
// through the provider, and 40 on the gift card.
func (s *Sale) deductOthers(ctx context.Context, pl *Plan) error {
	freed := map[string]int64{}                          // by purchase: what the plans so far have taken of its money
	ids := []string{pl.funding[len(pl.funding)-1].of.ID} // the oldest purchase; the loop appends its exchanges
	for i := 0; i < len(ids) && ids[i] != pl.Payer; i++ {
		p, err := s.Find(ctx, ids[i])
		if errors.Is(err, ErrNotFound) { // a recovery has found nothing of it
			continue
		}
		if err != nil {
			return err
		}

		other, err := s.Plan(ctx, p, pl.Request)
		if err != nil {
			return err
		}
		// The other plan cancels tickets that were paid (Worth) or are still owed (OwesLess). free adds their cost to
		// freed. It also works out where the money would go, which is not needed here.
		cancelledCost := other.Worth + other.OwesLess
		other.funding.free(cancelledCost, freed, &RefundSplit{})

		later, err := s.laterExchanges(ctx, p)
		if err != nil {
			return err
		}
		ids = append(ids, later...)
	}

	// With a lower cost, a purchase has more money that counts as given back already. The plan's refund comes after
	// that.
	for i := range pl.funding {
		pl.funding[i].cost -= freed[pl.funding[i].of.ID]
	}
	return nil
}

// visitedSQL begins a query. It defines the table visited: the purchases that have or had tickets for the event $1, and
// those whose tickets were exchanged for these. An order's reference is the ID of the purchase that paid for it.
const visitedSQL = `with recursive visited (purchase) as (
	select reference from orders where event = $1
	union select o.reference from visited cross join exchanges x cross join orders o
		where x.purchase = visited.purchase and o.event = x.event and o.order_id = x.order_id)`

// cancelAddOns ends the add-ons of the next few purchases. after is the ID of the last purchase that an earlier call
// has finished. It returns the last purchase that this call has finished; "" = none is left. The oldest come first,
// since a purchase's plan reads the bills of its later exchanges.
func (s *Sale) cancelAddOns(ctx context.Context, event, after string) (last string, _ error) {
	// The purchases come in the order of their creation, and of their IDs among equals. "+ 0" keeps PostgreSQL from
	// walking all purchases in the order of their index. The patterns find the purchases with add-ons in the stored
	// JSON. "beside" is Choice.IsBeside, which marks an event that only accompanies others, as a car park does.
	ids, err := s.Store.Texts(ctx, visitedSQL+` select p.purchase from visited cross join purchases p
		where p.purchase = visited.purchase
		and (p.created + 0, p.purchase) > (coalesce((select created from purchases where purchase = $2), 0), $2)
		and (p.extras like '%{%' or p.lines like '%"extra":true%' or p.lines like '%"beside":true%')
		order by p.created + 0, p.purchase limit $3`, event, after, ordersPerStep)
	if err != nil {
		return "", err
	}

	for _, id := range ids {
		if err := s.cancelAddOnsOf(ctx, event, id); err != nil {
			if last == "" {
				return "", err
			}

			// An error would lose this step's progress. The next step begins with this purchase, and reports it.
			break
		}
		last = id
	}
	return last, nil
}

// cancelAddOnsOf ends a purchase's add-ons that follow a cancelled performance. If no step of the purchase is under
// way, its step Cancel ends them together with its tickets, so that the buyer gets one refund and one mail.
func (s *Sale) cancelAddOnsOf(ctx context.Context, event, id string) error {
	// The row's state is read before the plan, so that seize notices any change that the plan may have missed.
	seen, err := s.readState(ctx, id)
	if err != nil {
		return err
	}
	p, err := s.Find(ctx, id)
	if err != nil {
		return err
	}
	if p.SoldAt == 0 && Selling.Has(p.Step) { // it has its orders, and is about to pay for them
		p.SoldAt = jobs.Now() // not stored: it only makes the plan read those orders
		seen.isFree = false
	}

	// The plan has the performance's tickets, and the add-ons that follow them (Followers). Without such add-ons, the
	// tickets are left to the job.
	pl, err := s.Plan(ctx, p, ChangeRequest{Kind: ToCancelDate, Event: event})
	if IsRefusal(err) { // one purchase must not keep all others waiting
		s.Log.Warn("the add-ons of a cancelled event could not be read", "event", event, "purchase", id, "error", err)
		return nil
	}
	if err != nil {
		return err
	}
	if len(pl.Followers) == 0 {
		return nil
	}

	// note marks the add-ons as called off, so that pages do not show them as returned by the buyer.
	note := p.noteCalledOff(namesOf(pl.Followers)...)

	// Leave the work to the step Cancel if no step was under way (isFree), and the purchase owns all these add-ons.
	// seize moves the purchase to that step, or returns ErrBusy if the row has changed since it was read.
	isAllOwn := !slices.ContainsFunc(pl.Followers, func(t Ticket) bool { return p.LineOf(t.Name) == nil })
	if seen.isFree && isAllOwn {
		err := s.Store.Tx(store.InOrder(
			func(tx *sql.Tx) error { return seen.seize(tx, Cancel, 0 /* wait */) },
			// The column accepted is emptied, since nobody has agreed to a plan for this cancellation. The step Cancel
			// then cancels as many of these tickets as the core allows.
			p.set(`cancelling = $2, accepted = ''`, asJSON{pl.Names()}),
			note,
		))
		if !errors.Is(err, ErrBusy) {
			return err
		}
	}

	// The purchase is busy, or has passed add-ons on to another person. So the core is called from here, and
	// [Sale.Follow] has the purchase settled when the copy sees the change.
	if err := s.Store.Tx(note); err != nil {
		return err
	}

	// pl.endings has the plan's tickets order by order, with the performance first. It must end last: after a crash,
	// the next plan needs its tickets to find the add-ons.
	const overridesCheckIn = false
	for _, e := range slices.Backward(pl.endings) {
		if err := s.cancelFollowing(ctx, e.Part, namesOf(e.tickets), overridesCheckIn); err != nil {
			return err
		}
	}
	return nil
}
