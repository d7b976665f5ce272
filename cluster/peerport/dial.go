package peerport

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/parterre/parterre/internal/guard"
)

// Dial opens a connection of a kind to the peer port at addr and returns when the peer has welcomed it. The peer's
// refusal is one of this package's errors. It waits until ctx ends, and at most HeaderTimeout after TCP connected.
// The partition counts for KindRaft only.
func (p *Port) Dial(ctx context.Context, addr string, k Kind, partition uint32) (net.Conn, error) {
	return p.dial(ctx, "", addr, Header{Kind: k, Partition: partition}, nil)
}

// DialNode works like Dial, but returns ErrOtherNode if a different node listens there.
func (p *Port) DialNode(ctx context.Context, node, addr string, k Kind) (net.Conn, error) {
	return p.dial(ctx, node, addr, Header{Kind: k}, nil)
}

func (p *Port) dial(ctx context.Context, node, addr string, h Header, s *Stream) (net.Conn, error) {
	h.Introduced = p.options.Authorizer != nil
	c, err := p.connect(ctx, node, addr, h, s)
	if h.Introduced && errors.Is(err, ErrUnknownKind) { // a version from before nodes introduced themselves
		h.Introduced = false
		c, err = p.connect(ctx, node, addr, h, s)
	}
	p.metrics.dialled(h.Kind, err)
	if err != nil {
		return nil, fmt.Errorf("dial %s for %s: %w", addr, h.Kind, err)
	}
	return c, nil
}

func (p *Port) connect(ctx context.Context, node, addr string, h Header, s *Stream) (*conn, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(p.ctx, p.interrupting().Func(cancel))() // a severed port stops dialling, too

	var d net.Dialer
	socket, err := d.DialContext(ctx, "tcp", addr)
	if err != nil {
		if p.ctx.Err() != nil {
			return nil, ErrClosed
		}
		return nil, err
	}
	c := &conn{Conn: socket, socket: socket, port: p}
	if err := p.track(c); err != nil {
		_ = socket.Close()
		return nil, err
	}
	if h.Kind != KindJoin {
		h.Cluster = p.cluster.Load()
	}
	if err := p.introduce(ctx, c, node, addr, h); err != nil {
		_ = c.Close()
		if p.ctx.Err() != nil {
			return nil, ErrClosed
		}
		return nil, err
	}
	if !p.settle(c, h.Kind, s) {
		_ = c.Close()
		return nil, ErrClosed
	}
	return c, nil
}

// introduce shakes hands, sends the header and reads the answer.
func (p *Port) introduce(ctx context.Context, c *conn, node, addr string, h Header) error {
	tune(c.socket)
	deadline := time.Now().Add(p.options.HeaderTimeout)
	if d, ok := ctx.Deadline(); ok && d.Before(deadline) {
		deadline = d
	}
	if err := c.socket.SetDeadline(deadline); err != nil {
		return err
	}
	stop := context.AfterFunc(ctx, p.interrupting().Func(func() { _ = c.socket.SetDeadline(time.Unix(1, 0)) }))
	defer stop()
	if p.options.TLS.Config != nil {
		secured := tls.Client(c.socket, p.options.TLS.dialConfig(addr))
		if err := secured.HandshakeContext(ctx); err != nil {
			return fmt.Errorf("peerport: TLS handshake: %w", err)
		}
		c.Conn = secured
	}
	if node != "" {
		if err := p.checkName(c.Conn, node); err != nil {
			return err
		}
	}
	opening := AppendHeader(make([]byte, 0, HeaderBytes), h)
	if h.Introduced {
		own, version := p.options.Authorizer.Introduce()
		opening = AppendIntroduction(opening, Introduction{From: own, To: node, Directory: version})
	}
	if _, err := c.Write(opening); err != nil {
		return fmt.Errorf("%w: %w", ErrRefused, err)
	}
	var b [1]byte
	if _, err := io.ReadFull(c.Conn, b[:]); err != nil {
		var timeout net.Error
		if errors.As(err, &timeout) && timeout.Timeout() {
			return fmt.Errorf("peerport: no answer to the header: %w", err)
		}
		return fmt.Errorf("%w: %w", ErrRefused, err)
	}
	if err := answer(b[0]).err(); err != nil {
		return err
	}
	if !stop() { // ctx ended: its AfterFunc may set the deadline after we cleared it
		return ctx.Err()
	}
	return c.socket.SetDeadline(time.Time{})
}

// interrupting returns the scope of a function that ends a dial.
func (p *Port) interrupting() guard.Scope { return guard.Task(p.options.Logger, "interrupting a dial") }
