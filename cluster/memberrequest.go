package cluster

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/raftlog"
)

// This file decides whether an operator's request to change the member list is allowed. members.go sends it to the
// leader, and reconcile.go carries it out. Until then the member is in a state that is "under way": joining, promoting
// or leaving. A "voter" votes in Raft, and a "gateway" is a member that takes requests but never votes.

// memberRequest is an operator's request to change the members.
type memberRequest struct {
	Kind string `json:"kind"`
	Node string `json:"node"`
	Peer string `json:"peer,omitempty"`
	HTTP string `json:"http,omitempty"`
	Role Role   `json:"role,omitempty"`
	// Level is what requestRaiseLevel asks for.
	Level uint8 `json:"level,omitempty"`
	// Nodes is what requestPrefer asks for.
	Nodes []string `json:"nodes,omitempty"`
}

const (
	requestAdd     = "add"
	requestPromote = "promote"
	requestRemove  = "remove"
	requestMove    = "move"
	requestPrefer  = "prefer" // sets the preferred leaders

	requestHoldLevel  = "hold_level"  // keeps the cluster from raising its feature level
	requestRaiseLevel = "raise_level" // raises the feature level, and ends such a hold
)

// done reports whether the member list shows the request as completed.
func (req *memberRequest) done(list *memberList) bool {
	m := list.member(req.Node)
	memberSettled := m == nil || !m.State.underWay()
	// Only requestRaiseLevel has a Level; for the other kinds it is 0.
	return req.begun(list) && list.inForce() >= req.Level && memberSettled
}

// begun reports whether the member list shows the request as accepted.
func (req *memberRequest) begun(list *memberList) bool {
	m := list.member(req.Node)
	switch req.Kind {
	case requestAdd:
		return m != nil && m.Peer == req.Peer && m.Role == req.Role && m.State != MemberLeaving
	case requestPromote:
		return m != nil && m.State.votes()
	case requestRemove:
		if m != nil {
			return m.State == MemberLeaving
		}
		// The list remembers no removal of a gateway that has joined by itself, so its absence is enough.
		return list.wasRemoved(req.Node) || joinsItself(req.Node)
	case requestMove:
		return list.addressOf(req.Node) == req.Peer
	case requestPrefer:
		return list.Logged && slices.Equal(list.Prefer, req.Nodes) // only a list from the log has Prefer
	case requestHoldLevel:
		return list.Held
	case requestRaiseLevel:
		return list.Level >= req.Level && !list.Held
	}
	return false
}

func refused(code, format string, args ...any) *MemberError {
	return &MemberError{Code: code, Reason: fmt.Sprintf(format, args...)}
}

// checkMemberRequest returns the member list after a request, or the reason for refusing the request. It changes
// nothing.
func (n *Node) checkMemberRequest(list *memberList, req memberRequest) (*memberList, error) {
	// These requests change no partition's configuration, so they may run beside a change of members.
	if req.Kind == requestHoldLevel || req.Kind == requestRaiseLevel {
		return n.checkLevelRequest(list, req)
	}
	if req.Kind == requestPrefer {
		return list.withPreferred(req.Nodes)
	}

	if refusal := n.checkAnyChange(list, req); refusal != nil {
		return nil, refusal
	}
	if refusal := n.checkKind(list, req); refusal != nil {
		return nil, refusal
	}
	return list.withRequest(req), nil
}

// checkAnyChange makes the checks that every change of one member must pass.
func (n *Node) checkAnyChange(list *memberList, req memberRequest) *MemberError {
	if !ValidName(req.Node) {
		return refused(MemberInvalid, "the name %q must have 1 to %d characters of A-Z a-z 0-9 . _ -",
			req.Node, MaxNodeNameBytes)
	}

	// Only one member changes at a time. But its removal is allowed, so that an operator can give up a stuck change.
	other := list.underWay()
	removesOther := other != nil && req.Kind == requestRemove && req.Node == other.Node
	if other != nil && !removesOther {
		return refused(MemberChangeUnderWay, "%s is still %s: one change at a time", other.Node, other.State)
	}
	if old := n.tooOldMember(list); old != "" {
		return refused(MemberTooOld,
			"%s runs a version that would not read the change in its log: upgrade it first", old)
	}
	if i := slices.IndexFunc(n.parts, n.needsOperator); i >= 0 { // the change would stay unfinished
		return refused(MemberNoMajority, "partition %d is halted on most voters, and a new node would halt, too: "+
			"see `parterre status`", i)
	}
	return nil
}

// checkKind makes the checks that depend on the request's kind.
func (n *Node) checkKind(list *memberList, req memberRequest) *MemberError {
	switch req.Kind {
	case requestAdd:
		return checkAdd(list, req)
	case requestPromote:
		return n.checkPromote(list, req)
	case requestRemove:
		return n.checkRemove(list, req)
	case requestMove:
		return checkMove(list, req)
	}
	return refused(MemberInvalid, "the order %q is not known", req.Kind)
}

// withRequest returns the member list in which a change of one member has begun. The request must have been checked.
func (list *memberList) withRequest(req memberRequest) *memberList {
	next := list.clone()
	switch req.Kind {
	case requestAdd:
		joining := memberEntry{Node: req.Node, Peer: req.Peer, HTTP: req.HTTP, Role: req.Role, State: MemberJoining}
		next.Members = append(next.Members, joining)
	case requestPromote:
		next.member(req.Node).State = MemberPromoting
	case requestRemove:
		next.member(req.Node).State = MemberLeaving
	case requestMove:
		next.member(req.Node).Peer = req.Peer
	}
	return next
}

// tooOldMember returns a member whose version does not support membership changes, or "". It ignores members that are
// down, since such an old version refuses to start on the changed log.
func (n *Node) tooOldMember(list *memberList) string {
	for _, m := range list.Members {
		// report.Members is true if the node says that it supports them.
		if state, reachable := n.peerTable.lookup(m.Node, time.Now()); reachable && !state.report.Members {
			return m.Node
		}
	}
	return ""
}

func checkAdd(list *memberList, req memberRequest) *MemberError {
	if list.wasRemoved(req.Node) {
		return refused(MemberNameUsed, "a node %s was removed from this cluster, and its name cannot be used again: "+
			"its old votes may still be counted. Give the new node another name", req.Node)
	}
	// Such a name is not remembered after its removal, so a voter could come back under it.
	if joinsItself(req.Node) && req.Role != RoleGateway {
		return refused(MemberInvalid, "the name %s is for a gateway that joins by itself", req.Node)
	}

	if m := list.member(req.Node); m != nil {
		return refused(MemberExists, "%s is a member already: a %s at %s (%s)", req.Node, m.Role, m.Peer, m.State)
	}
	if refusal := checkPeer(list, req); refusal != nil {
		return refusal
	}

	if req.Role != RoleVoter && req.Role != RoleGateway {
		return refused(MemberInvalid, "the role %q is neither voter nor gateway", req.Role)
	}
	if len(list.Members) >= maxMembers {
		return refused(MemberLimit, "there are %d members; at most %d are possible: remove a member first",
			len(list.Members), maxMembers)
	}
	return list.checkNameLeft(req.Node)
}

func checkMove(list *memberList, req memberRequest) *MemberError {
	if list.member(req.Node) == nil {
		return unknownMember(list, req.Node)
	}
	return checkPeer(list, req)
}

// checkPeer refuses an address that a member already has.
func checkPeer(list *memberList, req memberRequest) *MemberError {
	for _, m := range list.Members {
		if m.Peer == req.Peer {
			return refused(MemberExists, "%s has the address %s", m.Node, req.Peer)
		}
	}
	// This checks the form of the address.
	if err := checkMembers(noSelf, []raftlog.Member{{Node: req.Node, Peer: req.Peer}}); err != nil {
		return refused(MemberInvalid, "%v", err)
	}
	return nil
}

func (n *Node) checkPromote(list *memberList, req memberRequest) *MemberError {
	m := list.member(req.Node)
	switch {
	case m == nil:
		return unknownMember(list, req.Node)
	case m.Role == RoleGateway:
		return refused(MemberInvalid, "%s is a gateway, which never votes: add a voter under a name of its own",
			req.Node)
	}

	if why := n.whyLagging(req.Node); why != "" {
		return refused(MemberNotCaughtUp, "%s cannot vote yet: %s", req.Node, why)
	}

	voters := append(list.voters(), req.Node)
	if len(voters) > MaxMembers { // MaxMembers bounds the voters, and maxMembers bounds all members
		return refused(MemberLimit, "there are %d voters; at most %d are possible: remove a voter first",
			len(voters)-1, MaxMembers)
	}
	return n.checkMajority(voters, "with "+req.Node)
}

func (n *Node) checkRemove(list *memberList, req memberRequest) *MemberError {
	m := list.member(req.Node)
	if m == nil {
		return unknownMember(list, req.Node)
	}
	if !m.State.votes() { // its removal changes no majority
		return nil
	}

	var voters []string
	for _, v := range list.voters() {
		if v != req.Node {
			voters = append(voters, v)
		}
	}
	if len(voters) == 0 {
		return refused(MemberNoMajority, "%s is the only voter", req.Node)
	}
	return n.checkMajority(voters, "without "+req.Node)
}

// checkMajority refuses unless a majority of the future voters is reachable and ready. how names the change for the
// refusal's text, such as "without n2".
func (n *Node) checkMajority(voters []string, how string) *MemberError {
	ready := n.readyAmong(voters)
	need := len(voters)/2 + 1
	if len(ready) >= need {
		return nil
	}
	return refused(MemberNoMajority, "%s there are %d voters, %s, of which %d must be ready, and only %d are (%s): "+
		"the cluster would have no majority",
		how, len(voters), strings.Join(voters, ", "), need, len(ready), strings.Join(ready, ", "))
}

func unknownMember(list *memberList, node string) *MemberError {
	if list.wasRemoved(node) {
		return refused(MemberUnknown, "%s was removed from the cluster", node)
	}
	return refused(MemberUnknown, "no member is named %s", node)
}
