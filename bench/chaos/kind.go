package chaos

import (
	"fmt"
	"slices"
	"strings"
)

// Kind is a kind of fault.
type Kind string

// The kinds of fault. "Leader" means the leader of the partition that the schedule names.
const (
	KillLeader   Kind = "kill-leader"   // SIGKILL, and a new start after a while
	KillFollower Kind = "kill-follower" // the same for a node that does not lead that partition
	KillMajority Kind = "kill-majority" // the same for the fewest nodes whose loss stops decisions
	KillAll      Kind = "kill-all"      // the same for all nodes at once
	StopLeader   Kind = "stop-leader"   // SIGSTOP, and SIGCONT after 0.1 to 18 s
	StopFollower Kind = "stop-follower"
	StopMajority Kind = "stop-majority"
	TermOne      Kind = "term-one"     // SIGTERM: drain, exit, and a new start
	TermRolling  Kind = "term-rolling" // the same for all nodes, one after another

	Transfer Kind = "transfer" // leadership of a partition to another node, by the API
	Snapshot Kind = "snapshot" // a snapshot of all partitions of a node, by the API

	NetIsolate Kind = "net-isolate" // the leader is cut off, in both directions
	NetSilent  Kind = "net-silent"  // the leader can receive but not send
	NetDeaf    Kind = "net-deaf"    // the leader can send but not receive
	NetPair    Kind = "net-pair"    // two nodes are cut off from each other
	NetFlap    Kind = "net-flap"    // the leader is repeatedly disconnected and reconnected
	NetSlow    Kind = "net-slow"    // latency with jitter, and low bandwidth, between all
	NetTrickle Kind = "net-trickle" // a node's traffic flows a few bytes at a time
	NetTear    Kind = "net-tear"    // connections of a node are reset in the middle of frames
	NetRefuse  Kind = "net-refuse"  // no new connections of a node
	NetSplit   Kind = "net-split"   // every node is cut off from every other

	DiskSlow     Kind = "disk-slow"      // every access waits
	DiskHang     Kind = "disk-hang"      // until the node stops itself
	DiskEIO      Kind = "disk-eio"       // a write fails
	DiskEIOFsync Kind = "disk-eio-fsync" // a write succeeds, but its fsync fails
	DiskFull     Kind = "disk-full"      // ENOSPC
	DiskLose     Kind = "disk-lose"      // the node is killed and loses data that was not fsynced
	DiskFill     Kind = "disk-fill"      // the node's real file system is full; needs Options.Loop

	// PowerLeader kills the leader and stops its real file system at once, so that everything that has not reached the
	// device is lost. PowerAll does that to all nodes. Both need Options.Loop.
	PowerLeader Kind = "power-leader"
	PowerAll    Kind = "power-all"

	// a node is lost with its disk, removed, and another joins and votes in its place
	MemberReplace Kind = "member-replace"
	MemberExtra   Kind = "member-extra" // one more node joins and votes, and is removed again

	ClockStep  Kind = "clock-step"  // a minute to fifty years off at once, and back
	ClockDrift Kind = "clock-drift" // faster or slower, and back

	ClientBreak Kind = "client-break" // clients of a node stall, reset and close in the middle of their exchanges
)

// groups are names for sets of kinds.
var groups = map[string][]Kind{
	"kill":     {KillLeader, KillFollower, KillMajority, KillAll},
	"stop":     {StopLeader, StopFollower, StopMajority},
	"term":     {TermOne, TermRolling},
	"operator": {Transfer, Snapshot},
	"net":      {NetIsolate, NetSilent, NetDeaf, NetPair, NetFlap, NetSlow, NetTrickle, NetTear, NetRefuse, NetSplit},
	"disk":     {DiskSlow, DiskHang, DiskEIO, DiskEIOFsync, DiskFull, DiskLose},
	"clock":    {ClockStep, ClockDrift},
	"member":   {MemberReplace, MemberExtra},
	"client":   {ClientBreak},
}

// groupOrder is the order in which kinds are listed.
var groupOrder = []string{"kill", "stop", "term", "operator", "net", "disk", "clock", "member", "client"}

// onLoop are the kinds that need a file system per node. No group includes them, since not every machine allows that.
var onLoop = []Kind{DiskFill, PowerLeader, PowerAll}

// Kinds returns all kinds that need nothing special of the machine.
func Kinds() []Kind {
	var all []Kind
	for _, g := range groupOrder {
		all = append(all, groups[g]...)
	}
	return all
}

// named returns all kinds that have a name of their own.
func named() []Kind { return append(Kinds(), onLoop...) }

// ParseKinds parses a comma-separated list of kinds and groups. "all" adds all of Kinds, and "-kind" removes one.
func ParseKinds(text string) ([]Kind, error) {
	var chosen []Kind
	for word := range strings.SplitSeq(text, ",") {
		word = strings.TrimSpace(word)
		less := strings.HasPrefix(word, "-")
		word = strings.TrimPrefix(word, "-")
		some := groups[word]
		switch {
		case word == "all":
			some = Kinds()
		case slices.Contains(named(), Kind(word)):
			some = []Kind{Kind(word)}
		case some == nil:
			return nil, fmt.Errorf("%w: %q; known are all, the groups %s, and %v", ErrKind, word,
				strings.Join(groupOrder, ", "), named())
		}
		for _, k := range some {
			at := slices.Index(chosen, k)
			switch {
			case less && at >= 0:
				chosen = slices.Delete(chosen, at, at+1)
			case !less && at < 0:
				chosen = append(chosen, k)
			}
		}
	}
	if len(chosen) == 0 {
		return nil, fmt.Errorf("%w: the list selects no kind", ErrKind)
	}
	return chosen, nil
}
