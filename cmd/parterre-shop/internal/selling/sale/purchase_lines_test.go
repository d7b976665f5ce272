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
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/salestub"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// Two dates, each with a fee of 3.50 per order.
const (
	seagull = "seagull" // 60.00
	tempest = "tempest" // 75.00
)

func putDates(w *saletest.World, t *testing.T) {
	t.Helper()
	for event, price := range map[string]int64{seagull: 6000, tempest: 7500} {
		w.PutEvent(t, event, price)
		err := saletest.PatchEvent(t.Context(), w.NewShop(t, http.DefaultTransport).Core, event, saletest.OrderFee)
		must(t, err)
	}
}

func beginsWith(lines ...*sale.Line) func(context.Context, *sale.Sale, *sale.Purchase, string) error {
	return func(ctx context.Context, s *sale.Sale, _ *sale.Purchase, id string) error {
		p := saletest.WithLines(id, append([]*sale.Line{}, lines...)...)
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

func addsTempest(l *life, p *sale.Purchase) *sale.CartChange {
	if len(p.Lines) > 1 {
		return nil
	}
	return l.FromMap(l.t, l.id+"-map", tempest, 2)
}

func init() {
	one, both := beginsWith(saletest.BestOf(seagull, 1)), beginsWith(saletest.BestOf(seagull, 1),
		saletest.BestOf(tempest, 2))
	maps.Copy(stories, map[string]story{
		"buys-two-dates":             {card: fakestripe.Good, begin: one, edits: addsTempest, keeps: 21350},
		"buys-two-dates-with-a-code": {card: fakestripe.Good, begin: one, edits: addsTempest, keeps: 17150},
		"returns-the-date-with-the-fee": {
			card: fakestripe.Good, begin: both, after: saletest.ReturnFirst, keeps: 15350, keptFee: 350,
		},
		"removes-a-date": {
			card: fakestripe.Good, begin: both, keeps: 15350,
			edits: func(_ *life, p *sale.Purchase) *sale.CartChange {
				if len(p.Lines) == 1 {
					return nil
				}
				return &sale.CartChange{Remove: []string{p.Lines[0].ID}}
			},
		},
		"adds-too-many": {
			card: fakestripe.Good, begin: one, keeps: 6350,
			edits: func(_ *life, p *sale.Purchase) *sale.CartChange {
				if len(p.Refused) > 0 {
					return nil
				}
				return &sale.CartChange{Add: []*sale.Line{saletest.BestOf(tempest, 900)}}
			},
		},
		"loses-the-second-date": {card: fakestripe.Good, begin: both, fails: true, meanwhile: releaseLast},
		"loses-it-and-has-paid": {card: fakestripe.AtOnce, begin: both, fails: true, days: 2, meanwhile: releaseLast},
	})
}

func releaseLast(l *life) {
	last := l.Purchase(l.t, l.id).Lines[1]
	must(l.t, l.NewShop(l.t, http.DefaultTransport).Core.Release(l.t.Context(), last.Event, last.Hold))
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

func TestACartHasOneDeadline(t *testing.T) {
	w, ctx := saletest.NewWorld(t), t.Context()
	putDates(w, t)
	// begunAgo returns a cart that began some time ago, and whose hold has three minutes left.
	begunAgo := func(id string, ago time.Duration) (c *saletest.Counter, held *client.Hold) {
		c = w.CartOf(t, id, nil, saletest.BestOf(seagull, 1))
		held, err := c.Core.ExtendOverriding(ctx, seagull, c.Now().Hold, 180)
		c.Must(err)
		c.Exec(`created = created - $2, pay_until = $3`, ago.Milliseconds(), held.ExpiresAt.UnixMilli())
		return c, held
	}
	holdOf := func(c *saletest.Counter, l *sale.Line) *client.Hold {
		h, err := c.Core.GetHold(ctx, l.Event, l.Hold)
		c.Must(err)
		return h
	}

	c, before := begunAgo("both", 5*time.Minute)
	p := c.Adds(saletest.BestOf(tempest, 1))
	first, second := holdOf(c, p.Lines[0]), holdOf(c, p.Lines[1])
	if p.PayUntil != second.ExpiresAt.UnixMilli() || first.ExpiresAt.Before(*second.ExpiresAt) ||
		first.ExtensionsLeft != before.ExtensionsLeft {
		t.Errorf("the cart ends at %d, and its holds are %+v and %+v", p.PayUntil, first, second)
	}

	c, before = begunAgo("old", 25*time.Minute)
	p = c.Adds(saletest.BestOf(tempest, 1))
	if until := holdOf(c, p.Lines[0]).ExpiresAt.UnixMilli(); until != p.PayUntil ||
		until <= before.ExpiresAt.UnixMilli() || until > p.Created+(30*time.Minute).Milliseconds() {
		t.Errorf("a cart of %d is held until %d, and ends at %d", p.Created, until, p.PayUntil)
	}

	c, before = begunAgo("room", 5*time.Minute) // its form has not named a pass
	_, err := c.Core.PutRoom(ctx, seagull, client.RoomSettings{Mode: "fifo"})
	c.Must(err)
	p = c.Adds(saletest.BestOf(tempest, 1))
	if len(p.Lines) != 2 || p.PayUntil != before.ExpiresAt.UnixMilli() ||
		!holdOf(c, p.Lines[0]).ExpiresAt.Equal(*before.ExpiresAt) {
		t.Errorf("a line from a room is held for longer: %+v", p.Lines[0])
	}

	offer := saletest.WithLines("offer", saletest.BestOf(tempest, 1))
	offer.Request.KeepUntil = time.Now().Add(12 * time.Hour).UnixMilli()
	c = &saletest.Counter{World: w, Sale: c.Sale, T: t, ID: offer.ID}
	c.Must(c.Start(ctx, offer))
	c.Must(c.SetExtra(ctx, c.ID, sale.Extra{Event: shoptest.Parking, Area: "Parking", Quantity: 1}))
	p = c.Now()
	if len(p.Lines) != 2 || p.PayUntil < offer.Request.KeepUntil {
		t.Errorf("an extra has shortened the offer to %d", p.PayUntil)
	}
}

// The same form gives a line the same ID, also after the line has left the cart.
func TestALineThatIsChosenAgainGetsItsTimeForPaying(t *testing.T) {
	w, ctx := saletest.NewWorld(t), t.Context()
	putDates(w, t)
	line := saletest.BestOf(tempest, 1)
	c := w.CartOf(t, "again", nil, saletest.BestOf(seagull, 1))
	for round := range 2 {
		hold := c.Adds(line).Line(line.ID).Hold
		before, err := c.Core.GetHold(ctx, tempest, hold)
		must(t, err, c.Checkout(ctx, c.ID, saletest.Ann))
		after, err := c.Core.GetHold(ctx, tempest, hold)
		c.Must(err)
		if after.ExtensionsLeft == before.ExtensionsLeft {
			t.Errorf("checkout %d has not extended the hold", round+1)
		}
		c.Must(c.ChangeCart(ctx, c.ID, sale.CartChange{Remove: []string{line.ID}}))
	}
}

func TestACartStaysIfNoSeatsCanBeChosenForASeason(t *testing.T) {
	w := saletest.NewWorld(t)
	putDates(w, t)
	line := saletest.LineAt(tempest, "season")
	line.Choice.Season = &sale.SeasonRequest{Type: "season", Events: []string{tempest, "deleted"}}
	c := w.CartOf(t, "stays", nil, saletest.BestOf(seagull, 1))
	c.Adds(line)
	c.HasRefused(tempest, client.CodeUnknownEvent, 6350)
}

func TestACartHasOneFee(t *testing.T) {
	w, ctx := saletest.NewWorld(t), t.Context()
	putDates(w, t)
	w.PutEvent(t, "gala", 10000)
	core := w.NewShop(t, http.DefaultTransport).Core
	for event, fee := range map[string]int64{"gala": 500, shoptest.Season[0]: 100, shoptest.Season[1]: 100} {
		err := saletest.PatchEvent(ctx, core, event,
			client.Settings{Fees: []client.Fee{{Key: "order", Per: "order", Amount: fee}}})
		must(t, err)
	}
	season := &sale.Line{ID: "season", Event: shoptest.Season[0], Choice: saletest.NewSeason("").Request.Choice}
	for id, want := range map[string]struct {
		second *sale.Line
		change func(*saletest.Counter, *sale.Purchase)
		total  int64
	}{
		"the-highest": {second: saletest.BestOf("gala", 1), total: 16500},
		"the-seasons": {second: season, total: 6000 + 15000 + 200},
		"waived":      {season, func(_ *saletest.Counter, p *sale.Purchase) { p.Request.WaivesFee = true }, 21000},
		"a-seller-key": {saletest.BestOf("gala", 1), func(c *saletest.Counter, _ *sale.Purchase) {
			c.Catalog = salestub.FixedWaiver{Catalog: c.Catalog, IsAllowed: false}
		}, 16850},
	} {
		c, p := &saletest.Counter{World: w, Sale: w.NewShop(t, http.DefaultTransport), T: t, ID: id}, saletest.WithLines(id,
			saletest.BestOf(seagull, 1), want.second)
		if want.change != nil {
			want.change(c, p)
		}
		c.Must(c.Start(ctx, p))
		if cart, sold := c.Now(), c.Buys(); cart.Amount != want.total || sold.Captured != want.total {
			t.Errorf("%s: the cart says %d, and %d are paid, want %d", id, cart.Amount, sold.Captured, want.total)
		}
	}
}

func TestTheCodeOfOneLineGivesAnotherNoRights(t *testing.T) {
	w, ctx := saletest.NewWorld(t), t.Context()
	putDates(w, t)
	withCode := func(name string, c codes.Code) func(*sale.Purchase) {
		return func(p *sale.Purchase) { p.Code = w.Code(t, name, c) }
	}
	invited := func(event string) *sale.Line {
		l := saletest.BestOf(event, 1)
		l.HasCodeRights = true
		return l
	}

	c := w.CartOf(t, "bank", withCode("SCHOOL", codes.Code{Bank: true, Scope: seagull}), saletest.BestOf(seagull, 1))
	may, err := c.MayPayByBank(ctx, c.Adds(saletest.BestOf(tempest, 1)))
	c.Must(err)
	if may || !errors.Is(c.CheckoutByBank(ctx, c.ID, saletest.Ann, saletest.School), sale.ErrNoTransfer) {
		t.Error("a date that the code does not cover can be paid by bank transfer")
	}

	c = w.CartOf(t, "other", withCode("TENTH", codes.Code{Percent: 10_00}), saletest.BestOf(seagull, 1))
	guest := sale.CartChange{Add: []*sale.Line{invited(tempest)}, Code: w.Code(t, "GUEST", codes.Code{Uses: 1})}
	if err := c.ChangeCart(ctx, c.ID, guest); !errors.Is(err, sale.ErrOtherCode) || len(c.Now().Lines) != 1 {
		t.Errorf("the uses of one code pay for the allotment of another: %v", err)
	}

	// One tab changes the code, and has read the cart before another tab added the guest's seat.
	c = w.CartOf(t, "tabs", nil, saletest.BestOf(seagull, 1))
	stale := c.Now()
	c.Must(c.ChangeCart(ctx, c.ID, guest))
	err = c.UseCode(ctx, stale, w.Code(t, "FIFTH", codes.Code{Percent: 20_00}))
	if p := c.Now(); !errors.Is(err, sale.ErrCodeNeeded) || p.Code != guest.Code {
		t.Errorf("%d lines stay without the guest's code: %v", len(p.Lines), err)
	}

	for id, code := range map[string]struct {
		codes.Code
		why string
	}{"elsewhere": {codes.Code{Scope: seagull}, sale.ReasonCodeNeeded}, "once": {codes.Code{Uses: 1}, sale.ReasonCodeUsedUp}} {
		c = w.CartOf(t, id, withCode(strings.ToUpper(id), code.Code), invited(seagull))
		c.Must(c.ChangeCart(ctx, c.ID, sale.CartChange{Add: []*sale.Line{invited(tempest)}, Code: c.Now().Code}))
		c.HasRefused(tempest, code.why, 6350)
		if c.Now().CodeUses != 1 {
			t.Errorf("%s: %d uses", id, c.Now().CodeUses)
		}
	}

	// A token of the purchase's name may reach an allotment of the second line's event.
	c = w.CartOf(t, "token", nil, saletest.BestOf(seagull, 1))
	second := c.Adds(saletest.BestOf(tempest, 1)).Lines[1]
	_, err = c.Core.Change(ctx, tempest, second.Hold, saletest.Adding("A-40-1"))
	c.Must(errors.Join(err, c.ReadCartAgain(ctx, c.ID)))
	c.HasRefused(tempest, sale.ReasonPriceChanged, 6350)

	c = w.CartOf(t, "late", nil, saletest.BestOf(seagull, 1))
	c.Must(c.ChangeCart(ctx, c.ID, *w.FromMap(t, "late-map", tempest, 1)))
	second = c.Now().Lines[1]
	_, err = c.Core.Change(ctx, tempest, second.Hold,
		client.ChangeRequest{Add: saletest.Adding("A-39-1").Add, Remove: saletest.Adding(second.Places[0].Seat).Add})
	c.Must(err)
	c.Buys()
	c.IsUndone(sale.ReasonPriceChanged)
}

func TestAHoldBelongsToOnePurchase(t *testing.T) {
	w, ctx := saletest.NewWorld(t), t.Context()
	putDates(w, t)
	first, second := w.CartOf(t, "first", nil, saletest.BestOf(seagull, 1)), w.CartOf(t, "second", nil,
		saletest.BestOf(seagull, 1))
	change := w.FromMap(t, "name", tempest, 1)
	first.Must(first.ChangeCart(ctx, first.ID, *change))
	if err := second.ChangeCart(ctx, second.ID, *change); !errors.Is(err, sale.ErrNameTaken) {
		t.Errorf("a second cart takes the hold: %v", err)
	}
	own := &sale.Purchase{ID: "name", Event: tempest, Hold: change.Add[0].Hold}
	first.Must(first.Start(ctx, own))
	if own.IsNew {
		t.Error("the name begins a purchase with the hold")
	}
	change.Name = "stranger"
	second.Must(second.ChangeCart(ctx, second.ID, *change))
	second.HasRefused(tempest, client.CodeHoldExpired, 6350)
	if p := first.Buys(); p.Captured != 13850 {
		t.Errorf("%s %s with %d", p.Step, p.Reason, p.Captured)
	}

	old := first.TicketsOf(t, first.ID)
	first.Must(first.CorrectAddress(ctx, first.Now(), "right@buyer.test", "next"))
	first.Finish(t, first.ID)
	checkReissued(w, t, first.ID, old)
}

func TestEachLineCountsAgainstItsAddress(t *testing.T) {
	w := saletest.NewWorld(t)
	putDates(w, t)
	c := &saletest.Counter{World: w, Sale: w.NewShop(t, http.DefaultTransport), T: t, ID: "first"}
	c.Rules = sale.FraudRules{Window: time.Hour, RefuseAddress: 3}
	start := func(id string, lines ...*sale.Line) *sale.Purchase {
		p := saletest.WithLines(id, lines...)
		p.Origin = "home"
		c.Must(c.Start(t.Context(), p))
		return w.Purchase(t, id)
	}
	start(c.ID, saletest.BestOf(seagull, 1), saletest.BestOf(seagull, 2))
	c.Must(c.SetExtra(t.Context(), c.ID, sale.Extra{Event: shoptest.Parking, Area: "Parking", Quantity: 1}))
	c.Adds(saletest.BestOf(tempest, 1))
	c.Adds(saletest.BestOf(tempest, 2))
	c.HasRefused(tempest, sale.ReasonRefusedByRule, 18000+7500+1500+350)
	if p := start("second", saletest.BestOf(tempest, 1)); p.Reason != sale.ReasonRefusedByRule {
		t.Errorf("a fourth choice: %s %s", p.Step, p.Reason)
	}
	if p := c.Buys(); p.SoldAt == 0 {
		t.Errorf("the cart is refused for its own lines: %s", p.Reason)
	}
}

func TestAnExtraLeavesWithItsDate(t *testing.T) {
	w := saletest.NewWorld(t)
	putDates(w, t)
	c := w.CartOf(t, "p1", nil, saletest.BestOf(seagull, 1), saletest.BestOf(tempest, 1))
	c.Must(c.SetExtra(t.Context(), c.ID, sale.Extra{Event: shoptest.Parking, Area: "Parking", Quantity: 1, With: seagull}))
	parking := c.Now().Lines[2]
	c.Must(c.ChangeCart(t.Context(), c.ID, sale.CartChange{Remove: []string{c.Now().Lines[0].ID}}))
	_, err := c.Core.GetHold(t.Context(), parking.Event, parking.Hold)
	if p := c.Now(); p.Amount != 7850 || p.Event != tempest || client.CodeOf(err) != client.CodeHoldReleased {
		t.Errorf("%s for %d, and the car park: %v", p.Event, p.Amount, err)
	}
	c.Must(c.ChangeCart(t.Context(), c.ID, sale.CartChange{Remove: []string{c.Now().Lines[0].ID}}))
	c.IsUndone("")
}

// The provider keeps all lines of the largest cart, with the longest keys.
func TestALostCartOfManyLinesIsRecovered(t *testing.T) {
	w, ctx := saletest.NewWorld(t), t.Context()
	lines := []*sale.Line{{ID: "season", Event: shoptest.Season[0], Choice: saletest.NewSeason("").Request.Choice}}
	for i := 1; i < sale.MaxLines; i++ {
		event := fmt.Sprintf("%s%02d", strings.Repeat("x", 126), i)
		w.PutEvent(t, event, 1000)
		err := saletest.PatchEvent(ctx, w.NewShop(t, http.DefaultTransport).Core, event, saletest.OrderFee)
		must(t, err)
		lines = append(lines, saletest.BestOf(event, 1))
		lines[i].ID = fmt.Sprint(i)
	}
	lines[0], lines[5] = lines[5], lines[0]
	c := w.CartOf(t, "p1", nil, lines...)
	c.Must(c.Checkout(ctx, c.ID, saletest.Ann))
	if !c.Bank.Pay(c.Now().Payment, fakestripe.Good) {
		t.Fatalf("%+v", c.Now())
	}
	for _, table := range []string{"risk_checks", "people", "purchases"} {
		c.Must(w.DB.ExecTx(`delete from ` + table))
	}
	_, err := c.Reconcile(ctx, time.Now().Add(-time.Hour))
	c.Must(err)
	if p := c.Finish(t, c.ID); p.Step != jobs.Done || p.Captured != 15000+19000+350 || len(c.TicketsOf(t, c.ID)) != 25 {
		t.Errorf("%s %s with %d", p.Step, p.Reason, p.Captured)
	}
}

func TestAnInvoiceIsDueBeforeTheEarliestDate(t *testing.T) {
	w, ctx := saletest.NewWorld(t), t.Context()
	putDates(w, t)
	c := w.CartOf(t, "p1", nil, saletest.BestOf(seagull, 1), saletest.BestOf(tempest, 1))
	move := func(days int) int64 {
		begins := time.Now().AddDate(0, 0, days)
		err := saletest.PatchEvent(ctx, c.Core, tempest, client.Settings{StartsAt: &begins})
		c.Must(errors.Join(err, w.DB.Tx(sale.FollowEvent(tempest))))
		return begins.AddDate(0, 0, -2).UnixMilli()
	}
	latest := move(10)
	c.Must(c.CheckoutByInvoice(ctx, c.Now(), saletest.Ann, saletest.School, sale.Withheld,
		saletest.ByOlga))
	if c.Now().PayUntil > latest {
		t.Errorf("it is due at %s", time.UnixMilli(c.Now().PayUntil))
	}
	latest = move(6)
	c.Queue().Run(ctx, c.ID)
	if c.Now().PayUntil > latest {
		t.Errorf("it is still due at %s", time.UnixMilli(c.Now().PayUntil))
	}
}

func TestTheNoteOnMoneyThatIsOwedGoesByAllDates(t *testing.T) {
	w := saletest.NewWorld(t)
	putDates(w, t)
	s := story{
		card: fakestripe.AtOnce, begin: beginsWith(saletest.BestOf(seagull, 1),
			saletest.BestOf(tempest, 1)), after: saletest.ReturnFirst, trouble: payOut,
	}
	(&life{World: w, t: t, story: s, id: "p1", crash: &saletest.Crash{At: "never"}}).live()
	for _, c := range []struct {
		events, allowed string
		hasNote         bool
	}{{"", "", true}, {tempest, "", true}, {"other", "", false}, {"", seagull, false}, {"", "sea* tempest", true}} {
		q := &reports.Query{Events: c.events, Allowed: strings.Fields(c.allowed), Until: time.Now().Add(time.Hour)}
		q.From = q.Until.Add(-2 * time.Hour)
		table, err := (&reports.Books{Store: w.DB, Zone: time.UTC}).Sales(t.Context(), q)
		must(t, err)
		if strings.Contains(fmt.Sprint(table.Notes), "still owed") != c.hasNote {
			t.Errorf("want %+v: %v", c, table.Notes)
		}
	}
}
