package cluster

import (
	"fmt"

	"golang.org/x/sys/unix"
)

// creationTime returns a directory's birth time as "seconds.nanoseconds", or "" if the file system does not record it.
// A node uses it to notice that it was started from a copy of its data directory (see starts.go): renaming keeps that
// time, a copy gets a new time, and no tool can set it.
func creationTime(path string) string {
	var s unix.Statx_t
	if err := unix.Statx(unix.AT_FDCWD, path, 0 /* flags */, unix.STATX_BTIME, &s); err != nil {
		return ""
	}
	if s.Mask&unix.STATX_BTIME == 0 {
		return ""
	}
	return fmt.Sprintf("%d.%09d", s.Btime.Sec, s.Btime.Nsec)
}
