package seatmap

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/parterre/parterre/actors/feature"
)

// dice decides what a random history does.
type dice interface{ IntN(n int) int }

// rapidDice lets rapid decide, so that it can shrink a history that fails.
type rapidDice struct{ t *rapid.T }

func (d rapidDice) IntN(n int) int { return rapid.IntRange(0, n-1).Draw(d.t, "die") }

// times makes the random runs longer; `make simulate` sets it.
var times = flag.Int("times", 1, "how many times as many random histories and wishes")

const (
	historySequences = 5_000
	historyCommands  = 36
	checkEvery       = 12 // commands; all invariants and the state hash from scratch
)

func TestRandomHistoriesAnswerAsTheModelDoes(t *testing.T) {
	const shards = 4
	for shard := range shards {
		t.Run(fmt.Sprint("shard ", shard), func(t *testing.T) {
			t.Parallel()
			plans := smallVenues(t)
			for seed := shard; seed < *times*historySequences; seed += shards {
				random := rand.New(rand.NewPCG(uint64(seed), 20))
				h := newHistory(t, random, plans[seed%len(plans)])
				for range historyCommands {
					h.step()
				}
				if err := h.end(); err != nil {
					t.Fatalf("seed %d: %v\n%s", seed, err, h.story())
				}
			}
		})
	}
}

// The same with rapid, which shrinks a history that fails to the few commands that matter.
func TestRandomHistoriesShrunk(t *testing.T) {
	plans := smallVenues(t)
	rapid.Check(t, func(t *rapid.T) {
		d := rapidDice{t}
		h := newHistory(t, d, plans[d.IntN(len(plans))])
		for range d.IntN(60) {
			h.step()
		}
		if err := h.end(); err != nil {
			t.Fatalf("%v\n%s", err, h.story())
		}
	})
}

// venue is a plan and what it was made of.
type venue struct {
	spec *PlanSpec
	plan *Plan
}

// smallVenues returns venues with few places, so that random parties compete.
func smallVenues(t testing.TB) (venues []venue) {
	seats := func(row string, category, n, aisle int) (seats []SeatSpec) {
		for i := range n {
			seats = append(seats, SeatSpec{Label: row + "-" + fmt.Sprint(i+1), Category: category, AisleAfter: i+1 == aisle})
		}
		return seats
	}
	categories := []CategorySpec{{Key: "1", Name: "Front"}, {Key: "2", Name: "Back"}}
	specs := []*PlanSpec{
		{
			Categories: categories, Sections: []SectionSpec{{Key: "A"}, {Key: "B"}},
			Rows: []RowSpec{{Section: 0, Key: "1", Seats: seats("A-1", 0, 5, 3)}, {Section: 1, Key: "1", Seats: seats("B-1", 1, 4, 0)}},
			Tables: []TableSpec{
				{Key: "T1", Category: 0, Whole: true, Seats: make([]SeatSpec, 8)},
				{Key: "T2", Category: 1, Seats: seats("T2", 1, 3, 0)},
				{Key: "T3", Category: 1, Whole: true},
			},
			Areas: []AreaSpec{
				{Key: "Floor", Category: 1, Section: -1, Capacity: 9}, {Key: "Bar", Category: 0, Section: 1, Capacity: 4},
			},
		},
		{Categories: categories, Rows: []RowSpec{{Section: -1, Key: "1", Seats: seats("1", 0, 3, 0)}, {Section: -1, Key: "2", Seats: seats("2", 1, 3, 2)}}},
		{Categories: categories, Areas: []AreaSpec{{Key: "Floor", Category: 1, Section: -1, Capacity: 20}}},
		{
			Categories: categories, Listed: []uint32{9, 7, 5, 3, 1, 0, 2, 4, 6, 8},
			Rows: []RowSpec{{Section: -1, Key: "1", Seats: seats("1", 0, 7, 0)}, {Section: -1, Key: "2", Seats: seats("2", 1, 3, 0)}},
		},
	}
	for i, flags := range map[int]SeatFlags{0: SeatRestrictedView, 3: SeatAccessible, 4: SeatCompanion} {
		specs[3].Rows[0].Seats[i].Flags = flags
	}
	specs[3].Rows[0].Seats[6].Category = 1
	for _, spec := range specs {
		plan, err := NewPlan(spec)
		if err != nil {
			t.Fatal(err)
		}
		venues = append(venues, venue{spec, plan})
	}
	return venues
}

// history is one random history played to a map, to a replica that builds no answers, and to the model; at some moment
// the map is frozen, and later restored as another replica.
type history struct {
	t        interface{ Fatal(...any) }
	d        dice
	venue    venue
	now      int64
	m        *Map
	replica  *Map
	model    *model
	ids      []ID
	requests []told
	frozen   *Frozen
	freezeAt int
	raiseAt  int // number of the first request at feature level 2; 0 = the newest level throughout
	tail     int
	err      error
}

type told struct {
	now int64
	req Request
	ans Answer
}

func newHistory(t interface{ Fatal(...any) }, d dice, v venue) *history {
	config := DefaultConfig()
	config.State, config.Currency, config.HoldTTLSeconds = SaleOn, "CHF", 150
	config.Prices = []CategoryPrice{{"1", 12000}, {"2", 6500}}
	config.PlacesPerHold = int32(2 + d.IntN(5))
	config.PlacesPerBuyer = int32(d.IntN(3) * 4)
	config.HoldExtensions = int32(d.IntN(3))
	config.Orphans = []OrphanRule{OrphansAvoid, OrphansRefuse}[d.IntN(2)]
	h := &history{t: t, d: d, venue: v, now: 1_800_000_000_000, freezeAt: d.IntN(30), raiseAt: d.IntN(3) * d.IntN(30)}
	if h.level(0) >= feature.TicketTypes {
		config.TicketTypes, config.Fees = h.types()
	}
	h.model = newModel(v.spec, config)
	if d.IntN(4) == 0 {
		h.model.maxKeys, h.model.maxRefusals, h.model.maxTombstones = 8+d.IntN(8), 1+d.IntN(4), 1+d.IntN(3)
		h.model.maxPayments = 4 * h.model.maxRefusals
	}
	for _, m := range []**Map{&h.m, &h.replica} {
		made, err := New(v.plan, &config)
		if err != nil {
			t.Fatal(err)
		}
		made.limits.keys, made.limits.refusals, made.limits.tombstones = h.model.maxKeys, h.model.maxRefusals, h.model.maxTombstones
		made.limits.payments = h.model.maxPayments
		*m = made
	}
	return h
}

func (h *history) step() {
	if h.err != nil {
		return
	}
	if len(h.requests) == h.freezeAt {
		h.frozen, h.tail = h.m.Freeze(), len(h.requests)
	}
	if h.d.IntN(3) > 0 { // else at the same moment, so that holds are due together
		h.now += 1_000 * int64(h.d.IntN(25))
	}
	if h.d.IntN(25) == 0 {
		h.now += KeyLifeMillis / 3
	}
	h.play(h.request())
}

// play gives a request to the maps and to the model, and compares their answers.
func (h *history) play(req Request) {
	h.model.level = h.level(len(h.requests))
	h.m.At(h.model.level)
	h.replica.At(h.model.level)
	want := h.model.do(h.now, &req)
	var got Answer
	h.m.Do(h.now, &req, &got)
	h.replica.Do(h.now, &req, nil)
	h.requests = append(h.requests, told{h.now, req, cloneAnswer(&got)})
	h.err = h.compare(&got, &want)
}

// level returns the feature level at which a request is decided.
func (h *history) level(request int) uint8 {
	if request < h.raiseAt {
		return feature.First
	}
	if h.raiseAt > 0 && request < 2*h.raiseAt+20 {
		return feature.ReleaseForGood
	}
	if h.raiseAt%2 == 1 {
		return feature.BuyerTokens
	}
	return feature.Newest
}

func cloneAnswer(a *Answer) Answer {
	c := *a
	c.Places, c.Labels, c.Cancelled = slices.Clone(a.Places), slices.Clone(a.Labels), slices.Clone(a.Cancelled)
	c.Fees = slices.Clone(a.Fees)
	return c
}

// levelOf returns the lowest feature level at which every member can read an answer that its leader forwards.
func levelOf(a *Answer) uint8 {
	typed := slices.ContainsFunc(a.Places, func(p Place) bool { return p.Type != "" })
	switch {
	case a.Metadata != "":
		return feature.Metadata
	case a.Code > CodeWaitingRoom, a.Version != 0, a.Ticket != nil, a.Moved != nil:
		return feature.BoxOffice
	case a.HasDue, a.Due != 0, a.Unpriced, len(a.Fees) > 0, typed:
		return feature.TicketTypes
	case a.ConfirmedAtMillis != 0, len(a.Cancelled) > 0:
		return feature.OrderHistory
	}
	return feature.First
}

func (h *history) compare(got, want *Answer) error {
	if need := levelOf(got); need > h.model.level {
		return fmt.Errorf("answered\n%+v, which needs level %d, at level %d", *got, need, h.model.level)
	}
	if !want.HasDue { // a retry after an upgrade gets it
		got.Due = 0
	}
	if !sameAnswer(got, want) {
		return fmt.Errorf("answered\n%+v, the model\n%+v", *got, *want)
	}
	if len(h.requests)%checkEvery == 0 {
		if err := errors.Join(h.m.Check(), h.compareLists()); err != nil {
			return err
		}
	}
	if h.m.Hash() != h.replica.Hash() {
		return fmt.Errorf("state hash is %x, the replica's %x", h.m.Hash(), h.replica.Hash())
	}
	if h.m.Revision() != h.model.revision {
		return fmt.Errorf("revision is %d, the model's %d", h.m.Revision(), h.model.revision)
	}
	h.model.reach = []string{OpenPlaces}
	return errors.Join(h.compareView(h.m.View()), h.compareAllotments(h.m.View()))
}

// compareView compares a view with what the model may take.
func (h *history) compareView(p *View) error {
	if states := string(p.AppendStates(nil)); states != h.model.states() {
		return fmt.Errorf("states are %s, the model's %s", states, h.model.states())
	}
	for i := range h.venue.spec.Areas {
		if state := p.AreaState(i); state != h.model.areaState(h.venue.spec.Areas[i].Key) {
			return fmt.Errorf("area %d is %+v, the model's %+v", i, state, h.model.areaState(h.venue.spec.Areas[i].Key))
		}
	}
	return nil
}

func sameAnswer(a, b *Answer) bool {
	type bare struct {
		code                        Code
		replayed, created, together bool
		state                       HoldState
		extensions, expired         int32
		version                     uint32
		revision                    uint64
		id                          ID
		text                        [6]string
		expires, confirmed, total   int64
		due                         int64
		unpriced                    bool
	}
	strip := func(a *Answer) bare {
		return bare{
			a.Code, a.Replayed, a.Created, a.Together, a.State, a.ExtensionsLeft, a.Expired, a.Version, a.Revision, a.ID,
			[6]string{a.Buyer, a.Reference, a.Currency, a.Field, a.Reason, a.Metadata},
			a.ExpiresAtMillis, a.ConfirmedAtMillis, a.Total, a.Due, a.Unpriced,
		}
	}
	return strip(a) == strip(b) && slices.Equal(a.Places, b.Places) && slices.Equal(a.Labels, b.Labels) &&
		slices.Equal(a.Cancelled, b.Cancelled) && sameTicket(a.Ticket, b.Ticket) && slices.Equal(a.Fees, b.Fees)
}

// story returns the history in words, for a failure message.
func (h *history) story() string {
	var b strings.Builder
	for _, told := range h.requests {
		fmt.Fprintf(&b, "%d %s %+v\n\t%+v\n", told.now, told.req.Op, told.req, told.ans)
	}
	return b.String()
}

// end compares replay(snapshot + tail) with replay(all), byte for byte.
func (h *history) end() error {
	if h.err != nil {
		return h.err
	}
	if err := h.m.Check(); err != nil || h.frozen == nil {
		return err
	}
	var snapshot, all, again bytes.Buffer
	if err := h.frozen.Encode(&snapshot); err != nil {
		return err
	}
	restored, err := Restore(h.venue.plan, &snapshot)
	if err != nil {
		return err
	}
	restored.limits = h.m.limits
	for i, told := range h.requests[h.tail:] {
		var ans Answer
		restored.At(h.level(h.tail + i))
		restored.Do(told.now, &told.req, &ans)
		if !sameAnswer(&ans, &told.ans) {
			return fmt.Errorf("restored, it answered\n%+v, before\n%+v", ans, told.ans)
		}
	}
	_ = h.m.Freeze().Encode(&all)
	_ = restored.Freeze().Encode(&again)
	if !bytes.Equal(all.Bytes(), again.Bytes()) {
		return fmt.Errorf("snapshot and tail make another state than the whole log")
	}
	return restored.Check()
}

func (h *history) request() Request {
	ops := []Op{
		OpHold, OpHold, OpHold, OpHold, OpConfirm, OpConfirm, OpConfirm, OpSale, OpRelease, OpRelease, OpExtend, OpChange, OpChange, OpChange,
		OpCancel, OpCancel, OpBlock, OpUnblock, OpConfigure, OpGetHold, OpGetOrder, OpExpire,
	}
	boxOffice := h.level(len(h.requests)) >= feature.BoxOffice
	if boxOffice {
		ops = append(ops, OpAllot, OpAllot, OpUnallot)
	}
	if len(h.requests) > 0 && h.d.IntN(8) == 0 {
		again := h.requests[h.d.IntN(len(h.requests))].req
		if h.d.IntN(5) == 0 {
			again.Fingerprint++
		}
		if again.Op != OpChangeOrder { // the price list may be another one
			return again
		}
	}
	n := len(h.requests) + 1
	req := Request{
		Op: ops[h.d.IntN(len(ops))], CallerKey: h.d.IntN(2) == 0, Retake: h.d.IntN(2) == 0,
		Buyer: []string{"", "anna", "ben"}[h.d.IntN(3)], Reference: []string{"", "psp-1", "psp-2"}[h.d.IntN(3)],
		TTLSeconds: int32(h.d.IntN(4) * 50), Limit: int32(h.d.IntN(3)), Fingerprint: uint64(n),
	}
	if h.d.IntN(10) > 0 {
		req.Key[0], req.Key[1] = byte(n), byte(n>>8)
	}
	req.ID[0], req.ID[1] = byte(n), 1
	if req.Op == OpHold || req.Op == OpSale {
		h.ids = append(h.ids, req.ID)
	} else if len(h.ids) > 0 {
		req.ID = h.ids[len(h.ids)-1-h.d.IntN(min(len(h.ids), 6))]
		if known := h.known(); len(known) > 0 && h.d.IntN(8) > 0 {
			req.ID = known[h.d.IntN(len(known))]
			if h.d.IntN(4) > 0 {
				req.Buyer = h.model.holds[req.ID].buyer // others do not find it
			}
		}
	}
	switch req.Op {
	case OpConfigure:
		req.Patch = h.patch()
	case OpCancel:
		for range h.d.IntN(3) {
			req.Tickets = append(req.Tickets, h.ticket(req.ID))
		}
	case OpChange:
		if h.d.IntN(3) > 0 {
			h.removal(req.ID, &req.Remove)
		}
		if h.d.IntN(3) > 0 {
			h.choose(&req.Add)
		}
	case OpHold, OpSale, OpBlock, OpUnblock:
		h.choose(&req.Add)
		if (req.Op == OpHold || req.Op == OpSale) && h.d.IntN(4) == 0 {
			h.bestRequest(&req)
		}
	}
	if boxOffice { // no earlier log has it
		h.boxOffice(&req)
		h.nameAllotments(&req)
	}
	return req
}

// known returns the held holds, or all holds if no hold is held.
func (h *history) known() (ids []ID) {
	for _, all := range []bool{false, true} {
		for _, id := range h.ids {
			if hold := h.model.holds[id]; hold != nil && (all || hold.state == HoldHeld) {
				ids = append(ids, id)
			}
		}
		if len(ids) > 0 {
			break
		}
	}
	return ids
}

// boxOffice sets box office fields in some requests.
func (h *history) boxOffice(req *Request) {
	if h.d.IntN(6) == 0 {
		req.WithBoxOffice().Override = true
	}
	if h.d.IntN(2) == 0 && (req.Op == OpHold || req.Op == OpSale || req.Op == OpChange) {
		h.nameFares(req)
	}
	if req.Op == OpConfirm && h.level(len(h.requests)) >= feature.WaivedFees && h.d.IntN(3) == 0 {
		req.WithBoxOffice().NoOrderFees = true
	}
	if h.d.IntN(4) == 0 && (req.Op == OpConfirm || req.Op == OpSale) {
		h.expect(req)
	}
	if h.d.IntN(6) == 0 && (req.Op == OpConfigure || req.Op == OpCancel) {
		req.WithBoxOffice().IfVersion = uint32(1 + h.d.IntN(3))
	}
	if h.d.IntN(8) == 0 && (req.Op == OpChange || req.Op == OpCancel) {
		h.split(req)
	}
	if h.d.IntN(12) == 0 && req.Op != OpHold && req.Op != OpSale {
		h.gate(req)
		return
	}
	if hold := h.model.holds[req.ID]; hold != nil && hold.book == h.model.book && (req.Op == OpChange || req.Op == OpCancel) &&
		h.d.IntN(6) == 0 {
		h.changeOrder(req, hold)
	}
	if h.level(len(h.requests)) >= feature.ReplacedTickets && h.d.IntN(2) == 0 {
		h.replace(req)
	}
}

// changeOrder turns a request about a hold or order into one that changes what an order has.
func (h *history) changeOrder(req *Request, hold *modelHold) {
	req.Op, req.Add, req.Remove, req.Tickets = OpChangeOrder, Selection{}, Selection{}, nil
	if h.d.IntN(2) == 0 {
		h.removal(req.ID, &req.Remove)
	}
	if h.d.IntN(2) == 0 {
		h.choose(&req.Add)
	}
	slots := h.model.slots
	for range h.d.IntN(3) {
		if len(slots) == 0 {
			break
		}
		swap := Swap{slots[h.d.IntN(len(slots))], slots[h.d.IntN(len(slots))]}
		if len(hold.seats) > 0 {
			swap.From = hold.seats[h.d.IntN(len(hold.seats))]
		}
		req.WithBoxOffice().Swap = append(req.WithBoxOffice().Swap, swap)
	}
}

// split turns a request about a hold or order into one that splits it.
func (h *history) split(req *Request) {
	req.Op, req.Add, req.Remove, req.Tickets = OpSplit, Selection{}, Selection{}, nil
	if hold := h.model.holds[req.ID]; hold != nil && hold.state == HoldConfirmed {
		req.Op = OpSplitOrder
	}
	h.removal(req.ID, &req.Add)
	for range 1 + h.d.IntN(3) {
		req.Tickets = append(req.Tickets, h.ticket(req.ID))
	}
	into := &req.WithBoxOffice().Into
	into[0], into[1] = byte(len(h.requests)+1), 2
	h.ids = append(h.ids, *into)
}

// bestRequest turns chosen seats into a best-available request, mostly.
func (h *history) bestRequest(req *Request) {
	if h.d.IntN(12) > 0 {
		req.Add.Seats = nil
	}
	if len(h.requests)%2 == 0 {
		req.Add = Selection{}
	}
	req.BestAvailable.Quantity, req.BestAvailable.Together = int32(1+h.d.IntN(4)), Together(h.d.IntN(3))
	if h.d.IntN(3) == 0 {
		req.BestAvailable.Categories = []string{[]string{"1", "2"}[h.d.IntN(2)]}
	}
}

// choose selects some places, now and then one that does not exist.
func (h *history) choose(s *Selection) {
	spec := h.venue.spec
	if slots := h.model.slots; len(slots) > 0 {
		first := h.d.IntN(len(slots))
		for i := range 1 + h.d.IntN(3) - h.d.IntN(6)/5 {
			if label := slots[(first+i)%len(slots)]; h.model.places[label].table {
				s.Tables = append(s.Tables, label)
			} else {
				s.Seats = append(s.Seats, label)
			}
		}
	}
	if len(spec.Areas) > 0 && (len(h.model.slots) == 0 || h.d.IntN(2) == 0) {
		for i := range 1 + h.d.IntN(2) {
			area := spec.Areas[(i+h.d.IntN(5)/4)%len(spec.Areas)].Key
			s.Areas = append(s.Areas, AreaQuantity{area, int32(1 + h.d.IntN(4) - h.d.IntN(9)/8)})
		}
	}
	switch h.d.IntN(60) {
	case 0:
		s.Seats = append(s.Seats, "nowhere")
	case 1:
		s.Tables = append(s.Tables, "T2")
	case 2:
		s.Areas = append(s.Areas, AreaQuantity{"Moon", 1})
	case 3: // a name that belongs in another part of the selection
		s.Seats = append(s.Seats, []string{"T1", "T2", "Floor"}[h.d.IntN(3)])
	case 4:
		s.Tables = append(s.Tables, []string{"A-1-1", "Floor"}[h.d.IntN(2)])
	case 5:
		s.Areas = append(s.Areas, AreaQuantity{[]string{"A-1-1", "T1", "T2"}[h.d.IntN(3)], 1})
	}
}

// removal selects places that the hold has, mostly.
func (h *history) removal(id ID, s *Selection) {
	hold := h.model.holds[id]
	if hold == nil || h.d.IntN(6) == 0 {
		h.choose(s)
		return
	}
	for _, label := range hold.seats {
		if h.d.IntN(2) == 0 {
			s.Seats = append(s.Seats, label)
		}
	}
	for _, label := range hold.tables {
		if h.d.IntN(2) == 0 {
			s.Tables = append(s.Tables, label)
		}
	}
	for _, a := range hold.areas {
		if h.d.IntN(2) == 0 {
			s.Areas = append(s.Areas, AreaQuantity{a.area, 1 + int32(h.d.IntN(int(a.quantity)))})
		}
	}
}

// ticket returns one of the order's tickets, mostly.
func (h *history) ticket(id ID) uint32 {
	if hold := h.model.holds[id]; hold != nil && h.d.IntN(6) > 0 {
		if places := h.model.shown(hold).Places; len(places) > 0 {
			return places[h.d.IntN(len(places))].Ticket
		}
	}
	return uint32(h.d.IntN(len(h.model.slots) + 12))
}

// types returns ticket types and fees, or none.
func (h *history) types() (types []TicketType, fees []Fee) {
	switch h.d.IntN(4) {
	case 0:
		types = []TicketType{{Key: "adult"}, {Key: "child", Prices: []CategoryPrice{{"2", 1}}}}
	case 1:
		types = []TicketType{{Key: "child"}, {Key: "adult", Price: AmountOf(5)}, {Key: "guest", Price: AmountOf(0), BoxOfficeOnly: true}}
	}
	if h.d.IntN(2) == 0 {
		paidOnly := len(types) == 3 && h.level(0) >= feature.PaidOnlyFees // with the guests
		fees = []Fee{{"booking", FeePerOrder, 350, paidOnly}, {"system", FeePerTicket, 100, paidOnly}}
	}
	return types, fees
}

func (h *history) patch() *ConfigPatch {
	p := &ConfigPatch{}
	switch h.d.IntN(10) {
	case 9:
		h.model.level = h.level(len(h.requests))
		if h.model.level >= feature.BoxOffice {
			p.Set = FieldTicketTypes | FieldFees
			p.Config.TicketTypes, p.Config.Fees = h.types()
			break
		}
		fallthrough
	case 8:
		h.model.level = h.level(len(h.requests))
		if h.model.level >= feature.BuyerRule { // no earlier log has it
			p.Set, p.Config.Buyers = FieldBuyers, BuyerRule(1+h.d.IntN(3))
			break
		}
		fallthrough
	case 7:
		p.Set, p.Config.Orphans = FieldOrphans, OrphanRule(1+h.d.IntN(3))
	case 0:
		p.Set = FieldPrices
		if h.d.IntN(4) > 0 {
			p.Config.Prices = []CategoryPrice{{"2", int64(h.d.IntN(3))}, {"1", int64(h.d.IntN(3))}}
		}
	case 1:
		p.Set, p.Config.State = FieldState, SaleState(1+h.d.IntN(4))
	case 2:
		p.Set, p.Config.State = FieldState, SaleOn
		h.model.level = h.level(len(h.requests))
		if h.model.level >= feature.BoxOffice && h.d.IntN(3) == 0 {
			p.Set, p.Config.State, p.Config.DoorsOpenMillis = FieldState|FieldDoorsOpen, SaleCancelled, h.now+int64(h.d.IntN(30_000))
		}
	case 3:
		p.Set, p.Config.SaleClosesMillis = FieldSaleCloses|FieldState, int64(h.d.IntN(2))*(h.now+int64(h.d.IntN(100_000)))
		p.Config.State = SaleOn
	case 4:
		p.Set, p.Config.PlacesPerHold, p.Config.HoldTTLSeconds = FieldPlacesPerHold|FieldHoldTTL, int32(1+h.d.IntN(6)), int32(30+h.d.IntN(60))
	case 5:
		p.Set, p.Config.PlacesPerBuyer = FieldPlacesPerBuyer, int32(h.d.IntN(8))
	case 6:
		p.Set, p.Config.HoldExtensions = FieldHoldExtensions, int32(h.d.IntN(3))
	}
	return p
}
