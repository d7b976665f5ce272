//go:build hashicorpmetrics

package node

// raftMetrics is true if the Raft library's metrics reach this node's registry. That needs the build tag
// hashicorpmetrics. In a build without it the library drops them silently, so `parterre serve` logs a warning.
const raftMetrics = true
