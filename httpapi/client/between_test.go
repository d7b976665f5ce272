package client

import (
	"context"
	"errors"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// holdingProxy passes a request on only when it has ended, as nginx does by default.
func holdingProxy(t *testing.T, to string) *httptest.Server {
	t.Helper()
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		whole, err := io.ReadAll(r.Body)
		if err != nil {
			return // the client gave up
		}
		answer, err := http.Post(to+r.URL.Path, r.Header.Get("Content-Type"), strings.NewReader(string(whole)))
		if err != nil {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		defer func() { _ = answer.Body.Close() }()
		w.WriteHeader(answer.StatusCode)
		_, _ = io.Copy(w, answer.Body)
	}))
	t.Cleanup(func() {
		proxy.Close()
		http.DefaultClient.CloseIdleConnections()
	})
	return proxy
}

func TestAStreamWorksBehindAProxyThatHoldsRequestsBack(t *testing.T) {
	busy := map[uint64]bool{}
	k := newTalker(t, func(w io.Writer, o heard, number int) bool {
		if o.ID%50 == 0 && !busy[o.ID] {
			busy[o.ID] = true
			return answer(w, o, 429, `{"code":"overloaded"}`)
		}
		return decides(w, o, number)
	})
	s := newClient(t, Options{Endpoints: []string{holdingProxy(t, k.URL).URL}}).Stream(StreamOptions{Outstanding: 64})
	for i, o := range sendAll(t, s, 500) {
		if o.Status != 201 {
			t.Fatalf("%d: %+v", i, o)
		}
	}
	if n := len(k.all()); n != 510 { // each once, and again what was refused
		t.Errorf("%d operations were heard", n)
	}
	if err := s.Close(t.Context()); err != nil {
		t.Fatal(err)
	}
}

func TestAStreamLeavesAConnectionOnWhichNothingIsAnswered(t *testing.T) {
	forgotten := newTalker(t, func(w io.Writer, o heard,
		number int,
	) bool {
		return number > 1 || decides(w, o, number)
	})
	good := newTalker(t, decides)
	s := newClient(t, Options{
		Endpoints:      []string{forgotten.URL, good.URL},
		AttemptTimeout: 500 * time.Millisecond,
	}).Stream(StreamOptions{})
	for range 2 {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if o, err := s.Do(ctx, operations(1)[0]); err != nil || o.Status != 201 {
			t.Fatal(o, err)
		}
	}
	if err := s.Close(t.Context()); err != nil {
		t.Fatal(err)
	}
}

func TestAnUnansweredStreamNamesTheSilentNode(t *testing.T) {
	silent, err := net.Listen("tcp", "127.0.0.1:0") // its kernel accepts, and nobody answers
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	for _, attempts := range []int{2, 1_000_000} { // the stream gives up, or its user does
		s := newClient(t, Options{
			Endpoints: []string{silent.Addr().String()}, Attempts: attempts, AttemptTimeout: 100 * time.Millisecond,
		}).Stream(StreamOptions{})
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
		defer cancel()
		_, err := s.Do(ctx, operations(1)[0])
		if !errors.Is(err, errSilent) || !strings.Contains(err.Error(), silent.Addr().String()) {
			t.Error(err)
		}
		_ = s.Close(ctx) // it says that ctx ended, or nothing
	}
}

func TestAnIntermediarysAnswerNamesItsSource(t *testing.T) {
	page := answered{status: 200, header: map[string]string{"Content-Type": "text/html"}, body: "<html>Sign in</html>"}
	login := newNode(t, page)
	away := newNode(t, answered{status: 302, header: map[string]string{"Location": login.URL + "/login"}})
	ctx := t.Context()
	for name, call := range map[string]func(*Client) error{
		"hold":    func(c *Client) error { _, err := hold(c); return err },
		"release": func(c *Client) error { return c.Release(ctx, "e", "h") }, // a node has nothing to say
		"event":   func(c *Client) error { _, err := c.Event(ctx, "e"); return err },
		"chart":   func(c *Client) error { _, err := c.Chart(ctx, "c"); return err }, // taken as it comes
		"ready":   func(c *Client) error { _, err := c.Ready(ctx); return err },
		"batch":   func(c *Client) error { _, err := c.Batch(ctx, operations(1)); return err },
		"stream": func(c *Client) error {
			s := c.Stream(StreamOptions{})
			_, err := s.Do(ctx, operations(1)[0])
			return errors.Join(err, s.Close(ctx))
		},
	} {
		for _, from := range []*node{newNode(t, page), newNode(t, answered{status: 200}), away} {
			if name == "stream" && from.script[0].body == "" && from != away {
				continue // so ends a stream whose node was killed, behind some proxies: the next one is asked
			}
			err := call(newClient(t, Options{}, from))
			var p *Problem
			if !errors.As(err, &p) || !strings.HasPrefix(p.From, "http://127.0.0.1:") ||
				!strings.Contains(err.Error(), p.From) {
				t.Errorf("%s: %v", name, err)
			}
		}
	}
	if got := login.asked(); got != 0 { // it is no endpoint
		t.Errorf("the page to sign in was asked %d times", got)
	}
}

// counted counts the connections that a listener takes.
type counted struct {
	net.Listener
	n *atomic.Int32
}

func (c counted) Accept() (net.Conn, error) {
	conn, err := c.Listener.Accept()
	if err == nil {
		c.n.Add(1)
	}
	return conn, err
}

func TestATLSErrorIsNotRetried(t *testing.T) {
	var connections atomic.Int32
	count := func(h http.Handler) *httptest.Server {
		s := httptest.NewUnstartedServer(h)
		s.Listener = counted{s.Listener, &connections}
		s.Config.ErrorLog = log.New(io.Discard, "", 0)
		return s
	}
	untrusted := count(http.NotFoundHandler())
	untrusted.StartTLS()
	defer untrusted.Close()
	plain := count(http.NotFoundHandler())
	plain.Start()
	defer plain.Close()
	for name, endpoint := range map[string]string{
		"a certificate of nobody": untrusted.URL,
		"a port without TLS":      strings.Replace(plain.URL, "http:", "https:", 1),
	} {
		for way, call := range map[string]func(*Client) error{
			"call": func(c *Client) error { _, err := hold(c); return err },
			"stream": func(c *Client) error {
				s := c.Stream(StreamOptions{})
				_, err := s.Do(t.Context(), operations(1)[0])
				return errors.Join(err, s.Close(t.Context()))
			},
		} {
			connections.Store(0)
			err := call(newClient(t, Options{Endpoints: []string{endpoint}}))
			if err == nil || !strings.Contains(err.Error(), endpoint) || connections.Load() != 1 {
				t.Errorf("%s, %s: %d connections, %v", name, way, connections.Load(), err)
			}
		}
	}
	good := newNode(t, held)
	if _, err := hold(newClient(t, Options{Endpoints: []string{untrusted.URL, good.URL}})); err != nil {
		t.Errorf("the next node is not asked: %v", err)
	}
}
