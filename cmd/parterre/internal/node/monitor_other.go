//go:build !linux

package node

// CalmMonitor does nothing, since only Linux has timer slack.
func CalmMonitor() {}

func useLargePages(int) {}
