package client

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httptrace"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/internal/testing/poll"
)

// callWithOneConnection makes concurrent calls while all dials but the first hang. The node answers when all calls want
// a connection and so many dials have begun. It returns the number of dials.
func callWithOneConnection(t *testing.T, turn, patience time.Duration, calls, awaitedDials int32) int32 {
	var asking, dials atomic.Int32
	mayAnswer := make(chan struct{})
	node := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		select {
		case <-mayAnswer:
			_, _ = io.WriteString(w, "{}")
		case <-t.Context().Done():
		}
	}))
	t.Cleanup(node.Close)
	trust := node.Client().Transport.(*http.Transport).TLSClientConfig
	c := newClient(t, Options{Endpoints: []string{node.URL}, TLS: trust})
	c.own.DialTLSContext = (&handshakes{network: c.own, turn: turn, patience: patience}).dial
	c.own.DialContext = func(_ context.Context, network, address string) (net.Conn, error) {
		if dials.Add(1) > 1 {
			<-t.Context().Done()
			return nil, net.ErrClosed
		}
		return net.Dial(network, address)
	}
	ctx := httptrace.WithClientTrace(t.Context(), &httptrace.ClientTrace{GetConn: func(string) { asking.Add(1) }})
	var all sync.WaitGroup
	for range calls {
		all.Go(func() {
			if _, err := c.Event(ctx, "e"); err != nil {
				t.Error(err)
			}
		})
	}
	poll.For(t, "the calls and their dials", func() bool { return asking.Load() >= calls && dials.Load() >= awaitedDials })
	close(mayAnswer)
	all.Wait()
	return dials.Load()
}

func TestABurstOfCallsCausesFewHandshakes(t *testing.T) {
	const want = 1 + handshakesAtOnce
	if dials := callWithOneConnection(t, time.Hour, time.Hour, 50, want); dials != want {
		t.Errorf("%d dials, want %d", dials, want)
	}
}

func TestHandshakesThatHangDelayOthersOnlyForAWhile(t *testing.T) {
	const calls = 10
	if dials := callWithOneConnection(t, time.Hour, time.Millisecond, calls, calls); dials != calls {
		t.Errorf("%d dials, want %d", dials, calls)
	}
}

func TestASlowHandshakeLosesItsTurn(t *testing.T) {
	const calls = 10
	if dials := callWithOneConnection(t, time.Millisecond, time.Hour, calls, calls); dials != calls {
		t.Errorf("%d dials, want %d", dials, calls)
	}
}

func TestAHandshakeChecksAuthorityAndName(t *testing.T) {
	node := httptest.NewTLSServer(http.NotFoundHandler())
	defer node.Close()
	otherName := node.Client().Transport.(*http.Transport).TLSClientConfig.Clone()
	otherName.ServerName = "other.test"
	for _, config := range []*tls.Config{nil, otherName} {
		_, err := newClient(t, Options{Endpoints: []string{node.URL}, TLS: config, Attempts: 1}).Event(t.Context(), "e")
		if _, refused := errors.AsType[*tls.CertificateVerificationError](err); !refused {
			t.Error(err)
		}
	}
}
