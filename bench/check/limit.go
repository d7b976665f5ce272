package check

import (
	"slices"

	"github.com/parterre/parterre/bench/check/rules"
	"github.com/parterre/parterre/bench/history"
)

// guardedLevel is the feature level from which a room's limit and passes bind changes, transfers and late payments.
const guardedLevel = 8

// isGuarded reports whether the rules of guardedLevel have bound the whole sale.
func (s *sale) isGuarded() bool { return s.Terms.FeatureLevel >= guardedLevel }

// buyerBook follows the places that each buyer surely has, from revision to revision. It leaves out whatever is in
// doubt, so a correct cluster is never blamed.
type buyerBook struct {
	*sale
	holdings map[history.ID]*holding
	byBuyer  map[buyer][]*holding
	passed   map[buyer]int // places given to other buyers
	// doubtedSince is when the first operation was called that may have changed a hold or order at an unknown revision.
	doubtedSince map[history.ID]int64
}

// buyer is a buyer within an account.
type buyer struct{ account, number uint64 }

// holding is a hold or order.
type holding struct {
	id       history.ID
	buyer    buyer
	places   int
	deadline int64 // history.Forever for an order
}

// checkBuyers checks the rooms' limits. It also notes the payments that surely came late, for the other rules.
func (s *sale) checkBuyers() {
	b := &buyerBook{
		sale: s, holdings: map[history.ID]*holding{}, byBuyer: map[buyer][]*holding{}, passed: map[buyer]int{},
		doubtedSince: map[history.ID]int64{},
	}
	for _, o := range s.ops {
		if !o.Kind.IsRead() && (o.Outcome == history.Unknown || o.Outcome == history.Done && o.Revision == 0) {
			b.doubt(o.ID, o.Called)
			b.doubt(o.From, o.Called)
		}
	}

	for _, o := range s.ops {
		if o.Outcome == history.Done && o.Revision != 0 && !o.Kind.IsRead() && !o.Has(history.FlagRepeated) {
			b.follow(o)
		}
	}
}

func (b *buyerBook) doubt(id history.ID, since int64) {
	if first, known := b.doubtedSince[id]; !known || since < first {
		b.doubtedSince[id] = since
	}
}

// isCertain reports whether the book knows a hold or order as an operation has found it.
func (b *buyerBook) isCertain(h *holding, o *history.Op) bool {
	since, isDoubted := b.doubtedSince[h.id]
	return !isDoubted || since > o.Returned
}

// follow checks and records a successful operation. A retry has the revision of the first answer, so it can only
// lower a count.
func (b *buyerBook) follow(o *history.Op) {
	h := b.holdings[o.ID]
	switch {
	case o.Kind.Begins() && h != nil: // a retry
	case o.Kind == history.KindSplit:
		b.split(o)
	case o.Kind.Begins():
		b.checkTaking(o, b.add(o, buyer{o.Account, o.Buyer}))
	case h == nil:
		b.skipRetake(o)
	case o.Kind == history.KindChange, o.Kind == history.KindChangeOrder:
		h.places = count(o.Given)
		b.checkTaking(o, h)
	case o.Kind == history.KindConfirm:
		b.checkPayment(o, h)
		h.places, h.deadline = count(o.Given), history.Forever
	case o.Kind == history.KindExtend:
		h.deadline = b.run.Deadline(o)
	case o.Kind == history.KindCancel && len(o.Taken) > 0:
		h.places = max(0, h.places-count(o.Taken))
	case o.Kind == history.KindCancel, o.Kind == history.KindRelease:
		h.places = 0
	}
}

func count(places []history.Place) (sum int) {
	for _, p := range places {
		sum += int(p.Quantity)
	}
	return sum
}

func (b *buyerBook) add(o *history.Op, of buyer) *holding {
	h := &holding{id: o.ID, buyer: of, places: count(o.Given), deadline: b.run.Deadline(o)}
	b.holdings[o.ID] = h
	b.byBuyer[of] = append(b.byBuyer[of], h)
	return h
}

func (b *buyerBook) split(o *history.Op) {
	source := b.holdings[o.From]
	if source == nil {
		return
	}

	receiver := source.buyer
	if o.Buyer != 0 {
		receiver.number = o.Buyer
	}

	part := b.add(o, receiver)
	source.places = max(0, source.places-part.places)
	if receiver != source.buyer && b.isGuarded() {
		b.passed[source.buyer] += part.places
	}
}

// besides returns the places that surely count for a buyer at an operation, without those of one hold or order.
func (b *buyerBook) besides(but *holding, o *history.Op) int {
	places := b.passed[but.buyer]
	for _, h := range b.byBuyer[but.buyer] {
		if h != but && b.isCertain(h, o) && h.deadline-b.slack > o.Returned {
			places += h.places
		}
	}
	return places
}

// checkTaking checks an operation that may have taken places through the room of its pass.
func (b *buyerBook) checkTaking(o *history.Op, h *holding) {
	isBehindRoom := func(p history.Place) bool { return b.seats.guardOf(p, o.Revision) == o.Room }
	isExchange := !o.Kind.Begins() && count(o.Asked) <= count(o.Taken)
	if slices.ContainsFunc(joining(o), isBehindRoom) && (!isExchange || b.isGuarded()) {
		b.checkLimit(o, h, o.Room)
	}
}

// checkPayment notes a payment that surely came after its hold had expired, and checks it against the rooms' limits.
func (b *buyerBook) checkPayment(o *history.Op, h *holding) {
	isCertain := b.isCertain(h, o)
	if h.deadline == history.Forever || !b.isGuarded() || isCertain && o.Returned < h.deadline-b.slack {
		return
	}

	late := o.Called - b.slack - h.deadline
	if !isCertain || late <= rules.ExpiryGrace {
		b.skipRetake(o)
		return
	}
	b.lateness[o] = late

	// A hold alone has met a limit already, which may be the highest of its rooms.
	if b.besides(h, o) == 0 {
		return
	}
	var rooms []uint32
	for _, p := range o.Given {
		rooms = append(rooms, b.seats.guardOf(p, o.Revision))
		if a := b.seats[p.Number]; a != nil {
			rooms = append(rooms, a.Room) // its limit outlasts the release
		}
	}

	slices.Sort(rooms)
	for _, room := range slices.Compact(rooms) {
		b.checkLimit(o, h, room)
	}
}

// skipRetake counts a payment that may have been late, and that the rules for late payments cannot judge.
func (b *buyerBook) skipRetake(o *history.Op) {
	if o.Has(history.FlagRetake) && b.isGuarded() {
		b.result.Skipped(rules.Guard, 1, "it is uncertain whether these payments came late")
	}
}

func (b *buyerBook) checkLimit(o *history.Op, h *holding, room uint32) {
	limit := int(b.Terms.LimitOf(room))
	if limit == 0 || h.buyer.number == 0 {
		return
	}

	b.result.Checked(rules.Guard, 1)
	if places := count(o.Given) + b.besides(h, o); places > limit {
		b.broken(rules.Guard, o, "buyer %d got to %d places, with %d that were passed on, but %s allows %d",
			h.buyer.number, places, b.passed[h.buyer], b.passName(room, false), limit)
	}
}
