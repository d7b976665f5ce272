package httpapi

import (
	"context"
	"fmt"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/httpapi/http1"
	"github.com/parterre/parterre/internal/testing/poll"
)

// largeNode is a node whose snapshots take some time.
type largeNode struct {
	faulty
	snapshotTime time.Duration
	isAwaited    atomic.Bool
}

func (n *largeNode) Snapshot(ctx context.Context) error {
	n.isAwaited.Store(true)
	defer n.isAwaited.Store(false)
	select {
	case <-time.After(n.snapshotTime):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func TestASnapshotMayTakeLongerThanEveryTimeout(t *testing.T) {
	const timeout = 20 * time.Millisecond
	node := &largeNode{snapshotTime: 10 * timeout}
	server := httptest.NewUnstartedServer(nil)
	server.Config = NewServer(New(Options{Node: node, Limits: Limits{RequestTimeout: timeout}}))
	server.Config.WriteTimeout = timeout
	server.Listener = http1.Listen(server.Listener, server.Config, http1.Together{Serve: ServeTogether})
	server.Start()
	defer server.Close()
	api, err := client.New(client.Options{Endpoints: []string{server.URL}, Attempts: 1, AttemptTimeout: timeout})
	if err != nil {
		t.Fatal(err)
	}
	defer api.Close()
	if err := api.Snapshot(t.Context()); err != nil {
		t.Fatal(err)
	}
}

func TestTheWaitForASnapshotEndsWhenTheClientLeaves(t *testing.T) {
	node := &largeNode{snapshotTime: 5 * time.Minute}
	h := newFaultyNode(t, Options{}, node)
	conn, _ := h.dial()
	_, err := fmt.Fprint(conn, "POST /v1/cluster/snapshot HTTP/1.1\r\nHost: localhost\r\nContent-Length: 0\r\n\r\n")
	h.ok(err)
	poll.For(t, "the snapshot to begin", node.isAwaited.Load)
	h.ok(conn.Close())
	poll.For(t, "the request to end", func() bool { return !node.isAwaited.Load() })
}
