//go:build !linux

package http1

import (
	"errors"
	"os"
)

// poller is not available on this system, so net/http serves all connections.
type poller struct{ *os.File }

func newPoller() (*poller, error) { return nil, errors.ErrUnsupported }

func (*poller) add(int) error { return errors.ErrUnsupported }

func (*poller) remove(int) {}

func (*poller) wait(func(fd int, ended bool)) error { return errors.ErrUnsupported }
