package client

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
)

var (
	unknown    = problem(504, CodeOutcomeUnknown)
	leaderless = problem(503, CodeNoLeader)
)

// wantCode fails unless err has the code. An unknown outcome must also have the key.
func wantCode(t *testing.T, what string, err error, code string) {
	t.Helper()
	p, is := errors.AsType[*Problem](err)
	if !is || p.Code != code || code == CodeOutcomeUnknown && (p.Key != "k" || p.Status != 504) {
		t.Errorf("%s: %v (%+v), want %s", what, err, p, code)
	}
}

func closedNode(t *testing.T) *node {
	n := newNode(t, held)
	n.Close()
	return n
}

// hangUp reads a request and closes its connection without an answer.
func hangUp(w http.ResponseWriter, r *http.Request) {
	_, _ = io.Copy(io.Discard, r.Body)
	if conn, _, err := http.NewResponseController(w).Hijack(); err == nil {
		_ = conn.Close()
	}
}

func hangingUp(t *testing.T) *node {
	n := &node{Server: httptest.NewServer(http.HandlerFunc(hangUp))}
	t.Cleanup(n.Close)
	return n
}

var keyedHold = Operation{Op: OpHold, Event: "e", Key: "k", Body: HoldRequest{}}

// endings are the answers to two attempts, and the code with which a write must end.
var endings = []struct {
	first, second answered
	want          string
}{
	{unknown, leaderless, CodeOutcomeUnknown},
	{unknown, problem(503, CodeHalted), CodeOutcomeUnknown},
	{unknown, problem(429, CodeOverloaded), CodeOutcomeUnknown},
	{unknown, problem(503, CodeUpgradePending), CodeOutcomeUnknown},
	{unknown, problem(401, CodeKeyExpired), CodeOutcomeUnknown},
	{unknown, problem(409, CodeSeatUnavailable), CodeSeatUnavailable},
	{problem(429, CodeOverloaded), leaderless, CodeNoLeader},
}

func TestACallKeepsAnUnknownOutcomeUntilADecision(t *testing.T) {
	for i, e := range endings {
		_, err := hold(newClient(t, Options{Attempts: 2}, newNode(t, e.first, e.second)), WithKey("k"))
		wantCode(t, fmt.Sprint("ending ", i), err, e.want)
	}
	proxy := answered{status: 502, header: map[string]string{"Content-Type": "text/html"}}
	for name, e := range map[string]struct {
		first, second *node
		want          string
	}{
		"unknown, then no connection": {newNode(t, unknown), closedNode(t), CodeOutcomeUnknown},
		"unknown, then hung up":       {newNode(t, unknown), hangingUp(t), CodeOutcomeUnknown},
		"hung up, then no leader":     {hangingUp(t), newNode(t, leaderless), CodeOutcomeUnknown},
		"hung up, then no connection": {hangingUp(t), closedNode(t), CodeOutcomeUnknown},
		"a proxy, then no leader":     {newNode(t, proxy), newNode(t, leaderless), CodeOutcomeUnknown},
		"never sent":                  {closedNode(t), newNode(t, leaderless), CodeNoLeader},
	} {
		_, err := hold(newClient(t, Options{Attempts: 2}, e.first, e.second), WithKey("k"))
		wantCode(t, name, err, e.want)
	}
	_, err := newClient(t, Options{Attempts: 2}, hangingUp(t), newNode(t, leaderless)).Event(t.Context(), "e")
	wantCode(t, "a read", err, CodeNoLeader)
}

func TestACallKeepsAnUnknownOutcomeWhenItsContextEnds(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	last := &node{Server: httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		cancel()
		<-r.Context().Done()
	}))}
	defer last.Close()
	c := newClient(t, Options{}, newNode(t, unknown), newNode(t, leaderless), last)
	_, err := c.Hold(ctx, "e", HoldRequest{}, WithKey("k"))
	wantCode(t, "cancelled", err, CodeOutcomeUnknown)
	if !errors.Is(err, context.Canceled) {
		t.Errorf("the context's error is lost: %v", err)
	}
}

// net/http repeats such a request by itself, and reports only that it cannot connect.
func TestANodeThatDiesOnAPooledConnectionLeavesTheOutcomeUnknown(t *testing.T) {
	var requests atomic.Int32
	dying := &node{Server: httptest.NewUnstartedServer(nil)}
	dying.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost && requests.Add(1) > 1 {
			_ = dying.Listener.Close()
			hangUp(w, r)
			return
		}
		_, _ = io.WriteString(w, held.body)
	})
	dying.Start()
	defer dying.Close()
	c := newClient(t, Options{Attempts: 2}, dying, newNode(t, leaderless))
	if _, err := hold(c); err != nil {
		t.Fatal(err)
	}
	_, err := hold(c, WithKey("k"))
	wantCode(t, "the second hold", err, CodeOutcomeUnknown)
}

// resultsOf returns the answer to a batch.
func resultsOf(all ...answered) answered {
	var results []string
	for _, a := range all {
		results = append(results, fmt.Sprintf(`{"status":%d,"body":%s}`, a.status, a.body))
	}
	return answered{status: 200, body: `{"results":[` + strings.Join(results, ",") + `]}`}
}

func TestABatchKeepsAnUnknownOutcomeUntilADecision(t *testing.T) {
	check := func(what, want string, o Operation, nodes ...*node) {
		t.Helper()
		outcomes, err := newClient(t, Options{Attempts: 2}, nodes...).Batch(t.Context(), []Operation{o})
		if err != nil {
			t.Fatal(err)
		}
		wantCode(t, what, outcomes[0].Err(), want)
	}
	for i, e := range endings {
		check(fmt.Sprint("ending ", i), e.want, keyedHold, newNode(t, resultsOf(e.first), resultsOf(e.second)))
	}
	refusing := resultsOf(leaderless)
	check("the first request is lost", CodeOutcomeUnknown, keyedHold, hangingUp(t), newNode(t, refusing))
	check("the last request is lost", CodeOutcomeUnknown, keyedHold, newNode(t, refusing, leaderless), hangingUp(t))
	check("a read", CodeNoLeader, Operation{Op: OpGetHold}, hangingUp(t), newNode(t, refusing))
}

func TestAStreamKeepsAnUnknownOutcomeUntilADecision(t *testing.T) {
	saying := func(script ...answered) string {
		return newTalker(t, func(w io.Writer, o heard, number int) bool {
			a := script[min(number, len(script))-1]
			return a.status != 0 && answer(w, o, a.status, a.body)
		}).URL
	}
	check := func(what, want string, endpoints ...string) {
		t.Helper()
		s := newClient(t, Options{Attempts: 2, Endpoints: endpoints}).Stream(StreamOptions{})
		o, err := s.Do(t.Context(), keyedHold)
		if err == nil {
			err = o.Err()
		}
		wantCode(t, what, errors.Join(err, s.Close(t.Context())), want)
	}
	for i, e := range endings {
		check(fmt.Sprint("ending ", i), e.want, saying(e.first, e.second))
	}
	lost := answered{}
	check("lost, then no leader", CodeOutcomeUnknown, saying(lost), saying(leaderless))
	check("lost, then no connection", CodeOutcomeUnknown, saying(lost), closedNode(t).URL)
	check("unknown, then no connection", CodeOutcomeUnknown, saying(unknown, lost), closedNode(t).URL)
	check("never sent", CodeNoLeader, closedNode(t).URL, saying(leaderless))
}

func TestAStreamKeepsAnUnknownOutcomeWhenTheContextEnds(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	k := newTalker(t, func(w io.Writer, o heard, number int) bool {
		if number > 1 {
			cancel()
			return true
		}
		return answer(w, o, unknown.status, unknown.body)
	})
	s := newClient(t, Options{Endpoints: []string{k.URL}}).Stream(StreamOptions{})
	_, err := s.Do(ctx, keyedHold)
	wantCode(t, "cancelled", err, CodeOutcomeUnknown)
	if !errors.Is(err, context.Canceled) {
		t.Errorf("the context's error is lost: %v", err)
	}
	_ = s.Close(ctx) // it says that ctx has ended
}

func TestABatchThatIsRepeatedWithTheProblemsKeyHasTheSameKeys(t *testing.T) {
	n := newNode(t, unknown)
	c := newClient(t, Options{Attempts: 1}, n)
	_, err := c.Batch(t.Context(), operations(2))
	p, is := errors.AsType[*Problem](err)
	if !is || p.Code != CodeOutcomeUnknown {
		t.Fatal(err)
	}
	_, _ = c.Batch(t.Context(), operations(2), WithKey(p.Key))
	_, _ = c.Batch(t.Context(), operations(2))
	if first, repeated, another := n.bodies[0], n.bodies[1], n.bodies[2]; repeated != first || another == first {
		t.Errorf("the first batch, its repetition and another batch:\n%s", strings.Join(n.bodies, "\n"))
	}
}
