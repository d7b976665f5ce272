package actors

import (
	"strings"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
)

// A caller's key has one digest in a group, and another in single events. But a shop whose cart has changed may send
// one payment to both. So a group's confirmation carries the other digest, too, and each route looks at the other.

// namesOfKey returns the names under which the partition remembers the command's key. The group's own name is the last,
// and so is forgotten last.
func (s *groupStep) namesOfKey() (names []seatmap.Key) {
	if key := s.c.Request.EventKey(); key != (seatmap.Key{}) {
		names = append(names, keyInGroup(key, s.c.Event))
	}
	return append(names, keyInGroup(s.c.Request.Key, s.c.Event))
}

// findRefundInEvents treats the key as spent if one of the events has refused it for good on its own route. It tries a
// confirmation without a hold in each event: a key that can buy nothing more gets a mismatch.
func (s *groupStep) findRefundInEvents() error {
	key := s.c.Request.EventKey()
	if s.spent != nil || key == (seatmap.Key{}) {
		return nil
	}
	trials, results := make([]command.Command, len(s.parts)), make([]command.Result, len(s.parts))
	for i := range s.parts {
		trials[i] = command.Command{Kind: command.KindEvent, Event: s.parts[i].Event}
		trials[i].Request = seatmap.Request{Op: seatmap.OpConfirm, Key: key, Group: seatmap.GroupTry}
	}
	if err := s.p.decideParts(trials, results, seatmap.ID{}); err != nil {
		return err
	}
	for i := range results {
		if first := firstAnswer(&results[i].Answer); first != seatmap.CodeOK && first != seatmap.CodeInGroup {
			s.spent = &spentKey{code: first}
		}
	}
	return nil
}

// spentInGroup returns the record of a payment's key, if the group of its event has spent that key; otherwise nil.
func (p *Partition) spentInGroup(c *command.Command) *spentKey {
	q := &c.Request
	if p.state.spentKeys.count() == 0 || !q.CallerKey || q.Op != seatmap.OpSale && q.Op != seatmap.OpConfirm {
		return nil
	}
	group, _, inGroup := strings.Cut(c.Event, ":")
	if !inGroup {
		return nil
	}
	spent := p.state.spentKeys.find(keyInGroup(q.Key, group))
	if spent == nil || p.entry.nowMillis-spent.atMillis >= seatmap.KeyLifeMillis {
		return nil
	}
	return spent
}

// decideAfterGroup decides a payment in one event, whose group has spent the key.
func (p *Partition) decideAfterGroup(c *command.Command) (command.Result, error) {
	informed, results := *c, make([]command.Result, 1)
	box := *informed.Request.WithBoxOffice() // the entry's command must not change
	box.GroupAnswer = new(p.spentInGroup(c).code)
	informed.Request.BoxOffice = &box
	err := p.decideParts([]command.Command{informed}, results, seatmap.ID{})
	return results[0], err
}
