package seatmap

import (
	"fmt"
	"slices"
	"testing"
)

// allot puts the seats from..to-1 into the allotment with that number.
func (s *bestShop) allot(tb testing.TB, number, from, to int, releasesMillis int64) {
	s.prepare(OpAllot)
	patch := &AllotmentPatch{Name: fmt.Sprint("a", number), Set: SetReleases, ReleasesMillis: releasesMillis}
	s.req.BoxOffice = &BoxOfficeRequest{Allotment: patch}
	for slot := from; slot < to; slot++ {
		s.req.Add.Seats = append(s.req.Add.Seats, s.m.plan.Label(uint32(slot)))
	}
	s.do()
	s.req.BoxOffice, s.req.Add.Seats = nil, nil
	if s.ans.Code != CodeOK {
		tb.Fatal(s.ans.Code, s.ans.Field, s.ans.Reason)
	}
}

// divided returns a shop with three quarters of its seats in so many allotments, and a request for each.
func divided(tb testing.TB, plan *Plan, allotments int, also ...string) (s *bestShop, sets []*BoxOfficeRequest) {
	s, size := newBestShop(tb, plan), plan.Seats()*3/4/allotments
	for i := range allotments {
		s.allot(tb, i, i*size, (i+1)*size, 0)
		sets = append(sets, &BoxOfficeRequest{Allotments: append([]string{fmt.Sprint("a", i)}, also...)})
	}
	return s, sets
}

// holdFrom seats a party, and releases a hold if there are more than most.
func (s *bestShop) holdFrom(set *BoxOfficeRequest, most int) {
	s.ask(bestSizes[s.random.IntN(len(bestSizes))])
	s.req.BoxOffice = set
	s.do()
	s.req.BoxOffice = nil
	if s.ans.Code == CodeOK {
		s.held = append(s.held, s.ans.ID)
	}
	if len(s.held) > most {
		s.back()
	}
}

func TestASeatingThatIsTakenOverEqualsANewOne(t *testing.T) {
	const allotments, seats = 12, 3_000
	s, _ := divided(t, bestHall(t, seats), allotments)
	for step := range 300 {
		if step%10 == 0 { // half of these changes release their allotment
			from := s.random.IntN(seats - 50)
			s.allot(t, s.random.IntN(allotments), from, from+50, s.random.Int64N(2))
		}
		set := &BoxOfficeRequest{}
		for range 3 {
			set.Allotments = append(set.Allotments, fmt.Sprint("a", s.random.IntN(allotments)))
		}
		if s.random.IntN(2) == 0 {
			set.Allotments = append(set.Allotments, OpenPlaces)
		}
		s.holdFrom(set, 100)
		all := &s.m.allotments.seatings
		used := all.kept[slices.IndexFunc(all.kept, func(s reachedSeating) bool { return s.lastRequest == all.requests })]
		if err := s.m.checkSeatingOf(used.seating, &reach{set: used.set}); err != nil {
			t.Fatalf("step %d: %v", step, err)
		}
	}
}

func TestManySetsOfAllotmentsBuildFewSeatingsAndIdleOnesAreDropped(t *testing.T) {
	for allotments, want := range map[int]int{5: 5, maxReachedSeatings + 1: maxReachedSeatings, 200: 1} {
		s, sets := divided(t, bestHall(t, 8_000), allotments)
		built := map[*seating]bool{}
		for i := range 3 * allotments {
			s.holdFrom(sets[i%allotments], 10)
			for _, kept := range s.m.allotments.seatings.kept {
				built[kept.seating] = true
			}
		}
		for range 2 * idleRequests {
			s.holdFrom(sets[0], 10)
		}
		if left := len(s.m.allotments.seatings.kept); len(built) != want || left != 1 {
			t.Errorf("%d sets: %d seatings were built, want %d; %d are left", allotments, len(built), want, left)
		}
	}
}

// BenchmarkSetsOfAllotments measures a hold and a release on 60,000 seats, with sets that take turns.
func BenchmarkSetsOfAllotments(b *testing.B) {
	plan := bestHall(b, 60_000)
	for _, also := range [][]string{nil, {OpenPlaces}} {
		for _, allotments := range []int{4, 5, 20, 32, 33, 64, 250} {
			b.Run(fmt.Sprintf("open=%t/sets=%d", also != nil, allotments), func(b *testing.B) {
				s, sets := divided(b, plan, allotments, also...)
				for i := range 2_000 {
					s.holdFrom(sets[i%allotments], 2_000)
				}
				for i := 0; b.Loop(); i++ {
					s.holdFrom(sets[i%allotments], 2_000)
				}
				b.ReportMetric(float64(s.m.allotments.seatingBytes())/60_000, "index-B/seat")
			})
		}
	}
}
