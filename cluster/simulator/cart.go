package simulator

import (
	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
)

const (
	// tour is the group in which the shop sells.
	tour = "tour"
	// shopPace is how many requests the shop sends for each request of another client.
	shopPace = 5
)

var tourEvents = [...]string{tour + ":a", tour + ":b", tour + ":c"}

// cart plans the requests of one payment. Its shop builds the body anew whenever the provider repeats its message, so
// one key comes with fewer holds, more holds, other holds, or as a sale.
type cart struct {
	w     *world
	key   seatmap.Key
	holds map[string][]seatmap.ID // by event or group
	plan  []command.Command
}

// nextOfCart returns the shop's next request, for any node.
func (c *client) nextOfCart() *op {
	if len(c.planned) == 0 {
		c.planned = c.w.planCart()
	}
	o := &op{node: c.w.rng.IntN(len(c.w.nodes)), commands: c.planned[:1:1], attempt: 1}
	c.planned = c.planned[1:]
	return o
}

// cancelOrders plans to cancel the orders that a payment has made, so that the tour does not sell out.
func (c *client) cancelOrders(cmd *command.Command, r *command.Result) {
	if !pays(&cmd.Request) || !r.Answer.Created {
		return
	}
	for _, order := range ordersOf(cmd, r) {
		cancel := seatmap.Request{Op: seatmap.OpCancel, ID: order.Answer.ID, Key: c.w.key()}
		c.planned = append(c.planned, addressed(order.Event, cancel, nil))
	}
}

// addressed returns the command that brings a request to an event, or to a group.
func addressed(to string, q seatmap.Request, parts []command.Command) command.Command {
	c := command.Command{Kind: command.KindEvent, Event: to, Request: q, Parts: parts}
	if to == tour || to == presale {
		c.Kind = command.KindGroup
	}
	c.Request.CallerKey, c.Request.Fingerprint = true, command.Fingerprint(&c)
	return c
}

func (w *world) planCart() []command.Command {
	k := &cart{w: w, key: w.key(), holds: map[string][]seatmap.ID{}}
	pay := k.payInEvent
	if w.checker.oracle.Level() >= feature.JointOrders && w.chance(w.groupPercent()) {
		pay = k.payInGroup
	}
	for range 3 + w.rng.IntN(4) {
		pay()
	}
	if w.checker.oracle.Level() >= feature.FinalPayments && w.chance(50) {
		k.payInEvent()
		k.payInGroup()
	}
	for _, earlier := range k.plan {
		if pays(&earlier.Request) && w.chance(30) {
			k.plan = append(k.plan, earlier)
		}
	}
	return k.plan
}

// groupPercent returns the share of carts that pay in the group. Each planted bug must show without the other.
func (w *world) groupPercent() float64 {
	switch w.o.Plant {
	case PlantOldKeys, PlantOldSales:
		return 0
	case PlantOldGroups:
		return 100
	}
	return 70
}

func (k *cart) payInEvent() {
	event, q := tourEvents[0], k.confirmation()
	if k.w.chance(35) {
		q.Op, q.ID, q.Retake, q.Add.Seats = seatmap.OpSale, seatmap.ID(k.w.key()), false, k.w.seats(1)
	} else {
		q.ID = k.holdIn(event)
	}
	k.plan = append(k.plan, addressed(event, q, nil))
}

// payInGroup plans the confirmation of a group's hold, or of holds that were made one by one.
func (k *cart) payInGroup() {
	q := k.confirmation()
	q.Key[len(q.Key)-1]++ // a key has another digest in groups
	if k.w.checker.oracle.Level() >= feature.FinalPayments {
		q.WithBoxOffice().EventKey = k.key
	}
	var parts []command.Command
	if k.w.chance(35) {
		q.ID = k.holdIn(tour)
	} else {
		parts = k.someParts(func(event string) seatmap.Request {
			return seatmap.Request{Op: seatmap.OpConfirm, ID: k.holdIn(event)}
		})
	}
	k.plan = append(k.plan, addressed(tour, q, parts))
}

// confirmation returns a request without a hold. Some expect a wrong total.
func (k *cart) confirmation() seatmap.Request {
	q := seatmap.Request{Op: seatmap.OpConfirm, Key: k.key, Reference: k.key.String(), Retake: k.w.chance(30)}
	if k.w.checker.oracle.Level() >= feature.BoxOffice && k.w.chance(25) {
		q.WithBoxOffice().ExpectedTotal = seatmap.AmountOf(1)
	}
	return q
}

// someParts returns requests for at least one event of the tour.
func (k *cart) someParts(request func(event string) seatmap.Request) (parts []command.Command) {
	chosen := 1 + k.w.rng.IntN(1<<len(tourEvents)-1)
	for i, event := range tourEvents {
		if chosen>>i&1 != 0 {
			parts = append(parts, command.Command{Kind: command.KindEvent, Event: event, Request: request(event)})
		}
	}
	return parts
}

// holdIn returns a hold in an event or in the tour: an earlier one of the cart, an unknown one, or a new one. It plans
// to make the new hold, and perhaps to release it or to let it expire.
func (k *cart) holdIn(where string) seatmap.ID {
	w := k.w
	if earlier := k.holds[where]; len(earlier) > 0 && w.chance(70) {
		return earlier[w.rng.IntN(len(earlier))]
	}
	id := seatmap.ID(w.key())
	if w.chance(10) {
		return id
	}
	k.holds[where] = append(k.holds[where], id)
	hold := seatmap.Request{Op: seatmap.OpHold, ID: id, Key: w.key()}
	var parts []command.Command
	if where == tour {
		parts = k.someParts(func(string) seatmap.Request {
			return seatmap.Request{Op: seatmap.OpHold, Add: seatmap.Selection{Seats: w.seats(1)}}
		})
	} else {
		hold.Add.Seats = w.seats(1)
	}
	k.plan = append(k.plan, addressed(where, hold, parts))
	switch p := w.rng.IntN(100); {
	case p < 15:
		k.plan = append(k.plan, addressed(where, seatmap.Request{Op: seatmap.OpRelease, ID: id, Key: w.key()}, nil))
	case p < 35:
		shorten := seatmap.Request{Op: seatmap.OpExtend, ID: id, Key: w.key(), TTLSeconds: 1}
		k.plan = append(k.plan, addressed(where, shorten, nil))
	}
	return id
}
