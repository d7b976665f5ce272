package cluster

import (
	"context"
	"sync"
	"time"

	"github.com/parterre/parterre/actors"
	"github.com/parterre/parterre/internal/guard"
)

// This file lets the program around a node collect live figures ("samples") from all nodes. Each node measures its own,
// outside the log. This package only supplies a tick each second, and carries questions and answers between the nodes
// without reading them.

// MaxSamplesBytes limits a Sampler's answer. It leaves room for the reply around it.
const MaxSamplesBytes = maxMessageBytes - 1<<10

// Sampler keeps figures that are not replicated, and shares them with the peers' samplers. Its questions and answers are
// JSON.
type Sampler interface {
	// Tick is called at the start of each second of the cluster's time.
	Tick()
	// Answer returns the answer to a peer's question, or nil. It must not wait, since it runs in the goroutine that
	// reads all messages from that peer.
	Answer(question []byte) []byte
}

// StartSampler calls s.Tick each second until the node closes. If several samplers are started, the last one answers
// the peers.
func (n *Node) StartSampler(s Sampler) {
	n.sampler.Store(&s)
	n.spawn(guard.Task(n.log, "taking samples").Restarting(n.ctx, func() {
		for {
			untilNextSecond := time.Duration(1000-n.NowMillis()%1000) * time.Millisecond
			if !sleep(n.ctx, untilNextSecond) {
				return
			}
			s.Tick()
		}
	}))
}

// AskForSamples sends a question to the samplers of all reachable peers, and returns their answers by node. It leaves
// out a peer that has no answer, is of an older version, or is silent until ctx ends.
func (n *Node) AskForSamples(ctx context.Context, question []byte) map[string][]byte {
	var mu sync.Mutex
	var asking sync.WaitGroup
	answers := map[string][]byte{}

	for _, p := range n.members().peers {
		if _, reachable := n.peerTable.lookup(p.member.Node, time.Now()); !reachable {
			continue
		}
		guard.Task(n.log, "fetching samples").GoIn(&asking, func() {
			var answer reply
			if err := p.ask(ctx, message{Samples: question}, &answer); err != nil {
				return
			}
			if len(answer.Samples) == 0 {
				return
			}

			mu.Lock()
			defer mu.Unlock()
			answers[p.member.Node] = answer.Samples
		})
	}

	asking.Wait()
	return answers
}

func (n *Node) replyWithSamples(question []byte) reply {
	s := n.sampler.Load()
	if s == nil {
		return reply{Error: "this node takes no samples"}
	}
	return reply{Samples: (*s).Answer(question)}
}

// EventsWithRooms lists this node's events that have or had a waiting room.
func (n *Node) EventsWithRooms() (events []*actors.Event) {
	for _, part := range n.parts {
		events = append(events, part.machine.EventsWithRooms()...)
	}
	return events
}
