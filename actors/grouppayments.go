package actors

import (
	"slices"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
)

// This file keeps the rule for payments in confirmations for a group of events. A shop gives the money back after a
// final refusal. So an idempotency key that has got such a refusal must never buy, and a key that has bought must never
// get one. Either answer spends the key.
//
// The events remember the answers, and the partition remembers that a key is spent. Both forget after a day, but not at
// the same moment, while orders stay. So a confirmation looks for its orders before it is refused (readOrders). It
// knows them by its key, or by its reference, which is the shop's own name for the payment.
//
// A groupStep (group.go) is one command while it is decided. s.parts has a command for each event. s.results has their
// answers in the trial, in which nothing changes. A fingerprint is the hash of a request's content, and tells a retry
// from another request with the same key. Joint holds were made one by one, and are paid together.
//
// decidePayment looks the key up, calls decide in group.go, and records the key afterwards. decide calls back into this
// file at four points, in this order:
//
//  1. confirmForgotten answers in place of the trial if the partition does not know the hold.
//  2. paidBefore answers after the trial if the payment has orders already.
//  3. answerSpent answers if the key is spent, unless the events repeat a valid answer (repeatsValidAnswer).
//  4. refuseTotal answers if the parts do not cost what the caller expects.

// decidePayment decides a confirmation whose key the caller chose, and records the key if the answer spends it. If the
// table of spent keys has no room, it answers "overloaded" in place of a final refusal that it could not remember.
func (s *groupStep) decidePayment() (command.Result, error) {
	keys := &s.p.state.spentKeys
	limit := s.p.limits.spentKeys

	// A key that is spent already needs no new record, and s.spent keeps decide from selling. Any other key needs room.
	// It is stored under one or two names (grouproutes.go), of which the last is its name in requests for the group.
	names := s.namesOfKey()
	s.spent = keys.find(names[len(names)-1])
	if s.spent != nil {
		return s.decide()
	}
	if keys.count()+len(names) > limit {
		return tooManyPayments(), nil
	}

	// Decide, and go on only if the answer spends the key.
	result, err := s.decide()
	if err != nil {
		return result, err
	}
	answer := &result.Answer
	if !s.c.Request.SpendsKey(answer.Code) {
		return result, nil
	}

	spent := spentKey{fingerprint: s.c.Request.Fingerprint, atMillis: s.p.entry.nowMillis, code: answer.Code}
	// The partition did not know the key, so a mismatch means that another request has used it in an event. That
	// request's fingerprint is unknown, and the event's refusal names the answer that it got.
	if answer.Code == seatmap.CodeIdempotencyMismatch {
		spent.fingerprint = 0
		spent.code = firstAnswer(answer)
	}

	// Record the key. A new purchase (Created) is always recorded. All other answers may fill only a quarter of the
	// table, so that they leave room for purchases.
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

// answerSpent answers a confirmation whose key is spent, if the events have no answer to repeat. It sells nothing. The
// answer is the payment's orders, or else the refusal that this same request has got, or else CodeIdempotencyMismatch.
func (s *groupStep) answerSpent() (command.Result, error) {
	bought := s.spent.code == seatmap.CodeOK
	sameRequest := s.spent.fingerprint == s.c.Request.Fingerprint

	// If the key has bought, only the same request gets the orders. If it was refused, there may still be orders with
	// the request's reference.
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

// paidBefore runs after the trial, and keeps a payment that has bought from being refused. The trial may refuse it if
// an event has forgotten the key, for example. If paid is true, result is the answer: the orders, or else
// CodeIdempotencyMismatch, after which no shop refunds. Otherwise decide goes on. It also does for a plain retry, in
// which all events repeat their orders.
func (s *groupStep) paidBefore() (result command.Result, paid bool, err error) {
	// Collect what the events know about the key.
	bought := false      // an event has sold under this key, to this request or to another
	sameRequest := false // an event has answered this very request before, with an order or a refusal
	for i := range s.results {
		a := &s.results[i].Answer
		repeatsOrder := a.Replayed && a.Code == seatmap.CodeOK
		boughtForOther := a.Code == seatmap.CodeIdempotencyMismatch && slices.Contains(a.Labels, seatmap.CodeOK.String())
		sameRequest = sameRequest || a.Replayed
		bought = bought || repeatsOrder || boughtForOther
	}

	// Choose whether to look for the orders.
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

	// No orders answer the request. If the key has bought all the same, the refusal must be one that causes no refund.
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
	// Ask each event for the order that has the ID of its part.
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

	// Collect the orders that count. They are put into a second groupStep only so that its method answer can join them.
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
	// If only some joint holds are orders, the mismatch counts as found only where it prevents a refund.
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
	// Without the hold, its events are unknown. So each event that may have an order gets a part, for readOrders.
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
