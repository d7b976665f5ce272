package actors

import (
	"encoding/binary"
	"math"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/ops"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/actors/waitroom"
	"github.com/parterre/parterre/actors/waitroom/pass"
)

// decideWithRoom decides one command of an event that has or is about to get a waiting room. The command is an
// operation of the room, or an operation of the seat map that needs the room's admission check. The room sees each
// command's time and the stock before and after it, so a freed place is given out at once. result is nil if no caller
// waits; the resulting state is the same.
func (a *eventActor) decideWithRoom(nowMillis int64, c *command.Command, result *command.Result) {
	if c.Kind == command.KindRoom {
		a.decideRoomRequest(nowMillis, c.Room, result)
		return
	}
	a.room.Advance(nowMillis, a.stock(nowMillis))
	answer := &a.discarded
	if result != nil {
		answer = &result.Answer
	}
	if code := a.admit(nowMillis, c); code != waitroom.CodeOK {
		answer.Reset()
		if result != nil {
			answer.Code, answer.Revision = seatmap.CodeWaitingRoom, a.seats.Revision()
			result.Room = &waitroom.Answer{Code: code}
		}
		return
	}
	a.seats.Do(nowMillis, &c.Request, answer)
	a.reportToRoom(nowMillis, c, answer)
	if result == nil {
		answer.Reset()
	}
	a.room.Advance(nowMillis, a.stock(nowMillis))
}

// decideRoomRequest decides an operation of the room. The first accepted OpPut creates the room.
func (a *eventActor) decideRoomRequest(nowMillis int64, q *waitroom.Request, result *command.Result) {
	var answer waitroom.Answer
	room := a.room
	if room == nil {
		room = waitroom.New()
		room.At(a.level)
	}
	if a.room == nil && q.Op != waitroom.OpPut {
		answer.Code = waitroom.CodeNoRoom
	} else {
		room.Do(nowMillis, q, a.stock(nowMillis), &answer)
	}
	if a.room == nil && answer.Code == waitroom.CodeOK {
		a.room = room
	}
	if result == nil {
		return
	}
	result.Answer.Reset()
	result.Room = &answer
	if answer.Code != waitroom.CodeOK {
		result.Answer.Code = seatmap.CodeWaitingRoom
	}
	if a.room != nil {
		result.Answer.Revision = a.room.Revision()
	}
}

// admit asks the room whether the command may pass. A key that the seat map knows gets its first answer again, even if
// the session has ended since. For a hold in several events, passes are checked only when the hold is created, and a
// part that passed its trial is admitted.
func (a *eventActor) admit(nowMillis int64, c *command.Command) waitroom.Code {
	o := &ops.Operations[c.Request.Op]
	if !o.NeedsPass || c.Request.Overrides() || c.Request.GivesBackOnly() || a.seats.Remembers(c.Request.Key) {
		return waitroom.CodeOK
	}
	if c.Request.Group == seatmap.GroupDo || c.Request.Group == seatmap.GroupTry && !o.MakesID() {
		return waitroom.CodeOK
	}
	return a.room.Check(nowMillis, c.Pass, o.MakesID())
}

// reportToRoom tells the room the result of a command that concerns a session.
func (a *eventActor) reportToRoom(nowMillis int64, c *command.Command, answer *seatmap.Answer) {
	if answer.Code != seatmap.CodeOK || answer.Replayed || c.Request.Group == seatmap.GroupTry {
		return
	}
	switch c.Request.Op {
	case seatmap.OpHold:
		a.room.Held(c.Pass, holdHash(c.Request.ID), answer.ExpiresAtMillis)
	case seatmap.OpExtend, seatmap.OpChange:
		a.room.HoldLives(holdHash(c.Request.ID), answer.ExpiresAtMillis)
	case seatmap.OpRelease:
		a.room.HoldLives(holdHash(c.Request.ID), 0)
	case seatmap.OpConfirm:
		a.room.Ordered(nowMillis, holdHash(c.Request.ID), pass.BuyerHash(a.event.key, answer.Buyer))
	case seatmap.OpSale:
		a.room.Sold(nowMillis, c.Pass)
	}
}

// holdHash returns the room's name for a hold: the random half of its id.
func holdHash(id seatmap.ID) uint64 { return binary.LittleEndian.Uint64(id[8:]) }

func (a *eventActor) stock(nowMillis int64) waitroom.Stock {
	var allotments []string
	if a.room != nil {
		allotments = a.room.Allotments()
	}
	c, on, turnsMillis := a.seats.Stock(nowMillis, allotments)
	return waitroom.Stock{
		Free: places32(c.Free), Held: places32(c.Held), Sold: places32(c.Sold), Off: !on, TurnsMillis: turnsMillis,
	}
}

func places32(n int) uint32 { return uint32(min(n, math.MaxUint32)) }

// eventHash returns the hash of an event's state. Without a room, that is the seat map's hash.
func eventHash(seats uint64, room *waitroom.Room, hash func(*waitroom.Room) uint64) uint64 {
	if room == nil {
		return seats
	}
	return mix(seats, hash(room))
}

// nextDue returns when an event next has work to do without a request.
func nextDue(seats *seatmap.Map, room *waitroom.Room) (atMillis int64, ok bool) {
	atMillis, ok = seats.NextDeadlineMillis()
	if room == nil {
		return atMillis, ok
	}
	at, due := room.NextDueMillis()
	switch {
	case !due:
		return atMillis, ok
	case !ok:
		return at, true
	}
	return min(at, atMillis), true
}
