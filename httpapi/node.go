package httpapi

import (
	"context"
	"time"

	"github.com/parterre/parterre/actors"
	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cluster/access"
	"github.com/parterre/parterre/raftlog/journal"
)

// This file declares what the HTTP handlers need from the node below them, as interfaces.

// Cluster is the node that the handlers serve, usually a *cluster.Node. It may also be a Clock, a Guide and a
// Balancer. The errors named below are those of package cluster; the handlers log any other error and answer 500.
type Cluster interface {
	Decider
	Replica
	Feed
	Keyring
	Operator
}

// Decider decides commands in the replicated log. A nil error means that the Result holds the decision, which may be a
// refusal. ErrOverloaded, ErrNoLeader, ErrHalted, *LevelError and *command.LimitError promise that nothing was changed.
// ErrOutcomeUnknown promises nothing. Each method that returns a Result may return each of these errors.
type Decider interface {
	Submit(ctx context.Context, c *command.Command) (*command.Result, error)
	SubmitMany(m *cluster.Many) // puts the errors of Submit into m.Errs
	PutChart(ctx context.Context, c *command.Chart) (*command.Result, error)
	// DeleteChart, CreateEvent and MoveEvent read first, and so may also return ErrBehind.
	DeleteChart(ctx context.Context, name string) (*command.Result, error)
	CreateEvent(ctx context.Context, event string, c command.Create) (*command.Result, error)
	MoveEvent(ctx context.Context, c *command.Command) (*command.Result, error)
	Permits(c *command.Command) error // returns a *LevelError if some member cannot read the command yet
	PartitionOf(event string) uint32
}

// Replica reads this node's copy of the state, which may lag behind the log.
type Replica interface {
	// ReadBarrier and ChartBarrier wait until the copy has every earlier decision. They return ErrBehind, ErrNoLeader,
	// ErrOverloaded or ErrHalted if it cannot be brought so far.
	ReadBarrier(ctx context.Context, event string) error
	ChartBarrier(ctx context.Context, chart string) error
	Event(key string) (*actors.Event, bool)
	Events(after string, limit int) []*actors.Event
	Chart(name string) (*actors.StoredChart, bool)
	Charts(after string, limit int) []*actors.StoredChart
	LeaderOf(partition uint32) string          // "" = no leader is known
	Leaderless(partition uint32) time.Duration // how long no leader has been known; the copy may be that stale
	Removed() bool                             // the node was removed from the cluster and serves nothing
}

// Feed supplies the changes that clients follow.
type Feed interface {
	Partitions() int
	Changes(partition uint32) *journal.Journal // nil = this node keeps no journal
	// Reached reports whether a partition's log has come as far as the index. Its errors are those of ReadBarrier.
	Reached(ctx context.Context, partition uint32, index uint64) (bool, error)
	// A position tells a client where it is in the feed. History returns the name that this cluster writes into its
	// positions, and HasHistory reports whether a position with the given name belongs to this cluster.
	History() string
	HasHistory(name string) bool
}

// Keyring keeps the API keys. A change returns in waits the members that have not applied it yet. It fails with an
// *access.Error for a bad field, or with the errors of Operator.AddMember.
type Keyring interface {
	Access() *access.Table        // never nil
	AccessKnown() <-chan struct{} // closed once Access has every change from before the node's start
	PutKey(ctx context.Context, k access.Key) (put access.Key, waits []string, err error)
	DeleteKey(ctx context.Context, name string) (waits []string, err error)
	RotateTokenKeys(ctx context.Context) (waits []string, err error)
	SetAccessMode(ctx context.Context, m access.Mode) (waits []string, err error)
}

// Operator shows and changes the cluster itself.
type Operator interface {
	Status() cluster.Status
	Checks() []cluster.Check
	Members() cluster.Membership
	FeatureLevel() cluster.FeatureLevel
	// Transfer returns ErrUnknownPartition, ErrUnknownNode, or ErrNoLeader if the leadership has not moved in time.
	Transfer(ctx context.Context, partition uint32, to string) error
	Snapshot(ctx context.Context) error // returns the errors of the disk
	// AddMember and the methods below return a *MemberError or a *LevelError if the change is refused, and ErrNoLeader
	// or ErrOutcomeUnknown if it is not known to have been accepted.
	AddMember(ctx context.Context, m cluster.NewMember) (cluster.MemberStatus, error)
	PromoteMember(ctx context.Context, node string) (cluster.MemberStatus, error)
	MoveMember(ctx context.Context, node, peer string) (cluster.MemberStatus, error)
	RemoveMember(ctx context.Context, node string) (cluster.MemberStatus, error)
	HoldLevel(ctx context.Context) error
	RaiseLevel(ctx context.Context) error
}

// Clock is an optional part of a Cluster. Without it the handlers use the machine's clock, and refuse to set it back.
type Clock interface {
	NowMillis() int64 // the cluster's time, by which keys, tokens and passes expire
	// SetTimeBack sets every log time that is ahead back to the cluster's time. Errors: *LevelError, ErrNoLeader.
	SetTimeBack(ctx context.Context) error
}

// Guide is an optional part of a Cluster. Without it no answer names the leader's address.
type Guide interface {
	LeaderAddress(partition uint32) string // host:port; "" = this node leads, or knows no address
}

// Balancer is an optional part of a Cluster. Without it the handlers refuse to prefer leaders.
type Balancer interface {
	// PreferLeaders stores the voters that are to lead. Errors: *MemberError, *LevelError, ErrNoLeader.
	PreferLeaders(ctx context.Context, nodes []string) error
}

var (
	_ Cluster  = (*cluster.Node)(nil)
	_ Clock    = (*cluster.Node)(nil)
	_ Guide    = (*cluster.Node)(nil)
	_ Balancer = (*cluster.Node)(nil)
)

// nodeMillis returns the cluster's time, or the machine's time if the node is no Clock.
func (a *api) nodeMillis() int64 {
	if a.clock == nil {
		return time.Now().UnixMilli()
	}
	return a.clock.NowMillis()
}
