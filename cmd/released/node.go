package released

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/http/httptest"
	"os"
	"testing"
	"time"

	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/bench/nodes"
	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/httpapi"
	"github.com/parterre/parterre/internal/testing/poll"
	"github.com/parterre/parterre/raftlog"
)

const patience = 3 * time.Minute

// StartNode runs a one-node cluster in this process until the test ends, and returns its URL. dir holds a fixture or
// does not exist yet. The node is ready and at the newest feature level.
func StartNode(t *testing.T, dir string, changes ...func(*cluster.Config)) (url string) {
	t.Helper()
	return StartNodeAt(t, dir, feature.Newest, changes...)
}

// StartNodeAt works like StartNode, but leaves a fixture at its own feature level unless level is the newest.
func StartNodeAt(t *testing.T, dir string, level uint8, changes ...func(*cluster.Config)) (url string) {
	t.Helper()
	peers, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	must(t, err)
	config := cluster.Config{Node: "n1", Dir: dir, Listener: peers}
	if _, err := os.Stat(dir); err == nil {
		must(t, cluster.Moved(dir))
	} else {
		config.Members = []raftlog.Member{{Node: "n1", Peer: peers.Addr().String()}}
		config.LogStore = "bolt" // its files are smaller
	}
	for _, change := range changes {
		change(&config)
	}
	options := httpapi.Options{NodeName: config.Node, Logger: slog.New(slog.DiscardHandler)}
	if config.ClockMillis != nil {
		options.Clock = func() time.Time { return time.UnixMilli(config.ClockMillis()) }
	}
	node, err := cluster.Start(t.Context(), config)
	must(t, err)
	t.Cleanup(func() { must(t, node.Close()) })
	poll.Until(t, func() error {
		if node.Ready() && node.FeatureLevel().Level == level {
			return nil
		}
		if level == feature.Newest {
			_ = node.RaiseLevel(t.Context()) // it is refused until the node is ready
		}
		return fmt.Errorf("the node is not ready: %+v, %+v", node.Checks(), node.FeatureLevel())
	})
	options.Node = node
	server := httptest.NewUnstartedServer(nil)
	server.Config = httpapi.NewServer(httpapi.New(options))
	server.Start()
	t.Cleanup(server.Close)
	return server.URL
}

// StartProgram starts a new cluster of one node and one partition as a process, until the test ends. The node is ready.
func StartProgram(t *testing.T, binary string, args ...string) *nodes.Node {
	t.Helper()
	started, err := nodes.Start(nodes.Options{
		Binary: binary, Dir: t.TempDir(), Count: 1, Args: append([]string{"--partitions", "1"}, args...),
	})
	must(t, err)
	t.Cleanup(func() { must(t, started.Close()) })
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	must(t, started.WaitReady(ctx))
	return started.Nodes[0]
}
