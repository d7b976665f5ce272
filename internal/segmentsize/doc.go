// Package segmentsize holds the size of the log's files, where the tests of all packages can change it.
package segmentsize

const (
	// Default is below raft-wal's default, because the newest file is preallocated and is read completely when the log is
	// opened.
	Default = 16 << 20
	// Small is for tests that open many logs and write little. They would spend a tenth of their time on preallocation.
	Small = 512 << 10
)

// Bytes is the size of raft-wal's files. Only tests change it, and only while no log is open.
var Bytes = Default
