package actors

import (
	"testing"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/actors/waitroom"
)

// split returns the command that passes seats of a hold to a buyer, as the hold into.
func (p *phases) split(of, into uint64, buyer string, seats ...string) command.Command {
	return command.Command{Kind: command.KindEvent, Event: "a", Request: seatmap.Request{
		Op: seatmap.OpSplit, Key: keyOf(p.next()), ID: idOf(of), Buyer: buyer, Add: named(seats...),
		BoxOffice: &seatmap.BoxOfficeRequest{Into: idOf(into)},
	}}
}

func TestPassedPlacesCountForGood(t *testing.T) {
	for name, pass := range map[string]func(p *phases){
		"the giver's hold is forgotten": func(p *phases) {
			p.nowMillis += 2 * seatmap.KeyLifeMillis
			p.expect(expire("a"), seatmap.CodeOK)
		},
		"the event moves": func(p *phases) {
			chart := hall(p.t, 24)
			chart.Name = "larger"
			p.expect(putChart(chart), seatmap.CodeOK)
			p.setState(seatmap.SalePaused)
			p.expect(moveTo("a", p.next(), chart), seatmap.CodeOK)
			p.setState(seatmap.SaleOn)
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := newGuardedPhases(t)
			p.expect(holdFrom("fans", 1, noPass, "A-1", "A-2", "A-3"), seatmap.CodeOK)
			p.expect(p.split(1, 2, "friend", "A-2", "A-3"), seatmap.CodeOK)
			p.expect(confirm("a", p.next(), 2), seatmap.CodeOK)
			p.expect(release("a", p.next(), 1), seatmap.CodeOK)

			pass(p)

			p.put("fans", limitedTo(3))
			visit := p.visit("fans")
			p.expect(holdFrom("fans", 3, visit, "A-4", "A-5"), seatmap.CodeBuyerLimit)
			p.expect(holdFrom("fans", 4, visit, "A-4"), seatmap.CodeOK)
		})
	}
}

func TestPassedPlacesDoNotCountTowardsTheEventsLimit(t *testing.T) {
	p := newGuardedPhases(t)
	setting(seatmap.FieldPlacesPerBuyer, seatmap.Config{PlacesPerBuyer: 2})(p, nil)
	p.passOn("friend", "B-1", "B-2")
	p.expect(hold("a", 1, "B-3", "B-4"), seatmap.CodeOK)
}

func TestASplitForTheSameBuyerPassesNothingOn(t *testing.T) {
	p := newGuardedPhases(t)
	p.put("fans", limitedTo(3))
	visit := p.visit("fans")
	p.expect(holdFrom("fans", 1, visit, "A-1", "A-2"), seatmap.CodeOK)
	p.expect(p.split(1, 2, "b-81", "A-2"), seatmap.CodeOK)
	p.expect(holdFrom("fans", 3, visit, "A-3"), seatmap.CodeOK)
}

func TestASplitDuringAPauseEndsTheStay(t *testing.T) {
	p := newGuardedPhases(t)
	p.put("fans")
	visit := p.visit("fans")
	p.expect(holdFrom("fans", 1, visit, "A-1", "A-2"), seatmap.CodeOK)
	p.setState(seatmap.SalePaused)
	p.nowMillis += 10_000
	p.expect(p.split(1, 2, "friend", "A-2"), seatmap.CodeOK)
	p.nowMillis += 10_000
	p.setState(seatmap.SaleOn)

	p.stopped(holdFrom("fans", 3, visit, "A-3"), waitroom.CodePassEnded, "fans")
	p.expect(p.extension(1, visit), seatmap.CodeOK)
}

// A partner's buyer may be another person than the visitor of the same name.
func TestAPartnersSplitEndsNoStayByName(t *testing.T) {
	p := newGuardedPhases(t)
	c := holdFrom("fans", 1, noPass, "A-1", "A-2")
	c.Request.Account = "agency"
	p.expect(c, seatmap.CodeOK)
	p.put("fans", limitedTo(1))
	visit := p.visit("fans")

	p.expect(p.split(1, 2, "friend", "A-2"), seatmap.CodeOK)
	p.expect(holdFrom("fans", 3, visit, "A-3"), seatmap.CodeOK)
}

func TestATypeCanBeChangedAfterTheStay(t *testing.T) {
	p := newGuardedPhases(t)
	types := []seatmap.TicketType{{Key: "adult"}, {Key: "child", Price: seatmap.AmountOf(100)}}
	setting(seatmap.FieldTicketTypes, seatmap.Config{TicketTypes: types})(p, nil)
	p.put("", shortStay)
	visit := p.visit("")
	c := holdFrom("open", 1, visit, "B-1")
	c.Request.Add.Areas = floor(1).Areas
	p.expect(c, seatmap.CodeOK)
	p.nowMillis += 61_000

	child := []seatmap.Fare{{Type: "child"}}
	change := func(seat string, standing int32) command.Command {
		return command.Command{Kind: command.KindEvent, Event: "a", Pass: visit, Request: seatmap.Request{
			Op: seatmap.OpChange, Key: keyOf(p.next()), ID: idOf(1), Remove: floor(1),
			Add:       seatmap.Selection{Seats: []string{seat}, Areas: floor(standing).Areas},
			BoxOffice: &seatmap.BoxOfficeRequest{SeatFares: child, AreaFares: child, RemovedTypes: []string{"adult"}},
		}}
	}
	p.stopped(change("B-2", 1), waitroom.CodePassEnded)
	p.stopped(change("B-1", 2), waitroom.CodePassEnded)
	if changed := p.expect(change("B-1", 1), seatmap.CodeOK).Answer; changed.Total != 200 {
		t.Errorf("%+v", changed)
	}
}

// addition returns the command that adds a seat of an allotment to a hold.
func (p *phases) addition(to uint64, allotment string, with waitroom.Pass, seat string) command.Command {
	c := holdFrom(allotment, p.next(), with, seat)
	c.Request.Op = seatmap.OpChange
	c.Request.ID = idOf(to)
	c.Request.Buyer = ""
	return c
}

func TestAHoldWithPlacesOfTwoRoomsEndsBothVisits(t *testing.T) {
	for name, end := range map[string]func(p *phases) command.Command{
		"order": func(p *phases) command.Command { return confirm("a", p.next(), 1) },
		"split": func(p *phases) command.Command { return p.split(1, 2, "friend", "A-2") },
	} {
		t.Run(name, func(t *testing.T) {
			p := newGuardedPhases(t)
			p.put("")
			p.put("fans")
			public, fan := p.visit(""), p.visit("fans")
			p.expect(holdFrom("fans", 1, fan, "A-1", "A-2"), seatmap.CodeOK)
			p.expect(p.addition(1, "open", public, "B-1"), seatmap.CodeOK)

			p.expect(end(p), seatmap.CodeOK)
			p.stopped(holdFrom("fans", 3, fan, "A-3"), waitroom.CodePassEnded, "fans")
			p.stopped(holdFrom("open", 4, public, "B-2"), waitroom.CodePassEnded)
		})
	}
}

func TestAFriendsHoldChangesItsTypeWithTheGiversPass(t *testing.T) {
	p := newGuardedPhases(t)
	types := []seatmap.TicketType{{Key: "adult"}, {Key: "child", Price: seatmap.AmountOf(100)}}
	setting(seatmap.FieldTicketTypes, seatmap.Config{TicketTypes: types})(p, nil)
	p.put("fans")
	visit := p.visit("fans")
	p.expect(holdFrom("fans", 1, visit, "A-1", "A-2"), seatmap.CodeOK)
	p.expect(p.split(1, 2, "friend", "A-2"), seatmap.CodeOK)

	toChild := p.addition(2, "fans", visit, "A-2")
	toChild.Request.BoxOffice.SeatFares = []seatmap.Fare{{Type: "child"}}
	p.expect(toChild, seatmap.CodeOK)
	p.stopped(p.addition(2, "fans", visit, "A-3"), waitroom.CodePassBorrowed, "fans")
}

func TestAHoldWithoutABuyerCannotExchangeIntoARoomWithALimit(t *testing.T) {
	p := newGuardedPhases(t)
	c := hold("a", 1, "B-1")
	c.Request.Buyer = ""
	p.expect(c, seatmap.CodeOK)
	p.put("fans", withoutQueue, limitedTo(2))

	exchange := p.addition(1, "fans", noPass, "A-1")
	exchange.Request.Remove = named("B-1")
	if refusal := p.expect(exchange, seatmap.CodeInvalid).Answer; refusal.Field != "buyer" {
		t.Errorf("%+v", refusal)
	}
}

// A node of 1.0.0 cannot read these fields, so no node may send them during an upgrade.
func TestTheFieldsOfTheGuardsNeedTheirLevel(t *testing.T) {
	anyBuyer := withPass(hold("a", 1, "A-1"), waitroom.Pass{Session: 1, AnyBuyer: true})
	late := confirm("a", 2, 1)
	late.Request.KeyAllotments = "agency"

	for _, c := range []command.Command{anyBuyer, late} {
		if c.Level() != feature.GuardedSteps {
			t.Errorf("%v needs level %d", c.Request.Op, c.Level())
		}
	}
}

// The stay then ends before the visitor has entered, which a snapshot must be able to store.
func TestASplitEndsAStayThatBeganDuringThePause(t *testing.T) {
	p := newGuardedPhases(t)
	p.put("fans")
	first := p.visit("fans")
	p.expect(holdFrom("fans", 1, first, "A-1", "A-2"), seatmap.CodeOK)
	p.operate("fans", waitroom.Request{Op: waitroom.OpLeave, Number: first.Number})

	visitor := waitroom.Visitor{Buyer: first.Buyer}
	visitor.Number = p.operate("fans", waitroom.Request{Op: waitroom.OpJoin, Count: 1}).First
	p.operate("fans", waitroom.Request{Op: waitroom.OpPresent, Visitors: []waitroom.Visitor{visitor}})
	p.setState(seatmap.SalePaused)
	p.nowMillis += 5_000
	in := p.operate("fans", waitroom.Request{Op: waitroom.OpEnter, Number: visitor.Number, Buyer: visitor.Buyer})
	p.expect(p.split(1, 2, "friend", "A-2"), seatmap.CodeOK)

	p.nowMillis += 5_000
	p.setState(seatmap.SaleOn)
	second := waitroom.Pass{Lane: first.Lane, Number: in.Number, Session: in.Session, Buyer: first.Buyer}
	p.stopped(holdFrom("fans", 3, second, "A-3"), waitroom.CodePassEnded, "fans")
}
