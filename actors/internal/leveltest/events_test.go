package leveltest

import (
	"fmt"
	"slices"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
)

// event is what stories know of an event.
type event struct {
	key      string
	chart    *command.Chart
	hasTypes bool
	// allotsAreas lets places of areas join allotments. 1.0.0 halts if a move renames an area with such a sold place.
	allotsAreas bool
	rooms       map[string]*room // by name
	purchases   []*purchase
}

// rowsOf has the rows that the stories put into each allotment.
var rowsOf = map[string]string{"fans": "AB", "agency": "C", seatmap.OpenPlaces: "DEF"}

var allotments = []string{"fans", "agency"}

func (e *event) area() string { return areaOf(e.chart) }

// areaOf returns the name of a chart's large area.
func areaOf(chart *command.Chart) string {
	if chart.Name == "arena" {
		return "Pit"
	}
	return "Floor"
}

func (s *story) anyEvent() *event { return s.eventAt(s.below(len(s.events))) }

// eventAt returns one of the world's events, and makes it if it is missing.
func (s *story) eventAt(slot int) *event {
	if s.events[slot] != nil {
		return s.events[slot]
	}

	// Names come again, so some events have a deleted namesake.
	e := &event{key: fmt.Sprintf("show-%d-%d", slot, s.below(8)), chart: s.charts[0], rooms: map[string]*room{}}
	if slot < groupSize {
		e.key = fmt.Sprintf("%s:%d-%d", group, slot, s.below(8))
	}
	for slices.Contains(s.retired, e.key) {
		e.key += "x"
	}
	s.events[slot] = e
	config := s.anyConfig()
	e.hasTypes, e.allotsAreas = len(config.TicketTypes) > 0, s.chance(50)
	s.create(e, config)

	for _, name := range allotments {
		s.allot(e, name)
	}
	for _, name := range roomNames {
		if s.chance(45) {
			s.putRoom(e, name)
		}
	}
	return e
}

func (s *story) create(e *event, config seatmap.Config) {
	s.send("install chart", command.Command{Kind: command.KindInstallChart, Chart: e.chart})
	s.send("create event", command.Command{Kind: command.KindCreateEvent, Event: e.key, Create: &command.Create{
		Chart: e.chart.Name, Plan: e.chart.Plan, Config: config, Key: s.newKey(),
		By: from(s.world, feature.NamedCreators, 50, "planner"),
	}})
}

func (w *world) anyPrices() (prices []seatmap.CategoryPrice) {
	for _, category := range categories {
		price := oneOf[int64](w.dice, 0, 1_000, 4_500, 4_500, 9_000, 12_050)
		prices = append(prices, seatmap.CategoryPrice{Category: category, Price: price})
	}
	return prices
}

func (w *world) anyTicketTypes() []seatmap.TicketType {
	return []seatmap.TicketType{
		{Key: "adult"},
		{Key: "child", Price: seatmap.AmountOf(oneOf[int64](w.dice, 0, 2_000, 6_000)), Prices: w.anyPrices()[:w.below(2)]},
		{Key: "guest", Price: seatmap.AmountOf(0), BoxOfficeOnly: true},
	}
}

func (w *world) anyFees() []seatmap.Fee {
	amount := oneOf[int64](w.dice, 150, 350)
	return []seatmap.Fee{
		{Key: "booking", Per: seatmap.FeePerOrder, Amount: amount, PaidOnly: w.happens(feature.PaidOnlyFees, 50)},
		{Key: "system", Per: seatmap.FeePerTicket, Amount: 99, PaidOnly: w.happens(feature.PaidOnlyFees, 50)},
	}[:w.between(1, 2)]
}

func (w *world) anyConfig() seatmap.Config {
	buyers := oneOf(w.dice, seatmap.BuyersOptional, seatmap.BuyersRequired, seatmap.BuyersByLimit)
	return seatmap.Config{
		Name: oneOf(w.dice, "Opening", "Première"), Currency: "CHF", State: seatmap.SaleOn, Prices: w.anyPrices(),
		StartsAtMillis: w.nowMillis + oneOf[int64](w.dice, -40*day, -40*day, 10*day),
		HoldTTLSeconds: oneOf[int32](w.dice, 20, 480, 480), HoldExtensions: oneOf[int32](w.dice, 0, 1, 5),
		PlacesPerHold: oneOf[int32](w.dice, 4, 8, 8), PlacesPerBuyer: oneOf[int32](w.dice, 0, 0, 6, 12),
		Orphans:     oneOf(w.dice, seatmap.OrphansAllow, seatmap.OrphansAllow, seatmap.OrphansAvoid, seatmap.OrphansRefuse),
		Buyers:      from(w, feature.BuyerRule, 50, buyers),
		TicketTypes: from(w, feature.TicketTypes, 70, w.anyTicketTypes()),
		Fees:        from(w, feature.TicketTypes, 70, w.anyFees()),
		TimeZone:    from(w, feature.Locales, 50, "Europe/Zurich"),
		LivePrices:  w.happens(feature.LivePrices, 60),
	}
}

func (s *story) configure(kind string, e *event, set seatmap.ConfigField, config seatmap.Config) bool {
	q := seatmap.Request{Op: seatmap.OpConfigure, Patch: &seatmap.ConfigPatch{Set: set, Config: config}}
	if s.happens(feature.Desk, 15) {
		q.WithBoxOffice().IfRunning = true
	}
	if s.happens(feature.BoxOffice, 3) {
		q.WithBoxOffice().IfVersion = uint32(s.between(1, 5))
	}
	return succeeded(s.send(kind, toEvent(e.key, q)))
}

// setState tries twice, since configure may add a condition.
func (s *story) setState(e *event, state seatmap.SaleState) {
	config := seatmap.Config{State: state}
	if !s.configure("set state", e, seatmap.FieldState, config) {
		s.configure("set state", e, seatmap.FieldState, config)
	}
}

// changeSettings changes some settings, or interrupts a sale for a while.
func (s *story) changeSettings() {
	e, config := s.anyEvent(), s.anyConfig()
	switch s.below(10) {
	case 0:
		s.setState(e, oneOf(s.dice, seatmap.SalePaused, seatmap.SalePaused, seatmap.SaleClosed, seatmap.SaleDraft))
		s.comeBackTo(e)
		s.setState(e, seatmap.SaleOn)
	case 1:
		const window = seatmap.FieldSaleOpens | seatmap.FieldSaleCloses
		config.SaleOpensMillis, config.SaleClosesMillis = s.soon(2*second), s.soon(10*second)
		s.configure("set sale's window", e, window, config)
		s.shopAt(e)
		s.configure("set sale's window", e, window, seatmap.Config{})
	case 2, 3:
		s.setState(e, seatmap.SaleOn)
	default:
		config.DoorsOpenMillis = from(s.world, feature.BoxOffice, 40, s.soon(20*minute))
		set := draw(s.dice, s.level, settings)
		if s.configure("change settings", e, set, config) && set == seatmap.FieldTicketTypes {
			e.hasTypes = len(config.TicketTypes) > 0
		}
	}
}

var settings = []weighted[seatmap.ConfigField]{
	{1, feature.First, seatmap.FieldName | seatmap.FieldStartsAt},
	{2, feature.First, seatmap.FieldHoldTTL | seatmap.FieldHoldExtensions},
	{3, feature.First, seatmap.FieldPlacesPerHold | seatmap.FieldPlacesPerBuyer},
	{1, feature.First, seatmap.FieldOrphans},
	{1, feature.BuyerRule, seatmap.FieldBuyers},
	{2, feature.TicketTypes, seatmap.FieldTicketTypes},
	{2, feature.TicketTypes, seatmap.FieldFees},
	{1, feature.BoxOffice, seatmap.FieldDoorsOpen | seatmap.FieldCurrency},
	{1, feature.Locales, seatmap.FieldTimeZone},
	{1, feature.LivePrices, seatmap.FieldLivePrices},
}

func (s *story) changePrices() { s.changePricesOf(s.anyEvent()) }

func (s *story) changePricesOf(e *event) {
	prices := s.anyPrices()
	if s.happens(feature.LivePrices, 40) {
		prices = prices[s.below(len(prices)):][:1]
	}
	s.configure("change prices", e, seatmap.FieldPrices, seatmap.Config{Prices: prices})
}

func (w *world) anyWhere(e *event) *seatmap.Where {
	row := "S-" + string(oneOf(w.dice, []rune("ABCDEF")...))
	return &seatmap.Where{
		Rows: sometimes(w.dice, 85, []string{row}), Categories: sometimes(w.dice, 20, categories[:1]),
		Sections: sometimes(w.dice, 10, []string{"S"}), Accessible: w.chance(10),
		Areas: from(w, feature.WholeAreas, 10, []string{oneOf(w.dice, e.area(), "Café")}),
	}
}

func (s *story) moveCategory() { s.moveCategoryOf(s.anyEvent(), s.anySeats("ABCDEF", s.between(1, 6))) }

func (s *story) moveCategoryOf(e *event, seats []string) {
	patch := &seatmap.CategoryPatch{Key: oneOf(s.dice, categories...), AddWhere: sometimes(s.dice, 15, s.anyWhere(e))}
	s.send("move to a category", toEvent(e.key, seatmap.Request{
		Op: seatmap.OpCategorize, Add: seatsNamed(seats...), BoxOffice: &seatmap.BoxOfficeRequest{Category: patch},
	}))
}

// block takes places off sale, and most often puts them back.
func (s *story) block() {
	e := s.anyEvent()
	places := s.anySelection(e, "ABCDEF")
	s.send("block", toEvent(e.key, seatmap.Request{Op: seatmap.OpBlock, Add: places}))
	if s.chance(90) {
		s.send("unblock", toEvent(e.key, seatmap.Request{Op: seatmap.OpUnblock, Add: places}))
	}
}

func (s *story) sendAllotment(kind string, e *event, q seatmap.Request, patch seatmap.AllotmentPatch) {
	if !e.allotsAreas {
		q.Add.Areas = nil
	}
	if !e.allotsAreas && patch.AddWhere != nil {
		patch.AddWhere.Areas = nil
	}
	q.BoxOffice = &seatmap.BoxOfficeRequest{Allotment: &patch}
	s.send(kind, toEvent(e.key, q))
}

// allot gives an allotment its usual rows, and resets its times.
func (s *story) allot(e *event, name string) {
	where := &seatmap.Where{}
	for _, row := range rowsOf[name] {
		where.Rows = append(where.Rows, "S-"+string(row))
	}
	q := seatmap.Request{Op: seatmap.OpAllot}
	q.Add.Areas = sometimes(s.dice, 70, []seatmap.AreaQuantity{{Area: e.area(), Quantity: 6}})
	s.sendAllotment("allot", e, q,
		seatmap.AllotmentPatch{Name: name, AddWhere: where, Set: seatmap.SetOpens | seatmap.SetReleases})
}

func (s *story) changeAllotment() { s.changeAllotmentOf(s.anyEvent(), oneOf(s.dice, allotments...)) }

func (s *story) changeAllotmentOf(e *event, name string) {
	q, patch := seatmap.Request{Op: seatmap.OpAllot}, seatmap.AllotmentPatch{Name: name}
	switch s.below(10) {
	case 0:
		s.sendAllotment("delete allotment", e, seatmap.Request{Op: seatmap.OpUnallot}, patch)
		return
	case 1:
		patch.Set, patch.ReleasesMillis = seatmap.SetReleases, s.soon(20*minute)
	case 2:
		patch.Set, patch.OpensMillis = seatmap.SetOpens, s.soon(minute)-30*second
	case 3:
		q.Add, q.Remove = s.anySelection(e, "ABCDEF"), sometimes(s.dice, 50, s.anySelection(e, rowsOf[name]))
	case 4:
		patch.AddWhere, patch.RemoveWhere = sometimes(s.dice, 20, s.anyWhere(e)), s.anyWhere(e)
	default:
		s.allot(e, name)
		return
	}
	s.sendAllotment("change allotment", e, q, patch)
}

// moveEvent pauses a sale, waits for its holds, and moves the event to a chart.
func (s *story) moveEvent() {
	e, chart := s.anyEvent(), oneOf(s.dice, s.charts[0], s.charts[0], s.charts[1], s.charts[1], s.charts[2])
	if s.chance(90) {
		s.send("install chart", command.Command{Kind: command.KindInstallChart, Chart: chart})
	}
	if s.chance(90) {
		s.setState(e, seatmap.SalePaused)
	}
	s.nowMillis += sometimes[int64](s.dice, 80, 15*minute)

	move := seatmap.MoveRequest{
		Chart: chart.Name, Plan: chart.Plan, BestAvailable: s.chance(80), DryRun: s.chance(15),
		Prices: sometimes(s.dice, 30, s.anyPrices()),
	}
	mayRename := !e.allotsAreas || s.level > feature.LastingLimits
	if area := areaOf(chart); mayRename && area != e.area() && s.chance(85) {
		move.Places = []seatmap.Swap{{From: e.area(), To: area}}
	}
	if s.chance(25) {
		move.Places = append(move.Places, seatmap.Swap{From: "A-1", To: "D-12"}, seatmap.Swap{From: "D-12", To: "A-1"})
	}
	q := seatmap.Request{Op: seatmap.OpMove, BoxOffice: &seatmap.BoxOfficeRequest{Move: &move}}
	if succeeded(s.send("move event", toEvent(e.key, q))) && !move.DryRun {
		e.chart = chart
	}
	s.setState(e, seatmap.SaleOn)
}

// retireEvent closes or cancels an event, and lets another event take its place.
func (s *story) retireEvent() {
	slot := s.below(len(s.events))
	e := s.eventAt(slot)
	state := seatmap.SaleClosed
	if s.happens(feature.BoxOffice, 50) {
		state = seatmap.SaleCancelled
	}
	s.setState(e, state)
	s.comeBackTo(e)

	if s.events[slot] == e {
		s.events[slot], s.retired = nil, append(s.retired, e.key)
	}
}

// deleteEvent tries to delete a retired event, or sometimes an event in use.
func (s *story) deleteEvent() {
	key := s.anyEvent().key
	if len(s.retired) > 0 && s.chance(90) {
		key = oneOf(s.dice, s.retired...)
	}
	if !succeeded(s.send("delete event", toEvent(key, seatmap.Request{Op: seatmap.OpDelete}))) {
		return
	}

	s.retired = slices.DeleteFunc(s.retired, func(retired string) bool { return retired == key })
	for slot, e := range s.events {
		if e != nil && e.key == key {
			s.events[slot] = nil
		}
	}
}
