package leveltest

import (
	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
)

var stories = []weighted[func(*story)]{
	{300, feature.First, (*story).shop},
	{100, feature.First, (*story).comeBack},
	{12, feature.First, (*story).payLate},
	{25, feature.First, (*story).tout},
	{80, feature.BoxOffice, (*story).shopInGroup},
	{20, feature.JointOrders, (*story).payJointly},
	{70, feature.First, (*story).repeat},
	{50, feature.First, (*story).changeSettings},
	{30, feature.First, (*story).changePrices},
	{25, feature.LivePrices, (*story).moveCategory},
	{20, feature.First, (*story).block},
	{25, feature.BoxOffice, (*story).changeAllotment},
	{60, feature.First, (*story).steerRoom},
	{20, feature.First, (*story).crowdRoom},
	{25, feature.First, (*story).keepHouse},
	{7, feature.BoxOffice, (*story).moveEvent},
	{2, feature.First, (*story).retireEvent},
}

// repeat sends an earlier command again: as it was, with another body, or with its key on another route.
func (s *story) repeat() {
	if len(s.sent) == 0 {
		return
	}

	c := s.sent[len(s.sent)-1-s.below(1+s.below(len(s.sent)))]
	isKeyed := c.Request.Key != seatmap.Key{}
	switch {
	case !isKeyed || s.chance(70):
		s.sendAll("repeat", c)
	case s.chance(50):
		c.Request.Reference += "-other"
		c.Request.Fingerprint = command.Fingerprint(&c)
		s.sendAll("key with another body", c)
	default:
		s.payWithKeyOf(c)
	}
}

// payWithKeyOf confirms a new hold under the key of an earlier command.
func (s *story) payWithKeyOf(earlier command.Command) {
	e := s.anyEvent()
	for _, known := range s.events {
		if known != nil && known.key == earlier.Event {
			e = known
		}
	}
	p := s.newPurchase(e)
	if !s.hold(p) {
		return
	}

	c := s.confirmation(p)
	c.Request.Key, c.Request.CallerKey = earlier.Request.Key, true
	if earlier.Kind == command.KindGroup {
		c.Request.Key = otherRoutesKey(c.Request.Key)
	}
	p.learn(s.send("payment with a used key", c))
}

// keepHouse sends what a leader sends by itself, and requests about the partition.
func (s *story) keepHouse() {
	e := s.anyEvent()
	switch chart := *oneOf(s.dice, s.charts...); s.below(8) {
	case 0:
		s.send("read", command.Command{Kind: command.KindRead})
	case 1:
		chart.Name, chart.Key = oneOf(s.dice, chart.Name, "spare"), s.newKey()
		s.send("put chart", command.Command{Kind: command.KindPutChart, Chart: &chart})
	case 2:
		name := oneOf(s.dice, chart.Name, "spare")
		s.send("delete chart", command.Command{Kind: command.KindDeleteChart, Chart: &command.Chart{Name: name}})
	case 3, 4:
		s.deleteEvent()
	default:
		s.send("expire", toEvent(e.key, seatmap.Request{Op: seatmap.OpExpire, Limit: oneOf[int32](s.dice, 1, 100)}))
	}
}

// makeLongHistory changes one hold, and then its order, more often than a real order is changed. It uses an event that
// no other story knows.
func (s *story) makeLongHistory() {
	// Larger entries would exceed command.MaxResultsBytes. Nodes since 1.1.0 then drop results, at every level.
	const entries, changesInEntry = 105, 20
	e := &event{key: "long", chart: s.charts[0]}
	s.create(e, seatmap.Config{
		Currency: "CHF", State: seatmap.SaleOn, Orphans: seatmap.OrphansAllow, Prices: s.anyPrices(),
		HoldTTLSeconds: seatmap.MaxHoldTTLSeconds, PlacesPerHold: 8,
	})
	changeOften := func(kind string, change func(there, back string) seatmap.Request) {
		for range entries {
			var commands []command.Command
			for range changesInEntry / 2 {
				for _, q := range []seatmap.Request{change("A-1", "A-2"), change("A-2", "A-1")} {
					commands = append(commands, s.prepare(toEvent(e.key, q)))
				}
			}
			s.sendAll(kind, commands...)
		}
	}

	p := &purchase{event: e}
	first := seatmap.Request{Op: seatmap.OpHold, ID: s.newID(), Add: seatsNamed("A-1", "B-1", "B-2")}
	p.learn(s.send("hold", toEvent(e.key, first)))
	if s.level < feature.BoxOffice || s.chance(40) {
		changeOften("long history of a hold", func(there, back string) seatmap.Request {
			return seatmap.Request{Op: seatmap.OpChange, ID: p.id, Remove: seatsNamed(there), Add: seatsNamed(back)}
		})
	}

	if !p.learn(s.send("confirm", toEvent(e.key, seatmap.Request{Op: seatmap.OpConfirm, ID: p.id, Retake: true}))) {
		return
	}
	var repriced []uint32
	for _, place := range p.places {
		if s.level >= feature.ReplacedTickets && (place.Label == "B-1" || place.Label == "B-2" && s.chance(50)) {
			repriced = append(repriced, place.Ticket)
		}
	}
	changeOften("long history of an order", func(there, back string) seatmap.Request {
		box := &seatmap.BoxOfficeRequest{Override: true, Swap: []seatmap.Swap{{From: there, To: back}}}
		for _, ticket := range repriced {
			price := seatmap.AmountOf(int64(s.below(5_000)))
			box.Replace = append(box.Replace, seatmap.Replacement{Ticket: ticket, Price: price})
		}
		return seatmap.Request{Op: seatmap.OpChangeOrder, ID: p.id, BoxOffice: box}
	})

	s.read(p)
	s.scan(p)
	s.splitOrder(p)
	s.cancel(p)
}
