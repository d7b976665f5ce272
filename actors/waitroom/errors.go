package waitroom

import "errors"

// ErrDamaged means that a snapshot of a room is not what Encode wrote: truncated, altered, or of a version that this
// program does not know.
var ErrDamaged = errors.New("waitroom: damaged snapshot")

// ErrBroken means that a room breaks one of its own invariants. Verify returns it.
var ErrBroken = errors.New("waitroom: broken invariant")
