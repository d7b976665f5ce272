package leveltest

import (
	"fmt"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
)

// otherRoutesKey turns a caller's key on a group's route into that key on an event's route, and back.
func otherRoutesKey(key seatmap.Key) seatmap.Key {
	key[0] ^= 0x80
	return key
}

// newParts returns a buyer's purchases in some events of the group, ordered by event.
func (s *story) newParts() (parts []*purchase) {
	first := s.below(groupSize)
	for slot := first; slot < min(first+s.between(2, 3), groupSize); slot++ {
		if len(parts) == 0 {
			parts = append(parts, s.newPurchase(s.eventAt(slot)))
			continue
		}

		p := *parts[0]
		p.event = s.eventAt(slot)
		p.pass = s.passFor(p.event, p.allotment, p.buyer)
		parts = append(parts, &p)
	}
	return parts
}

// sendToGroup sends a request about the parts of a purchase, and lets them learn their results.
func (s *story) sendToGroup(kind string, parts []*purchase, c command.Command) *command.Result {
	c.Kind, c.Event = command.KindGroup, group
	if s.chance(1) {
		c.Event = "other"
	}

	r := s.send(kind, c)
	for i := range r.Parts {
		for _, p := range parts {
			if p.event.key == r.Parts[i].Event {
				p.learn(&r.Parts[i].Result)
			}
		}
	}
	return r
}

// groupPayment returns the confirmation of a purchase in several events. Rarely, it has an earlier command's key.
func (w *world) groupPayment(parts []*purchase, hold seatmap.ID) command.Command {
	q := seatmap.Request{
		Op: seatmap.OpConfirm, ID: hold, Account: parts[0].account, Reference: fmt.Sprint("psp-", w.numbers),
		Retake: w.chance(70), Key: w.newKey(), CallerKey: w.chance(80),
	}
	if len(w.sent) > 0 && w.chance(8) {
		earlier := oneOf(w.dice, w.sent...)
		q.Key = earlier.Request.Key
		if earlier.Kind != command.KindGroup {
			q.Key = otherRoutesKey(q.Key)
		}
	}
	if q.CallerKey && w.level >= feature.FinalPayments {
		q.WithBoxOffice().EventKey = otherRoutesKey(q.Key)
	}

	total := sometimes[int64](w.dice, 25, 1)
	for _, p := range parts {
		total += p.total
	}
	w.expect(&q, feature.BoxOffice, 30, total)
	if w.happens(feature.WaivedFees, 10) {
		q.WithBoxOffice().NoOrderFees = true
	}
	return command.Command{Request: q}
}

// shopInGroup holds places in several events at once, and then extends, releases or pays the hold.
func (s *story) shopInGroup() {
	parts := s.newParts()
	buyer := parts[0]
	c := command.Command{Request: seatmap.Request{
		Op: seatmap.OpHold, ID: s.newID(), Buyer: buyer.buyer, Account: buyer.account,
	}}
	for _, p := range parts {
		part := s.taking(p, seatmap.OpHold)
		part.Request.ID = seatmap.ID{}
		c.Parts = append(c.Parts, part)
	}
	s.expect(&c.Request, feature.LivePrices, 4, 9_000)
	if s.happens(feature.Metadata, 15) {
		c.Request.WithBoxOffice().Metadata = s.anyMetadata()
	}
	if !succeeded(s.sendToGroup("group's hold", parts, c)) {
		return
	}

	for range s.between(1, 3) {
		s.workOnGroupHold(parts, c.Request.ID)
	}
	for _, p := range parts {
		s.keep(p)
	}
}

func (s *story) workOnGroupHold(parts []*purchase, hold seatmap.ID) {
	q := seatmap.Request{ID: hold, Account: parts[0].account}
	switch s.below(12) {
	case 0, 1:
		q.Op, q.TTLSeconds = seatmap.OpExtend, oneOf[int32](s.dice, 0, 1, 20, 480)
		s.sendToGroup("group's extension", parts, command.Command{Request: q})
	case 2:
		q.Op = seatmap.OpRelease
		s.sendToGroup("group's release", parts, command.Command{Request: q})
	case 3, 4:
		s.workOn(oneOf(s.dice, parts...), 1)
	case 5:
		s.nowMillis += oneOf[int64](s.dice, 25*second, 25*second, 25*second, 9*minute, 9*minute, 2*hour)
		s.changePricesOf(parts[0].event)
		s.sendToGroup("group's late payment", parts, s.groupPayment(parts, hold))
	default:
		s.sendToGroup("group's payment", parts, s.groupPayment(parts, hold))
	}
}

// payJointly holds places in events one by one, and pays for them together.
func (s *story) payJointly() {
	var held []*purchase
	var named []command.Command
	for _, p := range s.newParts() {
		if s.hold(p) {
			held = append(held, p)
			named = append(named, toEvent(p.event.key, seatmap.Request{Op: seatmap.OpConfirm, ID: p.id}))
		}
	}
	if len(held) == 0 {
		return
	}

	s.nowMillis += sometimes(s.dice, 15, oneOf[int64](s.dice, 25*second, 9*minute))
	for range s.between(1, 2) {
		c := s.groupPayment(held, seatmap.ID{})
		c.Parts = named
		s.sendToGroup("joint payment", held, c)
	}
}
