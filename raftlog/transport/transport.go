package transport

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/parterre/parterre/internal/guard"
	"github.com/parterre/parterre/raftlog/disk/hclogslog"
)

const (
	// DefaultTimeout bounds one RPC, its entries' transfer and the peer's fsync included.
	DefaultTimeout       = 10 * time.Second
	defaultFastPathLimit = 3 * time.Second
	// maxPool is the number of idle connections kept per peer: one each for heartbeats, entries and votes.
	maxPool = 3
	// maxRPCsInFlight 1 turns pipelining off. A pipeline can deadlock after a refusal, while heartbeats keep the leader
	// in place (raft#612). Batches are also faster without it (raft#541).
	maxRPCsInFlight = 1
	// snapshotScaleBytes: a snapshot may take one Timeout per so many bytes, receiving and restoring included: with
	// DefaultTimeout, a GiB may take 43 minutes, which is 0.4 MB/s.
	snapshotScaleBytes = 4 << 20
	// fastPathAfter is how long a heartbeat waits for Raft's main loop before it is answered on the fast path. It is a
	// small part of any leader lease, and in quiet times no heartbeat waits as long.
	fastPathAfter = 10 * time.Millisecond
	// HandoverLimit is how long Raft waits for a follower to answer the request to start an election. Meanwhile the
	// leader accepts no entries, even if the follower is dead.
	HandoverLimit = time.Second
)

// ErrHandover means that a follower was asked to start an election and did not answer in time.
var ErrHandover = errors.New("transport: the follower did not confirm that it starts an election")

// ErrNoMember is a stream layer's error for an address that belongs to no member. Waiting for that peer is pointless.
var ErrNoMember = errors.New("transport: no member of the partition has that address")

var errMuted = errors.New("transport: this node sends no entries while its disk hangs")

// Options are a transport's settings; zero = default.
type Options struct {
	Logger *slog.Logger
	// Timeout is how long one RPC may take, dialling included; default DefaultTimeout. Snapshots get more.
	Timeout time.Duration
	// FastPathLimit is how long heartbeats are still answered while Raft's main loop is silent; default 3 s. It should be
	// shorter than disk.Options.StallLimit.
	FastPathLimit time.Duration
	// SnapshotBytes is how many bytes of a snapshot are sent to a follower in a second; default DefaultSnapshotBytes.
	SnapshotBytes int64
	// Synced returns the part of a commit index that may be sent to followers; nil = all of it.
	Synced func(index uint64) uint64

	// Deprecated: use FastPathLimit. AsideLimit counts if FastPathLimit is 0.
	AsideLimit time.Duration
	// MaxPool is the number of idle connections kept per peer; default 3.
	//
	// Deprecated: leave it unset.
	MaxPool int
	// Deprecated: add the partition to Logger. A Partition other than 0 is added to each line.
	Partition uint32
}

func (o Options) withDefaults() Options {
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	o.Timeout = cmp.Or(o.Timeout, DefaultTimeout)
	if o.Partition != 0 {
		o.Logger = o.Logger.With("partition", o.Partition)
	}
	o.FastPathLimit = cmp.Or(o.FastPathLimit, max(0, o.AsideLimit), defaultFastPathLimit)
	o.MaxPool = cmp.Or(max(0, o.MaxPool), maxPool)
	o.SnapshotBytes = cmp.Or(o.SnapshotBytes, DefaultSnapshotBytes)
	if o.Synced == nil {
		o.Synced = func(index uint64) uint64 { return index }
	}
	return o
}

var (
	_ raft.Transport   = (*Transport)(nil)
	_ raft.WithPreVote = (*Transport)(nil)
	_ raft.WithClose   = (*Transport)(nil)
)

// Transport carries the RPCs of one Raft group. Make it with New, give it to raft.NewRaft, Close it before
// raft.Shutdown: then no RPC to a dead peer holds the shutdown up.
type Transport struct {
	net      *raft.NetworkTransport
	stream   *stream
	fastPath fastPath
	sends    sends
	outages  outages
	pooled   int   // idle connections per peer
	rate     int64 // for snapshots, bytes per second
	synced   func(index uint64) uint64
	muted    atomic.Bool

	toRaft     chan raft.RPC // requests for Raft's main loop
	heartbeats chan raft.RPC // heartbeats that wait for the main loop
	copies     chan struct{} // a copy of a heartbeat answered on the fast path waits in fastPath.copy

	asking    sync.WaitGroup // TimeoutNow under way
	askingMu  sync.Mutex     // guards closed and the start of a TimeoutNow
	closed    bool
	closing   chan struct{}
	pumpEnded chan struct{}
	closeOnce sync.Once
	closeErr  error
}

// New starts a transport over a group's streams of the peer port. It owns the stream layer from now on.
func New(layer raft.StreamLayer, o Options) *Transport {
	o = o.withDefaults()
	t := &Transport{
		stream:     newStream(layer),
		fastPath:   fastPath{limit: o.FastPathLimit},
		pooled:     o.MaxPool,
		rate:       o.SnapshotBytes,
		synced:     o.Synced,
		toRaft:     make(chan raft.RPC),
		heartbeats: make(chan raft.RPC),
		copies:     make(chan struct{}, 1),
		closing:    make(chan struct{}),
		pumpEnded:  make(chan struct{}),
	}
	t.net = raft.NewNetworkTransportWithConfig(networkConfig(t.stream, o))
	t.net.TimeoutScale = snapshotScaleBytes
	t.net.SetHeartbeatHandler(t.heartbeat)
	guard.Process("Raft would wait for ever").Go(t.pump)
	return t
}

func networkConfig(layer raft.StreamLayer, o Options) *raft.NetworkTransportConfig {
	return &raft.NetworkTransportConfig{
		Stream:                  layer,
		Logger:                  hclogslog.New(o.Logger, "transport"),
		MaxPool:                 o.MaxPool,
		MaxRPCsInFlight:         maxRPCsInFlight,
		Timeout:                 o.Timeout,
		MsgpackUseNewTimeFormat: true,
	}
}

// Consumer returns the channel that Raft's main loop reads.
func (t *Transport) Consumer() <-chan raft.RPC { return t.toRaft }

// LocalAddr returns the stream layer's address.
func (t *Transport) LocalAddr() raft.ServerAddress { return t.net.LocalAddr() }

// SetHeartbeatHandler ignores the handler, because it changes term and role outside Raft's main loop (raft#695).
func (t *Transport) SetHeartbeatHandler(func(raft.RPC)) {}

// AppendEntriesPipeline always reports that pipelining is not supported (raft#612).
func (t *Transport) AppendEntriesPipeline(id raft.ServerID, target raft.ServerAddress) (raft.AppendPipeline, error) {
	return t.net.AppendEntriesPipeline(id, target)
}

// AppendEntries sends entries or a heartbeat. Like the votes, it retries on another connection if a pooled connection
// is broken. It resends entries for an unreachable peer once a heartbeat reaches that peer. It never reports a commit
// that is not yet durable on this node.
func (t *Transport) AppendEntries(
	id raft.ServerID, target raft.ServerAddress, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse,
) error {
	args.LeaderCommitIndex = t.synced(args.LeaderCommitIndex)
	send := func() error {
		if t.muted.Load() {
			return errMuted
		}
		return t.retryBroken(func() error {
			*resp = raft.AppendEntriesResponse{}
			return t.net.AppendEntries(id, poolKey(id, target), args, resp)
		})
	}
	err := send()
	switch {
	case err == nil && isHeartbeat(args):
		t.outages.end(id)
	case err != nil && !isHeartbeat(args) && !errors.Is(err, ErrNoMember) && t.outages.await(id, t.closing):
		err = send()
	}
	return err
}

// Mute sets whether entries and heartbeats fail as if the peers were unreachable.
func (t *Transport) Mute(muted bool) { t.muted.Store(muted) }

// isHeartbeat reports whether r is a heartbeat, by the same rule as Raft's own transport.
func isHeartbeat(r *raft.AppendEntriesRequest) bool {
	return r.PrevLogEntry == 0 && r.PrevLogTerm == 0 && len(r.Entries) == 0 && r.LeaderCommitIndex == 0
}

func (t *Transport) RequestVote(
	id raft.ServerID, target raft.ServerAddress, args *raft.RequestVoteRequest, resp *raft.RequestVoteResponse,
) error {
	return t.retryBroken(func() error {
		t.fastPath.revoke() // before every attempt, see doc.go
		*resp = raft.RequestVoteResponse{}
		return t.net.RequestVote(id, poolKey(id, target), args, resp)
	})
}

// RequestPreVote implements raft.WithPreVote.
func (t *Transport) RequestPreVote(
	id raft.ServerID, target raft.ServerAddress, args *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse,
) error {
	return t.retryBroken(func() error {
		t.fastPath.revoke() // before every attempt, see doc.go
		*resp = raft.RequestPreVoteResponse{}
		return t.net.RequestPreVote(id, poolKey(id, target), args, resp)
	})
}

func (t *Transport) InstallSnapshot(
	id raft.ServerID, target raft.ServerAddress, args *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse,
	data io.Reader,
) error {
	t.sends.begin()
	defer t.sends.end()
	data = &paced{from: data, rate: t.rate, closing: t.closing}
	return t.net.InstallSnapshot(id, poolKey(id, target), args, resp, data)
}

// TimeoutNow gives up after HandoverLimit; the message may still arrive, which does no harm.
func (t *Transport) TimeoutNow(
	id raft.ServerID, target raft.ServerAddress, args *raft.TimeoutNowRequest, resp *raft.TimeoutNowResponse,
) error {
	answered := make(chan error, 1)
	var answer raft.TimeoutNowResponse
	t.askingMu.Lock()
	if t.closed {
		t.askingMu.Unlock()
		return raft.ErrTransportShutdown
	}
	guard.Process("Raft would wait for ever").GoIn(&t.asking, func() {
		answered <- t.retryBroken(func() error {
			answer = raft.TimeoutNowResponse{}
			return t.net.TimeoutNow(id, poolKey(id, target), args, &answer)
		})
	})
	t.askingMu.Unlock()
	timer := time.NewTimer(HandoverLimit)
	defer timer.Stop()
	select {
	case err := <-answered:
		*resp = answer
		return err
	case <-timer.C:
		return ErrHandover
	}
}

func (t *Transport) EncodePeer(id raft.ServerID, addr raft.ServerAddress) []byte {
	return t.net.EncodePeer(id, addr)
}

// DecodePeer decodes an address and drops any name that nameCandidate appended.
func (t *Transport) DecodePeer(peer []byte) raft.ServerAddress {
	address, _, _ := bytes.Cut(peer, []byte{nameMark})
	return t.net.DecodePeer(address)
}

// nameMark separates a node's address from its name.
const nameMark = 0

// poolKey returns the target under which Raft's transport keeps the connections to a node; stream.Dial splits it.
// By the address alone, a connection would stay in use after another member has taken that address: the first member
// would answer for both, and the other would hear nothing.
func poolKey(id raft.ServerID, address raft.ServerAddress) raft.ServerAddress {
	return address + raft.ServerAddress(rune(nameMark)) + raft.ServerAddress(id)
}

// nameCandidate appends the candidate's name to its address, which binds a vote to a node. Raft (v1.7.3, raft.go,
// requestVote) remembers only the address, and grants the vote again to any node that asks from there in the same term,
// whatever its log. If an address moved to another node, two nodes could lead one term.
func nameCandidate(command any) {
	if vote, ok := command.(*raft.RequestVoteRequest); ok && len(vote.ID) > 0 {
		vote.Addr = slices.Concat(vote.Addr, []byte{nameMark}, vote.ID)
	}
}

// TermRaised ends the fast path for every term below this one. Wire it to disk.Options.OnTerm: then that happens
// before the new term is written, hence before Raft votes in it.
func (t *Transport) TermRaised(term uint64) { t.fastPath.termRaised(term) }

// Renew closes the pooled connections; those in use return to the pool. The next RPC dials again. Raft's
// transport otherwise keeps connections and their buffers, half a megabyte each, for every address that it ever
// dialled, even for removed peers.
func (t *Transport) Renew() {
	t.net.CloseStreams()
	t.outages.endAll()
}

// Close ends the stream layer, every connection and every running RPC, and waits for them. Later calls return the first
// call's result.
func (t *Transport) Close() error {
	t.closeOnce.Do(func() {
		close(t.closing)
		t.askingMu.Lock()
		t.closed = true
		t.askingMu.Unlock()
		t.closeErr = t.net.Close()
		t.net.CloseStreams()
		t.stream.closeAll()
		<-t.pumpEnded
		t.stream.wait()
		t.asking.Wait()
	})
	return t.closeErr
}

// retryBroken makes an RPC, and retries at once if the connection was broken. A broken connection does not mean that
// the peer is down: it may date from before the peer's restart, or the peer or the network may have closed it. But Raft
// (v1.7.3, replication.go, replicateTo) resends entries only with the next entry or after CommitTimeout. If this
// follower is needed for a majority, no next entry comes, and nothing is decided until then. A lost vote costs an
// election.
//
// All pooled connections may be broken, so there is one attempt for each and one more. There is no retry if the peer
// cannot be dialled, times out or refuses. Every RPC may arrive twice, as over any network.
func (t *Transport) retryBroken(rpc func() error) error {
	for attempts := t.pooled + 1; ; attempts-- {
		broken := t.stream.broken.Load()
		err := rpc()
		if err == nil || attempts == 1 || t.stream.broken.Load() == broken {
			return err
		}
		select {
		case <-t.closing:
			return err
		default:
		}
	}
}
