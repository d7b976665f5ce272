package process

import (
	"errors"
	"os/exec"
	"syscall"
)

// diesWithParent keeps a console's Ctrl-C from reaching the processes before their parent stops them.
func diesWithParent(syscall.Signal) *syscall.SysProcAttr {
	return &syscall.SysProcAttr{CreationFlags: syscall.CREATE_NEW_PROCESS_GROUP}
}

// runAs makes the command fail to start, since Windows has no numbers of users.
func runAs(cmd *exec.Cmd, _ *Account) {
	cmd.Err = errors.New("running a program as another user needs Linux or macOS")
}

// terminate kills a command. Its children go on, since Windows has no SIGTERM for a group.
func terminate(cmd *exec.Cmd) error { return cmd.Process.Kill() }
