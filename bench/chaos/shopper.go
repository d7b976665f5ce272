package chaos

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"github.com/parterre/parterre/bench/history"
	"github.com/parterre/parterre/bench/wire"
	"github.com/parterre/parterre/httpapi/client"
)

// shopper generates the calls of one worker from its own random numbers.
type shopper struct {
	load    *load
	random  *rand.Rand
	name    string
	count   int
	log     *history.Log
	account uint64 // as in history.Op
	// buyersAfter is the number after which the worker's random buyers begin.
	buyersAfter uint64
}

// call is one pending operation: its request, for any transport, and its outcome.
type call struct {
	op      history.Op
	event   *event
	request wire.Request // its form as a single request
	word    string       // its name in batches and streams
	body    any          // its body in batches and streams
	floor   uint64       // the least revision that the answer of a read may name
	// The final answer. A retry must get the same answer.
	status int
	answer []byte
}

func (c *call) operation() client.Operation {
	return client.Operation{
		Op: c.word, Event: c.event.name, Key: string(c.request.Key), Pass: string(c.request.Pass), Body: c.body,
	}
}

// share is how often an operation is asked for.
type share struct {
	weight int
	ask    func(*shopper, *call) bool // false: there is no hold or order to use
	many   bool                       // available in batches and streams
}

// shares are the mix of operations. Not all holds are confirmed, so some expire. Cancellations keep the hall from
// selling out.
var shares = []share{
	{18, (*shopper).hold, true},
	{14, (*shopper).holdBest, true},
	{17, (*shopper).confirm, true},
	{6, (*shopper).release, true},
	{8, (*shopper).sale, true},
	{8, (*shopper).cancel, true},
	{4, (*shopper).split, true},
	{4, (*shopper).swap, true},
	{4, (*shopper).checkIn, true},
	{3, (*shopper).readHold, true},
	{4, (*shopper).readOrder, true},
	{4, (*shopper).extend, false},
	{7, (*shopper).change, false},
	{5, (*shopper).readStrong, false},
	{5, (*shopper).readOwn, false},
	{3, (*shopper).readAny, false},
}

// next creates a call. If many is set, it picks only operations that batches and streams support.
func (s *shopper) next(many bool) *call {
	possible, total := slices.Clone(shares), 0
	if many {
		possible = slices.DeleteFunc(possible, func(k share) bool { return !k.many })
	}
	for _, k := range possible {
		total += k.weight
	}
	for {
		left := s.random.IntN(total)
		i := slices.IndexFunc(possible, func(k share) bool {
			left -= k.weight
			return left < 0
		})
		if c := (&call{event: s.load.anEvent(s.random)}); possible[i].ask(s, c) {
			return c
		}
	}
}

// rest pauses between two calls, for a multiple of a single worker's pause.
func (s *shopper) rest(ctx context.Context, times int) bool {
	return sleep(ctx, time.Duration(s.random.Int64N(int64(2*s.load.o.Think)+1))*time.Duration(times))
}

// begin sets the operation's kind and its route below the event. A write gets its key before the first attempt.
func (s *shopper) begin(c *call, kind history.Kind, method, route string, args ...any) {
	s.count++
	c.op.Begin(kind, c.event.number, s.log.Now())
	c.op.Account = s.account
	c.request.Method, c.request.Path = method, fmt.Appendf(nil, "/v1/events/"+c.event.name+"/"+route, args...)
	if !kind.IsRead() {
		c.request.Key = fmt.Appendf(nil, "%s-%d", s.name, s.count)
		c.op.Key = history.Digest(c.request.Key)
	}
}

// beginPatch begins a change of the event's settings.
func (s *shopper) beginPatch(c *call, kind history.Kind) {
	s.begin(c, kind, wire.Patch, "")
	c.request.Path = c.request.Path[:len(c.request.Path)-len("/")]
}

func (s *shopper) chance(percent int) bool { return s.random.IntN(100) < percent }

// ask completes a call. body is the body of the single request, from which the operation reads its places.
func (s *shopper) ask(c *call, word string, body any) bool {
	text, err := json.Marshal(body)
	if err == nil {
		err = c.op.AskedWith(s.load.chart, text)
	}
	if err != nil {
		panic(fmt.Errorf("chaos: cannot encode a request: %w", err)) // a bug in this package
	}
	c.request.Body, c.word, c.body = text, word, body
	return true
}

// buyers are few, so that their limits count.
const buyers = 40

func (s *shopper) buyer(c *call) string {
	n := 1 + s.random.IntN(buyers)
	c.op.Buyer = s.buyersAfter + uint64(n)
	return buyerName(c.op.Buyer)
}

func buyerName(number uint64) string { return "b" + strconv.FormatUint(number, 10) }

// party draws the number of places to ask for.
func (s *shopper) party() int { return 1 + s.random.IntN(4) }

// selection draws some neighbouring seats, a table, or standing places.
func (s *shopper) selection() client.Selection {
	switch s.random.IntN(12) {
	case 0:
		return client.Selection{Tables: []client.Table{{Table: s.load.chart.Tables[s.random.IntN(len(s.load.chart.Tables))]}}}
	case 1, 2:
		return client.Selection{Areas: []client.AreaQuantity{{Area: s.load.chart.Areas[0].Key, Quantity: s.party()}}}
	}
	row := s.load.hall.Rows[s.random.IntN(len(s.load.hall.Rows))]
	n := s.party()
	from := s.random.IntN(len(row.Labels) - n + 1)
	return client.Selection{Seats: row.Labels[from : from+n]}
}

func (s *shopper) best() *client.BestAvailable {
	b := &client.BestAvailable{Quantity: s.party()}
	switch s.random.IntN(4) {
	case 0:
		b.Together = "require"
	case 1:
		b.Categories = []string{strconv.Itoa(1 + s.random.IntN(2))}
	}
	return b
}

func (s *shopper) hold(c *call) bool {
	s.begin(c, history.KindHold, wire.Post, "holds")
	return s.ask(c, client.OpHold, client.HoldRequest{Buyer: s.buyer(c), Selection: s.selection()})
}

func (s *shopper) holdBest(c *call) bool {
	s.begin(c, history.KindBestAvailable, wire.Post, "holds")
	return s.ask(c, client.OpHold, client.HoldRequest{Buyer: s.buyer(c), BestAvailable: s.best()})
}

func (s *shopper) sale(c *call) bool {
	s.begin(c, history.KindSale, wire.Post, "sales")
	r := client.SaleRequest{Buyer: s.buyer(c), Reference: "r-" + s.name + strconv.Itoa(s.count)}
	if s.random.IntN(2) == 0 {
		r.Selection = s.selection()
	} else {
		r.BestAvailable = s.best()
	}
	return s.ask(c, client.OpSale, r)
}

// sharedPercent of holds and orders stay available to other workers.
const sharedPercent = 15

func (s *shopper) takes() bool { return s.random.IntN(100) >= sharedPercent }

func (s *shopper) confirm(c *call) bool {
	h, ok := c.event.holds.pick(s.random.Int(), s.takes())
	if !ok {
		return false
	}
	s.begin(c, history.KindConfirm, wire.Post, "orders")
	r := client.ConfirmRequest{Hold: h.Hold, Reference: "r-" + h.Hold}
	// Below feature level 2 a retake may wrongly sell a hold that was released after its deadline.
	if s.random.IntN(3) == 0 && s.load.o.OldBinary == "" {
		r.IfExpired = "retake"
	}
	return s.ask(c, client.OpConfirm, r)
}

func (s *shopper) release(c *call) bool {
	h, ok := c.event.holds.pick(s.random.Int(), s.takes())
	if !ok {
		return false
	}
	s.begin(c, history.KindRelease, wire.Delete, "holds/%s", h.Hold)
	c.op.ID, _ = history.ParseID(h.Hold)
	c.word, c.body = client.OpRelease, client.HoldName{Hold: h.Hold}
	return true
}

func (s *shopper) extend(c *call) bool {
	h, ok := c.event.holds.pick(s.random.Int(), false)
	if !ok {
		return false
	}
	s.begin(c, history.KindExtend, wire.Post, "holds/%s/extend", h.Hold)
	c.op.ID, _ = history.ParseID(h.Hold)
	return s.ask(c, "", map[string]int{"ttl_seconds": 1 + s.random.IntN(8)})
}

// change gives a seat of a hold back, or takes further ones, or both.
func (s *shopper) change(c *call) bool {
	h, ok := c.event.holds.pick(s.random.Int(), false)
	if !ok {
		return false
	}
	var seats []string
	for _, p := range h.Places {
		if p.Seat != "" {
			seats = append(seats, p.Seat)
		}
	}
	r := client.ChangeRequest{}
	if len(seats) > 1 && s.random.IntN(2) == 0 {
		r.Remove = &client.Selection{Seats: seats[:1]}
	}
	if r.Remove == nil || s.random.IntN(2) == 0 {
		label := s.load.chart.Seats[s.random.IntN(len(s.load.chart.Seats))]
		if slices.Contains(seats, label) {
			return false
		}
		r.Add = &client.Selection{Seats: []string{label}}
	}
	s.begin(c, history.KindChange, wire.Patch, "holds/%s", h.Hold)
	c.op.ID, _ = history.ParseID(h.Hold)
	return s.ask(c, "", r)
}

// cancel cancels an order, or one of its tickets.
func (s *shopper) cancel(c *call) bool {
	o, ok := c.event.orders.pick(s.random.Int(), s.takes())
	if !ok {
		return false
	}
	s.begin(c, history.KindCancel, wire.Post, "orders/%s/cancel", o.Order)
	c.op.ID, _ = history.ParseID(o.Order)
	body := map[string][]string{}
	if len(o.Places) > 1 && s.random.IntN(3) == 0 {
		p := o.Places[s.random.IntN(len(o.Places))]
		body["tickets"] = []string{p.Ticket}
		c.op.Take(history.Number(s.load.chart, p.Seat+p.Table+p.Area))
	}
	s.ask(c, client.OpCancel, body)
	c.body = client.OrderCancel{Order: o.Order, Tickets: body["tickets"]}
	return true
}
