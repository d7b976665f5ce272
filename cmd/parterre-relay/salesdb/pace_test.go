package salesdb

import (
	"testing"
	"time"
)

func TestOnlyARushOfPagesIsSlowedDown(t *testing.T) {
	p, now := &pace{gap: time.Second}, time.Unix(1000, 0)
	for range 2 {
		for page := range freePages + 3 {
			want := time.Duration(0)
			if page >= freePages {
				want = p.gap
			}
			if pause := p.pause(now); pause != want {
				t.Errorf("the pause after page %d is %s, want %s", page, pause, want)
			}
			now = now.Add(want)
		}
		now = now.Add(time.Minute)
	}
	if pause := new(pace).pause(now); pause != 0 {
		t.Errorf("a copier without a gap pauses for %s", pause)
	}
}
