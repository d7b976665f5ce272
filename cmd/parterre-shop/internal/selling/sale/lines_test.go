package sale_test

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/reports"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// Two dates, each with a fee of 3.50 per order.
const (
	seagull = "seagull" // 60.00
	tempest = "tempest" // 75.00
)

func (w *world) putDates(t *testing.T) {
	t.Helper()
	for event, price := range map[string]int64{seagull: 6000, tempest: 7500} {
		w.putEvent(t, event, price)
		_, err := w.shop(t, http.DefaultTransport).Core.PatchEvent(t.Context(), event, orderFee)
		must(t, err)
	}
}

func bestOf(event string, quantity int) *sale.Line {
	l := &sale.Line{ID: fmt.Sprint(event, quantity), Event: event}
	l.BestAvailable = &client.BestAvailable{Quantity: quantity}
	return l
}

func withLines(id string, lines ...*sale.Line) *sale.Purchase {
	return &sale.Purchase{ID: id, Language: "en", Lines: lines}
}

// fromMap returns the change for seats that a seat map holds under a name of its own.
func (w *world) fromMap(t *testing.T, name, event string, quantity int) *sale.Change {
	t.Helper()
	request := client.HoldRequest{Buyer: name, BestAvailable: &client.BestAvailable{Quantity: quantity}}
	h, err := w.shop(t, http.DefaultTransport).Core.Hold(t.Context(), event, request)
	must(t, err)
	return &sale.Change{Name: name, Add: []*sale.Line{{ID: h.Hold, Event: event, Hold: h.Hold}}}
}

func beginsWith(lines ...*sale.Line) func(context.Context, *sale.Sale, *sale.Purchase, string) error {
	return func(ctx context.Context, s *sale.Sale, _ *sale.Purchase, id string) error {
		p := withLines(id, append([]*sale.Line{}, lines...)...)
		if strings.Contains(id, "code") {
			name := rand.Text()
			code := &codes.Code{Kind: codes.Plain, Name: name, Batch: name, Percent: 20_00}
			if err := (codes.List{Store: s.Store}).Make(code); err != nil {
				return err
			}
			p.Code = codes.IDOf(s.Store.Keys, name)
		}
		return s.Start(ctx, p)
	}
}

func addsTempest(l *life, p *sale.Purchase) *sale.Change {
	if len(p.Lines) > 1 {
		return nil
	}
	return l.fromMap(l.t, l.id+"-map", tempest, 2)
}

func init() {
	one, both := beginsWith(bestOf(seagull, 1)), beginsWith(bestOf(seagull, 1), bestOf(tempest, 2))
	maps.Copy(stories, map[string]story{
		"buys-two-dates":             {card: fakestripe.Good, begin: one, edits: addsTempest, keeps: 21350},
		"buys-two-dates-with-a-code": {card: fakestripe.Good, begin: one, edits: addsTempest, keeps: 17150},
		"returns-the-date-with-the-fee": {
			card: fakestripe.Good, begin: both, after: returnFirst, keeps: 15000,
		},
		"removes-a-date": {card: fakestripe.Good, begin: both, keeps: 15350, edits: func(_ *life, p *sale.Purchase) *sale.Change {
			if len(p.Lines) == 1 {
				return nil
			}
			return &sale.Change{Remove: []string{p.Lines[0].ID}}
		}},
		"adds-too-many": {card: fakestripe.Good, begin: one, keeps: 6350, edits: func(_ *life, p *sale.Purchase) *sale.Change {
			if len(p.Refused) > 0 {
				return nil
			}
			return &sale.Change{Add: []*sale.Line{bestOf(tempest, 900)}}
		}},
		"loses-the-second-date": {card: fakestripe.Good, begin: both, fails: true, meanwhile: releaseLast},
		"loses-it-and-has-paid": {card: fakestripe.AtOnce, begin: both, fails: true, days: 2, meanwhile: releaseLast},
	})
}

func releaseLast(l *life) {
	last := l.find(l.t, l.id).Lines[1]
	must(l.t, l.shop(l.t, http.DefaultTransport).Core.Release(l.t.Context(), last.Event, last.Hold))
}

// edit makes the story's next change of a cart, and reports whether there was one.
func (l *life) edit(p *sale.Purchase) bool {
	if p.Step != sale.Cart || p.Busy || l.story.edits == nil {
		return false
	}
	c := l.story.edits(l, p)
	if c != nil {
		l.act(func(s *sale.Sale) error { return s.ChangeCart(l.t.Context(), l.id, *c) })
	}
	return c != nil
}

// cartOf begins a purchase with some lines.
func (w *world) cartOf(t *testing.T, id string, change func(*sale.Purchase), lines ...*sale.Line) *counter {
	t.Helper()
	c, p := &counter{w, w.shop(t, http.DefaultTransport), t, id}, withLines(id, lines...)
	if change != nil {
		change(p)
	}
	c.must(c.Start(t.Context(), p))
	return c
}

func (c *counter) adds(lines ...*sale.Line) *sale.Purchase {
	c.t.Helper()
	c.must(c.ChangeCart(c.t.Context(), c.id, sale.Change{Add: lines}))
	return c.now()
}

// hasRefused checks that a cart has lost one line for a reason, and costs a sum.
func (c *counter) hasRefused(event, why string, amount int64) {
	c.t.Helper()
	p := c.now()
	if p.Step != sale.Cart || len(p.Refused) != 1 || p.Refused[0].Event != event || p.Refused[0].Reason != why ||
		p.Amount != amount {
		c.t.Errorf("%s: %s for %d, without %+v", c.id, p.Step, p.Amount, p.Refused)
	}
}

func TestACartHasOneDeadline(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	w.putDates(t)
	// begunAgo returns a cart that began some time ago, and whose hold has three minutes left.
	begunAgo := func(id string, ago time.Duration) (c *counter, held *client.Hold) {
		c = w.cartOf(t, id, nil, bestOf(seagull, 1))
		held, err := c.Core.ExtendOverriding(ctx, seagull, c.now().Hold, 180)
		c.must(err)
		c.exec(`created = created - $2, pay_until = $3`, ago.Milliseconds(), held.ExpiresAt.UnixMilli())
		return c, held
	}
	holdOf := func(c *counter, l *sale.Line) *client.Hold {
		h, err := c.Core.GetHold(ctx, l.Event, l.Hold)
		c.must(err)
		return h
	}

	c, before := begunAgo("both", 5*time.Minute)
	p := c.adds(bestOf(tempest, 1))
	first, second := holdOf(c, p.Lines[0]), holdOf(c, p.Lines[1])
	if p.PayUntil != second.ExpiresAt.UnixMilli() || first.ExpiresAt.Before(*second.ExpiresAt) ||
		first.ExtensionsLeft != before.ExtensionsLeft {
		t.Errorf("the cart ends at %d, and its holds are %+v and %+v", p.PayUntil, first, second)
	}

	c, before = begunAgo("old", 25*time.Minute)
	p = c.adds(bestOf(tempest, 1))
	if until := holdOf(c, p.Lines[0]).ExpiresAt.UnixMilli(); until != p.PayUntil ||
		until <= before.ExpiresAt.UnixMilli() || until > p.Created+(30*time.Minute).Milliseconds() {
		t.Errorf("a cart of %d is held until %d, and ends at %d", p.Created, until, p.PayUntil)
	}

	c, before = begunAgo("room", 5*time.Minute) // its form has not named a pass
	_, err := c.Core.PutRoom(ctx, seagull, client.RoomSettings{Mode: "fifo"})
	c.must(err)
	if p = c.adds(bestOf(tempest, 1)); len(p.Lines) != 2 || p.PayUntil != before.ExpiresAt.UnixMilli() ||
		!holdOf(c, p.Lines[0]).ExpiresAt.Equal(*before.ExpiresAt) {
		t.Errorf("a line from a room is held for longer: %+v", p.Lines[0])
	}

	offer := withLines("offer", bestOf(tempest, 1))
	offer.Request.KeepUntil = time.Now().Add(12 * time.Hour).UnixMilli()
	c = &counter{w, c.Sale, t, offer.ID}
	c.must(c.Start(ctx, offer))
	c.must(c.SetExtra(ctx, c.id, sale.Extra{Event: shoptest.Parking, Area: "Parking", Quantity: 1}))
	if p = c.now(); len(p.Lines) != 2 || p.PayUntil < offer.Request.KeepUntil {
		t.Errorf("an extra has shortened the offer to %d", p.PayUntil)
	}
}

// The same form gives a line the same ID, also after the line has left the cart.
func TestALineThatIsChosenAgainGetsItsTimeForPaying(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	w.putDates(t)
	line := bestOf(tempest, 1)
	c := w.cartOf(t, "again", nil, bestOf(seagull, 1))
	for round := range 2 {
		hold := c.adds(line).Line(line.ID).Hold
		before, err := c.Core.GetHold(ctx, tempest, hold)
		must(t, err, c.Checkout(ctx, c.id, ann))
		after, err := c.Core.GetHold(ctx, tempest, hold)
		if c.must(err); after.ExtensionsLeft == before.ExtensionsLeft {
			t.Errorf("checkout %d has not extended the hold", round+1)
		}
		c.must(c.ChangeCart(ctx, c.id, sale.Change{Remove: []string{line.ID}}))
	}
}

func TestACartStaysIfNoSeatsCanBeChosenForASeason(t *testing.T) {
	w := newWorld(t)
	w.putDates(t)
	line := lineAt(tempest, "season")
	line.Choice.Season = &sale.SeasonRequest{Type: "season", Events: []string{tempest, "deleted"}}
	c := w.cartOf(t, "stays", nil, bestOf(seagull, 1))
	c.adds(line)
	c.hasRefused(tempest, client.CodeUnknownEvent, 6350)
}

func TestACartHasOneFee(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	w.putDates(t)
	w.putEvent(t, "gala", 10000)
	core := w.shop(t, http.DefaultTransport).Core
	for event, fee := range map[string]int64{"gala": 500, shoptest.Season[0]: 100, shoptest.Season[1]: 100} {
		_, err := core.PatchEvent(ctx, event, client.Settings{Fees: []client.Fee{{Key: "order", Per: "order", Amount: fee}}})
		must(t, err)
	}
	season := &sale.Line{ID: "season", Event: shoptest.Season[0], Choice: newSeason("").Request.Choice}
	for id, want := range map[string]struct {
		second *sale.Line
		change func(*counter, *sale.Purchase)
		total  int64
	}{
		"the-highest":  {second: bestOf("gala", 1), total: 16500},
		"the-seasons":  {second: season, total: 6000 + 15000 + 200},
		"waived":       {season, func(_ *counter, p *sale.Purchase) { p.Request.WaivesFee = true }, 21000},
		"a-seller-key": {bestOf("gala", 1), func(c *counter, _ *sale.Purchase) { c.MayWaive = nil }, 16850},
	} {
		c, p := &counter{w, w.shop(t, http.DefaultTransport), t, id}, withLines(id, bestOf(seagull, 1), want.second)
		if want.change != nil {
			want.change(c, p)
		}
		c.must(c.Start(ctx, p))
		if cart, sold := c.now(), c.buys(); cart.Amount != want.total || sold.Captured != want.total {
			t.Errorf("%s: the cart says %d, and %d are paid, want %d", id, cart.Amount, sold.Captured, want.total)
		}
	}
}

func TestTheCodeOfOneLineGivesAnotherNoRights(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	w.putDates(t)
	withCode := func(name string, c codes.Code) func(*sale.Purchase) {
		return func(p *sale.Purchase) { p.Code = w.code(t, name, c) }
	}
	invited := func(event string) *sale.Line {
		l := bestOf(event, 1)
		l.HasCodeRights = true
		return l
	}

	c := w.cartOf(t, "bank", withCode("SCHOOL", codes.Code{Bank: true, Scope: seagull}), bestOf(seagull, 1))
	may, err := c.MayPayByBank(ctx, c.adds(bestOf(tempest, 1)))
	if c.must(err); may || !errors.Is(c.CheckoutByBank(ctx, c.id, ann, school), sale.ErrNoTransfer) {
		t.Error("a date that the code does not cover can be paid by bank transfer")
	}

	c = w.cartOf(t, "other", withCode("TENTH", codes.Code{Percent: 10_00}), bestOf(seagull, 1))
	guest := sale.Change{Add: []*sale.Line{invited(tempest)}, Code: w.code(t, "GUEST", codes.Code{Uses: 1})}
	if err := c.ChangeCart(ctx, c.id, guest); !errors.Is(err, sale.ErrOtherCode) || len(c.now().Lines) != 1 {
		t.Errorf("the uses of one code pay for the allotment of another: %v", err)
	}

	// One tab changes the code, and has read the cart before another tab added the guest's seat.
	c = w.cartOf(t, "tabs", nil, bestOf(seagull, 1))
	stale := c.now()
	c.must(c.ChangeCart(ctx, c.id, guest))
	err = c.UseCode(ctx, stale, w.code(t, "FIFTH", codes.Code{Percent: 20_00}))
	if p := c.now(); !errors.Is(err, sale.ErrCodeNeeded) || p.Code != guest.Code {
		t.Errorf("%d lines stay without the guest's code: %v", len(p.Lines), err)
	}

	for id, code := range map[string]struct {
		codes.Code
		why string
	}{"elsewhere": {codes.Code{Scope: seagull}, sale.ReasonCodeNeeded}, "once": {codes.Code{Uses: 1}, sale.ReasonCodeUsedUp}} {
		c = w.cartOf(t, id, withCode(strings.ToUpper(id), code.Code), invited(seagull))
		c.must(c.ChangeCart(ctx, c.id, sale.Change{Add: []*sale.Line{invited(tempest)}, Code: c.now().Code}))
		if c.hasRefused(tempest, code.why, 6350); c.now().CodeUses != 1 {
			t.Errorf("%s: %d uses", id, c.now().CodeUses)
		}
	}

	// A token of the purchase's name may reach an allotment of the second line's event.
	c = w.cartOf(t, "token", nil, bestOf(seagull, 1))
	second := c.adds(bestOf(tempest, 1)).Lines[1]
	_, err = c.Core.Change(ctx, tempest, second.Hold, adding("A-40-1"))
	c.must(errors.Join(err, c.ReadCartAgain(ctx, c.id)))
	c.hasRefused(tempest, sale.ReasonPriceChanged, 6350)

	c = w.cartOf(t, "late", nil, bestOf(seagull, 1))
	c.must(c.ChangeCart(ctx, c.id, *w.fromMap(t, "late-map", tempest, 1)))
	second = c.now().Lines[1]
	_, err = c.Core.Change(ctx, tempest, second.Hold,
		client.ChangeRequest{Add: adding("A-39-1").Add, Remove: adding(second.Places[0].Seat).Add})
	c.must(err)
	c.buys()
	c.isUndone(sale.ReasonPriceChanged)
}

func TestAHoldBelongsToOnePurchase(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	w.putDates(t)
	first, second := w.cartOf(t, "first", nil, bestOf(seagull, 1)), w.cartOf(t, "second", nil, bestOf(seagull, 1))
	change := w.fromMap(t, "name", tempest, 1)
	first.must(first.ChangeCart(ctx, first.id, *change))
	if err := second.ChangeCart(ctx, second.id, *change); !errors.Is(err, sale.ErrNameTaken) {
		t.Errorf("a second cart takes the hold: %v", err)
	}
	own := &sale.Purchase{ID: "name", Event: tempest, Hold: change.Add[0].Hold}
	if first.must(first.Start(ctx, own)); own.IsNew {
		t.Error("the name begins a purchase with the hold")
	}
	change.Name = "stranger"
	second.must(second.ChangeCart(ctx, second.id, *change))
	second.hasRefused(tempest, client.CodeHoldExpired, 6350)
	if p := first.buys(); p.Captured != 13850 {
		t.Errorf("%s %s with %d", p.Step, p.Reason, p.Captured)
	}

	old := first.ticketsOf(t, first.id)
	first.must(first.CorrectAddress(ctx, first.now(), "right@buyer.test", "next"))
	first.finish(t, first.id)
	w.checkReissued(t, first.id, old)
}

func TestEachLineCountsAgainstItsAddress(t *testing.T) {
	w := newWorld(t)
	w.putDates(t)
	c := &counter{w, w.shop(t, http.DefaultTransport), t, "first"}
	c.Rules = sale.Rules{Window: time.Hour, RefuseAddress: 3}
	start := func(id string, lines ...*sale.Line) *sale.Purchase {
		p := withLines(id, lines...)
		p.Origin = "home"
		c.must(c.Start(t.Context(), p))
		return w.find(t, id)
	}
	start(c.id, bestOf(seagull, 1), bestOf(seagull, 2))
	c.must(c.SetExtra(t.Context(), c.id, sale.Extra{Event: shoptest.Parking, Area: "Parking", Quantity: 1}))
	c.adds(bestOf(tempest, 1))
	c.adds(bestOf(tempest, 2))
	c.hasRefused(tempest, sale.ReasonRefusedByRule, 18000+7500+1500+350)
	if p := start("second", bestOf(tempest, 1)); p.Reason != sale.ReasonRefusedByRule {
		t.Errorf("a fourth choice: %s %s", p.Step, p.Reason)
	}
	if p := c.buys(); p.SoldAt == 0 {
		t.Errorf("the cart is refused for its own lines: %s", p.Reason)
	}
}

func TestAnExtraLeavesWithItsDate(t *testing.T) {
	w := newWorld(t)
	w.putDates(t)
	c := w.cartOf(t, "p1", nil, bestOf(seagull, 1), bestOf(tempest, 1))
	c.must(c.SetExtra(t.Context(), c.id, sale.Extra{Event: shoptest.Parking, Area: "Parking", Quantity: 1, With: seagull}))
	parking := c.now().Lines[2]
	c.must(c.ChangeCart(t.Context(), c.id, sale.Change{Remove: []string{c.now().Lines[0].ID}}))
	_, err := c.Core.GetHold(t.Context(), parking.Event, parking.Hold)
	if p := c.now(); p.Amount != 7850 || p.Event != tempest || client.CodeOf(err) != client.CodeHoldReleased {
		t.Errorf("%s for %d, and the car park: %v", p.Event, p.Amount, err)
	}
	c.must(c.ChangeCart(t.Context(), c.id, sale.Change{Remove: []string{c.now().Lines[0].ID}}))
	c.isUndone("")
}

// The provider keeps all lines of the largest cart, with the longest keys.
func TestALostCartOfManyLinesIsRecovered(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	lines := []*sale.Line{{ID: "season", Event: shoptest.Season[0], Choice: newSeason("").Request.Choice}}
	for i := 1; i < sale.MostLines; i++ {
		event := fmt.Sprintf("%s%02d", strings.Repeat("x", 126), i)
		w.putEvent(t, event, 1000)
		_, err := w.shop(t, http.DefaultTransport).Core.PatchEvent(ctx, event, orderFee)
		must(t, err)
		lines = append(lines, bestOf(event, 1))
		lines[i].ID = fmt.Sprint(i)
	}
	lines[0], lines[5] = lines[5], lines[0]
	c := w.cartOf(t, "p1", nil, lines...)
	c.must(c.Checkout(ctx, c.id, ann))
	if !c.bank.Pay(c.now().Payment, fakestripe.Good) {
		t.Fatalf("%+v", c.now())
	}
	for _, table := range []string{"risk_checks", "people", "purchases"} {
		c.must(w.store.ExecTx(`delete from ` + table))
	}
	_, err := c.Reconcile(ctx, time.Now().Add(-time.Hour))
	c.must(err)
	if p := c.finish(t, c.id); p.Step != jobs.Done || p.Captured != 15000+19000+350 || len(c.ticketsOf(t, c.id)) != 25 {
		t.Errorf("%s %s with %d", p.Step, p.Reason, p.Captured)
	}
}

func TestAnInvoiceIsDueBeforeTheEarliestDate(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	w.putDates(t)
	c := w.cartOf(t, "p1", nil, bestOf(seagull, 1), bestOf(tempest, 1))
	move := func(days int) int64 {
		begins := time.Now().AddDate(0, 0, days)
		_, err := c.Core.PatchEvent(ctx, tempest, client.Settings{StartsAt: &begins})
		c.must(errors.Join(err, w.store.Tx(sale.FollowEvent(tempest))))
		return begins.AddDate(0, 0, -2).UnixMilli()
	}
	latest := move(10)
	if c.must(c.CheckoutByInvoice(ctx, c.now(), ann, school, sale.Withheld, byOlga)); c.now().PayUntil > latest {
		t.Errorf("it is due at %s", time.UnixMilli(c.now().PayUntil))
	}
	latest = move(6)
	if c.Queue().Run(ctx, c.id); c.now().PayUntil > latest {
		t.Errorf("it is still due at %s", time.UnixMilli(c.now().PayUntil))
	}
}

func TestTheNoteOnMoneyThatIsOwedGoesByAllDates(t *testing.T) {
	w := newWorld(t)
	w.putDates(t)
	s := story{
		card: fakestripe.AtOnce, begin: beginsWith(bestOf(seagull, 1), bestOf(tempest, 1)), after: returnFirst, trouble: payOut,
	}
	(&life{world: w, t: t, story: s, id: "p1", crash: &crash{at: "never"}}).live()
	for _, c := range []struct {
		events, allowed string
		hasNote         bool
	}{{"", "", true}, {tempest, "", true}, {"other", "", false}, {"", seagull, false}, {"", "sea* tempest", true}} {
		q := &reports.Query{Events: c.events, Allowed: strings.Fields(c.allowed), Until: time.Now().Add(time.Hour)}
		q.From = q.Until.Add(-2 * time.Hour)
		table, err := (&reports.Books{Store: w.store, Zone: time.UTC}).Sales(t.Context(), q)
		if must(t, err); strings.Contains(fmt.Sprint(table.Notes), "still owed") != c.hasNote {
			t.Errorf("want %+v: %v", c, table.Notes)
		}
	}
}
