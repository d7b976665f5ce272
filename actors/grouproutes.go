package actors

import (
	"strings"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
)

// A payment can take two routes: the API's route for a group, or its route for a single event. A caller's key has
// another digest on each route. But a shop whose cart has changed may send one payment to both. So a group's
// confirmation carries the other digest, too, and each route looks at the other.

// namesOfKey returns the names under which the partition remembers the command's key. The group's own name is the last,
// and so is forgotten last.
func (s *groupStep) namesOfKey() (names []seatmap.Key) {
	if key := s.c.Request.EventKey(); key != (seatmap.Key{}) {
		names = append(names, keyInGroup(key, s.c.Event))
	}
	return append(names, keyInGroup(s.c.Request.Key, s.c.Event))
}

// recallInEvents asks the parts' events what the key has got on their own routes. After a final refusal there, the key
// is spent. After an order there, it may still buy, but is not refunded.
func (s *groupStep) recallInEvents() error {
	key := s.c.Request.EventKey()
	if s.spent != nil || key == (seatmap.Key{}) {
		return nil
	}

	questions := make([]command.Command, len(s.parts))
	results := make([]command.Result, len(s.parts))
	for i := range s.parts {
		questions[i] = command.Command{Kind: command.KindEvent, Event: s.parts[i].Event}
		questions[i].Request = seatmap.Request{Op: seatmap.OpConfirm, Key: key, Group: seatmap.GroupRecall}
	}
	if err := s.p.decideParts(questions, results, seatmap.ID{}); err != nil {
		return err
	}

	for i := range results {
		if a := &results[i].Answer; a.Code == seatmap.CodeOK {
			s.boughtInEvent = true
		} else if a.Replayed {
			s.spent = &spentKey{code: a.Code}
		}
	}
	if s.spent != nil && s.boughtInEvent {
		s.spent.code = seatmap.CodeOK
	}
	return nil
}

// spentInGroup returns the record of a payment's key, if the group of its event has spent that key; otherwise nil.
func (p *Partition) spentInGroup(c *command.Command) *spentKey {
	if p.state.spentKeys.count() == 0 {
		return nil
	}
	q := &c.Request
	if isPayment := q.CallerKey && (q.Op == seatmap.OpSale || q.Op == seatmap.OpConfirm); !isPayment {
		return nil
	}

	group, _, inGroup := strings.Cut(c.Event, ":")
	if !inGroup {
		return nil
	}

	spent := p.state.spentKeys.find(keyInGroup(q.Key, group))
	if spent == nil || p.entry.nowMillis-spent.atMillis >= seatmap.KeyLifeMillis { // only commands of groups forget keys
		return nil
	}
	return spent
}

// decideAfterGroup decides a payment in one event, whose group has spent the key. The event's seat map gets the group's
// answer with the request.
func (p *Partition) decideAfterGroup(c *command.Command) (command.Result, error) {
	informed := *c
	box := *informed.Request.WithBoxOffice() // the entry's command must not change
	box.GroupAnswer = new(p.spentInGroup(c).code)
	informed.Request.BoxOffice = &box

	results := make([]command.Result, 1)
	if err := p.decideParts([]command.Command{informed}, results, seatmap.ID{}); err != nil {
		return command.Result{}, err
	}
	return results[0], nil
}
