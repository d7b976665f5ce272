package setup

import (
	"context"
	"errors"
	"strings"
	"syscall"
	"testing"
)

func TestARestoreThatCannotStoreItsProgressAsksForARepeat(t *testing.T) {
	for _, failsAfterUnpacking := range []bool{false, true} {
		r := &restoreRun{}
		save := func() error {
			if r.progress.IsUnpacked == failsAfterUnpacking {
				return syscall.ENOSPC
			}
			return nil
		}

		err := r.unpackWithProgress(t.Context(), func(context.Context) error { return nil }, save)
		if !errors.Is(err, syscall.ENOSPC) || !strings.Contains(err.Error(), "run the same command again") {
			t.Errorf("after unpacking = %t: %v", failsAfterUnpacking, err)
		}
	}
}
