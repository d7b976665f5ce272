//go:build linux || darwin || freebsd

package diskfree

import "syscall"

func measure(file string) Room {
	var disk syscall.Statfs_t
	if syscall.Statfs(file, &disk) != nil {
		return Room{}
	}

	// The fields' types differ between the systems, and FreeBSD counts below zero.
	block := uint64(disk.Bsize)
	return Room{
		Bytes: disk.Blocks * block, FreeBytes: uint64(max(disk.Bavail, 0)) * block,
		Inodes: disk.Files, FreeInodes: uint64(max(disk.Ffree, 0)),
	}
}
