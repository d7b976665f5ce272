//go:build !linux

package node

// CalmMonitor does nothing here. On Linux it makes the Go runtime's monitor thread wake less often, by a setting (timer
// slack) that only Linux has.
func CalmMonitor() {}

// useLargePages does nothing here. On Linux it asks the kernel for huge pages for the heap.
func useLargePages(int) {}
