package leveltest

import (
	"fmt"
	"slices"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
)

var holdSteps = []weighted[func(*story, *purchase)]{
	{40, feature.First, (*story).confirm},
	{25, feature.First, (*story).changeHold},
	{12, feature.First, (*story).extend},
	{7, feature.First, (*story).release},
	{3, feature.First, (*story).read},
	{12, feature.BoxOffice, (*story).splitHold},
	{3, feature.Metadata, (*story).changeMetadata},
}

func (w *world) confirmation(p *purchase) command.Command {
	c := w.about(p, seatmap.OpConfirm)
	q := &c.Request
	q.Reference, q.Retake = fmt.Sprint("psp-", w.numbers), w.chance(60)
	w.expect(q, feature.BoxOffice, 30, p.total+sometimes[int64](w.dice, 25, 1))
	if w.happens(feature.WaivedFees, 10) {
		q.WithBoxOffice().NoOrderFees = true
	}
	if w.happens(feature.Metadata, 10) {
		q.WithBoxOffice().Metadata = w.anyMetadata()
	}
	return c
}

// confirm pays for a hold. After a refusal it sometimes tries to mend the request under the same key.
func (s *story) confirm(p *purchase) {
	c := s.prepare(s.confirmation(p))
	if p.learn(s.sendAll("confirm", c)) || s.chance(50) {
		return
	}

	again := s.confirmation(p)
	again.Request.Key, again.Request.CallerKey = c.Request.Key, c.Request.CallerKey
	p.learn(s.send("mend a payment", again))
}

func (s *story) changeHold(p *purchase) {
	c, kind := s.about(p, seatmap.OpChange), ""
	q := &c.Request
	switch own, _ := s.somePlaces(p, 2); s.below(8) {
	case 0, 1, 2:
		kind, q.Add = "add to a hold", s.anySelection(p.event, s.rows(p))
	case 3:
		kind, q.Remove = "remove from a hold", own
	case 4:
		s.retype(p, own)
		return
	default:
		kind, q.Add, q.Remove = "exchange in a hold", seatsNamed(s.anySeats(s.rows(p), s.between(1, 2))...), own
	}
	s.take(p, &c)
	s.expect(q, feature.LivePrices, 8, p.total)
	p.learn(s.send(kind, c))
}

// retype gives places of a hold another ticket type or price. Places of an area leave and join again.
func (s *story) retype(p *purchase, own seatmap.Selection) {
	c := s.about(p, seatmap.OpChange)
	c.Request.Add, c.Request.Remove.Areas = own, slices.Clone(own.Areas) // the map tells the lists by their addresses
	s.take(p, &c)
	s.addFares(p, &c.Request)
	if len(own.Areas) > 0 && p.event.hasTypes {
		c.Request.BoxOffice.RemovedTypes = []string{oneOf(s.dice, "adult", "adult", "child")}
	}
	p.learn(s.send("retype in a hold", c))
}

func (s *story) extend(p *purchase) { s.extendBy(p, oneOf[int32](s.dice, 0, 1, 10, 20, 480, 900)) }

func (s *story) extendBy(p *purchase, seconds int32) {
	c := s.about(p, seatmap.OpExtend)
	c.Request.TTLSeconds, c.Pass = seconds, p.pass
	p.learn(s.send("extend", c))
}

func (s *story) release(p *purchase) {
	if succeeded(s.send("release", s.about(p, seatmap.OpRelease))) {
		p.state = seatmap.HoldReleased
	}
}

func (s *story) splitHold(p *purchase) {
	c := s.about(p, seatmap.OpSplit)
	c.Request.Add, _ = s.somePlaces(p, max(1, len(p.places)-1))
	s.splitOff("a hold", p, c)
}

func (s *story) retake(kind string, p *purchase) {
	c := s.confirmation(p)
	c.Request.Retake = true
	if p.account != "" {
		kind = "partner's " + kind
	}
	p.learn(s.send(kind, c))
}

// payLate lets holds expire, changes what they depend on, and pays for them.
func (s *story) payLate() {
	e := s.anyEvent()
	var late []*purchase
	for range 4 {
		if p := s.newPurchase(e); s.hold(p) {
			late = append(late, p)
		}
	}

	kind, wait := "retake", int64(9*minute)
	if s.chance(70) {
		kind, wait = "late retake", oneOf[int64](s.dice, 37*minute, 39*minute, 3*hour, 3*hour, 25*hour)
	}
	s.nowMillis += wait
	for _, p := range late {
		switch s.below(6) {
		case 0, 1:
			s.changePricesOf(e)
		case 2:
			own, _ := s.somePlaces(p, 2)
			s.moveCategoryOf(e, own.Seats)
		case 3:
			s.changeAllotmentOf(e, p.allotment)
		case 4:
			s.setState(e, oneOf(s.dice, seatmap.SaleClosed, seatmap.SalePaused, seatmap.SaleDraft))
			s.retake(kind, p)
			s.setState(e, seatmap.SaleOn)
			continue
		}
		s.retake(kind, p)
	}
}

// tout tries to get more places than one buyer may have: by shortened holds, transfers, late payments and new visits.
func (s *story) tout() {
	first := s.newPurchase(s.anyEvent())
	var lapsed []*purchase
	for range s.between(2, 4) {
		p := *first
		if !s.hold(&p) {
			first.pass = s.passFor(p.event, p.allotment, p.buyer)
			continue
		}

		switch s.below(3) {
		case 0:
			s.extendBy(&p, 1)
			s.nowMillis += oneOf[int64](s.dice, 2*second, 2*second, 25*second)
			lapsed = append(lapsed, &p)
		case 1:
			s.splitHold(&p)
			s.changeHold(&p)
		default:
			s.confirm(&p)
			s.splitOrder(&p)
			s.changeOrder(&p)
		}
	}

	for _, p := range lapsed {
		s.retake("retake", p)
	}
}
