package client

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"time"

	"github.com/parterre/parterre/internal/testing/poll"
)

// busyClient returns a client that acts as if many calls were in flight, with a working stream to the first node.
func busyClient(t *testing.T, o Options, talkers ...*talker) *Client {
	t.Helper()
	for _, k := range talkers {
		o.Endpoints = append(o.Endpoints, k.URL)
	}
	c := newClient(t, o)
	c.sharing.underWay.Add(sharedFrom + 1)
	t.Cleanup(func() { c.sharing.underWay.Add(-sharedFrom - 1) }) // before the client is closed
	poll.For(t, "a stream to open", func() bool {
		s, opened := c.share(c.endpoints[0])
		if opened != nil {
			s.heard.Store(true)
		}
		return opened != nil
	})
	return c
}

func TestCallsThatAreMadeAtTheSameTimeShareAStream(t *testing.T) {
	k := newTalker(t, func(w io.Writer, o heard, _ int) bool {
		switch o.Key {
		case "taken":
			return answer(w, o, 409, `{"code":"seat_unavailable","seats":["A"]}`)
		case "again":
			_, err := fmt.Fprintf(w, `{"id":%d,"status":201,"replayed":true,"body":{"hold":"first","revision":7}}`+"\n", o.ID)
			return err == nil
		}
		if o.Op == OpRelease {
			return answer(w, o, 204, "null")
		}
		return answer(w, o, 201, fmt.Sprintf(`{"hold":"of %s","revision":7}`, o.Key))
	})
	c := busyClient(t, Options{}, k)
	var all sync.WaitGroup
	for i := range 100 {
		all.Go(func() {
			key := fmt.Sprint("k", i)
			if h, err := hold(c, WithKey(key)); err != nil || h.Hold != "of "+key {
				t.Errorf("%s: %+v, %v", key, h, err)
			}
		})
	}
	if _, err := hold(c, WithKey("taken")); CodeOf(err) != CodeSeatUnavailable {
		t.Errorf("a refusal: %v", err)
	}
	var meta Meta
	if h, err := hold(c, WithKey("again"), WithMeta(&meta)); err != nil || h.Hold != "first" {
		t.Errorf("%+v, %v", h, err)
	}
	if want := (Meta{Status: 201, Revision: 7, Replayed: true, Endpoint: k.URL, Key: "again", Attempts: 1}); meta != want {
		t.Errorf("%+v, want %+v", meta, want)
	}
	if err := c.Release(t.Context(), "e", "h"); err != nil {
		t.Error(err)
	}
	all.Wait()
	if n := len(k.all()); n != 103 {
		t.Errorf("%d operations came by the stream", n)
	}
}

// An operation that the stream does not decide is retried like any call: at the next node, with the same key.
func TestACallOutlivesTheStreamThatItShares(t *testing.T) {
	for name, fail := range map[string]func(io.Writer, heard) bool{
		"the connection breaks": func(io.Writer, heard) bool { return false },
		"the node has no leader": func(w io.Writer, o heard) bool {
			return answer(w, o, http.StatusServiceUnavailable, `{"code":"no_leader"}`)
		},
		"the node is silent": func(io.Writer, heard) bool { return true },
	} {
		t.Run(name, func(t *testing.T) {
			failing := newTalker(t, func(w io.Writer, o heard, _ int) bool { return fail(w, o) })
			next := newNode(t, held)
			c := busyClient(t, Options{AttemptTimeout: 2 * time.Second}, failing)
			c.endpoints = append(c.endpoints, next.URL)
			if _, err := hold(c, WithKey("mine")); err != nil {
				t.Fatal(err)
			}
			if heard := failing.all(); len(heard) != 1 || heard[0].Key != "mine" {
				t.Errorf("the first node was asked %+v", heard)
			}
			next.mu.Lock()
			defer next.mu.Unlock()
			if last := next.keys[len(next.keys)-1]; last != "mine" {
				t.Errorf("the next was asked with the key %q", last)
			}
		})
	}
}

// Some proxies pass a stream's header on but buffer the answers. That must not stall all callers.
func TestOneCallTriesAStreamForTheOthers(t *testing.T) {
	silent, n := newTalker(t, func(io.Writer, heard, int) bool { return true }), newNode(t, held)
	k := &talker{Server: httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/v1/stream" {
			silent.Config.Handler.ServeHTTP(w, r)
			return
		}
		n.ServeHTTP(w, r)
	}))}
	defer k.Close()
	c := busyClient(t, Options{}, k)
	s := c.sharing.streams[k.URL]
	s.heard.Store(false)
	s.tried = false
	var all sync.WaitGroup
	for range 100 {
		all.Go(func() {
			if _, err := hold(c); err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()
	if tried := len(silent.all()); tried != 1 {
		t.Errorf("%d calls tried the stream", tried)
	}
	s.stop()
	<-s.done
}

func TestACallOnASharedStreamEndsWithItsContext(t *testing.T) {
	asked := make(chan struct{}, 1)
	c := busyClient(t, Options{}, newTalker(t, func(io.Writer, heard, int) bool {
		asked <- struct{}{}
		return true
	}))
	ctx, cancel := context.WithCancel(t.Context())
	go func() { <-asked; cancel() }()
	if _, err := c.Hold(ctx, "e", HoldRequest{}); !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
}

func TestAnAbandonedOperationIsNotSentLater(t *testing.T) {
	silent, err := net.Listen("tcp", "127.0.0.1:0") // its kernel accepts, and no stream opens
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	s := newClient(t, Options{Endpoints: []string{silent.Addr().String()}}).Stream(StreamOptions{shared: true})
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if _, err := s.Do(ctx, operations(1)[0]); !errors.Is(err, context.DeadlineExceeded) {
		t.Error(err)
	}
	s.mu.Lock()
	if len(s.unsent)+len(s.underWay)+len(s.places) > 0 {
		t.Errorf("%d are to be sent, %d are under way", len(s.unsent), len(s.underWay))
	}
	s.mu.Unlock()
	s.stop()
	<-s.done
}

func TestCallsThatMayNotShareAreRequestsOfTheirOwn(t *testing.T) {
	n := newNode(t, held)
	few, separate := newClient(t, Options{}, n), newClient(t, Options{SeparateRequests: true}, n)
	own := newClient(t, Options{HTTP: &http.Client{Transport: few.own}}, n)
	separate.sharing.underWay.Add(1_000)
	own.sharing.underWay.Add(1_000)
	for _, c := range []*Client{few, separate, own} {
		if _, err := hold(c); err != nil || len(c.sharing.streams) > 0 {
			t.Errorf("%v, %d streams", err, len(c.sharing.streams))
		}
	}
}
