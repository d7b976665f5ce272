package leveltest

import (
	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
)

var orderSteps = []weighted[func(*story, *purchase)]{
	{10, feature.First, (*story).cancel},
	{5, feature.First, (*story).read},
	{30, feature.BoxOffice, (*story).changeOrder},
	{15, feature.BoxOffice, (*story).splitOrder},
	{15, feature.BoxOffice, (*story).scan},
	{4, feature.Metadata, (*story).changeMetadata},
	{25, feature.ReplacedTickets, (*story).replace},
}

// aboutOrder returns a command about an order, which sometimes depends on the order's version.
func (w *world) aboutOrder(p *purchase, op seatmap.Op) command.Command {
	c := w.about(p, op)
	if w.happens(feature.BoxOffice, 10) {
		c.Request.WithBoxOffice().IfVersion = p.version + sometimes[uint32](w.dice, 30, 1)
	}
	return c
}

// sendChange sends a change of an order. After a refusal it sometimes reads the order, since a move changes its
// tickets.
func (s *story) sendChange(kind string, p *purchase, c command.Command) {
	if !p.learn(s.send(kind, c)) && s.chance(15) {
		s.read(p)
	}
}

func (s *story) cancel(p *purchase) {
	c := s.aboutOrder(p, seatmap.OpCancel)
	if s.chance(65) {
		_, c.Request.Tickets = s.somePlaces(p, 2)
	}
	s.sendChange("cancel", p, c)
}

// renewPass sometimes visits the room again, since a purchase ends a visit.
func (s *story) renewPass(p *purchase) {
	if s.chance(45) {
		p.pass = s.passFor(p.event, p.allotment, p.buyer)
	}
}

func (s *story) changeOrder(p *purchase) {
	s.renewPass(p)
	c, kind := s.aboutOrder(p, seatmap.OpChangeOrder), ""
	q := &c.Request
	switch own, _ := s.somePlaces(p, 2); s.below(8) {
	case 0, 1:
		kind, q.Add = "add to an order", s.anySelection(p.event, s.rows(p))
	case 2:
		kind, q.Remove = "remove from an order", own
	case 3, 4:
		kind, q.Add, q.Remove = "exchange in an order", seatsNamed(s.anySeats(s.rows(p), s.between(1, 2))...), own
	default:
		kind = "swap"
		for _, seat := range own.Seats {
			q.WithBoxOffice().Swap = append(q.WithBoxOffice().Swap, seatmap.Swap{From: seat, To: s.anySeats(s.rows(p), 1)[0]})
		}
	}
	s.take(p, &c)
	s.expect(q, feature.LivePrices, 8, p.total)
	s.sendChange(kind, p, c)
}

func (s *story) replace(p *purchase) {
	takesSeats, kind := s.chance(50), "replace type or price"
	if takesSeats {
		kind = "replace a seat"
		s.renewPass(p)
	}

	c := s.aboutOrder(p, seatmap.OpChangeOrder)
	box := c.Request.WithBoxOffice()
	_, tickets := s.somePlaces(p, 2)
	for _, ticket := range tickets {
		fare := s.anyFare(p.event)
		r := seatmap.Replacement{Ticket: ticket, Type: fare.Type, Price: fare.Price}
		if takesSeats {
			r.Seat, r.Type = s.anySeats(s.rows(p), 1)[0], sometimes(s.dice, 30, r.Type)
		} else if r.Type == "" {
			r.Price = seatmap.AmountOf(int64(s.below(3) * 900))
		}
		box.Replace = append(box.Replace, r)
	}
	s.take(p, &c)
	box.MayPrice = s.chance(75)
	s.expect(&c.Request, feature.LivePrices, 8, p.total)
	s.sendChange(kind, p, c)
}

func (s *story) splitOrder(p *purchase) {
	c := s.aboutOrder(p, seatmap.OpSplitOrder)
	_, c.Request.Tickets = s.somePlaces(p, 3)
	s.splitOff("an order", p, c)
}

// scan checks a ticket in, and then perhaps reads it, or checks it out or in again.
func (s *story) scan(p *purchase) {
	_, tickets := s.somePlaces(p, 1)
	later := oneOf(s.dice, seatmap.OpCheckIn, seatmap.OpCheckOut, seatmap.OpCheckOut, seatmap.OpGetTicket)
	for _, op := range []seatmap.Op{seatmap.OpCheckIn, later}[:s.between(1, 2)] {
		c := s.about(p, op)
		c.Request.Tickets = tickets
		if box := c.Request.WithBoxOffice(); op != seatmap.OpGetTicket {
			box.Gate, box.Offline = oneOf(s.dice, "", "north"), s.chance(15)
			box.ScannedAtMillis = sometimes(s.dice, 30, s.nowMillis-second)
		}
		s.send("scan", c)
	}
}
