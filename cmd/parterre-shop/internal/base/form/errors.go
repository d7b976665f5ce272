package form

import (
	"fmt"
	"net/http"
)

// Error refuses a request. No handler has acted on it.
type Error struct {
	Status int    // 400, 413, 422 for a field, or 503 from a Share
	Bytes  int64  // the route's limit
	Field  string // that is outside its limit; "" = the body as a whole is refused
	Chars  int    // the field's limit
}

func (e *Error) Error() string {
	switch {
	case e.Field != "":
		return fmt.Sprintf("The field %s is too long or has characters that are not allowed, and nothing was done. "+
			"It may have at most %d characters.", e.Field, e.Chars)
	case e.IsTooLarge():
		return fmt.Sprintf("The body is too large, and nothing was done. Send at most %d bytes.", e.Bytes)
	}
	return "The body broke off or is malformed, and nothing was done. Send it again."
}

// IsTooLarge reports whether the body has more bytes than the limit.
func (e *Error) IsTooLarge() bool { return e.Status == http.StatusRequestEntityTooLarge }

// wrongField refuses a field. The sender has chosen its name, so the refusal has only a short, printable form of it.
func wrongField(name string, limit Limit) *Error {
	if shown := fmt.Sprintf("%.60q", name); name == "" || shown != `"`+name+`"` {
		name = shown
	}
	return &Error{Status: http.StatusUnprocessableEntity, Field: name, Chars: limit.chars}
}

// Send answers a program with the refusal, as plain text.
func Send(w http.ResponseWriter, _ *http.Request, e *Error) { http.Error(w, e.Error(), e.Status) }
