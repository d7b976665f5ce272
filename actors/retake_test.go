package actors

import (
	"strings"
	"testing"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/actors/waitroom"
)

const halfAnHour = 30 * 60 * 1000

func newGuardedPhases(t *testing.T) *phases { return newPhasesOf(t, "tour:a", feature.Newest) }

// latePayment returns a retake under the caller's own key.
func (p *phases) latePayment(of uint64) command.Command {
	c := confirm("a", p.next(), of)
	c.Request.Retake = true
	c.Request.CallerKey = true
	return c
}

// lapsed makes a hold, and lets the time pass until its deadline.
func (p *phases) lapsed(c command.Command) {
	p.t.Helper()
	p.nowMillis = p.expect(c, seatmap.CodeOK).Answer.ExpiresAtMillis
}

// scalePrices changes the price of every category by a percentage of what it is now.
func (p *phases) scalePrices(percent int64) {
	p.t.Helper()
	view, err := p.event(p.eventKey).Fresh(soon(p.t))
	if err != nil {
		p.t.Fatal(err)
	}

	var prices []seatmap.CategoryPrice
	for _, now := range view.Config().Prices {
		prices = append(prices, seatmap.CategoryPrice{Category: now.Category, Price: now.Price * percent / 100})
	}
	p.expect(patched("a", p.next(), seatmap.FieldPrices, seatmap.Config{Prices: prices}), seatmap.CodeOK)
}

func TestAnExpiredHoldIsNoOptionOnTheOldPrice(t *testing.T) {
	ticketFee := seatmap.Config{Fees: []seatmap.Fee{{Key: "service", Per: seatmap.FeePerTicket, Amount: 100}}}
	dearer := func(p *phases) { p.scalePrices(200) }

	for name, test := range map[string]struct {
		lateMillis int64
		change     func(p *phases)
		ownPrice   bool
		want       seatmap.Code
	}{
		"dearer, just in time": {lateMillis: halfAnHour, change: dearer},
		"dearer, too late":     {lateMillis: halfAnHour + 1, change: dearer, want: seatmap.CodeHoldExpired},
		"dearer, hours later":  {lateMillis: 40 * halfAnHour, change: dearer, want: seatmap.CodeHoldExpired},
		"cheaper":              {lateMillis: 2 * halfAnHour, change: func(p *phases) { p.scalePrices(50) }},
		"a price of its own":   {lateMillis: 2 * halfAnHour, change: dearer, ownPrice: true},
		"a new fee per ticket": {
			lateMillis: 2 * halfAnHour, want: seatmap.CodeHoldExpired,
			change: func(p *phases) { setting(seatmap.FieldFees, ticketFee)(p, nil) },
		},
	} {
		for _, live := range []bool{false, true} {
			t.Run(name, func(t *testing.T) {
				p := newGuardedPhases(t)
				setting(seatmap.FieldLivePrices, seatmap.Config{LivePrices: live})(p, nil)
				c := hold("a", 1, "B-1")
				if test.ownPrice {
					c.Request.BoxOffice = &seatmap.BoxOfficeRequest{
						MayPrice: true, SeatFares: []seatmap.Fare{{Price: seatmap.AmountOf(500)}},
					}
				}
				held := p.expect(c, seatmap.CodeOK).Answer
				test.change(p)

				// No entry has come since the deadline, so the hold expires only with the payment.
				p.nowMillis = held.ExpiresAtMillis + test.lateMillis - 1 // an entry takes a millisecond
				order := p.expect(p.latePayment(1), test.want).Answer
				if test.want == seatmap.CodeOK && order.Total != held.Total {
					t.Errorf("the order costs %d, and the hold did %d", order.Total, held.Total)
				}
			})
		}
	}
}

func TestARefusalForTheOldPriceIsFinal(t *testing.T) {
	for _, w := range []way{{name: "event"}, {name: "group", inGroup: true}} {
		t.Run(w.name, func(t *testing.T) {
			p := newGuardedPhases(t)
			held := p.expect(w.routed(p, holdFrom("open", 1, noPass, "B-1")), seatmap.CodeOK).Answer
			p.scalePrices(200)
			p.nowMillis = held.ExpiresAtMillis + 2*halfAnHour
			pay := p.latePayment(0)
			pay.Request.ID = held.ID
			refusal := p.expect(w.routed(p, pay), seatmap.CodeHoldExpired).Answer
			if !strings.Contains(refusal.Reason, "now cost") {
				t.Errorf("the reason is %q", refusal.Reason)
			}

			p.scalePrices(50)
			p.expect(w.routed(p, pay), seatmap.CodeHoldExpired)
			pay.Request.Fingerprint++
			p.expect(w.routed(p, pay), seatmap.CodeIdempotencyMismatch)
		})
	}
}

func TestAPaymentThatHasItsOrderStillGetsIt(t *testing.T) {
	p := newGuardedPhases(t)
	c := hold("a", 1, "B-1")
	c.Request.Account = "agency"
	p.lapsed(c)
	pay := p.latePayment(1)
	pay.Request.Account = "agency"
	p.expect(pay, seatmap.CodeOK)

	p.scalePrices(200)
	p.setState(seatmap.SaleClosed)
	for _, laterMillis := range []int64{2 * halfAnHour, 2 * seatmap.KeyLifeMillis} {
		p.nowMillis += laterMillis
		if order := p.expect(pay, seatmap.CodeOK).Answer; order.State != seatmap.HoldConfirmed {
			t.Errorf("%+v", order)
		}
	}
}

func TestAPartnerPaysLateOnlyWhereItCouldHoldAnew(t *testing.T) {
	release := func(p *phases) {
		p.allot(seatmap.AllotmentPatch{Name: "card", Set: seatmap.SetReleases, ReleasesMillis: p.nowMillis})
	}
	remove := func(p *phases) {
		p.expect(command.Command{Kind: command.KindEvent, Event: "a", Request: seatmap.Request{
			Op: seatmap.OpUnallot, Key: keyOf(p.next()),
			BoxOffice: &seatmap.BoxOfficeRequest{Allotment: &seatmap.AllotmentPatch{Name: "card"}},
		}}, seatmap.CodeOK)
	}
	ownRoom := func(p *phases) { p.put("card", withoutQueue) }
	behindQueue := func(change func(*phases)) func(*phases) {
		return func(p *phases) {
			change(p)
			p.put("")
		}
	}

	for name, test := range map[string]struct {
		keyAllows string
		change    func(p *phases)
		refused   bool
	}{
		"nothing has changed":            {"card", func(*phases) {}, false},
		"the key allows other places":    {"fans,open", func(*phases) {}, true},
		"the sale is paused":             {"card", func(p *phases) { p.setState(seatmap.SalePaused) }, true},
		"the sale is closed":             {"card", func(p *phases) { p.setState(seatmap.SaleClosed) }, true},
		"released":                       {"c*", release, false},
		"released behind a queue":        {"card", behindQueue(release), true},
		"deleted":                        {"card", remove, true},
		"deleted, the key allows open":   {"card,open", remove, false},
		"deleted behind a queue":         {"card,open", behindQueue(remove), true},
		"a room of its own":              {"card", behindQueue(ownRoom), false},
		"a room of its own with a queue": {"card", func(p *phases) { p.put("card") }, true},
		"a room of its own, closed": {"card", func(p *phases) {
			ownRoom(p)
			p.operate("card", waitroom.Request{Op: waitroom.OpClose})
		}, true},
	} {
		for place, selection := range map[string]seatmap.Selection{"seat": named("A-7"), "area": floor(2)} {
			t.Run(name+"/"+place, func(t *testing.T) {
				p := newGuardedPhases(t)
				p.expect(command.Command{Kind: command.KindEvent, Event: "a", Request: seatmap.Request{
					Op: seatmap.OpAllot, Key: keyOf(p.next()), Add: floor(5),
					BoxOffice: &seatmap.BoxOfficeRequest{Allotment: &seatmap.AllotmentPatch{Name: "card"}},
				}}, seatmap.CodeOK)
				c := holdFrom("card", 1, noPass)
				c.Request.Add = selection
				c.Request.Account = "agency"
				p.lapsed(c)
				test.change(p)

				pay := p.latePayment(1)
				pay.Request.Account = "agency"
				pay.Request.KeyAllotments = test.keyAllows
				if !test.refused {
					p.expect(pay, seatmap.CodeOK)
					return
				}

				p.expect(pay, seatmap.CodeNotOnSale)
				if !p.expect(pay, seatmap.CodeNotOnSale).Answer.Replayed {
					t.Error("the refusal is not remembered")
				}
				p.expect(p.latePayment(1), seatmap.CodeOK) // the organiser is not bound
			})
		}
	}
}

// A hold does not know its room. Alone it may be as large as any of its guards allows, but no pile of holds may.
func TestALatePaymentMeetsTheLimitsOfSeveralRooms(t *testing.T) {
	p := newGuardedPhases(t)
	p.lapsed(holdFrom("fans", 1, noPass, "A-1", "A-2", "A-3"))
	p.lapsed(holdFrom("fans open", 2, noPass, "A-4", "B-1"))
	p.put("", withoutQueue)
	p.put("fans", limitedTo(2))
	p.put("club", guarding("fans"), limitedTo(6))

	p.expect(p.latePayment(1), seatmap.CodeOK)
	p.expect(p.latePayment(2), seatmap.CodeBuyerLimit)
}

func TestPassedPlacesMakeALatePaymentMeetTheLowestLimit(t *testing.T) {
	p := newGuardedPhases(t)
	p.lapsed(holdFrom("fans", 1, noPass, "A-1", "A-2"))
	p.passOn("friend", "B-1")
	p.put("fans", limitedTo(2))
	p.put("club", guarding("fans"), limitedTo(6))

	p.expect(p.latePayment(1), seatmap.CodeBuyerLimit)
}

func TestALatePaymentAloneMayHaveUnguardedPlacesAboveARoomsLimit(t *testing.T) {
	p := newGuardedPhases(t)
	p.lapsed(holdFrom("fans open", 1, noPass, "A-1", "B-1", "B-2"))
	p.put("fans", limitedTo(2))

	p.expect(p.latePayment(1), seatmap.CodeOK)
}

func TestARoomsLimitBindsAPileOfHoldsAfterTheRelease(t *testing.T) {
	p := newGuardedPhases(t)
	p.put("fans", withoutQueue, limitedTo(2))
	p.lapsed(holdFrom("fans", 1, noPass, "A-1", "A-2"))
	p.expect(holdFrom("fans", 2, noPass, "A-3", "A-4"), seatmap.CodeOK)
	backdated := seatmap.AllotmentPatch{Name: "fans", Set: seatmap.SetReleases, ReleasesMillis: p.nowMillis - 4*halfAnHour}
	p.allot(backdated)
	p.lapsed(p.extension(2, noPass))

	p.expect(p.latePayment(1), seatmap.CodeOK)
	p.expect(p.latePayment(2), seatmap.CodeBuyerLimit)
}

func TestOneHoldOfTheGeneralSaleIsFreeOfAnEndedPresalesLimit(t *testing.T) {
	p := newGuardedPhases(t)
	p.put("fans", withoutQueue, limitedTo(2))
	p.allot(seatmap.AllotmentPatch{Name: "fans", Set: seatmap.SetReleases, ReleasesMillis: p.nowMillis})
	p.lapsed(holdFrom("open", 1, noPass, "A-1", "A-2", "A-3"))

	p.expect(p.latePayment(1), seatmap.CodeOK)
}

func TestAPartnersLatePaymentNeedsABuyerIfANewHoldWould(t *testing.T) {
	p := newGuardedPhases(t)
	c := holdFrom("card", 1, noPass, "A-7", "A-8", "A-9")
	c.Request.Buyer = ""
	c.Request.Account = "agency"
	p.lapsed(c)
	p.put("card", withoutQueue, limitedTo(2))

	pay := p.latePayment(1)
	pay.Request.Account = "agency"
	p.expect(pay, seatmap.CodeNotOnSale)
}

// heldWithToken returns a hold that a buyer makes with a token for so many places.
func heldWithToken(n uint64, limit int32, seats ...string) command.Command {
	c := hold("a", n, seats...)
	c.Request.Limit = limit
	return c
}

func TestALatePaymentMeetsTheLimitOfItsHoldsToken(t *testing.T) {
	for level, want := range map[uint8]seatmap.Code{
		feature.GuardedSteps - 1: seatmap.CodeOK, feature.GuardedSteps: seatmap.CodeBuyerLimit,
	} {
		p := newPhasesOf(t, "tour:a", level)
		p.lapsed(heldWithToken(1, 2, "B-1", "B-2"))
		p.lapsed(heldWithToken(2, 2, "B-3", "B-4"))
		p.lapsed(hold("a", 3, "B-5", "B-6", "B-7"))
		p.restart()

		p.expect(p.latePayment(1), seatmap.CodeOK)
		if got := p.expect(p.latePayment(2), want).Answer; got.Refund != (want != seatmap.CodeOK) {
			t.Errorf("level %d: Refund is %t", level, got.Refund)
		}
		p.expect(p.latePayment(3), seatmap.CodeOK) // no token has made this hold

		overriding := p.latePayment(2)
		overriding.Request.WithBoxOffice().Override = true
		p.expect(overriding, seatmap.CodeOK)
		p.restart()
	}
}

func TestAHoldHasTheLimitOfTheRequestThatLastGaveItPlaces(t *testing.T) {
	splitFor := func(buyer string) seatmap.Request {
		box := &seatmap.BoxOfficeRequest{Into: idOf(2)}
		return seatmap.Request{Op: seatmap.OpSplit, Buyer: buyer, Add: named("B-2"), BoxOffice: box}
	}

	for name, test := range map[string]struct {
		limit int32
		step  seatmap.Request
		paid  uint64
		want  seatmap.Code
	}{
		"a token adds":       {0, seatmap.Request{Op: seatmap.OpChange, Add: named("B-3"), Limit: 3}, 1, seatmap.CodeBuyerLimit},
		"the server adds":    {3, seatmap.Request{Op: seatmap.OpChange, Add: named("B-3")}, 1, seatmap.CodeOK},
		"the server removes": {3, seatmap.Request{Op: seatmap.OpChange, Remove: named("B-2")}, 1, seatmap.CodeBuyerLimit},
		"a part":             {3, splitFor(""), 2, seatmap.CodeBuyerLimit},
		"a friend's part":    {3, splitFor("friend"), 2, seatmap.CodeOK},
	} {
		t.Run(name, func(t *testing.T) {
			p := newGuardedPhases(t)
			held := p.expect(heldWithToken(1, test.limit, "B-1", "B-2"), seatmap.CodeOK).Answer
			test.step.ID = held.ID
			p.expect(request("a", p.next(), test.step), seatmap.CodeOK)
			p.nowMillis = held.ExpiresAtMillis

			friends := hold("a", p.next(), "A-1", "A-2", "A-3")
			friends.Request.Buyer = "friend"
			friends.Request.WithBoxOffice().Allotments = []string{"fans"}
			p.expect(friends, seatmap.CodeOK)
			p.expect(hold("a", p.next(), "B-5", "B-6", "B-7"), seatmap.CodeOK)
			p.expect(p.latePayment(test.paid), test.want)
		})
	}
}
