package main

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/parterre/parterre/bench/nodes"
	"github.com/parterre/parterre/bench/report"
)

// batchSeries is the histogram of how many commands share one entry of the log.
const batchSeries = "parterre_raftlog_batch_commands"

// batches returns the histogram of commands per entry, over all partitions and nodes since their start. A killed node
// has lost its earlier counts.
func batches(ctx context.Context, cluster *nodes.Cluster) (*report.Buckets, error) {
	upTo := map[float64]int64{} // cumulated, as Prometheus has them
	all := &report.Buckets{Name: "commands per entry"}
	for _, n := range cluster.Nodes {
		if err := scrapeBatches(ctx, n, all, upTo); err != nil {
			return nil, fmt.Errorf("metrics of %s: %w", n.Name, err)
		}
	}
	before, last := int64(0), 0.0
	for _, bound := range slices.Sorted(maps.Keys(upTo)) {
		all.Buckets = append(all.Buckets, report.Bucket{UpTo: bound, Count: upTo[bound] - before})
		before, last = upTo[bound], bound
	}
	if over := all.Count - before; over > 0 {
		all.Buckets = append(all.Buckets, report.Bucket{UpTo: last, Over: true, Count: over})
	}
	return all, nil
}

// scrapeBatches adds one node's histogram.
func scrapeBatches(ctx context.Context, n *nodes.Node, all *report.Buckets, upTo map[float64]int64) error {
	metrics, err := n.Metrics(ctx)
	if err != nil {
		return err
	}

	for series, value := range metrics {
		name, ours := strings.CutPrefix(series, batchSeries+"_")
		switch {
		case !ours:
		case strings.HasPrefix(name, "sum"):
			all.Sum += value
		case strings.HasPrefix(name, "count"):
			all.Count += int64(value)
		case strings.HasPrefix(name, "bucket"):
			_, bound, _ := strings.Cut(name, `le="`)
			bound, _, _ = strings.Cut(bound, `"`)
			if limit, err := strconv.ParseFloat(bound, 64); err == nil && bound != "+Inf" {
				upTo[limit] += int64(value)
			}
		}
	}
	return nil
}

// value returns the value of a node's series without labels.
func value(ctx context.Context, n *nodes.Node, name string) (float64, error) {
	series, err := n.Metrics(ctx)
	if err != nil {
		return 0, err
	}

	value, found := series[name]
	if !found {
		return 0, fmt.Errorf("%s has no %s", n.Name, name)
	}
	return value, nil
}
