package httpserver_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"go.uber.org/goleak"

	"github.com/parterre/parterre/httpapi/http1"
	"github.com/parterre/parterre/internal/httpserver"
	"github.com/parterre/parterre/internal/testing/poll"
)

const patience = time.Minute // for what must happen

func TestMain(m *testing.M) {
	// net/http sleeps for half a second before it closes a connection with unread input. goleak waits less than that.
	goleak.VerifyTestMain(m, goleak.IgnoreAnyFunction("net/http.(*conn).closeWriteAndWait"))
}

func get(path string) string { return "GET " + path + " HTTP/1.1\r\nHost: a\r\n\r\n" }

// get2 returns the start of an HTTP/2 connection with one request, whose windows allow a gigabyte.
func get2(path string) string {
	header := "\x82\x86\x41\x01a\x44" + string(rune(len(path))) + path
	return "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" +
		"\x00\x00\x06\x04\x00\x00\x00\x00\x00" + "\x00\x04\x40\x00\x00\x00" + // SETTINGS
		"\x00\x00\x04\x08\x00\x00\x00\x00\x00" + "\x40\x00\x00\x00" + // WINDOW_UPDATE
		"\x00\x00" + string(rune(len(header))) + "\x01\x05\x00\x00\x00\x01" + header // HEADERS
}

const halfBody = "POST /read HTTP/1.1\r\nHost: a\r\nContent-Length: 100\r\n\r\nhalf"

// stalls are the ways in which a client keeps a connection, by what it sends. None of these clients reads.
var stalls = map[string]string{
	"silent": "", "header": "GET / HT", "body": halfBody, "idle": get("/"), "answer": get("/long"),
	"live": get("/live"), "idle HTTP/2": get2("/"), "answer HTTP/2": get2("/long"),
}

var longAnswer = make([]byte, 1<<20)

// site is a server with a handler for each way of waiting.
type site struct {
	*httpserver.Server
	t        *testing.T
	address  string
	registry *prometheus.Registry
	log      bytes.Buffer  // read it after the server has stopped
	deciding chan struct{} // gets a value when /decide has begun
	decide   func()        // lets all /decide answer
	ended    chan error    // gets the results of /read and /long
}

// start serves with the fast path or without it. set may change the settings.
func start(t *testing.T, fast bool, set func(*http.Server, *httpserver.Options)) *site {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	decided := make(chan struct{})
	s := &site{
		t: t, address: l.Addr().String(), registry: prometheus.NewRegistry(), deciding: make(chan struct{}, 64),
		decide: sync.OnceFunc(func() { close(decided) }), ended: make(chan error, 64),
	}
	server := httpserver.New(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/decide":
			_, _ = io.Copy(io.Discard, r.Body)
			s.deciding <- struct{}{}
			<-decided
		case "/read":
			_, err := io.Copy(io.Discard, r.Body)
			s.ended <- err
		case "/long":
			w.Header().Set("Content-Length", strconv.Itoa(len(longAnswer)))
			_, err := w.Write(longAnswer)
			s.ended <- err
		case "/live":
			http1.HandOver(w)
			w.Header().Set("Content-Type", "text/event-stream")
			_ = http.NewResponseController(w).Flush()
			<-r.Context().Done()
		case "/echo":
			body, _ := io.ReadAll(r.Body)
			_, _ = w.Write(body)
		case "/refuse": // as a node refuses a request for its header
			control := http.NewResponseController(w)
			_ = control.EnableFullDuplex()
			w.Header().Set("Content-Length", "0")
			w.WriteHeader(http.StatusForbidden)
			_ = control.Flush()
			_ = r.Body.Close()
		case "/proxy":
			clear(w.Header())
			w.WriteHeader(http.StatusOK)
		}
	}))
	server.Protocols = new(http.Protocols)
	server.Protocols.SetHTTP1(true)
	server.Protocols.SetUnencryptedHTTP2(true)
	o := httpserver.Options{Log: slog.New(slog.NewTextHandler(&s.log, nil)), Registerer: s.registry}
	if fast {
		o.Front = func(l net.Listener) httpserver.Front {
			together := http1.Together{ReadsWhole: func(*http.Request) bool { return true }}
			return http1.ListenTLS(l, server, together, o.TLS)
		}
	}
	set(server, &o)
	s.Server = httpserver.Start(narrow{l}, server, o)
	t.Cleanup(func() {
		s.decide()
		s.Close()
	})
	return s
}

// limited returns settings with a limit on connections, under which no timeout ends a connection during a test.
func limited(connections, perAddress int) func(*http.Server, *httpserver.Options) {
	return func(s *http.Server, o *httpserver.Options) {
		s.ReadHeaderTimeout, s.ReadTimeout, s.WriteTimeout = time.Hour, time.Hour, time.Hour
		s.HTTP2.WriteByteTimeout = time.Hour
		o.Connections, o.PerAddress = connections, perAddress
	}
}

// narrow gives its connections small buffers, so that the kernel does not swallow a long answer.
type narrow struct{ net.Listener }

func (l narrow) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err == nil {
		_ = c.(*net.TCPConn).SetWriteBuffer(64 << 10)
	}
	return c, err
}

// send opens a connection and sends a text.
func (s *site) send(text string) net.Conn {
	s.t.Helper()
	c, err := net.Dial("tcp", s.address)
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { _ = c.Close() })
	_ = c.SetDeadline(time.Now().Add(patience))
	_, _ = io.WriteString(c, text) // a refused connection may be closed already
	return c
}

func answered(c net.Conn) bool {
	const want = "HTTP/1.1 200"
	got := make([]byte, len(want))
	_, _ = io.ReadFull(c, got)
	return string(got) == want
}

// closed reads to the end, and reports whether the server closed the connection.
func closed(c net.Conn) bool {
	_, err := io.Copy(io.Discard, c)
	return !errors.Is(err, os.ErrDeadlineExceeded)
}

// waitOpen waits until the port counts so many connections.
func (s *site) waitOpen(want float64) {
	s.t.Helper()
	poll.For(s.t, fmt.Sprint(want, " open connections"), func() bool {
		families, _ := s.registry.Gather()
		for _, f := range families {
			if f.GetName() == "parterre_http_open_connections" && f.Metric[0].GetGauge().GetValue() == want {
				return true
			}
		}
		return false
	})
}

// result returns the error with which the next /read or /long ends.
func (s *site) result() error {
	s.t.Helper()
	select {
	case err := <-s.ended:
		return err
	case <-time.After(patience):
		s.t.Fatal("the handler still waits for its client")
		return nil
	}
}

func onBothPaths(t *testing.T, test func(t *testing.T, fast bool)) {
	t.Parallel()
	for name, fast := range map[string]bool{"fast": true, "net/http": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, fast)
		})
	}
}
