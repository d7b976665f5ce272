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
