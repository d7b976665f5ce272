package client

import (
	"cmp"
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"sync"
	"time"
)

const (
	// handshakesAtOnce is how many connections with TLS the calls open to one node at a time.
	handshakesAtOnce = 2
	// turnPatience bounds the wait for other handshakes, since their node may be far away or unreachable.
	turnPatience = 500 * time.Millisecond
)

// handshakes lets a pool with TLS grow gradually. net/http dials for every request that finds no idle connection, and
// finishes the dial even if another connection serves the request. A handshake costs as much as many requests, so a
// short delay would cause hundreds of handshakes, which would cause a long delay.
type handshakes struct {
	network  *http.Transport
	patience time.Duration
	turns    sync.Map // a channel for each endpoint's address, with a value for each handshake under way
}

// attemptEnd is the context key for a channel that is closed when an attempt needs no connection any more.
type attemptEnd struct{}

// takingTurns makes an attempt's handshake wait for its turn. Streams and health checks never wait.
func takingTurns(ctx context.Context) context.Context {
	return context.WithValue(ctx, attemptEnd{}, ctx.Done())
}

// dial opens a connection when it is the attempt's turn, unless the attempt has ended by then.
func (h *handshakes) dial(ctx context.Context, network, address string) (net.Conn, error) {
	if ended, waits := ctx.Value(attemptEnd{}).(<-chan struct{}); waits {
		stored, _ := h.turns.LoadOrStore(address, make(chan struct{}, handshakesAtOnce))
		turns := stored.(chan struct{})
		select {
		case turns <- struct{}{}:
			defer func() { <-turns }()
		case <-time.After(h.patience):
		case <-ended:
			return nil, context.Canceled
		}
	}
	socket, err := h.network.DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	return h.secure(ctx, socket, address)
}

// secure makes the handshake with the transport's settings.
func (h *handshakes) secure(ctx context.Context, socket net.Conn, address string) (net.Conn, error) {
	config := cmp.Or(h.network.TLSClientConfig.Clone(), &tls.Config{})
	if config.ServerName == "" {
		config.ServerName, _, _ = net.SplitHostPort(address) // it was dialled, so it splits
	}
	_ = socket.SetDeadline(time.Now().Add(h.network.TLSHandshakeTimeout)) // fails only on a closed socket
	conn := tls.Client(socket, config)
	if err := conn.HandshakeContext(ctx); err != nil {
		_ = socket.Close()
		return nil, err
	}
	_ = socket.SetDeadline(time.Time{})
	return conn, nil
}
