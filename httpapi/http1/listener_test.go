package http1

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/parterre/parterre/internal/testing/poll"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// started is a server with a Listener in front.
type started struct {
	t       *testing.T
	server  *http.Server
	front   *Listener
	client  *tls.Config  // nil = no TLS
	left    atomic.Int32 // connections that were net/http's
	serving chan error
}

func start(t *testing.T, handler http.HandlerFunc, change ...func(*http.Server)) *started {
	t.Helper()
	return startTogether(t, Together{}, handler, change...)
}

func startTogether(
	t *testing.T, together Together, handler http.HandlerFunc, change ...func(*http.Server),
) *started {
	t.Helper()
	port, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s := &started{t: t, serving: make(chan error, 1)}
	s.server = &http.Server{
		Handler: handler, ErrorLog: log.New(io.Discard, "", 0), IdleTimeout: time.Minute,
		ReadHeaderTimeout: time.Minute, ReadTimeout: time.Minute, WriteTimeout: time.Minute,
		ConnState: func(_ net.Conn, state http.ConnState) {
			if state == http.StateHijacked {
				s.left.Add(1)
			}
		},
	}
	config, client := tlsOf(t)
	s.server.TLSConfig, s.client = config.Clone(), client
	for _, c := range change {
		c(s.server)
	}
	s.front = ListenTLS(port, s.server, together, s.server.TLSConfig)
	go func() { s.serving <- s.server.Serve(s.front) }()
	t.Cleanup(func() {
		_ = s.server.Close()
		s.front.Sever()
	})
	return s
}

func (s *started) dial() (net.Conn, *bufio.Reader) {
	s.t.Helper()
	c := s.connect()
	if s.client == nil {
		return c, bufio.NewReader(c)
	}
	secured := tls.Client(c, s.client)
	if err := secured.Handshake(); err != nil {
		s.t.Fatal(err)
	}
	return secured, bufio.NewReader(secured)
}

func socketOf(c net.Conn) *net.TCPConn {
	if secured, ok := c.(*tls.Conn); ok {
		c = secured.NetConn()
	}
	return c.(*net.TCPConn)
}

// connect opens a socket, without a handshake.
func (s *started) connect() net.Conn {
	s.t.Helper()
	c, err := net.Dial("tcp", s.front.Addr().String())
	if err == nil {
		err = c.SetDeadline(time.Now().Add(2 * time.Minute))
	}
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { _ = c.Close() })
	if err := c.(*net.TCPConn).SetReadBuffer(32 << 10); err != nil {
		s.t.Error(err)
	}
	return c
}

func (s *started) send(c io.Writer, text string) {
	s.t.Helper()
	if _, err := io.WriteString(c, text); err != nil {
		s.t.Fatal(err)
	}
}

func (s *started) receive(r *bufio.Reader) (*http.Response, string) {
	s.t.Helper()
	answer, err := http.ReadResponse(r, nil)
	if err != nil {
		s.t.Fatal(err)
	}
	body, err := io.ReadAll(answer.Body)
	if err != nil {
		s.t.Fatal(err)
	}
	return answer, string(body)
}

const get = "GET / HTTP/1.1\r\nHost: a\r\n\r\n"

func hello(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "hello") }

func TestASlowSenderIsLeftToNetHTTP(t *testing.T) {
	s := start(t, func(w http.ResponseWriter, r *http.Request) { _, _ = io.Copy(w, r.Body) })
	c, r := s.dial()
	s.send(c, "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 5\r\n\r\nhe")
	poll.For(t, "the connection to be handed over", func() bool { return s.left.Load() != 0 })
	s.send(c, "llo")
	if _, body := s.receive(r); body != "hello" {
		t.Errorf("%q", body)
	}
}

// A client that trickles bytes gets no extra time: net/http's timeouts apply.
func TestATricklingSenderIsLeftToNetHTTP(t *testing.T) {
	s := start(t, hello)
	c, _ := s.dial()
	s.send(c, "GET / HTTP/1.1\r\nHost: a\r\nX: ")
	for range 6_000 {
		if s.left.Load() > 0 {
			return
		}
		s.send(c, "y")
		time.Sleep(slowAfter / 100)
	}
	t.Error("the connection was kept")
}

// A head is not read again with each byte of the body.
func TestARequestIsReadOnceItIsWhole(t *testing.T) {
	c := &conn{l: &Listener{ctx: t.Context()}, in: []byte(hold)}
	c.end = len(hold) - 1
	if c.parse() || c.need != len(hold) {
		t.Fatalf("%d bytes are needed, want %d", c.need, len(hold))
	}
	c.in[0] = 0
	if c.parse() {
		t.Error("the head was read again")
	}
	c.in[0] = hold[0]
	c.end++
	if c.parse() || len(c.requests) != 1 {
		t.Errorf("%d requests", len(c.requests))
	}
}

// A map keeps its size when it is emptied, and emptying it costs as much each time.
func TestMapsOfManyHeadersAreNotUsedAgain(t *testing.T) {
	x := newExchange(t.Context())
	text := "GET / HTTP/1.1\r\nHost: a\r\n"
	for i := range 1_000 {
		text += fmt.Sprintf("X%d:\r\n", i)
	}
	if _, state := x.parse([]byte(text + "\r\n")); state != whole {
		t.Fatal(state)
	}
	x.free()
	if len(x.Request.Header) == 0 {
		t.Error("it was emptied for others")
	}
}

// As with net/http, a handler ends when the client has read a long answer. So the handler's limits also bound unread
// answers, and nothing keeps copies of them.
func TestALongAnswerIsWrittenByItsHandler(t *testing.T) {
	var ended atomic.Bool
	long := make([]byte, tooLong)
	s := start(t, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Length", fmt.Sprint(len(long)))
		_, _ = w.Write(long)
		ended.Store(true)
	})
	c, r := s.dial()
	s.send(c, get)
	if _, err := io.ReadFull(r, make([]byte, len(long)/4)); err != nil || ended.Load() {
		t.Errorf("%v; the handler has ended: %v", err, ended.Load())
	}
	if _, err := io.ReadFull(r, make([]byte, len(long)*3/4)); err != nil {
		t.Error(err)
	}
}

// tooLong exceeds what the kernel buffers of an unread answer, if the client has a small buffer.
const tooLong = 12 << 20

// gathered makes the requests of several connections arrive together, by blocking watch until all are sent.
func gathered(t *testing.T, handler http.HandlerFunc, paths ...string) (s *started, conns []net.Conn, rounds chan int) {
	t.Helper()
	first, sent := make(chan struct{}), make(chan struct{})
	rounds = make(chan int, 100)
	s = startTogether(t, Together{
		Serve: func(handler http.Handler, requests []*Exchange) int {
			rounds <- len(requests)
			return serveInOrder(handler, requests)
		},
		Group: func(r *http.Request) (uint32, bool) {
			if r.URL.Path == "/first" {
				close(first)
				<-sent
			}
			return 7, true
		},
	}, handler)
	for range len(paths) + 1 {
		c, _ := s.dial()
		conns = append(conns, c)
	}
	poll.For(t, "all connections to be accepted", func() bool { return s.connections() >= len(conns) })
	s.send(conns[0], "GET /first HTTP/1.1\r\nHost: a\r\n\r\n")
	<-first
	for i, path := range paths {
		s.send(conns[i+1], "GET "+path+" HTTP/1.1\r\nHost: a\r\n\r\n")
	}
	close(sent)
	return s, conns[1:], rounds
}

// TestRequestsOfSeveralConnectionsAreServedTogether includes a client that does not read, a handler that panics, a
// request for net/http, and a request that ends its connection.
func TestRequestsOfSeveralConnectionsAreServedTogether(t *testing.T) {
	long := strings.Repeat("x", tooLong)
	s, conns, rounds := gathered(t, func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/long":
			w.Header().Set("Content-Length", fmt.Sprint(len(long)))
			_, _ = io.WriteString(w, long)
			return
		case "/panic":
			panic("oh")
		case "/stream":
			HandOver(w)
		case "/last":
			w.Header().Set("Connection", "close")
		}
		_, _ = io.WriteString(w, r.URL.Path)
	}, "/long", "/panic", "/stream", "/last", "/a", "/b")
	if one, other := <-rounds, <-rounds; max(one, other) != len(conns) {
		t.Errorf("served in groups of %d and %d", one, other)
	}
	for i, path := range []string{2: "/stream", 3: "/last", 4: "/a", 5: "/b"} {
		if path == "" {
			continue
		}
		answers := bufio.NewReader(conns[i])
		if answer, body := s.receive(answers); body != path || answer.Close != (path == "/last") {
			t.Errorf("%q %v, want %q", body, answer.Close, path)
		}
		if path == "/last" {
			continue
		}
		s.send(conns[i], get)
		if _, body := s.receive(answers); body != "/" {
			t.Errorf("%q after %q", body, path)
		}
	}
	if _, err := conns[1].Read(make([]byte, 1)); !errors.Is(err, io.EOF) {
		t.Errorf("%v after a panic", err)
	}
	if _, body := s.receive(bufio.NewReader(conns[0])); body != long {
		t.Errorf("%d bytes, want %d", len(body), len(long))
	}
}

// A Together may leave some requests for later.
func TestUngroupedRequestsAreServedAlone(t *testing.T) {
	s := startTogether(t, Together{
		Serve: func(handler http.Handler, requests []*Exchange) int {
			if len(requests) > 1 {
				requests = requests[:len(requests)/2]
			}
			return serveInOrder(handler, requests)
		},
		Group: func(*http.Request) (uint32, bool) { return 0, true },
	}, hello)
	var all sync.WaitGroup
	for range 16 {
		c, r := s.dial()
		all.Go(func() {
			for range 100 {
				if _, err := io.WriteString(c, get); err != nil {
					t.Error(err)
					return
				}
				answer, err := http.ReadResponse(r, nil)
				if err != nil || answer.StatusCode != http.StatusOK {
					t.Errorf("%v %v", answer, err)
					return
				}
				_, _ = io.Copy(io.Discard, answer.Body)
			}
		})
	}
	all.Wait()
}

func TestAClientThatDoesNotReadDelaysNoOther(t *testing.T) {
	long := strings.Repeat("x", 1<<20)
	s := start(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/long" {
			_, _ = io.WriteString(w, long)
			return
		}
		hello(w, r)
	})
	for range 8 {
		c, _ := s.dial()
		s.send(c, strings.Repeat("GET /long HTTP/1.1\r\nHost: a\r\n\r\n", 50))
	}
	c, r := s.dial()
	for range 100 {
		s.send(c, get)
		if _, body := s.receive(r); body != "hello" {
			t.Fatalf("%q", body)
		}
	}
}

func TestAWriteThatNobodyReadsEnds(t *testing.T) {
	s := start(t, func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(make([]byte, 32<<20)) },
		func(server *http.Server) { server.WriteTimeout = 10 * time.Millisecond })
	c, r := s.dial()
	s.send(c, get)
	if _, err := r.ReadByte(); err != nil {
		t.Fatal(err)
	}
	poll.For(t, "the connection to close", func() bool { return s.connections() == 0 })
}

func (s *started) connections() int {
	s.front.mu.Lock()
	defer s.front.mu.Unlock()
	return len(s.front.conns)
}

func TestIdleConnectionsEnd(t *testing.T) {
	s := start(t, hello, func(server *http.Server) { server.IdleTimeout = time.Millisecond })
	c, r := s.dial()
	s.send(c, get)
	s.receive(r)
	if _, err := r.ReadByte(); !errors.Is(err, io.EOF) {
		t.Error(err)
	}
}

func TestAnEndThatArrivesDuringARequestIsNoticed(t *testing.T) {
	begun, finish := make(chan struct{}), make(chan struct{})
	s := start(t, func(_ http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/slow" {
			close(begun)
			<-finish
		}
	}, func(server *http.Server) { server.IdleTimeout = time.Hour })
	c, r := s.dial()
	s.send(c, "GET /slow HTTP/1.1\r\nHost: a\r\n\r\n")
	<-begun
	s.send(c, get)
	if err := socketOf(c).CloseWrite(); err != nil {
		t.Error(err)
	}
	later, answers := s.dial() // its answer shows that the earlier events were taken
	s.send(later, get)
	s.receive(answers)
	close(finish)
	s.receive(r)
	s.receive(r)
	expectClosed(t, r)
}

// TestShutdownFinishesWhatIsUnderWay uses many idle connections, and one whose request is answered after Shutdown
// began.
func TestShutdownFinishesWhatIsUnderWay(t *testing.T) {
	begun, finish := make(chan struct{}), make(chan struct{})
	s := start(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/slow" {
			close(begun)
			<-finish
		}
		hello(w, r)
	})
	for range 200 {
		c, r := s.dial()
		s.send(c, get)
		s.receive(r)
	}
	c, r := s.dial()
	s.send(c, "GET /slow HTTP/1.1\r\nHost: a\r\n\r\n")
	<-begun
	ended := make(chan error, 1)
	go func() {
		ended <- errors.Join(s.server.Shutdown(context.Background()), s.front.Shutdown(context.Background()))
	}()
	poll.For(t, "all connections but one to close", func() bool { return s.connections() <= 1 })
	close(finish)
	if answer, body := s.receive(r); body != "hello" || !answer.Close {
		t.Errorf("%q %+v", body, answer)
	}
	if err := errors.Join(<-ended); err != nil {
		t.Error(err)
	}
	if err := <-s.serving; !errors.Is(err, http.ErrServerClosed) {
		t.Error(err)
	}
}

func TestShutdownSeversWhatDoesNotEnd(t *testing.T) {
	begun, finish := make(chan struct{}), make(chan struct{})
	s := start(t, func(http.ResponseWriter, *http.Request) { close(begun); <-finish })
	c, _ := s.dial()
	s.send(c, get)
	<-begun
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	if err := s.front.Shutdown(ctx); !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
	close(finish) // what a handler waits for may only end after that
}

func TestAPanicEndsItsConnectionAlone(t *testing.T) {
	s := start(t, func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/abort":
			panic(http.ErrAbortHandler)
		case "/panic":
			panic("oh")
		}
		hello(w, r)
	})
	for _, path := range []string{"abort", "panic"} {
		c, r := s.dial()
		s.send(c, get+"GET /"+path+" HTTP/1.1\r\nHost: a\r\n\r\n"+get)
		_, err := io.ReadAll(r)
		if err != nil {
			t.Errorf("%s: %v", path, err)
		}
	}
	c, r := s.dial()
	s.send(c, get)
	s.receive(r)
}

// A Together may panic, too.
func TestAPanicOutsideOfHandlersEndsItsConnectionsAlone(t *testing.T) {
	s := startTogether(t, Together{
		Serve: func(handler http.Handler, requests []*Exchange) int {
			if strings.HasPrefix(requests[0].Request.URL.Path, "/panic") {
				panic("oh")
			}
			return serveInOrder(handler, requests)
		},
		Group: func(r *http.Request) (uint32, bool) { return 0, r.URL.Path == "/panic/shared" },
	}, hello)
	for _, path := range []string{"/panic/shared", "/panic/alone"} {
		c, r := s.dial()
		s.send(c, "GET "+path+" HTTP/1.1\r\nHost: a\r\n\r\n")
		if _, err := r.ReadByte(); !errors.Is(err, io.EOF) {
			t.Errorf("%s: %v", path, err)
		}
	}
	c, r := s.dial()
	s.send(c, get)
	s.receive(r)
}

// TestHandOver sends a streaming request between two ordinary requests on one connection.
func TestHandOver(t *testing.T) {
	var asked sync.Map
	s := start(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/stream" {
			HandOver(w)
			if err := http.NewResponseController(w).Flush(); err != nil {
				t.Error(err)
			}
		}
		if _, again := asked.LoadOrStore(r.URL.Path, true); again {
			t.Errorf("%s was served twice", r.URL.Path)
		}
		_, _ = io.WriteString(w, r.URL.Path)
	})
	c, r := s.dial()
	for _, path := range []string{"/a", "/stream", "/b"} {
		s.send(c, fmt.Sprintf("GET %s HTTP/1.1\r\nHost: a\r\n\r\n", path))
	}
	for _, path := range []string{"/a", "/stream", "/b"} {
		if _, body := s.receive(r); body != path {
			t.Errorf("%q, want %q", body, path)
		}
	}
}

// A request's timer may go off just when its handler returns, and then looks at the request's context.
func TestAContextStaysTheSameAfterItsRequest(t *testing.T) {
	type key struct{}
	first, second := context.WithValue(t.Context(), key{}, 1), context.WithValue(t.Context(), key{}, 2)
	x := newExchange(first)
	late := x.Request.Context()
	x.free()
	for range 10 { // one of them may use the exchange again
		newExchange(second)
		if late.Value(key{}) != 1 {
			t.Fatal("it became another request's")
		}
	}
}
