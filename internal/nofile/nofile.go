package nofile

import (
	"errors"
	"syscall"
	"time"
)

const (
	// patience is how long Retry waits for a file: half of the time after which a disk counts as hung.
	patience = 5 * time.Second
	pause    = 10 * time.Millisecond
)

// Is reports whether err says that no file was free.
func Is(err error) bool { return errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE) }

// Retry calls open until it gets a file, fails in another way, or five seconds have passed.
func Retry[T any](open func() (T, error)) (T, error) {
	file, err := open()
	for tries := patience / pause; Is(err) && tries > 0; tries-- {
		time.Sleep(pause)
		file, err = open()
	}
	return file, err
}
