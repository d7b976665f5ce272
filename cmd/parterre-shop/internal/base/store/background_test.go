package store

import (
	"database/sql"
	"testing"
	"testing/synctest"
	"time"
)

func TestTheBackgroundRestsOnlyWhileOthersWrite(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &Store{commits: make(chan commit)}
		defer close(s.commits)
		go func() {
			for c := range s.commits {
				c.done <- c.do(nil)
			}
		}()
		const work = 10 * time.Millisecond
		portion := func() time.Duration {
			began := time.Now()
			if err := s.Background(t.Context(), func(*sql.Tx) error { time.Sleep(work); return nil }); err != nil {
				t.Fatal(err)
			}
			return time.Since(began)
		}
		portion()
		quiet := portion()
		_ = s.Tx(func(*sql.Tx) error { return nil })
		busy := portion()
		time.Sleep(busyFor)
		if after := portion(); quiet != work || busy != (1+restFactor)*work || after != work {
			t.Errorf("a portion takes %s, then beside a buyer %s, and afterwards %s", quiet, busy, after)
		}
	})
}
