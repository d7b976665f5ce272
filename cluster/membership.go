package cluster

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"time"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/cluster/link"
	"github.com/parterre/parterre/cluster/peerport"
	"github.com/parterre/parterre/raftlog"
)

// This file makes a running node follow the member list. It keeps a "link" to each other member: the connection that
// carries forwarded commands and status reports. It stops serving when this node is removed.

// leaveDelay is how long the links of a removed node stay open, so that it gets pending answers and learns of its
// removal.
const leaveDelay = 2 * time.Second

// activeMembers is a member list with the links to the other members. It is never changed, only replaced, so that it is
// read without a lock.
type activeMembers struct {
	*memberList
	peers  []*peer // the other members
	byName map[string]*peer
}

// members returns the current members.
func (n *Node) members() *activeMembers { return n.activeMembers.Load() }

// addressOf returns the address at which to dial a member, or "" for a non-member.
func (n *Node) addressOf(node string) string {
	// An address that an operator wrote into the data directory overrides the member list's (see moves.go).
	return n.dataDir.moves.Load().addressOf(node, n.members().addressOf(node))
}

// peer returns the other member of that name, or nil.
func (n *Node) peer(node string) *peer { return n.members().byName[node] }

// setMembers activates a new member list: it opens links to new members and closes links to removed members. Start
// calls it, and then only the reconcile loop.
func (n *Node) setMembers(list *memberList) {
	n.membersMu.Lock()
	defer n.membersMu.Unlock()
	if n.closing() { // Close ends the existing links
		return
	}

	old := n.activeMembers.Load()
	if old == nil { // the node is starting
		old = &activeMembers{}
	}
	next := n.nextMembers(old, list)
	added := next.peersNotIn(old)
	removed := old.peersNotIn(next)

	// Readers take no lock, so the links exist before the list is published.
	for _, p := range added {
		p.link = n.linkTo(p)
	}
	n.authorizer.memberList.Store(list)
	n.activeMembers.Store(next)

	for _, p := range added {
		if n.running.Load() { // otherwise run starts the loop
			n.spawn(func() { n.gossip(p) })
		}
	}
	for _, p := range removed {
		n.disconnect(p)
	}
}

// nextMembers returns a member list with its peers. A member that stays keeps its peer from old, and so its link and
// the commands under way on it. A new peer has no link yet.
func (n *Node) nextMembers(old *activeMembers, list *memberList) *activeMembers {
	next := &activeMembers{memberList: list, byName: map[string]*peer{}}
	for _, m := range list.Members {
		if m.Node == n.meta.Node {
			continue
		}

		p := old.byName[m.Node]
		if p == nil {
			p = &peer{member: raftlog.Member{Node: m.Node}, exchangeNow: make(chan struct{}, 1)}
			p.ctx, p.cancel = context.WithCancel(n.ctx)
		}
		next.peers = append(next.peers, p)
		next.byName[m.Node] = p
	}
	return next
}

// peersNotIn returns the peers that m has and other lacks.
func (m *activeMembers) peersNotIn(other *activeMembers) (peers []*peer) {
	for _, p := range m.peers {
		if other.byName[p.member.Node] == nil {
			peers = append(peers, p)
		}
	}
	return peers
}

// disconnect drops a removed node's reports at once, and closes its connections after leaveDelay.
func (n *Node) disconnect(p *peer) {
	p.cancel()
	n.peerTable.forget(p.member.Node)
	n.log.Info("a node was removed from the members", "removed", p.member.Node)

	end := func() {
		sleep(n.ctx, leaveDelay)
		n.port.SeverFrom(p.member.Node)
		if n.opened.Load() {
			for _, part := range n.parts {
				part.group.RenewConnections() // closes Raft's pooled connections, also those to the removed node
			}
		}

		if err := p.close(); err != nil {
			n.log.Warn("the link to a removed node could not be closed", "removed", p.member.Node, "error", err)
		}
		n.linkMetrics.Forget(p.member.Node)
		n.authorizer.greeted.Delete(p.member.Node)
	}

	if started := n.spawn(end); !started {
		end() // the node is closing, so this does not wait for leaveDelay
	}
}

// linkTo creates the link client for a peer.
func (n *Node) linkTo(p *peer) *link.Client {
	return link.NewClient(link.ClientOptions{
		Peer: p.member.Node, Dial: n.dialLink(p.member.Node),
		ForwardCommands: n.cfg.Limits.ForwardCommands, Logger: n.log, Metrics: n.linkMetrics,
	})
}

// peer is another member and the link to it.
type peer struct {
	member      raftlog.Member // has no address, since a member can move: see Node.addressOf
	link        *link.Client
	exchangeNow chan struct{}   // asks for an exchange of status reports now
	extraPause  time.Duration   // added to the pause before an early exchange; set only in a simulator, see gossipApart
	ctx         context.Context // ends when the peer is removed or the node closes
	cancel      context.CancelFunc
}

func (p *peer) close() error {
	p.cancel()
	return p.link.Close()
}

// dialLink returns a dialer for a peer's current address. If the peer reports that this node was removed, the node
// leaves.
func (n *Node) dialLink(node string) func(context.Context) (net.Conn, error) {
	return func(ctx context.Context) (net.Conn, error) {
		conn, err := n.dial(ctx, raftlog.Member{Node: node, Peer: n.addressOf(node)}, peerport.KindLink)

		// A member whose list is merely outdated would admit this node (see Admit), so a refusal proves the removal.
		// The name of a gateway that joined by itself is not remembered, so after its removal it is refused as a
		// stranger.
		forgotten := errors.Is(err, peerport.ErrStranger) && joinsItself(n.meta.Node)
		if errors.Is(err, peerport.ErrRemoved) || forgotten {
			n.leaveCluster(node)
		}
		return conn, err
	}
}

// ask sends one message and reads the reply.
func (p *peer) ask(ctx context.Context, m message, answer *reply) error {
	payload, err := encodeMessage(m)
	if err != nil {
		return err
	}

	b, err := p.link.Exchange(ctx, payload)
	if err != nil {
		return err
	}

	if err := decodeMessage(b, answer); err != nil {
		return fmt.Errorf("cluster: a reply that cannot be read: %w", err)
	}
	return nil
}

// serveLink answers a peer's forwarded commands and messages, for as long as the connection lives. Before the groups
// are open there is nothing to answer.
func (n *Node) serveLink(ctx context.Context, conn net.Conn) {
	if !n.opened.Load() {
		return
	}

	err := link.Serve(ctx, conn, submitter{n}, link.ServeOptions{
		Commands: n.cfg.Limits.ForwardCommands, Exchange: n.handleMessage, Logger: n.log, Metrics: n.linkMetrics,
	})
	if err != nil {
		n.log.Debug("a link ended", "from", conn.RemoteAddr().String(), "error", err)
	}
}

// submitter takes the commands that peers forward to this node.
type submitter struct{ node *Node }

// SubmitLocal submits forwarded commands to this node's group. It never forwards them again.
func (s submitter) SubmitLocal(partition uint32, b *raftlog.Batch) error {
	if int(partition) >= len(s.node.parts) {
		return raftlog.ErrNotLeader
	}
	if s.node.log.Enabled(s.node.ctx, slog.LevelDebug) {
		s.node.logForwarded(b.Commands)
	}
	return s.node.parts[partition].group.Submit(b)
}

// logForwarded logs the forwarded requests, so that they can be traced across both nodes' logs.
func (n *Node) logForwarded(commands []command.Command) {
	for i := range commands {
		if c := &commands[i]; c.Request.RequestID != "" {
			n.log.Debug("forwarded request", "request_id", c.Request.RequestID, "event", c.Event, "operation", c.Request.Op)
		}
	}
}

// removedError returns the error for starting under a removed name.
func removedError(node, dir string) *StartError {
	return &StartError{
		Problem: fmt.Sprintf("node %s was removed from its cluster, or the cluster was recovered without it: "+
			"it never starts again from its data folder %s", node, dir),
		Remedy: "After a recovery, keep the folder until its orders are settled: it may have orders that the " +
			"cluster lost. To use this machine again, " +
			"start it with an empty folder and --join, and add it to the cluster: " +
			"`parterre member add NAME --peer HOST:PORT`. A removed name cannot be used again",
	}
}

// leaveCluster stops serving after a member has reported this node's removal, which is committed and final. It stores
// the removal for later restarts, and closes the replicas, which would otherwise start elections for ever. The process
// keeps running and reports its state.
func (n *Node) leaveCluster(by string) {
	text := "removed from the cluster, as reported by " + by
	if !n.removed.CompareAndSwap(nil, &text) {
		return
	}

	// A self-joined gateway exits, since a new start gives it a new name under which it can join again.
	if joinsItself(n.meta.Node) && !n.draining.Load() {
		n.failStop(errors.New("this gateway was removed, because it was unreachable or by an operator: start it again"))
		return
	}

	n.log.Error("THIS NODE WAS REMOVED FROM THE CLUSTER: it serves no more", "by_the_word_of", by,
		"remedy", "stop it; its name cannot be used again")
	n.spawn(func() {
		if err := n.dataDir.advance(stageRemoved); err != nil {
			n.log.Error("the removal cannot be saved to disk", "error", err)
		}

		for _, part := range n.parts {
			if err := part.group.Close(); err != nil {
				n.log.Error("a removed replica could not be closed", "partition", part.id, "error", err)
			}
		}

		sleep(n.ctx, leaveDelay) // let answers to forwarded commands arrive
		for _, p := range n.members().peers {
			if err := p.close(); err != nil {
				n.log.Warn("a link could not be closed", "peer", p.member.Node, "error", err)
			}
		}
	})
}

// Removed reports whether this node was removed from the cluster, and serves no more.
func (n *Node) Removed() bool { return n.removed.Load() != nil }

// state returns this node's state as a member.
func (n *Node) state() MemberState {
	if n.Removed() {
		return MemberRemoved
	}
	if m := n.members().member(n.meta.Node); m != nil {
		return m.State
	}
	return MemberRemoved
}

// checkMember returns the member's line of /readyz.
func (n *Node) checkMember() Check {
	c := Check{Name: "member", OK: true, Detail: "a member: " + string(n.state())}
	switch reason := n.removed.Load(); {
	case reason != nil:
		c.OK = false
		c.Detail = *reason + "; its name cannot be used again"
	case n.state() == MemberLeaving:
		c.OK = false
		c.Detail = "is being removed from the cluster"
	case n.state() == MemberRemoved:
		c.OK = false
		c.Detail = "no member of the cluster"
	}
	return c
}
