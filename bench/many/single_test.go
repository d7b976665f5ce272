package many_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/bench/history"
	"github.com/parterre/parterre/bench/many"
)

const shownHold = "01HZXW3F8Q7V2K9M4N6P8R0S1T"

// shop answers holds and orders; overload makes every third request a 429.
type shop struct {
	mu       sync.Mutex
	overload bool
	requests int
	orders   map[string]string // key → body
	mixed    bool              // a key came with another body
}

func (s *shop) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.requests++
	if s.overload && s.requests%3 == 0 {
		w.WriteHeader(http.StatusTooManyRequests)
		return
	}
	w.WriteHeader(http.StatusCreated)
	if strings.HasSuffix(r.URL.Path, "/holds") {
		fmt.Fprintf(w, `{"hold":%q}`, shownHold)
		return
	}
	key := r.Header.Get("Idempotency-Key")
	if before, used := s.orders[key]; used && before != string(body) {
		s.mixed = true
	}
	s.orders[key] = string(body)
	fmt.Fprint(w, `{"order":"o"}`)
}

// open starts a server and returns work for it: some parties that want the same seat.
func (s *shop) open(t *testing.T, h http.Handler, parties int64) many.Work {
	t.Helper()
	s.orders = map[string]string{}
	server := httptest.NewServer(h)
	t.Cleanup(server.Close)
	var next atomic.Int64
	return many.Work{
		Endpoints: []string{
			strings.TrimPrefix(server.URL, "http://"),
		}, Connections: 1, Duration: time.Minute, Timeout: 10 * time.Second,
		Next: func(o *many.Order) bool {
			o.Event, o.Seats = "e", []string{"A-1"}
			return next.Add(1) <= parties
		},
	}
}

func TestEachPartyIsHeldAndConfirmedOnceAlsoWhenRefusedForLoad(t *testing.T) {
	const parties = 40
	s := &shop{overload: true}
	w := s.open(t, s, parties)
	w.Connections = 4
	result, err := many.Run(t.Context(), w)
	if err != nil {
		t.Fatal(err)
	}
	if result.Orders != parties || len(s.orders) != parties || s.mixed || result.Retried == 0 {
		t.Errorf(
			"%d orders told, %d keys seen, keys mixed %v, %d asked again",
			result.Orders,
			len(s.orders),
			s.mixed,
			result.Retried,
		)
	}
	if result.Hold.TotalCount() != parties || result.Confirm.TotalCount() != parties {
		t.Errorf(
			"%d holds and %d confirmations measured, want %d of each",
			result.Hold.TotalCount(),
			result.Confirm.TotalCount(),
			parties,
		)
	}
}

func TestABrokenNodeIsLeftForTheNext(t *testing.T) {
	dead := httptest.NewServer(http.NotFoundHandler())
	dead.Close()
	s := &shop{}
	w := s.open(t, s, 3)
	w.Endpoints = append([]string{strings.TrimPrefix(dead.URL, "http://")}, w.Endpoints...)
	if result, err := many.Run(t.Context(), w); err != nil || result.Orders != 3 {
		t.Errorf("%+v %v", result, err)
	}
}

func TestAPacedOrderThatWaitsForAConnectionWaitsInTheLatencyToo(t *testing.T) {
	const parties, service = 4, 20 * time.Millisecond
	s := &shop{}
	w := s.open(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		time.Sleep(service)
		s.ServeHTTP(w, r)
	}), parties)
	begin := time.Now()
	w.Pace = func() time.Time { return begin }
	result, err := many.Run(t.Context(), w)
	if err != nil || result.Orders != parties {
		t.Fatalf("%+v, %v", result, err)
	}
	// All orders were due at once, so the last one waited for a hold and a confirmation of every other.
	if least := (2*(parties-1) + 1) * service; time.Duration(result.Hold.Max())*time.Microsecond < least*9/10 {
		t.Errorf("the last hold took %d µs, want at least %s", result.Hold.Max(), least)
	}
}

func TestAPacedRunEndsWhileItWaits(t *testing.T) {
	s := &shop{}
	w := s.open(t, s, 1)
	w.Duration, w.Pace = 50*time.Millisecond, func() time.Time { return time.Now().Add(time.Hour) }
	result, err := many.Run(t.Context(), w)
	if err != nil || result.Orders != 0 || result.Hold.TotalCount() != 0 {
		t.Errorf("orders that are not due: %+v, %v", result, err)
	}
}

// A history has every operation with its request and outcome. Retries are part of their operation.
func TestAHistoryRecordsTheOutcomesOfSingleRequests(t *testing.T) {
	holds, s := 0, &shop{}
	w := s.open(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		if strings.HasSuffix(r.URL.Path, "/orders") {
			w.WriteHeader(http.StatusCreated)
			fmt.Fprintf(
				w,
				`{"order":%q,"state":"confirmed","places":[{"seat":"A-1"}],"reference":"bench","revision":2}`,
				shownHold,
			)
			return
		}
		holds++
		switch holds {
		case 1:
			w.WriteHeader(http.StatusTooManyRequests)
		case 2:
			w.WriteHeader(http.StatusCreated)
			fmt.Fprintf(
				w,
				`{"hold":%q,"state":"held","places":[{"seat":"A-1"}],"expires_at":"2027-03-01T19:30:00.000Z","revision":1}`,
				shownHold,
			)
		default:
			w.WriteHeader(http.StatusConflict)
			fmt.Fprint(w, `{"code":"seat_unavailable","seats":["A-1"]}`)
		}
	}), 2)
	run := history.New()
	run.AddEvent("e", run.AddChart(&history.Chart{Seats: []string{"A-0", "A-1"}}))
	w.History = run
	if _, err := many.Run(t.Context(), w); err != nil {
		t.Fatal(err)
	}
	var got []string
	if err := run.Each(func(o *history.Op) bool {
		got = append(got, fmt.Sprint(o.Kind, " ", o.Outcome, " ", o.Code, " ", o.ID, " ", o.Revision, " ", o.Asked, o.Given, " attempts ", o.Attempts))
		return true
	}); err != nil {
		t.Fatal(err)
	}
	want := []string{
		"hold done  " + shownHold + " 1 [{1 1}] [{1 1}] attempts 2",
		"confirm done  " + shownHold + " 2 [] [{1 1}] attempts 1",
		"hold refused seat_unavailable 00000000000000000000000000 0 [{1 1}] [{1 1}] attempts 1",
	}
	if strings.Join(got, "\n") != strings.Join(want, "\n") {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}
