package seatmap

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/actors/feature"
)

func configuring(set ConfigField, to Config) Request {
	return Request{Op: OpConfigure, Patch: &ConfigPatch{Set: set, Config: to}}
}

func goLive() Request { return configuring(FieldLivePrices, Config{LivePrices: true}) }

func pricing(category string, price int64) Request {
	return configuring(FieldPrices, Config{Prices: []CategoryPrice{{category, price}}})
}

func toCategory(key string, labels ...string) Request {
	return Request{Op: OpCategorize, Add: seats(labels...), BoxOffice: &BoxOfficeRequest{Category: &CategoryPatch{Key: key}}}
}

func toCategoryWhere(key string, where Where) Request {
	r := toCategory(key)
	r.BoxOffice.Category.AddWhere = &where
	return r
}

// stadium returns bestHall with further categories, which have no seats.
func stadium(tb testing.TB, seats, categories int) *Plan {
	p := *bestHall(tb, seats)
	for len(p.categories) < categories {
		p.categories = append(p.categories, CategorySpec{Key: fmt.Sprint(len(p.categories) + 1)})
	}
	p.layout = newLayout(&p)
	p.seal()
	return &p
}

// liveAsker returns an event with live prices, in which category n costs n hundred.
func liveAsker(tb testing.TB, plan *Plan) *asker {
	a := &asker{m: onSale(tb, plan), now: 1_800_000_000_000}
	a.ask(goLive())
	return a
}

// wantPlaces checks the categories and prices of the places in the answer to a request, as "1@100 5@450".
func (a *asker) wantPlaces(t *testing.T, want string, req Request) ID {
	t.Helper()
	var got []string
	for _, p := range a.want(t, CodeOK, req).Places {
		got = append(got, fmt.Sprintf("%s@%d", p.Category, p.Price))
	}
	if strings.Join(got, " ") != want {
		t.Fatalf("%s: the places are %v, want %s", req.Op, got, want)
	}
	return a.ans.ID
}

// restart replaces the map with the map of its snapshot.
func (a *asker) restart(t *testing.T) {
	t.Helper()
	if err := a.m.Check(); err != nil {
		t.Fatal(err)
	}
	a.m = mustRestore(t, a.m.plan, encoded(t, a.m))
}

func TestATakenSeatKeepsItsPriceAndCategory(t *testing.T) {
	a := liveAsker(t, stadium(t, 2_000, 5))
	a.want(t, CodeOK, pricing("1", 199))
	hold := a.wantPlaces(t, "1@199 1@199", Request{Op: OpHold, Add: seats("1-1-1", "1-1-2")})
	a.want(t, CodeOK, pricing("5", 450))
	a.want(t, CodeOK, toCategoryWhere("5", Where{Rows: []string{"1-1"}}))
	a.wantPlaces(t, "1@199 1@199", Request{Op: OpGetHold, ID: hold})
	a.wantPlaces(t, "1@199 1@199 5@450", Request{Op: OpChange, ID: hold, Add: seats("1-1-3")})

	a.now += DefaultHoldTTL * 1000
	a.want(t, CodeOK, pricing("5", 900))
	a.want(t, CodeOK, toCategory("2", "1-1-1", "1-1-3"))
	a.restart(t)
	a.wantPlaces(t, "1@199 1@199 5@450", Request{Op: OpConfirm, ID: hold, Retake: true})

	swaps := &BoxOfficeRequest{Swap: []Swap{{"1-1-1", "1-2-1"}, {"1-1-2", "1-1-8"}, {"1-1-3", "1-1-9"}}}
	a.wantPlaces(t, "1@199 5@900 5@450", Request{Op: OpChangeOrder, ID: hold, BoxOffice: swaps})
	a.want(t, CodeOK, toCategoryWhere("3", Where{Categories: []string{"5"}}))
	split := Request{Op: OpSplitOrder, ID: hold, Tickets: []uint32{8}, BoxOffice: &BoxOfficeRequest{Into: ID{9}}}
	part := a.wantPlaces(t, "5@450", split)
	if ans := a.want(t, CodeOK, Request{Op: OpCancel, ID: part}); ans.Due != -450 || ans.Cancelled[0].Place.Category != "5" {
		t.Errorf("the refund is %d for %v", ans.Due, ans.Cancelled)
	}
}

func TestASeatGetsTheLivePriceOnlyWithAnotherTicketType(t *testing.T) {
	a := liveAsker(t, stadium(t, 2_000, 5))
	offer := func(key string, price int64) Request {
		return configuring(FieldTicketTypes, Config{TicketTypes: []TicketType{{Key: "adult"}, {Key: key, Price: AmountOf(price)}}})
	}
	a.want(t, CodeOK, offer("child", 50))
	a.want(t, CodeOK, pricing("1", 199))
	hold := a.wantPlaces(t, "1@199", Request{Op: OpHold, Add: seats("1-1-1")})
	as := func(fare Fare) Request {
		box := &BoxOfficeRequest{MayPrice: true, SeatFares: []Fare{fare}}
		return Request{Op: OpChange, ID: hold, Add: seats("1-1-1"), BoxOffice: box}
	}
	a.want(t, CodeOK, offer("child", 60))
	a.want(t, CodeOK, toCategory("5", "1-1-1"))
	a.restart(t)
	a.wantPlaces(t, "1@199", as(Fare{Type: "adult"}))
	a.wantPlaces(t, "1@7", as(Fare{Price: AmountOf(7)}))
	a.wantPlaces(t, "5@500", as(Fare{Type: "adult"}))
	a.wantPlaces(t, "5@60", as(Fare{Type: "child"}))
	if len(a.m.books) != 2 {
		t.Errorf("%d price lists", len(a.m.books))
	}
	a.want(t, CodeOK, offer("student", 80))
	a.wantPlaces(t, "5@80", as(Fare{Type: "student"}))
	a.want(t, CodeInvalid, as(Fare{Type: "child"}))
}

func TestPricesMayChangeAHundredThousandTimesInASale(t *testing.T) {
	a, random := liveAsker(t, stadium(t, 8_000, 4)), rand.New(rand.NewPCG(1, 4))
	prices, sold := map[string]int64{}, 0
	for change := range 100_000 {
		category := fmt.Sprint(1 + change%4)
		prices[category] = 5_000 + random.Int64N(45_000)
		a.want(t, CodeOK, pricing(category, prices[category]))
		if change%25 != 24 {
			continue
		}
		for _, p := range a.ask(Request{Op: OpSale, BestAvailable: BestAvailable{Quantity: 2, MaxPrice: 20_000}}).Places {
			sold++
			if p.Price > 20_000 || p.Price != prices[p.Category] {
				t.Fatalf("sold %+v at the prices %v", p, prices)
			}
		}
	}
	if sold < 4_000 || len(a.m.books) != 1 {
		t.Errorf("%d seats were sold, with %d price lists", sold, len(a.m.books))
	}
}

func TestWithoutLivePricesAHoldKeepsItsPriceList(t *testing.T) {
	a := &asker{m: onSale(t, stadium(t, 2_000, 5)), now: 1_800_000_000_000}
	hold := a.wantPlaces(t, "1@100", Request{Op: OpHold, Add: seats("1-1-1")})
	a.want(t, CodeOK, pricing("1", 199))
	a.wantPlaces(t, "1@100 1@100", Request{Op: OpChange, ID: hold, Add: seats("1-1-2")})
	a.wantPlaces(t, "1@199 3@300", Request{Op: OpHold, Add: seats("1-2-1", "2-1-1")})
	a.want(t, CodeInvalid, toCategory("5", "1-1-1"))

	a.m.At(feature.LivePrices - 1)
	a.want(t, CodeInvalid, pricing("1", 1))
	ignored := &BoxOfficeRequest{ExpectedTotal: AmountOf(1)}
	a.want(t, CodeOK, Request{Op: OpHold, Add: seats("1-3-1"), BoxOffice: ignored})
	a.want(t, CodeOK, Request{Op: OpChange, ID: hold, Add: seats("1-1-3"), BoxOffice: ignored})

	a.m.At(feature.LivePrices)
	a.want(t, CodeOK, configuring(FieldPrices, Config{}))
	a.wantPlaces(t, "1@0", Request{Op: OpHold, Add: seats("1-4-1")})
	a.want(t, CodeInvalid, pricing("1", 1))
}

func TestAtLevel7OnlyAMoveToAnotherChartResetsTheCategories(t *testing.T) {
	plan := stadium(t, 2_000, 5)
	a := liveAsker(t, plan)
	a.m.At(feature.LivePrices)
	a.want(t, CodeOK, toCategory("5", "1-1-1", "1-1-2"))
	order := a.wantPlaces(t, "5@500 1@100", Request{Op: OpSale, Add: seats("1-1-1", "1-1-3")})
	a.want(t, CodeOK, configuring(FieldState, Config{State: SalePaused}))
	for _, own := range []bool{true, false} {
		a.want(t, CodeOK, moveTo(MoveRequest{To: plan, OwnChart: own}))
		a.restart(t)
		a.m.At(feature.LivePrices)
		a.wantPlaces(t, "5@500 1@100", Request{Op: OpGetOrder, ID: order})
		if kept := a.m.View().CategoryCounts()[4].Free == 1; kept != own {
			t.Errorf("own chart: %t; the moved seats are %v", own, a.m.plan.MovedRuns())
		}
	}
	a.want(t, CodeOK, moveTo(MoveRequest{To: stadium(t, 2_000, 4), Prices: a.m.config.Prices[:4]}))
	a.wantPlaces(t, "1@500 1@100", Request{Op: OpGetOrder, ID: order})
}

func TestAtTheLimitOfFaresThePricesInForceSellOn(t *testing.T) {
	a := liveAsker(t, stadium(t, 2_000, 5))
	a.want(t, CodeOK, pricing("1", 199))
	a.want(t, CodeOK, toCategory("5", "1-9-1"))
	fillFares(a.m, maxLiveFares)
	if use := maps.Collect(a.m.View().LimitUses())["event_fares"]; use.Used != use.Max {
		t.Errorf("the use is %v", use)
	}
	a.want(t, CodeLimitReached, pricing("1", 7))
	a.want(t, CodeLimitReached, toCategory("5", "1-1-1"))
	a.want(t, CodeLimitReached, atOwnPrice(OpHold, "1-1-1", 99_999))
	a.want(t, CodeOverloaded, atOwnPrice(OpSale, "1-1-1", 99_999))
	hold := a.wantPlaces(t, "1@199", Request{Op: OpHold, Add: seats("1-1-1")})

	fillFares(a.m, maxFares)
	a.want(t, CodeLimitReached, Request{Op: OpChange, ID: hold, Add: seats("1-9-1")})
	a.want(t, CodeOverloaded, Request{Op: OpSale, Add: seats("1-9-1")})
	a.wantPlaces(t, "1@199", Request{Op: OpSale, Add: seats("1-1-2")})
	a.wantPlaces(t, "1@199", Request{Op: OpConfirm, ID: hold})

	a.want(t, CodeOK, configuring(FieldState, Config{State: SalePaused}))
	a.want(t, CodeOK, moveTo(MoveRequest{To: a.m.plan, OwnChart: true}))
	a.want(t, CodeOK, pricing("1", 7))
}

// column returns the label of one seat in each of the first rows of a stadium.
func column(plan *Plan, seat, rows int) (labels []string) {
	for _, r := range plan.rows[:rows] {
		labels = append(labels, plan.Label(r.first+uint32(seat)))
	}
	return labels
}

func TestRowsCanBeDividedOnlySoOften(t *testing.T) {
	plan := stadium(t, 8_000, 40)
	a := liveAsker(t, plan)
	for seat := range maxExtraBanks / 200 {
		a.want(t, CodeOK, toCategory(fmt.Sprint(5+seat), column(plan, seat, 200)...))
	}
	a.restart(t)
	before := a.m.Hash()
	a.want(t, CodeLimitReached, toCategory("40", "1-1-40"))
	if use := maps.Collect(a.m.View().LimitUses())["event_row_parts"]; use.Used != use.Max || a.m.Hash() != before {
		t.Errorf("the use is %v, or the refusal has changed the state", use)
	}
	a.want(t, CodeOK, toCategoryWhere("40", Where{Rows: []string{"1-2"}}))
	a.want(t, CodeOK, toCategory("40", "1-1-40"))
}

func TestTheRangeOfPricesCoversTheFreePlaces(t *testing.T) {
	a := liveAsker(t, stadium(t, 2_000, 5))
	fees := []Fee{{"order", FeePerOrder, 30, false}, {"all", FeePerTicket, 1, false}, {"paid", FeePerTicket, 2, true}}
	a.want(t, CodeOK, configuring(FieldFees, Config{Fees: fees}))
	a.want(t, CodeOK, pricing("1", 0))
	a.want(t, CodeOK, toCategory("5", "1-1-1"))
	fans := &BoxOfficeRequest{Allotment: &AllotmentPatch{Name: "fans"}}
	a.want(t, CodeOK, Request{Op: OpAllot, Add: seats("1-1-1"), BoxOffice: fans})
	ranges := map[string]string{"": "1 303 true", "fans": "503 503 true", "fans open": "1 503 true", "blocked": "0 0 false"}
	for names, want := range ranges {
		if got := fmt.Sprint(a.m.View().PriceRange(strings.Fields(names))); got != want {
			t.Errorf("%q: %s, want %s", names, got, want)
		}
	}
}

func TestRecordsHaveTheCategoryOfTheOwner(t *testing.T) {
	a, recorder := liveAsker(t, stadium(t, 2_000, 5)), &Recorder{}
	hold := a.want(t, CodeOK, Request{Op: OpHold, Add: seats("1-1-1")}).ID
	a.m.RecordTo(recorder)
	a.want(t, CodeOK, pricing("5", 450))
	a.want(t, CodeOK, toCategory("5", "1-1-1", "1-1-2"))
	a.want(t, CodeOK, toCategory("5", "1-1-1"))
	a.want(t, CodeOK, Request{Op: OpRelease, ID: hold})
	a.want(t, CodeOK, Request{Op: OpBlock, Add: seats("1-1-1")})
	a.want(t, CodeOK, Request{Op: OpSale, Add: seats("1-1-2")})
	var got []string
	err := eachRecord(recorder.Bytes(), func(c *Change) error {
		switch c.Cause {
		case OpConfigure:
			got = append(got, fmt.Sprint(c.Settings.LivePrices, len(c.Settings.Prices)))
		case OpCategorize:
			got = append(got, fmt.Sprint(c.Seats, " to ", c.Category))
		default:
			got = append(got, fmt.Sprint(c.Places[0].Category, "@", c.Places[0].Price))
		}
		return nil
	})
	if want := []string{"true 5", "2 to 5", "1@100", "5@450", "5@450"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("%q, %v", got, err)
	}
}

func TestMovedSeatsAreNumberedInChartOrder(t *testing.T) {
	plan, err := NewPlan(&PlanSpec{
		Categories: []CategorySpec{{Key: "1"}, {Key: "é"}},
		Rows:       []RowSpec{{Section: -1, Key: "A", Seats: []SeatSpec{{Label: "a"}, {Label: "b"}, {Label: "c"}}}},
		Listed:     []uint32{1, 2, 0},
		Tables:     []TableSpec{{Key: "T", Whole: true}},
	})
	if err != nil {
		t.Fatal(err)
	}
	a, move := liveAsker(t, plan), toCategory("e\u0301", "b", "c")
	move.Add.Tables = []string{"T"}
	a.want(t, CodeOK, move)
	a.want(t, CodeOK, pricing("e\u0301", 7))
	a.wantPlaces(t, "é@7", Request{Op: OpHold, Add: Selection{Tables: []string{"T"}}})
	if got := a.m.plan.MovedRuns(); !reflect.DeepEqual(got, [][]Run{nil, {{0, 1}, {2, 2}}}) {
		t.Error(got)
	}
	a.want(t, CodeOK, toCategoryWhere("1", Where{}))
	if got := a.m.plan.MovedRuns(); got != nil {
		t.Error(got)
	}
}
