package leveltest

import (
	"fmt"
	"slices"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/actors/waitroom"
)

// purchase is what stories know of a hold or order.
type purchase struct {
	event     *event
	buyer     string
	account   string
	allotment string
	pass      waitroom.Pass
	limit     int32 // of the buyer's token; 0 = the shop sends the requests

	id      seatmap.ID
	state   seatmap.HoldState
	places  []seatmap.Place
	total   int64
	version uint32
}

// learn takes over the hold or order of a result, and reports whether the command has succeeded.
func (p *purchase) learn(r *command.Result) bool {
	a := &r.Answer
	switch {
	case a.Code == seatmap.CodeTotalMismatch:
		p.total = a.Total
	case a.Code == seatmap.CodeHoldExpired:
		p.state = seatmap.HoldExpired
	case a.Code == seatmap.CodeOK && a.ID != (seatmap.ID{}) && a.State != 0:
		p.id, p.state, p.places, p.total, p.version = a.ID, a.State, a.Places, a.Total, a.Version
	}
	return a.Code == seatmap.CodeOK
}

func (p *purchase) isOrder() bool {
	return p.state == seatmap.HoldConfirmed || p.state == seatmap.HoldCancelled
}

func (w *world) anyBuyer() string { return fmt.Sprint("buyer-", w.below(16)) }

func (w *world) anyAccount() string { return oneOf(w.dice, "agency", "agency", "club") }

func seatsNamed(labels ...string) seatmap.Selection { return seatmap.Selection{Seats: labels} }

// anySeats returns neighbours in one of some rows.
func (w *world) anySeats(rows string, count int) (labels []string) {
	row, first := oneOf(w.dice, []rune(rows)...), w.below(seatsInRow-count+1)
	for n := range count {
		labels = append(labels, seatLabel(row, first+n))
	}
	return labels
}

// anySelection returns seats of some rows, other places, or rarely a mistake.
func (w *world) anySelection(e *event, rows string) (s seatmap.Selection) {
	s.Seats = w.anySeats(rows, oneOf(w.dice, 1, 1, 1, 2, 2, 3, 5))
	standing := []seatmap.AreaQuantity{{Area: e.area(), Quantity: int32(w.between(1, 3))}}
	switch n := w.below(100); {
	case n < 10:
		s.Seats, s.Areas = nil, standing
	case n < 17:
		s.Areas = standing
	case n < 21:
		standing[0].Area = oneOf(w.dice, "Café", "Cafe\u0301")
		s.Areas = standing
	case n < 24:
		s.Seats, s.Tables = nil, []string{"T1"}
	case n < 26:
		s.Seats = []string{oneOf(w.dice, "T2-1", "T2-2")}
	case n < 28:
		s.Seats = append(s.Seats, oneOf(w.dice, "Z-1", "T1", s.Seats[0]))
	}
	return s
}

// somePlaces returns up to a number of a purchase's places, as a selection and as tickets.
func (w *world) somePlaces(p *purchase, most int) (s seatmap.Selection, tickets []uint32) {
	if len(p.places) == 0 {
		return seatsNamed("D-1"), []uint32{36}
	}

	first := w.below(len(p.places))
	for _, place := range p.places[first:min(first+w.between(1, most), len(p.places))] {
		tickets = append(tickets, place.Ticket)
		switch last := len(s.Areas) - 1; {
		case place.Kind == seatmap.PlaceSeat:
			s.Seats = append(s.Seats, place.Label)
		case place.Kind == seatmap.PlaceTable:
			s.Tables = append(s.Tables, place.Label)
		case last >= 0 && s.Areas[last].Area == place.Label:
			s.Areas[last].Quantity++
		default:
			s.Areas = append(s.Areas, seatmap.AreaQuantity{Area: place.Label, Quantity: 1})
		}
	}
	return s, tickets
}

// newPurchase draws who buys from which allotment, and takes the buyer through its waiting room.
func (s *story) newPurchase(e *event) *purchase {
	p := &purchase{event: e, buyer: sometimes(s.dice, 93, s.anyBuyer()), allotment: seatmap.OpenPlaces}
	switch {
	case s.happens(feature.Partners, 15):
		p.account, p.allotment = s.anyAccount(), oneOf(s.dice, "agency", "agency", seatmap.OpenPlaces)
	case s.happens(feature.BoxOffice, 40):
		p.allotment = "fans"
	}
	if p.account == "" && p.buyer != "" {
		p.limit = from(s.world, feature.BuyerTokens, 25, oneOf[int32](s.dice, 2, 4, 10))
	}

	p.pass = s.passFor(e, p.allotment, p.buyer)
	return p
}

// rows returns the rows in which a buyer looks for seats.
func (w *world) rows(p *purchase) string {
	if w.level < feature.BoxOffice || w.chance(3) {
		return "ABCDEF"
	}
	return rowsOf[p.allotment]
}

// about returns a command about a purchase. Rarely, it comes from another account or buyer.
func (w *world) about(p *purchase, op seatmap.Op) command.Command {
	q := seatmap.Request{Op: op, ID: p.id, Account: p.account}
	if w.happens(feature.Partners, 3) {
		q.Account = sometimes(w.dice, 60, w.anyAccount())
	}
	takesToken := op == seatmap.OpChange || op == seatmap.OpExtend || op == seatmap.OpRelease || op == seatmap.OpGetHold
	if takesToken && p.limit > 0 {
		q.Buyer = oneOf(w.dice, p.buyer, p.buyer, p.buyer, p.buyer, w.anyBuyer())
	}
	if w.happens(feature.BoxOffice, 7) {
		q.WithBoxOffice().Override = true
	}
	return toEvent(p.event.key, q)
}

func (w *world) anyFare(e *event) seatmap.Fare {
	fare := seatmap.Fare{Price: sometimes(w.dice, 12, seatmap.AmountOf(int64(w.below(3)*700)))}
	if e.hasTypes {
		fare.Type = oneOf(w.dice, "", "adult", "adult", "child", "child", "child", "child", "guest")
	}
	return fare
}

func (w *world) anyMetadata() []seatmap.MetadataField {
	return []seatmap.MetadataField{{Name: oneOf(w.dice, "cart", "meal"), Value: oneOf(w.dice, "", "4711", "fish")}}
}

// take adds the fields of a command that takes places: pass, allotments, limits and fares.
func (w *world) take(p *purchase, c *command.Command) {
	q := &c.Request
	c.Pass = p.pass
	if q.Op != seatmap.OpChangeOrder {
		q.Limit = p.limit
	}
	if p.allotment != seatmap.OpenPlaces {
		q.WithBoxOffice().Allotments = []string{p.allotment, seatmap.OpenPlaces}[:oneOf(w.dice, 1, 1, 1, 2)]
	}
	if w.happens(feature.OwnHoldLimit, 5) {
		q.WithBoxOffice().PlacesPerHold = oneOf[int32](w.dice, 2, 12)
	}
	if w.happens(feature.TicketTypes, 30) {
		w.addFares(p, q)
	}
}

// addFares draws the ticket types and prices of the places that a request adds.
func (w *world) addFares(p *purchase, q *seatmap.Request) {
	box := q.WithBoxOffice()
	box.MayPrice = w.happens(feature.Pricing, 70)
	box.SeatFares, box.AreaFares, box.TableFares = nil, nil, nil
	for range q.Add.Seats {
		box.SeatFares = append(box.SeatFares, w.anyFare(p.event))
	}
	for range q.Add.Areas {
		box.AreaFares = append(box.AreaFares, w.anyFare(p.event))
	}
	for range q.Add.Tables {
		box.TableFares = append(box.TableFares, w.anyFare(p.event))
	}
	if q.BestAvailable.Quantity > 1 && p.event.hasTypes {
		box.PartyTypes = []seatmap.TypeQuantity{
			{Type: "adult", Quantity: 1}, {Type: "child", Quantity: q.BestAvailable.Quantity - 1},
		}
	}
}

// expect sometimes lets a request depend on a total, from a feature level on.
func (w *world) expect(q *seatmap.Request, level uint8, percent int, total int64) {
	if w.happens(level, percent) {
		q.WithBoxOffice().ExpectedTotal = seatmap.AmountOf(total)
	}
}

// taking returns a hold or sale of named places, or of the best seats.
func (w *world) taking(p *purchase, op seatmap.Op) command.Command {
	c := w.about(p, op)
	q := &c.Request
	q.ID, q.Buyer = w.newID(), p.buyer
	if w.chance(65) {
		q.Add = w.anySelection(p.event, w.rows(p))
	} else {
		q.BestAvailable = seatmap.BestAvailable{
			Quantity: int32(w.between(1, 4)), Together: seatmap.Together(w.below(3)),
			Accessible: sometimes[int32](w.dice, 5, 1), MaxPrice: sometimes[int64](w.dice, 8, 5_000),
			Categories: sometimes(w.dice, 12, []string{oneOf(w.dice, categories...)}),
		}
	}
	w.take(p, &c)
	if w.happens(feature.Metadata, 15) {
		q.WithBoxOffice().Metadata = w.anyMetadata()
	}
	return c
}

func (s *story) hold(p *purchase) bool {
	c := s.taking(p, seatmap.OpHold)
	s.expect(&c.Request, feature.LivePrices, 4, oneOf[int64](s.dice, 4_500, 9_000))
	return s.begin("hold", p, c)
}

func (s *story) sell(p *purchase) bool {
	c := s.taking(p, seatmap.OpSale)
	c.Request.Reference = fmt.Sprint("psp-", s.numbers)
	s.expect(&c.Request, feature.BoxOffice, 8, oneOf[int64](s.dice, 4_500, 9_000))
	return s.begin("sale", p, c)
}

// begin sends the command that makes a purchase.
func (s *story) begin(kind string, p *purchase, c command.Command) bool {
	switch {
	case p.account != "":
		kind = "partner's " + kind
	case p.pass != waitroom.Pass{}:
		kind += " with a pass"
	}
	if !p.learn(s.send(kind, c)) {
		return false
	}

	s.keep(p)
	return true
}

// keep remembers a purchase. If the event has too many, it cancels the oldest, so that places stay free.
func (s *story) keep(p *purchase) {
	e := p.event
	e.purchases = append(e.purchases, p)
	if len(e.purchases) <= maxRemembered {
		return
	}

	oldest := e.purchases[0]
	e.purchases = slices.Delete(e.purchases, 0, 1)
	if oldest.state == seatmap.HoldConfirmed {
		s.send("cancel", toEvent(e.key, seatmap.Request{
			Op: seatmap.OpCancel, ID: oldest.id,
			BoxOffice: from(s.world, feature.BoxOffice, 100, &seatmap.BoxOfficeRequest{Override: true}),
		}))
	}
}

func (s *story) shop() { s.shopAt(s.anyEvent()) }

func (s *story) shopAt(e *event) {
	p := s.newPurchase(e)
	if oneOf(s.dice, s.hold, s.hold, s.hold, s.sell)(p) {
		s.workOn(p, s.between(1, 6))
	}
}

func (s *story) comeBack() { s.comeBackTo(s.anyEvent()) }

// comeBackTo works on an earlier purchase, whose pass may have ended.
func (s *story) comeBackTo(e *event) {
	if len(e.purchases) == 0 {
		return
	}

	p := oneOf(s.dice, e.purchases...)
	if s.chance(50) {
		p.pass = s.passFor(e, p.allotment, p.buyer)
	}
	s.workOn(p, s.between(1, 4))
}

// workOn sends some requests about a purchase. A few of them do not fit its state.
func (s *story) workOn(p *purchase, steps int) {
	for range steps {
		isOver := p.state != seatmap.HoldHeld && p.state != seatmap.HoldConfirmed
		if isOver && s.chance(75) {
			return
		}

		if p.isOrder() != s.chance(4) {
			draw(s.dice, s.level, orderSteps)(s, p)
		} else {
			draw(s.dice, s.level, holdSteps)(s, p)
		}
	}
}

func (s *story) read(p *purchase) {
	op := seatmap.OpGetHold
	if p.isOrder() {
		op = seatmap.OpGetOrder
	}
	p.learn(s.send("read", s.about(p, op)))
}

func (s *story) changeMetadata(p *purchase) {
	c := s.about(p, seatmap.OpHoldMetadata)
	if p.isOrder() {
		c.Request.Op = oneOf(s.dice, seatmap.OpOrderMetadata, seatmap.OpTicketMetadata)
	}
	if c.Request.Op == seatmap.OpTicketMetadata {
		_, c.Request.Tickets = s.somePlaces(p, 1)
	}
	c.Request.WithBoxOffice().Metadata = s.anyMetadata()
	s.send("change metadata", c)
}

// splitOff sends a split, to the same buyer or to another.
func (s *story) splitOff(of string, p *purchase, c command.Command) {
	part, kind := *p, "split "+of
	c.Request.WithBoxOffice().Into = s.newID()
	if s.chance(60) {
		part.buyer, kind = s.anyBuyer(), "transfer from "+of
		c.Request.Buyer = part.buyer
	}
	if part.learn(s.send(kind, c)) {
		s.keep(&part)
		s.read(p)
	}
}
