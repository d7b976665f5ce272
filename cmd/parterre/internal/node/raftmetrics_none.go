//go:build !hashicorpmetrics

package node

const raftMetrics = false
