//go:build unix

package httpserver

import "syscall"

// fileLimit returns how many files this process may open.
func fileLimit() (uint64, error) {
	var files syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &files); err != nil {
		return 0, err
	}
	return uint64(files.Cur), nil // FreeBSD's is signed
}
