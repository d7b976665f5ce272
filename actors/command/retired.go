package command

import (
	"fmt"

	"github.com/parterre/parterre/actors/command/pack"
)

// Deprecated: use MaxBestAvailableKeys.
const MaxWishKeys = MaxBestAvailableKeys

// ErrMissing means that nil stands in place of a command's chart, new event or room request.
//
// Deprecated: use pack.ErrForm, which it wraps.
var ErrMissing = fmt.Errorf("command: a required part is missing: %w", pack.ErrForm)

// refuseNil fails with ErrMissing if the next value is nil.
func refuseNil(r *pack.Reader) {
	if at := r.Offset(); r.Nil() {
		r.Fail(at, ErrMissing)
	}
}

// Word returns the word of the operation for an event's or a room's command, and otherwise the word of the kind.
//
// Deprecated: use the String methods of Kind, Request.Op and Room.Op.
func (c *Command) Word() string {
	switch {
	case c.Kind == KindEvent:
		return c.Request.Op.String()
	case c.Kind == KindRoom && c.Room != nil:
		return c.Room.Op.String()
	}
	return c.Kind.String()
}
