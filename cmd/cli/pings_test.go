package cli

import (
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/internal/testing/poll"
)

// vanishing is a connection whose writes are lost once the network's age has changed.
type vanishing struct {
	net.Conn
	age  *atomic.Int64
	born int64
}

func (v vanishing) Write(b []byte) (int, error) {
	if v.age.Load() != v.born {
		return len(b), nil
	}
	return v.Conn.Write(b)
}

func TestASilentHTTP2ConnectionIsReplaced(t *testing.T) {
	server := httptest.NewUnstartedServer(http.NotFoundHandler())
	server.EnableHTTP2 = true
	server.StartTLS()
	defer server.Close()
	var age atomic.Int64
	browser := server.Client()
	browser.Timeout = time.Second
	transport := browser.Transport.(*http.Transport)
	transport.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := new(net.Dialer).DialContext(ctx, network, address)
		return vanishing{conn, &age, age.Load()}, err
	}
	dropSilentConnections(transport, 200*time.Millisecond)
	for range 2 {
		var answer *http.Response
		poll.Until(t, func() error {
			var err error
			answer, err = browser.Get(server.URL)
			return err
		}, poll.Limit(30*time.Second))
		if err := answer.Body.Close(); err != nil || answer.ProtoMajor != 2 {
			t.Fatal(answer.Proto, err)
		}
		age.Add(1)
	}
}
