package chaos

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/parterre/parterre/bench/queue"
	"github.com/parterre/parterre/httpapi/client"
)

// How a visitor waits.
const (
	minPoll       = 100 * time.Millisecond
	pollPerPlace  = 4 * time.Millisecond
	maxPoll       = time.Second
	certainEvery  = 2 * time.Second
	certainWithin = 500 * time.Millisecond
)

// visitor is one buyer on the way through a room.
type visitor struct {
	*queue.Visit
	room  *room
	node  int
	token string
	tout  *tout // nil = an honest buyer
}

func (v *visitor) api() *client.Client { return v.room.api.From(v.node) }
func (v *visitor) now() int64          { return v.room.show.stadium.run.Now() }

// visit joins, waits and buys. The visitor gives up if waiting ends before the call.
func (v *visitor) visit(ctx, waiting context.Context) {
	r, s := v.room, v.room.show.stadium
	v.Visit = s.visits.Add()
	v.Begin(r.inLine, v.now())
	if v.tout != nil {
		v.Buyer = v.tout.buyer
	} else {
		v.Buyer = r.lastBuyer.Add(1)
	}
	joined, err := v.api().JoinRoom(waiting, r.show.name, client.JoinRequest{Buyer: buyerName(v.Buyer)}, r.option())
	if !v.succeeded(err) {
		return
	}
	v.JoinReturned, v.Number, v.token = v.now(), joined.Number, joined.Token
	if !v.wait(waiting, joined) {
		return
	}
	called := v.now()
	inside, err := v.api().EnterRoom(ctx, r.show.name, v.token, r.option())
	if !v.succeeded(err) {
		return
	}
	v.EnterCalled, v.EnterReturned, v.Session = called, v.now(), inside.Session
	v.shop(ctx, inside.Pass)
}

// succeeded reports whether a call has succeeded. It notes a refusal that no visitor deserves.
func (v *visitor) succeeded(err error) bool {
	var p *client.Problem
	if !errors.As(err, &p) || p.Status >= http.StatusTooManyRequests {
		return err == nil
	}
	switch p.Code {
	case "room_closed", "call_lapsed", "session_ended", "not_called":
	default:
		v.room.show.stadium.problem("A REFUSAL WITHOUT A REASON: buyer %d (number %d) for the places %q of %s got %v",
			v.Buyer, v.Number, v.room.allotment(), v.room.show.name, err)
	}
	return false
}

// wait polls until the visitor's waiting ends, and reports whether the visitor may enter.
func (v *visitor) wait(ctx context.Context, shown *client.Visitor) bool {
	for certain, isPresent := time.Now(), true; ; {
		if shown.Place != nil {
			v.Place, v.Placed = *shown.Place, true
		}
		pause := minPoll
		switch shown.State {
		case client.VisitorReady:
			return true
		case client.VisitorLapsed, client.VisitorLeft, client.VisitorClosed:
			return false
		case client.VisitorWaiting:
			if shown.Ahead != nil {
				pause += time.Duration(*shown.Ahead) * pollPerPlace
			}
		default:
			pause, certain = maxPoll, time.Now()
		}
		if isPresent && time.Since(certain) > certainEvery {
			isPresent = time.Since(certain) < 2*certainEvery && v.noteWaiting(ctx)
			certain = time.Now()
		}
		sleep(ctx, min(pause, maxPoll))
		var err error
		if shown, err = v.api().Visitor(ctx, v.room.show.name, v.token, v.room.option()); !v.succeeded(err) {
			return false
		}
	}
}

// noteWaiting notes whether the visitor surely still waits. A node that is cut off shows an old line, so a strong read
// at the same node comes first. If that fails, it returns false: the room may rightly take the visitor for absent.
func (v *visitor) noteWaiting(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, certainWithin)
	defer cancel()
	node, called := v.room.api.At(v.node), v.now()
	if _, err := node.Event(ctx, v.room.show.name, client.Strong()); err != nil {
		return false
	}
	shown, err := node.Visitor(ctx, v.room.show.name, v.token, v.room.option())
	if err == nil && shown.State == client.VisitorWaiting && shown.Place != nil {
		v.WaitingCalled = called
	}
	return err == nil
}

// shop lets one of the organiser's sellers serve the visitor, and ends the visit.
func (v *visitor) shop(ctx context.Context, pass string) {
	r, idle := v.room, v.room.show.stadium.idle
	w := <-idle
	defer func() { idle <- w }()
	p := w.newPurchase(r.show, v.Buyer, r.allotment())
	p.stock, p.pass, p.room = r.stock(w), pass, r.number
	if v.tout != nil {
		v.shopAsTout(ctx, p)
		return
	}

	p.tryOtherDoors(ctx)
	ordered := p.buy(ctx)
	v.EndCalled = min(p.paymentCalled, v.now())
	if !ordered {
		v.leave(ctx)
		if h, ok := p.own.holds.pick(0, true); ok {
			r.show.abandoned.holds.add(h)
		}
	} else if w.chance(probePercent) {
		p.trySpentPass(ctx)
		again, err := v.api().EnterRoom(ctx, r.show.name, v.token, r.option())
		v.Tried, v.Twice = true, v.succeeded(err) && again.Session != v.Session
	}
	p.serveEarlierBuyers(ctx)
}

func (v *visitor) leave(ctx context.Context) {
	v.succeeded(v.api().LeaveRoom(ctx, v.room.show.name, v.token, v.room.option()))
}
