//go:build hashicorpmetrics

package node

// raftMetrics is true if Raft's metrics reach our registry. Without the build tag Raft drops them silently, so serve
// warns.
const raftMetrics = true
