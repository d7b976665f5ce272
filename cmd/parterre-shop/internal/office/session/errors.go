package session

import "errors"

var (
	// ErrNobody means that a secret or a key is unknown, or has expired.
	ErrNobody = errors.New("session: nobody has signed in")
	// ErrNoCode means that a code for stewards is unknown, or has expired.
	ErrNoCode = errors.New("session: the code has expired")
)
