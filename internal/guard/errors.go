package guard

import "errors"

// ErrPanic reports that a function panicked. The function may have done any part of its work.
var ErrPanic = errors.New("internal error (see the log)")
