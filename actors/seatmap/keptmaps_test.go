package seatmap

import (
	"io"
	"strings"
	"testing"
)

func TestAnEventKeepsAtMostEightMaps(t *testing.T) {
	v := newMoving(t)
	v.sell(Selection{Seats: []string{"A-1"}})
	v.pause()
	again := MoveRequest{To: v.m.plan}
	for range 8 {
		v.ok(moveTo(again))
	}
	next := v.now + KeyLifeMillis
	refused, ans := v.ask(moveTo(again))
	if ans.Code != CodeInUse || !strings.HasSuffix(ans.Reason, "possible at 2027-01-16T08:00:10Z.") {
		t.Fatalf("the ninth move: %v %s", ans.Code, ans.Reason)
	}
	if _, ans := v.ask(moveTo(MoveRequest{To: v.m.plan, DryRun: true})); ans.Code != CodeInUse {
		t.Errorf("its dry run: %v", ans.Code)
	}
	v.check()
	if v.m.Do(next-1, &refused, &ans); ans.Code != CodeInUse {
		t.Errorf("before the named time: %v", ans.Code)
	}
	if v.m.Do(next, &refused, &ans); ans.Code != CodeOK || v.m.moved.before.moved != nil {
		t.Errorf("at the named time, with the same key: %v", ans.Code)
	}
}

func TestBelowItsLevelAnyNumberOfMovesIsAccepted(t *testing.T) {
	v := newMoving(t)
	v.m.At(5)
	v.pause()
	for range 10 {
		v.ok(moveTo(MoveRequest{To: v.m.plan}))
	}
	v.check()
}

func TestASnapshotThatCannotBeReadIsNotWritten(t *testing.T) {
	v := newMoving(t)
	v.pause()
	v.m.config.Name = strings.Repeat("x", MaxNameBytes+1)
	if err := v.m.Freeze().Encode(io.Discard); err == nil {
		t.Error("a text past its limit is written")
	}
	tooLong := v.m.config
	v.m.config = new(*tooLong)
	v.m.config.Name = ""
	v.ok(moveTo(MoveRequest{To: v.m.plan}))
	v.m.moved.before.config = tooLong
	if err := v.m.Freeze().Encode(io.Discard); err == nil {
		t.Error("an earlier map that cannot be read is written")
	}
}
