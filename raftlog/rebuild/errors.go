package rebuild

import (
	"fmt"
	"time"

	"github.com/parterre/parterre/actors"
)

// PanicError names an entry at which this version panics. A rebuild up to an earlier moment stops before that entry.
type PanicError struct {
	Partition uint32
	Index     uint64
	Millis    int64 // the entry's log time
	Cause     *actors.PanicError
}

// Error returns the entry, its time and the panic, without the stack.
func (e *PanicError) Error() string {
	return fmt.Sprintf("entry %d of %s: %v", e.Index, time.UnixMilli(e.Millis).UTC().Format(time.RFC3339Nano), e.Cause)
}

// Unwrap returns the panic.
func (e *PanicError) Unwrap() error { return e.Cause }
