package cluster

import (
	"sync"
	"sync/atomic"

	"github.com/parterre/parterre/cluster/peerport"
)

// This file decides, by the member list, which nodes may connect to the peer port.

// authorizer admits members to the peer port. It is created before the Node.
type authorizer struct {
	node       string
	memberList atomic.Pointer[memberList] // nil while it is not known yet
	// greeted holds the members whose greeting has shown that they do not run from an older copy of their data
	// directory (see starts.go). While greetingsDemanded is set, Raft accepts only those members.
	greeted           sync.Map
	greetingsDemanded atomic.Bool
	reached           atomic.Bool // another member has connected
}

var _ peerport.Authorizer = (*authorizer)(nil)

// Introduce returns this node's name and the version of its member list.
func (a *authorizer) Introduce() (node string, version uint64) {
	if known := a.memberList.Load(); known != nil {
		version = known.Version
	}
	return a.node, version
}

// Admit accepts members, and nodes with a newer member list, which may be members that this node does not know yet. It
// refuses removed nodes, unless they ask to join. from is the connecting node's name, and version is that of its member
// list. from is "" if that node runs a release from before members could change.
func (a *authorizer) Admit(k peerport.Kind, from string, version uint64) error {
	known := a.memberList.Load()
	if known == nil {
		return peerport.ErrStranger
	}
	if k == peerport.KindJoin { // even from a removed node: the answer explains the removal
		return nil
	}

	// A member that connects proves that this node can be reached at its address (see checkOwnAddress).
	isMember := known.member(from) != nil
	if isMember && from != a.node {
		a.reached.Store(true)
	}

	if known.wasRemoved(from) {
		return peerport.ErrRemoved
	}
	if k == peerport.KindRaft && a.greetingsDemanded.Load() && !a.hasGreeted(from) {
		return peerport.ErrStranger
	}

	hasNewerList := from != "" && version > known.Version
	isOldFounder := from == "" && known.Version == 0 // the members are still the founders, as its old release expects
	if isMember || hasNewerList || isOldFounder {
		return nil
	}
	return peerport.ErrStranger
}

func (a *authorizer) hasGreeted(node string) bool {
	_, ok := a.greeted.Load(node)
	return ok
}
