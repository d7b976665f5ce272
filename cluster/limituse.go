package cluster

import (
	"strconv"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/parterre/parterre/actors"
	"github.com/parterre/parterre/actors/feature"
)

// This file exports, as a Prometheus metric, how much of each capacity limit is used: the number of events or of API
// keys, for example. Unlike a full queue, such a limit does not clear by itself, so operators need an alert before it
// is reached.

const (
	// nearLimit is the share of a limit at which the alert ParterreLimitNear fires.
	nearLimit = 0.8
	// nearLimitPause is the time after which the log may name the same event and limit again.
	nearLimitPause = time.Hour
)

var limitUsed = prometheus.NewDesc("parterre_cluster_limit_used_ratio",
	"How much of a capacity limit is used (1 = all). Unlike a full queue, such a limit does not clear by itself. "+
		"For a limit per event, the value is for the partition's fullest event.",
	[]string{"limit", "partition"}, nil)

// limitsCollector reports the used share of each limit. For the limits of single events it reports only the fullest
// event of a partition. There are too many events for a label, so the log names those that are near a limit.
type limitsCollector struct {
	node *Node

	mu      sync.Mutex
	logged  map[eventLimit]bool // what the log has named since resetAt
	resetAt time.Time
}

type eventLimit struct{ event, limit string }

// Describe implements prometheus.Collector.
func (*limitsCollector) Describe(to chan<- *prometheus.Desc) { to <- limitUsed }

// Collect implements prometheus.Collector.
func (c *limitsCollector) Collect(to chan<- prometheus.Metric) {
	if !c.node.opened.Load() { // the node is starting, and its partitions must not be read yet
		return
	}

	for _, part := range c.node.parts {
		uses := part.machine.Limits()
		if part.id == 0 {
			uses = append(uses, c.node.registerLimits()...)
		}
		for _, fullest := range part.machine.FullestEvents() {
			uses = append(uses, fullest.LimitUse)
			if usedShare(fullest.LimitUse) >= nearLimit {
				c.logNear(fullest)
			}
		}

		partition := strconv.FormatUint(uint64(part.id), 10)
		for _, use := range uses {
			to <- prometheus.MustNewConstMetric(limitUsed, prometheus.GaugeValue, usedShare(use), use.Name, partition)
		}
	}
}

func usedShare(use actors.LimitUse) float64 { return float64(use.Used) / float64(use.Max) }

func (c *limitsCollector) logNear(e actors.FullestEvent) {
	c.mu.Lock()
	defer c.mu.Unlock()

	// Starting again with an empty map also bounds its size.
	if time.Since(c.resetAt) >= nearLimitPause {
		c.logged = map[eventLimit]bool{}
		c.resetAt = time.Now()
	}

	if key := (eventLimit{e.Event, e.Name}); !c.logged[key] {
		c.logged[key] = true
		c.node.log.Warn("an event is near a limit", "event", e.Event, "limit", e.Name, "used", e.Used, "max", e.Max)
	}
}

// registerLimits returns the use of the limits of members and API keys, which partition 0 stores.
func (n *Node) registerLimits() []actors.LimitUse {
	members := n.members()
	// From feature.LastingLimits on, expired keys are dropped to make room for new ones, so they do not count. Before
	// that level all keys count: now stays zero, at which time no key has expired.
	var now time.Time
	if members.inForce() >= feature.LastingLimits {
		now = time.UnixMilli(n.clock.Millis())
	}
	keys, keyBytes := n.Access().State().Needed(now)
	maxKeys, maxKeyBytes := n.Access().State().At(members.inForce()).Limits()
	names, maxNames := members.nameUse()

	return []actors.LimitUse{
		{Name: "api_keys", Used: int64(keys), Max: int64(maxKeys)},
		{Name: "api_key_bytes", Used: int64(keyBytes), Max: int64(maxKeyBytes)},
		// MaxMembers bounds only the voters. maxMembers bounds voters, learners and gateways together.
		{Name: "voters", Used: int64(len(members.voters())), Max: MaxMembers},
		{Name: "members", Used: int64(len(members.Members)), Max: maxMembers},
		// The names of removed members count, too.
		{Name: "member_names", Used: int64(names), Max: int64(maxNames)},
	}
}
