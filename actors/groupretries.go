package actors

import (
	"slices"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
)

// This file answers a payment (the confirmation for a group of events) that may have been decided before. A shop gives
// the money back after a final refusal, so a payment that has bought must never get one. CodeIdempotencyMismatch is the
// safe refusal: no shop refunds after it.
//
// Events and partition forget an idempotency key after a day, but not at the same moment, while orders stay. So a
// payment looks for its orders before it is refused. It knows them by its key, or by its reference, which is the shop's
// own name for the payment. For example, the payment "pay-7" buys in May and June, and is sent again two days later.
// Its key and its hold are forgotten, but the events have orders with the reference "pay-7". Those are the answer.
//
// groupDecision.decide (group.go) first runs a trial, in which each event answers without changing anything. It then
// calls answerIfPaid, and answerSpentKey for a key that is spent: it has bought, or has got a final refusal. For a hold
// that the partition does not know, it calls confirmForgotten in place of the trial.

// answerIfPaid keeps a payment that has bought from being refused, as the trial may do if an event has forgotten the
// key. If paid is true, result is the answer. Otherwise the answers of the trial stand.
func (g *groupDecision) answerIfPaid() (result command.Result, paid bool, err error) {
	allPassed := g.refusedPart() < 0
	switch {
	case allPassed && allReplayed(g.results): // a plain retry
		return command.Result{}, false, nil
	case slices.ContainsFunc(g.results, showsPurchase):
		result, err = g.answerAfterPurchase()
		return result, err == nil, err
	case allPassed && g.checkPartsAgree().Code == seatmap.CodeOK: // a new purchase
		return command.Result{}, false, nil
	case anyReplayed(g.results) && g.cmd.Request.Reference == "": // a repeated refusal, with no reference to look for
		return command.Result{}, false, nil
	}

	// No event has sold under this key, so only the reference can lead to orders.
	return g.answerWithOrders(withSameReference)
}

// answerAfterPurchase answers a payment under whose key an event has sold. Only the request that has bought gets the
// orders, and an event shows that by repeating its answer. Any other request gets CodeIdempotencyMismatch.
func (g *groupDecision) answerAfterPurchase() (command.Result, error) {
	if anyReplayed(g.results) {
		orders, found, err := g.answerWithOrders(anyOrder)
		if err != nil {
			return command.Result{}, err
		}
		if found {
			return orders, nil
		}
	}

	g.renewEndedHold()
	return command.Result{Answer: g.keyReusedAfterSuccess()}, nil
}

// anyReplayed reports whether an event has repeated an earlier answer.
func anyReplayed(results []command.Result) bool {
	return slices.ContainsFunc(results, func(r command.Result) bool { return r.Answer.Replayed })
}

// showsPurchase reports whether an event's answer shows that it has sold under the key, to this request or to another.
func showsPurchase(r command.Result) bool {
	if r.Answer.Code == seatmap.CodeIdempotencyMismatch {
		return slices.Contains(r.Answer.Labels, seatmap.CodeOK.String())
	}
	return r.Answer.Code == seatmap.CodeOK && r.Answer.Replayed
}

// repeatsValidAnswer reports whether the trial of a spent key has found this request's first answer, and that answer
// still holds. A refusal does not hold once the key has orders.
func (g *groupDecision) repeatsValidAnswer() bool {
	if part := g.refusedPart(); part >= 0 {
		return g.results[part].Answer.Replayed && g.spent.code != seatmap.CodeOK
	}
	return allReplayed(g.results)
}

// answerSpentKey answers a confirmation whose key is spent, if the events have no answer to repeat. It sells nothing.
// The answer is the payment's orders, or else the refusal that this same request has got, or else
// CodeIdempotencyMismatch.
func (g *groupDecision) answerSpentKey() (command.Result, error) {
	bought := g.spent.code == seatmap.CodeOK
	sameRequest := g.spent.fingerprint == g.cmd.Request.Fingerprint

	// Another request with a key that has bought does not get its orders.
	if bought && sameRequest {
		return g.answerWithOrdersOr(anyOrder, keyReused(seatmap.CodeOK))
	}
	if bought {
		return command.Result{Answer: keyReused(seatmap.CodeOK)}, nil
	}

	refusal := keyReused(g.spent.code)
	if sameRequest {
		refusal = seatmap.Answer{Code: g.spent.code, Replayed: true}
	}
	if g.cmd.Request.Reference == "" {
		return command.Result{Answer: refusal}, nil
	}
	return g.answerWithOrdersOr(withSameReference, refusal) // the payment may have bought under another key
}

// answerWithOrdersOr returns the answer of answerWithOrders, or the refusal if that finds none.
func (g *groupDecision) answerWithOrdersOr(filter orderFilter, refusal seatmap.Answer) (command.Result, error) {
	orders, found, err := g.answerWithOrders(filter)
	if err != nil {
		return command.Result{}, err
	}
	if !found {
		return command.Result{Answer: refusal}, nil
	}
	return orders, nil
}

// orderFilter says which orders count as a payment's own.
type orderFilter int

const (
	withSameReference orderFilter = iota // the orders that have the request's reference
	anyOrder                             // all orders, since the request's key is known to have bought
)

// answerWithOrders looks for the orders that the parts have become, and answers with them.
//
// For a group's hold one order is enough, since cancelled events may have left the hold. Joint holds must all be
// orders. If only some are, and the trial's refusal would cause a refund, the answer is CodeIdempotencyMismatch, after
// which no shop refunds.
func (g *groupDecision) answerWithOrders(filter orderFilter) (result command.Result, found bool, err error) {
	reads, orders, err := g.readOrders(filter)
	if err != nil {
		return result, false, err
	}
	if len(orders) == 0 {
		return result, false, nil
	}
	if g.isJoint() && len(orders) < len(g.parts) {
		return command.Result{Answer: g.keyReusedAfterSuccess()}, g.wouldRefundReference(), nil
	}

	g.renewEndedHold()
	result = joinResults(reads, orders)
	if !g.isJoint() {
		result.Answer.ID = g.cmd.Request.ID
	}
	return result, true, nil
}

// readOrders asks each event for the order that has the id of its part. It returns the orders that pass the filter,
// and the command that has read each of them.
func (g *groupDecision) readOrders(filter orderFilter) (reads []command.Command, orders []command.Result, err error) {
	q := &g.cmd.Request
	questions := make([]command.Command, len(g.parts))
	for i := range g.parts {
		questions[i] = command.Command{Kind: command.KindEvent, Event: g.parts[i].Event}
		questions[i].Request = seatmap.Request{
			Op: seatmap.OpGetOrder, ID: g.parts[i].Request.ID, Account: q.Account, Group: seatmap.GroupDo,
		}
	}
	results, err := g.partition.decideParts(questions)
	if err != nil {
		return nil, nil, err
	}

	for i := range results {
		answer := &results[i].Answer
		if answer.Code == seatmap.CodeOK && (filter == anyOrder || answer.Reference == q.Reference) {
			answer.Replayed = filter == anyOrder // the answer is a repetition only if this key has bought the order
			reads = append(reads, questions[i])
			orders = append(orders, results[i])
		}
	}
	return reads, orders, nil
}

// wouldRefundReference reports whether the request has a reference, and the trial's refusal would make the shop refund
// it.
func (g *groupDecision) wouldRefundReference() bool {
	q := &g.cmd.Request
	part := g.refusedPart()
	return g.partition.Level() >= feature.FinalPayments && q.Reference != "" && part >= 0 &&
		q.IsRefundedAfter(g.results[part].Answer.Code)
}

// confirmForgotten answers the confirmation of a group's hold that the partition does not know. It forgets a hold after
// a day, but the events keep its orders.
func (g *groupDecision) confirmForgotten() (command.Result, error) {
	// Without the hold, its events are unknown. So each event that may have an order gets a part.
	events, err := g.eventsToAsk()
	if err != nil {
		return command.Result{}, err
	}
	for _, event := range events {
		g.addPart(event, command.Command{}, g.cmd.Request.ID)
	}

	if g.spent != nil {
		return g.answerSpentKey()
	}
	result, found, err := g.answerWithOrders(withSameReference)
	if err != nil {
		return command.Result{}, err
	}
	if !found {
		result.Answer.Code = seatmap.CodeUnknownHold
	}
	return result, nil
}

// eventsToAsk returns the sorted keys of the events that may have orders of a forgotten hold. Below feature.GroupOrders
// it returns all events of the group, as older versions do. Asking an event also expires its due holds, so all replicas
// must ask the same events.
func (g *groupDecision) eventsToAsk() (events []string, err error) {
	group := g.cmd.Event
	if g.partition.Level() >= feature.GroupOrders {
		return g.partition.eventsWithOrders(group, g.cmd.Request.ID)
	}

	g.partition.state.events.Ascend(group+":", func(key string, _ *Event) bool {
		if !isInGroup(key, group) {
			return false
		}
		events = append(events, key)
		return true
	})
	return events, nil
}
