//go:build unix

package install

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

func ownerOf(file fs.FileInfo) User {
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

// Lock keeps other setups out until unlock is called or the process ends. It creates no file.
func Lock() (unlock func(), err error) {
	dir, err := os.Open(filepath.Dir(ShopSettings))
	if err != nil {
		return nil, err
	}
	if err := syscall.Flock(int(dir.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		return nil, errors.Join(fmt.Errorf("another setup is running (%w): wait until it ends", err), dir.Close())
	}
	return func() { _ = dir.Close() }, nil
}
