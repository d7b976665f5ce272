package store

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"net"
	"syscall"
	"testing"
)

// failingToClose is a database whose connections return an error when they are closed.
type failingToClose struct {
	driver.Connector
	driver.Conn
	err error
}

func (f failingToClose) Connect(context.Context) (driver.Conn, error) { return f, nil }

func (f failingToClose) Close() error { return f.err }

func TestAConnectionThatIsClosedAlreadyFailsNoCommand(t *testing.T) {
	for cause, want := range map[error]error{net.ErrClosed: nil, syscall.EIO: syscall.EIO} {
		s := &Store{DB: sql.OpenDB(failingToClose{err: &net.OpError{Op: "close", Err: cause}})}
		if err := s.Ping(); err != nil {
			t.Fatal(err)
		}
		if err := s.Close(); !errors.Is(err, want) {
			t.Errorf("after %v, Close returns %v", cause, err)
		}
	}
}
