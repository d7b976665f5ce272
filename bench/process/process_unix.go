//go:build unix

package process

import (
	"os/exec"
	"syscall"
)

// runAs makes the command run as a user.
func runAs(cmd *exec.Cmd, a *Account) {
	cmd.SysProcAttr.Credential = &syscall.Credential{Uid: a.UID, Gid: a.GID}
}

// terminate sends SIGTERM to a command and its children. The command leads its own process group.
func terminate(cmd *exec.Cmd) error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGTERM) }
