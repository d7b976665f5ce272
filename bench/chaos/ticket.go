package chaos

import (
	"github.com/parterre/parterre/bench/history"
	"github.com/parterre/parterre/bench/wire"
	"github.com/parterre/parterre/httpapi/client"
)

// ticket picks a ticket of an order, which others may have cancelled, swapped or split off by now.
func (s *shopper) ticket(c *call) (order client.Order, p client.Place, ok bool) {
	o, ok := c.event.orders.pick(s.random.Int(), false)
	if !ok || len(o.Places) == 0 || s.load.o.OldBinary != "" { // unknown below feature level 4
		return o, p, false
	}
	return o, o.Places[s.random.IntN(len(o.Places))], true
}

func (s *shopper) number(p client.Place) uint32 {
	return history.Number(s.load.chart, p.Seat+p.Table+p.Area)
}

// split gives a ticket to another buyer.
func (s *shopper) split(c *call) bool {
	order, p, ok := s.ticket(c)
	if !ok {
		return false
	}
	s.transfer(c, order.Order, p)
	return true
}

// transfer gives a certain ticket to another buyer.
func (s *shopper) transfer(c *call, order string, p client.Place) {
	s.begin(c, history.KindSplit, wire.Post, "orders/%s/split", order)
	c.op.From, _ = history.ParseID(order)
	c.op.Ask(s.number(p))
	body := map[string]any{"tickets": []string{p.Ticket}, "buyer": s.buyer(c)}
	s.ask(c, client.OpSplit, body)
	body["order"] = order // in batches and streams, which have no route
}

// swap gives a seat back for another one.
func (s *shopper) swap(c *call) bool {
	_, ok := s.swapFor(c, s.load.chart.Seats[s.random.IntN(len(s.load.chart.Seats))], map[string]any{})
	return ok
}

// swapFor gives a seat back for a certain seat. body has the request's other fields. It returns the order's buyer.
func (s *shopper) swapFor(c *call, to string, body map[string]any) (buyer string, ok bool) {
	order, p, ok := s.ticket(c)
	if !ok || p.Seat == "" || p.Seat == to {
		return "", false
	}
	s.begin(c, history.KindChangeOrder, wire.Patch, "orders/%s", order.Order)
	c.op.ID, _ = history.ParseID(order.Order)
	c.op.Take(s.number(p))
	c.op.Ask(history.Number(s.load.chart, to))
	body["swap"] = map[string]string{p.Seat: to}
	s.ask(c, client.OpChangeOrder, body)
	body["order"] = order.Order
	return order.Buyer, true
}

func (s *shopper) checkIn(c *call) bool {
	order, p, ok := s.ticket(c)
	if !ok {
		return false
	}
	s.begin(c, history.KindCheckIn, wire.Post, "tickets/%s/check-in", p.Ticket)
	c.op.ID, _ = history.ParseID(order.Order)
	c.op.Ask(s.number(p))
	body := map[string]any{"gate": "N"}
	s.ask(c, client.OpCheckIn, body)
	body["ticket"] = p.Ticket
	return true
}
