package seatmap

// This file declares the fixed-size records of an event's state: holds and orders, their places, buyers and receipts.
// They hold no pointers: a link is a record's number, or none. The type text refers to a string in the arena. A record
// is free if it is not in use. To save memory, some fields mean different things in different states.

// hold is a hold and the order that it becomes. A live hold (held, confirmed) owns the slots of the chain that begins
// at firstSlot and continues through Map.next (seats in the order asked, then whole tables), and the area claims of the
// chain at firstClaim. A record of state zero is free.
type hold struct {
	id ID
	// stamp is the one time that each state needs: see deadlineMillis, endedMillis and confirmedMicros. They share a
	// field, since an event has a record for each of its holds and orders.
	stamp      int64
	buyer      uint32 // number of the buyer's record; none for a hold without buyer and account
	reference  text   // of an order
	firstSlot  uint32
	firstClaim uint32
	past       uint32 // the newest of the rosters, which list the places that the hold had in earlier epochs
	epoch      uint32 // counts the changes of the hold's places; rosters and receipts name it
	receipts   uint32 // remembered keys whose answer is about this hold
	// position depends on the state. While held, it is the index in the heap of deadlines (derived, not hashed). In a
	// tombstone, it is the number in the queue of tombstones. In an order, it is the last cancelled ticket.
	position   uint32
	places     uint16 // seats, whole tables and places in areas that the hold owns
	book       uint16 // price book that was in force when the hold was made
	state      HoldState
	extensions uint8     // how often it was extended
	grouped    bool      // paid, extended and released with holds of other events; never set in an order
	orderFees  orderFees // whether it is an exception from the usual fees per order
}

// deadlineMillis returns when a hold that is still held expires.
func (h *hold) deadlineMillis() int64 { return h.stamp }

// endedMillis returns the log time at which the hold of a tombstone ended.
func (h *hold) endedMillis() int64 { return h.stamp }

// confirmedMicros returns when an order was confirmed; 0 = an early feature level did not keep that time.
func (h *hold) confirmedMicros() int64 { return h.stamp }

// States of a hold whose tombstone was forgotten while remembered keys still refer to it. Such a hold is not in the
// index of ids any more.
const (
	forgottenReleased HoldState = 254
	forgottenExpired  HoldState = 255 // below feature.ReleaseForGood also a released hold
)

func (h *hold) forgotten() bool { return h.state >= forgottenReleased }

// reportedState returns the hold's state as answers report it.
func (h *hold) reportedState() HoldState {
	switch h.state {
	case forgottenReleased:
		return HoldReleased
	case forgottenExpired:
		return HoldExpired
	}
	return h.state
}

func (h *hold) live() bool      { return h.state == HoldHeld || h.state == HoldConfirmed }
func (h *hold) ordered() bool   { return h.state == HoldConfirmed || h.state == HoldCancelled }
func (h *hold) tombstone() bool { return h.state == HoldReleased || h.state == HoldExpired }

// placeStatus returns the status of the places of a live hold.
func (h *hold) placeStatus() Status {
	if h.state == HoldConfirmed {
		return StatusSold
	}
	return StatusHeld
}

// claim is a number of places: in a live hold the places of one area, in a roster or for an offered ticket also a
// slot. A free record has quantity 0. In an event with allotments, a claim names one allotment's share of an area, and
// not the area itself: Map.placeOf finds the area.
type claim struct {
	place    uint32 // slot, or Plan.Slots() plus the index of an area or share
	quantity uint16 // all these places have the same fare
	fare     uint16
	ticket   uint32 // of an order: number of the first place's ticket; the others follow
	next     uint32
}

// roster is the list of places that a hold had in a past epoch, for tombstones and for remembered answers. A free
// record has no places.
type roster struct {
	epoch  uint32
	places uint32
	first  uint32 // chain of claims: seats, whole tables, areas
	next   uint32 // the roster before
}

// cancelledTicket is an order's record of a ticket that was cancelled or otherwise left it. The record lives as long as
// the order. Its number is not part of the state: a replica that was restored from a snapshot numbers differently.
type cancelledTicket struct {
	atMillis int64
	place    uint32 // slot, or Plan.Slots() plus an area's index
	ticket   uint32
	epoch    uint32 // the order's first epoch without this ticket
	before   uint32 // the ticket that was cancelled before it
	into     uint32 // RemovedSplit: the order that has the place now; RemovedReplaced: the new ticket; see cancelmark.go
	fare     uint16
	why      Removal
}

// buyer is a buyer who has a hold or order on record, or has passed places on. A free record has no holds.
type buyer struct {
	name    text
	account text   // of a partner, whose buyer may lack a name
	places  uint32 // held and sold
	holds   uint32 // reference count: holds that name the buyer, and one more if passed is not 0
	passed  uint32 // places that went to other buyers: see passed.go
}

// receipt is a remembered key and the data to rebuild its first answer. Three of its fields serve different kinds of
// receipts differently, and the methods below read each of those meanings.
type receipt struct {
	key         Key
	fingerprint uint64 // hash of the request, to notice another request with the same key
	atMillis    int64
	revision    uint64
	hold        uint32 // the hold that the answer is about; none for block, unblock, configure and refusals
	// expiresAfterMillis is the deadline at that time, counted from atMillis; 0 = no deadline.
	expiresAfterMillis uint32
	epochOrTexts       uint32 // holdEpoch or refusalTexts
	code               Code
	state              HoldState // the hold's state at that time; without a hold: unpriced, beyondMending or 0
	created            bool      // the request changed something
	extensionsLeft     uint8     // how often the hold could still be extended; or warnings, or scanConflict
}

// holdEpoch returns the epoch that the hold of a success had at the time of the receipt.
func (r *receipt) holdEpoch() uint32 { return r.epochOrTexts }

// refusalTexts returns where the arena has the packed texts of a refusal.
func (r *receipt) refusalTexts() text { return text(r.epochOrTexts) }

// warnings returns the warnings of a success without a hold.
func (r *receipt) warnings() Warnings { return Warnings(r.extensionsLeft) }

// scanConflict returns the refusal that an offline scan would have got online, or CodeOK.
func (r *receipt) scanConflict() Code { return Code(r.extensionsLeft) }

// leftUnpriced reports whether the request changed the settings so that all places cost nothing.
func (r *receipt) leftUnpriced() bool { return r.hold == none && r.state == unpriced }

// These marks are the states of receipts without a hold. They only borrow the numbers of two states of a hold.
const (
	// unpriced marks a change of settings after which all places cost nothing.
	unpriced = HoldHeld
	// beyondMending marks a refusal as final. Other refusals with the same code let the caller correct the confirmation
	// and send it again under the same key (payments.go).
	beyondMending = HoldReleased
)
