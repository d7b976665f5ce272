package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"github.com/parterre/parterre/bench/nodes"
	"github.com/parterre/parterre/bench/replay"
	"github.com/parterre/parterre/httpapi/client"
)

// killedFor is how long a node that a replay killed stays down.
const killedFor = 3 * time.Second

// leaderKill kills the leader of an event, and brings it back.
type leaderKill struct {
	api     *client.Client
	cluster *nodes.Cluster
	event   string

	mu   sync.Mutex
	back chan error // nil until a node was killed
}

// kill kills the leader with SIGKILL. It first waits for the previously killed node, since the cluster might otherwise
// have no leader. A goroutine restarts the node, and wait waits for that.
func (k *leaderKill) kill(ctx context.Context) (string, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if err := k.wait(ctx); err != nil {
		return "", err
	}
	leader, err := k.leader(ctx)
	if err != nil {
		return "", err
	}
	if err := leader.Kill(); err != nil {
		return "", err
	}
	k.back = make(chan error, 1)
	go func() {
		select {
		case <-ctx.Done():
		case <-time.After(killedFor):
		}
		k.back <- leader.Start()
	}()
	return fmt.Sprintf("leader %s killed with SIGKILL, started again %s later", leader.Name, killedFor), nil
}

// leaderPatience is how long a leader may be missing, as on a busy machine just after another election.
const leaderPatience = 20 * time.Second

// leader finds the event's leader, waiting for one if there is none.
func (k *leaderKill) leader(ctx context.Context) (*nodes.Node, error) {
	for until := time.Now().Add(leaderPatience); ; {
		event, err := k.api.Event(ctx, k.event)
		if err == nil {
			if leader := k.cluster.Node(event.Leader); leader != nil {
				return leader, nil
			}
			err = fmt.Errorf("the leader %q is not one of the nodes", event.Leader)
		}
		if time.Now().After(until) {
			return nil, fmt.Errorf("find the leader: %w", err)
		}
		if err := sleep(ctx, 50*time.Millisecond); err != nil {
			return nil, err
		}
	}
}

// wait waits until the killed node is there again, and all have caught up.
func (k *leaderKill) wait(ctx context.Context) error {
	if k.back != nil {
		err := <-k.back
		k.back = nil
		if err != nil {
			return err
		}
	}
	return k.cluster.WaitReady(ctx)
}

// progressOn returns a function that shows a replay's progress in one line, or nil if w is not a terminal.
func progressOn(w io.Writer) func(replay.Progress) {
	f, ok := w.(*os.File)
	if !ok {
		return nil
	}
	if info, err := f.Stat(); err != nil || info.Mode()&os.ModeCharDevice == 0 {
		return nil
	}
	return func(p replay.Progress) {
		const restart = "\r\x1b[K"
		if p.Done {
			fmt.Fprint(f, restart)
			return
		}
		fmt.Fprintf(f,
			restart+"%s  trace %s  %d answers/s  %d accepted  %d refused  %d × 429  %d open  free %d held %d sold %d",
			p.Elapsed.Round(time.Second), p.Traced.Round(time.Second), p.PerSecond, p.Accepted, p.Refused, p.TurnedAway, p.Open,
			p.Stock.Free, p.Stock.Held, p.Stock.Sold)
		if p.Room != nil {
			fmt.Fprintf(f, "  waiting %d inside %d", p.Room.Waiting, p.Room.Inside)
		}
	}
}
