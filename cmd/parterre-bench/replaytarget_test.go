package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/parterre/parterre/bench/report"
	"github.com/parterre/parterre/cmd/cli"
)

// testTarget speaks the six calls for one event. Its holds never expire, and its list has two orders in a page.
type testTarget struct {
	id               func(number int) any
	doubles, forgets bool

	mu      sync.Mutex
	labels  []string
	states  []byte
	holds   map[string][]map[string]string
	orders  []any
	answers map[string]*httptest.ResponseRecorder // by key
}

func (s *testTarget) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	key := r.Header.Get("Idempotency-Key")
	if key == "" || s.answers[key] == nil {
		status, body := s.decide(r)
		s.answers[key] = httptest.NewRecorder()
		s.answers[key].WriteHeader(status)
		if body != nil {
			_ = json.NewEncoder(s.answers[key]).Encode(body)
		}
	}
	w.WriteHeader(s.answers[key].Code)
	_, _ = w.Write(s.answers[key].Body.Bytes())
}

func (s *testTarget) decide(r *http.Request) (int, any) {
	var asked struct {
		Rows  [][]string
		Seats []string
		Best  struct{ Quantity int } `json:"best_available"`
		Hold  any
	}
	decoder := json.NewDecoder(r.Body)
	decoder.UseNumber()
	_ = decoder.Decode(&asked)
	switch callOf(r) {
	case "PUT ":
		s.labels = slices.Concat(asked.Rows...)
		s.states = bytes.Repeat([]byte("f"), len(s.labels))
		s.holds, s.answers = map[string][]map[string]string{}, map[string]*httptest.ResponseRecorder{}
		return 201, nil
	case "GET seats":
		return 200, map[string]any{"states": string(s.states)}
	case "POST holds":
		return s.hold(asked.Seats, asked.Best.Quantity)
	case "DELETE holds":
		_, id, _ := strings.Cut(r.URL.Path, "/holds/")
		if s.holds[id] == nil {
			return 400, nil
		}
		s.mark(s.holds[id], 'f')
		return 204, nil
	case "POST orders":
		order := map[string]any{"order": asked.Hold, "places": s.holds[fmt.Sprint(asked.Hold)]}
		s.mark(s.holds[fmt.Sprint(asked.Hold)], 's')
		if !s.forgets {
			s.orders = append(s.orders, order)
		}
		s.forgets = false
		return 201, order
	}
	from, _ := strconv.Atoi(strings.TrimPrefix(r.FormValue("after"), "a+b&"))
	if from+2 < len(s.orders) {
		return 200, map[string]any{"orders": s.orders[from : from+2], "next": fmt.Sprint("a+b&", from+2)}
	}
	return 200, map[string]any{"orders": s.orders[from:]}
}

// callOf returns a request's method, and the first word of its path after the event.
func callOf(r *http.Request) string { return r.Method + " " + strings.Split(r.URL.Path+"/", "/")[4] }

func (s *testTarget) hold(seats []string, quantity int) (int, any) {
	first := bytes.Index(s.states, bytes.Repeat([]byte("f"), quantity))
	if first < 0 {
		return 409, "sold out"
	}
	var places []map[string]string
	for _, seat := range append(seats, s.labels[first:first+quantity]...) {
		if s.states[slices.Index(s.labels, seat)] != 'f' {
			return 409, nil
		}
		places = append(places, map[string]string{"seat": seat})
	}
	var id any = fmt.Sprint("h", len(s.holds))
	if s.id != nil {
		id = s.id(len(s.holds))
	}
	s.holds[fmt.Sprint(id)] = places
	s.mark(places, 'h')
	return 201, map[string]any{"hold": id, "places": places}
}

func (s *testTarget) mark(places []map[string]string, state byte) {
	for _, p := range places {
		if !s.doubles {
			s.states[slices.Index(s.labels, p["seat"])] = state
		}
	}
}

func targetURL(t *testing.T, h http.Handler) string {
	server := httptest.NewServer(h)
	t.Cleanup(server.Close)
	return server.URL
}

// replayOn plays a small on-sale on some targets, and returns their measurements.
func replayOn(t *testing.T, targets string, wantCode int) (measurements []report.Replay, errs string) {
	t.Helper()
	code, out, errs := call(t, "replay", "--trace", smallTrace(t), "--speed", "max", "--connections", "4",
		"--target", targets, "-o", "json")
	var run report.Run
	if err := json.Unmarshal([]byte(out), &run); code != wantCode || out != "" && err != nil {
		t.Fatalf("exit code %d, %v\n%s", code, err, errs)
	}
	return run.Replays, errs
}

func checkSoldCleanly(t *testing.T, measurements []report.Replay, want int) {
	t.Helper()
	if len(measurements) != want {
		t.Fatalf("%d measurements, want %d", len(measurements), want)
	}
	for _, c := range measurements {
		if c.Sales.Orders < 3 || !c.Audit.Passed() || c.Audit.Rules[1].Checked != c.Sales.Orders {
			t.Errorf("%s: %+v, %+v", c.Name, c.Sales, c.Audit)
		}
		if !c.Trace.Plain || !strings.Contains(strings.Join(c.Notes, " "), "single reads") {
			t.Errorf("%s: the notes do not count what was dropped: %q", c.Name, c.Notes)
		}
	}
}

func TestTargetsThatDoubleOrForgetFailBesideParterre(t *testing.T) {
	t.Parallel()
	measurements, errs := replayOn(t, "doubles="+targetURL(t, &testTarget{doubles: true})+
		",forgets="+targetURL(t, &testTarget{forgets: true})+",parterre", cli.ExitFailure)
	checkSoldCleanly(t, measurements[2:], 1)
	if s := measurements[0].Sales; s.Doubled == 0 || s.Lost != 0 || !strings.Contains(errs, "is in the orders") {
		t.Errorf("the target that doubles: %+v\n%s", s, errs)
	}
	if !strings.Contains(errs, "forgets: 0 doubled, 1 lost") || strings.Contains(errs, "Parterre:") {
		t.Error(errs)
	}
}

// hangingUp lets a target decide, writes its answer by hand, and closes the connection.
func hangingUp(write func(w io.Writer, r *http.Request, status int, body string)) http.HandlerFunc {
	target := &testTarget{}
	return func(w http.ResponseWriter, r *http.Request) {
		answer := httptest.NewRecorder()
		target.ServeHTTP(answer, r)
		if conn, _, err := http.NewResponseController(w).Hijack(); err == nil {
			write(conn, r, answer.Code, answer.Body.String())
			conn.Close()
		}
	}
}

func TestAwkwardTargetsWork(t *testing.T) {
	t.Parallel()
	var keys sync.Map
	for name, h := range map[string]http.Handler{
		"odd ids":       &testTarget{id: func(n int) any { return fmt.Sprint(`a/b "ü" +?#%`, n) }},
		"numbers":       &testTarget{id: func(n int) any { return n }},
		"large numbers": &testTarget{id: func(n int) any { return 1<<62 + int64(n) }},
		"HTTP 1.0 without a length": hangingUp(func(w io.Writer, _ *http.Request, status int, body string) {
			fmt.Fprintf(w, "HTTP/1.0 %d X\r\n\r\n%s", status, body)
		}),
		"chunks and a silent close": hangingUp(func(w io.Writer, _ *http.Request, status int, body string) {
			fmt.Fprintf(w, "HTTP/1.1 %d X\r\nTransfer-Encoding: chunked\r\n\r\n", status)
			if status != 204 {
				fmt.Fprintf(w, "1\r\n \r\n%x\r\n%s \r\n0\r\n\r\n", len(body)+1, body)
			}
		}),
		"each first answer is lost": hangingUp(func(w io.Writer, r *http.Request, status int, body string) {
			if _, again := keys.LoadOrStore(r.Header.Get("Idempotency-Key"), true); again {
				fmt.Fprintf(w, "HTTP/1.1 %d X\r\nConnection: close\r\n\r\n%s", status, body)
			}
		}),
	} {
		t.Run(name, func(t *testing.T) {
			measurements, _ := replayOn(t, targetURL(t, http.StripPrefix("/shop/api", h))+"/shop/api/", cli.ExitOK)
			checkSoldCleanly(t, measurements, 1)
		})
	}
}

func TestAWrongAnswerOfATargetNamesItsCall(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		call       string
		status     int
		body, want string
	}{
		{"PUT ", 404, "no route", "answered 404 `no route`"},
		{"PUT ", 409, "", "with --event"},
		{"GET seats", 200, `{"states":"ff"}`, "has 2 letters"},
		{"POST holds", 201, "<html>", "not JSON"},
		{"POST holds", 201, `{"id":1}`, `"hold" is missing`},
		{"POST holds", 201, `{"hold":1,"places":["A-1-1"]}`, `"places" has an unexpected string`},
		{"POST holds", 201, `{"hold":1,"places":[{"seat":"Z"}]}`, `no seat "Z"`},
		{"POST orders", 201, `{"order":1,"places":[{"seat":"A-1-1"}]}`, "does not match the hold"},
		{"POST orders", 400, "", "/orders answered 400"},
		{"POST orders", 404, "", "never succeeded"},
		{"GET orders", 200, `{}`, `"orders" is missing`},
		{"GET orders", 200, `{"orders":[],"next":"x"}`, "does not end"},
	} {
		target := &testTarget{}
		_, errs := replayOn(t, targetURL(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if callOf(r) != c.call {
				target.ServeHTTP(w, r)
				return
			}
			w.WriteHeader(c.status)
			fmt.Fprint(w, c.body)
		})), cli.ExitFailure)
		if !strings.Contains(errs, c.want) || !strings.Contains(errs, strings.Fields(c.call)[0]+" /v1/events/") {
			t.Errorf("%+v:\n%s", c, errs)
		}
	}
}

func TestTargetsRefuseFlagsThatDoNotSuitThem(t *testing.T) {
	for flags, want := range map[string]string{
		"mysql":                         "want parterre, postgres, redis",
		"redis,Redis":                   "twice",
		"mine=http://a:b@127.0.0.1":     "no password",
		"redis --room fifo":             "--room",
		"redis --kill-leader-at 1s":     "--kill-leader-at",
		"redis --history file":          "--history",
		"redis --endpoints 127.0.0.1:1": "add parterre",
	} {
		code, _, errs := call(t, strings.Fields("replay --trace none --target "+flags)...)
		if code != cli.ExitUsage || !strings.Contains(errs, want) {
			t.Errorf("%s: exit code %d: %s", flags, code, errs)
		}
	}
}

func TestAComparisonDescribesOnlyTheNodesThatItHas(t *testing.T) {
	postgres := replayTarget{name: "postgres"}
	for want, test := range map[string]struct {
		targets   []replayTarget
		endpoints []string
	}{
		"0, , ":                    {[]replayTarget{postgres}, nil},
		"1, , an existing cluster": {[]replayTarget{postgres, ourTarget}, []string{"127.0.0.1:1"}},
		"3, wal, one system":       {[]replayTarget{postgres, ourTarget}, nil},
	} {
		c := comparison{replayRun: &replayRun{}}
		c.endpoints, c.logStore = test.endpoints, "wal"
		run, err := c.begin()
		if err != nil {
			t.Fatal(err)
		}
		err = c.describe(&run.Commands[0], test.targets)
		s := run.Commands[0].Settings
		if got := fmt.Sprintf("%d, %s, %s", s.Nodes, s.LogStore, s.Processes); err != nil || !strings.HasPrefix(got, want) {
			t.Errorf("got %q, %v, want %q", got, err, want)
		}
	}
}
