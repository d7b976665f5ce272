package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/parterre/parterre/internal/guard"
)

var supervising = guard.Process("a host cannot go on without its services")

// unit is a service or timer.
type unit struct {
	name     string
	settings atomic.Pointer[settings]
	status   atomic.Pointer[status]
	restarts atomic.Int64 // automatic restarts since the last start

	startOther func(name string) error // starts another unit

	job    sync.Mutex // held while it is started or stopped
	cancel func()     // ends the supervision
	ended  chan struct{}
}

type status struct {
	state         string
	pid, exitCode int
}

func (u *unit) isRunning() bool {
	return slices.Contains([]string{"active", "activating"}, u.status.Load().state)
}

// start returns when a service's process exists, or when a service of the type oneshot has ended.
func (u *unit) start() error {
	u.job.Lock()
	defer u.job.Unlock()
	s := *u.settings.Load()
	switch {
	case u.isRunning() || !s.pathsExist("ConditionPathExists"):
		return nil
	case !s.pathsExist("AssertPathExists"):
		return fmt.Errorf("assertion failed on job for %s", u.name)
	case strings.HasSuffix(u.name, ".timer"):
		u.status.Store(&status{state: "active"})
		return nil
	}
	u.restarts.Store(0)
	cmd, err := u.launch()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan struct{})
	u.cancel, u.ended = cancel, ended
	supervising.Go(func() {
		defer close(ended)
		u.status.Store(u.supervise(ctx, cmd))
		u.reportFailure()
	})
	if s.last("Type") != "oneshot" {
		return nil
	}
	<-ended
	if u.status.Load().state == "failed" {
		return fmt.Errorf("job for %s failed: see journalctl -u %[1]s", u.name)
	}
	return nil
}

// reportFailure starts the units of OnFailure, if this unit has entered the state "failed".
func (u *unit) reportFailure() {
	if u.status.Load().state != "failed" {
		return
	}
	for _, name := range u.settings.Load().words("OnFailure") {
		supervising.Go(func() { _ = u.startOther(name) }) // that unit has a state of its own
	}
}

func (u *unit) launch() (*exec.Cmd, error) {
	cmd, err := u.settings.Load().command("ExecStart")
	if err != nil {
		return nil, err
	}
	log, err := os.OpenFile(logs+u.name, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return nil, err
	}
	defer func() { _ = log.Close() }()
	cmd.Stdout, cmd.Stderr = log, log
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	u.status.Store(&status{state: "active", pid: cmd.Process.Pid})
	return cmd, nil
}

// supervise restarts a service after failures, and returns its last status.
func (u *unit) supervise(ctx context.Context, cmd *exec.Cmd) *status {
	for {
		_ = cmd.Wait()
		s, code := *u.settings.Load(), cmd.ProcessState.ExitCode()
		if code == 0 || ctx.Err() != nil {
			return &status{state: "inactive"}
		}
		failed := &status{state: "failed", exitCode: code}
		if s.last("Restart") == "" || s.last("Type") == "oneshot" ||
			slices.Contains(s.words("RestartPreventExitStatus"), strconv.Itoa(code)) {
			return failed
		}
		u.status.Store(&status{state: "activating", exitCode: code})
		select {
		case <-ctx.Done():
			return &status{state: "inactive"}
		case <-time.After(u.duration("RestartSec", time.Second/10)):
		}
		u.restarts.Add(1)
		var err error
		if cmd, err = u.launch(); err != nil {
			return failed
		}
		if ctx.Err() != nil { // stop has missed this process
			u.signal(syscall.SIGTERM)
		}
	}
}

func (u *unit) duration(name string, usual time.Duration) time.Duration {
	if given, err := time.ParseDuration(u.settings.Load().last(name)); err == nil {
		return given
	}
	return usual
}

func (u *unit) signal(signal syscall.Signal) {
	if pid := u.status.Load().pid; pid != 0 {
		_ = syscall.Kill(-pid, signal)
	}
}

func (u *unit) stop() {
	u.job.Lock()
	defer u.job.Unlock()
	if u.cancel == nil {
		u.status.Store(&status{state: "inactive"})
		return
	}
	u.cancel()
	u.signal(syscall.SIGTERM)
	select {
	case <-u.ended:
	case <-time.After(u.duration("TimeoutStopSec", 90*time.Second)):
		u.signal(syscall.SIGKILL)
		<-u.ended
	}
}

func (u *unit) reload() error {
	s, pid := *u.settings.Load(), u.status.Load().pid
	if pid == 0 || s.last("ExecReload") == "" {
		return fmt.Errorf("%s is not active, or cannot reload", u.name)
	}
	cmd, err := s.command("ExecReload")
	if err != nil {
		return err
	}
	cmd.Env = append(cmd.Env, fmt.Sprint("MAINPID=", pid))
	return cmd.Run()
}

// link returns the file that exists while the unit is enabled.
func (u *unit) link() string {
	return ownUnits + u.settings.Load().last("WantedBy") + ".wants/" + u.name
}

func (u *unit) properties() map[string]string {
	now := u.status.Load()
	properties := map[string]string{
		"Id": u.name, "User": u.settings.Load().last("User"), "UnitFileState": "disabled",
		"ActiveState": now.state, "MainPID": strconv.Itoa(now.pid), "ExecMainStatus": strconv.Itoa(now.exitCode),
		"NRestarts": fmt.Sprint(u.restarts.Load()),
	}
	if exists(u.link()) {
		properties["UnitFileState"] = "enabled"
	}
	return properties
}
