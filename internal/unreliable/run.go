package unreliable

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"syscall"
)

const (
	segmentBytes = 1_400
	windowBytes  = 8 << 10
	maxBodyBytes = 60 << 10 // fits the first window of HTTP/2
)

// Stopped is a client that has stopped. The caller must close it.
type Stopped struct {
	Client
	Answer

	socket *net.TCPConn
}

// Answer describes what a client has read.
type Answer struct {
	Status    int // 0 = no header was read; a peer port's welcome counts as 200
	BodyBytes int64
}

// Close resets the connection, if the client has kept it.
func (s *Stopped) Close() {
	_ = s.socket.SetLinger(0) // fails if the socket is closed already
	_ = s.socket.Close()
}

// LocalPort returns the port that identifies the connection among those of the server. It returns false once the
// connection has ended, because another connection may then get the same port.
func (s *Stopped) LocalPort() (port int, connected bool) {
	if raw, err := s.socket.SyscallConn(); err == nil {
		_ = raw.Control(func(fd uintptr) { // fails if the socket is closed
			_, err := syscall.Getpeername(int(fd))
			connected = err == nil
		})
	}
	return s.socket.LocalAddr().(*net.TCPAddr).Port, connected
}

// request is an exchange as a protocol sends it.
type request struct {
	preface, header       []byte
	firstHalf, secondHalf []byte // of the body
	cancel                []byte
	// read reads the answer's beginning, or the whole answer.
	read func(from io.Reader, whole bool) (Answer, error)
}

var encoders = [...]func(Port, Exchange) request{HTTP1: http1Request, HTTP2: http2Request, Peer: peerRequest}

// Run connects, carries the exchange up to the client's stage, and stops. An error means that the client did not get
// that far, because the server refused or dropped it, or because ctx's deadline has passed.
func (c Client) Run(ctx context.Context) (*Stopped, error) {
	if len(c.Exchange.Body) > maxBodyBytes {
		return nil, fmt.Errorf("%s: the body has more than %d bytes", c, maxBodyBytes)
	}
	conn, err := (&net.Dialer{Control: narrow, KeepAlive: -1}).DialContext(ctx, "tcp", c.Port.Address)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", c, err)
	}
	s := &Stopped{Client: c, socket: conn.(*net.TCPConn)}
	deadline, _ := ctx.Deadline()
	_ = conn.SetDeadline(deadline) // fails only on a closed connection
	if err = s.advance(); err == nil || errors.Is(err, errHalf) {
		err = s.stop()
	}
	if err != nil {
		s.Close()
		return nil, fmt.Errorf("%s: %w", c, err)
	}
	return s, nil
}

// narrow gives a socket small segments and a small window. Both are agreed when it connects.
func narrow(_, _ string, socket syscall.RawConn) (err error) {
	failed := socket.Control(func(fd uintptr) {
		// macOS may refuse a size for segments before it has connected. The window alone has most of the effect.
		_ = syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, syscall.TCP_MAXSEG, segmentBytes)
		err = syscall.SetsockoptInt(int(fd), syscall.SOL_SOCKET, syscall.SO_RCVBUF, windowBytes)
	})
	return errors.Join(failed, err)
}

// advance sends and reads up to the client's stage.
func (s *Stopped) advance() error {
	if s.Stage == BeforeFirstByte {
		return nil
	}
	conn, err := s.secure()
	if err != nil {
		return err
	}
	r := encoders[s.Port.Protocol](s.Port, s.Exchange)
	if _, err = conn.Write(s.sent(&r)); err == nil && s.Stage >= InAnswer {
		s.Answer, err = r.read(conn, s.Stage == Idle)
	}
	if err == nil && s.Way == Cancel {
		_, err = conn.Write(r.cancel)
	}
	return err
}

// sent returns the part of a request that the client sends.
func (c Client) sent(r *request) []byte {
	switch c.Stage {
	case InHandshake:
		return r.preface[:len(r.preface)/2]
	case InRecord, InHeader:
		return slices.Concat(r.preface, r.header[:len(r.header)/2])
	case BeforeBody:
		return slices.Concat(r.preface, r.header)
	case InBody:
		return slices.Concat(r.preface, r.header, r.firstHalf)
	}
	return slices.Concat(r.preface, r.header, r.firstHalf, r.secondHalf)
}

// secure returns the connection for the request, after the handshake of TLS if the port needs one. It returns errHalf
// if the client stops in that handshake.
func (s *Stopped) secure() (net.Conn, error) {
	if s.Port.TLS == nil {
		return s.socket, nil
	}
	config := s.Port.TLS.Clone()
	config.NextProtos = [...][]string{HTTP1: {"http/1.1"}, HTTP2: {"h2"}, Peer: nil}[s.Port.Protocol]
	socket := &halfWriter{Conn: s.socket, halves: s.Stage == InHandshake, halvesReply: s.Stage == BeforeFinished}
	conn := tls.Client(socket, config)
	err := conn.Handshake()
	socket.halves = s.Stage == InRecord
	return conn, err
}

// halfWriter sends half of a chosen write, and then fails with errHalf.
type halfWriter struct {
	net.Conn
	halves      bool // the next write is chosen
	halvesReply bool // the first write after a read is chosen
}

var errHalf = errors.New("unreliable: half was written")

func (h *halfWriter) Read(b []byte) (int, error) {
	h.halves = h.halves || h.halvesReply
	return h.Conn.Read(b)
}

func (h *halfWriter) Write(b []byte) (int, error) {
	if !h.halves {
		return h.Conn.Write(b)
	}
	n, err := h.Conn.Write(b[:len(b)/2])
	if err == nil {
		err = errHalf
	}
	return n, err
}

// stop ends the exchange in the client's way. TLS gets no notice of it.
func (s *Stopped) stop() error {
	switch s.Way {
	case Reset:
		s.Close()
	case Close:
		return s.socket.Close()
	case HalfClose:
		return s.socket.CloseWrite()
	}
	return nil
}
