package form

import (
	"fmt"
	"net/http"
)

// Error refuses a body. No handler has acted on it.
type Error struct {
	Status int   // 400 or 413
	Bytes  int64 // the route's limit
}

// IsTooLarge reports whether the body has more bytes than the limit. Otherwise it broke off or is malformed.
func (e *Error) IsTooLarge() bool { return e.Status == http.StatusRequestEntityTooLarge }

func (e *Error) Error() string {
	if e.IsTooLarge() {
		return fmt.Sprintf("The body is too large, and nothing was done. Send at most %d bytes.", e.Bytes)
	}
	return "The body broke off or is malformed, and nothing was done. Send it again."
}

// Send answers a program with the refusal, as plain text.
func Send(w http.ResponseWriter, _ *http.Request, e *Error) { http.Error(w, e.Error(), e.Status) }
