package simulator

import (
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/parterre/parterre/raftlog"
)

// Settings of the simulated Raft. They match raftlog's, except that few trailing entries are kept, so that returning
// nodes get snapshots.
const (
	heartbeat     = raftlog.DefaultHeartbeat
	election      = raftlog.DefaultElection
	leaderLease   = raftlog.DefaultLeaderLease
	commitTimeout = raftlog.DefaultCommit
	beatFactor    = 2 // approximates raftlog.idleHeartbeatTimeout
	maxAppend     = 64
	trailing      = 24
)

type role uint8

const (
	follower role = iota
	candidate
	leader
)

// nobodyVoted is the vote of a node that has not voted in a term.
const nobodyVoted = -1

// simRaft is a small Raft (Ongaro and Ousterhout 2014) with what hashicorp/raft 1.7.3 adds as we set it: one main loop
// that disks stall, heartbeats beside it, pre-votes, a leader's lease, one message under way to each follower, a no-op
// at the beginning of a term, barriers, transfers, snapshots and their installing. One life of one node has one.
type simRaft struct {
	w    *world
	node *node
	id   int
	disk *disk
	fsm  raft.BatchingFSM
	dead bool // the process was killed

	// public is what other goroutines may ask.
	public atomic.Pointer[publicRaft]
	over   atomic.Bool // dead, for other goroutines

	queue []func() // of the main loop
	busy  bool     // it waits for the disk
	// beside is set while entries are fsynced beside the main loop; what the loop does once they are is in synced.
	beside bool
	synced func()

	role     role
	term     uint64
	vote     int
	leaderID int // nobody = not known
	log      records
	stored   uint64 // newest entry that is fsynced here
	commit   uint64 // as Raft counts it: a leader's own copy as soon as its disk has been told to write it
	checked  uint64 // newest entry that the checker knows as committed
	applied  uint64
	applying bool
	contact  time.Duration // with the leader
	electing uint64        // counts candidacies, so that late votes are told apart
	votes    int
	byOrder  bool   // this candidacy was ordered by a leader that hands over
	patience uint64 // counts election timers

	// A leader's own.
	peers     []peerState
	startsAt  uint64           // index of the first entry of its term
	handing   int              // to whom it hands its lead over; nobody = to none
	asked     map[*future]bool // not in the log yet
	inflight  map[uint64]*future
	committed map[uint64]*future
}

type publicRaft struct {
	leader int
	term   uint64
}

type peerState struct {
	next, match uint64
	sending     bool
	failures    int
	contact     time.Duration
	told        uint64 // commit index
}

func newSimRaft(w *world, n *node) *simRaft {
	d := &n.disk
	r := &simRaft{
		w: w, node: n, id: n.id, disk: d, term: d.term, vote: d.vote, leaderID: nobody, log: d.log,
		peers: make([]peerState, len(w.nodes)), handing: nobody,
		asked: map[*future]bool{}, inflight: map[uint64]*future{}, committed: map[uint64]*future{},
	}
	r.log.list = slices.Clip(r.log.list)
	for i := range r.log.list { // what comes from a disk is not the buffer that was proposed
		e := &r.log.list[i]
		if e.copied == nil {
			e.copied = slices.Clone(e.data)
		}
		e.data = e.copied
	}
	r.stored = r.log.last()
	if s := d.snapshot; s != nil {
		r.commit, r.checked, r.applied = s.index, s.index, s.index
		if r.log.last() < s.index {
			r.log = records{base: s.index, baseTerm: s.term}
			r.stored = s.index
		}
	}
	if w.o.Plant == PlantForgetVote {
		r.vote = nobodyVoted
	}
	r.publish()
	return r
}

// begin starts the timers.
func (r *simRaft) begin() {
	r.contact = r.w.now()
	r.waitForLeader()
}

// publish makes leader and term visible to other goroutines, before they are notified.
func (r *simRaft) publish() { r.public.Store(&publicRaft{r.leaderID, r.term}) }

// tellLater answers a future in a separate step. observe and notify inform the group in the same way.
func (r *simRaft) tellLater(f *future, err error, response any) {
	r.w.soon(func() { f.answer(err, response) })
}

func (r *simRaft) observe() { r.tellGroup((*raftlog.Simulated).NotifyObserved) }

func (r *simRaft) notify(gained bool) {
	r.tellGroup(func(g *raftlog.Simulated) { g.NotifyLeadership(gained) })
}

func (r *simRaft) tellGroup(tell func(*raftlog.Simulated)) {
	group := r.node.group
	r.w.soon(func() {
		if !r.dead {
			tell(group)
		}
	})
}

func (r *simRaft) note(what string, a, b, c uint64) { r.w.note(r.id, what, a, b, c) }

// enqueue queues a task for the main loop.
func (r *simRaft) enqueue(do func()) {
	r.queue = append(r.queue, do)
	r.pump()
}

func (r *simRaft) pump() {
	for !r.busy && !r.dead && len(r.queue) > 0 {
		do := r.queue[0]
		r.queue = r.queue[1:]
		do()
	}
}

// later queues a task for the main loop after a delay.
func (r *simRaft) later(d time.Duration, do func()) {
	r.w.after(d, func() {
		if !r.dead {
			r.enqueue(do)
		}
	})
}

// settled blocks the main loop until the background fsync has ended, and then continues.
func (r *simRaft) settled(then func()) {
	if !r.beside {
		then()
		return
	}
	r.busy = true
	r.synced = func() { r.busy = false; then() }
}

// write fsyncs term, vote and log, and goes on then. The main loop waits, so it must be the caller's last act.
func (r *simRaft) write(then func()) {
	r.settled(func() {
		r.busy = true
		r.sync(func() {
			r.busy = false
			then()
		})
	})
}

// writeBeside fsyncs a leader's commands while they are sent, as package disk does. The main loop goes on at once.
func (r *simRaft) writeBeside(then func()) {
	r.settled(func() {
		r.beside = true
		r.sync(func() {
			r.beside = false
			r.decided()
			if next := r.synced; next != nil {
				r.synced = nil
				next()
			}
		})
		then()
	})
}

// sync simulates an fsync, which takes time and which a crash can interrupt.
func (r *simRaft) sync(then func()) {
	r.disk.writing = &write{term: r.term, vote: r.vote, log: r.log}
	took := r.w.fsync(r.disk)
	if doomed := r.node.doomed; doomed != nil && len(r.log.list) > len(r.disk.log.list) {
		r.node.doomed = nil
		r.w.after(r.w.between(0, took), doomed)
	}
	done := func() {
		if r.dead {
			return
		}
		d := r.disk
		d.term, d.vote, d.log, d.writing = d.writing.term, d.writing.vote, d.writing.log, nil
		r.stored = d.log.last()
		then()
		r.pump()
	}
	if r.w.o.Plant == PlantFsyncLies && r.w.chance(20) { // it says so at once, and a crash finds nothing
		r.stored = r.log.last()
		r.w.after(took, func() {})
		then()
		return
	}
	r.w.after(took, done)
}

// kill ends this process. It sends nothing more, and all its waiters get an answer.
func (r *simRaft) kill() {
	r.over.Store(true)
	r.dead = true
	for f := range r.asked {
		f.answer(raft.ErrRaftShutdown, nil)
	}
	for _, all := range []map[uint64]*future{r.inflight, r.committed} {
		for _, index := range sortedKeys(all) {
			all[index].answer(raft.ErrRaftShutdown, nil)
		}
	}
}

func (r *simRaft) quorum() int { return len(r.w.nodes)/2 + 1 }

// others calls do for each peer, in an order that differs from node to node.
func (r *simRaft) others(do func(to int)) {
	for i := 1; i < len(r.w.nodes); i++ {
		do((r.id + i) % len(r.w.nodes))
	}
}
