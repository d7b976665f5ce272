package history

import "errors"

// Errors in an answer, a request or a history file.
var (
	ErrAnswer    = errors.New("history: unreadable answer")
	ErrRequest   = errors.New("history: unreadable request")
	ErrNoHistory = errors.New("history: not a history of a run")
	ErrVersion   = errors.New("history: written by another version")
	ErrCorrupt   = errors.New("history: damaged")
	ErrCut       = errors.New("history: cut off before its end")
)

// ErrParts means that some histories are not all parts of one run, each once.
var ErrParts = errors.New("history: not the parts of one run")

// ErrClock means that the deadlines of a part's holds fit no single difference between its clock and the nodes'.
var ErrClock = errors.New("history: the holds' deadlines disagree about the nodes' time")
