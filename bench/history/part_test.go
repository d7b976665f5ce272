package history

import (
	"bytes"
	"errors"
	"strings"
	"testing"
	"time"
)

// savedPart returns a part of three as it is read from its file. Its clock is ahead of the nodes' by the given time.
// It has a hold that the nodes granted at each of the seconds, within a request of 4 ms.
func savedPart(t *testing.T, number int, ahead time.Duration, seconds ...int64) *Run {
	t.Helper()
	const ttl, began = 60, 1_800_000_000
	run := New()
	run.start, run.Part = time.Unix(began, 0).Add(ahead), &Part{Number: number, Of: 3, Run: "one"}
	run.Allow(run.AddEvent("opening", run.AddChart(&Chart{Seats: []string{"A-1"}})), 0, ttl)
	log, op := run.NewLog(), Op{}
	for _, second := range seconds {
		op.Begin(KindHold, 0, second*1e9-2e6)
		op.Deadline = (began + second + ttl) * 1000
		op.Answered(201, CodeNone, second*1e9+2e6)
		log.Add(&op)
	}
	var file bytes.Buffer
	if err := run.Write(&file); err != nil {
		t.Fatal(err)
	}
	read, err := Read(&file)
	if err != nil {
		t.Fatal(err)
	}
	return read
}

func TestJoinedPartsAreInTheNodesTime(t *testing.T) {
	const slack = 10 * time.Millisecond
	whole, clocks, err := Join([]*Run{
		savedPart(t, 2, -time.Hour, 2, 4), savedPart(t, 3, 0), savedPart(t, 1, 7*time.Second, 1, 3),
	}, slack)
	if err != nil || whole.Len() != 4 || whole.Part != nil {
		t.Fatal(whole, err)
	}
	for i, behind := range []time.Duration{-7 * time.Second, time.Hour, 0} {
		if c := clocks[i]; (c.Behind-behind).Abs() > time.Millisecond || c.Measured != (i < 2) {
			t.Errorf("part %d: %+v", i+1, c)
		}
	}
	err = whole.Each(func(o *Op) bool {
		granted := whole.Deadline(o) - int64(time.Minute)
		for _, margin := range []int64{granted - o.Called, o.Returned - granted} {
			if o.Called < 0 || margin < int64(slack) || margin > int64(2*slack) {
				t.Errorf("granted at %d, by a request from %d to %d", granted, o.Called, o.Returned)
			}
		}
		return true
	})
	if err != nil {
		t.Error(err)
	}
}

func TestTheMarginCoversAClockThatDriftsWithinTheSlackOnly(t *testing.T) {
	part, op := savedPart(t, 1, 0, 1), Op{}
	op.Begin(KindHold, 0, 9e9)
	op.Deadline = part.start.UnixMilli() + 70_000 // by now the clock is a second behind
	op.Answered(201, CodeNone, 9e9)
	part.NewLog().Add(&op)
	if c, err := part.clock(10 * time.Millisecond); !errors.Is(err, ErrClock) {
		t.Errorf("a deadline that may be wrong widens all operations: %+v, %v", c, err)
	}
	c, err := part.clock(500 * time.Millisecond)
	if err != nil || c.Behind-c.Margin > 0 || c.Behind+c.Margin < time.Second {
		t.Errorf("%+v, %v", c, err)
	}
}

func TestJoinWantsEachPartOfOneRunOnce(t *testing.T) {
	one, two, three, other := savedPart(t, 1, 0), savedPart(t, 2, 0), savedPart(t, 3, 0), savedPart(t, 3, 0)
	other.Part.Run = "another"
	for says, parts := range map[string][]*Run{
		"missing: 1, 3":      {two},
		"2/3 is given twice": {one, two, two, three},
		"different runs":     {one, two, other},
		"only histories of":  {one, two, three, New()},
	} {
		if _, _, err := Join(parts, 0); !errors.Is(err, ErrParts) || !strings.Contains(err.Error(), says) {
			t.Errorf("%s: %v", says, err)
		}
	}
}
