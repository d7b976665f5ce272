package actors

import (
	"slices"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
)

// This file decides payments, which are confirmations, for groups of events. It keeps the rule for payments: a shop
// gives the money back after a final refusal, so an idempotency key that got such a refusal must never buy, and a key
// that has bought must never get one. Either answer spends the key.
//
// The events remember the answers, and the partition remembers that a key is spent. Both forget after a day, but not at
// the same moment, while orders stay. So a confirmation looks for its orders before it is refused. It knows them by its
// key, or by its reference, which is the shop's own name for the payment. The trial is the first step, in which each
// event answers without changing anything. Joint holds were made one by one, and are paid together.

// decidePayment decides a confirmation whose key the caller chose, and records the key if the answer spends it. If the
// table of spent keys has no room, it answers "overloaded" in place of a final refusal that it could not remember.
func (s *groupStep) decidePayment() (command.Result, error) {
	keys := &s.p.state.spentKeys
	limit := s.p.limits.spentKeys
	// The key is stored under one or two names (grouproutes.go). The last is its name in requests for the group.
	names := s.namesOfKey()
	s.spent = keys.find(names[len(names)-1])
	if s.spent != nil {
		return s.decide()
	}
	if keys.count()+len(names) > limit {
		return tooManyPayments(), nil
	}

	result, err := s.decide()
	if err != nil {
		return result, err
	}
	answer := &result.Answer
	if !s.c.Request.SpendsKey(answer.Code) {
		return result, nil
	}

	spent := spentKey{fingerprint: s.c.Request.Fingerprint, atMillis: s.p.entry.nowMillis, code: answer.Code}
	// Here only an event knew that another request has spent the key. That request's fingerprint is unknown, and the
	// event's refusal names the answer that it got.
	if answer.Code == seatmap.CodeIdempotencyMismatch {
		spent.fingerprint = 0
		spent.code = firstAnswer(answer)
	}

	// Refusals may fill only a quarter of the table, so that they leave room for purchases.
	switch {
	case answer.Created || keys.count() < limit/4:
		for _, name := range names {
			spent.key = name
			if keys.find(name) == nil {
				keys.add(&s.p.sum, spent)
			}
		}
	case spent.code != seatmap.CodeOK: // a refusal that cannot be remembered
		return tooManyPayments(), nil
	}
	return result, nil
}

func tooManyPayments() command.Result {
	const reason = "The partition remembers as many payments of groups as it may. Room comes within a day."
	return command.Result{Answer: overloaded(reason)}
}

// firstAnswer returns the code that the key got first. A refusal with CodeIdempotencyMismatch names it in its Labels.
func firstAnswer(mismatch *seatmap.Answer) seatmap.Code {
	for code := range seatmap.Code(seatmap.Codes) {
		if slices.Contains(mismatch.Labels, code.String()) {
			return code
		}
	}
	return seatmap.CodeOK
}

// repeatsValidAnswer reports whether the trial of a spent key has found this request's first answer, and that answer
// still holds. A refusal does not hold once the key has orders.
func (s *groupStep) repeatsValidAnswer() bool {
	if part := s.refusing(); part >= 0 {
		return s.results[part].Answer.Replayed && s.spent.code != seatmap.CodeOK
	}
	return s.repeated()
}

// answerSpent answers a confirmation whose key is spent, if the events have no answer to repeat. It sells nothing.
func (s *groupStep) answerSpent() (command.Result, error) {
	bought := s.spent.code == seatmap.CodeOK
	sameRequest := s.spent.fingerprint == s.c.Request.Fingerprint

	// The orders answer the request that bought them. After a refusal, the request's reference may still have orders.
	if (bought && sameRequest) || (!bought && s.c.Request.Reference != "") {
		result, found, err := s.readOrders(bought)
		if err != nil {
			return result, err
		}
		if found {
			return result, nil
		}
	}

	if sameRequest && !bought {
		return command.Result{Answer: seatmap.Answer{Code: s.spent.code, Replayed: true}}, nil
	}
	return command.Result{Answer: keyWasUsed(s.spent.code)}, nil
}

// paidBefore reports whether this payment has bought before although its trial does not simply repeat that purchase,
// and then returns the answer. That happens if the trial has refused a part, or if the events know the key from
// different requests.
func (s *groupStep) paidBefore() (result command.Result, paid bool, err error) {
	// The trial shows what the events know about the key.
	bought := false      // under this key
	sameRequest := false // an event knows the key from this very request
	for i := range s.results {
		a := &s.results[i].Answer
		repeatsOrder := a.Replayed && a.Code == seatmap.CodeOK
		boughtForOther := a.Code == seatmap.CodeIdempotencyMismatch && slices.Contains(a.Labels, seatmap.CodeOK.String())
		sameRequest = sameRequest || a.Replayed
		bought = bought || repeatsOrder || boughtForOther
	}

	passed := s.refusing() < 0 // no part was refused in the trial
	switch {
	case passed && (s.repeated() || (!bought && s.disagreement().Code == seatmap.CodeOK)):
		return result, false, nil // a plain retry, or a new purchase
	case bought && !sameRequest:
		// Another request has bought with the key. This request does not get its orders, and is refused below.

	// Look for the orders, unless this request repeats a refusal and has no reference by which to find any.
	case bought || !sameRequest || s.c.Request.Reference != "":
		result, paid, err = s.readOrders(bought)
		if err != nil {
			return result, false, err
		}
		if paid {
			return result, true, nil
		}
	}

	if !bought {
		return command.Result{}, false, nil
	}
	s.keepKnown()
	return command.Result{Answer: s.keyHasSucceeded()}, true, nil
}

// readOrders looks for the orders that the parts have become, and answers with them. An order counts if it has the
// request's reference. The caller sets anyReference if the key is known to have bought: then every order counts.
//
// For a group's hold one order is enough, since cancelled events may have left the hold. Joint holds must all be
// orders. If only some are, and the trial's refusal would cause a refund, the answer is CodeIdempotencyMismatch, after
// which no shop refunds.
func (s *groupStep) readOrders(anyReference bool) (result command.Result, found bool, err error) {
	reads := make([]command.Command, len(s.parts))
	results := make([]command.Result, len(s.parts))
	for i := range s.parts {
		reads[i] = command.Command{Kind: command.KindEvent, Event: s.parts[i].Event}
		reads[i].Request = seatmap.Request{
			Op: seatmap.OpGetOrder, ID: s.parts[i].Request.ID, Account: s.c.Request.Account, Group: seatmap.GroupDo,
		}
	}
	// The zero ID says that these reads concern no hold of a group.
	if err := s.p.decideParts(reads, results, seatmap.ID{}); err != nil {
		return result, false, err
	}

	// The matching orders form a step of their own, only to be joined into one answer.
	orders := groupStep{c: s.c, hold: &groupHold{id: s.c.Request.ID}}
	for i := range results {
		if a := &results[i].Answer; a.Code == seatmap.CodeOK && (anyReference || a.Reference == s.c.Request.Reference) {
			a.Replayed = anyReference // the answer is a repetition only if this key has bought the order
			orders.parts = append(orders.parts, reads[i])
			orders.results = append(orders.results, results[i])
		}
	}

	if len(orders.parts) == 0 {
		return result, false, nil
	}
	if s.joint() && len(orders.parts) < len(s.parts) {
		return command.Result{Answer: s.keyHasSucceeded()}, s.wouldRefundReference(), nil
	}
	s.keepKnown() // the partition remembers an ended hold for another day, so that a retry finds it
	return orders.answer(), true, nil
}

// wouldRefundReference reports whether the request has a reference, and the trial's refusal would make the shop refund
// it.
func (s *groupStep) wouldRefundReference() bool {
	q := &s.c.Request
	part := s.refusing()
	return s.p.Level() >= feature.FinalPayments && q.Reference != "" && part >= 0 &&
		q.IsRefundedAfter(s.results[part].Answer.Code)
}

// confirmForgotten answers the confirmation of a group's hold that the partition does not know. It forgets a hold after
// a day, but the events keep its orders.
func (s *groupStep) confirmForgotten() (command.Result, error) {
	events, err := s.eventsToAsk()
	if err != nil {
		return command.Result{}, err
	}
	for _, event := range events {
		s.add(event, command.Command{}, s.c.Request.ID)
	}

	if s.spent != nil {
		return s.answerSpent()
	}
	result, found, err := s.readOrders(false /* anyReference */)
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
func (s *groupStep) eventsToAsk() (events []string, err error) {
	group := s.c.Event
	if s.p.Level() >= feature.GroupOrders {
		return s.p.eventsWithOrders(group, s.c.Request.ID)
	}

	s.p.state.events.Ascend(group+":", func(key string, _ *Event) bool {
		if !isInGroup(key, group) {
			return false
		}
		events = append(events, key)
		return true
	})
	return events, nil
}

// refuseTotal refuses a command whose parts do not add up to the expected total. It sends the total of all parts to the
// first event alone, which refuses it, and so remembers the refusal for a retry.
func (s *groupStep) refuseTotal() (command.Result, error) {
	s.keepKnown()

	box := *s.parts[0].Request.BoxOffice // the entry's command must not change
	box.GroupTotal = seatmap.AmountOf(s.total())
	s.parts = s.parts[:1]
	s.parts[0].Request.BoxOffice = &box

	if err := s.take(seatmap.GroupDo); err != nil {
		return command.Result{}, err
	}
	return s.results[0], nil
}
