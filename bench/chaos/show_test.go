package chaos

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/parterre/parterre/bench/history"
	"github.com/parterre/parterre/bench/queue"
	"github.com/parterre/parterre/bench/venue"
)

// showOn returns a new show of the smallest stadium, whose requests go to a handler.
func showOn(t *testing.T, node http.HandlerFunc) *show {
	t.Helper()
	server := httptest.NewServer(node)
	t.Cleanup(server.Close)
	hall, numbered, err := drawStadium(minStadiumSeats)
	if err != nil {
		t.Fatal(err)
	}
	l := &load{
		endpoints: []string{server.Listener.Addr().String()},
		hall:      hall,
		chart:     numbered,
		run:       history.New(),
		visits:    &queue.Line{},
		tally:     newTally(),
		problem:   t.Errorf,
	}
	s := &stadium{load: l, api: l.client(0), rows: map[string][]venue.Row{}}
	t.Cleanup(s.api.Close)
	for i, row := range hall.Rows {
		s.rows[allotmentOfRow(i)] = append(s.rows[allotmentOfRow(i)], row)
	}
	return s.addShow()
}

// Between two shows nobody buys, so only the set-up can prove that the cluster decides after a round of faults.
func TestEveryWriteOfAShowsSetUpCountsAsDecided(t *testing.T) {
	var writes atomic.Int64
	sh := showOn(t, func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodGet {
			writes.Add(1)
		}
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprint(w, `{"seed_hash": "sealed"}`)
	})
	for i, step := range []func(context.Context) error{sh.create, sh.allot, sh.addRooms} {
		before := writes.Load()
		if err := step(t.Context()); err != nil {
			t.Fatalf("step %d: %v", i, err)
		}
		answered := writes.Load()
		if answered == before {
			t.Fatalf("step %d wrote nothing", i)
		}
		if got := sh.stadium.tally.decided.Load(); got != answered {
			t.Fatalf("after step %d, %d operations count as decided, want the %d writes", i, got, answered)
		}
	}
}
