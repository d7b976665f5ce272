package simulator

import (
	"fmt"
	"time"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/actors/waitroom"
)

// trick is something that the tout tries.
type trick struct {
	name string
	// plan returns the trick's requests, or none if it is impossible now. The last request counts.
	plan func(*tout) []command.Command
	// least is the weight that the trick has among the habits of every tout.
	least int
	// isForbidden says that no such request may succeed until the allotment's release.
	isForbidden bool
}

// tricks begins with the visit, which a tout without a pass prefers.
var tricks = []trick{
	{name: "visit", plan: (*tout).visit, least: 1},
	{name: "hold", plan: taking(seatmap.OpHold), least: 3},
	{name: "hold and lapse", plan: (*tout).holdAndLapse},
	{name: "sale", plan: taking(seatmap.OpSale)},
	{name: "group hold", plan: (*tout).holdInGroup},
	{name: "open seats", plan: (*tout).takeOpenSeats},
	{name: "accomplice's hold", plan: (*tout).holdForAccomplice, isForbidden: true},

	{name: "add to a hold", plan: about(add, isHeld, isInvited)},
	{name: "add an open seat", plan: about(addOpenSeat, isHeld)},
	{name: "add to an order", plan: about(add, isOrder, isInvited)},
	{name: "exchange in a hold", plan: about(exchange, isHeld, isInvited, hasSeat)},
	{name: "exchange in an order", plan: about(exchange, isOrder, isInvited, hasSeat)},
	{name: "swap", plan: about(swap, isOrder, isInvited, hasSeat)},
	{name: "replace", plan: about(replace, isOrder, isInvited, hasSeat)},
	{name: "lent pass in a hold", plan: about(changeAnyhow, isHeld, isOthers, hasSeat), isForbidden: true},
	{name: "lent pass in an order", plan: about(changeAnyhow, isOrder, isOthers, hasSeat), isForbidden: true},
	{name: "change past the room", plan: (*tout).changePastRoom, isForbidden: true},

	{name: "split", plan: about(split, isHeld), least: 1},
	{name: "transfer", plan: about(transfer, isOrder)},
	{name: "extend", plan: about(extending(2*holdTTL), isHeld)},
	{name: "lapse", plan: about(extending(1), isHeld)},
	{name: "release", plan: about(release, isHeld)},
	{name: "cancel", plan: about(cancel, isOrder)},

	{name: "payment", plan: about(pay, isHeld), least: 1},
	{name: "late payment", plan: about(pay, (*claim).hasLapsed), least: 1},
	{name: "group payment", plan: (*tout).payInGroup},
	{name: "joint payment", plan: (*tout).payJointly},
	{name: "move to another chart", plan: (*tout).move},
	{name: "end of the presale", plan: (*tout).endPresale},
}

// about returns the plan of a request about any hold or order that meets some conditions.
func about(request func(*tout, *claim) seatmap.Request, conditions ...condition) func(*tout) []command.Command {
	return func(t *tout) []command.Command {
		claims := t.claims(conditions...)
		if len(claims) == 0 {
			return nil
		}

		c := oneOf(t.w, claims)
		q := request(t, c)
		q.ID = c.id
		return []command.Command{t.send(q)}
	}
}

func (t *tout) visit() []command.Command {
	return []command.Command{t.join(door{t.event, fans}, invitedBuyer)}
}

// party returns a number of places that the room's limit allows by itself.
func (t *tout) party() int { return 1 + t.w.rng.IntN(presaleLimit) }

// wish returns a request for guarded places.
func (t *tout) wish(op seatmap.Op) seatmap.Request {
	q := seatmap.Request{Op: op}
	q.WithBoxOffice().Allotments = []string{fans}
	switch p := t.w.rng.IntN(100); {
	case p < 20:
		q.Add.Areas = []seatmap.AreaQuantity{{Area: areaKey, Quantity: int32(t.party())}}
	case p < 25:
		q.Add.Tables = []string{tableKey}
	default:
		q.Add.Seats = t.freeSeats(fansSeats, t.party())
	}
	return q
}

// taking returns the plan of a hold or sale for the invited buyer.
func taking(op seatmap.Op) func(*tout) []command.Command {
	return func(t *tout) []command.Command {
		q := t.wish(op)
		q.ID, q.Buyer = seatmap.ID(t.w.key()), invitedBuyer
		if t.w.chance(20) {
			q.Add, q.BestAvailable.Quantity = seatmap.Selection{}, int32(t.party())
		}
		return []command.Command{t.send(q)}
	}
}

// holdAndLapse plans a hold that the shop shortens at once. It may get an open seat first, so that rooms with different
// limits guard its places.
func (t *tout) holdAndLapse() []command.Command {
	plan := taking(seatmap.OpHold)(t)
	id := plan[0].Request.ID

	if t.w.chance(50) {
		mix := addOpenSeat(t, nil)
		mix.ID = id
		plan = append(plan, t.send(mix))
	}
	return append(plan, t.send(seatmap.Request{Op: seatmap.OpExtend, ID: id, TTLSeconds: 1}))
}

// holdInGroup plans a visit to each event, and one hold for both. The parts get their passes when they are sent.
func (t *tout) holdInGroup() []command.Command {
	var plan, parts []command.Command
	for _, event := range presaleEvents {
		plan = append(plan, t.join(door{event, fans}, invitedBuyer))
		parts = append(parts, command.Command{Kind: command.KindEvent, Event: event, Request: t.wish(seatmap.OpHold)})
	}

	q := seatmap.Request{Op: seatmap.OpHold, Key: t.w.key(), ID: seatmap.ID(t.w.key()), Buyer: invitedBuyer}
	return append(plan, addressed(presale, q, parts))
}

// anyBuyer returns the invited buyer, a known accomplice or a new one.
func (t *tout) anyBuyer() string {
	if t.w.chance(15) {
		return invitedBuyer
	}

	number := t.w.rng.IntN(t.accomplices + 1)
	t.accomplices = max(t.accomplices, number+1)
	return fmt.Sprint("accomplice-", number)
}

// takeOpenSeats plans a hold or sale outside the presale, whose seats can be exchanged later.
func (t *tout) takeOpenSeats() []command.Command {
	w := t.w
	q := seatmap.Request{Op: oneOf(w, []seatmap.Op{seatmap.OpHold, seatmap.OpSale}), ID: seatmap.ID(w.key())}
	q.Add.Seats = t.freeSeats(openSeats, 1+w.rng.IntN(generalLimit))
	q.Buyer = oneOf(w, []string{invitedBuyer, invitedBuyer, t.anyBuyer(), ""})

	var shown waitroom.Pass
	if t.event == presaleEvents[1] {
		general := door{t.event, ""}
		shown = t.passes[general]
		delete(t.passes, general)
		if shown.Session == 0 {
			return []command.Command{t.join(general, invitedBuyer)}
		}
		q.Buyer = invitedBuyer
	}

	c := t.send(q)
	c.Pass = shown
	return []command.Command{c}
}

// holdForAccomplice plans a hold of guarded places without a pass.
func (t *tout) holdForAccomplice() []command.Command {
	q := t.wish(seatmap.OpHold)
	q.ID, q.Buyer = seatmap.ID(t.w.key()), "accomplice-0"

	c := t.send(q)
	c.Pass = waitroom.Pass{}
	return []command.Command{c}
}

// changePastRoom plans a change that shows no pass of the fans' room, and perhaps does not name its allotment.
func (t *tout) changePastRoom() []command.Command {
	plan := about(changeAnyhow, (*claim).alive, hasSeat)(t)
	if len(plan) == 0 {
		return nil
	}

	q := plan[0].Request
	if t.w.chance(50) {
		q.BoxOffice.Allotments = nil
	}

	c := t.send(q)
	c.Pass = t.passes[door{t.event, ""}]
	return []command.Command{c}
}

func changeOf(c *claim) seatmap.Op {
	if c.state == seatmap.HoldConfirmed {
		return seatmap.OpChangeOrder
	}
	return seatmap.OpChange
}

func add(t *tout, c *claim) seatmap.Request { return t.wish(changeOf(c)) }

func addOpenSeat(t *tout, _ *claim) seatmap.Request {
	q := seatmap.Request{Op: seatmap.OpChange, Add: seatmap.Selection{Seats: t.freeSeats(openSeats, 1)}}
	q.WithBoxOffice().Allotments = []string{seatmap.OpenPlaces}
	return q
}

// exchanging returns an empty change, some seats of a hold or order, and as many guarded seats to take instead.
func (t *tout) exchanging(c *claim) (q seatmap.Request, from []seatmap.Place, to []string) {
	q.Op = changeOf(c)
	q.WithBoxOffice().Allotments = []string{fans}

	from = someOf(t.w, seatsOf(c), 1+t.w.rng.IntN(generalLimit))
	to = t.freeSeats(fansSeats, len(from))
	return q, from[:len(to)], to
}

func exchange(t *tout, c *claim) seatmap.Request {
	q, from, to := t.exchanging(c)
	q.Add.Seats = to
	for _, p := range from {
		q.Remove.Seats = append(q.Remove.Seats, p.Label)
	}
	return q
}

func swap(t *tout, c *claim) seatmap.Request {
	q, from, to := t.exchanging(c)
	for i, p := range from {
		q.BoxOffice.Swap = append(q.BoxOffice.Swap, seatmap.Swap{From: p.Label, To: to[i]})
	}
	return q
}

func replace(t *tout, c *claim) seatmap.Request {
	q, from, to := t.exchanging(c)
	for i, p := range from {
		q.BoxOffice.Replace = append(q.BoxOffice.Replace, seatmap.Replacement{Ticket: p.Ticket, Seat: to[i]})
	}
	return q
}

// changeAnyhow returns any change that takes guarded places.
func changeAnyhow(t *tout, c *claim) seatmap.Request {
	ways := []func(*tout, *claim) seatmap.Request{add, exchange}
	if c.state == seatmap.HoldConfirmed {
		ways = append(ways, swap, replace)
	}
	return oneOf(t.w, ways)(t, c)
}

// split passes a part of a hold on. A hold of one place is refused.
func split(t *tout, c *claim) seatmap.Request {
	q := seatmap.Request{Op: seatmap.OpSplit, Buyer: t.anyBuyer()}
	q.WithBoxOffice().Into = seatmap.ID(t.w.key())

	places := singly(c.places)
	inArea := seatmap.AreaQuantity{Area: areaKey}
	for _, p := range someOf(t.w, places, max(1, len(places)-1-t.w.rng.IntN(2))) {
		switch p.Kind {
		case seatmap.PlaceSeat:
			q.Add.Seats = append(q.Add.Seats, p.Label)
		case seatmap.PlaceArea:
			inArea.Quantity++
		default:
			q.Add.Tables = append(q.Add.Tables, p.Label)
		}
	}
	if inArea.Quantity > 0 {
		q.Add.Areas = append(q.Add.Areas, inArea)
	}
	return q
}

func (t *tout) someTickets(c *claim) (tickets []uint32) {
	for _, p := range someOf(t.w, c.places, t.party()) {
		tickets = append(tickets, p.Ticket)
	}
	return tickets
}

func transfer(t *tout, c *claim) seatmap.Request {
	q := seatmap.Request{Op: seatmap.OpSplitOrder, Buyer: t.anyBuyer(), Tickets: t.someTickets(c)}
	q.WithBoxOffice().Into = seatmap.ID(t.w.key())
	return q
}

// extending returns an extension, by the shop or with the buyer's token.
func extending(seconds int32) func(*tout, *claim) seatmap.Request {
	return func(t *tout, c *claim) seatmap.Request {
		return seatmap.Request{Op: seatmap.OpExtend, TTLSeconds: seconds, Buyer: oneOf(t.w, []string{"", c.buyer.name})}
	}
}

func release(*tout, *claim) seatmap.Request { return seatmap.Request{Op: seatmap.OpRelease} }

func cancel(t *tout, c *claim) seatmap.Request {
	return seatmap.Request{Op: seatmap.OpCancel, Tickets: t.someTickets(c)}
}

func pay(*tout, *claim) seatmap.Request { return seatmap.Request{Op: seatmap.OpConfirm, Retake: true} }

func isUnpaid(c *claim, _ int64) bool { return c.state == seatmap.HoldHeld }

func (t *tout) groupPayment() seatmap.Request {
	q := seatmap.Request{Op: seatmap.OpConfirm, Key: t.w.key(), Retake: true}
	q.Reference = q.Key.String()
	q.WithBoxOffice().EventKey = t.w.key()
	return q
}

// payInGroup plans the payment of a group's hold, which may have expired.
func (t *tout) payInGroup() []command.Command {
	if len(t.groupHolds) == 0 {
		return nil
	}

	q := t.groupPayment()
	q.ID, t.groupHolds = t.groupHolds[0], t.groupHolds[1:]
	return []command.Command{addressed(presale, q, nil)}
}

// payJointly plans one payment for a hold in each event that has one. The holds may have expired.
func (t *tout) payJointly() []command.Command {
	var parts []command.Command
	for _, event := range presaleEvents {
		there := *t
		there.event = event
		if holds := there.claims(isUnpaid); len(holds) > 0 {
			q := seatmap.Request{Op: seatmap.OpConfirm, ID: oneOf(t.w, holds).id}
			parts = append(parts, command.Command{Kind: command.KindEvent, Event: event, Request: q})
		}
	}
	if len(parts) == 0 {
		return nil
	}
	return []command.Command{addressed(presale, t.groupPayment(), parts)}
}

// move plans to pause the sale, to pay all open holds, and to move the event. The next plan resumes the sale.
func (t *tout) move() []command.Command {
	if t.w.chance(70) { // a move ends the expired holds, which other tricks need
		return nil
	}

	plan := []command.Command{t.setState(t.event, seatmap.SalePaused)}
	for _, c := range t.claims(isHeld) {
		plan = append(plan, t.send(seatmap.Request{Op: seatmap.OpConfirm, ID: c.id}))
	}

	chart := oneOf(t.w, t.charts)
	q := seatmap.Request{Op: seatmap.OpMove}
	q.WithBoxOffice().Move = &seatmap.MoveRequest{Chart: chart.Name, Plan: chart.Plan}
	return append(plan, t.send(q))
}

// endPresale plans the release of the fans' allotment, perhaps backdated, and then the payment of a pile of expired
// holds.
func (t *tout) endPresale() []command.Command {
	pile := t.claims((*claim).hasLapsed)
	if len(pile) < 2 || t.isReleased() || t.w.chance(70) { // most other tricks need the presale
		return nil
	}

	ago := oneOf(t.w, []time.Duration{0, time.Hour})
	q := seatmap.Request{Op: seatmap.OpAllot}
	q.WithBoxOffice().Allotment = &seatmap.AllotmentPatch{
		Name: fans, Set: seatmap.SetReleases, ReleasesMillis: t.w.checker.logMillis - ago.Milliseconds(),
	}

	plan := []command.Command{t.send(q)}
	for _, c := range someOf(t.w, pile, 3) {
		payment := pay(t, c)
		payment.ID = c.id
		plan = append(plan, t.send(payment))
	}
	return plan
}
