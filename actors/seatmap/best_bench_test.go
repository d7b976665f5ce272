package seatmap

import (
	"encoding/binary"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// bestHall returns a venue of so many seats, in sections of 25 rows of 40 with an aisle in the middle, eight sections
// side by side, ranked by the distance to the stage, in four categories. The last row of each section has four
// accessible seats with a companion beside each.
func bestHall(tb testing.TB, seats int) *Plan {
	tb.Helper()
	const width, depth, abreast = 40, 25, 8
	spec := &PlanSpec{}
	for i := range 4 {
		spec.Categories = append(spec.Categories, CategorySpec{Key: fmt.Sprint(i + 1)})
	}
	for r := range seats / width {
		section := r / depth
		if section == len(spec.Sections) {
			spec.Sections = append(spec.Sections, SectionSpec{Key: fmt.Sprint(section + 1)})
		}
		row := RowSpec{Section: section, Key: fmt.Sprint(r%depth + 1)}
		for i := range width {
			x := float64(section%abreast)*45 - 157 + float64(i) - 19.5
			y := float64(section/abreast)*45 + float64(r%depth)*1.5 + 12
			s := SeatSpec{
				Label: fmt.Sprintf("%d-%d-%d", section+1, r%depth+1, i+1), Category: section * 4 * width * depth / seats % 4,
				Rank: uint32(math.Hypot(x, y) * 10), AisleAfter: i == width/2-1,
			}
			if r%depth == depth-1 && i < 8 {
				s.Flags = []SeatFlags{SeatAccessible, SeatCompanion}[i%2]
			}
			row.Seats = append(row.Seats, s)
		}
		spec.Rows = append(spec.Rows, row)
	}
	plan, err := NewPlan(spec)
	if err != nil {
		tb.Fatal(err)
	}
	return plan
}

// bestSizes is the mix of parties of one to eight, in a hundred.
var bestSizes = func() (sizes []int32) {
	for size, share := range []int{0, 8, 34, 15, 33, 3, 3, 2, 2} {
		for range share {
			sizes = append(sizes, int32(size))
		}
	}
	return sizes
}()

// bestShop asks for the best seats, and allocates nothing by itself.
type bestShop struct {
	m        *Map
	req      Request
	ans      Answer
	commands uint64
	random   *rand.Rand
	held     []ID
	filtered bool // a quarter of the parties name a category
	keys     []string
}

func newBestShop(tb testing.TB, plan *Plan) *bestShop {
	s := &bestShop{m: onSale(tb, plan), random: rand.New(rand.NewPCG(1, 5))}
	for _, c := range plan.Categories() {
		s.keys = append(s.keys, c.Key)
	}
	return s
}

// ask prepares a hold for the next party.
func (s *bestShop) ask(size int32) {
	s.prepare(OpHold)
	binary.BigEndian.PutUint64(s.req.ID[:], s.commands)
	s.req.BestAvailable.Quantity = size
	s.req.BestAvailable.Categories = s.req.BestAvailable.Categories[:0]
	if s.filtered && s.random.IntN(4) == 0 {
		s.req.BestAvailable.Categories = append(s.req.BestAvailable.Categories, s.keys[s.random.IntN(len(s.keys))])
	}
}

func (s *bestShop) prepare(op Op) {
	s.commands++
	s.req.Op, s.req.CallerKey = op, true
	binary.BigEndian.PutUint64(s.req.Key[:], s.commands*mixMultiplier)
	binary.BigEndian.PutUint64(s.req.Key[8:], s.commands)
	s.req.BestAvailable.Quantity = 0
}

func (s *bestShop) do() { s.m.Do(1_800_000_000_000, &s.req, &s.ans) }

// back gives a random hold back.
func (s *bestShop) back() {
	i := s.random.IntN(len(s.held))
	s.prepare(OpRelease)
	s.req.ID = s.held[i]
	s.held[i] = s.held[len(s.held)-1]
	s.held = s.held[:len(s.held)-1]
	s.do()
}

// fill sells the venue from empty to sold out; every fifth party gives its seats back later. Each hold is timed.
func (s *bestShop) fill(tb testing.TB, times []int64) []int64 {
	for s.m.Counts().Free > 0 {
		s.ask(bestSizes[s.random.IntN(len(bestSizes))])
		begin := time.Now()
		s.do()
		times = append(times, int64(time.Since(begin)))
		switch s.ans.Code {
		case CodeOK:
			s.held = append(s.held, s.ans.ID)
			if s.random.IntN(5) == 0 {
				s.back()
			}
		case CodeNotEnoughSeats:
		default:
			tb.Fatal(s.ans.Code, s.ans.Field, s.ans.Reason)
		}
	}
	return times
}

// clockNanos returns the time to read the clock twice.
func clockNanos() int64 {
	least := int64(math.MaxInt64)
	for range 10_000 {
		begin := time.Now()
		least = min(least, int64(time.Since(begin)))
	}
	return least
}

// BenchmarkBestAvailable fills a venue from empty to sold out, with parties of one to eight and some releases. The
// metrics are for one hold with all its changes, minus the time to read the clock. Every round makes the same
// decisions, so each hold's minimum over all rounds is reported too, which excludes the load of other processes.
func BenchmarkBestAvailable(b *testing.B) {
	for _, seats := range []int{2_000, 30_000, 100_000} {
		for _, filtered := range []bool{false, true} {
			b.Run(fmt.Sprintf("seats=%d/filtered=%t", seats, filtered), func(b *testing.B) {
				plan := bestHall(b, seats)
				var all, least, round []int64
				var bytes int
				for b.Loop() {
					s := newBestShop(b, plan)
					s.filtered = filtered
					round = s.fill(b, round[:0])
					bytes = s.m.seating.heapBytes()
					all = append(all, round...)
					if least == nil {
						least = slices.Clone(round)
					}
					for i := range least {
						least[i] = min(least[i], round[i])
					}
				}
				b.ReportMetric(0, "ns/op") // the time of a whole sale is not useful
				report(b, all, "")
				report(b, least, "-least")
				b.ReportMetric(float64(len(least)), "holds")
				b.ReportMetric(float64(bytes)/float64(seats), "index-B/seat")
			})
		}
	}
}

func report(b *testing.B, times []int64, kind string) {
	clock, sum := clockNanos(), int64(0)
	slices.Sort(times)
	for i := range times {
		times[i] -= clock
		sum += times[i]
	}
	b.ReportMetric(float64(sum)/float64(len(times)), "mean"+kind+"-ns")
	for _, at := range []struct {
		name  string
		share float64
	}{{"median", 0.5}, {"p99", 0.99}, {"p99.9", 0.999}, {"most", 1}} {
		b.ReportMetric(float64(times[int(at.share*float64(len(times)-1))]), at.name+kind+"-ns")
	}
}

// BenchmarkRefusals measures the end of a sale, when thousands ask for sold seats.
func BenchmarkRefusals(b *testing.B) {
	for _, seats := range []int{2_000, 100_000} {
		for _, c := range []struct {
			name        string
			bestRequest BestAvailable
		}{
			{"together", BestAvailable{Quantity: 2, Together: TogetherRequire}},
			{"category", BestAvailable{Quantity: 4, Categories: []string{"1"}}},
			{"more-than-left", BestAvailable{Quantity: 8}},
		} {
			b.Run(fmt.Sprintf("seats=%d/%s", seats, c.name), func(b *testing.B) {
				s := soldButSingles(b, bestHall(b, seats), c.name == "more-than-left")
				b.ReportAllocs()
				for b.Loop() {
					s.prepare(OpHold)
					binary.BigEndian.PutUint64(s.req.ID[:], s.commands)
					s.req.CallerKey, s.req.BestAvailable = false, c.bestRequest
					s.do()
					if s.ans.Code != CodeNotEnoughSeats {
						b.Fatal(s.ans.Code)
					}
				}
			})
		}
	}
}

// soldButSingles returns a venue with one free seat in every third row outside category 1, or with three free seats in
// all.
func soldButSingles(tb testing.TB, plan *Plan, few bool) *bestShop {
	s := newBestShop(tb, plan)
	left := 0
	for slot := range uint32(plan.Seats()) {
		single := plan.CategoryOf(slot) > 0 && slot%120 == 20 && (!few || left < 3)
		if single {
			left++
			continue
		}
		s.prepare(OpSale)
		binary.BigEndian.PutUint64(s.req.ID[:], s.commands)
		s.req.Add.Seats = append(s.req.Add.Seats[:0], plan.Label(slot))
		s.do()
	}
	s.req.Add.Seats = nil
	return s
}

// BenchmarkNotTogether seats a party that no row can seat, and gives its seats back: split where every row has a pair left,
// scattered where every third row has a single.
func BenchmarkNotTogether(b *testing.B) {
	for _, seats := range []int{2_000, 100_000} {
		for name, party := range map[string]int32{"split": 4, "scattered": 3} {
			b.Run(fmt.Sprintf("seats=%d/%s", seats, name), func(b *testing.B) {
				plan := bestHall(b, seats)
				s := newBestShop(b, plan)
				for slot := range uint32(plan.Seats()) {
					if name == "split" && slot%40 >= 10 && slot%40 < 12 || name == "scattered" && slot%120 == 20 {
						continue
					}
					s.prepare(OpSale)
					binary.BigEndian.PutUint64(s.req.ID[:], s.commands)
					s.req.Add.Seats = append(s.req.Add.Seats[:0], plan.Label(slot))
					s.do()
				}
				s.req.Add.Seats = nil
				b.ReportAllocs()
				for b.Loop() {
					s.ask(party)
					s.do()
					if s.ans.Code != CodeOK || s.ans.Together {
						b.Fatal(s.ans.Code, s.ans.Together)
					}
					s.held = append(s.held, s.ans.ID)
					s.back()
				}
			})
		}
	}
}

// BenchmarkBestAvailableInAllotments seats 20,000 parties in a venue with a tenth of its seats in an allotment, which
// some parties name.
func BenchmarkBestAvailableInAllotments(b *testing.B) {
	plan := bestHall(b, 100_000)
	for name, share := range map[string]int{"none": 0, "never-named": 1 << 30, "one-in-ten-names-it": 10, "half-name-it": 2} {
		b.Run(name, func(b *testing.B) {
			var plain, named []int64
			for b.Loop() {
				s := newBestShop(b, plan)
				if share > 0 {
					s.prepare(OpAllot)
					s.req.BoxOffice = &BoxOfficeRequest{Allotment: &AllotmentPatch{Name: "vip", AddWhere: &Where{Sections: []string{"1", "9"}}}}
					s.do()
				}
				vip := &BoxOfficeRequest{Allotments: []string{OpenPlaces, "vip"}}
				for i := range 20_000 {
					s.ask(bestSizes[s.random.IntN(len(bestSizes))])
					s.req.BoxOffice = nil
					if share > 0 && i%share == share/2 {
						s.req.BoxOffice = vip
					}
					begin := time.Now()
					s.do()
					if took := int64(time.Since(begin)); s.req.BoxOffice != nil {
						named = append(named, took)
					} else {
						plain = append(plain, took)
					}
					s.held = append(s.held, s.ans.ID)
					if s.random.IntN(5) == 0 {
						s.back()
					}
				}
			}
			b.ReportMetric(0, "ns/op")
			report(b, plain, "")
			if len(named) > 1 {
				report(b, named, "-named")
			}
		})
	}
}
