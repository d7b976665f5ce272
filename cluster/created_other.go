//go:build !linux

package cluster

// creationTime returns "" (unknown): only on Linux does a node read when its data directory was created, to notice that
// it was started from a copy. Elsewhere, only the other members can notice that (see starts.go).
func creationTime(string) string { return "" }
