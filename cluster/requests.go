package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/parterre/parterre/cluster/access"
)

// This file sends requests to a partition's leader, and answers the messages that peers send to this node. message.go
// defines both. A leader only begins the work that a request asks for, so the caller then waits for its effect.

const (
	requestPoll    = 25 * time.Millisecond // between two looks at whether a request has taken effect
	requestResend  = time.Second           // until a request without effect is sent again
	requestTimeout = 5 * time.Second       // for the leader to write a request
)

// askLeader sends a request to the partition's leader. It returns nil if the request was started or is done already.
// After a *MemberError, an *access.Error or ErrNoLeader the request was refused. After any other error the outcome is
// unknown.
func (n *Node) askLeader(ctx context.Context, partition uint32, m message) error {
	leader := n.LeaderOf(partition)
	var answer reply
	if leader == n.meta.Node {
		answer = n.replyTo(&m)
	} else {
		peer := n.peer(leader)
		if peer == nil {
			return ErrNoLeader
		}
		ctx, cancel := context.WithTimeout(ctx, requestResend)
		defer cancel()
		if err := peer.ask(ctx, m, &answer); err != nil {
			return err
		}
	}

	switch {
	case answer.Refusal != nil:
		return answer.Refusal
	case answer.Invalid != nil:
		return answer.Invalid
	case answer.Error != "":
		return fmt.Errorf("%w: %s says: %s", ErrNoLeader, leader, answer.Error)
	}
	return nil
}

// handleMessage handles a peer's message (see ask). It runs on the link's reader and never blocks.
func (n *Node) handleMessage(payload []byte) []byte {
	var m message
	r := reply{}
	if err := decodeMessage(payload, &m); err != nil {
		r.Error = err.Error()
	} else {
		r = n.replyTo(&m)
	}

	// A reply that is too long is still sent, and the peer refuses it with the reason.
	b, err := encodeMessage(r)
	if err != nil {
		n.log.Error("a reply cannot be sent", "error", err)
	}
	return b
}

func (n *Node) replyTo(m *message) reply {
	switch {
	case m.Report != nil:
		return n.replyToReport(m.Report)
	case m.Transfer != nil:
		return replyOf(n.handleTransferRequest(m.Transfer.Partition, m.Transfer.To))
	case m.Time != nil:
		return replyOf(n.handleTimeRequest(m.Time))
	case m.MemberChange != nil:
		return replyOf(n.handleMemberRequest(*m.MemberChange))
	case m.Access != nil:
		return replyOf(n.handleAccessChange(m.Access))
	case m.Samples != nil:
		return n.replyWithSamples(m.Samples)
	}
	return reply{Error: "this version does not know that message"}
}

// replyOf converts the result of a request into a reply. A refusal keeps its type, and other errors become text.
func replyOf(err error) reply {
	if err == nil {
		return reply{}
	}
	if refusal, ok := errors.AsType[*MemberError](err); ok {
		return reply{Refusal: refusal}
	}
	if invalid, ok := errors.AsType[*access.Error](err); ok {
		return reply{Invalid: invalid}
	}
	return reply{Error: err.Error()}
}
