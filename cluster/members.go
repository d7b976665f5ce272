package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/raftlog"
)

// This file has the operator's calls that add, promote, move, remove and list members. Any node sends such a request to
// the leader of partition 0, which checks it (memberrequest.go) and writes it into the member list. The request has
// then "begun", and is "done" once every partition has carried it out (reconcile.go). A "learner" is a new member that
// gets the logs, but has no vote until it is promoted.

// MemberError is the reason why a membership request was refused. Nothing was changed.
type MemberError struct {
	Code   string `json:"code"`
	Reason string `json:"reason"` // in words, for an operator
}

// Error returns the reason.
func (e *MemberError) Error() string { return "cluster: " + e.Reason }

// The codes of a MemberError.
const (
	MemberInvalid        = "invalid"          // an invalid name, address or role
	MemberUnknown        = "unknown"          // no member has that name
	MemberExists         = "exists"           // a member has that name or address
	MemberNameUsed       = "name_used"        // a removed node had that name
	MemberChangeUnderWay = "change_under_way" // another change is not done yet
	MemberNotCaughtUp    = "not_caught_up"    // a learner that cannot have a vote yet
	MemberNoMajority     = "no_majority"      // too few voters would remain, or are ready
	MemberLimit          = "limit"            // the limit of members or of names is reached
	MemberNotVoter       = "not_voter"        // the member has no vote, so it cannot lead
	MemberTooOld         = "too_old"          // a member's version does not know of such changes
)

// NewMember is a node that is to become a member.
type NewMember struct {
	Node, Peer, HTTP string
	Role             Role // "" = RoleVoter
}

// Membership is this node's view of the members.
type Membership struct {
	Version uint64 // version of the member list; a change raises it when it begins, and again when it is done
	Members []MemberStatus
	Removed []RemovedMember // at least the newest 128
}

// MemberStatus is one member.
type MemberStatus struct {
	Node, Peer, HTTP string
	Role             Role
	State            MemberState
	Reachable, Ready bool
	Partitions       []MemberReplica
}

// MemberReplica is a member's place in one partition.
type MemberReplica struct {
	Partition uint32
	// Suffrage is "voter", "learner", or "none" if the partition does not count the node, in this node's log.
	Suffrage string
	Applied  uint64
	Lag      uint64 // entries that are committed and not applied there, as far as is known
}

// RemovedMember is a removed name, which cannot be used again.
type RemovedMember struct {
	Node string
	At   time.Time
}

// AddMember adds a node as a gateway, or as a learner that PromoteMember can make a voter. It returns the member's
// state when every partition has added it, or when ctx ends. An accepted request is carried out even after a change of
// leader. Retrying is safe. A *MemberError means that the request was refused. After ErrNoLeader or ErrOutcomeUnknown
// it is not known whether the request was accepted.
func (n *Node) AddMember(ctx context.Context, m NewMember) (MemberStatus, error) {
	req := memberRequest{Kind: requestAdd, Node: m.Node, Peer: m.Peer, HTTP: m.HTTP, Role: cmp.Or(m.Role, RoleVoter)}
	return n.requestChange(ctx, req)
}

// PromoteMember gives a learner that has caught up its vote in every partition. See AddMember.
func (n *Node) PromoteMember(ctx context.Context, node string) (s MemberStatus, err error) {
	// The leader may learn later than the caller that the learner has caught up, so that refusal is tried again.
	for retries := 2; ; retries-- {
		s, err = n.requestChange(ctx, memberRequest{Kind: requestPromote, Node: node})
		if !isNotCaughtUp(err) || retries == 0 {
			return s, err
		}
		if !sleep(ctx, gossipInterval) {
			return s, err
		}
	}
}

func isNotCaughtUp(err error) bool {
	var refusal *MemberError
	return errors.As(err, &refusal) && refusal.Code == MemberNotCaughtUp
}

// RemoveMember permanently removes a node from every partition, after transferring its leaderships. Its name cannot be
// used again. See AddMember.
func (n *Node) RemoveMember(ctx context.Context, node string) (MemberStatus, error) {
	return n.requestChange(ctx, memberRequest{Kind: requestRemove, Node: node})
}

// MoveMember changes the address of a member's peer port. Either stop the member first and start it at the new address
// afterwards, or make it reachable there beforehand. The results are those of AddMember, or a *LevelError if the
// cluster's feature level is too low for moves.
func (n *Node) MoveMember(ctx context.Context, node, peer string) (MemberStatus, error) {
	if err := n.permitsLevel(feature.MovingMembers); err != nil {
		return MemberStatus{}, err
	}

	// The move would cut off a member that runs at its old address only.
	if old := n.addressOf(node); old != "" && n.answersAt(ctx, node, old) && !n.answersAt(ctx, node, peer) {
		return MemberStatus{}, refused(MemberExists, "%s runs at %s, and is not reached at %s: stop it before it is moved",
			node, old, peer)
	}
	return n.requestChange(ctx, memberRequest{Kind: requestMove, Node: node, Peer: peer})
}

func (n *Node) answersAt(ctx context.Context, node, peer string) bool {
	_, err := n.founder.greet(ctx, raftlog.Member{Node: node, Peer: peer})
	return err == nil
}

// requestChange sends a request to the leader of partition 0, and waits until it is done.
func (n *Node) requestChange(ctx context.Context, req memberRequest) (MemberStatus, error) {
	return n.requestUntil(ctx, req, (*memberRequest).done)
}

// requestUntil sends a request to the leader of partition 0 until isReached returns true for this node's member
// list, or ctx ends. The leader only starts the work and may fail meanwhile, so the request is repeated after
// requestResend.
func (n *Node) requestUntil(
	ctx context.Context, req memberRequest, isReached func(*memberRequest, *memberList) bool,
) (MemberStatus, error) {
	err := error(ErrNoLeader) // the result if no attempt is made
	for ctx.Err() == nil && !n.isOutOfService() && !n.closing() {
		err = n.askLeader(ctx, 0 /* partition */, message{MemberChange: &req})
		if refusal, ok := errors.AsType[*MemberError](err); ok {
			return MemberStatus{}, refusal
		}

		if err == nil {
			n.awaitMemberList(ctx, func(list *memberList) bool { return isReached(&req, list) })
		}

		// Even after an error, an earlier attempt may have succeeded.
		if isReached(&req, n.members().memberList) {
			return n.memberStatus(req.Node), nil
		}
		sleep(ctx, requestPoll)
	}

	switch {
	case n.Removed():
		return MemberStatus{}, errRemoved
	case req.begun(n.members().memberList): // the leaders finish it without this call
		return n.memberStatus(req.Node), nil
	case err == nil: // the leader has accepted the request, but this node's list does not show it
		return MemberStatus{}, ErrOutcomeUnknown
	}
	return MemberStatus{}, noLeader(err)
}

// awaitMemberList waits until this node's member list meets a condition, but no longer than requestResend.
func (n *Node) awaitMemberList(ctx context.Context, isMet func(*memberList) bool) {
	resendAt := time.Now().Add(requestResend)
	for time.Now().Before(resendAt) && !isMet(n.members().memberList) {
		if !sleep(ctx, requestPoll) {
			return
		}
	}
}

// handleMemberRequest validates a request and starts it, if this node leads partition 0. It does not wait.
func (n *Node) handleMemberRequest(req memberRequest) error {
	if !leads(n.parts[0].group.Leadership()) {
		return fmt.Errorf("%w: %s does not lead partition 0", ErrNoLeader, n.meta.Node)
	}

	list, err := n.latestMembers()
	if err != nil {
		return err
	}
	if req.begun(list) { // the request is a repetition
		return nil
	}
	next, err := n.checkMemberRequest(list, req)
	if err != nil {
		return err
	}

	return n.spawnOnce(&n.writingMembers, func() {
		ctx, cancel := context.WithTimeout(n.ctx, requestTimeout)
		defer cancel()

		// A voter that has just died still counts as ready. So the request is checked again with fresh reports of all
		// peers, since it could otherwise leave too few voters for a majority.
		n.exchangeAll(ctx)
		_, err := n.checkMemberRequest(list, req)
		if err != nil {
			n.logMemberRequest(req, err)
			return
		}

		err = n.writeMembers(ctx, next)
		n.logMemberRequest(req, err)
	})
}

// logMemberRequest logs the outcome of a request. err is nil if the request was written.
func (n *Node) logMemberRequest(req memberRequest, err error) {
	n.log.Info("a membership change", "order", req.Kind, "member", req.Node, "error", err)
}

// Members returns the members as this node knows them.
func (n *Node) Members() Membership {
	list := n.members().memberList
	m := Membership{Version: list.Version}
	for i := range list.Members {
		m.Members = append(m.Members, n.memberStatus(list.Members[i].Node))
	}
	for _, r := range list.Removed {
		m.Removed = append(m.Removed, RemovedMember{Node: r.Node, At: time.UnixMilli(r.AtMillis).UTC()})
	}
	return m
}

// memberStatus returns the status of a member or of a removed name.
func (n *Node) memberStatus(node string) MemberStatus {
	e := n.members().member(node)
	if e == nil {
		return MemberStatus{Node: node, State: MemberRemoved}
	}
	s := MemberStatus{Node: e.Node, Peer: e.Peer, HTTP: e.HTTP, Role: e.Role, State: e.State}

	var r *report
	if node == n.meta.Node {
		r = n.report()
		s.Reachable = true
	} else if state, reachable := n.peerTable.lookup(node, time.Now()); !state.receivedAt.IsZero() {
		r = &state.report
		s.Reachable = reachable
	}
	if r != nil {
		s.HTTP = r.HTTP
		s.Ready = s.Reachable && r.Ready
	}

	for _, part := range n.parts {
		s.Partitions = append(s.Partitions, n.memberReplica(part, node, r))
	}
	return s
}

// memberReplica returns a member's place in one partition. r is its newest report, or nil.
func (n *Node) memberReplica(part *partition, node string, r *report) MemberReplica {
	m := MemberReplica{Partition: part.id, Suffrage: "none"}
	servers, _ := part.group.Servers() // a closed group has no servers
	for _, s := range servers {
		if s.Node == node {
			m.Suffrage = "learner"
			if s.Votes {
				m.Suffrage = "voter"
			}
		}
	}

	if r == nil || int(part.id) >= len(r.Partitions) {
		return m
	}
	m.Applied = r.Partitions[part.id].Applied
	newest := n.newestCommitted(part)
	m.Lag = newest - min(newest, m.Applied)
	return m
}

// newestCommitted returns the newest index of a partition that is known to be committed.
func (n *Node) newestCommitted(part *partition) uint64 {
	newest := part.group.Status().Committed
	if reported := n.peerTable.reportedLeader(part.id); reported != nil {
		leader, _ := n.peerTable.lookup(reported.node, time.Now())
		if int(part.id) < len(leader.report.Partitions) {
			newest = max(newest, leader.report.Partitions[part.id].Committed)
		}
	}
	return newest
}
