package actors

import (
	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/ops"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/actors/waitroom"
	"github.com/parterre/parterre/actors/waitroom/pass"
)

// This file decides whether a command may pass an event's waiting rooms. The guards of a place are the rooms in front
// of it (roomguards.go). If they require a pass, the command needs the pass of one of them. admit checks that, and
// notes its findings in an admission. If the command may not pass, refusal turns the admission into the answer.
//
// For example, the named room "presale" guards the allotment "fans", and both it and the general room require a pass. A
// hold in "fans" needs a pass of "presale", and a pass of the general room does not fit. A hold that also names the
// open places needs a pass of the general room, too. So while both are on sale, no pass fits that hold.

// admission is what the rooms say about one command. admit fills it in. It is read for a refusal, and afterwards to
// tell the rooms what their visitor has done.
type admission struct {
	effects seatmap.Effects // what the command may do to places, such as take or keep them
	terms   seatmap.Terms   // the conditions under which the seat map decides the command

	// A command's pass has the room's slot and the visitor's lane (a queue of that room) in one byte. Here they are
	// two fields.
	pass     waitroom.Pass // the command's pass, whose Lane is only the lane
	passSlot uint8         // of the room that gave the pass; without a pass, the general room's

	guards roomSet // the guards of all allotments that the command may take places from
	// requiredRooms are the rooms of which the command needs a pass; 0 = it needs none. A refusal names them.
	requiredRooms roomSet
	isWrongRoom   bool    // an allotment refuses the pass; requiredRooms are the guards of the first that does
	refusedRooms  roomSet // the rooms whose passes at least one of the allotments refuses

	giverRooms roomSet // for a transfer: the rooms in which the former owner may take no more places
	giver      uint64  // hash of that buyer; 0 = unknown
}

// passRoom returns the room that gave the pass, or no room if that room guards none of the command's places.
func (adm *admission) passRoom() roomSet { return adm.guards & onlyRoom(adm.passSlot) }

// admit fills adm in, and decides whether the command may pass.
func (a *eventActor) admit(nowMillis int64, c *command.Command, adm *admission) waitroom.Code {
	q := &c.Request
	adm.effects = q.Effects()
	a.prepareSpecialCases(nowMillis, q, adm)

	// Only a command that takes free places, or keeps held places (such as an extension), can need a pass.
	if !adm.effects.Has(seatmap.Takes | seatmap.Keeps) {
		return waitroom.CodeOK
	}

	adm.pass = c.Pass
	adm.passSlot, adm.pass.Lane = waitroom.SlotAndLane(c.Pass.Lane)
	a.findGuards(nowMillis, q, adm)
	if adm.requiredRooms == 0 || isExemptFromPass(q) {
		return waitroom.CodeOK
	}

	// A retry needs no pass: it gets its first answer even if the visit has ended since.
	if a.seats.Remembers(q.Key) {
		adm.terms.OnlyRetry = a.level >= feature.OnlyRetries
		return waitroom.CodeOK
	}
	return a.checkPass(nowMillis, c, adm)
}

// prepareSpecialCases notes what three rarer commands need from the rooms: the deletion of an allotment, a retake and a
// transfer.
func (a *eventActor) prepareSpecialCases(nowMillis int64, q *seatmap.Request, adm *admission) {
	// An allotment must not be deleted while visitors queue for it.
	if q.Op == seatmap.OpUnallot && q.BoxOffice != nil && q.BoxOffice.Allotment != nil {
		adm.terms.GuardingRoom = a.queueingRoomOf(nowMillis, q.BoxOffice.Allotment.Name)
	}

	if a.level < feature.GuardedSteps { // the rooms have no part in retakes and transfers yet
		return
	}
	if adm.effects.Has(seatmap.Retakes) {
		adm.terms.Rooms = a.rooms // the seat map asks the rooms itself, through RulesOf
	} else if adm.effects.Has(seatmap.Transfers) {
		a.findGiver(nowMillis, q, adm)
	}
}

// findGiver notes who gives places away in a transfer, since that visitor may take no more. It must run before the
// transfer, after which the order may have another buyer. It looks for the rooms in which this order is a visitor's
// newest hold. If there are none, it notes the guards of the order's places, and the hash of its buyer.
func (a *eventActor) findGiver(nowMillis int64, q *seatmap.Request, adm *admission) {
	giver, account, found := a.seats.BuyerOf(q)
	if !found || giver == q.Buyer {
		return
	}

	adm.giverRooms = a.roomsOfHold(holdHash(q.ID))
	if adm.giverRooms == 0 && account == "" { // a partner's buyer is not the visitor of the same name
		adm.giverRooms = a.guardsOfHold(nowMillis, q)
		adm.giver = pass.BuyerHash(a.event.key, giver)
	}
}

// findGuards notes the guards of the command's places, and which pass they require.
func (a *eventActor) findGuards(nowMillis int64, q *seatmap.Request, adm *admission) {
	switch {
	case adm.effects.Has(seatmap.Keeps):
		if guards := a.guardsOfHold(nowMillis, q); a.rooms.needPass(nowMillis, guards) {
			adm.requiredRooms = guards // but the pass of any room will do, since a place may have had other guards
		}
	case a.rooms.named() == 0:
		a.rooms.addGuards(nowMillis, generalRoom, adm)
	default:
		a.addGuardsOnSale(nowMillis, q, adm)
	}
}

// addGuardsOnSale adds the guards of each allotment that a request names, and that is on sale. If none is on sale, the
// seat map will refuse the request. A request that concerns no named room gets the general room as its guard even then,
// as in an event without named rooms: that sends early buyers to the queue.
func (a *eventActor) addGuardsOnSale(nowMillis int64, q *seatmap.Request, adm *admission) {
	var all roomSet
	if q.BoxOffice != nil {
		for _, name := range q.BoxOffice.Allotments {
			state := a.seats.AllotmentState(nowMillis, name)
			guards := a.rooms.guardsOf(name, state)
			all |= guards
			if state.OnSale {
				a.rooms.addGuards(nowMillis, guards, adm)
			}
		}
	}

	if all&^generalRoom == 0 {
		a.rooms.addGuards(nowMillis, generalRoom, adm)
	}
}

// addGuards adds the guards of one allotment to adm, and notes whether they require a pass and accept the command's.
//
// It also lowers the limit of places for each buyer. For example, two guards allow 2 and 4 places. A pass of the second
// gives the limit 4. If neither requires a pass, the limit is 2.
func (rs *rooms) addGuards(nowMillis int64, guards roomSet, adm *admission) {
	adm.guards |= guards
	if !rs.needPass(nowMillis, guards) {
		rs.lowerBuyerLimit(guards, &adm.terms)
		return
	}

	adm.refusedRooms |= ^guards // these places refuse the passes of all other rooms
	if adm.isWrongRoom {
		// An earlier allotment has refused the pass. requiredRooms stays, since the refusal names that one's guards.
		rs.lowerBuyerLimit(guards, &adm.terms)
		return
	}

	adm.requiredRooms = guards
	if guards.has(adm.passSlot) {
		rs.lowerBuyerLimit(onlyRoom(adm.passSlot), &adm.terms)
	} else {
		adm.isWrongRoom = true
	}
}

// lowerBuyerLimit lowers the limit of places for each buyer in terms to the lowest limit of some rooms. A limit of 0
// means none.
func (rs *rooms) lowerBuyerLimit(limiting roomSet, terms *seatmap.Terms) {
	for _, room := range rs.each(limiting) {
		limit := int32(room.Config().PlacesPerBuyer)
		if limit > 0 && (terms.PlacesPerBuyer == 0 || limit < terms.PlacesPerBuyer) {
			terms.PlacesPerBuyer = limit
		}
	}
}

// isExemptFromPass reports whether a request needs no pass, whatever its guards are. A part of a command for a group of
// events is first tried, and then done. Its pass is checked only in the trial, and only if it makes a new hold or
// order.
func isExemptFromPass(q *seatmap.Request) bool {
	if q.Overrides() || q.Group == seatmap.GroupDo {
		return true
	}
	return q.Group == seatmap.GroupTry && !ops.Operations[q.Op].MakesID()
}

// checkPass checks that the command has the pass of a fitting room, and that its visit still lasts.
func (a *eventActor) checkPass(nowMillis int64, c *command.Command, adm *admission) waitroom.Code {
	// The order of the cases decides which refusal a command gets, so it must stay.
	switch {
	case c.Pass == waitroom.Pass{}:
		return waitroom.CodePassRequired
	case a.rooms.isOfDeletedRoom(adm.passSlot, adm.pass.Session):
		return waitroom.CodePassEnded
	case adm.isWrongRoom:
		return waitroom.CodePassRequired
	}

	isNewHoldOrSale := ops.Operations[c.Request.Op].MakesID()
	if adm.effects.Has(seatmap.Takes) && !isNewHoldOrSale && a.level >= feature.GuardedSteps {
		return a.admitChange(nowMillis, &c.Request, adm)
	}
	return a.rooms.inSlot[adm.passSlot].CheckVisit(nowMillis, adm.pass, isNewHoldOrSale)
}

// isOfDeletedRoom reports whether the room that began a visit was deleted. session is the visit's number. A new room in
// the same slot gives out only higher numbers.
func (rs *rooms) isOfDeletedRoom(slot uint8, session uint64) bool {
	if !rs.used.has(slot) {
		return true
	}
	return session != 0 && session <= rs.ledger.slots[slot].deleted.Session
}

// admitChange checks the pass of a change that takes places, as strictly as that of a new hold. A node compares the
// buyer of a new hold with the pass, but only the log knows the buyer of an existing hold or order.
func (a *eventActor) admitChange(nowMillis int64, q *seatmap.Request, adm *admission) waitroom.Code {
	room := a.rooms.inSlot[adm.passSlot]
	if a.seats.OnlyChangesFares(q) { // a visitor whose time to choose is over may still switch to a child's ticket
		adm.effects = seatmap.Keeps
		return room.CheckVisit(nowMillis, adm.pass, false /* takes */)
	}

	if adm.pass.Buyer != 0 && !adm.pass.AnyBuyer {
		owner, _, found := a.seats.BuyerOf(q)
		if found && pass.BuyerHash(a.event.key, owner) != adm.pass.Buyer {
			return waitroom.CodePassBorrowed
		}
	}
	return room.CheckVisit(nowMillis, adm.pass, true /* takes */)
}

// refusal returns the answer to a command that may not pass. It says why a pass does not fit.
func (rs *rooms) refusal(code waitroom.Code, adm *admission) *waitroom.Answer {
	answer := &waitroom.Answer{Code: code, Rooms: rs.namesOf(adm.requiredRooms)}
	switch {
	case code != waitroom.CodePassRequired: // the code says enough
	case rs.used&^adm.refusedRooms == 0: // the pass of every room is refused by some place
		answer.Reason = "these allotments sell behind different waiting rooms, so no pass opens them all: " +
			"name only the allotments of one room, in the request or in the buyer token"
	case !adm.isWrongRoom, adm.pass == waitroom.Pass{}: // the command has no pass, which needs no further reason
	case adm.requiredRooms == generalRoom:
		answer.Reason = "the pass is for another waiting room: these places need a pass of the general room"
	default:
		answer.Reason = "the pass is for another waiting room: these places need a pass of a room that the field rooms names"
	}
	return answer
}
