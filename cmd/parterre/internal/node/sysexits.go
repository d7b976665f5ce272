package node

import (
	"errors"
	"slices"
)

// Go exits with code 2 after a panic, lack of memory or SIGQUIT, and so does serve for invalid settings. A service
// manager should restart the node after a crash, but not with settings that stay wrong. So that it can tell these
// apart, --sysexits gives invalid settings the codes of sysexits(3).
const (
	exitTryAgain      = 75 // EX_TEMPFAIL
	exitWrongSettings = 78 // EX_CONFIG
)

// temporaryError is an error of a file that a setting names, which may go away by itself: a disk is full or not
// mounted, or a certificate is being written.
type temporaryError struct{ error }

func (e temporaryError) Unwrap() error { return e.error }

// markTemporary marks an error as temporaryError; nil stays nil.
func markTemporary(err error) error {
	if err == nil {
		return nil
	}
	return temporaryError{err}
}

// sysexitOf returns exitTryAgain if all errors may be temporary, or else exitWrongSettings.
func sysexitOf(err error) int {
	if joined, ok := err.(interface{ Unwrap() []error }); ok {
		isLasting := func(one error) bool { return sysexitOf(one) == exitWrongSettings }
		if slices.ContainsFunc(joined.Unwrap(), isLasting) {
			return exitWrongSettings
		}
		return exitTryAgain
	}

	if _, ok := errors.AsType[temporaryError](err); ok {
		return exitTryAgain
	}
	return exitWrongSettings
}
