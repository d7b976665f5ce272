package http1

import (
	"errors"
	"io"
	"net"
	"syscall"
)

// wire is the net.Conn on which crypto/tls reads and writes its encrypted records. During the handshake, and after a
// hand-over to net/http, it passes all calls on to an ordinary connection. In between the socket is "watched": this
// package's epoll loop serves it, and no call may block. Reading then goes in turns of limited size, so that one client
// cannot keep the loop from the others.
type wire struct {
	net.Conn
	watched *conn   // nil = Conn is in use
	drained bool    // the socket has no input until its next event
	allowed int     // bytes after which the current turn reads no more
	unsent  *[]byte // a pooled buffer with records that the socket has not taken; nil = none
}

// NetConn returns the wrapped connection, as tls.Conn does. Package httpserver unwraps connections in this way, to find
// the slot that each takes among the port's connections.
func (w *wire) NetConn() net.Conn { return w.Conn }

// Read returns EAGAIN if a watched socket has no input, or its turn is over. That error is temporary, so crypto/tls can
// read on later.
func (w *wire) Read(b []byte) (int, error) {
	if w.watched == nil {
		return w.Conn.Read(b)
	}

	for !w.drained && w.allowed > 0 {
		n, err := syscall.Read(w.watched.fd, b)
		switch {
		case errors.Is(err, syscall.EINTR): // a signal has interrupted the call, so it is repeated
		case err != nil:
			return 0, err
		case n == 0:
			return 0, io.EOF
		default:
			// A short read has emptied the socket, which saves the call that would return EAGAIN. But if the client has
			// hung up, one more read must find the end of the input.
			w.drained = n < len(b) && !w.watched.hungUp.Load()
			w.allowed -= n
			return n, nil
		}
	}
	return 0, syscall.EAGAIN
}

// Write does not send on a watched socket: it only buffers the records, and flush sends them. A full socket would
// return EAGAIN, and crypto/tls never writes again after an error.
func (w *wire) Write(b []byte) (int, error) {
	if w.watched == nil {
		return w.writeWaiting(b)
	}

	if w.unsent == nil {
		w.unsent = buffers.Get().(*[]byte)
		*w.unsent = (*w.unsent)[:0]
	}
	*w.unsent = append(*w.unsent, b...)
	return len(b), nil
}

// writeWaiting writes the records that were left at the hand-over, and then b.
func (w *wire) writeWaiting(b []byte) (int, error) {
	if left := w.unsent; left != nil {
		w.unsent = nil
		if _, err := w.Conn.Write(*left); err != nil {
			return 0, err
		}
	}
	return w.Conn.Write(b)
}

// flush writes the buffered records to a watched socket. After an error, some are left.
func (w *wire) flush() error {
	if w.unsent == nil {
		return nil
	}

	for records := w.unsent; len(*records) > 0; {
		n, err := syscall.Write(w.watched.fd, *records)
		if err != nil {
			return err
		}
		*records = append((*records)[:0], (*records)[n:]...)
	}

	buffers.Put(w.unsent)
	w.unsent = nil
	return nil
}
