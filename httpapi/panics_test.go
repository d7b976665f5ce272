package httpapi

import (
	"context"
	"io"
	"log/slog"
	"sync/atomic"
	"testing"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/actors/waitroom"
	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/internal/testing/poll"
)

// panicsOnce returns the API of a node whose first command panics, and the number of its commands.
func panicsOnce() (*api, *atomic.Int32) {
	var commands atomic.Int32
	node := &faulty{submit: func(context.Context, *command.Command) (*command.Result, error) {
		if commands.Add(1) == 1 {
			panic("a bug")
		}
		return &command.Result{Room: &waitroom.Answer{First: 7}}, nil
	}}
	return New(Options{Node: node, Logger: slog.New(slog.DiscardHandler)}).api, &commands
}

func TestAJoinThatPanicsIsAnsweredAndCanBeSentAgain(t *testing.T) {
	a, _ := panicsOnce()
	send := func() *join {
		j, _ := a.queueJoin(&join{done: make(chan struct{})}, seatmap.Key{1}, true)
		<-j.done
		return j
	}
	if j := send(); j.problem == nil || j.problem.code != codeInternal {
		t.Errorf("%+v", j)
	}
	if j := send(); j.problem != nil || j.number != 7 {
		t.Errorf("the second time: %+v", j)
	}
}

func TestVisitorsAreStillReportedAfterAPanic(t *testing.T) {
	a, commands := panicsOnce()
	poll.For(t, "a visitor to be reported", func() bool {
		a.notePresent(roomRound{}, waitroom.Visitor{})
		return commands.Load() >= 2
	})
}

// halfBroken is a node that keeps the batches of one partition, and panics for the other.
type halfBroken struct {
	faulty
	kept chan *cluster.Many
}

func (*halfBroken) PartitionOf(event string) uint32 { return uint32(len(event) - 1) }

func (n *halfBroken) SubmitMany(m *cluster.Many) {
	if n.PartitionOf(m.Commands[0].Event) == 1 {
		panic("a bug")
	}
	n.kept <- m
}

func TestAPanicLeavesTheNodeTheBatchesThatItIsDeciding(t *testing.T) {
	node := &halfBroken{kept: make(chan *cluster.Many, 1)}
	h := &harness{t: t}
	h.urls = []string{serveBy(t, New(Options{Node: node, Logger: slog.New(slog.DiscardHandler)}), false).URL}
	conn, answers := h.dial()
	const body = `{"seats":["A"]}`
	_, err := io.WriteString(conn,
		requestText("POST", "/v1/events/a/holds", body)+requestText("POST", "/v1/events/bb/holds", body))
	h.ok(err)
	if text, _ := io.ReadAll(answers); len(text) > 0 {
		t.Errorf("the outcome is unknown, but the answer is %s", text)
	}
	if m := <-node.kept; len(m.Commands) != 1 || m.Done == nil {
		t.Errorf("the batch was emptied: %+v", m)
	}
}
