package clustertest

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/internal/segmentsize"
	"github.com/parterre/parterre/internal/testing/testlog"
	"github.com/parterre/parterre/raftlog"
)

// patience is the timeout for anything that a healthy cluster does in a second or two. It is generous because tests
// share their cores.
const patience = 3 * time.Minute

func init() { segmentsize.Bytes = segmentsize.Small }

// Option changes how the nodes are configured.
type Option func(*Cluster)

// Configure changes the configuration of the i-th node before each of its starts.
func Configure(change func(i int, c *cluster.Config)) Option {
	return func(c *Cluster) { c.changes = append(c.changes, change) }
}

// Partitions sets the number of partitions. The default is one per founder, up to three, so that tests cover several
// partitions.
func Partitions(n int) Option {
	return Configure(func(_ int, c *cluster.Config) { c.Partitions = n })
}

// Calm sets timeouts at which even an overloaded machine causes no elections.
func Calm() Option {
	const interval = 2 * time.Second
	return Configure(func(_ int, c *cluster.Config) {
		c.Timing = raftlog.Timing{Heartbeat: interval, Election: interval, LeaderLease: interval}
	})
}

// Alone shortens the first election of a cluster that keeps its single voter. Such a voter never loses its leadership.
func Alone() Option {
	return Configure(func(_ int, c *cluster.Config) {
		const interval = raftlog.DefaultHeartbeat / 5
		c.Timing = raftlog.Timing{Heartbeat: interval, Election: interval}
	})
}

// Cluster is a cluster of nodes named n1, n2, …; nodes are counted from 0.
type Cluster struct {
	Net     *Network
	t       testing.TB
	log     *slog.Logger
	changes []func(int, *cluster.Config)
	root    string
	members []raftlog.Member // all nodes, the founders first
	// founders holds the founders with their original addresses.
	founders []raftlog.Member
	slots    []*slot
}

// slot is a place for a node.
type slot struct {
	dir  string
	role cluster.Role // set for a node that joins

	mu       sync.Mutex
	node     *cluster.Node // nil while it is down
	listener net.Listener  // listener for the first start; nil once it was used
	fatal    error
}

// New makes a cluster of n nodes and starts none.
func New(t testing.TB, n int, options ...Option) *Cluster {
	t.Helper()
	if test, ok := t.(interface{ Parallel() }); ok {
		test.Parallel()
	}
	c := &Cluster{Net: newNetwork(), t: t, log: testlog.New(t, "the nodes")}
	for _, o := range options {
		o(c)
	}
	c.root = t.TempDir()
	for range n {
		c.addSlot("")
	}
	c.founders = slices.Clone(c.members)
	t.Cleanup(c.stopAll)
	return c
}

// addSlot makes a place for one more node.
func (c *Cluster) addSlot(role cluster.Role) int {
	c.t.Helper()
	l := listenAnywhere(c.t, "127.0.0.1")
	i := len(c.slots)
	name := fmt.Sprintf("n%d", i+1)
	c.members = append(c.members, raftlog.Member{Node: name, Peer: l.Addr().String()})
	c.slots = append(c.slots, &slot{dir: filepath.Join(c.root, name), role: role, listener: l})
	return i
}

// Start makes a cluster of n nodes and waits until all of them are ready.
func Start(t testing.TB, n int, options ...Option) *Cluster {
	t.Helper()
	c := New(t, n, options...)
	c.StartAll()
	c.WaitReady()
	return c
}

// StartAll starts every node that is down, all at the same time.
func (c *Cluster) StartAll() {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	errs := make([]error, len(c.slots))
	var wg sync.WaitGroup
	for i := range c.slots {
		if c.Node(i) == nil {
			wg.Go(func() { errs[i] = c.StartNode(ctx, i) })
		}
	}
	wg.Wait()
	for i, err := range errs {
		if err != nil {
			c.t.Fatalf("clustertest: node %s does not start: %v", c.Name(i), err)
		}
	}
}

// StartNode starts one node, which must be down, and returns the error of cluster.Start.
func (c *Cluster) StartNode(ctx context.Context, i int) error {
	config := c.Config(i)
	config.Listener = c.listener(i)
	node, err := cluster.Start(ctx, config)
	if err == nil {
		s := c.slots[i]
		s.mu.Lock()
		s.node = node
		s.mu.Unlock()
	}
	return err
}

// listener returns an open listener for the i-th node.
func (c *Cluster) listener(i int) net.Listener {
	s := c.slots[i]
	s.mu.Lock()
	l := s.listener
	s.listener = nil
	s.mu.Unlock()
	if l == nil {
		l = listenAgain(c.t, c.members[i].Peer)
	}
	return l
}

// Config returns the i-th node's configuration, without its listener.
func (c *Cluster) Config(i int) cluster.Config {
	s, name := c.slots[i], c.Name(i)
	config := cluster.Config{
		Node: name, Dir: s.dir, HTTP: "http://" + name + ".test", Version: "test",
		Partitions: min(len(c.founders), 3),
		Logger:     c.log,
		OnFatal:    func(err error) { s.mu.Lock(); s.fatal = err; s.mu.Unlock() },
		Dialed:     func(to string, conn net.Conn) (net.Conn, error) { return c.Net.dialed(name, to, conn) },
	}
	if len(c.founders) > 1 {
		// Several clusters share one process under the race detector. With the default timeouts, a busy machine causes
		// elections whose work causes more elections. The tests that start processes keep the defaults.
		const interval = 4 * raftlog.DefaultHeartbeat
		config.Timing = raftlog.Timing{Heartbeat: interval, Election: interval, LeaderLease: interval}
	}
	if i < len(c.founders) {
		config.Members = slices.Clone(c.founders)
	} else {
		config.Role = s.role
		for _, m := range c.members[:i] {
			config.Join = append(config.Join, m.Peer)
		}
	}
	for _, change := range c.changes {
		change(i, &config)
	}
	return config
}

// Name returns the i-th node's name.
func (c *Cluster) Name(i int) string { return c.members[i].Node }

// Index returns the number of the node of that name.
func (c *Cluster) Index(name string) int {
	for i, m := range c.members {
		if m.Node == name {
			return i
		}
	}
	c.t.Fatalf("clustertest: no node is named %q", name)
	return -1
}

// Dir returns the i-th node's data directory.
func (c *Cluster) Dir(i int) string { return c.slots[i].dir }

// Node returns the i-th node, or nil while it is down.
func (c *Cluster) Node(i int) *cluster.Node {
	s := c.slots[i]
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.node
}

// Nodes returns the running nodes.
func (c *Cluster) Nodes() []*cluster.Node {
	var nodes []*cluster.Node
	for i := range c.slots {
		if n := c.Node(i); n != nil {
			nodes = append(nodes, n)
		}
	}
	return nodes
}

// Fatal returns the error with which the i-th node stopped itself, or nil.
func (c *Cluster) Fatal(i int) error {
	s := c.slots[i]
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.fatal
}

// Stop drains the i-th node and closes it, as SIGTERM does.
func (c *Cluster) Stop(i int) {
	c.t.Helper()
	n := c.take(i)
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	if err := n.Drain(ctx); err != nil {
		c.t.Errorf("clustertest: %s does not drain: %v", c.Name(i), err)
	}
	if err := n.Close(); err != nil {
		c.t.Errorf("clustertest: %s does not close: %v", c.Name(i), err)
	}
}

// Kill ends the i-th node as SIGKILL would appear to its peers: its connections break at once, and it transfers no
// leadership.
func (c *Cluster) Kill(i int) {
	c.t.Helper()
	n := c.take(i)
	for j := range c.slots {
		if j != i {
			c.Net.Cut(c.Name(i), c.Name(j)) // nothing more gets out while it closes
		}
	}
	c.Net.sever(c.Name(i))
	if err := n.Close(); err != nil {
		c.t.Errorf("clustertest: %s does not close: %v", c.Name(i), err)
	}
	for j := range c.slots {
		if j != i {
			c.Net.mend(c.Name(i), c.Name(j))
		}
	}
}

func (c *Cluster) take(i int) *cluster.Node {
	c.t.Helper()
	s := c.slots[i]
	s.mu.Lock()
	defer s.mu.Unlock()
	n := s.node
	s.node = nil
	if n == nil {
		c.t.Fatalf("clustertest: %s is down", c.Name(i))
	}
	return n
}

// Restart starts the i-th node, which must be down, on its directory.
func (c *Cluster) Restart(i int) {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	if err := c.StartNode(ctx, i); err != nil {
		c.t.Fatalf("clustertest: node %s does not start again: %v", c.Name(i), err)
	}
}

// Wipe empties the directory of the i-th node, which must be down.
func (c *Cluster) Wipe(i int) {
	c.t.Helper()
	if err := os.RemoveAll(c.slots[i].dir); err != nil {
		c.t.Fatal(err)
	}
}

// Isolate cuts the i-th node off from all others. Net.Heal ends it.
func (c *Cluster) Isolate(i int) {
	for j := range c.slots {
		if j != i {
			c.Net.Cut(c.Name(i), c.Name(j))
		}
	}
}

func (c *Cluster) stopAll() {
	var wg sync.WaitGroup
	for i, s := range c.slots {
		wg.Go(func() {
			s.mu.Lock()
			n, l := s.node, s.listener
			s.node, s.listener = nil, nil
			s.mu.Unlock()
			if l != nil {
				_ = l.Close()
			}
			if n == nil {
				return
			}
			if err := n.Close(); err != nil {
				c.t.Errorf("clustertest: %s does not close: %v", c.Name(i), err)
			}
		})
	}
	wg.Wait()
}
