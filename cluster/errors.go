package cluster

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"github.com/parterre/parterre/raftlog"
	"github.com/parterre/parterre/raftlog/disk"
)

// This file has the package's errors: those that requests can end with, and StartError, which tells an operator why a
// node did not start. A "remedy" is the part of such an error that says what to do.

// Errors of Submit and of the reads. All but ErrOutcomeUnknown mean that nothing was changed.
var (
	// ErrNoLeader means that no leader took the command before its deadline (HTTP 503 no_leader).
	ErrNoLeader = errors.New("cluster: no leader for the partition")
	// ErrOverloaded means that a named limit was reached; nothing was proposed (HTTP 429 overloaded).
	ErrOverloaded = errors.New("cluster: overloaded")
	// ErrHalted means that the partition is halted where it is led, or on most voters (HTTP 503 halted).
	ErrHalted = errors.New("cluster: partition halted on its node")
	// ErrOutcomeUnknown means that the command may or may not be decided, now or later. A retry with the same key reveals
	// the outcome (HTTP 504 outcome_unknown).
	ErrOutcomeUnknown = errors.New("cluster: outcome unknown")
	// ErrAnswerDropped is ErrOutcomeUnknown for a write that was decided, but whose large answer was dropped, because
	// too many large answers were in memory at once.
	ErrAnswerDropped = fmt.Errorf("%w: too many large answers at once", ErrOutcomeUnknown)
	// ErrBehind means that this node did not catch up before the read's deadline (HTTP 503 no_leader).
	ErrBehind = errors.New("cluster: this node has not caught up")
	// ErrUnknownEvent means that this node knows no such event.
	ErrUnknownEvent = errors.New("cluster: unknown event")
	// ErrUnknownNode means that a name is not a member's.
	ErrUnknownNode = errors.New("cluster: unknown node")
	// ErrUnknownPartition means that a partition's number is too large.
	ErrUnknownPartition = errors.New("cluster: unknown partition")
)

// ErrRemoved comes together with ErrNoLeader if this node was removed from the cluster: it will never serve again.
var ErrRemoved = errors.New("cluster: this node was removed from the cluster")

var errRemoved = fmt.Errorf("%w: %w", ErrNoLeader, ErrRemoved)

// ErrClocksDisagree comes together with ErrNoLeader if SetTimeBack cannot act, because the voters' clocks disagree.
var ErrClocksDisagree = errors.New("most voters' clocks must agree first: `parterre status` shows which are wrong")

// errClosing wraps ErrNoLeader, because the caller's remedy is the same: ask another node.
var errClosing = fmt.Errorf("%w: this node is closing", ErrNoLeader)

// StartError says why a node did not start and what its operator can do, in words for a terminal.
type StartError struct {
	Problem string // what was found
	Remedy  string // what to do about it
	Err     error  // the underlying error, if any
}

// replaceRemedy is the remedy for a directory that has lost data.
const replaceRemedy = "If its data is lost, replace the node under a new name (`parterre member`). " +
	"Do not put an older copy in its place: a copy lacks recent votes and orders, and a seat could be sold twice"

// replaceSteps returns the commands that replace a node. Its text continues a sentence such as "replace the node ".
func replaceSteps(node string) string {
	return "under a new name, while the others go on serving. On a machine whose node runs: " +
		"`parterre member remove " + node + "`, `parterre member add NEW --peer HOST:PORT`. " +
		"Then start NEW with an empty folder, --node NEW, and --join with a member's peer address " +
		"in place of --cluster. When it is ready: `parterre member promote NEW`"
}

// damageRemedy returns what to do about an error of opening a partition; "" if its files are not damaged.
func (n *Node) damageRemedy(err error) string {
	damages := []error{
		disk.ErrSnapshotDamaged, disk.ErrLogDamaged, disk.ErrGap, raftlog.ErrLogGap, raftlog.ErrDamagedEntry,
	}

	if !slices.ContainsFunc(damages, func(damage error) bool { return errors.Is(err, damage) }) {
		return ""
	}
	// The remedy depends on whether the other voters are a majority without this node.
	self := []raftlog.Member{{Node: n.meta.Node}}
	switch others := len(n.members().votersExcept(self)); {
	case others > 1 || n.state() != MemberVoter:
		return "Keep this folder, and replace the node " + replaceSteps(n.meta.Node)
	case others == 1:
		return "The other voter alone is not a majority: stop it, and run `parterre recover` on its machine"
	}
	return "No other voter has this data: keep this folder, and make a new one from the archive (`parterre restore`)"
}

// ownerRemedy is the remedy for files of another user. It takes precedence over other remedies.
const ownerRemedy = "Run this as the files' owner (sudo -u), or make this user the owner of the whole folder (chown -R)"

// Error returns problem, cause and remedy as one text.
func (e *StartError) Error() string {
	text := e.Problem
	if e.Err != nil {
		text += ": " + e.Err.Error()
	}

	remedy := e.Remedy
	if errors.Is(e.Err, fs.ErrPermission) {
		remedy = ownerRemedy
	}

	if remedy != "" {
		text += ". " + remedy
	}
	return text
}

// Unwrap returns the cause.
func (e *StartError) Unwrap() error { return e.Err }

// noLeader wraps err in ErrNoLeader, unless it already matches that error.
func noLeader(err error) error {
	if errors.Is(err, ErrNoLeader) {
		return err
	}
	return fmt.Errorf("%w: %w", ErrNoLeader, err)
}
