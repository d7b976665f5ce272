package cluster

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/parterre/parterre/actors/feature"
)

// An operator may list the voters that should lead, the best first. This file decides to which of them the balancer
// (balance.go) hands the leaderships: the best one that has been "eligible" (reachable, ready and healthy) for a while
// is "due". Each transfer briefly pauses sales, so a node that keeps losing its leaderships has to wait. An "offer" is
// one attempt to transfer a partition to a node.

const (
	// returnAfter is how long a preferred leader must have been eligible before the leaderships move to it.
	returnAfter = 30 * time.Second
	// probation is how long a node must keep the leaderships that returned to it. If it loses them earlier, it waits for
	// the same time before it gets them again.
	probation = 10 * time.Minute
	// maxOffers is how many transfers of a partition in a row a node may fail to take. Then it waits, too.
	maxOffers = 3
)

// PreferLeaders stores the voters that are to lead all partitions, the best first. An empty list ends the preference.
// Elections ignore the list: the elected leader hands over. Errors are those of AddMember, and *LevelError.
func (n *Node) PreferLeaders(ctx context.Context, nodes []string) error {
	if err := n.permitsLevel(feature.PreferredLeaders); err != nil {
		return err
	}
	_, err := n.requestChange(ctx, memberRequest{Kind: requestPrefer, Nodes: nodes})
	return err
}

// withPreferred returns the member list with new preferred leaders, or the reason for refusing them.
func (list *memberList) withPreferred(nodes []string) (*memberList, error) {
	for i, node := range nodes {
		switch m := list.member(node); {
		case m == nil:
			return nil, unknownMember(list, node)
		case m.State != MemberVoter:
			return nil, refused(MemberNotVoter, "%s cannot lead, since its state is %s: name only voters", node, m.State)
		case slices.Contains(nodes[:i], node):
			return nil, refused(MemberInvalid, "%s is named twice", node)
		}
	}

	next := list.clone()
	next.Prefer = slices.Clone(nodes)
	return next, nil
}

// standing is one preferred leader's recent history, as this node saw it.
type standing struct {
	eligibleSince time.Time // zero while it may not lead
	leads         bool      // it leads a partition
	ousted        bool      // its last loss of the leaderships was not planned
	returnedAt    time.Time // when it got them back after an unplanned loss, which began its probation
	waitsUntil    time.Time // the end of its wait after a failed probation, or after maxOffers

	offers [MaxPartitions]uint8 // by partition: this node's transfers to it since it last led there
}

// preference decides which preferred leader is due. Every node keeps its own, since any node may be elected next.
type preference struct {
	returnAfter, probation time.Duration

	mu        sync.Mutex
	list      []string
	standings map[string]standing
}

// leaderView is what a node sees of the leaders at one moment.
type leaderView struct {
	eligible []string
	leaders  []string // by partition
	// excused has the nodes that lose their leaderships by an operator's action: a stop or a manual transfer.
	excused []string
}

// observe brings the standings up to date. A new list forgives all failures.
func (p *preference) observe(list []string, view leaderView, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()

	if !slices.Equal(list, p.list) {
		p.list = list
		p.standings = map[string]standing{}
	}

	// While a partition has no known leader, no loss is counted: this node may be the one that is cut off.
	allLed := !slices.Contains(view.leaders, "")
	betterLeads := false // a node that comes earlier in the list leads
	for _, node := range list {
		s := p.standings[node]
		eligible := slices.Contains(view.eligible, node)
		s.noteEligible(eligible, now)
		s.resetOffers(node, view.leaders)

		switch leads := slices.Contains(view.leaders, node); {
		case leads && !s.leads:
			s.gain(now)
		case !leads && s.leads && allLed:
			gaveWayToBetter := eligible && betterLeads
			planned := gaveWayToBetter || slices.Contains(view.excused, node)
			s.lose(now, p.probation, planned)
		}

		p.standings[node] = s
		betterLeads = betterLeads || s.leads
	}
}

// noteEligible records since when the node has been eligible without a break.
func (s *standing) noteEligible(eligible bool, now time.Time) {
	if !eligible {
		s.eligibleSince = time.Time{}
	} else if s.eligibleSince.IsZero() {
		s.eligibleSince = now
	}
}

// resetOffers forgets the offers of the partitions that the node now leads.
func (s *standing) resetOffers(node string, leaders []string) {
	for partition, leader := range leaders {
		if leader == node {
			s.offers[partition] = 0
		}
	}
}

// gain records that the node has begun to lead. After an unplanned loss, its probation begins.
func (s *standing) gain(now time.Time) {
	s.leads = true
	if s.ousted {
		s.returnedAt = now
	}
}

// lose records that the node leads no partition any more. A planned loss is not held against it. After an unplanned
// loss it must be eligible for returnAfter again, and if that loss came during its probation, it also has to wait.
func (s *standing) lose(now time.Time, probation time.Duration, planned bool) {
	if !planned && now.Sub(s.returnedAt) < probation {
		s.waitsUntil = now.Add(probation)
	}

	s.leads = false
	s.ousted = !planned
	s.returnedAt = time.Time{}
	if !planned {
		s.eligibleSince = time.Time{}
	}
}

// dueLeader returns the first listed node that may get the leaderships, or "".
func (p *preference) dueLeader(now time.Time) string {
	p.mu.Lock()
	defer p.mu.Unlock()

	for _, node := range p.list {
		s := p.standings[node]
		steady := now.Sub(s.eligibleSince) >= p.returnAfter && !now.Before(s.waitsUntil)
		switch {
		case s.eligibleSince.IsZero(): // this node is not eligible, so the next in the list is tried
		case steady:
			return node
		case s.leads:
			return "" // it keeps what it has, and gets no more yet
		}
	}
	return ""
}

// offer counts a transfer to a listed node, and reports whether it may begin. It does not go by the results of earlier
// transfers: Raft reports success once the leader has stepped down, even if the node then loses the election.
func (p *preference) offer(node string, partition uint32, now time.Time) bool {
	p.mu.Lock()
	defer p.mu.Unlock()

	s := p.standings[node]
	may := s.offers[partition] < maxOffers
	if may {
		s.offers[partition]++
	} else {
		s.offers[partition]-- // it gets one more try after each wait
		s.waitsUntil = now.Add(p.probation)
	}
	p.standings[node] = s
	return may
}

// remainingWait returns how much longer a node waits because it did not take or keep its leaderships, or 0.
func (p *preference) remainingWait(node string, now time.Time) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	return max(0, p.standings[node].waitsUntil.Sub(now))
}

// notePreferred records which preferred leaders are eligible, and which lead.
func (n *Node) notePreferred(now time.Time) {
	var view leaderView
	list := n.members().Prefer
	if len(list) > 0 {
		view = n.viewLeaders(list, now)
	}
	n.preference.observe(list, view, now)
}

func (n *Node) viewLeaders(list []string, now time.Time) leaderView {
	view := leaderView{eligible: n.eligible(now)}
	anyPinned := false
	for _, part := range n.parts {
		view.leaders = append(view.leaders, n.LeaderOf(part.id))
		pinned, _ := n.pins.lookup(part.id, now)
		anyPinned = anyPinned || pinned != ""
	}

	// A node that drains before a stop gives its leaderships up on purpose. A pin means that an operator has recently
	// moved a leadership by hand, which excuses every eligible node.
	for _, node := range list {
		state, _ := n.peerTable.lookup(node, now)
		movedByOperator := anyPinned && slices.Contains(view.eligible, node)
		if state.report.Draining || movedByOperator {
			view.excused = append(view.excused, node)
		}
	}
	return view
}

// returnToPreferred transfers one leadership to the preferred leader that is due.
func (n *Node) returnToPreferred(now time.Time) {
	to := n.preference.dueLeader(now)
	for _, part := range n.parts {
		if !n.mayMove(part, to, now) {
			continue
		}
		if n.preference.offer(to, part.id, now) {
			n.transfer(n.ctx, part, to, "preferred")
		}
		return
	}
}

// listedSuccessor returns the first preferred leader that can take over a partition now, or "".
func (n *Node) listedSuccessor(part *partition, now time.Time) string {
	eligible := n.eligible(now)
	for _, node := range n.members().Prefer {
		if slices.Contains(eligible, node) && n.preference.remainingWait(node, now) == 0 && n.canLead(part, node, now) {
			return node
		}
	}
	return ""
}
