package report

import "errors"

// Errors of files that are not a run.
var (
	ErrVersion = errors.New("report: made by another version")
	ErrInvalid = errors.New("report: not a run")
)

// ErrNotComparable means that two runs are not replays of the same load.
var ErrNotComparable = errors.New("the runs are not comparable")
