package http1

import (
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/parterre/parterre/internal/testing/poll"
)

// logLines passes each entry of a log on.
type logLines chan string

func (l logLines) Write(line []byte) (int, error) {
	l <- string(line)
	return len(line), nil
}

func TestAPanicOfAHookEndsItsConnectionAlone(t *testing.T) {
	const inGroup = http.ConnState(-1)
	for name, c := range map[string]struct {
		state http.ConnState
		sent  string
	}{
		"accepting":               {http.StateNew, ""},
		"grouping":                {inGroup, get},
		"before a round":          {http.StateActive, get},
		"after a round":           {http.StateIdle, get},
		"before an answer":        {http.StateActive, get + get},
		"after an answer":         {http.StateIdle, get + get},
		"handing over":            {http.StateHijacked, "GET / HTTP/1.0\r\n\r\n"},
		"giving up half a header": {http.StateHijacked, "GET / HT"},
		"closing":                 {http.StateClosed, "GET /last HTTP/1.1\r\nHost: a\r\n\r\n"},
	} {
		t.Run(name, func(t *testing.T) {
			var hasPanicked atomic.Bool
			var open atomic.Int32
			panicOnce := func(state http.ConnState) {
				if state == c.state && !hasPanicked.Swap(true) {
					panic("oh")
				}
			}
			logged := make(logLines, 10)
			together := Together{Group: func(*http.Request) (uint32, bool) { panicOnce(inGroup); return 0, true }}
			s := startTogether(t, together, func(w http.ResponseWriter, r *http.Request) {
				if r.URL.Path == "/last" {
					w.Header().Set("Connection", "close")
				}
			}, func(server *http.Server) {
				server.ErrorLog = log.New(logged, "", 0)
				server.ConnState = func(_ net.Conn, state http.ConnState) {
					open.Add(map[http.ConnState]int32{http.StateNew: 1, http.StateClosed: -1, http.StateHijacked: -1}[state])
					panicOnce(state)
				}
			})
			conn, answers := s.dial()
			if c.sent != "" {
				s.send(conn, c.sent)
			}
			if _, err := io.ReadAll(answers); os.IsTimeout(err) {
				t.Fatal("the connection stays open")
			}
			if line := <-logged; !strings.Contains(line, "panic_test.go") {
				t.Errorf("the log has no stack: %s", line)
			}
			poll.Until(t, func() error {
				return poll.Expect(open.Load() == 0 && s.connections() == 0,
					"the hook counts %d connections, the listener %d", open.Load(), s.connections())
			})
			conn, answers = s.dial()
			s.send(conn, get)
			s.receive(answers)
		})
	}
}

// A Together that miscounts makes the writing of answers panic.
func TestAPanicWhileAnswersAreWrittenEndsItsConnectionAlone(t *testing.T) {
	s := startTogether(t, Together{Serve: func(handler http.Handler, requests []*Exchange) int {
		if requests[0].Request.URL.Path == "/panic" {
			return maxTogether + 1
		}
		return serveInOrder(handler, requests)
	}}, hello)
	for path, want := range map[string]error{"/panic": io.EOF, "/": nil} {
		c, r := s.dial()
		s.send(c, fmt.Sprintf("GET %s HTTP/1.1\r\nHost: a\r\n\r\n", path))
		if _, err := r.ReadByte(); err != want {
			t.Errorf("%s: %v, want %v", path, err, want)
		}
	}
}
