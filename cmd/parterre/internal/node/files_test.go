package node

import (
	"strings"
	"testing"

	"github.com/parterre/parterre/internal/httpserver"
)

func TestAllPortsTogetherLeaveFilesForDiskAndPeers(t *testing.T) {
	for _, limit := range []int{192, 256, 1_024, 1 << 20} {
		f := divideFiles(httpserver.NewBudget(limit))
		left := limit - f.connections(1<<30) - f.admin - f.owner - f.peer
		if left < f.peer+processFiles+2*partitionFiles || min(f.admin, f.owner) < 4 || f.http < limit/3 {
			t.Errorf("%d files: %+v leave %d", limit, f, left)
		}
	}
	few := divideFiles(httpserver.NewBudget(256))
	if err := few.check(3, 3); err != nil {
		t.Error(err)
	}
	if err := few.check(16, 1); err == nil || !strings.Contains(err.Error(), "at least 832") {
		t.Errorf("16 partitions: %v", err)
	}
	if err := few.check(3, 9); err == nil || !strings.Contains(err.Error(), "at least 528") {
		t.Errorf("9 members: %v", err)
	}
}
