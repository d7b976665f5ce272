package actors

import (
	"strings"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
)

// This file keeps one payment from getting contradicting answers on two routes of the API: the route for a group of
// events, and the route for a single event. A shop whose cart has changed may send the same payment to both.
//
// The caller's idempotency key is hashed differently on each route. So a group's confirmation also carries the hash for
// the events' route (EventKey), and each route looks up what the key got on the other. A key is spent once it has
// bought in the group, or has got a final refusal, after which the shop refunds the money.

// namesOfKey returns the names under which the partition remembers the command's key: the name for the events' route,
// if any, and then that for the group's route. Names are forgotten in this order.
func (g *groupDecision) namesOfKey() (names []seatmap.Key) {
	if key := g.cmd.Request.EventKey(); key != (seatmap.Key{}) {
		names = append(names, keyInGroup(key, g.cmd.Event))
	}
	return append(names, keyInGroup(g.cmd.Request.Key, g.cmd.Event))
}

// recallKeyFromEvents asks the parts' events what the key has got on their own routes. If an event gave it a final
// refusal, it sets g.spent, so that the key buys nothing. If an event sold to it, it sets g.boughtInEvent: the key may
// still buy, but must not get a refusal that causes a refund.
func (g *groupDecision) recallKeyFromEvents() error {
	key := g.cmd.Request.EventKey()
	if g.spent != nil || key == (seatmap.Key{}) {
		return nil
	}

	// With GroupRecall, a confirmation buys nothing: it only asks what the event remembers of the key.
	questions := make([]command.Command, len(g.parts))
	for i := range g.parts {
		questions[i] = command.Command{Kind: command.KindEvent, Event: g.parts[i].Event}
		questions[i].Request = seatmap.Request{Op: seatmap.OpConfirm, Key: key, Group: seatmap.GroupRecall}
	}
	results, err := g.partition.decideParts(questions)
	if err != nil {
		return err
	}

	for i := range results {
		if a := &results[i].Answer; a.Code == seatmap.CodeOK {
			g.boughtInEvent = true
		} else if a.Replayed { // the event remembers a final refusal
			g.spent = &spentKey{code: a.Code}
		}
	}
	// If one event has refused the key and another has sold to it, the key buys no more, but must not be refunded
	// either. So it is marked like a key that has bought: spent, with CodeOK.
	if g.spent != nil && g.boughtInEvent {
		g.spent.code = seatmap.CodeOK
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
	// An expired key may still be in the table, since only commands about groups remove keys.
	if spent == nil || p.entry.nowMillis-spent.atMillis >= seatmap.KeyLifeMillis {
		return nil
	}
	return spent
}

// decideAfterGroup decides a payment in one event, whose group has spent the key. The event's seat map gets the group's
// answer with the request.
func (p *Partition) decideAfterGroup(c *command.Command) (command.Result, error) {
	// The command and its box office are copied, since the command in the log's entry must not change.
	informed := *c
	box := *informed.Request.WithBoxOffice()
	box.GroupAnswer = new(p.spentInGroup(c).code)
	informed.Request.BoxOffice = &box
	return p.decideInActor(informed)
}
