//go:build unix

package httpserver

import "syscall"

// fileLimit returns how many files this process may open.
func fileLimit() (uint64, error) {
	var files syscall.Rlimit
	err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &files)
	return uint64(files.Cur), err // FreeBSD's is signed
}
