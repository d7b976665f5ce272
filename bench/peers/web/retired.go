package web

import (
	"errors"
	"net"
	"net/http"

	"github.com/parterre/parterre/bench/peers"
)

// Open starts a server in this process, in front of a database's clients, and returns as many clients of that server.
// Closing the last of them ends the server and the database's clients.
//
// Deprecated: use Start, whose server does not share a process with the load.
func Open(database []peers.Client) ([]peers.Client, error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	s, ended := newServer(database), make(chan error, 1)
	go func() { ended <- s.http.Serve(listener) }()
	r := &running{address: listener.Addr().String(), end: func() error {
		err := s.http.Close()
		if ended := <-ended; !errors.Is(ended, http.ErrServerClosed) {
			err = errors.Join(err, ended)
		}
		for range database {
			err = errors.Join(err, (<-s.idle).Close())
		}
		return err
	}}
	return r.connect(Name, len(database)), nil
}
