package process

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"github.com/parterre/parterre/internal/testing/poll"
)

func TestCancellingAProgramEndsItsChildren(t *testing.T) {
	dir := t.TempDir()
	exists := func(name string) func() bool {
		return func() bool {
			_, err := os.Stat(filepath.Join(dir, name))
			return err == nil
		}
	}
	const script = `(trap ': >ended; exit' TERM; : >started; while [ -e started ]; do sleep 0.1; done) & wait`
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	result := make(chan error, 1)
	go func() {
		result <- Execute(ctx, Command{Name: "parent", Path: "sh", Args: []string{"-c", script}, Dir: dir})
	}()
	poll.For(t, "the child has started", exists("started"))
	cancel()
	poll.For(t, "the child has ended", exists("ended"))
	if <-result == nil {
		t.Error("a cancelled program succeeded")
	}
}
