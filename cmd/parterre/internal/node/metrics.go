package node

import (
	"fmt"
	"math"
	"time"

	gometrics "github.com/hashicorp/go-metrics"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/internal/diskfree"
)

// raftMetricExpiration is how long a Raft series is kept after its last sample.
const raftMetricExpiration = 10 * time.Minute

// newRegistry creates a node's metrics registry, with metrics of Go, the process, Parterre and Raft. Raft reports only
// through go-metrics' global sink, and only with the build tag hashicorpmetrics.
func newRegistry(dataDir string) (*prometheus.Registry, error) {
	registry := prometheus.NewRegistry()
	registry.MustRegister(
		collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}),
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name:        "parterre_build_info",
			Help:        "Always 1. The label shows the program's version.",
			ConstLabels: prometheus.Labels{"version": cli.Version()},
		}, func() float64 { return 1 }),
	)
	registerDisk(registry, dataDir)

	sink, err := newRaftSink(registry)
	if err != nil {
		return nil, fmt.Errorf("metrics: raft's sink: %w", err)
	}
	config := gometrics.DefaultConfig("")
	config.EnableHostname = false
	config.EnableRuntimeMetrics = false
	if _, err := gometrics.NewGlobal(config, sink); err != nil {
		return nil, fmt.Errorf("metrics: raft's sink: %w", err)
	}
	return registry, nil
}

// registerDisk adds gauges for the size and free space of the data directory's file system. Operators need them because
// a node stops when it cannot write.
func registerDisk(registry *prometheus.Registry, dataDir string) {
	gauge := func(name, help string, figure func(diskfree.Room) uint64) {
		registry.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help}, func() float64 {
			room := diskfree.Of(dataDir)
			if room == (diskfree.Room{}) {
				return math.NaN() // the directory is not there yet
			}
			return float64(figure(room))
		}))
	}

	gauge("parterre_disk_free_bytes", "Free space on the data directory's file system.",
		func(r diskfree.Room) uint64 { return r.FreeBytes })
	gauge("parterre_disk_size_bytes", "Size of the file system that the data directory is on.",
		func(r diskfree.Room) uint64 { return r.Bytes })
	gauge("parterre_disk_free_inodes", "Free inodes on the data directory's file system.",
		func(r diskfree.Room) uint64 { return r.FreeInodes })
	gauge("parterre_disk_size_inodes",
		"Total inodes of the data directory's file system. 0 means that their number is not limited.",
		func(r diskfree.Room) uint64 { return r.Inodes })
}
