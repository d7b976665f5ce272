package season

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/parterre/parterre/httpapi/client"
)

const (
	// maxBatch keeps a batch short beside an on-sale, and within a node's limit for bodies.
	maxBatch = 100
	// maxKeys bounds the idempotency keys of one sale. It exceeds the refusals that a day's runs can leave, one a minute.
	maxKeys = 2_000
	// progressStep is the number of operations between two lines of progress.
	progressStep = 5_000
)

// sender carries out the plan for one match.
type sender struct {
	*run
	*plan
	match *client.Event
	free  map[string]int64
	spare map[string]int64 // only in a dry run: in a real run, the node refuses each resale

	hasOffers bool
	// isBeforeOffers says that the cluster has just refused the field no_resale, and so has no offers either.
	isBeforeOffers bool

	// These have the cancellations and sales that sendHandovers has dealt with.
	settledOrders map[*client.Order]bool
	settledSales  map[*ticket]bool

	cancelled map[*client.Order]bool // in this run, or by a dry run's plan
}

// send carries out a plan, or prints it in a dry run. lastOrder is an order that the plan's list of orders has reached.
func (s *sender) send(ctx context.Context, lastOrder string) error {
	s.cancelled = map[*client.Order]bool{}
	if len(s.sales) > 0 {
		var err error
		if s.free, err = s.freePlaces(ctx, s.match.Event); err != nil {
			return err
		}
		if err := s.readOffers(ctx); err != nil {
			return err
		}

		// Another run may have sold some by now. Their places would look taken.
		newer := matchOrders{}
		if _, err := newer.read(ctx, s.api, s.match.Event, client.ListQuery{After: lastOrder}); err != nil {
			return err
		}
		s.sales = slices.DeleteFunc(s.sales, func(t task) bool { return len(newer[t.Ticket]) > 0 })
	}

	if err := s.sendHandovers(ctx); err != nil {
		return err
	}
	if err := s.inBatches(ctx, "cancellations", s.cancellations, s.cancel); err != nil {
		return err
	}
	return s.inBatches(ctx, "sales", s.possibleSales(), s.sell)
}

func (s *sender) inBatches(
	ctx context.Context, name string, tasks []task, send func(context.Context, []task) error,
) error {
	progress := progress{name: name, total: len(tasks)}
	for batch := range slices.Chunk(tasks, maxBatch) {
		if err := send(ctx, batch); err != nil {
			return err
		}
		s.advance(&progress, len(batch))
	}
	return nil
}

// progress counts the tasks of one kind.
type progress struct {
	name        string
	sent, total int
}

// advance counts tasks as sent, and prints a line after each progressStep and at the end.
func (s *sender) advance(p *progress, tasks int) {
	steps := p.sent / progressStep
	p.sent += tasks
	if !s.DryRun && p.sent > 0 && (p.sent/progressStep > steps || p.sent == p.total) {
		fmt.Fprintf(s.Progress, "%s: sent %d of %d %s\n", s.match.Event, p.sent, p.total, p.name)
	}
}

func (s *sender) cancel(ctx context.Context, tasks []task) error {
	if s.DryRun {
		for _, t := range tasks {
			fmt.Fprintf(s.Out, "%s: would cancel the order %s for %s\n", s.match.Event, t.order.Order, t)
			s.result.Cancelled++
			s.release(t.order)
		}
		return nil
	}

	operations := make([]client.Operation, len(tasks))
	for i, t := range tasks {
		operations[i] = s.cancelOperation(t)
	}
	outcomes, err := s.api.Batch(ctx, operations)
	if err != nil {
		return err
	}
	return s.noteCancellations(ctx, tasks, outcomes)
}

func (s *sender) cancelOperation(t task) client.Operation {
	// With the version, an order that was offered or resold since it was read is not mistaken for an unused one.
	body := client.OrderCancel{Order: t.order.Order, IfVersion: t.order.Version}
	return client.Operation{Op: client.OpCancel, Event: s.match.Event, Body: body}
}

// noteCancellations counts or lists the outcomes of the cancellations with which a batch begins.
func (s *sender) noteCancellations(ctx context.Context, tasks []task, outcomes []client.Outcome) error {
	for i, t := range tasks {
		refused := outcomes[i].Err()
		switch {
		case refused == nil:
			s.result.Cancelled++
			s.release(t.order)
		case concernsAll(refused):
			return refused
		case client.CodeOf(refused) == client.CodeVersionChanged && s.isCancelledByAnotherRun(ctx, t.order):
			s.release(t.order)
		default:
			s.report(t, "the cancellation of its order %s got %v", t.order.Order, refused)
			s.blocked[t.family] = true
		}
	}
	return nil
}

// isCancelledByAnotherRun reports whether an order has had one change since it was read, which was a cancellation.
func (s *sender) isCancelledByAnotherRun(ctx context.Context, read *client.Order) bool {
	now, err := s.api.Order(ctx, s.match.Event, read.Order, client.Strong())
	if err != nil {
		return false
	}

	wentToBuyer := func(r client.RemovedPlace) bool { return r.Resold || r.Order != "" }
	return len(now.Places) == 0 && now.Version == read.Version+1 && !slices.ContainsFunc(now.Removed, wentToBuyer)
}

// release counts the place of a cancelled order as free and spare. An offered place was counted as free before.
func (s *sender) release(o *client.Order) {
	s.cancelled[o] = true
	place := label(&o.Places[0])
	if s.free != nil && !isOffered(o) {
		s.free[place]++
	}
	s.addSpare(place, 1)
}

// addSpare changes the number of spare places, if a place has offers.
func (s *sender) addSpare(place string, count int64) {
	if _, hasOffer := s.spare[place]; hasOffer {
		s.spare[place] += count
	}
}

// couldResell reports whether a dry run must expect that a sale would end an offered ticket.
func (s *sender) couldResell(t task) bool {
	spare, hasOffer := s.spare[label(&t.Place)]
	return hasOffer && spare < 1
}

func (s *sender) reportTaken(t task) {
	s.report(t, "the place is taken, or is not in the allotment %s", strings.Join(s.Allotments, " or "))
}

func (s *sender) reportResale(t task) {
	text := "its sale could resell an offered ticket, whose seller would be due a refund or credit. "
	if t.Area != "" {
		text += "Check that --allotment names all allotments of members. "
	}
	s.report(t, "%sIf you want the resale, sell the place yourself, with the season ticket's id as the reference", text)
}

// possibleSales returns the planned sales whose places look free, and reports the others. Their refusal would be
// remembered for a day, so runs that tried each minute would use up key after key. The refusal of a resale is not
// remembered, so a real run leaves that decision to the node.
func (s *sender) possibleSales() (possible []task) {
	for _, t := range s.successorsFirst() {
		switch {
		case s.lacksType(t):
			s.report(t, "the match lacks the ticket type %q", t.Type)
		case s.isBlocked(t):
			s.report(t, "it waits until the order of an ended season ticket is cancelled")
		case s.free[label(&t.Place)] < 1:
			s.reportTaken(t)
		case s.couldResell(t):
			s.reportResale(t)
		default:
			s.addSpare(label(&t.Place), -1)
			s.free[label(&t.Place)]--
			possible = append(possible, t)
		}
	}
	return possible
}

// successorsFirst returns the planned sales. A sale that replaces an order comes before a new member's sale, so
// the successor gets a standing place that the handovers have left free.
func (s *sender) successorsFirst() []task {
	var successors, others []task
	for _, t := range s.sales {
		if s.source(t.ticket) != nil {
			successors = append(successors, t)
		} else {
			others = append(others, t)
		}
	}
	return append(successors, others...)
}

// isBlocked reports whether a sale must wait for a problem of its family. It need not if all orders of its predecessor
// are cancelled, or are its condition, since its ticket then cannot be one too many.
func (s *sender) isBlocked(sale task) bool {
	if !s.blocked[sale.family] {
		return false
	}

	staysValid := func(o *client.Order) bool {
		isCondition := slices.ContainsFunc(sale.after, func(t task) bool { return t.order == o })
		return len(o.Places) > 0 && !s.cancelled[o] && !isCondition
	}
	source := s.source(sale.ticket)
	return source == nil || slices.ContainsFunc(s.orders[source.Ticket], staysValid)
}

// lacksType reports whether the match lacks the ticket type of a sale.
func (s *sender) lacksType(t task) bool {
	isWanted := func(known client.TicketType) bool { return known.Key == t.Type }
	return s.typeOf(t) != "" && !slices.ContainsFunc(s.match.TicketTypes, isWanted)
}

// typeOf returns the ticket type to sell, which is "" in a match without types.
func (s *sender) typeOf(t task) string {
	if len(s.match.TicketTypes) == 0 {
		return ""
	}
	return t.Type
}

func (s *sender) sell(ctx context.Context, tasks []task) error {
	if s.DryRun {
		for _, t := range tasks {
			fmt.Fprintf(s.Out, "%s: would sell %s, to %q\n", s.match.Event, t, t.buyer)
			s.result.Sold++
		}
		return nil
	}

	sales := make([]*task, len(tasks))
	for i := range tasks {
		sales[i] = &tasks[i]
	}
	refusals, err := s.sendSales(ctx, sales)
	if err != nil {
		return err
	}

	for _, t := range tasks {
		refused := refusals[t.ticket]
		if refused == nil {
			continue
		}

		switch client.CodeOf(refused) {
		case client.CodeInUse:
			s.reportResale(t)
		case client.CodeSeatUnavailable, client.CodeNotEnoughSeats:
			s.reportTaken(t)
		default:
			s.report(t, "the sale got %v", refused)
		}
	}
	return nil
}

// sendSales sends each sale with its first idempotency key that has no remembered refusal, and returns the new refusals.
func (s *sender) sendSales(ctx context.Context, sales []*task) (map[*ticket]error, error) {
	s.isBeforeOffers = false // the feature level may have risen since the last batch
	refusals := map[*ticket]error{}
	for len(sales) > 0 {
		operations := make([]client.Operation, len(sales))
		for i, t := range sales {
			operations[i] = s.saleOperation(*t)
		}
		outcomes, err := s.api.Batch(ctx, operations)
		if err != nil {
			return nil, err
		}

		hadNoResale := !s.isBeforeOffers
		var again []*task
		for i, t := range sales {
			refused := outcomes[i].Err()
			earlier := earlierAnswer(&outcomes[i])
			switch {
			case earlier == answerOK: // another run has sold it, or an attempt whose answer was lost
			case earlier != "" && t.spentKeys+1 < maxKeys:
				t.spentKeys++
				again = append(again, t)
			case refused == nil:
				s.result.Sold++
			case concernsAll(refused):
				return nil, refused
			case hadNoResale && s.lacksField(refused, "no_resale"):
				s.isBeforeOffers = true
				again = append(again, t)
			default:
				refusals[t.ticket] = refused
			}
		}
		sales = again
	}
	return refusals, nil
}

func (s *sender) saleOperation(t task) client.Operation {
	key := "season-" + t.Ticket
	if t.spentKeys > 0 {
		key += fmt.Sprint("-", t.spentKeys+1)
	}
	return client.Operation{Op: client.OpSale, Event: s.match.Event, Key: key, Body: s.saleOf(t)}
}

func (s *sender) saleOf(t task) client.SaleRequest {
	zero := new(int64)
	sale := client.SaleRequest{
		Buyer: t.buyer, Reference: t.Ticket, ExpectedTotal: zero, Override: true, NoResale: !s.isBeforeOffers,
		Allotments: s.Allotments, Metadata: s.Metadata,
	}
	for _, cancellation := range t.after {
		sale.IfCancelled = append(sale.IfCancelled, cancellation.order.Order)
	}

	switch {
	case t.Seat != "":
		sale.Tickets = []client.SeatTicket{{Seat: t.Seat, Type: s.typeOf(t), Price: zero}}
	case t.Table != "":
		sale.Tables = []client.Table{{Table: t.Table, Type: s.typeOf(t), Price: zero}}
	default:
		sale.Areas = []client.AreaQuantity{{Area: t.Area, Quantity: 1, Type: s.typeOf(t), Price: zero}}
	}
	return sale
}

// answerOK stands for a success where a refusal has its code.
const answerOK = "ok"

// earlierAnswer returns the answer that is remembered for an operation's key, or "" if the key was new.
func earlierAnswer(o *client.Outcome) string {
	problem, isRefused := errors.AsType[*client.Problem](o.Err())
	switch {
	case isRefused && problem.Code == client.CodeIdempotencyMismatch: // as after a run with other flags
		return problem.FirstAnswer
	case !o.Replayed:
		return ""
	case isRefused:
		return problem.Code
	}
	return answerOK
}

// lacksField reports whether a refusal shows that the cluster's level or a node's version does not have a sale's field.
// A match with offers has the level: such a refusal then comes from a node that lags, and the sale must keep its field.
func (s *sender) lacksField(err error, name string) bool {
	problem, isRefused := errors.AsType[*client.Problem](err)
	if !isRefused || s.match.Offers || s.hasOffers {
		return false
	}

	isNamed := func(e client.FieldError) bool { return strings.Contains(e.Field, name) }
	return problem.Code == client.CodeUpgradePending || slices.ContainsFunc(problem.Errors, isNamed)
}

// concernsAll reports whether a refusal is about the API key or the metadata, so that every ticket would get it.
func concernsAll(err error) bool {
	problem, isRefused := errors.AsType[*client.Problem](err)
	if !isRefused {
		return false
	}

	isMetadata := func(e client.FieldError) bool { return strings.Contains(e.Field, "metadata") }
	return problem.Status == http.StatusUnauthorized || problem.Status == http.StatusForbidden ||
		slices.ContainsFunc(problem.Errors, isMetadata)
}
