package cluster

import (
	"context"
	"errors"
	"net"
	"slices"
	"strconv"
	"time"

	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/cluster/access"
	"github.com/parterre/parterre/raftlog"
)

// This file has the cluster's side of adding a new host. The host "enrols": it connects before it has a certificate
// (Config.Enrol), and shows a "join key", a short-lived API key that an operator has made for it. It is then added as a
// "learner", a member that receives the log and has no vote yet.

// PutJoinKey stores a new key of the role join, whose secret comes from k.MakeSecret. The key expires after the time
// life. Its holder may become a member, so only a node's owner may cause this call. Errors are as for PutKey.
func (n *Node) PutJoinKey(ctx context.Context, k access.Key, life time.Duration) error {
	if err := n.permitsLevel(feature.JoinKeys); err != nil {
		return err
	}

	k.Roles = []string{access.RoleJoin}
	k.ExpiresAt = time.UnixMilli(n.clock.Millis()).Add(life).UTC()
	_, err := n.changeAccess(ctx, access.Change{Put: &k})
	return err
}

// KnowsJoinKey reports whether a key of the role join is valid by this node's own table, which may be stale.
func (n *Node) KnowsJoinKey(text string) bool {
	_, err := n.Access().CheckJoining(text, n.clock.Millis())
	return err == nil
}

// CheckJoinKey checks a join key after this node has caught up with partition 0's log, which stores the keys. So a node
// that is cut off never accepts a revoked key.
func (n *Node) CheckJoinKey(ctx context.Context, text string) (*access.Grant, error) {
	if err := n.barrier(ctx, n.parts[0]); err != nil {
		return nil, err
	}

	// Another goroutine (followAccess) compiles the stored keys into the table, so the table may still be older.
	version := n.parts[0].group.Register(raftlog.AccessRegister).Version
	for n.Access().Version < version {
		if !sleep(ctx, requestPoll) {
			return nil, ErrBehind
		}
	}
	return n.Access().CheckJoining(text, n.clock.Millis())
}

// AddLearner adds a learner at a peer address, under the first unused name of n1, n2, … and returns that name. A
// learner at that address keeps its name, so retrying is safe. If another change of the members comes first, it waits
// and tries again until ctx ends. Errors are as for AddMember.
func (n *Node) AddLearner(ctx context.Context, peer string) (string, error) {
	for {
		if err := n.barrier(ctx, n.parts[0]); err != nil { // a stale list could show a voter as a learner
			return "", err
		}
		list, err := n.latestMembers()
		if err != nil {
			return "", err
		}
		name, err := list.nameOfLearner(peer)
		if err != nil {
			return "", err
		}

		_, err = n.AddMember(ctx, NewMember{Node: name, Peer: peer})
		if err == nil {
			return name, nil
		}
		if !lostToOtherChange(err) {
			return "", err
		}
		if !sleep(ctx, joinPollInterval) {
			return "", refused(MemberChangeUnderWay, "another change of the members is under way")
		}
	}
}

// lostToOtherChange reports whether a new member was refused because another change came first.
func lostToOtherChange(err error) bool {
	var refusal *MemberError
	return errors.As(err, &refusal) &&
		slices.Contains([]string{MemberChangeUnderWay, MemberExists, MemberNameUsed}, refusal.Code)
}

// nameOfLearner returns the name for a node without data at a peer address: the name of the learner that has this
// address already, or else the first unused name. It refuses the address of any other member that is not leaving.
func (list *memberList) nameOfLearner(peer string) (string, error) {
	for _, m := range list.Members {
		switch {
		case m.Peer != peer, m.State == MemberLeaving: // no conflict
		case m.Role == RoleVoter && m.State.mayStartEmpty(): // added to become a voter, and not promoted yet
			return m.Node, nil
		default:
			return "", refused(MemberExists, "the %s %s has the address %s. If its disk is lost, run "+
				"`parterre member remove %s` on another member, and try again", m.Role, m.Node, peer, m.Node)
		}
	}

	for number := 1; ; number++ { // at most maxNames are used
		if name := "n" + strconv.Itoa(number); list.member(name) == nil && !list.wasRemoved(name) {
			return name, nil
		}
	}
}

// serveEnrolment hands a new host's connection to Config.Enrol, once this node serves.
func (n *Node) serveEnrolment(ctx context.Context, conn net.Conn) {
	if n.running.Load() && !n.Removed() {
		n.cfg.Enrol(ctx, n, conn)
	}
}
