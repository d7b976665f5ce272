package client

import (
	"cmp"
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/parterre/parterre/internal/guard"
)

const (
	// handshakesAtOnce is how many connections with TLS the calls open to one node at a time.
	handshakesAtOnce = 2
	// maxTurn ends the turn of a handshake that mostly waits, since its node is far away or a packet was lost.
	maxTurn = 25 * time.Millisecond
	// turnPatience bounds the wait for a turn.
	turnPatience = 500 * time.Millisecond
)

// handshakes lets a pool with TLS grow gradually. net/http dials for every request that finds no idle connection, and
// finishes the dial even if another connection serves the request. A handshake costs as much as many requests, so a
// short delay would cause hundreds of handshakes, which would cause a long delay.
type handshakes struct {
	network  *http.Transport
	turn     time.Duration
	patience time.Duration
	turns    sync.Map // a channel for each endpoint's address, with a value for each turn under way
}

// attemptKey is the context key for an attempt's context. A dial's context has its values, but does not end with it.
type attemptKey struct{}

// takingTurns makes an attempt's handshake wait for its turn. Streams and health checks never wait.
func takingTurns(ctx context.Context) context.Context {
	return context.WithValue(ctx, attemptKey{}, ctx)
}

// dial opens a connection when it is the attempt's turn, unless the attempt has ended by then.
func (h *handshakes) dial(ctx context.Context, network, address string) (net.Conn, error) {
	if attempt, waits := ctx.Value(attemptKey{}).(context.Context); waits {
		stored, _ := h.turns.LoadOrStore(address, make(chan struct{}, handshakesAtOnce))
		turns := stored.(chan struct{})
		select {
		case turns <- struct{}{}:
			endTurn := sync.OnceFunc(func() { <-turns })
			defer endTurn()
			late := time.AfterFunc(h.turn, guard.Task(nil, "ending a handshake's turn").Func(endTurn))
			defer late.Stop()
		case <-time.After(h.patience):
		case <-attempt.Done():
			return nil, attempt.Err()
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
