package actors

import (
	"crypto/sha256"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
)

// This file builds the parts of a command about a group of events (group.go): an ordinary command for each event. A
// function that returns a refusal returns the zero Answer, whose code is CodeOK, if it has none.
//
// A *joint command* confirms holds that were made one by one in events of the group, all or none. Every other command
// makes or concerns a *group hold*: one hold with a part in each of several events.

// buildParts fills g.parts. A new hold and a joint command list their events themselves. Every other command is about
// an existing group hold, which buildParts stores in g.hold.
func (g *groupDecision) buildParts() (refusal seatmap.Answer) {
	if g.isJoint() {
		return g.addListedParts()
	}

	holds := &g.partition.state.groupHolds
	q := &g.cmd.Request
	switch q.Op {
	case seatmap.OpHold:
		g.hold = holds.byKey[q.Key]
		if g.hold == nil {
			return g.buildNewHold()
		}
		if g.hold.fingerprint != q.Fingerprint {
			return g.keyReusedAfterSuccess()
		}
	case seatmap.OpConfirm, seatmap.OpRelease, seatmap.OpExtend:
		g.hold = holds.findNamed(q)
		if g.hold == nil {
			return seatmap.Answer{Code: seatmap.CodeUnknownHold}
		}
		if !isInGroup(g.hold.events[0], g.cmd.Event) && g.partition.Level() >= feature.GroupKeys {
			return invalid("hold", "belongs to another group")
		}
	default:
		return invalid("op", "is not for groups")
	}

	// The hold exists, so its own events get the command. That includes a retry of the hold's creation.
	for _, event := range g.hold.events {
		g.addPart(event, command.Command{Kind: command.KindEvent, Request: *q}, g.hold.id)
	}
	return seatmap.Answer{}
}

// buildNewHold builds the parts of a new group hold, or returns a refusal.
func (g *groupDecision) buildNewHold() (refusal seatmap.Answer) {
	holds := &g.partition.state.groupHolds
	q := &g.cmd.Request
	switch {
	case q.Key == seatmap.Key{} || len(g.cmd.Parts) == 0:
		return invalid("events", "name at least one")
	case holds.full():
		return overloaded("The partition has as many holds of groups as it may. Room comes as holds end, within a day.")
	case holds.byID[q.ID] != nil:
		return invalid("hold", "the id is another hold's")
	}
	return g.addListedParts()
}

// addListedParts builds a part for each event that the command itself lists, or returns a refusal.
func (g *groupDecision) addListedParts() (refusal seatmap.Answer) {
	previous := ""
	for i := range g.cmd.Parts {
		listed := &g.cmd.Parts[i]
		event := listed.Event
		if event <= previous {
			return invalid("events", "must be in order, and each there once")
		}
		if g.partition.state.byKey[event] == nil {
			return seatmap.Answer{Code: seatmap.CodeUnknownEvent, Field: g.fieldOfPart(event, "")}
		}
		previous = event

		if g.isJoint() {
			g.addJointPart(event, listed.Request.ID)
		} else {
			g.addPart(event, *listed, g.cmd.Request.ID)
		}
	}
	return seatmap.Answer{}
}

// addJointPart appends a part of a joint command to g.parts: the whole request, with the id of that event's hold.
func (g *groupDecision) addJointPart(event string, hold seatmap.ID) {
	part := command.Command{Kind: command.KindEvent, Event: event, Request: g.cmd.Request}
	part.Request.ID = hold
	part.Request.Joint = true
	g.parts = append(g.parts, part)
}

// addPart appends an event's part of a group hold to g.parts. It copies the fields that all parts share from the whole
// command, and derives the part's id from hold, the id of the group hold.
func (g *groupDecision) addPart(event string, part command.Command, hold seatmap.ID) {
	q := &part.Request
	all := &g.cmd.Request
	q.Op = all.Op
	q.Key = all.Key
	q.CallerKey = all.CallerKey
	q.Fingerprint = all.Fingerprint
	q.Buyer = all.Buyer
	q.Account = all.Account
	q.By = all.By
	q.RequestID = all.RequestID

	if all.Op == seatmap.OpHold && all.SetsMetadata() {
		own := *q.WithBoxOffice() // a copy, since the entry's command must not change
		own.Metadata = all.BoxOffice.Metadata
		q.BoxOffice = &own
	}
	if g.isHoldWithTotal() {
		own := *q.WithBoxOffice() // a copy, since the entry's command must not change
		own.ExpectedTotal = all.BoxOffice.ExpectedTotal
		q.BoxOffice = &own
	}

	part.Event = event
	q.ID = partID(hold, event)
	g.parts = append(g.parts, part)
}

// partID returns the id of a group hold's part in an event. The id of one part reveals neither the other parts' ids nor
// the group hold's id.
func partID(hold seatmap.ID, event string) seatmap.ID {
	sum := sha256.Sum256(append(hold[:], event...))
	// The first 8 bytes stay those of the group hold. The last 8 come from the hash, and the id stays a valid UUID.
	copy(hold[8:], sum[:])
	hold[8] = hold[8]&0x3f | 0x80 // the variant bits of RFC 9562
	return hold
}
