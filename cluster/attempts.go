package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cluster/link"
	"github.com/parterre/parterre/raftlog"
)

// This file is the retry loop of a Many: commands of one partition that are submitted together (see many.go). An
// "attempt" hands the undecided commands to the leader, on this node or over the link to a peer. Its outcome is
// "unknown" if it may have reached the log but no answer came. It is then repeated with the same idempotency keys.

const (
	// firstPause and maxPause bound the wait before the next attempt; a change of leader cuts it short. Half of
	// each pause is random, so that waiting commands do not all come back at once.
	firstPause = 4 * time.Millisecond
	maxPause   = 250 * time.Millisecond
	// maxForward is the deadline of a Many, or of a forwarded attempt, whose caller has set none.
	maxForward = 30 * time.Second
)

// attempts records how far a Many has come. The undecided commands are always a tail of Many.Commands and travel as one
// batch, which keeps their order.
type attempts struct {
	node     *Node
	part     *partition
	deadline time.Time // deadline of forwarded attempts; zero = maxForward for each

	first  int  // the commands before this index have their result or error
	singly bool // a batch was rejected as a whole, so each command now travels alone
	// unknownTo is the index up to which commands were part of an attempt with an unknown outcome.
	unknownTo  int
	callerKeys []bool // which commands came with the caller's own key; set at the first unknown outcome
	refusal    error  // the latest reason why nothing was proposed
	pauses     int    // how often run has paused; each pause is twice as long as the last, up to maxPause
	// unknownLevel is the partition's feature level on this node at the last unknown outcome.
	unknownLevel uint8
	waitingBytes int64 // its part of Node.waitingResults

	running   bool            // run has begun, and so it is run that waits for the end of each batch
	leave     <-chan struct{} // closed when the caller stops waiting for a batch; nil = never
	abandoned bool            // the caller has left, and a group or a link still owns the batch
}

// run makes attempts until every command has a result or an error. Every command that this node submits is retried
// here and nowhere else. cause is the error of an attempt that was made already, or nil.
func (m *Many) run(ctx context.Context, cause error) {
	m.running = true
	if m.wake == nil {
		m.wake = make(chan struct{}, 1)
	}

	var changes leaderChanges
	for {
		pause := false
		if cause != nil {
			pause = m.handleFailure(cause)
			if m.exceedsResultBudget() { // the results that wait for the remaining commands take too much memory
				m.fail(ErrOverloaded)
				return
			}
		}

		if pause {
			if m.node.needsOperator(m.part) { // no leader will come before an operator has acted
				m.fail(ErrHalted)
				return
			}
			m.pause(ctx, changes)
		}

		if m.first == len(m.Commands) {
			return
		}
		// In the simulator, ctx.Err also waits for the Many's turn (see inTurn).
		if ctx.Err() != nil || m.abandoned || m.node.closing() || m.node.isOutOfService() {
			m.fail(m.timeoutError())
			return
		}

		if m.pauses > 0 { // most first attempts succeed, and need no channels
			changes = m.node.leaderChanges(m.part)
		}
		cause = m.attempt()
		if cause == nil {
			cause = m.await()
		}
	}
}

// attemptEnd returns the index after the last command of the current attempt.
func (m *Many) attemptEnd() int {
	if m.singly {
		return m.first + 1
	}
	return len(m.Commands)
}

// attempt hands the undecided commands to the leader that this node knows. An error means that nothing was proposed.
func (m *Many) attempt() error {
	local, peer := m.node.route(m.part)
	if !local && peer == nil {
		return raftlog.ErrNotLeader
	}

	commands := m.Commands[m.first:m.attemptEnd()]
	m.batch.Commands = commands
	m.batch.Results = m.Results[m.first:]
	if local {
		return m.part.group.Submit(&m.batch)
	}

	// The link sends the commands of several callers in one message. A command that the peer cannot read would spoil that
	// message for all of them.
	for i := range commands {
		if err := commands[i].Validate(); err != nil {
			return err
		}
	}

	deadline := m.deadline
	if deadline.IsZero() {
		deadline = time.Now().Add(maxForward)
	}
	m.node.metrics.forwarded.Add(float64(len(commands)))
	return peer.link.Forward(m.part.id, deadline, &m.batch)
}

// route returns where to send commands: to this node, to a peer, or nowhere. Raft's view counts, unless a peer reports
// that it leads in a later term.
func (n *Node) route(part *partition) (local bool, to *peer) {
	leadership := part.group.Leadership()
	if leads(leadership) {
		return true, nil
	}
	reported := n.peerTable.reportedLeader(part.id)
	if reported != nil && (leadership.Node == "" || reported.term > leadership.Term) {
		return false, n.peer(reported.node)
	}
	return false, n.peer(leadership.Node) // nil without a leader, and for this node while it is not ready
}

// await waits for the end of the attempt, takes its results and returns the error of the undecided rest. Every attempt
// ends: a group's with its leadership, a link's at the deadline or when another leader is known (see watchLeader).
func (m *Many) await() error {
	select {
	case <-m.wake:
	case <-m.leave:
		select {
		case <-m.wake: // an answer that has arrived counts
		default:
			m.abandoned = true
			return raftlog.ErrOutcomeUnknown
		}
	}

	// A single write whose large answer was dropped is sent again with its key: other callers have filled the log
	// entry, and the next entry may have room for the answer.
	if len(m.Commands) == 1 && m.batch.Decided == 1 && m.Results[0].Dropped {
		return raftlog.ErrOutcomeUnknown
	}

	for range m.batch.Decided {
		// This is the answer to a retry, and the earlier attempt may have had an effect, or still have one.
		if m.unknown(m.first) {
			code := m.Results[m.first].Answer.Code
			if code == seatmap.CodeOverloaded && len(m.Commands) == 1 {
				return raftlog.ErrOverloaded // the event may have room soon, and no other command has to wait
			}
			m.correctResult(m.first)
		}
		m.first++
	}
	return m.batch.Err
}

// unknown reports whether an earlier attempt at command i may have changed something, or may still do so.
func (m *Many) unknown(i int) bool { return i < m.unknownTo && !readOnly(&m.Commands[i]) }

// correctResult corrects the result of a retry after an unknown outcome. The seat map does not remember some refusals
// under the idempotency key, such as "the sale is not open". The first attempt may then still succeed, so the caller
// gets ErrOutcomeUnknown in place of that refusal.
func (m *Many) correctResult(i int) {
	answer := &m.Results[i].Answer

	// Which refusals are not remembered depends on the feature level. The deciding entry had at least unknownLevel.
	// Lower levels count as feature.FreeKeys, which remembers fewer refusals, and so is the cautious choice.
	level := max(m.unknownLevel, feature.FreeKeys)
	if !answer.Replayed && answer.Code.LeavesKeyFree(m.Commands[i].Request.Op, level) {
		// The earlier attempt may still find room, an event that was created meanwhile, or a sale that has opened.
		m.Errs[i] = fmt.Errorf("%w: a later attempt was refused with %v", ErrOutcomeUnknown, answer.Code)
		return
	}

	// If the node made the key, the caller has sent the command only once, and must not be told that it was a replay.
	answer.Replayed = answer.Replayed && m.callerKeys[i]
}

// handleFailure records the error of an attempt, and reports whether to pause before the next attempt. It fails the
// commands for which the error is final.
func (m *Many) handleFailure(err error) (pause bool) {
	var reason string
	switch {
	case errors.Is(err, raftlog.ErrOutcomeUnknown):
		reason = "unknown"
		m.markUnknown()
	case errors.Is(err, raftlog.ErrOverloaded) && m.pauses == 0 && m.unknownTo == 0:
		// Overload is refused early. Commands that have waited out an election, or may be decided already, go on.
		m.node.metrics.overloaded.Add(float64(len(m.Commands) - m.first))
		m.fail(ErrOverloaded)
		return false
	case errors.Is(err, raftlog.ErrOverloaded):
		reason = "overloaded"
		m.refusal = ErrOverloaded
	case errors.Is(err, raftlog.ErrHalted):
		reason = "halted"
		m.refusal = ErrHalted
	case errors.Is(err, raftlog.ErrNotLeader), errors.Is(err, raftlog.ErrClosed):
		reason = "not_leader"
		m.refusal = ErrNoLeader
	case errors.Is(err, link.ErrUnreachable):
		reason = "unreachable"
		m.refusal = ErrNoLeader
	default:
		m.reject(err)
		return false
	}

	m.node.metrics.retried.WithLabelValues(reason).Inc()
	return true
}

// reject handles an error that lies in the commands themselves. One bad command must not fail the others, so several
// commands are sent again one by one.
func (m *Many) reject(err error) {
	switch {
	case m.attemptEnd()-m.first > 1:
		m.singly = true
		return
	case m.unknown(m.first):
		m.Errs[m.first] = fmt.Errorf("%w: %w", ErrOutcomeUnknown, err)
	default:
		m.Errs[m.first] = fmt.Errorf("cluster: the command cannot be decided: %w", err)
	}
	m.first++
}

// markUnknown records that the current attempt may still be decided. From now on the seat map must remember refusals of
// its writes, as it does for a caller's key. Otherwise that attempt could be decided after a later one was refused, and
// take places that the caller was told it does not have.
func (m *Many) markUnknown() {
	m.unknownTo = max(m.unknownTo, m.attemptEnd())
	m.unknownLevel = m.part.machine.Level()
	if m.abandoned {
		return // the attempt still reads the commands, and no other attempt follows
	}

	// The loop below overwrites CallerKey, and correctResult needs the values that the caller gave.
	if m.callerKeys == nil {
		m.callerKeys = make([]bool, len(m.Commands))
		for i := range m.Commands {
			m.callerKeys[i] = m.Commands[i].Request.CallerKey
		}
	}

	for i := m.first; i < m.unknownTo; i++ {
		if m.unknown(i) {
			m.Commands[i].Request.CallerKey = true
		}
	}
}

// fail ends all undecided commands with the refusal, or with ErrOutcomeUnknown where no refusal can be promised.
func (m *Many) fail(refusal error) {
	for ; m.first < len(m.Commands); m.first++ {
		m.Errs[m.first] = refusal
		if m.unknown(m.first) {
			m.Errs[m.first] = ErrOutcomeUnknown
			m.node.metrics.unknown.Inc()
		}
	}
}

// timeoutError returns the refusal for commands that get no further attempt.
func (m *Many) timeoutError() error {
	switch {
	case m.node.removed.Load() != nil:
		return errRemoved
	case m.node.closing(), m.node.isOutOfService():
		return errClosing
	case m.refusal != nil:
		return m.refusal
	}
	return ErrNoLeader
}

// leaderChanges holds the channels that close when Raft or a peer reports a new leader. Callers fetch them before they
// look the leader up, so that they miss no change.
type leaderChanges struct{ leadership, reportedLeader <-chan struct{} }

func (n *Node) leaderChanges(part *partition) leaderChanges {
	return leaderChanges{leadership: part.group.LeadershipChanged(), reportedLeader: n.peerTable.leadersChanged()}
}

// pause waits before the next attempt: until the leader changes, but not for long.
func (m *Many) pause(ctx context.Context, c leaderChanges) {
	d := min(firstPause<<min(m.pauses, 16), maxPause) // doubles each time; 16 keeps the shift from overflowing
	m.pauses++

	start := time.Now()
	timer := time.NewTimer(d/2 + link.Jitter(d/2))
	defer timer.Stop()
	select {
	case <-c.leadership:
	case <-c.reportedLeader:
	case <-timer.C:
	case <-ctx.Done():
	case <-m.node.ctx.Done():
	}

	m.node.metrics.waited.Observe(time.Since(start).Seconds())
}
