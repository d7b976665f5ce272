//go:build unix

package osuser

import (
	"cmp"
	"errors"
	"io/fs"
	"os/exec"
	"syscall"
)

// Of returns the owner of a file.
func Of(file fs.FileInfo) User {
	stat := file.Sys().(*syscall.Stat_t)
	return User{int(stat.Uid), int(stat.Gid)}
}

// Become makes this process of root one of the user, for good.
func (u User) Become() error {
	return cmp.Or(syscall.Setgroups(u.groups()), syscall.Setgid(u.Group), syscall.Setuid(u.ID))
}

// Do calls work while this whole process of root has the user's rights.
func (u User) Do(work func() error) error {
	err := cmp.Or(syscall.Setgroups(u.groups()), syscall.Setegid(u.Group), syscall.Seteuid(u.ID))
	if err == nil {
		err = work()
	}
	return errors.Join(err, syscall.Seteuid(0), syscall.Setegid(0))
}

// Assign makes a command that root starts run as the user, and without root's terminal.
func (u User) Assign(command *exec.Cmd) {
	rights := &syscall.Credential{Uid: uint32(u.ID), Gid: uint32(u.Group)}
	for _, group := range u.groups() {
		rights.Groups = append(rights.Groups, uint32(group))
	}
	command.SysProcAttr = &syscall.SysProcAttr{Credential: rights, Setsid: true}
}
