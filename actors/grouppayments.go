package actors

import (
	"slices"
	"strings"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
)

// The seat map's rule for payments holds for groups, too. Only one event remembers a group's refusal, and the parts of
// a purchase are forgotten at different times. So a confirmation looks for its orders before it is refused.

// paidBefore answers a confirmation whose payment has orders, if its trial cannot: because a part was refused, or the
// events know the key from different requests.
func (s *groupStep) paidBefore() (result command.Result, paid bool, err error) {
	bought, sameRequest := false, false // under this key
	for i := range s.results {
		a := &s.results[i].Answer
		sameRequest = sameRequest || a.Replayed
		bought = bought || a.Replayed && a.Code == seatmap.CodeOK ||
			a.Code == seatmap.CodeIdempotencyMismatch && slices.Contains(a.Labels, seatmap.CodeOK.String())
	}
	passed := s.refusing() < 0
	switch {
	case passed && (s.repeated() || !bought && s.disagreement().Code == seatmap.CodeOK):
		return result, false, nil
	case bought && !sameRequest:
	case bought || !sameRequest || s.c.Request.Reference != "": // without a reference, only the key names the payment
		if result, paid, err = s.readOrders(bought); paid || err != nil {
			return result, paid, err
		}
	}
	if bought {
		s.keepKnown()
	}
	return command.Result{Answer: s.keyHasSucceeded()}, bought, nil
}

// readOrders answers with the orders that the parts have become with the request's reference, or with any reference if
// the key has bought them. Joint holds must all be such orders. A group's hold needs one, since events may have left.
func (s *groupStep) readOrders(anyReference bool) (result command.Result, found bool, err error) {
	reads, results := make([]command.Command, len(s.parts)), make([]command.Result, len(s.parts))
	for i := range s.parts {
		reads[i] = command.Command{Kind: command.KindEvent, Event: s.parts[i].Event}
		reads[i].Request = seatmap.Request{Op: seatmap.OpGetOrder, ID: s.parts[i].Request.ID, Group: seatmap.GroupDo}
	}
	if err := s.p.decideParts(reads, results, seatmap.ID{}); err != nil {
		return result, false, err
	}
	orders := groupStep{c: s.c, hold: &groupHold{id: s.c.Request.ID}}
	for i := range results {
		if a := &results[i].Answer; a.Code == seatmap.CodeOK && (anyReference || a.Reference == s.c.Request.Reference) {
			a.Replayed = anyReference
			orders.parts, orders.results = append(orders.parts, reads[i]), append(orders.results, results[i])
		}
	}
	if len(orders.parts) == 0 || s.joint() && len(orders.parts) < len(s.parts) {
		return result, false, nil
	}
	s.keepKnown()
	return orders.answer(), true, nil
}

// confirmForgotten answers the confirmation of a group's hold that the partition does not know. It forgets a hold after
// a day, but the events keep its orders.
func (s *groupStep) confirmForgotten() (command.Result, error) {
	prefix := s.c.Event + ":"
	for _, e := range s.p.state.events {
		if strings.HasPrefix(e.key, prefix) {
			s.add(e.key, command.Command{}, s.c.Request.ID)
		}
	}
	slices.SortFunc(s.parts, func(x, y command.Command) int { return strings.Compare(x.Event, y.Event) })
	result, found, err := s.readOrders(false)
	if !found {
		result.Answer.Code = seatmap.CodeUnknownHold
	}
	return result, err
}

// refuseTotal lets the first event refuse the total of all parts, and so remember the refusal.
func (s *groupStep) refuseTotal() (command.Result, error) {
	s.keepKnown()
	box := *s.c.Request.BoxOffice // the entry's command must not change
	box.GroupTotal = seatmap.AmountOf(s.total())
	s.parts = s.parts[:1]
	s.parts[0].Request.BoxOffice = &box
	err := s.take(seatmap.GroupDo)
	return s.results[0], err
}
