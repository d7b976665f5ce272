package cluster

import (
	"fmt"
	"time"

	"github.com/parterre/parterre/actors"
)

// This file warns of the lasting limits that are nearly reached. limituse.go exports their use as a metric.

// limitsInterval is the time between two checks of the limits. A check reads every event's view.
const limitsInterval = 5 * time.Second

const (
	deleteCharts   = "delete past events, and then their charts"
	revokeKeys     = "revoke unused keys"
	sellInNewEvent = "continue the sale in a new event"
)

// limitRemedies has the limits that stop sales, new events or new nodes. The others, such as the number of an event's
// waiting rooms, may be used up on purpose, and cause no warning.
var limitRemedies = map[string]string{
	"events":             "delete past events",
	"charts":             deleteCharts,
	"plans":              deleteCharts,
	"chart_bytes":        deleteCharts,
	"deleted_names":      "finish the upgrade",
	"api_keys":           revokeKeys,
	"api_key_bytes":      revokeKeys,
	"member_names":       "only a recovery of the cluster frees names",
	"event_orders":       sellInNewEvent,
	"event_claims":       sellInNewEvent,
	"event_area_tickets": sellInNewEvent,
	"event_text_bytes":   "erase the metadata of some orders",
}

// watchLimits records the limits that are nearly reached in the partitions that this node leads.
func (n *Node) watchLimits() {
	for sleep(n.ctx, limitsInterval) {
		var warnings []Warning
		for _, part := range n.parts {
			if leads(part.group.Leadership()) {
				warnings = append(warnings, n.limitWarnings(part)...)
			}
		}
		n.health.nearLimits.Store(&warnings)
	}
}

func (n *Node) limitWarnings(part *partition) []Warning {
	warnings := nearLimits(fmt.Sprint("partition ", part.id), part.machine.Limits()...)
	if part.id == 0 {
		warnings = append(warnings, nearLimits("the cluster", n.registerLimits()...)...)
	}
	for _, fullest := range part.machine.FullestEvents() {
		warnings = append(warnings, nearLimits("the event "+fullest.Event, fullest.LimitUse)...)
	}
	return warnings
}

// nearLimits returns a warning for each of a subject's limits that is nearly reached.
func nearLimits(subject string, uses ...actors.LimitUse) (warnings []Warning) {
	for _, use := range uses {
		if remedy := limitRemedies[use.Name]; remedy != "" && usedShare(use) >= nearLimit {
			warnings = append(warnings, Warning{Check: "limit", Detail: fmt.Sprintf(
				"%s has %d of at most %d %s: %s", subject, use.Used, use.Max, use.Name, remedy)})
		}
	}
	return warnings
}
