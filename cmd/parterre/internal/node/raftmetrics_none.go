//go:build !hashicorpmetrics

package node

// raftMetrics is false without the build tag hashicorpmetrics. Raft then drops its metrics silently, so serve warns.
const raftMetrics = false
