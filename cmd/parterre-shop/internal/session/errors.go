package session

import "errors"

var (
	// ErrNobody means that a secret or a key is unknown, or has expired.
	ErrNobody = errors.New("session: nobody has signed in")
	// ErrNoCode means that a code for stewards is unknown, or has expired.
	ErrNoCode = errors.New("session: the code has expired")
	// ErrName means that a steward's name is empty, or has more than MaxName characters.
	ErrName = errors.New("session: the steward's name is empty or too long")
)

// ForeignKeyError refuses a key that is not for this shop alone.
type ForeignKeyError struct{ Key string }

func (e *ForeignKeyError) Error() string {
	return "session: the key " + e.Key + " is for other shops, too"
}
