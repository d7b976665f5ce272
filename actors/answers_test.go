package actors

import (
	"runtime"
	"slices"
	"testing"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
)

// longHistory is the number of records that openWithLongOrder gives an order.
const longHistory = 3_200

// openWithLongOrder creates the event tour:a with the order idOf(1), which has 32 tickets and a long history.
func (r *replica) openWithLongOrder() {
	r.t.Helper()
	r.Raise(feature.Newest)
	r.open(12, "tour:a")

	sale := hold("tour:a", 1)
	sale.Request.Op, sale.Request.Reference, sale.Request.Add = seatmap.OpSale, "psp-1", floor(32)
	sale.Request.BoxOffice = &seatmap.BoxOfficeRequest{Override: true}
	places := r.do(sale, seatmap.CodeOK).Places

	for n := range uint64(longHistory / len(places)) {
		change := confirm("tour:a", 100+n, 1)
		change.Request.Op, change.Request.BoxOffice = seatmap.OpChangeOrder, &seatmap.BoxOfficeRequest{MayPrice: true}
		for _, place := range places {
			replacement := seatmap.Replacement{Ticket: place.Ticket, Price: seatmap.AmountOf(int64(1 + n%2))}
			change.Request.BoxOffice.Replace = append(change.Request.BoxOffice.Replace, replacement)
		}
		r.do(change, seatmap.CodeOK)
	}
}

// allocatedBy returns how many bytes a function allocates.
func allocatedBy(do func()) uint64 {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	do()
	runtime.ReadMemStats(&after)
	return after.TotalAlloc - before.TotalAlloc
}

func TestAnEntryBuildsOnlyTheLargeAnswersThatFit(t *testing.T) {
	read := command.Command{
		Kind: command.KindEvent, Event: "tour:a", Request: seatmap.Request{Op: seatmap.OpGetOrder, ID: idOf(1)},
	}
	retried := confirm("tour:a", 2, 1)
	retried.Request.CallerKey = true
	joint := aboutTogether(3, seatmap.OpConfirm, seatmap.ID{})
	joint.Parts = []command.Command{confirm("tour:a", 3, 1)}
	joint.Request.WithBoxOffice().ExpectedTotal = seatmap.AmountOf(64)

	for name, c := range map[string]command.Command{"read": read, "retried key": retried, "group": joint} {
		for _, rooms := range []string{"", " behind a room"} {
			t.Run(name+rooms, func(t *testing.T) {
				leader, follower := newReplica(t), newReplica(t)
				for _, r := range []*replica{leader, follower} {
					r.openWithLongOrder()
					if rooms != "" {
						r.ask("tour:a", fifoRoom(2))
					}
				}
				checkCrowdedEntry(t, leader, follower, c)
			})
		}
	}
}

// checkCrowdedEntry decides an entry with a command 1,000 times, and then with a write that has a small answer.
func checkCrowdedEntry(t *testing.T, leader, follower *replica, c command.Command) {
	small := hold("tour:a", 4, "A-1")
	small.Request.BoxOffice = &seatmap.BoxOfficeRequest{Override: true}
	commands := append(slices.Repeat([]command.Command{c}, 1_000), small)

	var results []command.Result
	if bytes := allocatedBy(func() { results = leader.apply(commands...) }); bytes > 2*command.MaxResultsBytes {
		t.Errorf("the leader allocated %d MiB", bytes>>20)
	}

	var err error
	if bytes := allocatedBy(func() { err = follower.try(commands, nil) }); bytes > command.MaxResultsBytes {
		t.Errorf("the follower allocated %d MiB", bytes>>20)
	}
	if err != nil || follower.Hash() != leader.Hash() {
		t.Errorf("the follower has decided otherwise; error: %v", err)
	}

	kept := 0
	for ; results[kept].LargeBytes() > 0; kept++ {
		answer := &results[kept].Answer
		if c.Kind == command.KindGroup {
			answer = &results[kept].Parts[0].Answer
		}
		if len(answer.Cancelled) != longHistory || answer.Total != 64 {
			t.Fatalf("result %d has %d records and the total %d", kept, len(answer.Cancelled), answer.Total)
		}
	}
	if kept < 10 || kept > 100 {
		t.Fatalf("%d large results were kept", kept)
	}

	want := seatmap.CodeOK // a write was decided, and must not look refused
	if c.Request.Op.ReadOnly() {
		want = seatmap.CodeOverloaded
	}
	for i := kept; i < 1_000; i++ {
		if r := &results[i]; r.Answer.Code != want || r.Dropped != (want == seatmap.CodeOK) || r.LargeBytes() > 0 {
			t.Fatalf("result %d is %v, dropped: %t", i, r.Answer.Code, r.Dropped)
		}
	}
	if r := &results[1_000]; r.Dropped || len(r.Answer.Places) != 1 || r.Answer.Total != 12_000 {
		t.Errorf("the small result is %+v", r)
	}
	if again := leader.apply(c)[0]; again.LargeBytes() == 0 {
		t.Errorf("the next entry has no room: %+v", again)
	}
}

// A follower builds short answers, but needs the total of a replayed part to decide the other parts.
func TestAFollowerTotalsAllPlacesOfAReplayedPart(t *testing.T) {
	leader, follower := newReplica(t), newReplica(t)
	large, small := hold("tour:a", 1), hold("tour:b", 2, "A-1")
	large.Request.Add = floor(tooLong + 1)

	jointly := func(total int64, parts ...command.Command) command.Command {
		c := aboutTogether(3, seatmap.OpConfirm, seatmap.ID{})
		c.Parts, c.Request.CallerKey = parts, false
		c.Request.WithBoxOffice().ExpectedTotal = seatmap.AmountOf(total)
		return c
	}

	var totals [2]int64
	for _, r := range []*replica{leader, follower} {
		r.Raise(feature.FinalRefusals - 1) // from that level on, a key that has bought one part buys no other
		r.open(12, "tour:a", "tour:b")
		large.Request.BoxOffice = &seatmap.BoxOfficeRequest{Override: true}
		totals[0] = r.do(large, seatmap.CodeOK).Total
		totals[1] = r.do(small, seatmap.CodeOK).Total
		r.do(jointly(totals[0], confirm("tour:a", 3, 1)), seatmap.CodeOK)
	}

	both := jointly(totals[0]+totals[1], confirm("tour:a", 3, 1), confirm("tour:b", 3, 2))
	result := leader.apply(both)[0]
	if len(result.Parts) != 2 || !result.Parts[0].Answer.Replayed || result.Parts[1].Answer.Replayed {
		t.Fatalf("the leader answers %v with %d parts", result.Answer.Code, len(result.Parts))
	}

	err := follower.try([]command.Command{both}, nil)
	if err != nil || follower.Hash() != leader.Hash() {
		t.Errorf("the follower has decided otherwise; error: %v", err)
	}
}
