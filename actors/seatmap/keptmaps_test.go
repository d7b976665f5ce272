package seatmap

import (
	"bytes"
	"io"
	"strings"
	"testing"
)

// keptMaps counts the maps from before the event's moves.
func (m *Map) keptMaps() (n int) {
	for v := m.moved; v != nil; v = v.before.moved {
		n++
	}
	return n
}

func TestAnEventKeepsAtMostEightMaps(t *testing.T) {
	v := newMoving(t)
	v.sell(Selection{Seats: []string{"A-1"}})
	v.pause()
	again := MoveRequest{To: v.m.plan}
	v.ok(moveTo(again))
	next := v.now + KeyLifeMillis
	for range 7 {
		v.ok(moveTo(again))
	}
	refused, ans := v.ask(moveTo(again))
	if ans.Code != CodeInUse || !strings.HasSuffix(ans.Reason, "possible at 2027-01-16T08:00:03Z.") {
		t.Fatalf("the ninth move: %v %s", ans.Code, ans.Reason)
	}
	if _, ans := v.ask(moveTo(MoveRequest{To: v.m.plan, DryRun: true})); ans.Code != CodeInUse {
		t.Errorf("its dry run: %v", ans.Code)
	}
	v.check()
	v.m.Do(next-1, &refused, &ans)
	if ans.Code != CodeInUse {
		t.Errorf("before the named time: %v", ans.Code)
	}
	v.m.Do(next, &refused, &ans)
	if ans.Code != CodeOK || v.m.keptMaps() != 8 {
		t.Errorf("at the named time, with the same key: %v with %d maps", ans.Code, v.m.keptMaps())
	}
	v.check()
}

func TestEachMapIsDroppedADayAfterItsMove(t *testing.T) {
	v := newMoving(t)
	v.sell(Selection{Seats: []string{"A-1"}})
	v.pause()
	var moves []Request
	for i := range 12 { // three a day
		frozen, before := v.m.Freeze(), new(bytes.Buffer)
		v.now += KeyLifeMillis / 3
		move, ans := v.ask(moveTo(MoveRequest{To: v.m.plan}))
		moves = append(moves, move)
		if ans.Code != CodeOK || v.m.keptMaps() != min(i+1, 3) {
			t.Fatalf("move %d: %v with %d maps", i, ans.Code, v.m.keptMaps())
		}
		v.m.Do(v.now, &moves[max(i-2, 0)], &ans)
		if !ans.Replayed || ans.Moved == nil {
			t.Fatalf("after move %d, the oldest key of the day gets %+v", i, ans)
		}
		v.check()
		if err := frozen.Encode(before); err != nil {
			t.Fatal(err)
		}
		if _, err := Restore(v.m.plan, before); err != nil {
			t.Fatalf("move %d has changed a frozen map: %v", i, err)
		}
	}
}

func TestBelowItsLevelAnyNumberOfMovesIsAccepted(t *testing.T) {
	v := newMoving(t)
	v.m.At(5)
	v.pause()
	for range 10 {
		v.now += KeyLifeMillis / 3
		v.ok(moveTo(MoveRequest{To: v.m.plan}))
	}
	v.check()
	if v.m.keptMaps() != 10 {
		t.Errorf("%d maps are kept", v.m.keptMaps())
	}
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
