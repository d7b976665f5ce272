package node

import (
	"testing"

	"github.com/parterre/parterre/internal/diskfree"
)

func TestADiskIsNearlyFullOnlyIfLittleIsLeftInShareAndAmount(t *testing.T) {
	const gib = 1 << 30
	for name, c := range map[string]struct {
		room diskfree.Room
		want int
	}{
		"unknown":                 {diskfree.Room{}, 0},
		"small and mostly empty":  {diskfree.Room{Bytes: gib, FreeBytes: gib / 2, Inodes: 1_000, FreeInodes: 900}, 0},
		"large and 95 % full":     {diskfree.Room{Bytes: 4_000 * gib, FreeBytes: 200 * gib, Inodes: 2e8, FreeInodes: 1e7}, 0},
		"large and all but full":  {diskfree.Room{Bytes: 4_000 * gib, FreeBytes: 9 * gib}, 1},
		"15 % free":               {diskfree.Room{Bytes: 20 * gib, FreeBytes: 3 * gib}, 0},
		"less than 15 % free":     {diskfree.Room{Bytes: 20 * gib, FreeBytes: 3*gib - 1}, 1},
		"out of inodes":           {diskfree.Room{Bytes: gib, FreeBytes: gib, Inodes: 65_536}, 1},
		"out of bytes and inodes": {diskfree.Room{Bytes: gib, Inodes: 65_536}, 2},
	} {
		if got := spaceWarnings("/data", c.room); len(got) != c.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}
