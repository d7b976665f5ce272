package years

import (
	"crypto/rand"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/actors/waitroom"
	"github.com/parterre/parterre/cluster/clustertest"
)

const (
	// lateBy is longer than a hold lasts.
	lateBy = time.Hour
	// forgottenAfterDays is longer than a partition remembers a group's hold and its key.
	forgottenAfterDays = 3
)

var twoSeats = seatmap.BestAvailable{Quantity: 2}

func each[T any](all []T, commandFor func(T) command.Command) []command.Command {
	commands := make([]command.Command, len(all))
	for i := range all {
		commands[i] = commandFor(all[i])
	}
	return commands
}

func inSlot(shows []show, slot int) []show {
	return slices.DeleteFunc(slices.Clone(shows), func(s show) bool { return s.slot != slot })
}

func newID() seatmap.ID { return seatmap.ID(uuid.Must(uuid.NewV7())) }

// withNewKey returns a command as a caller sends it who chooses its idempotency key.
func (c *chain) withNewKey(q command.Command) command.Command {
	q.Request.Key, q.Request.CallerKey, q.Request.By = clustertest.Key(), true, c.apiKey
	q.Request.Fingerprint = command.Fingerprint(&q)
	return q
}

func (c *chain) request(event string, q seatmap.Request) command.Command {
	return c.withNewKey(part(event, q))
}

func part(event string, q seatmap.Request) command.Command {
	return command.Command{Kind: command.KindEvent, Event: event, Request: q}
}

// take returns a hold or sale of two seats, for a new buyer.
func (c *chain) take(s show, op seatmap.Op) command.Command {
	return c.request(s.key, seatmap.Request{Op: op, ID: newID(), Buyer: rand.Text(), BestAvailable: twoSeats})
}

// holdSeats makes a hold in each show, and returns the commands.
func (c *chain) holdSeats(shows []show) []command.Command {
	holds := each(shows, func(s show) command.Command { return c.take(s, seatmap.OpHold) })
	c.expect(seatmap.CodeOK, holds)
	return holds
}

// payment returns the confirmation of an event's hold, or of a group's hold.
func (c *chain) payment(hold command.Command) command.Command {
	return c.withNewKey(command.Command{Kind: hold.Kind, Event: hold.Event, Request: seatmap.Request{
		Op: seatmap.OpConfirm, ID: hold.Request.ID, Reference: rand.Text(),
	}})
}

// sell does the business of today's shows. It moves the clock by lateBy.
func (c *chain) sell(shows []show) {
	c.sellOrdinarily(shows)
	c.sellThroughRooms(inSlot(shows, premiere))
	first, second := inSlot(shows, firstFeature), inSlot(shows, secondFeature)
	c.payJointly(first, second)
	c.payTogether(c.holdTogether(first, second))

	abandoned := append(c.holdTogether(first, second), c.holdSeats(inSlot(shows, matinee))...)
	late := c.holdSeats(inSlot(shows, matinee))
	c.skip(lateBy)
	c.expect(seatmap.CodeHoldExpired, each(abandoned, c.payment))
	c.expect(seatmap.CodeOK, each(late, func(hold command.Command) command.Command {
		return c.request(hold.Event, seatmap.Request{Op: seatmap.OpConfirm, ID: hold.Request.ID, Retake: true})
	}))
	c.expect(seatmap.CodeOK, each(late, func(hold command.Command) command.Command {
		return c.request(hold.Event, seatmap.Request{Op: seatmap.OpCancel, ID: hold.Request.ID})
	}))
}

func (c *chain) sellOrdinarily(shows []show) {
	payments := each(c.holdSeats(slices.Repeat(shows, c.orders)), c.payment)
	orders := c.expect(seatmap.CodeOK, payments)
	if !c.scans {
		return
	}
	var scans []command.Command
	for i := range orders {
		for _, place := range orders[i].Answer.Places {
			scans = append(scans, c.request(payments[i].Event, seatmap.Request{
				Op: seatmap.OpCheckIn, ID: orders[i].Answer.ID, Tickets: []uint32{place.Ticket},
				BoxOffice: &seatmap.BoxOfficeRequest{Gate: "foyer"},
			}))
		}
	}
	c.expect(seatmap.CodeOK, scans)
}

// sellThroughRooms gives each show a waiting room. The first visitor buys, and the others never come back.
func (c *chain) sellThroughRooms(shows []show) {
	askAll := func(q waitroom.Request) []command.Result {
		return c.expect(seatmap.CodeOK, each(shows, func(s show) command.Command {
			own := q
			return command.Command{Kind: command.KindRoom, Event: s.key, Room: &own}
		}))
	}
	askAll(waitroom.Request{Op: waitroom.OpPut, Seed: [32]byte{1}, Secret: [32]byte{2}, Config: &waitroom.Config{
		Mode: waitroom.ModeFIFO, MaxInside: 5, EnterWithinSeconds: 600, IdleSeconds: 600, StaySeconds: 600,
		TokenLifeSeconds: 86_400, TargetCommitMillis: 20,
	}})
	joined := askAll(waitroom.Request{Op: waitroom.OpJoin, Count: 20})
	if len(joined) == 0 {
		return
	}
	first := joined[0].Room.First
	var sales []command.Command
	for i, entered := range askAll(waitroom.Request{Op: waitroom.OpEnter, Number: first}) {
		sale := c.take(shows[i], seatmap.OpSale)
		sale.Pass = waitroom.Pass{Number: first, Session: entered.Room.Session}
		sales = append(sales, sale)
	}
	c.expect(seatmap.CodeOK, sales)
}

// holdTogether makes a group's hold for each pair of shows, and returns the commands.
func (c *chain) holdTogether(first, second []show) (holds []command.Command) {
	seats := seatmap.Request{Op: seatmap.OpHold, BestAvailable: twoSeats}
	for i := range first {
		holds = append(holds, c.withNewKey(command.Command{
			Kind: command.KindGroup, Event: first[i].group(),
			Request: seatmap.Request{Op: seatmap.OpHold, ID: newID(), Buyer: rand.Text()},
			Parts:   []command.Command{part(first[i].key, seats), part(second[i].key, seats)},
		}))
	}
	c.expect(seatmap.CodeOK, holds)
	return holds
}

// payTogether confirms groups' holds. It also repeats an old payment, which must still find its orders.
func (c *chain) payTogether(holds []command.Command) {
	payments := each(holds, c.payment)
	c.expect(seatmap.CodeOK, payments)
	c.paidTogether[c.today] = payments[:min(len(payments), 2)]
	for _, r := range c.expect(seatmap.CodeOK, c.paidTogether[c.today-forgottenAfterDays]) {
		if r.Answer.Created || len(r.Parts) != 2 {
			c.t.Fatalf("day %d: a repeated payment gets %+v, want its two orders", c.today, r)
		}
	}
	delete(c.paidTogether, c.today-forgottenAfterDays)
}

// payJointly makes a hold in each show, and confirms them in pairs.
func (c *chain) payJointly(first, second []show) {
	holds := c.holdSeats(slices.Concat(first, second))
	var payments []command.Command
	for i := range first {
		pair := []command.Command{holds[i], holds[len(first)+i]}
		payments = append(payments, c.withNewKey(command.Command{
			Kind: command.KindGroup, Event: first[i].group(),
			Request: seatmap.Request{Op: seatmap.OpConfirm, Reference: rand.Text()},
			Parts: each(pair, func(hold command.Command) command.Command {
				return part(hold.Event, seatmap.Request{Op: seatmap.OpConfirm, ID: hold.Request.ID})
			}),
		}))
	}
	c.expect(seatmap.CodeOK, payments)
}
