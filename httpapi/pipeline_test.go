package httpapi

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cluster/access"
)

// requestText returns a request's bytes; headers are "Name: value".
func requestText(method, path, body string, headers ...string) string {
	head := fmt.Sprintf("%s %s HTTP/1.1\r\nHost: localhost\r\n%s\r\n", method, path, asJSON)
	for _, header := range headers {
		head += header + "\r\n"
	}
	return fmt.Sprintf("%sContent-Length: %d\r\n\r\n%s", head, len(body), body)
}

// dial opens a connection to the first node.
func (h *harness) dial() (net.Conn, *bufio.Reader) {
	h.t.Helper()
	conn, err := net.Dial("tcp", strings.TrimPrefix(h.urls[0], "http://"))
	h.ok(err)
	h.t.Cleanup(func() { _ = conn.Close() })
	h.ok(conn.SetDeadline(time.Now().Add(5 * time.Minute)))
	return conn, bufio.NewReader(conn)
}

// answer reads the next answer on a connection.
func (h *harness) answer(answers *bufio.Reader) *reply {
	h.t.Helper()
	answer, err := http.ReadResponse(answers, nil)
	h.ok(err)
	body, err := io.ReadAll(answer.Body)
	h.ok(err)
	return &reply{status: answer.StatusCode, header: answer.Header, body: body}
}

// pipeline sends requests to the first node with one write, and returns their answers.
func (h *harness) pipeline(requests ...string) (replies []*reply) {
	h.t.Helper()
	conn, answers := h.dial()
	_, err := io.WriteString(conn, strings.Join(requests, ""))
	h.ok(err)
	for range requests {
		replies = append(replies, h.answer(answers))
	}
	return replies
}

func TestRequestsThatComeTogetherAreDecidedInOrder(t *testing.T) {
	h := newHarness(t, 1)
	h.opening("opening")
	const holds, taken = "/v1/events/opening/holds", `{"seats":["A-1-1"]}`
	replies := h.pipeline(
		requestText("POST", holds, taken, "Idempotency-Key: first"),
		requestText("POST", holds, taken),
		requestText("POST", holds, taken, "Idempotency-Key: first"),
		requestText("POST", holds, `{"seats":["A-1-2"],"nonsense":1}`),
		requestText("GET", "/v1/events/opening/seats/A-1-1?consistency=strong", ""),
		requestText("POST", "/v1/events/opening/sales", `{"seats":["A-1-2"]}`),
		requestText("GET", "/openapi.json", ""),
		requestText("POST", "/v1/events/none/holds", taken),
		requestText("GET", "/v1/events/opening/seats/A-1-2?consistency=strong", ""),
	)
	var statuses []int
	for _, r := range replies {
		statuses = append(statuses, r.status)
	}
	if want := []int{201, 409, 201, 422, 200, 201, 200, 404, 200}; !slices.Equal(statuses, want) {
		t.Fatalf("%v, want %v", statuses, want)
	}
	if replies[2].header.Get(headerReplayed) != "true" || string(replies[2].body) != string(replies[0].body) {
		t.Errorf("%v %s", replies[2].header, replies[2].body)
	}
	for i, state := range map[int]string{4: "held", 8: "sold"} {
		if !strings.Contains(string(replies[i].body), `"state":"`+state+`"`) {
			t.Errorf("%s, want %s", replies[i].body, state)
		}
	}
}

// groups is a node that notes how many commands come together.
type groups struct {
	faulty
	sizes []int
}

func (g *groups) SubmitMany(m *cluster.Many) {
	g.sizes = append(g.sizes, len(m.Commands))
	g.faulty.SubmitMany(m)
}

// TestRequestsThatComeTogetherAreSubmittedTogether includes a request that fails, and a handler that panics.
func TestRequestsThatComeTogetherAreSubmittedTogether(t *testing.T) {
	node := &groups{faulty: faulty{submit: func(_ context.Context, c *command.Command) (*command.Result, error) {
		switch c.Event {
		case "unknown":
			return nil, cluster.ErrOutcomeUnknown
		case "panic":
			return &command.Result{Answer: seatmap.Answer{Code: seatmap.CodeAlreadyInside}}, nil // it lacks what is read
		case "long":
			places := slices.Repeat([]seatmap.Place{{Kind: seatmap.PlaceSeat, Label: "A-1-1"}}, 1_000)
			return &command.Result{Answer: seatmap.Answer{State: seatmap.HoldHeld, Created: true, Places: places}}, nil
		}
		return &command.Result{Answer: seatmap.Answer{ID: c.Request.ID, State: seatmap.HoldHeld, Created: true}}, nil
	}}}
	h := newFaultyNode(t, Options{}, node)
	if byNetHTTP() {
		t.Skip("net/http serves one request after the other: make test runs this test")
	}
	var requests []string
	events := []string{"a", "b", "unknown", "panic", "long", "c"}
	for _, event := range events {
		requests = append(requests, requestText("POST", "/v1/events/"+event+"/holds", `{"seats":["A"]}`))
	}
	replies := h.pipeline(requests...)
	for i, want := range []int{201, 201, 504, 500, 201, 201} {
		if replies[i].status != want {
			t.Errorf("%s: %d %s, want %d", events[i], replies[i].status, replies[i].body, want)
		}
	}
	if replies[2].header.Get(headerKey) == "" {
		t.Error("the caller is not told the key to ask again with")
	}
	if !slices.Equal(node.sizes, []int{len(events)}) {
		t.Errorf("submitted in groups of %v", node.sizes)
	}
}

// TestWhatIsSubmittedWithOthers covers requests that may be grouped, and requests that could make others wait.
func TestWhatIsSubmittedWithOthers(t *testing.T) {
	handler := New(Options{Node: quick{}})
	for _, one := range []struct {
		request, path, key, credential string
		shared                         bool
	}{
		{"POST", "/v1/events/e/holds", "k", "", true},
		{"POST", "/v1/events/e/orders", "k", "Bearer " + access.KeyPrefix + "x", true},
		{"POST", "/v1/events/e/orders", "k", "Bearer " + access.BuyerPrefix + "x", false},
		{"POST", "/v1/events/e/orders", "k", "Bearer eyJ", false},
		{"POST", "/v1/events/e/holds", "", "", false},
		{"GET", "/v1/events/e/holds", "k", "", false},
		{"POST", "/v1/events/e/room/visitors", "k", "", false},
		{"POST", "/v1/stream", "k", "", false},
	} {
		r := httptest.NewRequest(one.request, one.path, nil)
		for name, value := range map[string]string{headerKey: one.key, "Authorization": one.credential} {
			if value != "" {
				r.Header.Set(name, value)
			}
		}
		if _, shared := handler.Group(r); shared != one.shared {
			t.Errorf("%+v: %v", one, shared)
		}
	}
}

// Many buyers ask for the same seat together. One gets it, and each gets the right answer.
func TestTheSeatOfManyConnectionsIsHeldOnce(t *testing.T) {
	h := newHarness(t, 1)
	h.opening("opening")
	var all sync.WaitGroup
	var held, refused atomic.Int32
	for buyer := range 32 {
		conn, answers := h.dial()
		all.Go(func() {
			for seat := range 10 {
				key := fmt.Sprintf("Idempotency-Key: %d-%d", buyer, seat)
				body := fmt.Sprintf(`{"seats":["A-1-%d"]}`, seat+1)
				_, err := io.WriteString(conn, requestText("POST", "/v1/events/opening/holds", body, key))
				answer, readErr := http.ReadResponse(answers, nil)
				if err = errors.Join(err, readErr); err != nil {
					t.Error(err)
					return
				}
				_, _ = io.Copy(io.Discard, answer.Body)
				switch answer.StatusCode {
				case http.StatusCreated:
					held.Add(1)
				case http.StatusConflict:
					refused.Add(1)
				}
			}
		})
	}
	all.Wait()
	if held.Load() != 10 || refused.Load() != 310 {
		t.Errorf("%d holds of 10 seats, %d refused", held.Load(), refused.Load())
	}
}

// TestAPipelineIsNotRefusedForItsOwnRequests pipelines more requests than may be in flight.
func TestAPipelineIsNotRefusedForItsOwnRequests(t *testing.T) {
	h := newFaulty(t, Options{Limits: Limits{ConcurrentRequests: 8}}, confirmed)
	requests := slices.Repeat([]string{requestText("POST", "/v1/events/e/holds", `{"seats":["A"]}`)}, 50)
	for i, r := range h.pipeline(requests...) {
		if r.status != http.StatusCreated {
			t.Fatalf("request %d: %d %s", i, r.status, r.body)
		}
	}
}
