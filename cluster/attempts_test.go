package cluster

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/parterre/parterre/actors"
	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/raftlog"
)

// holds returns a Many of n holds as run sees it.
func holds(n int) *Many {
	m := &Many{Commands: make([]command.Command, n), wake: make(chan struct{}, 1)}
	for i := range m.Commands {
		m.Commands[i].Kind, m.Commands[i].Request.Op = command.KindEvent, seatmap.OpHold
	}
	m.prepare(&Node{metrics: newMetrics(nil)})
	m.running, m.part = true, &partition{machine: &actors.Partition{}}
	return m
}

// answerWith ends an attempt with these decisions, as a group does, and returns what run learns of it.
func answerWith(m *Many, answers ...seatmap.Answer) error {
	for i, a := range answers {
		m.Results[m.firstUndecided+i].Answer = a
	}
	m.batch.Decided = len(answers)
	m.batch.Done(&m.batch)
	return m.await()
}

// ErrOverloaded guarantees that nothing will change, which is impossible after an unknown outcome. The model has this
// fault as the mutant OVERLOADED_ONE_BY_ONE.
func TestAfterAnUnknownOutcomeOverloadIsNoRefusal(t *testing.T) {
	fresh := holds(1)
	if fresh.handleFailure(raftlog.ErrOverloaded) || !errors.Is(fresh.Errs[0], ErrOverloaded) {
		t.Errorf("at first: %v", fresh.Errs)
	}
	m := holds(2)
	m.Commands[1].Request.Op = seatmap.OpGetHold
	m.handleFailure(raftlog.ErrOutcomeUnknown)
	m.handleFailure(errors.New("unreadable")) // the commands now travel one by one
	if !m.handleFailure(raftlog.ErrOverloaded) || m.firstUndecided != 0 {
		t.Errorf("after an unknown outcome: ended with %v", m.Errs)
	}
	m.fail(m.refusal)
	if !errors.Is(m.Errs[0], ErrOutcomeUnknown) || !errors.Is(m.Errs[1], ErrOverloaded) {
		t.Errorf("a write and a read when time is over: %v", m.Errs)
	}
}

// The model has this fault as the mutant OVERLOAD_BELIEVED.
func TestAfterAnUnknownOutcomeAnswersThatNoKeyRemembersAreNotBelieved(t *testing.T) {
	for code, believed := range map[seatmap.Code]bool{
		seatmap.CodeUnknownEvent: false, seatmap.CodeWaitingRoom: false, seatmap.CodeOverloaded: false,
		seatmap.CodeInvalid: false, seatmap.CodeInUse: false, seatmap.CodeNotOnSale: false,
		seatmap.CodeSeatUnavailable: true,
	} {
		m := holds(2)
		m.handleFailure(raftlog.ErrOutcomeUnknown)
		err := answerWith(m, seatmap.Answer{Code: code}, seatmap.Answer{})
		if err != nil || errors.Is(m.Errs[0], ErrOutcomeUnknown) == believed || m.Errs[1] != nil {
			t.Errorf("%v: %v, %v", code, err, m.Errs)
		}
	}
	m := holds(1)
	m.handleFailure(raftlog.ErrOutcomeUnknown)
	overloaded := seatmap.Answer{Code: seatmap.CodeOverloaded}
	if err := answerWith(m, overloaded); !m.handleFailure(err) || m.firstUndecided != 0 {
		t.Errorf("a single command for a full event: %v, %v, want another attempt", err, m.Errs)
	}
}

func TestAfterAnUnknownOutcomeASaleIsNotOnSaleOnlyIfThatIsFinal(t *testing.T) {
	for level, believed := range map[uint8]bool{feature.FreeKeys: false, feature.FinalRefusals: true} {
		m := holds(1)
		m.Commands[0].Request.Op = seatmap.OpSale
		m.part.machine.Raise(level)
		m.handleFailure(raftlog.ErrOutcomeUnknown)
		m.part.machine.Raise(feature.FinalRefusals) // perhaps only after the decision
		err := answerWith(m, seatmap.Answer{Code: seatmap.CodeNotOnSale})
		if err != nil || errors.Is(m.Errs[0], ErrOutcomeUnknown) == believed {
			t.Errorf("level %d: %v, %v", level, err, m.Errs)
		}
	}
}

func TestAfterAnUnknownOutcomeRefusalsAreRememberedAndOnlyCallersKeysReplay(t *testing.T) {
	m := holds(2)
	m.Commands[1].Request.CallerKey = true
	m.handleFailure(raftlog.ErrOutcomeUnknown)
	m.handleFailure(raftlog.ErrOutcomeUnknown)
	if !m.Commands[0].Request.CallerKey {
		t.Error("a refusal of the next attempt would not be remembered")
	}
	if err := answerWith(m, seatmap.Answer{Replayed: true}, seatmap.Answer{Replayed: true}); err != nil {
		t.Fatal(err)
	}
	if node, caller := m.Results[0].Answer.Replayed, m.Results[1].Answer.Replayed; node || !caller {
		t.Errorf("replayed with the node's key: %v, with the caller's key: %v", node, caller)
	}
}

func TestACommandThatWasNeverSentHasNoUnknownOutcome(t *testing.T) {
	m := holds(2)
	m.handleFailure(errors.New("unreadable"))
	m.handleFailure(raftlog.ErrOutcomeUnknown)
	m.fail(ErrNoLeader)
	if !errors.Is(m.Errs[0], ErrOutcomeUnknown) || !errors.Is(m.Errs[1], ErrNoLeader) {
		t.Errorf("got %v", m.Errs)
	}
}

func TestACallerThatLeavesTakesAnAnswerThatHasArrivedOrLeavesTheBatchAlone(t *testing.T) {
	over := make(chan struct{})
	close(over)
	for range 100 { // select picks at random
		m := holds(1)
		m.leave = over
		if err := answerWith(m, seatmap.Answer{}); err != nil || m.abandoned {
			t.Fatalf("with an answer: %v, left %v", err, m.abandoned)
		}
	}
	m := holds(1)
	m.leave = over
	m.handleFailure(m.await())
	if !m.abandoned || !m.mayHaveEffect(0) || m.Commands[0].Request.CallerKey {
		t.Errorf("without an answer: %+v, %+v", m.attempts, m.Commands[0].Request)
	}
	m.batch.Done(&m.batch) // the late answer must not block its group
}

func TestOnlyASingleDroppedWriteIsSentAgain(t *testing.T) {
	m := holds(1)
	m.Results[0].Dropped = true
	err := answerWith(m, seatmap.Answer{})
	if err == nil || !m.handleFailure(err) || m.firstUndecided != 0 {
		t.Fatalf("a single write gets no further attempt: %v", err)
	}

	m.Results[0].Dropped = false
	err = answerWith(m, seatmap.Answer{Replayed: true})
	m.reportDropped()
	if err != nil || m.Errs[0] != nil || m.Results[0].Answer.Replayed {
		t.Errorf("the second attempt: %v, %v, replayed: %t", err, m.Errs, m.Results[0].Answer.Replayed)
	}

	m = holds(2)
	m.Results[0].Dropped = true
	err = answerWith(m, seatmap.Answer{}, seatmap.Answer{})
	m.reportDropped()
	if err != nil || !errors.Is(m.Errs[0], ErrAnswerDropped) || m.Errs[1] != nil {
		t.Errorf("one of two writes: %v, %v", err, m.Errs)
	}
}

func TestResultsThatWaitForAnotherAttemptShareTheNodesRoom(t *testing.T) {
	// Each Many has a decided command, whose result takes over half of the room, and an undecided command.
	large := seatmap.Answer{Metadata: strings.Repeat("m", command.MaxResultsBytes/2+1)}
	first, second := holds(2), holds(2)
	node := first.node
	for _, m := range []*Many{first, second} {
		m.node, m.Done = node, func(*Many) {}
		m.Results[0].Answer, m.firstUndecided = large, 1
	}

	for range 2 {
		if first.exceedsResultBudget() {
			t.Fatal("one result fills the room, or is counted at each attempt")
		}
	}

	over, cancel := context.WithCancel(t.Context())
	cancel()
	second.run(over, raftlog.ErrNotLeader)
	second.finish()
	if second.Errs[0] != nil || !errors.Is(second.Errs[1], ErrOverloaded) {
		t.Errorf("the second Many ends with %v", second.Errs)
	}

	first.finish()
	if left := node.waitingResults.Load(); left != 0 {
		t.Errorf("%d bytes stay counted", left)
	}
}
