package simulator

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/actors/waitroom"
	"github.com/parterre/parterre/actors/waitroom/pass"
)

const (
	visitRequests = 10    // of one visit, at most
	keptRequests  = 16    // that a seller may repeat
	lateMillis    = 3_000 // how long a seller still asks about an expired hold
)

// seller serves one visitor of the stadium after the other: it queues, takes places, and changes holds and orders. Some
// requests have the pass of another room or of an earlier visit, or name what belongs to another account. The book is
// its seat map.
type seller struct {
	w    *world
	book *stadiumBook

	channel channel
	buyer   string            // to whom the visit's pass is bound; "" = nobody
	left    int               // requests of this visit
	entry   *waitroom.Request // to be sent next
	slot    uint8             // of the visit's room
	pass    waitroom.Pass
	sent    []command.Command
}

func (s *seller) next() command.Command {
	w := s.w
	if s.book.ledger.config.State != seatmap.SaleOn {
		return w.toStadium(seatmap.Request{Op: seatmap.OpGetHold, ID: seatmap.ID(w.key())})
	}
	if s.left == 0 {
		s.beginVisit()
	}
	if entry := s.entry; entry != nil {
		s.entry = nil
		return toRoom(*entry)
	}
	s.left--
	if len(s.sent) > 0 && w.chance(10) {
		return oneOf(w, s.sent)
	}
	c := w.toStadium(s.request())
	for !w.permits(&c) {
		c = w.toStadium(s.request())
	}
	c.Pass = s.pass
	if len(s.sent) > 0 && w.chance(5) {
		c.Pass = oneOf(w, s.sent).Pass
	}
	s.sent = appendNewest(s.sent, c, keptRequests)
	return c
}

// appendNewest appends an item to a list, and drops the oldest item if the list is full.
func appendNewest[T any](list []T, item T, limit int) []T {
	if len(list) == limit {
		list = list[1:]
	}
	return append(list, item)
}

func (s *seller) beginVisit() {
	s.channel, s.left, s.pass = oneOf(s.w, channels[:]), visitRequests, waitroom.Pass{}
	s.buyer = ""
	if s.w.chance(50) {
		s.buyer = s.anyBuyer()
	}
	if guard := s.book.guardOf(s.channel.allotment, s.w.checker.logMillis); guard.needsPass {
		s.slot = guard.slot
		s.entry = &waitroom.Request{Op: waitroom.OpJoin, Room: guard.name, Round: guard.round, Count: 1}
	}
}

func (s *seller) anyBuyer() string { return fmt.Sprintf("b-%d", s.w.rng.IntN(stadiumBuyers)) }

func (s *seller) hear(c *command.Command, r *command.Result) {
	switch {
	case r.Answer.Code == seatmap.CodeWaitingRoom:
		s.left /= 2
	case c.Kind != command.KindRoom, r.Answer.Code != seatmap.CodeOK:
	case c.Room.Op == waitroom.OpJoin:
		s.entry = &waitroom.Request{Op: waitroom.OpEnter, Room: c.Room.Room, Round: c.Room.Round, Number: r.Room.First}
		s.entry.Buyer = pass.BuyerHash(stadium, s.buyer)
	default:
		s.pass = passOf(s.slot, c.Room, r.Room)
	}
}

// request returns a request about the visit's channel, or sometimes about another.
func (s *seller) request() seatmap.Request {
	w, in := s.w, s.channel
	var q seatmap.Request
	if in.isPartners && w.checker.oracle.Level() >= feature.Partners {
		q.Account = in.allotment
	}
	if w.chance(20) {
		in = oneOf(w, channels[:])
	}
	claims := s.book.claimsIn(in.allotment, w.checker.logMillis-lateMillis)
	if old := s.oldHold(); old != nil && w.chance(8) {
		s.pay(&q, old)
	} else if w.rng.IntN(1+4*len(claims)) == 0 || w.chance(10) {
		s.take(&q, in)
	} else if c := oneOf(w, claims); c.state == seatmap.HoldConfirmed {
		s.followOrder(&q, c, in)
	} else {
		s.followHold(&q, c, in)
	}
	if q.Op == seatmap.OpHold || q.Op == seatmap.OpSale || q.Op == seatmap.OpChange || q.Op == seatmap.OpChangeOrder {
		q.WithBoxOffice().Allotments = []string{in.allotment}
	}
	if (q.Op == seatmap.OpHold || q.Op == seatmap.OpChange || pays(&q)) && q.BestAvailable.Quantity == 0 && w.chance(40) {
		total := s.book.quote(&q, nil).total()
		if w.chance(15) {
			total++
		}
		q.WithBoxOffice().ExpectedTotal = seatmap.AmountOf(total)
	}
	return q
}

// oldHold returns a hold that has expired long ago, or nil.
func (s *seller) oldHold() *claim {
	if len(s.book.lapsed) == 0 {
		return nil
	}

	c := s.book.ledger.claims[oneOf(s.w, s.book.lapsed)]
	if !c.hasLapsed(s.w.checker.logMillis) {
		return nil
	}
	return c
}

// pay asks to confirm a hold. Some partners have a key that allows only a few allotments.
func (s *seller) pay(q *seatmap.Request, c *claim) {
	w := s.w
	q.Op, q.ID, q.Reference, q.Retake = seatmap.OpConfirm, c.id, c.id.String(), w.chance(80)
	if q.Retake && q.Account != "" && s.book.isGuarded() {
		q.KeyAllotments = oneOf(w, []string{"", q.Account, "agency,club", "fans"})
	}
}

// splitOff completes a split. Some splits are for another buyer.
func (s *seller) splitOff(q *seatmap.Request) {
	q.WithBoxOffice().Into = seatmap.ID(s.w.key())
	if s.w.chance(40) {
		q.Buyer = s.anyBuyer()
	}
}

// take asks for a new hold or order.
func (s *seller) take(q *seatmap.Request, in channel) {
	w := s.w
	q.Op, q.ID, q.Buyer = seatmap.OpHold, seatmap.ID(w.key()), cmp.Or(s.buyer, s.anyBuyer())
	if w.chance(15) {
		q.Op, q.Reference = seatmap.OpSale, q.ID.String()
	}
	if w.chance(30) {
		q.BestAvailable = seatmap.BestAvailable{Quantity: int32(1 + w.rng.IntN(3)), MaxPrice: 2 * w.price()}
		return
	}
	for range 1 + w.rng.IntN(3) {
		s.addPlace(q, in)
	}
}

func (s *seller) addPlace(q *seatmap.Request, in channel) {
	if in.allotment == seatmap.OpenPlaces && s.w.chance(30) {
		q.Add.Areas = []seatmap.AreaQuantity{{Area: areaKey, Quantity: int32(1 + s.w.rng.IntN(2))}}
	} else {
		s.addSeat(q, s.seatIn(in))
	}
}

func (s *seller) addSeat(q *seatmap.Request, seat string) {
	if box := q.WithBoxOffice(); !slices.Contains(q.Add.Seats, seat) {
		q.Add.Seats = append(q.Add.Seats, seat)
		box.SeatFares = append(box.SeatFares, seatmap.Fare{Type: s.ticketType()})
	}
}

func (s *seller) ticketType() string { return oneOf(s.w, []string{fullType, fullType, reducedType}) }

// seatIn returns a seat of a channel, mostly a free one.
func (s *seller) seatIn(in channel) string {
	isTaken := func(seat string) bool { return s.book.ledger.owner[seat].alive(s.w.checker.logMillis) }
	if free := slices.DeleteFunc(in.labels(), isTaken); len(free) > 0 && s.w.chance(90) {
		return oneOf(s.w, free)
	}
	return oneOf(s.w, in.labels())
}

func (s *seller) followHold(q *seatmap.Request, c *claim, in channel) {
	w := s.w
	place := oneOf(w, c.places)
	isSeat := place.Kind == seatmap.PlaceSeat
	q.ID = c.id
	switch p := w.rng.IntN(100); {
	case p < 25 || p < 70 && !c.alive(w.checker.logMillis):
		s.pay(q, c)
	case p < 50:
		q.Op = seatmap.OpChange
		s.addPlace(q, in)
		if isSeat && w.chance(40) {
			q.Remove.Seats = []string{place.Label}
		}
	case p < 65 && isSeat:
		q.Op = seatmap.OpChange
		s.addSeat(q, place.Label)
	case p < 75 && isSeat:
		q.Op, q.Add.Seats = seatmap.OpSplit, []string{place.Label}
		s.splitOff(q)
	case p < 87:
		q.Op, q.TTLSeconds = seatmap.OpExtend, int32(1+w.rng.IntN(holdTTL))
		if q.Account == c.buyer.account && w.chance(50) { // with a buyer's token
			q.Buyer = c.buyer.name
		}
	case p < 93:
		q.Op = seatmap.OpRelease
	default:
		q.Op = seatmap.OpGetHold
	}
}

func (s *seller) followOrder(q *seatmap.Request, c *claim, in channel) {
	w := s.w
	place := oneOf(w, c.places)
	_, wasPaid := w.checker.paid.orders[c.id]
	q.Op, q.ID = seatmap.OpChangeOrder, c.id
	switch p := w.rng.IntN(100); {
	case p < 30:
		q.Op = seatmap.OpCancel
	case p < 40:
		q.Op, q.Tickets = seatmap.OpCancel, []uint32{place.Ticket}
	case p < 48:
		q.Op, q.Tickets = seatmap.OpSplitOrder, []uint32{place.Ticket}
		s.splitOff(q)
	case p < 56:
		s.addPlace(q, in)
	case p < 68 && place.Kind == seatmap.PlaceSeat:
		q.WithBoxOffice().Swap = []seatmap.Swap{{From: place.Label, To: s.seatIn(in)}}
	case p < 88:
		s.replace(q.WithBoxOffice(), place, in)
	case p < 94 && wasPaid:
		q.Op, q.Reference = seatmap.OpConfirm, c.id.String()
	default:
		q.Op = seatmap.OpGetOrder
	}
}

// replace asks for another seat, type or price of a ticket.
func (s *seller) replace(box *seatmap.BoxOfficeRequest, place seatmap.Place, in channel) {
	r := seatmap.Replacement{Ticket: place.Ticket}
	if place.Kind == seatmap.PlaceSeat && s.w.chance(60) {
		r.Seat = s.seatIn(in)
	}
	if r.Seat == "" || s.w.chance(40) {
		r.Type = s.ticketType()
	}
	if s.w.chance(20) {
		r.Price, box.MayPrice = seatmap.AmountOf(s.w.price()), true
	}
	box.Replace = []seatmap.Replacement{r}
}
