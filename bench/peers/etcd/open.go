package etcd

import (
	"context"
	"errors"
	"fmt"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/parterre/parterre/bench/peers"
	"github.com/parterre/parterre/bench/peers/web"
)

// target says how to reach the leader, and which clients to make.
type target struct {
	Leader                       string
	Hall                         peers.Hall
	HoldTTL                      time.Duration
	Events, Clients, Connections int
}

const driver = "etcd"

func init() { web.ServeIfAsked(driver, (*target).connect) }

// Open makes a client for each caller: of the leader, or of a web server in front of it.
func (s *server) Open(ctx context.Context, mode string, clients, size int) ([]peers.Client, error) {
	if size <= 0 || size > clients {
		size = clients
	}
	t := &target{
		Leader: s.leader, Hall: s.setup.Hall, HoldTTL: s.setup.HoldTTL, Events: s.events, Clients: clients,
		Connections: size,
	}
	switch mode {
	case Txn:
		return t.connect(ctx)
	case web.Name, web.Ordinary:
		return s.StartWeb(ctx, mode, driver, t, clients)
	}
	return nil, fmt.Errorf("etcd: %w: %s", peers.ErrMode, mode)
}

// connect returns clients that share the connections, and one map for the best available.
func (t *target) connect(context.Context) ([]peers.Client, error) {
	var shared []*clientv3.Client
	blocks := newBlocks(t.Hall, t.Events)
	list := make([]peers.Client, 0, t.Clients)
	for i := range t.Clients {
		k := &client{ttl: t.HoldTTL, blocks: blocks, owner: i < t.Connections}
		if k.owner {
			c, err := connect(t.Leader)
			if err != nil {
				for _, c := range shared {
					err = errors.Join(err, c.Close())
				}
				return nil, err
			}
			shared = append(shared, c)
		}
		k.etcd = shared[i%t.Connections]
		list = append(list, k)
	}
	return list, nil
}
