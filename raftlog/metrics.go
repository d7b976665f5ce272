package raftlog

import (
	"strconv"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
)

// This file has the Prometheus metrics of one Raft group.

// commandLabels is the number of values of the label "command". A command about one event is labelled with its
// operation, such as hold, and has that operation's number. Any other command is labelled with its kind, and has the
// number seatmap.Ops plus the kind's.
const commandLabels = seatmap.Ops + command.Kinds

// metrics holds a group's series, each with the label "partition". Commands are counted only on the leader, where
// results exist, and in plain arrays, so that a command needs no label lookup. Values of Raft and of the state machine
// are read at scrape time.
type metrics struct {
	batchCommands  prometheus.Histogram
	entryBytes     prometheus.Histogram
	proposeSeconds prometheus.Histogram
	applySeconds   prometheus.Histogram
	byKind         [kindCheckpoint + 1]prometheus.Counter // counts proposed entries, by their kind
	overloaded     prometheus.Counter
	mismatches     prometheus.Counter
	restores       prometheus.Counter
	restoreSeconds prometheus.Gauge
	snapshots      prometheus.Counter
	snapshotBytes  prometheus.Gauge
	snapshotTime   prometheus.Gauge
	reopens        prometheus.Counter

	results [commandLabels][seatmap.Codes]atomic.Uint64 // counts commands, by label and answer code

	registerer prometheus.Registerer
}

func newMetrics(registerer prometheus.Registerer, partition uint32) *metrics {
	labels := prometheus.Labels{"partition": strconv.FormatUint(uint64(partition), 10)}
	registerer = prometheus.WrapRegistererWithPrefix("parterre_raftlog_", prometheus.WrapRegistererWith(labels, registerer))
	factory := promauto.With(registerer)

	histogram := func(name, help string, buckets []float64) prometheus.Histogram {
		return factory.NewHistogram(prometheus.HistogramOpts{Name: name, Help: help, Buckets: buckets})
	}
	counter := func(name, help string) prometheus.Counter {
		return factory.NewCounter(prometheus.CounterOpts{Name: name, Help: help})
	}
	gauge := func(name, help string) prometheus.Gauge {
		return factory.NewGauge(prometheus.GaugeOpts{Name: name, Help: help})
	}

	entries := factory.NewCounterVec(prometheus.CounterOpts{
		Name: "entries_total", Help: "Log entries that this node proposed, by kind: commands or checkpoint.",
	}, []string{"kind"})
	m := &metrics{
		registerer: registerer,
		batchCommands: histogram("batch_commands", "How many commands are in each log entry that this node proposes.",
			prometheus.ExponentialBuckets(1, 2, 11)),
		entryBytes: histogram("entry_bytes", "Size of each log entry that this node proposes.",
			prometheus.ExponentialBuckets(64, 4, 11)),
		proposeSeconds: histogram("propose_seconds",
			"Time from proposing a log entry until its results are known. "+
				"This includes replication, fsync and applying the entry.",
			prometheus.ExponentialBuckets(0.000_1, 2, 16)),
		applySeconds: histogram("apply_seconds", "Time to apply one batch of committed log entries.",
			prometheus.ExponentialBuckets(0.000_01, 2, 18)),
		overloaded: counter("overloaded_total",
			"Batches of commands that were refused because the queue for the log was full."),
		mismatches: counter("checkpoint_mismatches_total",
			"Checkpoints at which the hash of this node's state differed from the leader's hash."),
		restores: counter("restores_total",
			"Snapshots that this node loaded to restore its copy of the partition."),
		restoreSeconds: gauge("restore_seconds", "How long this node took to load the last snapshot."),
		snapshots:      counter("snapshots_total", "Snapshots written."),
		snapshotBytes:  gauge("snapshot_bytes", "Size of the last snapshot written."),
		snapshotTime:   gauge("snapshot_seconds", "How long this node took to write the last snapshot."),
		reopens: counter("reopens_total",
			"Times that this node restarted Raft for the partition. "+
				"Either a leadership transfer was stuck, or the log contradicted the leader's snapshot. "+
				"In the second case, Raft would install the snapshot again and again (hashicorp/raft issue 697)."),
	}

	m.byKind[kindCommands] = entries.WithLabelValues("commands")
	m.byKind[kindCheckpoint] = entries.WithLabelValues("checkpoint")
	return m
}

// proposed counts an entry that this node has handed to Raft.
func (m *metrics) proposed(d *draft) {
	m.byKind[d.kind].Inc()
	m.entryBytes.Observe(float64(len(d.data)))
	if d.kind == kindCommands {
		m.batchCommands.Observe(float64(d.count))
	}
}

// decided counts a command by its kind and its result.
func (m *metrics) decided(c *command.Command, r *command.Result) {
	label := int(c.Request.Op)
	if c.Kind != command.KindEvent {
		label = seatmap.Ops + int(c.Kind)
	}
	if label < commandLabels && int(r.Answer.Code) < seatmap.Codes {
		m.results[label][r.Answer.Code].Add(1)
	}
}

func (m *metrics) snapshotTaken(bytes int64, took time.Duration) {
	m.snapshots.Inc()
	m.snapshotBytes.Set(float64(bytes))
	m.snapshotTime.Set(took.Seconds())
}

func (m *metrics) restored(took time.Duration) {
	m.restores.Inc()
	m.restoreSeconds.Set(took.Seconds())
}

var (
	commandsDesc = prometheus.NewDesc("commands_total",
		"Commands that were decided while this node was the leader, by command and result.",
		[]string{"command", "result"}, nil)
	leaderDesc  = desc("leader_state", "1 while this node is the partition's leader and accepts commands.")
	termDesc    = desc("term_number", "The current Raft term (election number) on this node.")
	queueDesc   = desc("queue_commands", "Commands that wait in the queue for the next log entry.")
	appliedDesc = desc("applied_index",
		"Index of the newest log entry that this node has applied to its copy of the partition.")
	commitDesc = desc("committed_index", "Index of the newest committed log entry, as far as this node knows.")
	checkDesc  = desc("checkpoint_index",
		"Log index of this node's last checkpoint. "+
			"At a checkpoint, a node compares the hash of its state with the leader's hash.")
	haltedDesc = desc("halted_state", "1 if the partition has halted on this node.")
	aheadDesc  = desc("log_time_ahead_seconds",
		"How far the cluster's time in the log is ahead of this node's clock. "+
			"No hold expires until the clock catches up.")
)

func desc(name, help string) *prometheus.Desc {
	return prometheus.NewDesc(name, help, nil, nil)
}

// collector reads values from the group at scrape time.
type collector struct {
	group *Group
}

// Describe implements prometheus.Collector.
func (c *collector) Describe(out chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{
		commandsDesc, leaderDesc, termDesc, queueDesc, appliedDesc, commitDesc, checkDesc, haltedDesc, aheadDesc,
	} {
		out <- d
	}
}

// Collect implements prometheus.Collector.
func (c *collector) Collect(out chan<- prometheus.Metric) {
	s := c.group.Status()
	config := &c.group.config
	ahead := max(0, config.Machine.NowMillis()-config.ClockMillis())

	for _, g := range []struct {
		desc  *prometheus.Desc
		value float64
	}{
		{leaderDesc, asFloat(s.Leadership.Ready)},
		{termDesc, float64(s.Leadership.Term)},
		{queueDesc, float64(s.QueueCommands)},
		{appliedDesc, float64(s.Applied)},
		{commitDesc, float64(s.Committed)},
		{checkDesc, float64(s.HashIndex)},
		{haltedDesc, asFloat(s.Halted != "")},
		{aheadDesc, float64(ahead) / 1000},
	} {
		out <- prometheus.MustNewConstMetric(g.desc, prometheus.GaugeValue, g.value)
	}

	c.collectCommands(out)
}

// collectCommands omits zero counts, since most pairs of command and result are impossible.
func (c *collector) collectCommands(out chan<- prometheus.Metric) {
	for label := range c.group.metrics.results {
		name := seatmap.Op(label).String()
		if label >= seatmap.Ops {
			name = command.Kind(label - seatmap.Ops).String()
		}

		for code := range c.group.metrics.results[label] {
			if n := c.group.metrics.results[label][code].Load(); n > 0 {
				out <- prometheus.MustNewConstMetric(commandsDesc, prometheus.CounterValue, float64(n),
					name, seatmap.Code(code).String())
			}
		}
	}
}

func asFloat(on bool) float64 {
	if on {
		return 1
	}
	return 0
}
