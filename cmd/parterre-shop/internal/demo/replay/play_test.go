package replay

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/parterre/parterre/bench/trace"
	"github.com/parterre/parterre/httpapi/client"
)

// slowRoom is a shop whose waiting room admits nobody before a time. Its pages are empty.
type slowRoom struct{ opens time.Time }

func (s slowRoom) RoundTrip(r *http.Request) (*http.Response, error) {
	state := client.VisitorWaiting
	if !time.Now().Before(s.opens) {
		state = client.VisitorOpen
	}
	w := httptest.NewRecorder()
	w.Header().Set("Content-Type", "application/json")
	_, _ = w.WriteString(`{"token": "t", "state": "` + string(state) + `", "poll_after_seconds": 10}`)
	answer := w.Result()
	answer.Request = r
	return answer, nil
}

// playBehind plays records behind a slowRoom, and returns the result, the lines of progress and the simulated time.
func playBehind(t *testing.T, opens time.Duration, records ...trace.Record) (*Result, string, time.Duration) {
	t.Helper()
	var progress strings.Builder
	o := &Options{Events: []*Event{{Name: "gala", hasRoom: true}}, Speed: 1, Shop: "http://shop.test"}
	o.Progress = &progress
	p, err := newPlayer(t.Context(), o, slowRoom{time.Now().Add(opens)})
	if err != nil {
		t.Fatal(err)
	}
	stop := p.showProgress()
	err = p.play(func(r *trace.Record) error {
		if len(records) == 0 {
			return io.EOF
		}
		*r, records = records[0], records[1:]
		return nil
	})
	stop()
	if err != nil {
		t.Fatal(err)
	}
	return p.Result, progress.String(), time.Since(p.began)
}

func record(at time.Duration, action trace.Action, condition trace.Condition) trace.Record {
	return trace.Record{AtMicros: at.Microseconds(), Action: action, If: condition, Way: trace.WayBest, Quantity: 1}
}

func TestAVisitorWhoIsNotLetInCountsOnceAndLeaves(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, progress, took := playBehind(t, 24*time.Hour, record(0, trace.Look, trace.Always),
			record(time.Minute, trace.Hold, trace.Always), record(2*time.Minute, trace.Hold, trace.IfEmptyHanded),
			record(3*time.Minute, trace.Confirm, trace.IfHeld))
		if want := "1 person came: 0 had tickets, 1 was not let in"; r.People() != want {
			t.Errorf("%q, want %q", r.People(), want)
		}
		if n := r.steps[waitingRoom].TotalCount(); n != 1 {
			t.Errorf("%d waits were measured", n)
		}
		if took > 3*time.Minute+lastWait+10*time.Second {
			t.Errorf("the replay went on until %s", took)
		}
		if !strings.HasPrefix(progress, "15s: 1 person has come, 1 waits in line, 0 have tickets\n30s: ") {
			t.Errorf("progress: %q", progress)
		}
	})
}

// endlessCart is a shop that gives everybody a cart, and never the payment page.
type endlessCart struct{}

func (endlessCart) RoundTrip(r *http.Request) (*http.Response, error) {
	body := io.NopCloser(strings.NewReader(`<body data-refresh="5"><form action="/o/1/checkout">`))
	return &http.Response{StatusCode: http.StatusOK, Body: body, Request: r}, nil
}

func TestACartAtTheEndOfATraceIsNotCountedAsGivenUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := &Options{Events: []*Event{{Name: "gala", holdTTL: time.Hour}}, Speed: 1, Shop: "http://shop.test"}
		p, err := newPlayer(t.Context(), o, endlessCart{})
		if err != nil {
			t.Fatal(err)
		}
		read := uint64(0)
		err = p.play(func(r *trace.Record) error {
			read++
			if read > 2 {
				return io.EOF
			}
			*r = record(0, trace.Hold, trace.Always)
			r.Shopper, r.Last = read, read == 2 // the second shopper will never pay
			return nil
		})
		want := "2 people came: 0 had tickets, 1 still had a cart at the end, 1 did not buy"
		if err != nil || p.People() != want {
			t.Errorf("%q, want %q: %v", p.People(), want, err)
		}
	})
}

// brokenProxy answers every request with 502.
type brokenProxy struct{}

func (brokenProxy) RoundTrip(r *http.Request) (*http.Response, error) {
	return &http.Response{StatusCode: http.StatusBadGateway, Body: http.NoBody, Request: r}, nil
}

func TestAWaitingRoomThatFailsIsAnError(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, err := newPlayer(t.Context(), &Options{Speed: 1, Shop: "http://shop.test"}, brokenProxy{})
		if err != nil {
			t.Fatal(err)
		}
		p.waiting = t.Context()
		if p.queue("gala", &visit{}) || len(p.Errors()) != 1 {
			t.Errorf("the errors are %q", p.Errors())
		}
	})
}

func TestNobodyWaitsForAnActionThatCannotHappen(t *testing.T) {
	for name, c := range map[string]struct {
		last  trace.Record
		limit time.Duration
	}{
		"a payment without a cart":   {record(time.Hour, trace.Confirm, trace.IfHeld), 10 * time.Minute},
		"a page after the room ends": {record(time.Hour, trace.Look, trace.Always), time.Hour + lastWait},
	} {
		synctest.Test(t, func(t *testing.T) {
			r, _, took := playBehind(t, 10*time.Minute, record(0, trace.Look, trace.Always), c.last)
			if took > c.limit || r.steps[eventPage].TotalCount() != 1 {
				t.Errorf("%s: the replay went on until %s; %s", name, took, r.People())
			}
		})
	}
}
