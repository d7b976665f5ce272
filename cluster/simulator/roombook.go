package simulator

import (
	"fmt"
	"slices"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/actors/waitroom"
	"github.com/parterre/parterre/actors/waitroom/pass"
)

// roomBook records the stadium's rooms and the passes that each has given. No allotment has two rooms.
type roomBook struct {
	inSlot    [1 + waitroom.MaxNamedRooms]*room
	deletions map[seatmap.Key]bool
}

type room struct {
	name       string
	slot       uint8
	round      uint32
	allotments []string
	needsPass  bool
	limit      int // places for each buyer; 0 = the event's
	visits     map[waitroom.Pass]*visit
}

// visit is what the book knows of a session.
type visit struct {
	endsMillis int64      // of its stay
	hold       seatmap.ID // its newest
}

func newRoomBook() roomBook {
	return roomBook{deletions: map[seatmap.Key]bool{}}
}

// passOf returns the pass that a node would sign for an entry.
func passOf(slot uint8, entry *waitroom.Request, entered *waitroom.Answer) waitroom.Pass {
	return waitroom.Pass{
		Lane: waitroom.LaneInSlot(slot, entered.Lane), Number: entered.Number, Session: entered.Session,
		Buyer: entry.Buyer,
	}
}

// follow records a successful command.
func (b *roomBook) follow(c *command.Command, r *command.Result) {
	if c.Kind != command.KindRoom {
		return
	}
	q := c.Room
	slot := slices.IndexFunc(b.inSlot[:], func(r *room) bool { return r != nil && r.name == q.Room })
	switch {
	case q.Op == waitroom.OpPut && slot < 0:
		b.create(q)
	case q.Op == waitroom.OpEnter:
		visits, given := b.inSlot[slot].visits, passOf(uint8(slot), q, r.Room)
		if visits[given] == nil {
			visits[given] = &visit{endsMillis: r.Room.EndsAtMillis}
		}
	case q.Op == waitroom.OpClose && slot >= 0:
		b.inSlot[slot].needsPass = true
	case q.Op == waitroom.OpDelete && !b.deletions[q.Key]:
		b.inSlot[slot], b.deletions[q.Key] = nil, true
	}
}

func (b *roomBook) create(q *waitroom.Request) {
	slot := waitroom.GeneralSlot
	if q.Room != "" {
		slot = 1 + slices.Index(b.inSlot[1:], nil)
	}
	b.inSlot[slot] = &room{
		name: q.Room, slot: uint8(slot), round: uint32(len(b.deletions)), allotments: q.Config.Allotments,
		needsPass: q.Config.Mode != waitroom.ModeOpen, limit: int(q.Config.PlacesPerBuyer),
		visits: map[waitroom.Pass]*visit{},
	}
}

// guardOf returns the room whose pass an allotment needs.
func (b *stadiumBook) guardOf(allotment string, now int64) *room {
	if b.ledger.isReleased(allotment, now) {
		return b.rooms.inSlot[waitroom.GeneralSlot]
	}
	return b.rooms.guardUntilRelease(allotment)
}

// guardUntilRelease returns the room that lists an allotment, or else the general room.
func (b *roomBook) guardUntilRelease(allotment string) *room {
	for _, r := range b.inSlot {
		if r != nil && slices.Contains(r.allotments, allotment) {
			return r
		}
	}
	return b.inSlot[waitroom.GeneralSlot]
}

// checkGuard checks that places are taken only with a pass of their guard, and that no other pass is asked for.
func (b *stadiumBook) checkGuard(c *command.Command, r *command.Result, now int64) string {
	q, a := &c.Request, &r.Answer
	if !takesPlaces(q) {
		return ""
	}

	allotment := b.termsOf(q).allotment
	guard := b.guardOf(allotment, now)
	objection := b.objection(guard, c, now)
	switch {
	case a.Code == seatmap.CodeOK && objection != "":
		return fmt.Sprintf("%s takes places of %s with %+v, which %s", q.Op, allotment, c.Pass, objection)
	case a.Code != seatmap.CodeWaitingRoom:
	case !makesClaim(q) && b.ledger.claims[q.ID] == nil: // the ledger has dropped a cancelled order, and its buyer
	case r.Room.Code == waitroom.CodePassBorrowed && !b.isLent(c):
		return fmt.Sprintf("%s in %s is refused for a lent pass, but %+v is not lent", q.Op, allotment, c.Pass)
	case objection == "" && (!guard.needsPass || r.Room.Code != waitroom.CodePassEnded):
		return fmt.Sprintf("%s in %s is refused though room %q admits it with %+v", q.Op, allotment, guard.name, c.Pass)
	}
	return ""
}

// objection returns why a room must refuse a command's pass, or "". A session may also have ended in ways that the book
// does not follow.
func (b *stadiumBook) objection(guard *room, c *command.Command, now int64) string {
	q, v := &c.Request, guard.visits[c.Pass]
	switch {
	case !guard.needsPass:
		return ""
	case v == nil:
		return fmt.Sprintf("is no pass of room %q", guard.name)
	case b.isLent(c):
		return "is the pass of another buyer"
	case v.endsMillis <= now && (makesClaim(q) || b.isGuarded() && b.stepOf(q).taken > 0):
		return "is the pass of a stay that is over"
	}
	return ""
}

// isLent reports whether a change shows a pass that is bound to another buyer than its hold or order, and whether that
// is forbidden.
func (b *stadiumBook) isLent(c *command.Command) bool {
	changed := b.ledger.claims[c.Request.ID]
	if changed == nil || c.Pass.Buyer == 0 || !b.isGuarded() || b.onlyChangesFares(&c.Request) {
		return false
	}
	return pass.BuyerHash(stadium, changed.buyer.name) != c.Pass.Buyer
}

// onlyChangesFares reports whether a request changes a live hold, and adds only places that the hold has.
func (b *stadiumBook) onlyChangesFares(q *seatmap.Request) bool {
	return q.Op == seatmap.OpChange && b.ledger.claims[q.ID].alive(b.w.checker.logMillis) && b.stepOf(q).taken == 0
}

// followVisits records what a successful request does to visits. An order that takes places uses its pass up, and a
// transfer from a visit's newest hold ends the stay.
func (b *stadiumBook) followVisits(c *command.Command, now int64) {
	q := &c.Request
	guard := b.guardOf(b.termsOf(q).allotment, now)

	if b.isGuarded() && b.stepOf(q).isTransfer {
		for _, v := range guard.visits {
			if v.hold == q.ID {
				v.endsMillis = min(v.endsMillis, now)
			}
		}
	}

	shown := guard.visits[c.Pass]
	switch {
	case shown == nil, !takesPlaces(q), !makesClaim(q) && !b.isGuarded(), b.onlyChangesFares(q):
	case q.Op == seatmap.OpSale, q.Op == seatmap.OpChangeOrder:
		delete(guard.visits, c.Pass)
	default:
		for _, v := range guard.visits {
			if v.hold == q.ID {
				v.hold = seatmap.ID{}
			}
		}
		shown.hold = q.ID
	}
}

// takesPlaces reports whether a request asks for places. A late payment does not count.
func takesPlaces(q *seatmap.Request) bool {
	if q.Op != seatmap.OpChange && q.Op != seatmap.OpChangeOrder {
		return makesClaim(q)
	}
	namesSeat := func(r seatmap.Replacement) bool { return r.Seat != "" }
	return !q.Add.Empty() || len(q.BoxOffice.Swap) > 0 || slices.ContainsFunc(q.Replacements(), namesSeat)
}
