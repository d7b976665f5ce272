package cluster

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/raftlog"
)

// This file defines the member list: the cluster's nodes with their roles and states, the removed names, and the
// feature level. Its master copy is in a "register", a versioned value that partition 0's log replicates. Each node
// also keeps a copy in node.json, so that it knows its peers after a restart. A "learner" receives the log but has no
// vote.

// Role is what a member is for.
type Role string

// The roles.
const (
	RoleVoter   Role = "voter"   // votes in every partition, once it was promoted
	RoleGateway Role = "gateway" // takes requests and receives the log; it never votes
)

// MemberState is a member's stage in its life cycle.
type MemberState string

// The states. Those marked "under way" are changes in progress. They end by themselves, when the partitions' leaders
// have carried out the change.
const (
	MemberJoining   MemberState = "joining"   // under way: becomes a learner in every partition
	MemberLearner   MemberState = "learner"   // has no vote yet; may be promoted when it has caught up
	MemberPromoting MemberState = "promoting" // under way: gets its vote in every partition
	MemberVoter     MemberState = "voter"
	MemberGateway   MemberState = "gateway"
	MemberLeaving   MemberState = "leaving" // under way: is removed from every partition
	// MemberRemoved is reported for a removed name. It never appears as a state in the member list.
	MemberRemoved MemberState = "removed"
)

func (s MemberState) underWay() bool {
	return s == MemberJoining || s == MemberPromoting || s == MemberLeaving
}

// votes reports whether a member in that state is to be a voter of a partition.
func (s MemberState) votes() bool { return s == MemberPromoting || s == MemberVoter }

// mayStartEmpty reports whether a member in that state has never voted, so that it may lose its directory.
func (s MemberState) mayStartEmpty() bool {
	return s == MemberJoining || s == MemberLearner || s == MemberGateway
}

const (
	memberListFormat = 1
	// maxMembers bounds voters, learners and gateways together, since every leader sends its log to all members.
	maxMembers = 16
)

// memberList is the value of partition 0's register. It is immutable: a change creates a new list.
type memberList struct {
	Version uint64        `json:"version"` // version of the register; 0 = the founding members
	Members []memberEntry `json:"members"`
	Removed []removedName `json:"removed,omitempty"`
	// RemovedHashes has the older removed names: see removed.go.
	RemovedHashes []byte `json:"removed_hashes,omitempty"`
	// Level is the feature level that the members agreed on, and InForce is the level at which entries are written; 0 =
	// the first level. See level.go.
	Level   uint8 `json:"level,omitempty"`
	InForce uint8 `json:"in_force,omitempty"`
	// Founded is the level that the cluster agreed on right after its formation; 0 in clusters from before
	// feature.Access.
	Founded uint8 `json:"founded,omitempty"`
	// Held means that an operator blocks raising the level. Only the register stores it, since the older version to which
	// the operator may return could not read it in node.json.
	Held bool `json:"-"`
	// Prefer lists the preferred leaders, the best first. Only the register stores it.
	Prefer []string `json:"-"`
	// Logged is true if the list was read from the register; only then are Held and Prefer set.
	Logged bool `json:"-"`
}

// inForce returns the feature level at which entries are written.
func (list *memberList) inForce() uint8 { return max(feature.First, list.InForce) }

type memberEntry struct {
	Node  string      `json:"node"`
	Peer  string      `json:"peer"`
	HTTP  string      `json:"http,omitempty"`
	Role  Role        `json:"role"`
	State MemberState `json:"state"`
}

// foundingMembers returns the member list before the first change.
func foundingMembers(founders []raftlog.Member) *memberList {
	list := &memberList{}
	for _, m := range founders {
		list.Members = append(list.Members, memberEntry{Node: m.Node, Peer: m.Peer, Role: RoleVoter, State: MemberVoter})
	}
	return list
}

// registerValue is the member list as the register has it. Its version is the register's.
type registerValue struct {
	Format  int           `json:"format"`
	Members []memberEntry `json:"members"`
	Removed []removedName `json:"removed,omitempty"`
	Level   uint8         `json:"level,omitempty"`
	InForce uint8         `json:"in_force,omitempty"`
	Founded uint8         `json:"founded,omitempty"`
	Held    bool          `json:"level_held,omitempty"`
	Prefer  []string      `json:"prefer,omitempty"`

	RemovedHashes []byte `json:"removed_hashes,omitempty"`
}

// encode encodes the member list for the register.
func (list *memberList) encode() ([]byte, error) {
	return json.Marshal(registerValue{
		Format: memberListFormat, Members: list.Members, Removed: list.Removed, Level: list.Level, InForce: list.InForce,
		Founded: list.Founded, Held: list.Held, RemovedHashes: list.RemovedHashes, Prefer: list.Prefer,
	})
}

// decodeMemberList decodes the register.
func decodeMemberList(r raftlog.Register) (*memberList, error) {
	var v registerValue
	if err := json.Unmarshal(r.Value, &v); err != nil {
		return nil, fmt.Errorf("cluster: the member directory cannot be read: %w", err)
	}
	if v.Format != memberListFormat {
		return nil, fmt.Errorf("cluster: the member directory has format %d, this version reads %d",
			v.Format, memberListFormat)
	}

	return &memberList{
		Version: r.Version, Members: v.Members, Removed: v.Removed, Level: v.Level, InForce: v.InForce,
		Founded: v.Founded, Held: v.Held, Logged: true, RemovedHashes: v.RemovedHashes, Prefer: v.Prefer,
	}, nil
}

// member finds a member by name, nil if there is none.
func (list *memberList) member(node string) *memberEntry {
	for i := range list.Members {
		if list.Members[i].Node == node {
			return &list.Members[i]
		}
	}
	return nil
}

// addressOf returns a member's address, or "" for a non-member.
func (list *memberList) addressOf(node string) string {
	if m := list.member(node); m != nil {
		return m.Peer
	}
	return ""
}

// underWay returns the one member that is being changed, or nil.
func (list *memberList) underWay() *memberEntry {
	for i := range list.Members {
		if list.Members[i].State.underWay() {
			return &list.Members[i]
		}
	}
	return nil
}

// voters returns the names of the members that vote in every partition.
func (list *memberList) voters() []string {
	var names []string
	for _, m := range list.Members {
		if m.State == MemberVoter {
			names = append(names, m.Node)
		}
	}
	return names
}

// clone returns a copy from which to build the next version.
func (list *memberList) clone() *memberList {
	next := *list
	next.Members = slices.Clone(list.Members)
	next.Removed = slices.Clone(list.Removed)
	next.RemovedHashes = slices.Clone(list.RemovedHashes)
	next.Prefer = slices.Clone(list.Prefer)
	return &next
}

// withChangeCompleted returns the member list after the pending change is done in every partition. A change must be
// under way.
func (list *memberList) withChangeCompleted(now time.Time) *memberList {
	next := list.clone()
	m := next.underWay()
	switch m.State {
	case MemberJoining:
		m.State = MemberLearner
		if m.Role == RoleGateway {
			m.State = MemberGateway
		}
	case MemberPromoting:
		m.State = MemberVoter
	case MemberLeaving:
		node := m.Node // m points into the slice that the next line changes
		next.Members = slices.DeleteFunc(next.Members, func(m memberEntry) bool { return m.Node == node })
		next.Prefer = slices.DeleteFunc(next.Prefer, func(preferred string) bool { return preferred == node })
		// A gateway that joined by itself has a random name. No node uses it again, so it need not be remembered.
		if !joinsItself(node) {
			next.noteRemoved(node, now)
		}
	}
	return next
}

// check refuses a member list that no cluster can have.
func (list *memberList) check() error {
	if len(list.Members) == 0 || len(list.Members) > maxMembers || len(list.Removed) > maxRemoved {
		return fmt.Errorf("%d members, %d removed names", len(list.Members), len(list.Removed))
	}
	if list.Level > feature.Newest {
		return fmt.Errorf("the cluster is at feature level %d, and this version knows %d: run the version of the other members",
			list.Level, feature.Newest)
	}

	members := make([]raftlog.Member, len(list.Members))
	for i, m := range list.Members {
		members[i] = raftlog.Member{Node: m.Node, Peer: m.Peer}
		switch m.State {
		case MemberJoining, MemberLearner, MemberPromoting, MemberVoter, MemberGateway, MemberLeaving:
		default:
			return fmt.Errorf("member %s has state %q", m.Node, m.State)
		}
	}
	return checkMembers(noSelf, members)
}
