package process

import (
	"context"
	"errors"
	"os"
	"syscall"
	"testing"
	"time"
)

func TestAServersTimeIncludesItsChildren(t *testing.T) {
	// The shell only waits, while its child computes until the shell is gone.
	const script = `(while kill -0 $$ 2>/dev/null; do :; done) & wait`
	p, err := Launch(Command{Name: "parent", Path: "sh", Args: []string{"-c", script}})
	if err != nil {
		t.Fatal(err)
	}
	err = Await(t.Context(), 5*time.Minute, func(context.Context) error {
		all, err := ServerTimes(PIDs(p)...)
		own, ownErr := ProcessorTime(p.PID())
		if err = errors.Join(err, ownErr); err == nil && all[0] < own+3*tick {
			err = errors.New("the child's time is missing")
		}
		return err
	}, p)
	if err := errors.Join(err, syscall.Kill(-p.PID(), syscall.SIGKILL)); err != nil {
		t.Error(err)
	}
	p.Kill()
	if _, err := ServerTimes(os.Getpid(), p.PID()); !errors.Is(err, ErrEnded) {
		t.Errorf("the time of an ended process: %v", err)
	}
}
