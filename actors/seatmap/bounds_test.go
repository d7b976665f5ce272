package seatmap

import (
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/actors/feature"
)

// largeOrder is an order with all the places that one order may have.
type largeOrder struct {
	*asker
	t       *testing.T
	id      ID
	tickets []uint32
	price   int64
}

func standingPlaces(area string, quantity int32) Selection {
	return Selection{Areas: []AreaQuantity{{area, quantity}}}
}

func twoFields(t *testing.T, category string) *Plan {
	t.Helper()
	plan, err := NewPlan(&PlanSpec{
		Categories: []CategorySpec{{Key: category}},
		Areas: []AreaSpec{
			{Key: "North", Section: -1, Capacity: 5_000}, {Key: "South", Section: -1, Capacity: 5_000},
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	return plan
}

func newLargeOrder(t *testing.T, level uint8, category string, fees ...Fee) *largeOrder {
	t.Helper()
	config := DefaultConfig()
	config.State, config.Currency, config.PlacesPerHold, config.Fees = SaleOn, "CHF", MaxPlacesPerHold, fees
	config.Prices = []CategoryPrice{{category, 100}}
	m, err := New(twoFields(t, category), &config)
	if err != nil {
		t.Fatal(err)
	}
	m.At(level)

	o := &largeOrder{asker: &asker{m: m, now: 1_800_000_000_000}, t: t}
	sold := o.want(t, CodeOK, Request{Op: OpSale, Add: standingPlaces("North", MaxPlacesPerHold)})
	o.id = sold.ID
	for _, place := range sold.Places {
		o.tickets = append(o.tickets, place.Ticket)
	}
	return o
}

// reprice gives all tickets another price several times. Each time adds a record for each ticket.
func (o *largeOrder) reprice(times int) {
	o.t.Helper()
	for range times {
		o.price++
		var all []Replacement
		for _, ticket := range o.tickets {
			all = append(all, Replacement{Ticket: ticket, Price: AmountOf(1_000 + o.price)})
		}
		o.want(o.t, CodeOK, replacingIn(o.id, all...))
	}
}

// inflate adds records to the history, as many changes would have done. Only their place and ticket are right.
func (o *largeOrder) inflate(records int) {
	number, _ := o.m.findHold(o.id)
	h := o.m.open(number)
	c := o.m.claimOfTicket(h, o.tickets[0])
	for i := range records {
		o.m.addToHistory(h, &c, c.ticket, removal{at: o.now + int64(i), why: RemovedRepriced})
	}
	o.m.close(number)
	o.now += int64(records)
}

func (o *largeOrder) read() *Answer { return o.want(o.t, CodeOK, Request{Op: OpGetOrder, ID: o.id}) }

func (o *largeOrder) wantLimit(words string, req Request) {
	o.t.Helper()
	before := o.m.Hash()
	reason := o.want(o.t, CodeLimitReached, req).Reason
	if !strings.Contains(reason, words) {
		o.t.Errorf("the reason lacks %q: %s", words, reason)
	}
	if o.m.Hash() != before {
		o.t.Error("the refusal has changed the state, or has used its key")
	}
}

func TestAnOrderAtItsLimitGrowsNoMoreButCanEnd(t *testing.T) {
	o := newLargeOrder(t, feature.BoundedOrders, "1")
	o.reprice(maxOrderSize/MaxPlacesPerHold - 1)
	about := func(op Op, tickets ...uint32) Request { return Request{Op: op, ID: o.id, Tickets: tickets} }

	o.want(t, CodeOK, about(OpCancel, o.tickets[0]))
	o.want(t, CodeOK, Request{Op: OpChangeOrder, ID: o.id, Remove: standingPlaces("North", 1)})
	o.restart(t)
	add := Request{Op: OpChangeOrder, ID: o.id, Add: standingPlaces("South", 1)}
	o.wantLimit("4000 tickets", add)
	o.wantLimit("4000 tickets", replacingIn(o.id, Replacement{Ticket: o.tickets[1], Price: AmountOf(1)}))
	o.wantLimit("4000 tickets", Request{Op: OpChangeOrder, ID: o.id, BoxOffice: &BoxOfficeRequest{
		Swap: []Swap{{"A-1", "A-2"}}, Override: true,
	}})

	add.Account = "another" // the refusal must not reveal the order
	o.want(t, CodeUnknownOrder, add)

	o.want(t, CodeOK, about(OpCheckIn, o.tickets[1]))
	o.want(t, CodeOK, about(OpCheckOut, o.tickets[1]))

	split := about(OpSplitOrder, o.tickets[1])
	split.BoxOffice = &BoxOfficeRequest{Into: ID{0xff}}
	part := o.want(t, CodeOK, split).ID
	o.want(t, CodeOK, replacingIn(part, Replacement{Ticket: o.tickets[1], Price: AmountOf(1)}))

	o.want(t, CodeOK, about(OpCancel))
	if ans := o.read(); len(ans.Cancelled) != maxOrderSize || ans.Truncated() {
		t.Errorf("the cancelled order lists %d records, truncated: %t", len(ans.Cancelled), ans.Truncated())
	}
}

func TestCancellingMakesNoRoomInAnOrder(t *testing.T) {
	o := newLargeOrder(t, feature.BoundedOrders, "1")
	const half = MaxPlacesPerHold / 2
	change := func(add, remove int32) Request {
		r := Request{Op: OpChangeOrder, ID: o.id, Add: standingPlaces("North", add)}
		if remove > 0 {
			r.Add, r.Remove = Selection{}, standingPlaces("North", remove)
		}
		return r
	}

	for range (maxOrderSize - MaxPlacesPerHold) / half {
		o.want(t, CodeOK, change(0, half))
		o.want(t, CodeOK, change(half, 0))
	}
	o.want(t, CodeOK, change(0, half))
	o.wantLimit("4000 tickets", change(1, 0))
}

func TestTheNumberOfChangesIsLimitedToo(t *testing.T) {
	for level, want := range map[uint8]Code{feature.BoundedOrders - 1: CodeOK, feature.BoundedOrders: CodeLimitReached} {
		o := newLargeOrder(t, level, "1")
		hold := o.want(t, CodeOK, Request{Op: OpHold, Add: standingPlaces("South", 1)}).ID
		add := Request{Op: OpChange, ID: hold, Add: standingPlaces("South", 1)}
		remove := Request{Op: OpChange, ID: hold, Remove: standingPlaces("South", 1)}
		cheap := replacingIn(o.id, Replacement{Ticket: o.tickets[0], Price: AmountOf(1)})
		dear := replacingIn(o.id, Replacement{Ticket: o.tickets[0], Price: AmountOf(2)})

		for range maxChanges / 2 {
			o.want(t, CodeOK, add)
			o.want(t, CodeOK, remove)
			o.want(t, CodeOK, cheap)
			o.want(t, CodeOK, dear)
		}
		o.want(t, want, add)
		o.want(t, want, cheap)
		o.want(t, CodeOK, Request{Op: OpConfirm, ID: hold})
		o.want(t, CodeOK, Request{Op: OpCancel, ID: o.id})
	}
}

func TestMovesOfAnEventHaveRoomOfTheirOwnInAnOrder(t *testing.T) {
	o := newLargeOrder(t, feature.BoundedOrders, "1")
	o.reprice(maxOrderSize/MaxPlacesPerHold - 1)
	o.want(t, CodeOK, configuring(FieldState, Config{State: SalePaused}))
	exchange := moveTo(MoveRequest{To: twoFields(t, "1"), Places: []Swap{{"North", "South"}, {"South", "North"}}})

	for range (maxMovedOrderSize - maxOrderSize) / MaxPlacesPerHold {
		o.want(t, CodeOK, exchange)
	}
	o.wantLimit(o.id.String(), exchange)
	o.want(t, CodeOK, moveTo(MoveRequest{To: twoFields(t, "1")})) // it gives the order no other places

	split := Request{Op: OpSplitOrder, ID: o.id, BoxOffice: &BoxOfficeRequest{Into: ID{0xff}}}
	for _, place := range o.read().Places {
		split.Tickets = append(split.Tickets, place.Ticket)
	}
	o.want(t, CodeOK, split)
	o.want(t, CodeOK, exchange)
}

func TestAnOlderHistoryIsListedOnlyInPart(t *testing.T) {
	o := newLargeOrder(t, feature.BoundedOrders-1, "1", Fee{Key: "post", Per: FeePerOrder, Amount: 7, PaidOnly: true})
	o.reprice(maxOrderSize / MaxPlacesPerHold) // no limit yet
	var free []Replacement
	for _, ticket := range o.tickets {
		free = append(free, Replacement{Ticket: ticket, Price: AmountOf(0)})
	}
	o.want(t, CodeOK, replacingIn(o.id, free...))

	o.inflate(MaxListedRecords - len(o.read().Cancelled))
	if ans := o.read(); len(ans.Cancelled) != MaxListedRecords || ans.Truncated() {
		t.Fatalf("%d records, truncated: %t", len(ans.Cancelled), ans.Truncated())
	}

	o.inflate(MaxListedRecords) // no listed record has a price now, but the fee is still due
	o.m.At(feature.BoundedOrders)
	ans := o.read()
	if len(ans.Cancelled) != MaxListedRecords || !ans.Truncated() || ans.Total != 7 {
		t.Fatalf("%d records, truncated: %t, total %d", len(ans.Cancelled), ans.Truncated(), ans.Total)
	}

	number, _ := o.m.findHold(o.id)
	whole := slices.Collect(o.m.Records().History(number))
	if len(whole) != 2*MaxListedRecords || !slices.Equal(whole[MaxListedRecords:], ans.Cancelled) {
		t.Errorf("the whole history has %d records, or the answer does not list its end", len(whole))
	}

	o.wantLimit("4000 tickets", replacingIn(o.id, free[0]))
	o.want(t, CodeOK, Request{Op: OpCheckIn, ID: o.id, Tickets: o.tickets[:1]})
	o.want(t, CodeOK, Request{Op: OpCheckOut, ID: o.id, Tickets: o.tickets[:1]})
	if ans := o.want(t, CodeOK, Request{Op: OpCancel, ID: o.id}); ans.Due != -7 {
		t.Errorf("%d is due after the cancellation", ans.Due)
	}
}

func TestAnOlderHistoryWithLongNamesIsListedWithinItsBytes(t *testing.T) {
	category := strings.Repeat("🎭", MaxLabelChars)
	o := newLargeOrder(t, feature.BoundedOrders-1, category)
	o.inflate(MaxListedRecords)

	ans := o.read()
	if listed := len(ans.Cancelled); !ans.Truncated() || listed*len(category) > maxListedTextBytes {
		t.Errorf("%d records, truncated: %t", listed, ans.Truncated())
	}
	if maxMovedOrderSize*3*MaxLabelBytes > maxListedTextBytes {
		t.Error("an order within the limits can be truncated")
	}
}

func TestShortAnswersStopTheirLists(t *testing.T) {
	o := newLargeOrder(t, feature.BoundedOrders, "1")
	o.reprice(1)
	o.m.LimitAnswers(ShortAnswers(5, 3))
	o.ans = Answer{}

	ans := o.read()
	if len(ans.Places) != 5 || len(ans.Cancelled) != 3 || cap(ans.Places)+cap(ans.Cancelled) > 16 {
		t.Errorf("%d places in room for %d, and %d records in room for %d",
			len(ans.Places), cap(ans.Places), len(ans.Cancelled), cap(ans.Cancelled))
	}
}

func TestAReplacementThatChangesNothingKeepsNothing(t *testing.T) {
	for level, isChange := range map[uint8]bool{feature.BoundedOrders - 1: true, feature.BoundedOrders: false} {
		o := newLargeOrder(t, level, "1")
		version, claims := o.read().Version, o.m.claims.live()
		same := replacingIn(o.id,
			Replacement{Ticket: o.tickets[0]}, Replacement{Ticket: o.tickets[1], Price: AmountOf(100)})
		same.Key, same.CallerKey = Key{0xff, 0xff}, true

		var ans Answer
		o.m.Do(o.now, &same, &ans)
		if ans.Code != CodeOK || !ans.HasDue || ans.Due != 0 || (ans.Version != version) != isChange {
			t.Errorf("level %d: %v at version %d, and %d is due", level, ans.Code, ans.Version, ans.Due)
		}
		if (o.m.claims.live() > claims) != isChange || o.m.fares.used() != isChange {
			t.Errorf("level %d: %d claims, and %d fares", level, o.m.claims.live(), len(o.m.fares.table))
		}

		o.reprice(1)
		o.m.Do(o.now, &same, &ans)
		if !ans.Replayed || ans.Total != 100*MaxPlacesPerHold || ans.Due != 0 {
			t.Errorf("level %d: the retry has the total %d, replayed: %t", level, ans.Total, ans.Replayed)
		}
	}
}

func TestChangesLeaveRoomForBuyers(t *testing.T) {
	for level, want := range map[uint8]Code{feature.BoundedOrders - 1: CodeOverloaded, feature.BoundedOrders: CodeOK} {
		o := newLargeOrder(t, level, "1")
		o.reprice(1)
		o.m.limits.claims = 20_000
		hold := o.want(t, CodeOK, Request{Op: OpHold, Add: standingPlaces("South", 2)}).ID

		for price := int64(1); ; price++ {
			if o.ask(replacingIn(o.id, Replacement{Ticket: o.tickets[0], Price: AmountOf(price)})).Code != CodeOK {
				break
			}
		}
		for _, change := range []Request{
			replacingIn(o.id, Replacement{Ticket: o.tickets[1], Price: AmountOf(1)}),
			{Op: OpSplitOrder, ID: o.id, Tickets: o.tickets[:1], BoxOffice: &BoxOfficeRequest{Into: ID{0xff}}},
			{Op: OpChange, ID: hold, Add: standingPlaces("South", 1)},
			{Op: OpSplit, ID: hold, Remove: standingPlaces("South", 1), BoxOffice: &BoxOfficeRequest{Into: ID{0xfe}}},
		} {
			o.want(t, CodeOverloaded, change)
		}

		o.want(t, want, Request{Op: OpConfirm, ID: hold})
		o.want(t, want, Request{Op: OpHold, Add: standingPlaces("South", 1)})
		o.want(t, want, Request{Op: OpSale, Add: standingPlaces("South", 1)})
		o.want(t, CodeOK, Request{Op: OpCancel, ID: o.id})
	}
}

func TestAnAnswerWalksTheHistoryOnlyIfItNeedsAFeeFromIt(t *testing.T) {
	short, allPlaces := ShortAnswers(33, 33), ShortAnswers(math.MaxInt, 33)
	for name, c := range map[string]struct {
		per   FeePer
		price int64
		limit AnswerLimit
		walks bool
	}{
		"a discarded answer":    {FeePerOrder, 0, short, false},
		"a paid ticket is left": {FeePerOrder, 1, allPlaces, false},
		"a fee per ticket":      {FeePerTicket, 0, allPlaces, false},
		"a part of a group":     {FeePerOrder, 0, allPlaces, true},
		"only the total":        {FeePerOrder, 0, withoutHistory, true},
	} {
		t.Run(name, func(t *testing.T) {
			o := newLargeOrder(t, feature.BoundedOrders, "1", Fee{Key: "post", Per: c.per, Amount: 7, PaidOnly: true})
			o.want(t, CodeOK, Request{Op: OpCancel, ID: o.id, Tickets: o.tickets[2:]})
			o.want(t, CodeOK, replacingIn(o.id, Replacement{Ticket: o.tickets[0], Price: AmountOf(0)},
				Replacement{Ticket: o.tickets[1], Price: AmountOf(c.price)}))

			// A walk panics at this record, which lies behind the listed ones, and before the paid ones.
			o.inflate(1)
			number, _ := o.m.findHold(o.id)
			o.m.cancelled.edit(o.m.holds.at(number).lastCancelled()).place = formerPlaces
			o.inflate(40)

			defer func() {
				if failure := recover(); (failure != nil) != c.walks {
					t.Errorf("the read ends with %v", failure)
				}
			}()
			o.m.LimitAnswers(c.limit)
			o.read()
		})
	}
}
