package actors

import (
	"slices"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
)

// This file keeps the rule for payments, which are the confirmations for a group of events. A shop gives the money back
// after a final refusal. So an idempotency key that has got such a refusal must never buy, and a key that has bought
// must never get one. Either answer spends the key.
//
// The events remember the answers, and the partition remembers that a key is spent. Both forget after a day, but not at
// the same moment, while orders stay. So a payment looks for its orders before it is refused. It knows them by its key,
// or by its reference, which is the shop's own name for the payment.
//
// decidePayment wraps groupDecision.decide (group.go), which tries the command in each event without changing anything.
// After that trial it calls answerIfPaid, and for a spent key answerSpentKey. For a hold that the partition does not
// know, it calls confirmForgotten in place of the trial.

// decidePayment decides a confirmation whose key the caller chose, and records the key if the answer spends it. If the
// table of spent keys has no room, it answers "overloaded" in place of a final refusal that it could not remember.
func (g *groupDecision) decidePayment() (command.Result, error) {
	keys := &g.partition.state.spentKeys
	limit := g.partition.limits.spentKeys

	names := g.namesOfKey()
	nameOnGroupRoute := names[len(names)-1]
	g.spent = keys.find(nameOnGroupRoute)
	if g.spent != nil { // the key needs no new record, and decide sells nothing to it
		return g.decide()
	}
	if keys.count()+len(names) > limit {
		return tooManyPayments(), nil
	}

	result, err := g.decide()
	if err != nil {
		return result, err
	}
	if !g.cmd.Request.SpendsKey(result.Answer.Code) {
		return result, nil
	}

	// A new purchase is always recorded. All other answers may fill only a quarter of the table, so that they leave
	// room for purchases.
	spent := g.spentBy(&result.Answer)
	isNewPurchase := result.Answer.Created
	if isNewPurchase || keys.count() < limit/4 {
		g.recordSpent(spent, names)
	} else if spent.code != seatmap.CodeOK { // a refusal that cannot be remembered
		return tooManyPayments(), nil
	}
	return result, nil
}

// spentBy returns the record of a key that an answer has spent, and that the partition did not know before.
func (g *groupDecision) spentBy(answer *seatmap.Answer) spentKey {
	nowMillis := g.partition.entry.nowMillis
	if answer.Code == seatmap.CodeIdempotencyMismatch {
		// Another request has used the key in an event. Its fingerprint is unknown.
		return spentKey{atMillis: nowMillis, code: firstCodeOfKey(answer)}
	}
	return spentKey{fingerprint: g.cmd.Request.Fingerprint, atMillis: nowMillis, code: answer.Code}
}

// recordSpent stores the record of a key under each of its names that has none yet.
func (g *groupDecision) recordSpent(spent spentKey, names []seatmap.Key) {
	keys := &g.partition.state.spentKeys
	for _, name := range names {
		if keys.find(name) == nil {
			spent.key = name
			keys.add(&g.partition.sum, spent)
		}
	}
}

func tooManyPayments() command.Result {
	const reason = "The partition remembers as many payments of groups as it may. Room comes within a day."
	return command.Result{Answer: overloaded(reason)}
}

// firstCodeOfKey returns the code that the key got first. A refusal with CodeIdempotencyMismatch names it in its
// Labels.
func firstCodeOfKey(mismatch *seatmap.Answer) seatmap.Code {
	for code := range seatmap.Code(seatmap.Codes) {
		if slices.Contains(mismatch.Labels, code.String()) {
			return code
		}
	}
	return seatmap.CodeOK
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

	var orders command.Result
	var found bool
	var err error
	switch {
	case bought && sameRequest: // another request with the key does not get its orders
		orders, found, err = g.answerWithOrders(anyOrder)
	case !bought && g.cmd.Request.Reference != "": // the payment may have bought under another key
		orders, found, err = g.answerWithOrders(withSameReference)
	}
	if err != nil {
		return command.Result{}, err
	}

	switch {
	case found:
		return orders, nil
	case sameRequest && !bought:
		return command.Result{Answer: seatmap.Answer{Code: g.spent.code, Replayed: true}}, nil
	}
	return command.Result{Answer: keyReused(g.spent.code)}, nil
}

// answerIfPaid keeps a payment that has bought from being refused, as the trial may do if an event has forgotten the
// key. If paid is true, result is the answer: the orders, or else CodeIdempotencyMismatch, after which no shop refunds.
// If paid is false, the answers of the trial stand.
func (g *groupDecision) answerIfPaid() (result command.Result, paid bool, err error) {
	bought := slices.ContainsFunc(g.results, showsPurchase)
	answeredBefore := slices.ContainsFunc(g.results, func(r command.Result) bool { return r.Answer.Replayed })

	if g.refusedPart() < 0 {
		isPlainRetry := allReplayed(g.results)
		isNewPurchase := !bought && g.checkPartsAgree().Code == seatmap.CodeOK
		if isPlainRetry || isNewPurchase {
			return command.Result{}, false, nil
		}
	}

	// If no event has sold under this key, only the reference can lead to orders.
	if !bought {
		if answeredBefore && g.cmd.Request.Reference == "" {
			return command.Result{}, false, nil
		}
		return g.answerWithOrders(withSameReference)
	}

	// The key has bought. Only the request that did so gets the orders.
	if answeredBefore {
		orders, found, err := g.answerWithOrders(anyOrder)
		if err != nil {
			return command.Result{}, false, err
		}
		if found {
			return orders, true, nil
		}
	}
	g.renewEndedHold()
	return command.Result{Answer: g.keyReusedAfterSuccess()}, true, nil
}

// showsPurchase reports whether an event's answer shows that it has sold under the key, to this request or to another.
func showsPurchase(r command.Result) bool {
	if r.Answer.Code == seatmap.CodeIdempotencyMismatch {
		return slices.Contains(r.Answer.Labels, seatmap.CodeOK.String())
	}
	return r.Answer.Code == seatmap.CodeOK && r.Answer.Replayed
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
