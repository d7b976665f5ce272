package seatmap

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/parterre/parterre/actors/feature"
)

const (
	bestVenues       = 4_000 // 100,000 best-available requests
	requestsPerVenue = 26
	bigVenues        = 100
	requestsPerBig   = 60
	bestCheckEvery   = 16 // steps; all invariants, the trees against trees made anew
	bestNowMillis    = 1_800_000_000_000
	bestSnapshotAt   = requestsPerVenue / 2
	bestHoldSeconds  = 600
)

func TestBestAvailableIsTheOptimumOfTheWrittenScore(t *testing.T) {
	const shards = 4
	for shard := range shards {
		t.Run(fmt.Sprint("shard ", shard), func(t *testing.T) {
			t.Parallel()
			met := map[string]int{}
			for seed := shard; seed < *times*bestVenues; seed += shards {
				random := rand.New(rand.NewPCG(uint64(seed), 3))
				playRequests(t, random, randomVenue(random, 3, 5, 12), requestsPerVenue, seed, met)
			}
			t.Log(met)
			// The comparison proves nothing about a rule that never applied.
			for _, rule := range []string{
				"no single", "a single", "split 2", "split 3", "split 4", "scattered", "scattered over sections", "best ranks", "nothing",
				"all seats: no single", "all seats: split 2", "all seats: scattered", "all seats: best ranks",
				"accessible: no single", "accessible: a single", "accessible: split 2", "accessible: split 3", "accessible: nothing",
				CodeWouldLeaveOrphan.String(), CodeOK.String(), "given back: " + CodeWouldLeaveOrphan.String(), "given back: " + CodeOK.String(),
			} {
				if met[rule] < 5 {
					t.Errorf("%q decided %d wishes only: %v", rule, met[rule], met)
				}
			}
		})
	}
}

func TestBestAvailableIsTheOptimumInBiggerVenues(t *testing.T) {
	for seed := range *times * bigVenues {
		random := rand.New(rand.NewPCG(uint64(seed), 4))
		categories, rows, seats := 3, 16, 90 // rows of more than a word
		switch seed % 4 {
		case 1:
			rows, seats = 700, 5 // trees of four levels
		case 2:
			categories, rows, seats = 60, 6, 150 // more categories in a row than have masks
		case 3:
			categories, rows, seats = 1, 2, 100
		}
		playRequests(t, random, randomVenue(random, categories, rows, seats), requestsPerBig, seed, map[string]int{})
	}
}

// randomVenue returns a venue with up to that many categories, rows and seats per row, and with every feature that
// affects best available.
func randomVenue(random *rand.Rand, categories, rows, seats int) *PlanSpec {
	spec := &PlanSpec{}
	for i := range 1 + random.IntN(categories) {
		spec.Categories = append(spec.Categories, CategorySpec{Key: fmt.Sprint("c", i)})
	}
	for i := range 1 + random.IntN(3) {
		spec.Sections = append(spec.Sections, SectionSpec{Key: fmt.Sprint("s", i)})
	}
	sections := random.IntN(3) // in order; by turns; none
	rankMost := []int{1, 3, 1000, 1 << 32}[random.IntN(4)]
	mixed, special, aisles := random.IntN(2) == 0, random.IntN(3) == 0, random.IntN(2) == 0
	if seats <= 12 && random.IntN(3) == 0 { // short rows, one behind the other: parties must be split
		spec.Categories, spec.Sections, mixed, aisles, seats = spec.Categories[:1], spec.Sections[:1], false, false, 4
		special = random.IntN(2) == 0
	}
	count := 1 + random.IntN(rows)
	atTheBack, last := random.IntN(2) == 0, fmt.Sprint("r", count-1) // where accessible seats stand
	fill := func(name string, most int) (made []SeatSpec) {
		category := random.IntN(len(spec.Categories))
		for i := range 1 + random.IntN(most) {
			if mixed && random.IntN(4) == 0 {
				category = random.IntN(len(spec.Categories))
			}
			s := SeatSpec{Label: fmt.Sprint(name, "-", i), Category: category, Rank: uint32(random.IntN(rankMost))}
			if special && random.IntN(4) == 0 && (!atTheBack || name == last) {
				s.Flags = SeatFlags(1 + random.IntN(7))
			}
			s.AisleAfter = aisles && random.IntN(5) == 0
			made = append(made, s)
		}
		return made
	}
	for i := range count {
		section := i * len(spec.Sections) / count
		switch sections {
		case 1:
			section = i % len(spec.Sections)
		case 2:
			section = random.IntN(len(spec.Sections)+1) - 1
		}
		spec.Rows = append(spec.Rows, RowSpec{Section: section, Seats: fill(fmt.Sprint("r", i), seats)})
	}
	for i := range random.IntN(3) {
		spec.Tables = append(spec.Tables, TableSpec{Key: fmt.Sprint("T", i), Whole: random.IntN(2) == 0, Seats: fill(fmt.Sprint("t", i), 4)})
	}
	return spec
}

// bestPlay is one event to which random things happen, best-available requests above all.
type bestPlay struct {
	random   *rand.Rand
	spec     *PlanSpec
	m, other *Map // other is restored from a snapshot midway, and must behave the same
	refModel *refModel
	config   Config
	level    uint8
	ids      []ID
	commands uint64
	allotted bool           // some seats are in allotments
	taking   []string       // the allotments that the next request names
	met      map[string]int // how often which rule decided
}

func playRequests(t *testing.T, random *rand.Rand, spec *PlanSpec, bestRequests, seed int, met map[string]int) {
	plan, err := NewPlan(spec)
	if err != nil {
		t.Fatal(err)
	}
	g := &bestPlay{random: random, spec: spec, refModel: newRefModel(spec), config: DefaultConfig(), met: met}
	g.level = uint8(1 + random.IntN(2))
	g.config.State, g.config.PlacesPerHold, g.config.HoldTTLSeconds = SaleOn, 12, bestHoldSeconds
	g.refModel.big = len(g.refModel.seats) > 64
	if g.refModel.big {
		g.config.PlacesPerHold = 60
	}
	g.config.Orphans = OrphanRule(1 + random.IntN(3))
	if random.IntN(2) == 0 {
		g.config.Prices = g.prices()
	}
	if g.m, err = New(plan, &g.config); err != nil {
		t.Fatal(err)
	}
	g.allotted = seed%4 == 0
	if g.allotted {
		g.level = feature.Newest
		g.allot("vip")
		g.allot("press")
	}
	for range random.IntN(4) * len(g.refModel.seats) / 12 {
		g.do(&Request{Op: OpBlock, Add: Selection{Seats: []string{g.label()}}})
	}
	for step := 0; bestRequests > 0; step++ {
		if bestRequests == bestSnapshotAt {
			g.level = max(g.level, uint8(1+random.IntN(2))) // a cluster's level may rise at any time
			g.other = g.restored(t)
		}
		asked, err := g.step()
		if err != nil {
			t.Fatalf("seed %d, step %d: %v", seed, step, err)
		}
		if asked {
			bestRequests--
		}

		if step%bestCheckEvery == 0 {
			if err := g.m.Check(); err != nil {
				t.Fatalf("seed %d, step %d: %v", seed, step, err)
			}
		}
		if g.other != nil && g.other.Hash() != g.m.Hash() {
			t.Fatalf("seed %d, step %d: the restored replica decided otherwise", seed, step)
		}
	}
}

func (g *bestPlay) restored(t *testing.T) *Map {
	var b bytes.Buffer
	if err := g.m.Freeze().Encode(&b); err != nil {
		t.Fatal(err)
	}
	m, err := Restore(g.m.plan, &b)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func (g *bestPlay) prices() (prices []CategoryPrice) {
	for _, c := range g.spec.Categories {
		prices = append(prices, CategoryPrice{c.Key, int64(g.random.IntN(4))})
	}
	return prices
}

func (g *bestPlay) label() string {
	return g.m.plan.Label(uint32(g.random.IntN(len(g.refModel.seats))))
}

func (g *bestPlay) do(req *Request) (ans Answer) {
	g.commands++
	if len(g.taking) > 0 && (req.Op == OpHold || req.Op == OpSale) {
		req.WithBoxOffice().Allotments = g.taking
	}
	binary.BigEndian.PutUint64(req.Key[:], g.commands)
	if req.ID.IsZero() {
		binary.BigEndian.PutUint64(req.ID[:], g.commands)
	}
	now := int64(bestNowMillis + 20_000*g.commands) // so that holds expire after thirty commands
	g.m.At(g.level)
	g.m.Do(now, req, &ans)
	if g.other != nil {
		g.other.At(g.level)
		g.other.Do(now, req, nil)
	}
	if ans.Code == CodeOK && (req.Op == OpHold || req.Op == OpSale) {
		g.ids = append(g.ids, ans.ID)
	}
	return ans
}

// step does one random thing, and compares best-available requests with the reference model.
func (g *bestPlay) step() (asked bool, err error) {
	g.taking = nil
	if g.allotted && g.random.IntN(8) == 0 {
		g.allot([]string{"vip", "press"}[g.random.IntN(2)])
	}
	for _, name := range []string{OpenPlaces, "vip", "press"} {
		if g.allotted && g.random.IntN(2) == 0 {
			g.taking = append(g.taking, name)
		}
	}
	switch dice := g.random.IntN(20); {
	case dice < 11:
		return true, g.bestRequest()
	case dice < 13:
		return false, g.choose()
	case dice < 14 && g.random.IntN(2) == 0:
		return false, g.giveBack()
	case dice < 14:
		op := []Op{OpBlock, OpUnblock}[g.random.IntN(2)]
		g.do(&Request{Op: op, Add: Selection{Seats: []string{g.label()}}})
	case dice < 15 && g.random.IntN(3) == 0:
		patch := &ConfigPatch{Set: FieldOrphans | FieldPrices}
		patch.Config.Orphans, patch.Config.Prices = OrphanRule(1+g.random.IntN(3)), g.prices()
		g.do(&Request{Op: OpConfigure, Patch: patch})
		g.config.Orphans, g.config.Prices = patch.Config.Orphans, patch.Config.Prices
	case len(g.ids) > 0:
		req := &Request{Op: []Op{OpRelease, OpRelease, OpCancel, OpChange}[g.random.IntN(4)], ID: g.ids[g.random.IntN(len(g.ids))]}
		if req.Op == OpChange {
			req.Add.Seats = []string{g.label()}
		}
		g.do(req)
	}
	return false, nil
}

// allot puts some neighbours into an allotment, even if they have an owner.
func (g *bestPlay) allot(name string) {
	req := &Request{Op: OpAllot}
	req.WithBoxOffice().Allotment = &AllotmentPatch{Name: name}
	first := g.random.IntN(len(g.refModel.seats))
	for seat := first; seat < min(first+1+g.random.IntN(8), len(g.refModel.seats)); seat++ {
		req.Add.Seats = append(req.Add.Seats, g.m.plan.Label(uint32(seat)))
	}
	g.do(req)
}

// look shows the reference model the seats that the next request may take, after due holds have expired.
func (g *bestPlay) look() {
	g.do(&Request{Op: OpExpire, Limit: 1 << 30})
	g.commands-- // the next command is decided at the same time
	p := g.m.View()
	if len(g.taking) > 0 {
		p = p.TakingFrom(g.taking)
	}
	for i := range g.refModel.seats {
		g.refModel.seats[i].free = p.Status(uint32(i)) == StatusFree
	}
	g.refModel.orphans, g.refModel.level, g.refModel.prices = g.config.Orphans, g.level, nil
	for _, price := range g.config.Prices {
		g.refModel.prices = append(g.refModel.prices, price.Price)
	}
}

func (g *bestPlay) bestRequest() error {
	g.look()
	r := g.random
	w, tw := BestAvailable{Quantity: int32(1 + r.IntN(6)), Together: Together(r.IntN(3))}, refRequest{}
	if r.IntN(8) == 0 {
		w.Quantity = int32(1 + r.IntN(int(g.config.PlacesPerHold)))
	}
	if r.IntN(2) == 0 && g.special() || r.IntN(20) == 0 {
		w.Accessible = int32(r.IntN(min(3, int(w.Quantity)) + 1))
	}
	if r.IntN(6) == 0 {
		w.MinPrice, w.MaxPrice = int64(r.IntN(3)), int64(r.IntN(2)*3)
	}
	if r.IntN(5) == 0 {
		for range 1 + r.IntN(2) {
			i := r.IntN(len(g.spec.Sections))
			w.Sections, tw.sections = append(w.Sections, g.spec.Sections[i].Key), append(tw.sections, i)
		}
	}
	if r.IntN(5) == 0 {
		for range 1 + r.IntN(2) {
			i := r.IntN(len(g.spec.Categories))
			w.Categories, tw.categories = append(w.Categories, g.spec.Categories[i].Key), append(tw.categories, i)
		}
	}
	tw.party, tw.accessible, tw.together, tw.low, tw.high = int(w.Quantity), int(w.Accessible), w.Together, w.MinPrice, w.MaxPrice
	want := g.refModel.choose(&tw)
	g.met[g.refModel.by]++
	ans := g.do(&Request{Op: []Op{OpHold, OpHold, OpSale}[r.IntN(3)], BestAvailable: w})
	if want == nil {
		if ans.Code != CodeNotEnoughSeats {
			return fmt.Errorf("%+v: nothing fits, answered %s %v\n%s", w, ans.Code, ans.Places, g.picture())
		}
		if r.IntN(2) == 0 {
			g.empty()
		}
		return nil
	}
	var got []int
	for _, p := range ans.Places {
		slot, _ := g.m.plan.Slot(p.Label)
		got = append(got, int(slot))
	}
	if ans.Code != CodeOK || !slices.Equal(got, want) {
		return fmt.Errorf("%+v: want %v, answered %s %s %v\n%s", w, want, ans.Code, ans.Field, got, g.picture())
	}
	return nil
}

// special reports whether the venue has accessible seats.
func (g *bestPlay) special() bool {
	return slices.ContainsFunc(g.refModel.seats, func(s refSeat) bool { return s.accessible })
}

// empty makes room again.
func (g *bestPlay) empty() {
	for _, id := range g.ids {
		g.do(&Request{Op: OpRelease, ID: id})
		g.do(&Request{Op: OpCancel, ID: id})
	}
	g.ids = g.ids[:0]
	for i := range g.refModel.seats {
		if g.random.IntN(3) > 0 {
			g.do(&Request{Op: OpUnblock, Add: Selection{Seats: []string{g.m.plan.Label(uint32(i))}}})
		}
	}
}

// choose holds chosen seats, and compares with every other choice in the same free runs.
func (g *bestPlay) choose() error {
	g.look()
	var slots []int
	var labels []string
	first := g.random.IntN(len(g.refModel.seats))
	for seat := first; seat < len(g.refModel.seats) && len(slots) < 4; seat++ {
		if g.refModel.seats[seat].free && g.random.IntN(2) == 0 {
			slots, labels = append(slots, seat), append(labels, g.m.plan.Label(uint32(seat)))
		}
	}
	if len(slots) == 0 {
		return nil
	}
	for _, slot := range slots {
		if first, last := g.refModel.run(slot); g.level >= feature.OrphanRules && last-first > 12 {
			return nil // too many other choices to try all
		}
	}
	want, code := []string(nil), CodeOK
	if g.config.Orphans == OrphansRefuse {
		for _, seat := range g.refModel.orphansOf(slots, slots, slots) {
			want, code = append(want, g.m.plan.Label(uint32(seat))), CodeWouldLeaveOrphan
		}
	}
	if ans := g.do(&Request{Op: OpHold, Add: Selection{Seats: labels}}); ans.Code != code || !slices.Equal(ans.Labels, want) {
		return fmt.Errorf("%v: want %s %v, answered %s %v\n%s", labels, code, want, ans.Code, ans.Labels, g.picture())
	}
	g.met[code.String()]++
	return nil
}

// giveBack takes seats out of a hold, and compares with every other way to keep as many of them.
func (g *bestPlay) giveBack() error {
	g.taking = nil // giving back needs no allotment
	g.look()
	if len(g.ids) == 0 || g.level < feature.OrphanRules {
		return nil
	}
	id := g.ids[g.random.IntN(len(g.ids))]
	held := g.do(&Request{Op: OpGetHold, ID: id})
	g.commands-- // the change is decided at the same time
	var kept, gone []int
	var labels []string
	for _, p := range held.Places {
		slot, _ := g.m.plan.Slot(p.Label)
		if seat := &g.refModel.seats[slot]; held.State == HoldHeld {
			seat.free, seat.mine = true, true
		}
		if g.random.IntN(2) == 0 {
			kept = append(kept, int(slot))
		} else {
			gone, labels = append(gone, int(slot)), append(labels, p.Label)
		}
	}
	defer func() {
		for i := range g.refModel.seats {
			g.refModel.seats[i].mine = false
		}
	}()
	if held.State != HoldHeld || len(kept) == 0 || len(gone) == 0 {
		return nil
	}
	for _, slot := range gone {
		if first, last := g.refModel.run(slot); last-first > 12 {
			return nil // too many other choices to try all
		}
	}
	want, code := []string(nil), CodeOK
	if g.config.Orphans == OrphansRefuse {
		for _, seat := range g.refModel.orphansOf(kept, gone, nil) {
			want, code = append(want, g.m.plan.Label(uint32(seat))), CodeWouldLeaveOrphan
		}
	}
	if ans := g.do(&Request{Op: OpChange, ID: id, Remove: Selection{Seats: labels}}); ans.Code != code || !slices.Equal(ans.Labels, want) {
		return fmt.Errorf("give back %v: want %s %v, answered %s %v\n%s", labels, code, want, ans.Code, ans.Labels, g.picture())
	}
	g.met["given back: "+code.String()]++
	return nil
}

// picture draws the venue for a failure message.
func (g *bestPlay) picture() string {
	out := fmt.Sprintf("level %d, orphans %d, prices %v", g.level, g.config.Orphans, g.config.Prices)
	for i, s := range g.refModel.seats {
		if i == g.refModel.rows[s.row].first {
			out += fmt.Sprintf("\nsection %d, slot %d:", g.refModel.rows[s.row].section, i)
		}
		letter := map[bool]string{true: "f", false: "x"}[s.free]
		out += fmt.Sprintf(" %s%d/%d", letter, s.category, s.rank)
		if s.accessible {
			out += "A"
		}
		if s.companion {
			out += "C"
		}
		if s.soldAlone {
			out += "!"
		}
		if !s.linked {
			out += " |"
		}
	}
	return out
}
