package archive

import (
	"slices"
	"time"
)

// logTimes say when a cluster has run, as far as the names of its objects tell. A zero time is unknown.
type logTimes struct {
	began, newest time.Time
	extents       []Span
}

// Extents returns a span for each partition, from its oldest state to its newest entry, whatever gaps lie between. If a
// restored cluster's first snapshot is still kept, the span begins where it has left the former cluster's log. Extents
// are known only if FindAll has found several clusters.
func (c Cluster) Extents() []Span { return slices.Clone(c.times.extents) }

// Began returns the log time of the first object after the cluster's oldest state. So the cluster ran by then, whereas
// a restored cluster's oldest state has a time of the former cluster. It is zero if there is no such object, and known
// only if FindAll has found several clusters.
func (c Cluster) Began() time.Time { return c.times.began }

// add takes the next partition into account.
func (t *logTimes) add(p *Partition) {
	var extent Span
	extent.Last, extent.To = p.End()
	if extent.To.After(t.newest) {
		t.newest = extent.To
	}

	if spans := p.Spans(); len(spans) > 0 {
		extent.First, extent.From = spans[0].First, spans[0].From
		t.noteBeginning(p, extent.From)
	}
	t.extents = append(t.extents, extent)
}

// noteBeginning takes the objects after a partition's oldest state into account.
func (t *logTimes) noteBeginning(p *Partition, oldest time.Time) {
	note := func(at time.Time) {
		if at.After(oldest) && (t.began.IsZero() || at.Before(t.began)) {
			t.began = at
		}
	}
	for _, s := range p.segments {
		note(moment(s.end.millis))
	}
	for _, s := range p.snapshots {
		note(moment(s.millis))
	}
}
