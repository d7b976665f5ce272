package replay

import (
	"context"
	"errors"
	"math"
	"time"

	"github.com/parterre/parterre/bench/trace"
	"github.com/parterre/parterre/httpapi/client"
)

// OpenRoom puts the event's waiting room in front of its copy, if there is one. Its times are as much shorter as the
// replay is faster.
func (c *Copy) OpenRoom(ctx context.Context, core *client.Client, e *Event, speed float64) error {
	if c.room == nil || c.room.Mode == "open" || c.room.Mode == "closed" {
		return nil
	}
	const minSeconds = 10 // browsers do not ask any faster
	seconds := func(n int) int { return max(minSeconds, int(float64(n)/speed)) }
	s := client.RoomSettings{
		Mode: c.room.Mode, MaxInside: c.room.MaxInside, AdmitPerMinute: int(math.Ceil(float64(c.room.AdmitPerMinute) * speed)),
		EnterWithinSeconds: seconds(c.room.EnterWithinSeconds), IdleSeconds: seconds(c.room.IdleSeconds),
		StaySeconds: seconds(c.room.StaySeconds),
	}
	if s.Mode == "random" { // visitors who come before the opening get a random place
		const early = 30 * time.Second
		opens := time.Now().Add(time.Second + time.Duration(float64(early)/speed))
		s.OpensAt = &opens
	}
	_, err := core.PutRoom(ctx, e.Name, s)
	e.hasRoom = err == nil
	return err
}

// visit is a shopper's place in an event's waiting room, with all devices.
type visit struct {
	token string    // of the place in the line; "" = none
	pass  string    // is shown when places are taken
	until time.Time // then the visit may be over

	wasInVain bool // the last wait did not lead in
}

// linePatience is how long people wait in a line, in the trace's time.
const linePatience = 30 * time.Minute

// lastWait is how long people still wait after the last one has come: the rest of the evening shows nothing new.
const (
	lastWait    = time.Minute
	minLastWait = 30 * time.Second // at any speed: browsers do not ask any faster
)

// mustQueue reports whether the shopper has to pass an event's waiting room at a time.
func (s *shopper) mustQueue(event uint32, at time.Time) bool {
	v := s.visits[event]
	return s.Events[event].hasRoom && (v == nil || !at.Before(v.until))
}

// enter waits until the shopper may go to an event's page, and reports whether the shopper got in. Only a wait that
// leads in delays the shopper's later actions.
func (s *shopper) enter(b *browser, r *trace.Record) (inside bool) {
	if !s.mustQueue(r.Event, time.Now()) {
		return true
	}
	came := time.Now()
	s.inLine.Add(1)
	inside = s.queue(b.event.Name, b.visit)
	s.inLine.Add(-1)
	if !b.bot && (inside || !b.visit.wasInVain) { // a visitor who tries again and again is measured once
		s.record(waitingRoom, time.Since(came))
	}
	b.visit.wasInVain = !inside
	if !inside {
		s.note(b, turnedAway)
		return false
	}
	s.late = max(s.late, time.Since(s.began)-s.due(r))
	if s.outcome == turnedAway {
		s.note(b, left)
	}
	return true
}

// queue asks for the place in the line until it is the visitor's turn.
func (p *player) queue(event string, v *visit) (inside bool) {
	end := time.Now().Add(time.Duration(float64(linePatience) / p.Speed))
	for time.Now().Before(end) && p.waiting.Err() == nil {
		place, err := p.placeInLine(event, v)
		if err != nil { // the client has asked often enough
			p.countRoomError(err)
			return false
		}
		switch place.State {
		case client.VisitorOpen:
			return true
		case client.VisitorReady, client.VisitorInside:
			if p.goIn(event, v) {
				return true
			}
		case client.VisitorLeft, client.VisitorLapsed: // the next time around
			v.token = ""
		case client.VisitorSoldOut, client.VisitorClosed:
			return false
		}
		if !p.sleep(time.Duration(max(1, place.PollAfterSeconds)) * time.Second) {
			return false
		}
	}
	return false
}

// countRoomError counts an error of a waiting room, unless the room itself has refused the visitor.
func (p *player) countRoomError(err error) {
	if client.Refused(err) || p.ctx.Err() != nil {
		return
	}
	status := noAnswer
	if problem, found := errors.AsType[*client.Problem](err); found && problem.Status != 0 {
		status = problem.Status
	}
	p.countError(status)
}

func (p *player) placeInLine(event string, v *visit) (*client.Visitor, error) {
	if v.token != "" {
		return p.line.Visitor(p.ctx, event, v.token)
	}
	place, err := p.line.JoinRoom(p.ctx, event, client.JoinRequest{})
	if err == nil {
		v.token = place.Token
	}
	return place, err
}

// goIn reports whether the visitor is inside. The call may have lapsed meanwhile.
func (p *player) goIn(event string, v *visit) bool {
	inside, err := p.line.EnterRoom(p.ctx, event, v.token)
	if err != nil {
		return false
	}
	v.pass, v.until = inside.Pass, inside.IdleAt
	if inside.ExpiresAt.Before(v.until) {
		v.until = inside.ExpiresAt
	}
	return true
}
