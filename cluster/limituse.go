package cluster

import (
	"strconv"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/parterre/parterre/actors"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/cluster/access"
)

const (
	// nearLimit is the share of a limit at which the alert ParterreLimitNear fires.
	nearLimit = 0.8
	// nearLimitPause is the time after which the log may name the same event and limit again.
	nearLimitPause = time.Hour
)

var limitUsed = prometheus.NewDesc("parterre_cluster_limit_used_ratio",
	"The used share of a limit that waiting does not lift. For an event's limit: of the partition's fullest event.",
	[]string{"limit", "partition"}, nil)

// limitsCollector reports the use of the limits that waiting does not lift, such as the number of events. Events are
// too many for a label, so it logs the keys of those near a limit.
type limitsCollector struct {
	node *Node

	mu      sync.Mutex
	logged  map[eventLimit]bool
	resetAt time.Time
}

type eventLimit struct{ event, limit string }

// Describe implements prometheus.Collector.
func (*limitsCollector) Describe(to chan<- *prometheus.Desc) { to <- limitUsed }

// Collect implements prometheus.Collector.
func (c *limitsCollector) Collect(to chan<- prometheus.Metric) {
	if !c.node.opened.Load() {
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

	if about := (eventLimit{e.Event, e.Name}); !c.logged[about] {
		c.logged[about] = true
		c.node.log.Warn("an event is near a limit", "event", e.Event, "limit", e.Name, "used", e.Used, "max", e.Max)
	}
}

// registerLimits returns the use of the limits of members and API keys, which partition 0 stores.
func (n *Node) registerLimits() []actors.LimitUse {
	members := n.members()
	// Expired keys do not count if they give way to new keys. At earlier levels they do not, which the zero time says.
	var now time.Time
	if members.inForce() >= feature.LastingLimits {
		now = time.UnixMilli(n.clock.Millis())
	}
	keys, keyBytes := n.Access().State().Needed(now)
	names, maxNames := members.names()

	return []actors.LimitUse{
		{Name: "api_keys", Used: int64(keys), Max: access.MaxKeys},
		{Name: "api_key_bytes", Used: int64(keyBytes), Max: access.MaxKeyBytes},
		{Name: "voters", Used: int64(len(members.voters())), Max: MaxMembers},
		{Name: "members", Used: int64(len(members.Members)), Max: maxMembers},
		{Name: "member_names", Used: int64(names), Max: int64(maxNames)},
	}
}
