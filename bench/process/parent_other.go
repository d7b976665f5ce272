//go:build !linux && !windows

package process

import "syscall"

// diesWithParent keeps a terminal's Ctrl-C from reaching the processes before their parent stops them.
func diesWithParent(syscall.Signal) *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }
