package compare

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/parterre/parterre/bench/peers"
	"github.com/parterre/parterre/bench/report"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// text returns a result as a terminal shows it.
func text(t *testing.T, r *Result) string {
	t.Helper()
	var b strings.Builder
	if err := report.WriteText(&b, &report.Run{Comparisons: []report.Comparison{*r.Document()}}); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func options(t *testing.T, systems ...System) Options {
	return Options{
		Systems: systems, Hall: hall, Works: []Work{Chosen, Best}, Clients: []int{2, 4}, Rounds: 2,
		Duration: 50 * time.Millisecond, Dir: t.TempDir(),
	}
}

func TestSystemsTakeTurnsAndEverySecondRoundGoesBackwards(t *testing.T) {
	var starts []string
	var systems []System
	for _, name := range []string{"a", "ours", "b"} {
		m := newMemory(name)
		m.starts = &starts
		systems = append(systems, System{Peer: m, Ours: name == "ours"})
	}
	o := options(t, systems...)
	r, err := Run(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	if want := []string{"a", "ours", "b", "b", "ours", "a"}; !slices.Equal(starts, want) {
		t.Errorf("turns were %v, want %v", starts, want)
	}
	for _, s := range r.systems {
		if len(s.cells) != 4 {
			t.Errorf("%s has %d cells, want 2 works × 2 numbers of clients", s.facts.Name, len(s.cells))
		}
		for _, c := range s.cells {
			if slices.Contains(c.rounds, nil) || c.failure != "" {
				t.Errorf("%s was not measured in every round: %s", c.String(), c.failure)
			}
		}
	}
	if left, err := os.ReadDir(o.Dir); err != nil || len(left) != 0 {
		t.Errorf("left behind: %v, %v", left, err)
	}
}

func TestAMissingOrFailingPeerIsReported(t *testing.T) {
	missing, failing := newMemory("missing"), newMemory("failing")
	missing.fault, failing.fault = "start", "error"
	r, err := Run(
		t.Context(),
		options(t, System{Peer: missing}, System{Peer: failing}, System{Peer: newMemory("ours"), Ours: true}),
	)
	if err != nil {
		t.Fatal(err)
	}
	shown := text(t, r)
	for _, want := range []string{"ABSENT: The missing was not measured: not installed", "FAILED: The failing", errBroken.Error()} {
		if !strings.Contains(shown, want) {
			t.Errorf("the result does not say %q:\n%s", want, shown)
		}
	}
	if s := r.Document().System("The missing"); s == nil || s.Absent == "" {
		t.Error("the report does not name the absent peer")
	}
}

func TestARoundThatWouldOverrunIsSkippedAndReported(t *testing.T) {
	o := options(t, System{Peer: newMemory("ours"), Ours: true}, System{Peer: newMemory("peer")})
	o.Rounds, o.Within = 50, time.Second // a round takes half a second at least
	r, err := Run(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	if shown := text(t, r); !strings.Contains(shown, "of 50 rounds were measured") {
		t.Errorf("the result does not say that rounds are missing:\n%s", shown)
	}
	for _, c := range r.systems[1].cells {
		if n := len(c.rounds); n == 0 || n > 2 || slices.Contains(c.rounds, nil) {
			t.Errorf("%s has %d rounds", c.String(), n)
		}
	}
}

func TestOurOwnFailureEndsTheRun(t *testing.T) {
	for _, fault := range []string{"start", "error", "forgets", "twice"} {
		m := newMemory("ours")
		m.fault = fault
		o := options(t, System{Peer: m, Ours: true})
		o.Duration *= 10 // a seat must come up twice, also on a busy machine; the first round ends the run
		if _, err := Run(t.Context(), o); err == nil {
			t.Errorf("%s: the run went on", fault)
		}
	}
}

func TestThePoolThatDidBestInATrialIsUsed(t *testing.T) {
	m := newMemory(
		"pooled",
		peers.Mode{Name: "p", Transport: report.Single, MostPerSecond: maxInMemory, Pools: []int{1, 2, 64}},
	)
	o := options(t, System{Peer: m})
	o.Works, o.Clients = []Work{Chosen}, []int{4}
	r, err := Run(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	used := r.systems[0].cells[0].pool
	if want := []int{1, 2, used, used}; !slices.Equal(m.pools, want) || used != 1 && used != 2 {
		t.Errorf("pools opened: %v; the cell has %d", m.pools, used)
	}
}

func TestAFamilySharesOneTrial(t *testing.T) {
	mode := peers.Mode{Name: "p", Transport: report.Single, MostPerSecond: maxInMemory, Pools: []int{1, 2}}
	older, newer, stranger := newMemory("older", mode), newMemory("newer", mode), newMemory("stranger", mode)
	o := options(t, System{Peer: older, Family: "f"}, System{Peer: newer, Family: "f"}, System{Peer: stranger})
	o.Works, o.Clients, o.Rounds = []Work{Chosen}, []int{4}, 1
	if _, err := Run(t.Context(), o); err != nil {
		t.Fatal(err)
	}
	if len(older.pools) != 3 || !slices.Equal(newer.pools, older.pools[2:]) || len(stranger.pools) != 3 {
		t.Errorf("pools opened: older %v, newer %v, stranger %v", older.pools, newer.pools, stranger.pools)
	}
}

func TestCasesHaveRatesAndEventsOfTheirOwn(t *testing.T) {
	plain := peers.Mode{Name: "plain", Transport: report.Single, MostPerSecond: maxInMemory}
	many := plain
	many.Name, many.Only = "many", peers.Special
	cases := []Case{
		{Name: "half", Mode: "plain", Clients: 4, Rate: HalfOfPeak}, {Name: "events", Mode: "many", Clients: 2, Events: 10},
	}
	o := options(t, System{Peer: newMemory("before", plain, many), Cases: cases},
		System{Peer: newMemory("ours", plain, many), Ours: true, Cases: cases})
	r, err := Run(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	if n := len(r.systems[0].cells); n != 6 {
		t.Errorf("special modes are measured plainly, too: %d cells", n)
	}
	if want := r.systems[0].peak("plain", 0) / 2; r.half != want {
		t.Errorf("the rate of all is %f, want half of the first system's peak, %f", r.half, want)
	}
	var works []string
	for _, w := range r.Document().Works {
		works = append(works, fmt.Sprint(w.Name, " ", len(w.Entries)))
	}
	if want := []string{chosenWork + " 4", bestWork + " 4", "half 2", "events 2"}; !slices.Equal(works, want) {
		t.Errorf("works are %v, want %v", works, want)
	}
	aim := r.Measure(&Target{
		Aim:  report.AtMost("", "", 60e6, "", nil),
		Ours: Select{Peer: "ours", Work: Chosen, Case: "half"}, Value: report.OrderP99,
	})
	if aim.Measured == nil || aim.Measured.Rounds != 2 || !aim.Met() {
		t.Errorf("the aim about the open loop: %+v", aim)
	}
}

// measured returns a measurement with a throughput and a hold latency.
func measured(ticketsPerSecond float64, holdMillis int64) *report.Measure {
	return &report.Measure{
		OrdersPerSecond: ticketsPerSecond / 2, TicketsPerSecond: ticketsPerSecond, HoldP50: holdMillis * 1000,
		HoldP99: holdMillis * 1000,
	}
}

// result returns a result of two systems with the given rounds.
func result(ours []*report.Measure, theirs ...[]*report.Measure) *Result {
	mode := peers.Mode{Name: "http", Transport: report.Single}
	r := &Result{options: &Options{Works: []Work{Chosen}, Duration: time.Second, Hall: hall}}
	us := &systemState{facts: peers.Facts{Name: "ours", Title: "Ours", Modes: []peers.Mode{mode}}, ours: true}
	us.cells = []*cellState{{Cell: Cell{System: "Ours", Mode: mode, Work: Chosen, Clients: 64}, rounds: ours}}
	them := &systemState{facts: peers.Facts{Name: "theirs", Title: "Theirs", Modes: []peers.Mode{mode}}}
	for _, rounds := range theirs {
		them.cells = append(
			them.cells,
			&cellState{Cell: Cell{System: "Theirs", Mode: mode, Work: Chosen, Clients: 64}, rounds: rounds},
		)
	}
	r.systems = []*systemState{us, them}
	return r
}

func TestARatioIsFormedRoundByRoundWithThePeersBest(t *testing.T) {
	r := result(
		[]*report.Measure{measured(1000, 2), measured(600, 4), measured(900, 3)},
		[]*report.Measure{measured(100, 1), measured(100, 1), measured(100, 1)},
		[]*report.Measure{measured(500, 8), nil, measured(300, 12)},
	)
	target := Target{
		Aim: report.AtLeast("", "", 2, "×", nil),
		Ours: Select{
			Peer:    "ours",
			Work:    Chosen,
			Clients: 64,
		}, Theirs: Select{Peer: "theirs", Work: Chosen}, Value: report.TicketsPerSecond,
	}
	aim := r.Measure(&target)
	// 1000/500 and 900/300; the second round has no pair; of two the lower is the median.
	if want := (report.Spread{Median: 2, Least: 2, Most: 3, Rounds: 2}); aim.Measured == nil || *aim.Measured != want ||
		!aim.Met() {
		t.Errorf("tickets: %+v, want %+v", aim.Measured, want)
	}
	target.Value, target.AtMost, target.Want = report.HoldP99, true, 0.25
	aim = r.Measure(&target) // against the peer's shortest: 1 ms in every round
	if aim.Measured == nil || aim.Measured.Median < 2.9 || aim.Measured.Median > 3.1 || aim.Met() {
		t.Errorf("hold p99: %+v", aim.Measured)
	}
	target.Theirs.Peer = "nobody"
	aim = r.Measure(&target)
	if aim.Measured != nil || aim.Met() {
		t.Errorf("an aim against an absent peer is judged: %+v", aim)
	}
}

func TestTheResultSaysInWordsWhoWins(t *testing.T) {
	fast, slow := []*report.Measure{
		measured(1000, 1),
		measured(900, 1),
	}, []*report.Measure{
		measured(100, 1),
		measured(90, 1),
	}
	for _, c := range []struct {
		ours, theirs []*report.Measure
		want         string
	}{
		{fast, slow, "Parterre wins against Theirs"},
		{slow, fast, "Theirs (0 copies) wins against Parterre's single requests"},
		{
			[]*report.Measure{measured(100, 1), measured(300, 1)},
			[]*report.Measure{measured(200, 1), measured(200, 1)},
			"there is no clear winner",
		},
	} {
		if shown := text(t, result(c.ours, c.theirs)); !strings.Contains(shown, c.want) {
			t.Errorf("the result does not say %q:\n%s", c.want, shown)
		}
	}
}

func TestEventsAreEnoughForTheFastest(t *testing.T) {
	o := Options{Hall: hall, Duration: time.Second}
	mode := peers.Mode{MostPerSecond: 1000}
	seats := float64(o.events(mode, o.Duration)*hall.Seats()) * bestShare / 100
	if want := 1000 * 1.2 * 2.3; seats < want {
		t.Errorf("%.0f seats for %.0f tickets", seats, want)
	}
	if n := o.events(peers.Mode{MostPerSecond: 1 << 30}, time.Hour); n != maxEvents {
		t.Errorf("%d events, more than %d", n, maxEvents)
	}
}

func TestErrorsOfARunNameTheCell(t *testing.T) {
	m := newMemory("ours")
	m.fault = "error"
	_, err := Run(t.Context(), options(t, System{Peer: m, Ours: true}))
	if !errors.Is(err, errBroken) || !strings.Contains(err.Error(), "The ours") {
		t.Errorf("got %v", err)
	}
}

func TestOnlySystemsWithTheSameClientsAndTLSArePaired(t *testing.T) {
	light := peers.Mode{Name: "light", Transport: report.Single, MostPerSecond: maxInMemory}
	ordinary := light
	ordinary.Name, ordinary.System, ordinary.Ordinary = "ordinary", "ordinary", true
	encrypted := newMemory("encrypted", light, ordinary)
	encrypted.facts.TLS = peers.FullTLS
	o := options(t, System{Peer: newMemory("ours", light, ordinary), Ours: true},
		System{Peer: newMemory("peer", light, ordinary)}, System{Peer: encrypted})
	o.Works, o.Clients, o.Rounds = []Work{Chosen}, []int{2}, 1
	r, err := Run(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	c := r.Document()
	for _, p := range c.Pairs(&c.Works[0]) {
		got = append(got, p.Ours.System+" / "+p.Theirs.System)
	}
	if want := []string{"The ours / The peer", "The ours, ordinary / The peer, ordinary"}; !slices.Equal(got, want) {
		t.Errorf("the pairs are %q, want %q", got, want)
	}
}
