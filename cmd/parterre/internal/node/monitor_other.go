//go:build !linux

package node

func CalmMonitor() {}

func useLargePages(int) {}
